package dev.incumbent.core.records;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.store.StoreCapabilities;
import java.util.Optional;

/**
 * What writes have shown of a record whose reads may be as old as they like ({@link
 * StoreCapabilities#staleReads}). Without such reads it does nothing.
 *
 * <p>An older record than the one that is known shows nothing, and is passed over. Only once a
 * write of what is known was refused, or nothing but older ones was read for longer than any lease
 * lasts, is the older one put to the test: by a write that replaces it, grants nothing, and takes
 * effect only if that record is what is there.
 *
 * <p>Whoever was refused reads again and again until something new is shown, and meanwhile tries a
 * write ever more seldom.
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
