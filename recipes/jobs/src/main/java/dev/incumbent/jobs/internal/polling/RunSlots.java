package dev.incumbent.jobs.internal.polling;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Limits how many jobs run on a replica at a time. Safe for use by any thread. */
final class RunSlots {
  private static final int CANCEL_CHECK_MILLIS = 100;

  private final Semaphore slots;
  private final JobLoad load;
  private volatile long releasedNanos = System.nanoTime();

  RunSlots(Semaphore slots, JobLoad load) {
    this.slots = slots;
    this.load = load;
  }

  int free() {
    return slots.availablePermits();
  }

  boolean tryAcquire() {
    return slots.tryAcquire();
  }

  /** Waits for a slot as long as other runs keep ending, each within {@link JobLoad#patience}. */
  boolean acquire(BooleanSupplier cancelled) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (!cancelled.getAsBoolean()) {
      if (slots.tryAcquire(CANCEL_CHECK_MILLIS, TimeUnit.MILLISECONDS)) {
        return true;
      }
      long now = System.nanoTime();
      if (Math.min(now - startNanos, now - releasedNanos) > load.patience().toNanos()) {
        return false;
      }
    }
    return false;
  }

  void release() {
    releasedNanos = System.nanoTime();
    slots.release();
  }
}
