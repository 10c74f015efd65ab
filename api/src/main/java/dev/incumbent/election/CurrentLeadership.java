package dev.incumbent.election;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives access to the leadership that the current thread is working under, so that code deep in the
 * call stack, such as a fenced data source, can find the token.
 *
 * <p>A thread has a current leadership while it runs {@link LeaderTask#lead}, {@link
 * AsyncLeaderTask#begin} or the work passed to {@link Leadership#call}. Other threads have none,
 * unless they run a task wrapped by this class.
 *
 * <p>Not guaranteed: that the leadership is still valid. Only a fence can decide that (S-3).
 */
public final class CurrentLeadership {
  private static final ThreadLocal<@Nullable Leadership> HELD = new ThreadLocal<>();

  private CurrentLeadership() {}

  /** Returns the calling thread's leadership, or empty if it has none. */
  public static Optional<Leadership> find() {
    return Optional.ofNullable(HELD.get());
  }

  /**
   * Runs {@code work} on the calling thread, with {@code leadership} as its current leadership.
   *
   * @throws Exception if the work throws it
   */
  public static <T extends @Nullable Object> T call(Leadership leadership, Callable<T> work)
      throws Exception {
    Leadership before = HELD.get();
    HELD.set(leadership);
    try {
      return work.call();
    } finally {
      restore(before);
    }
  }

  /**
   * Returns a task that runs {@code work} under the calling thread's current leadership, on
   * whichever thread executes it.
   */
  public static Runnable wrap(Runnable work) {
    Leadership leadership = HELD.get();
    return leadership == null ? work : () -> run(leadership, work);
  }

  /** Returns an executor that runs each task under the leadership of the thread that submits it. */
  public static Executor wrap(Executor executor) {
    return work -> executor.execute(wrap(work));
  }

  /**
   * Returns an executor service that runs each task under the leadership of the thread that submits
   * it. Shutting it down also shuts down {@code executor}.
   */
  public static ExecutorService wrap(ExecutorService executor) {
    return new WrappedExecutorService(executor);
  }

  /**
   * Like {@link #wrap(Runnable)}, for work that returns a value. It has its own name because an
   * overload would make lambdas ambiguous.
   */
  public static <T extends @Nullable Object> Callable<T> wrapCallable(Callable<T> work) {
    Leadership leadership = HELD.get();
    return leadership == null ? work : () -> call(leadership, work);
  }

  /** Like {@link #wrapCallable}, for methods such as {@code CompletableFuture.supplyAsync}. */
  public static <T extends @Nullable Object> Supplier<T> wrapSupplier(Supplier<T> work) {
    Leadership leadership = HELD.get();
    return leadership == null ? work : () -> get(leadership, work);
  }

  private static void run(Leadership leadership, Runnable work) {
    var unused =
        get(
            leadership,
            () -> {
              work.run();
              return leadership;
            });
  }

  private static <T extends @Nullable Object> T get(Leadership leadership, Supplier<T> work) {
    Leadership before = HELD.get();
    HELD.set(leadership);
    try {
      return work.get();
    } finally {
      restore(before);
    }
  }

  private static void restore(@Nullable Leadership before) {
    if (before == null) {
      HELD.remove();
    } else {
      HELD.set(before);
    }
  }

  /** Every way to submit a task calls {@link #execute} on the submitting thread. */
  private static final class WrappedExecutorService extends AbstractExecutorService {
    private final ExecutorService executor;

    WrappedExecutorService(ExecutorService executor) {
      this.executor = executor;
    }

    @Override
    public void execute(Runnable work) {
      executor.execute(wrap(work));
    }

    @Override
    public void shutdown() {
      executor.shutdown();
    }

    @Override
    public List<Runnable> shutdownNow() {
      return executor.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
      return executor.isShutdown();
    }

    @Override
    public boolean isTerminated() {
      return executor.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
      return executor.awaitTermination(timeout, unit);
    }
  }
}
