package dev.incumbent.threads.internal;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executors that keep a task for which no thread can be started, and run it once {@link
 * ThreadStarts} has started one. The JDK's executors throw, and then lose or strand the task.
 */
final class ThreadPools {
  private ThreadPools() {}

  static final class Pool extends ThreadPoolExecutor {
    private final Runnable start = this::startThreads;
    private final AtomicInteger unfinished = new AtomicInteger();

    Pool(int size, Duration idle, BlockingQueue<Runnable> queue, ThreadFactory threads) {
      super(size, size, idle.toNanos(), TimeUnit.NANOSECONDS, queue, threads);
      allowCoreThreadTimeOut(true);
      setThreadFactory(worker -> threads.newThread(() -> runWorker(worker)));
    }

    @Override
    public void execute(Runnable task) {
      unfinished.incrementAndGet();
      if (isShutdown() || !getQueue().offer(task) || (isShutdown() && super.remove(task))) {
        unfinished.decrementAndGet();
        getRejectedExecutionHandler().rejectedExecution(task, this);
      } else {
        startUnlessIdle();
      }
    }

    @Override
    public boolean remove(Runnable task) {
      boolean removed = super.remove(task);
      unfinished.addAndGet(removed ? -1 : 0);
      return removed;
    }

    @Override
    public void purge() {
      for (Runnable task : getQueue()) {
        var _ = task instanceof Future<?> future && future.isCancelled() && remove(task);
      }
    }

    @Override
    protected void afterExecute(Runnable task, @Nullable Throwable error) {
      unfinished.decrementAndGet();
    }

    /** A task that arrives while this thread times out may have counted on it. */
    private void runWorker(Runnable worker) {
      worker.run();
      if (!isShutdown()) {
        startUnlessIdle();
      }
    }

    /** Counts the threads first, or it could count one that was started for a later task. */
    private void startUnlessIdle() {
      if (getPoolSize() < unfinished.get() && !ThreadStarts.tries(this::prestartCoreThread)) {
        ThreadStarts.soon(start);
      }
    }

    /** One for each waiting task, because an earlier task may block. */
    private void startThreads() {
      int missing = getQueue().size();
      while (missing > 0 && prestartCoreThread()) {
        missing--;
      }
    }
  }

  static final class Timer extends ScheduledThreadPoolExecutor {
    /** The JDK queues a task before it starts the thread, so only the task's future is lost. */
    private static final ThreadLocal<ScheduledFuture<?>> QUEUED = new ThreadLocal<>();

    private final Runnable start = this::prestartCoreThread;

    Timer(ThreadFactory threads) {
      super(1, threads, new DiscardPolicy());
      setRemoveOnCancelPolicy(true);
    }

    /**
     * Leaves a cancelled task in the queue if it is the only one, because adding to an empty queue
     * wakes the thread. That keeps a temporary thread for less than a second longer.
     */
    @Override
    public boolean remove(Runnable task) {
      boolean stays =
          !isShutdown()
              && getQueue().size() == 1
              && task instanceof ScheduledFuture<?> it
              && (!allowsCoreThreadTimeOut() || it.getDelay(TimeUnit.SECONDS) < 1);
      return !stays && super.remove(task);
    }

    @Override
    protected <V> RunnableScheduledFuture<V> decorateTask(
        Runnable work, RunnableScheduledFuture<V> task) {
      QUEUED.set(task);
      return task;
    }

    @Override
    protected <V> RunnableScheduledFuture<V> decorateTask(
        Callable<V> work, RunnableScheduledFuture<V> task) {
      QUEUED.set(task);
      return task;
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable work, long delay, TimeUnit unit) {
      return queue(() -> super.schedule(work, delay, unit));
    }

    @Override
    public <V> ScheduledFuture<V> schedule(Callable<V> work, long delay, TimeUnit unit) {
      return queue(() -> super.schedule(work, delay, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(
        Runnable work, long first, long period, TimeUnit unit) {
      return queue(() -> super.scheduleAtFixedRate(surviving(work), first, period, unit));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
        Runnable work, long first, long delay, TimeUnit unit) {
      return queue(() -> super.scheduleWithFixedDelay(surviving(work), first, delay, unit));
    }

    /** The JDK silently cancels a periodic task that throws. */
    private static Runnable surviving(Runnable work) {
      return () -> {
        try {
          work.run();
        } catch (OutOfMemoryError e) {
          Daemon.reportIfOutOfHeap(e); // The next period tries again.
        }
      };
    }

    @SuppressWarnings("unchecked") // QUEUED holds the future that this call would have returned.
    private <F extends ScheduledFuture<?>> F queue(Supplier<F> schedule) {
      try {
        return schedule.get();
      } catch (OutOfMemoryError e) {
        ScheduledFuture<?> task = QUEUED.get();
        if (task == null) {
          throw e;
        }
        ThreadStarts.soon(start);
        return (F) task;
      } finally {
        QUEUED.remove();
      }
    }
  }
}
