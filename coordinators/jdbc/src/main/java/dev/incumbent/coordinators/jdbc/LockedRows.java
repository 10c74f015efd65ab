package dev.incumbent.coordinators.jdbc;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.UnavailableException;
import java.util.function.LongSupplier;

/**
 * Keeps a write from being sent after it has spent its time in a queue behind a locked row (L-8).
 *
 * <p>A write to a locked row waits for up to half the call timeout. If the next one's row is locked
 * too, its caller gives up before the database answers. Its outcome is then unknown, which blocks
 * the session's renewals. A write that is late for another reason is still sent, because a slow
 * database may apply it in time.
 *
 * <p>Threads: thread-safe.
 */
final class LockedRows {
  private final LongSupplier nanos;

  /** A longer wait leaves less than the network timeout, which covers a lock timeout's reply. */
  private final long maxWaitNanos;

  private volatile long timedOutNanos;

  LockedRows(StoreTimeouts timeouts, LongSupplier nanos) {
    this.nanos = nanos;
    maxWaitNanos = timeouts.call().minusMillis(timeouts.networkMillis()).toNanos();
    timedOutNanos = nanos.getAsLong();
  }

  /** Records that a write has ended with a lock timeout. */
  void timedOut() {
    timedOutNanos = nanos.getAsLong();
  }

  /** Whether the write of a call that started at this time must not be sent any more. */
  boolean usedTimeOf(long startNanos) {
    return timedOutNanos - startNanos > 0 && nanos.getAsLong() - startNanos > maxWaitNanos;
  }

  static UnavailableException notSent(ElectionName election) {
    String message =
        "election '"
            + election
            + "' was not changed: the write waited too long behind locked rows of the election"
            + " table. End the transaction that locks them";
    return new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, message));
  }
}
