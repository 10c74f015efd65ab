package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.machine.RecordEntry;
import dev.incumbent.core.machine.RecordEntry.RecordWrite;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.PendingWrite;
import dev.incumbent.core.records.call.PendingWrite.Asked;
import dev.incumbent.core.records.heartbeat.HeartbeatChain;
import dev.incumbent.core.records.heartbeat.Quiescence;
import dev.incumbent.core.records.step.MonotonicTimes;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.step.WriteHints;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.Incarnation;
import dev.incumbent.session.SessionId;
import dev.incumbent.store.StoredRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The client's participation in one election: its pending requests, and the next write to make.
 *
 * <p>Each read that shows another client's write counts as a lost race, because a notification can
 * outdate every read before a write has started. Watching a dead holder does not count. Before
 * requests are rejected for losing, an unknown outcome is settled, and a requested turn gets its
 * time. The client queues them again, so {@code onlyIfVacant} does not take that for an occupied
 * election.
 *
 * <p>The work does not wait for its promotion's report. A holder that crashes before the report is
 * a predecessor like any other.
 *
 * <p>Guarantees: S-1 (a new token is above the largest that this process has seen), S-9 ({@link
 * UnconfirmedWrites}), lease rule 1 (a renewal counts once a write that started after its arrival
 * has taken effect), L-4 ({@link TakeoverOrder}), and L-1 without candidates ({@link
 * DeadProcessWatch}).
 */
public final class Participation {
  /**
   * How much of a record's reserve a rejoining waiter may use. The counters in a full record grow
   * by a few bytes, which must not cost a live waiter its place at a roll call.
   */
  private static final int REJOIN_BYTES = 512;

  /** For how long after a grant the report of its promotion may wait for the release. */
  private static final long REPORT_MILLIS = 100;

  /** Shortens that wait for a short TTL, where the client would take it for overload. */
  private static final int REPORTS_A_LEASE = 50;

  private final RecordStep step;
  private final LocalSession session;
  private final AdvertisedLock lock;
  private final ReportedState reported;
  private final UnconfirmedWrites unconfirmed;
  private final DeadProcessWatch dead;
  private final SuccessorWindow window;
  private final TurnRequests turns;
  private final Quiescence quiescence;
  private final ArrayDeque<Asked> asked = new ArrayDeque<>();
  private long renewalStamp;
  private long writtenStamp;
  private long writtenNanos;
  private long lostRaces;
  private long firstLossNanos;

  Participation(RecordStep step, LocalSession session, AdvertisedLock lock, HeartbeatChain chain) {
    this.step = step;
    this.lock = lock;
    this.session = session;
    this.reported = new ReportedState(session);
    this.window = new SuccessorWindow(step);
    this.turns = new TurnRequests(step, session.id());
    this.quiescence = new Quiescence(step, chain, session.id());
    this.unconfirmed = new UnconfirmedWrites();
    this.dead = new DeadProcessWatch(step, session);
  }

  LocalSession session() {
    return session;
  }

  public ReportedState reported() {
    return reported;
  }

  public TurnRequests turns() {
    return turns;
  }

  /** Handles a read that shows another client's write. Returns the request to send, if any. */
  Optional<TurnRequests.TurnRequest> overtaken(RecordState state) {
    return mustWrite(state) && yieldsUntil(state).isEmpty() ? turns.lost(state) : Optional.empty();
  }

  /** A turn for a request that is rejected without a write would make the others wait in vain. */
  private boolean mustWrite(RecordState state) {
    return asked.stream().anyMatch(it -> !it.isOnlyIfVacant() && !it.isRemoval())
        || !reported.missingIn(state).isEmpty();
  }

  /**
   * Counts another client's write, and rejects the requests after a quarter of a lease of those.
   * Their sequence numbers would otherwise block the session's other elections. A leader keeps
   * trying, because its renewal has to win anyway.
   */
  void lostRace(KnownRecord known, ObservedDeadlines deadlines) {
    if (!hasAsked()
        || session.isClosing()
        || binds(Optional.of(known))
        || isDeferred(known, deadlines)) {
      lostRaces = 0;
    } else if (++lostRaces == 1) {
      firstLossNanos = step.nanos();
    } else if (lostRaces >= TurnRequests.LOSSES
        && step.nanos() - firstLossNanos >= session.ttlMillis() * 1_000_000 / 4
        && !(mustWrite(known.state()) && turns.expectsTurn())
        && unconfirmed.isEmpty()
        && asked.stream().noneMatch(it -> known.state().hasAnswer(session.id(), it.sequence()))) {
      asked.forEach(it -> session.answer(it.sequence(), OperationResult.Failed.CONTENDED));
      asked.clear();
      turns.resetLosses();
    }
  }

  /** Only campaigns yield to another client, and only if no other request waits behind them. */
  private OptionalLong yieldsUntil(RecordState state) {
    OptionalLong end = hasAsked() ? turns.deferral(asked.getFirst(), state) : OptionalLong.empty();
    boolean may = end.isPresent() && asked.stream().allMatch(it -> it.is(Operation.Campaign.class));
    return may ? end : OptionalLong.empty();
  }

  boolean isActive() {
    return reported.hasPart() || !asked.isEmpty() || !unconfirmed.isEmpty() || dead.awaitsEnd();
  }

  /**
   * Handles an accepted record.
   *
   * @param granting whether it is the result of a write by this process
   */
  void accepted(RecordState state, boolean granting) {
    reported.sync(state, granting);
    dead.see(state);
    quiescence.accepted(state, state.holderHint(AdvertisedLock.HINT));
  }

  public void ask(Command command, long sequence, Optional<Operation> operation) {
    boolean pending = sequence > 0 && asked.stream().anyMatch(it -> it.sequence() == sequence);
    if (!pending) {
      lostRaces = hasAsked() ? lostRaces : 0;
      asked.add(new Asked(command, sequence, operation, step.stamp(), step.nanos()));
    }
  }

  public boolean hasAsked() {
    return !asked.isEmpty();
  }

  /** Requests a write for the renewal that arrived at this event number. */
  public void renew(long renewal) {
    renewalStamp = Math.max(renewalStamp, renewal);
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
    writtenStamp = Math.max(writtenStamp, renewal);
    writtenNanos = step.nanos();
  }

  /**
   * Closes the session in this election: no candidate rejoins, and the record's entry for it ends.
   */
  public void close(boolean known) {
    reported.forgetCandidacies();
    // Drop requests that await a roll call: no write carries them, and the waiters may still
    // rejoin.
    asked.removeIf(it -> dead.awaitsRollCall(it) && !unconfirmed.contain(it));
    if (known || isActive()) {
      ask(new Command.CloseSession(session.id()), 0, Optional.empty());
    }
  }

  /** Whether this election still blocks the acknowledgement of the renewal at this event number. */
  boolean holdsUp(Optional<KnownRecord> known, long renewal) {
    return writtenStamp < renewal && binds(known);
  }

  /** Whether the session holds the election, and has written it within its TTL. */
  public boolean hasLease() {
    return reported.held().isPresent()
        && step.nanos() - writtenNanos < session.ttlMillis() * 1_000_000;
  }

  /** Whether a renewal has been requested and not yet written. */
  boolean owesRenewal() {
    return writtenStamp < renewalStamp;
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

  /** The time at which {@link #next} may have something more to write. */
  OptionalLong wakeAt(KnownRecord known, ObservedDeadlines deadlines, long guardNanos) {
    if (!isActive()) {
      return OptionalLong.empty();
    }
    TakeoverOrder takeoverOrder = turn(known, deadlines, guardNanos);
    OptionalLong decided =
        decides(known, deadlines)
            ? deadlines.next(known.state(), session.id())
            : OptionalLong.empty();
    if (decided.isPresent()) {
      decided = OptionalLong.of(decided.getAsLong() + patience(takeoverOrder));
    }
    boolean waits = !reported.queued().isEmpty() || entersIfVacant();
    OptionalLong own = waits ? takeoverOrder.atNanos() : OptionalLong.empty();
    OptionalLong rollCall = asked.isEmpty() ? OptionalLong.empty() : dead.wakeAt(asked.getFirst());
    OptionalLong deferred =
        asked.isEmpty() ? rollCall : MonotonicTimes.earlier(rollCall, window.wakeAt());
    deferred = MonotonicTimes.earlier(deferred, yieldsUntil(known.state()));
    deferred = MonotonicTimes.earlier(deferred, reportAt(known.state()));
    return MonotonicTimes.earlier(MonotonicTimes.earlier(decided, own), deferred);
  }

  /**
   * When to write a promotion's report that is waiting for the release; empty if none is. It does
   * not wait if it has predecessors to clear.
   */
  OptionalLong reportAt(RecordState state) {
    long millis = Math.min(REPORT_MILLIS, session.ttlMillis() / REPORTS_A_LEASE);
    long endNanos = writtenNanos + millis * 1_000_000;
    boolean waits =
        asked.size() == 1
            && asked.getFirst().is(Operation.ReportPromoted.class)
            && endNanos - step.nanos() > 0
            && reported.held().filter(it -> it.predecessors().isEmpty()).isPresent()
            && state.isBrief();
    return waits ? OptionalLong.of(endNanos) : OptionalLong.empty();
  }

  /** Whether this session ends the leases and delays that it has seen expire. */
  private boolean decides(KnownRecord known, ObservedDeadlines deadlines) {
    return reported.hasPart()
        || entersIfVacant()
        || dead.awaitsEnd()
        || isDeferred(known, deadlines);
  }

  private boolean entersIfVacant() {
    return !asked.isEmpty() && asked.getFirst().isOnlyIfVacant();
  }

  private boolean isDeferred(KnownRecord known, ObservedDeadlines deadlines) {
    return !asked.isEmpty()
        && dead.defers(asked.getFirst(), asked.size() == 1, known.state(), deadlines);
  }

  /**
   * Returns the write that is due now, if any. If the timers have missed a renewal that a query has
   * shown, it ends no lease, and only tests for a rollback.
   */
  Optional<PendingWrite> next(KnownRecord known, ObservedDeadlines deadlines, WriteContext now) {
    while (true) {
      TakeoverOrder takeoverOrder = turn(known, deadlines, now.guardNanos());
      boolean yields = yieldsUntil(known.state()).isPresent();
      if (yields) {
        // The other client may have written while this one did not follow the record.
        now.readFirst().accept(asked.getFirst().stamp());
      }
      boolean watches = isDeferred(known, deadlines);
      if (watches && postponeFirst(known, deadlines)) {
        continue;
      }
      lostRaces = watches ? 0 : lostRaces;
      Optional<Asked> first = yields || watches ? Optional.empty() : ready(known, takeoverOrder);
      RecordEntry due = withRoom(known, entry(known, deadlines, takeoverOrder, now, first));
      if (!isDue(known, takeoverOrder, now, due)) {
        return Optional.empty();
      }
      RecordEntry entry = now.lacksQueriedLease() ? due.withoutDecisions() : due;
      Optional<PendingWrite> joint = reportAndRelease(known, entry);
      if (joint.isPresent()) {
        return joint;
      }
      RecordWrite write = known.state().apply(entry);
      boolean isDueAnyway = !due.decided().isEmpty() || now.mustHeal();
      RecordState.Fitted fitted = fit(write);
      boolean large = fitted.mayNeedMoreThan(step.capabilities().largestBodyBytes());
      Optional<Failure> tooLong =
          first.filter(it -> large && it.enlarges()).flatMap(it -> excess(known, write.after(), 0));
      Optional<Failure> failed = tooLong.or(() -> first.flatMap(it -> failure(write)));
      Optional<PendingWrite> rollCall =
          first.filter(it -> failed.isPresent()).flatMap(it -> rollCall(known, entry, it));
      if (rollCall.isPresent()) {
        return rollCall;
      }
      if (tooLong.isPresent() && isDueAnyway) {
        RecordWrite others = known.state().apply(entry.withoutAsked());
        return Optional.of(attempt(known, others, List.of()));
      }
      boolean isShown = tooLong.isPresent() || isShownByReads(known, now);
      if (failed.isEmpty() || isDueAnyway || !isShown) {
        return Optional.of(attempt(known, write, fitted, first.map(List::of).orElse(List.of())));
      }
      if (known.stamp() < first.orElseThrow().stamp()) {
        now.readFirst().accept(first.get().stamp());
        return Optional.empty();
      }
      settle(first.get(), new OperationResult.Failed(failed.get()));
    }
  }

  /** Frees the number of a request that waits for a watch (L-8). Returns whether it did. */
  private boolean postponeFirst(KnownRecord known, ObservedDeadlines deadlines) {
    Asked first = asked.getFirst();
    if (unconfirmed.contain(first) || !dead.postpones(first, known.state(), deadlines)) {
      return false;
    }
    settle(first, OperationResult.Failed.WATCHING);
    return true;
  }

  /** See {@link DeadProcessWatch#awaitsRequest}. */
  boolean awaitsRequest() {
    return dead.awaitsRequest();
  }

  /** One write for a promotion's report and the release behind it, unless either is rejected. */
  private Optional<PendingWrite> reportAndRelease(KnownRecord known, RecordEntry entry) {
    if (asked.size() < 2 || !asked.getFirst().is(Operation.ReportPromoted.class)) {
      return Optional.empty();
    }
    List<Asked> both = List.copyOf(asked).subList(0, 2);
    return Optional.of(both.get(1))
        .filter(it -> it.is(Operation.Release.class))
        .map(it -> known.state().apply(entry.asking(List.of(both.get(0).command(), it.command()))))
        .filter(write -> failure(write).isEmpty())
        .map(write -> attempt(known, write, both));
  }

  /** The write that drops all other waiters, if they alone obstruct the request. */
  private Optional<PendingWrite> rollCall(KnownRecord known, RecordEntry entry, Asked request) {
    RecordState state = known.state();
    List<Command> drops = new ArrayList<>();
    for (SessionId waiter : state.turns()) {
      if (!waiter.equals(session.id()) && !state.isHeldBy(waiter)) {
        drops.add(new Command.ExpireSession(waiter, state.nextTerm()));
      }
    }
    if (drops.isEmpty() || !dead.mayCallRoll(request)) {
      return Optional.empty();
    }
    RecordEntry cleared = entry.alsoDeciding(drops);
    RecordWrite trial = state.apply(cleared);
    if (failure(trial).isPresent() || excess(known, trial.after(), 0).isPresent()) {
      return Optional.empty();
    }
    dead.callsRoll(
        request.isRemoval()
            ? state.longestWaiterTtlMillis() * 1_000_000
            : TakeoverOrder.turnNanos(session, step.pollNanos()));
    return Optional.of(
        attempt(known, state.apply(cleared.withoutAsked()), List.of()).asRollCall(request));
  }

  /**
   * Whether a read that started after a request suffices to reject it. If reads can be stale, a
   * write must confirm the rejection, but no record is created for a name that may be mistyped.
   */
  private boolean isShownByReads(KnownRecord known, WriteContext now) {
    return !step.capabilities().staleReads() || (known.version() == 0 && !now.lacksQueriedLease());
  }

  private TakeoverOrder turn(KnownRecord known, ObservedDeadlines deadlines, long guardNanos) {
    return TakeoverOrder.of(deadlines, known.state(), session, step.pollNanos(), guardNanos);
  }

  /** The oldest request, unless it must wait for its turn. */
  private Optional<Asked> ready(KnownRecord known, TakeoverOrder takeoverOrder) {
    Optional<Asked> first = Optional.ofNullable(asked.peekFirst());
    boolean waits =
        first.filter(Asked::isOnlyIfVacant).isPresent()
            && known.state().isOpen()
            && !takeoverOrder.ahead().isEmpty()
            && !takeoverOrder.hasCome(step.nanos());
    return waits
        ? Optional.empty()
        : first.filter(it -> !window.defers(it, known.state(), takeoverOrder));
  }

  private boolean isDue(
      KnownRecord known, TakeoverOrder takeoverOrder, WriteContext now, RecordEntry entry) {
    return now.mustHeal()
        || (!entry.asked().isEmpty() && reportAt(known.state()).isEmpty())
        || !entry.decided().isEmpty()
        || !entry.rejoins().isEmpty()
        || (isWaiting() && takeoverOrder.hasCome(step.nanos()))
        || holdsUp(Optional.of(known), renewalStamp);
  }

  private boolean isWaiting() {
    return !reported.queued().isEmpty() && !session.isClosing();
  }

  private RecordEntry entry(
      KnownRecord known,
      ObservedDeadlines deadlines,
      TakeoverOrder takeoverOrder,
      WriteContext now,
      Optional<Asked> first) {
    List<Command> decided = new ArrayList<>();
    RecordState remaining = known.state();
    if (reported.hasOrphan(known.state())) {
      decided.add(new Command.ExpireSession(session.id(), known.state().nextTerm()));
      // That also drops the session's other waiters, which the request may need.
      remaining = RecordState.none(remaining.name());
    }
    if (decides(known, deadlines)) {
      long past = step.nanos() - patience(takeoverOrder);
      decided.addAll(deadlines.decided(known.state(), session.id(), past));
    }
    if ((isWaiting() || entersIfVacant()) && takeoverOrder.hasCome(step.nanos())) {
      decided.addAll(takeoverOrder.passesOver(known.state().nextTerm()));
    }
    if (first.flatMap(Asked::operation).orElse(null) instanceof Operation.Campaign campaign) {
      decided.addAll(dropsBeforeRestart(known.state(), campaign));
    }
    return new RecordEntry(
        new RecordEntry.Writer(
            session.id(),
            session.ttlMillis(),
            session.client(),
            step.wallMillis(),
            RecordState.LEVEL,
            hints(known)),
        step.random().nextLong(),
        step.random().nextLong(),
        now.floor(),
        now.guardNanos() - step.nanos() <= 0 && !now.lacksQueriedLease() && !session.isClosing(),
        decided,
        session.isClosing() ? List.of() : reported.missingIn(remaining),
        first.map(it -> List.of(it.command())).orElse(List.of()));
  }

  /**
   * Drops the waiters of this name from an earlier process on this host, such as a container before
   * its restart. They would make the name ambiguous, and delay each takeover. A live one rejoins.
   * An attempt that never waits drops none, because it may be repeated at any rate.
   */
  private static List<Command> dropsBeforeRestart(RecordState state, Operation.Campaign own) {
    if (state.isBrief() || own.onlyIfVacant() || state.turns().isEmpty()) {
      return List.of();
    }
    return state.view().stream()
        .flatMap(view -> view.queue().stream())
        .filter(it -> it.candidate().equals(own.candidate()))
        .filter(it -> !state.isHeldBy(it.session()))
        .filter(it -> isEarlier(it.incarnation(), own.incarnation()))
        .<Command>map(it -> new Command.ExpireSession(it.session(), state.nextTerm()))
        .toList();
  }

  private static boolean isEarlier(String other, String own) {
    Optional<Incarnation> now = Incarnation.find(own);
    return Incarnation.find(other)
        .filter(it -> now.isPresent() && it.host().equals(now.get().host()))
        .filter(it -> it.startMillis() < now.orElseThrow().startMillis())
        .isPresent();
  }

  /** The hints that this session stores in the record while it holds the election. */
  private Map<String, String> hints(KnownRecord known) {
    Map<String, String> hints = new TreeMap<>();
    hints.put(RenewalStamp.HINT, Long.toString(step.wallMillis()));
    lock.hint(campaigns()).ifPresent(it -> hints.put(AdvertisedLock.HINT, it));
    quiescence
        .nextHint(known, hasAsked())
        .ifPresent(it -> hints.put(QuiescentHint.NAME, it.text()));
    return hints;
  }

  /** This session's campaigns in the election, applied or pending. */
  public List<Operation.Campaign> campaigns() {
    List<Operation.Campaign> campaigns = new ArrayList<>(reported.campaigns());
    for (Asked one : asked) {
      if (one.operation().orElse(null) instanceof Operation.Campaign campaign) {
        campaigns.add(campaign);
      }
    }
    return campaigns;
  }

  /**
   * How long to wait before acting on an expiry. The holder acts immediately, a waiter in its turn.
   */
  private long patience(TakeoverOrder takeoverOrder) {
    return reported.held().isPresent() ? 0 : takeoverOrder.patienceNanos();
  }

  /** Postpones the rejoining of dropped candidates until the record has room for them. */
  private RecordEntry withRoom(KnownRecord known, RecordEntry entry) {
    boolean fits =
        entry.rejoins().isEmpty()
            || excess(known, known.state().apply(entry.withoutAsked()).after(), REJOIN_BYTES)
                .isEmpty();
    return fits ? entry : entry.withoutRejoins();
  }

  private static Optional<Failure> failure(RecordWrite write) {
    for (OperationResult result : write.results()) {
      if (result instanceof OperationResult.Failed failed) {
        return Optional.of(failed.failure());
      }
    }
    return Optional.empty();
  }

  /**
   * Rejects growth that would leave no room for renewals and releases. A record that is already too
   * large, because another client has a larger limit, may still shrink.
   */
  private Optional<Failure> excess(KnownRecord known, RecordState after, int slackBytes) {
    int largest = step.capabilities().largestBodyBytes();
    int needed = after.neededBytes();
    return needed <= largest + slackBytes || needed <= known.state().neededBytes()
        ? Optional.empty()
        : Optional.of(
            Failure.rejected(
                "record of election '" + after.name() + "' with all its candidates",
                needed + " bytes",
                "up to "
                    + largest
                    + " bytes in this store; use fewer candidates, less metadata or fewer fences"));
  }

  private RecordState.Fitted fit(RecordWrite whole) {
    return whole.after().within(step.capabilities().largestBodyBytes());
  }

  private PendingWrite attempt(KnownRecord known, RecordWrite whole, List<Asked> requests) {
    return attempt(known, whole, fit(whole), requests);
  }

  private PendingWrite attempt(
      KnownRecord known, RecordWrite whole, RecordState.Fitted fitted, List<Asked> requests) {
    RecordState after = fitted.record();
    long version = step.nextVersion(known.version());
    StoredRecord next =
        new StoredRecord(version, after.lastToken(), after.holderName(), fitted.body());
    RecordWrite write = new RecordWrite(after, whole.mark(), whole.results());
    return new PendingWrite(known.version(), next, write, requests, step.stamp(), Optional.empty());
  }

  /**
   * A lock's grant is quiet if no client waits for it, and so is a release that carries the
   * promotion's report (K-14). If a waiter joins first, the write conflicts and its retry notifies.
   */
  WriteHints hintsFor(RecordState before, PendingWrite write) {
    RecordState after = write.write().after();
    if (!after.isLock() && !LockNames.isJob(after.name())) {
      return WriteHints.NONE;
    }
    var grant =
        after
            .heldBy(session.id())
            .filter(it -> it.token().value() > before.lastToken())
            .map(it -> it.granted());
    boolean isShort = before.lease().isEmpty() ? grant.isPresent() : write.asked().size() > 1;
    boolean isAwaited =
        !before.turns().isEmpty() || before.withdrawn().isPresent() || turns.mayHaveRequested();
    return new WriteHints(after.isLock() && isShort && !isAwaited, grant);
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
    writtenStamp = Math.max(writtenStamp, write.stamp());
    writtenNanos = step.nanos();
    unconfirmed.clear();
    quiescence.confirmed(write, write.write().after().holderHint(AdvertisedLock.HINT));
    turns.resetLosses();
    write.rollCall().ifPresent(dead::calledRoll);
    if (write.asked().stream().anyMatch(it -> it.is(Operation.Campaign.class))) {
      // The client leads only with a grant that follows the reply to its campaign.
      boolean grants = reported.hasNewGrant(write.write().after());
      write.forEachResult((it, result) -> conclude(it, result, grants));
      reported.sync(write.write().after(), true);
    } else {
      write.forEachResult(
          (it, result) -> it.operation().ifPresent(one -> reported.applied(one, result)));
      reported.sync(write.write().after(), true);
      write.forEachResult(this::settle);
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
   */
  private void conclude(Asked it, OperationResult written, boolean grants) {
    boolean isInVain = it.isOnlyIfVacant() && written instanceof OperationResult.Done && !grants;
    OperationResult result = isInVain ? OperationResult.Failed.CONTENDED : written;
    it.operation().ifPresent(operation -> reported.applied(operation, result));
    settle(it, result);
  }

  /** Handles a failed store call by rejecting the requests that no unconfirmed write carries. */
  void unavailable(Failure failure) {
    for (Asked one : List.copyOf(asked)) {
      if (one.operation().isPresent() && !unconfirmed.contain(one)) {
        asked.remove(one);
        session.refuse(one.sequence(), failure);
      }
    }
  }

  private void settle(Asked it, OperationResult result) {
    asked.remove(it);
    lostRaces = 0;
    turns.resetLosses();
    if (it.operation().isPresent()) {
      dead.answered(it.operation().get(), result);
      window.applied(it.operation().get());
      session.answer(it.sequence(), result);
    }
  }
}
