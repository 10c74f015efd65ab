package dev.incumbent.core.session;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.util.Optional;

/** A submitted change that has no reply yet. Not thread-safe. */
final class PendingRequest {
  /** Receives the result of a request. */
  interface Sink {
    void answered(OperationResult result);

    void failed(Failure failure);
  }

  private final long id;
  private final long submittedNanos;
  private final Operation operation;
  private final Sink sink;
  private final boolean isInternal;

  /**
   * Its number in the session, under which the coordinator applies it at most once (S-9). It is 0
   * while the request waits in the queue: at first, after a reissue, and between sessions.
   */
  private long sequence;

  /** When the latest attempt was sent. Meaningless before the first. */
  private long sentNanos;

  /**
   * The attempts under the current number, minus their rejections. A rejection does not say which
   * attempt it answers, so the request is known to be unapplied only when this is 0.
   */
  private int openAttempts;

  /** The attempts since the last reissue, rejected or not. */
  private int sends;

  /** Whether it is numbered and due for a resend, which happens as soon as a node is available. */
  private boolean toBeSent;

  /**
   * Whether a rejection has arrived since the latest attempt. The retry timer resends only these.
   */
  private boolean rejected;

  /**
   * Whether its sender withdrew it while it might already be applied. It stays pending to learn the
   * outcome, but is not retried once it is known to be unapplied.
   */
  private boolean unwanted;

  /**
   * Whether any attempt was rejected, or reissued other than for a watch; never cleared. It then
   * counts as backlog even while it watches a dead holder.
   */
  private boolean hasFailed;

  /**
   * The latest reply, if that said "not applied, send it again later" ({@code CONTENDED} or {@code
   * WATCHING}). If the request times out during the backoff, this is the failure reported.
   */
  private Optional<OperationResult.Failed> postponement = Optional.empty();

  /**
   * How often it gave up its number to be sent under a new one, except for watches. The backoff
   * doubles with it.
   */
  private int reissues;

  /**
   * @param isInternal whether the protocol submitted it, not a user; it is then also retried on
   *     {@code NO_QUORUM}
   */
  PendingRequest(long id, Operation operation, Sink sink, boolean isInternal, long nowNanos) {
    submittedNanos = nowNanos;
    this.id = id;
    this.operation = operation;
    this.sink = sink;
    this.isInternal = isInternal;
  }

  long id() {
    return id;
  }

  long submittedNanos() {
    return submittedNanos;
  }

  int reissues() {
    return reissues;
  }

  /** Whether an attempt was rejected or had to be reissued. */
  boolean hasFailed() {
    return hasFailed;
  }

  int sends() {
    return sends;
  }

  void replied(OperationResult result) {
    postponement =
        result instanceof OperationResult.Failed failed && failed.isPostponement()
            ? Optional.of(failed)
            : Optional.empty();
  }

  /** Its latest reply, if that asked for the request to be sent again later. */
  Optional<OperationResult.Failed> postponement() {
    return postponement;
  }

  /** Whether its latest reply said that the node is watching a dead holder for it. */
  boolean isWatching() {
    return postponement.equals(Optional.of(OperationResult.Failed.WATCHING));
  }

  void markUnwanted() {
    unwanted = true;
  }

  /** Whether it was withdrawn while an attempt was in flight. */
  boolean isUnwanted() {
    return unwanted;
  }

  Operation operation() {
    return operation;
  }

  ElectionName election() {
    return operation.election();
  }

  /** Whether it gives up a leadership or a place in a queue. */
  boolean isDeparture() {
    return operation instanceof Operation.Release
        || operation instanceof Operation.Cancel
        || operation instanceof Operation.Abandon;
  }

  Sink sink() {
    return sink;
  }

  boolean isInternal() {
    return isInternal;
  }

  ClientTimers.Key timer() {
    return new ClientTimers.Key(ClientTimers.Kind.REQUEST_TIMEOUT, id);
  }

  /** Its sequence number in the session, or 0 if it has none yet. */
  long sequence() {
    return sequence;
  }

  /** Whether it has been sent under its current number. If not, it waits in the queue. */
  boolean isNumbered() {
    return sequence != 0;
  }

  void number(long value) {
    sequence = value;
  }

  void unnumber() {
    sequence = 0;
    toBeSent = false;
  }

  /** Whether the result is unknown and the request is an idempotent one of the protocol's own. */
  boolean isReissuedAfter(OperationResult result) {
    boolean unknown =
        result instanceof OperationResult.Failed failed
            && failed.failure().code() == FailureCode.OUTCOME_UNKNOWN;
    return unknown
        && isInternal
        && (isDeparture()
            || operation instanceof Operation.ReportPromoted
            || operation instanceof Operation.UpdateMetadata);
  }

  /** Prepares it to be sent under a new sequence number. Waiting for a watch is no failure. */
  void reissue() {
    if (!isWatching()) {
      hasFailed = true;
      reissues++;
    }
    openAttempts = 0;
    sends = 0;
    unnumber();
  }

  boolean isToBeSent() {
    return toBeSent;
  }

  void toBeSent() {
    toBeSent = true;
  }

  void sent(long nowNanos) {
    sentNanos = nowNanos;
    toBeSent = false;
    rejected = false;
    openAttempts++;
    sends++;
  }

  /** When it was last sent. */
  long sentNanos() {
    return sentNanos;
  }

  void refused() {
    hasFailed = true;
    postponement = Optional.empty();
    rejected = true;
    openAttempts = Math.max(0, openAttempts - 1);
  }

  /** Whether a rejection has arrived since it was last sent. An earlier attempt may still apply. */
  boolean isRejected() {
    return rejected;
  }

  /** Whether an attempt was sent and has not been rejected. */
  boolean mayBeApplied() {
    return openAttempts > 0;
  }

  /**
   * Whether it was sent more than once, in which case its reply may predate events already
   * received.
   */
  boolean wasRepeated() {
    return sends > 1;
  }
}
