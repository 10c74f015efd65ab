package dev.incumbent.core.records;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.store.StoreCapabilities;
import java.util.Optional;

/**
 * Tracks what writes have proved about a record whose reads can be arbitrarily stale ({@link
 * StoreCapabilities#staleReads}). It does nothing for other stores.
 *
 * <p>A read that is older than the known record proves nothing and is ignored. The older record is
 * tested only after a write based on the known one was rejected, or after only older ones have been
 * read for longer than any lease lasts. The test is a write that replaces it and grants nothing,
 * which succeeds only if that record is really the current one.
 *
 * <p>After a rejected write, the client keeps reading until it sees something new, and retries the
 * write at increasing intervals.
 */
final class StaleReadGuard {
  private static final long PATIENCE_NANOS = RecordState.LONGEST_TTL.toNanos();

  private static final long READ_NANOS = 50_000_000;

  /** What was known, and counted, before an older record was put to the test. */
  record Before(KnownRecord known, ObservedDeadlines deadlines) {}

  private final RecordStep step;
  private final StoreRetryTimer retryTimer;
  private Optional<Before> before = Optional.empty();
  private boolean refuted;
  private long readAtNanos;
  private long version;
  private long acceptedNanos;

  StaleReadGuard(RecordStep step) {
    this.step = step;
    retryTimer = new StoreRetryTimer(step);
    acceptedNanos = step.nanos();
  }

  /** Whether it is too early to read again. */
  boolean isWaiting() {
    return refuted && readAtNanos - step.nanos() > 0;
  }

  /** When that is over. */
  long atNanos() {
    return readAtNanos;
  }

  /** Whether a read shows an older record than {@code best}, as it may at any time. */
  boolean isOlder(RollbackGuard rollbackGuard, RecordState read, RecordState best) {
    return step.capabilities().staleReads() && rollbackGuard.wentBack(read, best);
  }

  /** Whether a read that may be stale cannot tell whether it follows {@code best}. */
  boolean isUnclear(RecordState read, RecordState best) {
    return step.capabilities().staleReads()
        && best.lastMark().filter(it -> read.has(it).isEmpty()).isPresent();
  }

  /** Whether it is time to find out if an older record is what is there. */
  boolean mustTest() {
    return (refuted && !retryTimer.isWaiting()) || isPatienceOver();
  }

  /** Whether nothing but older records was read for longer than any lease lasts. */
  boolean isPatienceOver() {
    return step.nanos() - acceptedNanos > PATIENCE_NANOS;
  }

  void test(KnownRecord known, ObservedDeadlines deadlines) {
    before = Optional.of(new Before(known, deadlines));
  }

  boolean isTesting() {
    return before.isPresent();
  }

  /** The test is over; what was before it, if there was one. */
  Optional<Before> endTest() {
    Optional<Before> ended = before;
    before = Optional.empty();
    return ended;
  }

  /** A write was refused: another version is there than the one that it was to replace. */
  void refuted() {
    if (step.capabilities().staleReads()) {
      refuted = true;
      retryTimer.failed();
      readLater();
    }
  }

  private void readLater() {
    readAtNanos = step.nanos() + READ_NANOS / 2 + step.random().nextLong(READ_NANOS);
  }

  /** A record was read: whether it showed nothing new, and is to be read again before a write. */
  boolean mustReadAgain() {
    boolean again = refuted && retryTimer.isWaiting();
    if (again) {
      readLater();
    }
    return again;
  }

  /**
   * A record was accepted.
   *
   * @param written by a write of this process, and not by a read
   */
  void accepted(long newVersion, boolean written) {
    acceptedNanos = step.nanos();
    if (written || newVersion != version) {
      before = Optional.empty();
      refuted = false;
      retryTimer.succeeded();
    }
    version = newVersion;
  }
}
