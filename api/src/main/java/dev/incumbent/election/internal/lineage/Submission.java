package dev.incumbent.election.internal.lineage;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * A task that an orderly end of its {@link Lineage}'s work awaits, until it has run or is
 * discarded. The task must keep this object reachable: one that is garbage counts as discarded.
 *
 * <p>Threads: thread-safe.
 */
public final class Submission {
  /** A task that has run for this long is a loop, which would only delay every hand-over. */
  private static final long MAX_RUN_NANOS = Duration.ofMinutes(1).toNanos();

  private final Lineage lineage;

  /** An executor and {@code @Async} both enter it, and a continuation runs between their ends. */
  private final AtomicInteger scopes = new AtomicInteger();

  private volatile BooleanSupplier isDiscarded = () -> false;
  private volatile long startNanos;
  private volatile boolean hasStarted;

  /** For a set that has adopted the task, which {@link #discard} does not reach. */
  private volatile boolean isOver;

  Submission(Lineage lineage) {
    this.lineage = lineage;
    lineage.leaderships().forEach(it -> Lineage.tasks(it).add(this));
  }

  /** Runs the task on the calling thread until the result is closed, even if it was discarded. */
  public Lineage.Scope enter() {
    startNanos = System.nanoTime();
    hasStarted = true;
    scopes.incrementAndGet();
    Lineage.Scope scope = lineage.set();
    return () -> {
      scope.close();
      if (scopes.decrementAndGet() == 0) {
        discard();
      }
    };
  }

  /** Ends the wait for a task that was rejected, dropped or cancelled. Idempotent. */
  public void discard() {
    isOver = true;
    lineage.leaderships().forEach(it -> Lineage.tasks(it).remove(this));
  }

  /**
   * Ends the wait once this or an earlier condition holds, such as {@code future::isCancelled}.
   *
   * @param condition polled on another thread during the wait; it must neither block nor throw
   */
  public void discardWhen(BooleanSupplier condition) {
    BooleanSupplier earlier = isDiscarded;
    isDiscarded = () -> earlier.getAsBoolean() || condition.getAsBoolean();
  }

  /** Whether the task has not been given up, by the clock of {@link System#nanoTime}. */
  public boolean isAwaited(long nowNanos) {
    return !isOver
        && !isDiscarded.getAsBoolean()
        && !(hasStarted && nowNanos - startNanos > MAX_RUN_NANOS);
  }

  boolean followsCommit() {
    return lineage.leaderships().stream().anyMatch(Lineage::isExempt);
  }
}
