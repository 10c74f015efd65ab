package dev.incumbent.spring.internal.leader;

import dev.incumbent.internal.leader.LeaderFramework.MethodScheduler;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Future;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;

/** Gives the engine's tasks to the scheduler of {@code @Scheduled} methods. */
public record SpringScheduler(TaskScheduler scheduler) implements MethodScheduler {
  /** Spring routes a task by its qualifier. */
  record QualifiedTask(String qualifier, Runnable task) implements SchedulingAwareRunnable {
    @Override
    public void run() {
      task.run();
    }

    @Override
    public String getQualifier() {
      return qualifier;
    }
  }

  @Override
  public void execute(String qualifier, Runnable task) {
    var _ = scheduler.schedule(new QualifiedTask(qualifier, task), Instant.now());
  }

  /**
   * With a fixed delay, because those tasks share one thread even with virtual threads. A mocked
   * scheduler returns null.
   */
  @Override
  public Optional<Future<?>> repeat(String qualifier, Runnable task, Duration delay) {
    return Optional.ofNullable(
        scheduler.scheduleWithFixedDelay(new QualifiedTask(qualifier, task), delay));
  }
}
