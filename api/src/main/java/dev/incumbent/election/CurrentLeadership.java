package dev.incumbent.election;

import dev.incumbent.election.internal.lineage.BeanCreation;
import dev.incumbent.election.internal.lineage.CommitCallbacks;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.election.internal.lineage.LeadershipScope;
import dev.incumbent.election.internal.lineage.Lineage;
import java.util.List;
import java.util.Objects;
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
 * <p>A thread has <em>entered</em> a leadership while it runs {@link LeaderTask#lead}, {@link
 * AsyncLeaderTask#begin} or the work passed to {@link Leadership#call}. Other threads have none. A
 * framework's tasks remember the work that started them, and so does a thread that the JDK creates
 * for one task. The writes of your own threads and pools are not fenced, unless you
 * <em>propagate</em> the leadership with this class or {@link Leadership#executor}:
 *
 * <pre>{@code
 * pool.execute(() -> save(order));                         // not fenced
 * pool.execute(CurrentLeadership.wrap(() -> save(order))); // fenced with this thread's token
 * }</pre>
 *
 * <p>Leaderships can nest, as when a job takes a lock, and the innermost is the current one. A
 * fenced data source also checks those that the thread has entered further up its stack, but none
 * that was propagated.
 *
 * <p>Not guaranteed: that the leadership is still valid. Only a fence can decide that (<a
 * href="{@docRoot}/guarantees.html#S-3">S-3</a>).
 */
public final class CurrentLeadership {
  private CurrentLeadership() {}

  /** Returns the calling thread's innermost leadership, or empty if it has none. */
  public static Optional<Leadership> find() {
    return Optional.ofNullable(LeadershipFrame.innermost()).map(LeadershipFrame::leadership);
  }

  /**
   * Runs {@code work} on the calling thread, with {@code leadership} as its current leadership.
   *
   * @throws Exception if the work throws it
   */
  public static <T extends @Nullable Object> T call(Leadership leadership, Callable<T> work)
      throws Exception {
    return LeadershipScope.run(LeadershipFrame.innermost(), List.of(leadership), work::call);
  }

  /**
   * Propagates a leadership to the calling thread until the result is closed. This is for
   * frameworks that set and restore a context in separate calls; otherwise use {@link
   * Leadership#executor}. Close each result on the same thread, in reverse order.
   *
   * <p>A thread can run another leadership's task in the middle of its own work, as with a
   * caller-runs executor. The thread's own leaderships are then hidden from the task, except those
   * inside which it had entered the task's leadership.
   *
   * @param leadership null to hide the thread's leaderships
   */
  public static Propagation propagate(@Nullable Leadership leadership) {
    LeadershipFrame before = LeadershipFrame.innermost();
    LeadershipFrame same = before;
    while (leadership != null
        && same != null
        && !Objects.equals(same.leadership().grant(), leadership.grant())) {
      same = same.outer();
    }
    LeadershipFrame.set(leadership == null ? null : new LeadershipFrame(leadership, true, same));
    return new Propagation(before, leadership == null ? () -> {} : Lineage.NONE.set());
  }

  /**
   * Runs {@code work} on the calling thread without its leaderships, so that the tasks that it
   * starts remember none and can outlive their leader: {@code runDetached(() -> mail.sendAsync())}.
   *
   * <p>Not guaranteed: any fencing of {@code work} or its tasks. A stale leader's are stored too.
   */
  public static void runDetached(Runnable work) {
    try (var _ = propagate(null)) {
      LeadershipScope.runTask(Lineage.NONE.set(), work);
    }
  }

  /**
   * Returns a task that runs {@code work} under the calling thread's current leadership, on
   * whichever thread executes it. If the calling thread is itself a task without a leadership, the
   * result remembers the same work.
   */
  public static Runnable wrap(Runnable work) {
    Supplier<Lineage.Scope> scopes = captureScopes();
    return scopes == null ? work : () -> LeadershipScope.runTask(scopes.get(), work);
  }

  /**
   * Returns an executor that runs each task under the leadership of the thread that submits it.
   *
   * <p>A timer or I/O thread may submit a continuation, such as that of {@code thenRunAsync}. If
   * the executor was wrapped under a leadership, a task whose submitter has none remembers that
   * one, so its commits are checked. What a lazy singleton submits during its creation does not get
   * the leadership of the bean's first user.
   */
  public static Executor wrap(Executor executor) {
    Lineage creator = Lineage.capture();
    Supplier<Lineage> stages = CommitCallbacks.forStages(creator);
    return work -> {
      if (BeanCreation.findPropagated().isPresent()) {
        executor.execute(wrap(work));
      } else {
        Lineage.captureOr(creator, stages).execute(executor, work);
      }
    };
  }

  /**
   * Like {@link #wrap(Executor)}, for an executor service. Shutting the result down also shuts down
   * {@code executor}.
   */
  public static ExecutorService wrap(ExecutorService executor) {
    return new WrappedExecutorService(executor, wrap((Executor) executor));
  }

  /**
   * Like {@link #wrap(Runnable)}, for work that returns a value. It has its own name because an
   * overload would make lambdas ambiguous.
   */
  public static <T extends @Nullable Object> Callable<T> wrapCallable(Callable<T> work) {
    Supplier<Lineage.Scope> scopes = captureScopes();
    return scopes == null ? work : () -> LeadershipScope.callTask(scopes.get(), work::call);
  }

  /** Like {@link #wrapCallable}, for methods such as {@code CompletableFuture.supplyAsync}. */
  public static <T extends @Nullable Object> Supplier<T> wrapSupplier(Supplier<T> work) {
    Supplier<Lineage.Scope> scopes = captureScopes();
    return scopes == null ? work : () -> LeadershipScope.callTask(scopes.get(), work::get);
  }

  /** Enters the calling thread's leadership, or else its lineage. Null if it has neither. */
  private static @Nullable Supplier<Lineage.Scope> captureScopes() {
    Leadership leadership = find().orElse(null);
    if (leadership != null) {
      Lineage.noteFencedWork();
      return () -> propagate(leadership)::close;
    }
    Lineage lineage = Lineage.capture();
    Supplier<Lineage> runs = CommitCallbacks.forRuns(lineage);
    return lineage.isEmpty() ? null : () -> runs.get().enter();
  }

  static Runnable bind(Leadership leadership, Runnable work) {
    Lineage.noteFencedWork();
    return () -> LeadershipScope.runTask(propagate(leadership)::close, work);
  }

  /** The result of {@link #propagate}. Only the thread that obtained it may close it. */
  public static final class Propagation implements AutoCloseable {
    private final Thread thread = Thread.currentThread();
    private final @Nullable LeadershipFrame before;
    private final Lineage.Scope lineage;
    private boolean closed;

    private Propagation(@Nullable LeadershipFrame before, Lineage.Scope lineage) {
      this.before = before;
      this.lineage = lineage;
    }

    /**
     * Restores the leaderships that the thread had before. A second call does nothing.
     *
     * @throws IllegalStateException on another thread
     */
    @Override
    public void close() {
      if (!thread.equals(Thread.currentThread())) {
        throw new IllegalStateException(
            "The leadership was propagated to thread '%s'. Close it on that thread."
                .formatted(thread.getName()));
      }
      if (!closed) {
        closed = true;
        lineage.close();
        LeadershipFrame.set(before);
      }
    }
  }

  /** Every way to submit a task calls {@link #execute} on the submitting thread. */
  static final class WrappedExecutorService extends AbstractExecutorService {
    private final ExecutorService executor;
    private final Executor propagating;

    WrappedExecutorService(ExecutorService executor, Executor propagating) {
      this.executor = executor;
      this.propagating = propagating;
    }

    @Override
    public void execute(Runnable work) {
      propagating.execute(work);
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
