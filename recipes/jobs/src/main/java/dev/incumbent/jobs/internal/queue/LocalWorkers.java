package dev.incumbent.jobs.internal.queue;

import dev.incumbent.jobs.internal.queue.QueueDispatcher.Held;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Consumer;

/**
 * What a call knows of the workers in its own process. Static, because any {@code JobQueue} counts.
 * Other processes find a row at their next poll: a {@code NOTIFY} would serialize callers' commits.
 */
final class LocalWorkers {
  static final Set<Consumer<WakeUp>> ALL = new CopyOnWriteArraySet<>();

  /** The rows of the attempt that the thread is running. */
  static final ThreadLocal<List<Held>> RUNNING = ThreadLocal.withInitial(List::of);

  /**
   * Tells the workers of a committed row.
   *
   * @param due 0 for now
   */
  record WakeUp(String job, long due) implements Runnable {
    @Override
    public void run() {
      ALL.forEach(it -> it.accept(this));
    }
  }

  private LocalWorkers() {}
}
