package dev.incumbent.kit.coordinator;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * The virtual clock of one backend and its clients, and the single thread that steps them all.
 * Every wait in a check uses this clock. It advances only as fast as threads are scheduled, so no
 * lease or timeout expires because a thread had to wait for a CPU.
 */
final class VirtualScheduler {
  private static final long STEP_NANOS = 12_000_000;

  /**
   * The real time per step. It is less than the virtual time, so checks of leases finish sooner.
   */
  private static final long PAUSE_NANOS = 4_000_000;

  private final List<Runnable> tasks = new CopyOnWriteArrayList<>();
  private final AtomicLong nanos = new AtomicLong();
  private volatile boolean stopped;
  private volatile Optional<RuntimeException> failure = Optional.empty();

  VirtualScheduler() {
    Daemons.named("memory-world").newThread(this::run).start();
  }

  /**
   * Returns the virtual time.
   *
   * @throws RuntimeException the failure that stopped the scheduler's thread
   */
  long nanos() {
    failure.ifPresent(e -> {
      throw e;
    });
    return nanos.get();
  }

  /** Returns whether the condition becomes true within the given virtual time. */
  boolean becomesTrue(long withinNanos, BooleanSupplier condition) {
    long end = nanos() + withinNanos;
    while (!condition.getAsBoolean()) {
      if (stopped || end - nanos() < 0) {
        return false;
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return true;
  }

  /** Runs the task at every step from now on. */
  void enter(Runnable task) {
    tasks.add(task);
  }

  void end() {
    stopped = true;
  }

  private void run() {
    long beat = 0;
    try {
      while (!stopped) {
        LockSupport.parkNanos(PAUSE_NANOS);
        if (beat != SchedulingHeartbeat.beats()) {
          beat = SchedulingHeartbeat.beats();
          tasks.forEach(Runnable::run);
          nanos.addAndGet(STEP_NANOS);
        }
      }
    } catch (RuntimeException e) {
      failure = Optional.of(e);
    }
  }
}
