package dev.incumbent.core.records.sync;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.StoreRetryTimer;
import dev.incumbent.core.records.step.RecordStep;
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

  private static final long READ_MILLIS = 50;
  private static final long READS_A_LEASE = 50;

  /** The known record and its timers from before an older record was tested. */
  record Before(KnownRecord known, ObservedDeadlines deadlines) {}

  private final RecordStep step;
  private final StoreRetryTimer retryTimer;

  /** Present while an older record is being tested. It is restored if the test's write fails. */
  private Optional<Before> beforeTest = Optional.empty();

  /**
   * Whether a write has conflicted, and no other version has been accepted since. The known record
   * is then certainly not the current one, whatever the reads show.
   */
  private boolean refuted;

  /** The mean pause between the reads that look for the newer version. Valid while refuted. */
  private long readIntervalNanos;

  /** The earliest start of the next of those reads. Valid while refuted. */
  private long readAtNanos;

  /** The version that was accepted last. Reading it again is no news. */
  private long version;

  /** When a record was last accepted, or this guard created. The patience counts from here. */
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

  /** When the next read may start. */
  long atNanos() {
    return readAtNanos;
  }

  /** Whether a read that may be stale shows an older record than {@code best}. */
  boolean isOlder(RollbackGuard rollbackGuard, RecordState read, RecordState best) {
    return step.capabilities().staleReads() && rollbackGuard.isRolledBack(read, best);
  }

  /**
   * Whether a read that may be stale lacks the markers to show that it descends from {@code best}.
   */
  boolean isUnclear(RecordState read, RecordState best) {
    return step.capabilities().staleReads()
        && best.lastMark().filter(it -> read.has(it).isEmpty()).isPresent();
  }

  /** Whether it is time to test if an older record is really the current one. */
  boolean mustTest() {
    return (refuted && !retryTimer.isWaiting()) || isPatienceOver();
  }

  /** Whether only older records have been read for longer than any lease lasts. */
  boolean isPatienceOver() {
    return step.nanos() - acceptedNanos > PATIENCE_NANOS;
  }

  /**
   * Starts a test. If another older read arrives before its write, {@code known} is already the
   * older record, so the first one is kept. The timers are not, because that read may follow a gap.
   */
  void test(KnownRecord known, ObservedDeadlines deadlines) {
    beforeTest = Optional.of(new Before(beforeTest.map(Before::known).orElse(known), deadlines));
  }

  boolean isTesting() {
    return beforeTest.isPresent();
  }

  /** Ends the test, if one is running, and returns the state from before it. */
  Optional<Before> endTest() {
    Optional<Before> ended = beforeTest;
    beforeTest = Optional.empty();
    return ended;
  }

  /** Handles a conflict. A short lease that is at stake must outlast many outdated reads. */
  void refuted(long leaseMillis) {
    if (step.capabilities().staleReads()) {
      readIntervalNanos = Math.min(READ_MILLIS, leaseMillis / READS_A_LEASE) * 1_000_000;
      refuted = true;
      retryTimer.failed();
      readLater();
    }
  }

  private void readLater() {
    readAtNanos = step.nanos() + readIntervalNanos / 2 + step.random().nextLong(readIntervalNanos);
  }

  /**
   * Called after a read. Returns whether it showed nothing new and must be repeated before a write.
   */
  boolean mustReadAgain() {
    boolean again = refuted && retryTimer.isWaiting();
    if (again) {
      readLater();
    }
    return again;
  }

  /**
   * Handles an accepted record.
   *
   * @param written whether it came from a write by this process, rather than a read
   */
  void accepted(long newVersion, boolean written) {
    acceptedNanos = step.nanos();
    beforeTest = Optional.empty(); // Even the same version ends the doubt, so no write tests it.
    if (written || newVersion != version) {
      refuted = false;
      retryTimer.succeeded();
    }
    version = newVersion;
  }

  void checkInvariants() {
    boolean isInUse = refuted || isTesting();
    check(!isInUse || step.capabilities().staleReads(), "exact reads need no test");
  }
}
