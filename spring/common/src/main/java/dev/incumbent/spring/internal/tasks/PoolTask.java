package dev.incumbent.spring.internal.tasks;

import dev.incumbent.election.internal.lineage.LeadershipScope;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.election.internal.lineage.Submission;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.RunnableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** An executor's task with its {@link Lineage}. Thread-safe. */
class PoolTask implements Runnable {
  private final Submission submission;
  private final Runnable work;
  private volatile boolean hasStarted;

  private PoolTask(Submission submission, Runnable work) {
    this.submission = submission;
    this.work = work;
  }

  static PoolTask of(Submission submission, Runnable work) {
    return work instanceof Future<?> future
        ? new PoolFuture<>(submission, work, future)
        : new PoolTask(submission, work);
  }

  /** Gives the submission up, and returns the plain task. */
  Runnable unwrap() {
    submission.discard();
    return work;
  }

  @Override
  public void run() {
    hasStarted = true;
    LeadershipScope.runTask(submission.enter(), work);
  }

  @Override
  public String toString() {
    return work.toString();
  }

  /** Ends the wait for each task that the pool's own policy drops. */
  record DiscardingHandler(RejectedExecutionHandler own) implements RejectedExecutionHandler {
    @Override
    public void rejectedExecution(Runnable task, ThreadPoolExecutor pool) {
      Runnable oldest = pool.getQueue().peek();
      try {
        own.rejectedExecution(task, pool);
      } finally {
        Runnable dropped = own instanceof ThreadPoolExecutor.DiscardOldestPolicy ? oldest : task;
        if (dropped instanceof PoolTask it && !it.hasStarted && !pool.getQueue().contains(it)) {
          // The policy may have passed it to a thread instead.
          it.submission.discardWhen(() -> !it.hasStarted);
        }
      }
    }
  }

  /** A pool's {@code purge}, its {@code afterExecute} and rejection handlers look for futures. */
  private static final class PoolFuture<T> extends PoolTask implements RunnableFuture<T> {
    private final Future<T> future;

    PoolFuture(Submission submission, Runnable work, Future<T> future) {
      super(submission, work);
      this.future = future;
    }

    @Override
    public boolean cancel(boolean interrupts) {
      return future.cancel(interrupts);
    }

    @Override
    public boolean isCancelled() {
      return future.isCancelled();
    }

    @Override
    public boolean isDone() {
      return future.isDone();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
      return future.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException {
      return future.get(timeout, unit);
    }
  }
}
