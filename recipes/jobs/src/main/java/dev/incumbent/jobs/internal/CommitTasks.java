package dev.incumbent.jobs.internal;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.StartedTasks;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The tasks that follow the commits of ended attempts, such as {@code @Async} listeners (S-3). No
 * run waits for them. A shutdown must, because the application closes its pool next, and nothing
 * would repeat them. Thread-safe.
 */
public final class CommitTasks {
  private final Map<String, StartedTasks> byJob = new ConcurrentHashMap<>();

  /** Call it when the attempt's code has ended, before its tasks are detached. */
  public void add(String job, Leadership attempt) {
    byJob.computeIfAbsent(job, _ -> StartedTasks.forAdoption()).adopt(attempt);
  }

  /**
   * Forgets the tasks of these jobs, so that a repeated close does not wait again.
   *
   * @param isAwaited whether to wait for a job's tasks first
   * @param endNanos the end of that wait, by {@link System#nanoTime}
   */
  public void remove(Predicate<String> jobs, Predicate<String> isAwaited, long endNanos) {
    for (String job : List.copyOf(byJob.keySet())) {
      StartedTasks tasks = jobs.test(job) ? byJob.remove(job) : null;
      if (tasks != null && isAwaited.test(job)) {
        tasks.await(() -> endNanos - System.nanoTime());
      }
    }
  }
}
