package dev.incumbent.internal.leader;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.internal.leader.LeaderFramework.MethodScheduler;
import dev.incumbent.internal.leader.LeaderOnlyMethod.CatchUp;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The calls of one election that this replica repeats when it becomes the leader. In a rolling
 * deployment every replica starts as a standby, so its first calls would otherwise run nowhere.
 *
 * <p>Only the latest call of each method is kept, so a method never runs more often than it is
 * called.
 *
 * <p>Threads: thread-safe.
 */
public final class SkippedCalls {

  /** Longer than a deployment. The next one must not repeat the startup of the old version. */
  private static final long STARTUP_NANOS = Duration.ofHours(1).toNanos();

  /** In the order of their first calls. */
  private final List<LatestCall> calls = new CopyOnWriteArrayList<>();

  private final Supplier<Optional<MethodScheduler>> scheduler;
  private final LongSupplier nanos;
  private final long startNanos;
  private final Logger log;

  SkippedCalls(Supplier<Optional<MethodScheduler>> scheduler, LongSupplier nanos, Logger log) {
    this.log = log;
    this.nanos = nanos;
    this.startNanos = nanos.getAsLong();
    this.scheduler = scheduler;
  }

  /** Keeps a call that was skipped. {@code again} calls the method through the bean's proxy. */
  public synchronized void keep(Object bean, LeaderOnlyMethod method, Runnable again) {
    if (find(bean, method).isEmpty()) {
      calls.add(new LatestCall(bean, method));
    }
    find(bean, method).orElseThrow().skipped.set(Optional.of(again));
  }

  /** Keeps a call that its stop signal has ended, however long ago this replica started. */
  synchronized void keepStopped(Object bean, LeaderOnlyMethod method, Runnable again) {
    keep(bean, method, again);
    find(bean, method).orElseThrow().isStopped = true;
  }

  /** A call has come to its own end. */
  void finished(Object bean, LeaderOnlyMethod method) {
    find(bean, method).filter(it -> !it.isKept()).ifPresent(it -> it.isStopped = false);
  }

  /** Whether a stopped call has yet to come to its own end. */
  boolean hasStopped() {
    return calls.stream().anyMatch(it -> it.isStopped);
  }

  /** Forgets the kept call, because a newer one replaces it. */
  void forget(Object bean, LeaderOnlyMethod method) {
    find(bean, method).ifPresent(it -> it.skipped.set(Optional.empty()));
    finished(bean, method);
  }

  /** Forgets it too, and waits if it is being repeated: a job must not overlap with itself. */
  public void awaitTurn(Object bean, LeaderOnlyMethod method) {
    find(bean, method).ifPresent(LatestCall::awaitTurn);
  }

  private Optional<LatestCall> find(Object bean, LeaderOnlyMethod method) {
    return calls.stream().filter(it -> it.isOf(bean, method)).findFirst();
  }

  /** Starts the kept calls: jobs on their scheduler, and the others in order on a new thread. */
  public void catchUp() {
    Optional<MethodScheduler> jobs = scheduler.get();
    boolean isStartup = nanos.getAsLong() - startNanos < STARTUP_NANOS;
    List<LatestCall> scheduled = new ArrayList<>();
    List<LatestCall> others = new ArrayList<>();
    for (LatestCall call : calls) {
      boolean isJob = call.method.catchUp() != CatchUp.STARTUP;
      if (!call.isKept() || !(isJob || isStartup || call.isStopped)) {
        continue;
      }
      if (isJob && jobs.isPresent()) {
        scheduled.add(call);
      } else if (call.isStopped && others.stream().anyMatch(it -> it.isStopped)) {
        // The two were running together, and the first may never return.
        startInOrder(List.of(call));
      } else {
        others.add(call);
      }
    }
    if (!others.isEmpty()) {
      startInOrder(others);
    }
    try {
      for (LatestCall call : scheduled) {
        // The thread that notices the election may be doing other work.
        CurrentLeadership.runDetached(
            () -> jobs.orElseThrow().execute(call.method.scheduler(), call));
      }
    } catch (RejectedExecutionException e) {
      log.log(Level.DEBUG, "The scheduler is shutting down", e);
    }
  }

  private static void startInOrder(List<LatestCall> due) {
    Daemon.keepingAlive("incumbent-catch-up", () -> due.forEach(LatestCall::run)).start();
  }

  private final class LatestCall implements Runnable {
    private final Object bean;
    private final LeaderOnlyMethod method;
    private final AtomicReference<Optional<Runnable>> skipped =
        new AtomicReference<>(Optional.empty());
    private final ReentrantLock repeating = new ReentrantLock();
    private volatile boolean isStopped;

    LatestCall(Object bean, LeaderOnlyMethod method) {
      this.bean = bean;
      this.method = method;
    }

    @SuppressWarnings("ReferenceEquality") // Two beans can be equal.
    boolean isOf(Object otherBean, LeaderOnlyMethod otherMethod) {
      return bean == otherBean && method.equals(otherMethod);
    }

    boolean isKept() {
      return Objects.requireNonNull(skipped.get()).isPresent();
    }

    void awaitTurn() {
      repeating.lock();
      try {
        skipped.set(Optional.empty());
      } finally {
        repeating.unlock();
      }
    }

    @Override
    public void run() {
      repeating.lock();
      try {
        Objects.requireNonNull(skipped.getAndSet(Optional.empty())).ifPresent(this::repeat);
      } finally {
        repeating.unlock();
      }
    }

    private void repeat(Runnable again) {
      log.log(Level.INFO, "Catching up on the skipped call of {0}", method.name());
      try {
        again.run();
      } catch (RuntimeException e) {
        log.log(Level.ERROR, "The catch-up call of " + method.name() + " failed", e);
      }
    }
  }
}
