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
  record Before(KnownRecord known, ObservedDeadlines watches) {}

  private final RecordStep desk;
  private final StoreRetryTimer writes;
  private Optional<Before> before = Optional.empty();
  private boolean refuted;
  private long readAtNanos;
  private long version;
  private long acceptedNanos;

  StaleReadGuard(RecordStep desk) {
    this.desk = desk;
    writes = new StoreRetryTimer(desk);
    acceptedNanos = desk.nanos();
  }

  /** Whether it is too early to read again. */
  boolean isWaiting() {
    return refuted && readAtNanos - desk.nanos() > 0;
  }

  /** When that is over. */
  long atNanos() {
    return readAtNanos;
  }

  /** Whether a read shows an older record than {@code best}, as it may at any time. */
  boolean isOlder(RollbackGuard seen, RecordState read, RecordState best) {
    return desk.capabilities().staleReads() && seen.wentBack(read, best);
  }

  /** Whether a read that may be stale cannot tell whether it follows {@code best}. */
  boolean isUnclear(RecordState read, RecordState best) {
    return desk.capabilities().staleReads()
        && best.lastMark().filter(it -> read.has(it).isEmpty()).isPresent();
  }

  /** Whether it is time to find out if an older record is what is there. */
  boolean mustTest() {
    return (refuted && !writes.isWaiting()) || isPatienceOver();
  }

  /** Whether nothing but older records was read for longer than any lease lasts. */
  boolean isPatienceOver() {
    return desk.nanos() - acceptedNanos > PATIENCE_NANOS;
  }

  void test(KnownRecord known, ObservedDeadlines watches) {
    before = Optional.of(new Before(known, watches));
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
    if (desk.capabilities().staleReads()) {
      refuted = true;
      writes.failed();
      readLater();
    }
  }

  private void readLater() {
    readAtNanos = desk.nanos() + READ_NANOS / 2 + desk.random().nextLong(READ_NANOS);
  }

  /** A record was read: whether it showed nothing new, and is to be read again before a write. */
  boolean mustReadAgain() {
    boolean again = refuted && writes.isWaiting();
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
    acceptedNanos = desk.nanos();
    if (written || newVersion != version) {
      before = Optional.empty();
      refuted = false;
      writes.succeeded();
    }
    version = newVersion;
  }
}
