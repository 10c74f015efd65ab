package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.PendingWrite;
import dev.incumbent.core.records.call.PendingWrite.Asked;
import dev.incumbent.core.records.heartbeat.HeartbeatChain;
import dev.incumbent.core.records.heartbeat.Quiescence;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.step.WriteHints;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.error.FailureCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The session's part in one election: what its writes have achieved there. It takes the outcome of
 * each write, and knows from that whether the session may lead, and which renewals are written.
 *
 * <p>{@link ElectionRequests} holds the requests, {@link WritePlanner} decides on the next write,
 * and {@link RecordSpace} makes it fit.
 *
 * <p>The work does not wait for its promotion's report. A holder that crashes before the report is
 * a predecessor like any other.
 *
 * <p>Guarantees: S-9 ({@link UnconfirmedWrites}), and lease rule 1 (a renewal counts once a write
 * that started after its arrival has taken effect).
 */
public final class Participation {
  /** For how long after a grant the report of its promotion may wait for the release. */
  private static final long REPORT_MILLIS = 100;

  /** Shortens that wait for a short TTL, where the client would take it for overload. */
  private static final int REPORTS_A_LEASE = 50;

  private final RecordStep step;
  private final LocalSession session;
  private final AdvertisedLock lock;
  private final ReportedState reported;
  private final UnconfirmedWrites unconfirmed;
  private final ElectionRequests requests;
  private final Quiescence quiescence;

  /**
   * The event number of the latest renewal, or change of the liveness lock, that needs a write. One
   * is owed while this exceeds {@link #writtenEvent}.
   */
  private long requestedEvent;

  /**
   * The event number at which the latest write that took effect was sent, or of the latest renewal
   * that a heartbeat covered. Renewals up to this number are done in this election.
   */
  private long writtenEvent;

  /**
   * When that write or heartbeat was confirmed. Valid once one was. It only estimates the lease:
   * the client counts its own from the sending of a renewal.
   */
  private long writtenNanos;

  Participation(RecordStep step, LocalSession session, AdvertisedLock lock, HeartbeatChain chain) {
    this.step = step;
    this.lock = lock;
    this.session = session;
    this.reported = new ReportedState(session);
    this.quiescence = new Quiescence(step, chain, session.id());
    this.unconfirmed = new UnconfirmedWrites();
    this.requests = new ElectionRequests(step, session, reported, unconfirmed);
  }

  LocalSession session() {
    return session;
  }

  public ReportedState reported() {
    return reported;
  }

  public YieldRequests yields() {
    return requests.yields;
  }

  ElectionRequests requests() {
    return requests;
  }

  public void ask(Command command, long sequence, Optional<Operation> operation) {
    requests.add(command, sequence, operation);
  }

  boolean isActive() {
    return reported.hasPart() || hasAsked() || !unconfirmed.isEmpty() || requests.dead.awaitsEnd();
  }

  /**
   * Handles an accepted record.
   *
   * @param granting whether it is the result of a write by this process
   */
  void accepted(RecordState state, boolean granting) {
    reported.sync(state, granting);
    requests.dead.see(state);
    quiescence.accepted(state, state.holderHint(AdvertisedLock.HINT));
  }

  public boolean hasAsked() {
    return !requests.pending().isEmpty();
  }

  /** Requests a write for the renewal that arrived at this event number. */
  public void renew(long renewal) {
    requestedEvent = Math.max(requestedEvent, renewal);
  }

  Quiescence quiescence() {
    return quiescence;
  }

  /** Whether a heartbeat renews the leadership, and nothing else needs a write. */
  boolean isCovered(KnownRecord known, Optional<String> server) {
    return quiescence.isCovered(known, server)
        && !hasAsked()
        && !owesRenewal()
        && unconfirmed.isEmpty()
        && quiescence.advertises(lock.hint(campaigns()));
  }

  /** Counts a heartbeat as the write for the renewal that arrived at this event number. */
  public void renewedByHeartbeat(long renewal) {
    writtenEvent = Math.max(writtenEvent, renewal);
    writtenNanos = step.nanos();
  }

  /**
   * Closes the session in this election: no candidate rejoins, and the record's entry for it ends.
   */
  public void close(boolean known) {
    reported.forgetCandidacies();
    requests.dropRollCalls();
    if (known || isActive()) {
      ask(new Command.CloseSession(session.id()), 0, Optional.empty());
    }
  }

  /** Whether this election still blocks the acknowledgement of the renewal at this event number. */
  boolean holdsUp(Optional<KnownRecord> known, long renewal) {
    return writtenEvent < renewal && binds(known);
  }

  /** Whether the session holds the election, and has written it within its TTL. */
  public boolean hasLease() {
    return reported.held().isPresent()
        && step.nanos() - writtenNanos < session.ttlMillis() * 1_000_000;
  }

  /** Whether a renewal has been requested and not yet written. */
  boolean owesRenewal() {
    return writtenEvent < requestedEvent;
  }

  /** Whether a leadership, or an unconfirmed grant, has a renewal or a request to write. */
  boolean isUrgent(Optional<KnownRecord> known) {
    return (owesRenewal() || hasAsked()) && binds(known);
  }

  /** Whether the session holds the election, or may win it through an unconfirmed write. */
  boolean binds(Optional<KnownRecord> known) {
    return reported.held().isPresent()
        || unconfirmed.mayGrant(session.id())
        || (known.isPresent() && known.get().state().isHeldBy(session.id()));
  }

  /**
   * When to write a promotion's report that is waiting for the release; empty if none is. It does
   * not wait if it has predecessors to clear.
   */
  OptionalLong reportAt(RecordState state) {
    long millis = Math.min(REPORT_MILLIS, session.ttlMillis() / REPORTS_A_LEASE);
    long endNanos = writtenNanos + millis * 1_000_000;
    boolean waits =
        requests.pending().size() == 1
            && requests.pending().getFirst().is(Operation.ReportPromoted.class)
            && endNanos - step.nanos() > 0
            && reported.held().filter(it -> it.predecessors().isEmpty()).isPresent()
            && state.kind().isBrief();
    return waits ? OptionalLong.of(endNanos) : OptionalLong.empty();
  }

  /** See {@link DeadProcessWatch#awaitsRequest}. */
  boolean awaitsRequest() {
    return requests.dead.awaitsRequest();
  }

  /** The hints that this session stores in the record while it holds the election. */
  Map<String, String> hints(KnownRecord known) {
    Map<String, String> hints = new TreeMap<>();
    hints.put(RenewalAge.HINT, Long.toString(step.wallMillis()));
    lock.hint(campaigns()).ifPresent(it -> hints.put(AdvertisedLock.HINT, it));
    quiescence
        .nextHint(known, hasAsked())
        .ifPresent(it -> hints.put(QuiescentHint.NAME, it.text()));
    return hints;
  }

  /** This session's campaigns in the election, applied or pending. */
  public List<Operation.Campaign> campaigns() {
    List<Operation.Campaign> campaigns = new ArrayList<>(reported.campaigns());
    for (Asked one : requests.pending()) {
      if (one.operation().orElse(null) instanceof Operation.Campaign campaign) {
        campaigns.add(campaign);
      }
    }
    return campaigns;
  }

  /**
   * A lock's grant is quiet if no client waits for it, and so is a release that carries the
   * promotion's report (K-14). If a waiter joins first, the write conflicts and its retry notifies.
   */
  WriteHints hintsFor(RecordState before, PendingWrite write) {
    RecordState after = write.write().after();
    ElectionKind kind = after.kind();
    if (!kind.isLock() && !kind.isJob()) {
      return WriteHints.NONE;
    }
    var grant =
        after
            .heldBy(session.id())
            .filter(it -> it.token().value() > before.lastToken())
            .map(it -> it.granted());
    boolean isShort = before.lease().isEmpty() ? grant.isPresent() : write.asked().size() > 1;
    boolean isAwaited =
        !before.turns().isEmpty()
            || before.withdrawn().isPresent()
            || requests.yields.mayHaveRequested();
    return new WriteHints(kind.isLock() && isShort && !isAwaited, grant);
  }

  void sent(PendingWrite write) {
    unconfirmed.add(write);
    quiescence.sent(write);
  }

  /** Discards a write that definitely had no effect. */
  void notApplied(PendingWrite write) {
    unconfirmed.remove(write);
  }

  /** Handles a write that is known to have taken effect. */
  void confirmed(PendingWrite write) {
    writtenEvent = Math.max(writtenEvent, write.eventNumber());
    writtenNanos = step.nanos();
    unconfirmed.clear();
    quiescence.confirmed(write, write.write().after().holderHint(AdvertisedLock.HINT));
    requests.yields.resetLosses();
    write.rollCall().ifPresent(requests.dead::calledRoll);
    if (write.asked().stream().anyMatch(it -> it.is(Operation.Campaign.class))) {
      // The client leads only with a grant that follows the reply to its campaign.
      boolean grants = reported.hasNewGrant(write.write().after());
      write.forEachResult((it, result) -> conclude(it, result, grants));
      reported.sync(write.write().after(), true);
    } else {
      write.forEachResult(
          (it, result) -> it.operation().ifPresent(one -> reported.applied(one, result)));
      reported.sync(write.write().after(), true);
      write.forEachResult(requests::settle);
    }
  }

  /** Resolves the unconfirmed writes from a record that was read. */
  void resolve(KnownRecord read) {
    unconfirmed.confirmedBy(read.state()).ifPresent(this::confirmed);
    boolean mayBeStale = step.capabilities().staleReads();
    for (Asked lost : unconfirmed.dropOutdated(read, session.id(), mayBeStale)) {
      conclude(lost, read.state().answerTo(session.id(), lost.sequence()), false);
    }
  }

  /**
   * Replies to a request that was written. An {@code onlyIfVacant} campaign whose grant will not be
   * reported must be sent again: that grant ends as an orphan, and such a candidate cannot rejoin.
   * So must one whose outcome a restart has erased, or it would report an occupied election.
   */
  private void conclude(Asked it, OperationResult written, boolean grants) {
    boolean isForgotten =
        step.serverStart.isPresent()
            && written instanceof OperationResult.Failed failed
            && failed.failure().code() == FailureCode.OUTCOME_UNKNOWN;
    boolean isInVain =
        it.isOnlyIfVacant() && (written instanceof OperationResult.Done || isForgotten) && !grants;
    OperationResult result = isInVain ? OperationResult.Failed.CONTENDED : written;
    it.operation().ifPresent(operation -> reported.applied(operation, result));
    requests.settle(it, result);
  }

  void checkInvariants(Optional<RecordState> accepted) {
    reported.checkInvariants(accepted);
    requests.checkInvariants();
    unconfirmed.checkInvariants();
    quiescence.checkInvariants();
  }
}
