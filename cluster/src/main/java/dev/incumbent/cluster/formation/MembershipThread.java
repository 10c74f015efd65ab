package dev.incumbent.cluster.formation;

import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger.Level;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The single thread of a {@link Membership}, which may block on the disk.
 *
 * <p>Bounds: the queue is unbounded, so callers check {@link #waiting} before they queue a peer's
 * request.
 *
 * <p>Errors: a task's exception is passed to a consumer. Tasks submitted after {@link #close} are
 * dropped.
 */
final class MembershipThread implements AutoCloseable {
  private static final System.Logger LOG =
      System.getLogger(Membership.LOGGERS + "MembershipThread");

  private final ScheduledThreadPoolExecutor executor =
      new ScheduledThreadPoolExecutor(1, MembershipThread::newThread);
  private final Consumer<Throwable> onFailure;

  MembershipThread(Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
    executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  private static Thread newThread(Runnable task) {
    return Daemon.thread("incumbent-membership", task);
  }

  /** Returns the number of queued tasks, including delayed ones. */
  int waiting() {
    return executor.getQueue().size();
  }

  void execute(Runnable task) {
    after(0, task);
  }

  void after(long nanos, Runnable task) {
    try {
      var _ = executor.schedule(() -> guard(task), nanos, TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.log(Level.DEBUG, "already closed", e);
    }
  }

  private void guard(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException | Error e) {
      onFailure.accept(e);
    }
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}
