package dev.incumbent.core.records.sync;

import dev.incumbent.core.records.call.StoreCallTable;
import dev.incumbent.core.records.call.StoreDenials;
import dev.incumbent.core.records.call.StoreRetryTimer;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;

/**
 * Handles the failed calls of one {@link RecordSync}: it rejects the requests, and decides when to
 * try again. Reads and writes back off separately, because a successful read does not show that
 * writes work.
 */
final class RecordRetries {
  private static final int RENEWALS_A_LEASE = 5;

  final StoreRetryTimer reads;
  final StoreRetryTimer writes;

  private final RecordStep step;
  private final StoreCallTable calls;
  private final RecordSync sync;

  /** The event number of the last read that failed or returned an unreadable record. */
  private long failedReadEvent;

  RecordRetries(RecordStep step, StoreCallTable calls, RecordSync sync) {
    this.step = step;
    this.calls = calls;
    this.sync = sync;
    reads = new StoreRetryTimer(step);
    writes = new StoreRetryTimer(step);
  }

  boolean isBackingOff() {
    return reads.isWaiting() || writes.isWaiting();
  }

  /** When the backoff ends. Valid while {@link #isBackingOff}. */
  long atNanos() {
    return (reads.isWaiting() ? reads : writes).atNanos();
  }

  boolean hasReadFailedSince(long eventNumber) {
    return failedReadEvent >= eventNumber;
  }

  /** Counts the failure if the store has answered since the last one, and so is not down. */
  void readFailed(Failure failure, String cause) {
    String call = StoreDenials.recordOf(sync.name());
    if (calls.answeredEvent() > failedReadEvent && !calls.isPaused()) {
      calls.denials().failed(call, true, false, Failure.of(failure.code(), cause));
    }
    failedReadEvent = step.eventNumber();
    sync.cover().readFailed();
    backOff(
        failure, reads, calls.denials().isDenied(call) ? call : StoreDenials.readOf(sync.name()));
  }

  void writeFailed(Failure failure) {
    backOff(failure, writes, StoreDenials.writeOf(sync.name()));
  }

  private void backOff(Failure failure, StoreRetryTimer retries, String call) {
    boolean denied = calls.denials().isDenied(call);
    // NO_QUORUM fails a user's call immediately, whereas UNAVAILABLE is retried until its timeout.
    Failure rejection =
        denied ? Failure.of(FailureCode.NO_QUORUM, failure.message()) : step.unavailable(failure);
    // Whatever this call's outcome, requests outside the unconfirmed writes were not applied.
    sync.part().ifPresent(it -> it.requests().unavailable(rejection));
    // An unconfirmed grant blocks the renewals of all elections, as a leadership does.
    if (denied && !sync.binds()) {
      retries.denied();
    } else if (calls.isPaused() && sync.binds()) {
      retries.retryIn(Math.min(calls.pauseLeftNanos(), sync.ttlNanos() / RENEWALS_A_LEASE));
    } else if (sync.part().isPresent()) {
      retries.failed(sync.longestCallNanos());
    } else {
      retries.failed();
    }
  }
}
