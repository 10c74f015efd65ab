package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.RecordEntry;
import dev.incumbent.core.machine.RecordEntry.RecordWrite;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.PendingWrite;
import dev.incumbent.core.records.call.PendingWrite.Asked;
import dev.incumbent.core.records.step.MonotonicTimes;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.Incarnation;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides what the session's next write to a known record contains, and when it is due. It has no
 * state of its own, and lives for one decision.
 *
 * <p>A write carries whatever is due: the oldest request, the end of what has timed out ({@link
 * ObservedDeadlines}), and the candidates that must rejoin. Any write also renews the session's
 * lease. It is first applied to the known record locally. So a request that would fail is usually
 * rejected without a write, once a read that started after the request has confirmed the record. A
 * preference that changes nothing is answered in the same way.
 *
 * <p>For example, B waits behind the holder A, and has no request. Nothing is due until A's lease
 * has been seen to expire and B's turn has come. Then one write ends A's session, and the state
 * machine grants the election to B in that same write.
 *
 * <p>Guarantees: S-1 (a new token is above the largest that this process has seen), L-4 ({@link
 * TakeoverOrder}), and L-1 without candidates ({@link DeadProcessWatch}).
 */
final class WritePlanner {
  private final RecordStep step;
  private final Participation part;
  private final KnownRecord known;
  private final ObservedDeadlines deadlines;
  private final LocalSession session;
  private final ReportedState reported;
  private final ElectionRequests requests;
  private final RecordSpace space;

  /** A view of {@link #requests}, which shrinks as they are answered. */
  private final Deque<Asked> asked;

  WritePlanner(
      RecordStep step, Participation part, KnownRecord known, ObservedDeadlines deadlines) {
    this.step = step;
    this.part = part;
    this.known = known;
    this.deadlines = deadlines;
    session = part.session();
    reported = part.reported();
    requests = part.requests();
    asked = requests.pending();
    space = new RecordSpace(step, known);
  }

  /**
   * Returns the write that is due now, if any. If the timers have missed a renewal that a query has
   * shown, it ends no lease, and only tests for a rollback.
   */
  Optional<PendingWrite> next(WriteContext now) {
    while (true) {
      if (requests.postponeAfterStart(known)) {
        continue;
      }
      TakeoverOrder takeoverOrder = order(now.guardNanos());
      boolean isYielding = readIfYielding(now);
      boolean watches = requests.isDeferred(known, deadlines);
      if (watches && requests.postponeFirst(known, deadlines)) {
        continue;
      }
      Optional<Asked> first = isYielding || watches ? Optional.empty() : ready(takeoverOrder);
      RecordEntry due = space.withRoom(entry(takeoverOrder, now, first));
      if (!isDue(takeoverOrder, now, due)) {
        return Optional.empty();
      }
      RecordEntry entry = now.lacksQueriedLease() ? due.withoutDecisions() : due;
      Optional<PendingWrite> joint = reportAndRelease(entry);
      if (joint.isPresent()) {
        return joint;
      }
      RecordWrite write = known.state().apply(entry);
      boolean isDueAnyway = !due.decided().isEmpty() || now.mustHeal();
      RecordState.Fitted fitted = space.fit(write);
      boolean large = fitted.mayNeedMoreThan(step.capabilities().largestBodyBytes());
      Optional<Failure> tooLong =
          first.filter(it -> large && it.enlarges()).flatMap(_ -> space.excess(write.after(), 0));
      Optional<Failure> failed = tooLong.or(() -> first.flatMap(_ -> failure(write)));
      Optional<PendingWrite> rollCall =
          first.filter(_ -> failed.isPresent()).flatMap(it -> rollCall(entry, it));
      if (rollCall.isPresent()) {
        return rollCall;
      }
      if (tooLong.isPresent() && isDueAnyway) {
        RecordWrite others = known.state().apply(entry.withoutAsked());
        return Optional.of(space.attempt(others, List.of()));
      }
      boolean isRejected = failed.isPresent() && (tooLong.isPresent() || isShownByReads(now));
      if (isDueAnyway || !(isRejected || isQuery(due, write, takeoverOrder, now))) {
        return Optional.of(space.attempt(write, fitted, first.map(List::of).orElse(List.of())));
      }
      if (known.eventNumber() < first.orElseThrow().eventNumber()) {
        now.readFirst().accept(first.get().eventNumber());
        return Optional.empty();
      }
      Optional<OperationResult> rejection = failed.map(OperationResult.Failed::new);
      requests.settle(first.get(), rejection.orElse(write.results().getFirst()));
    }
  }

  /** Returns whether the oldest request yields to another client. */
  private boolean readIfYielding(WriteContext now) {
    boolean isYielding = requests.yieldsUntil(known.state()).isPresent();
    if (isYielding) {
      // The other client may have written while this one did not follow the record.
      now.readFirst().accept(asked.getFirst().eventNumber());
    }
    return isYielding;
  }

  /**
   * Whether all that is due is a preference that asks for no hand-over, and a read can show that. A
   * standby sends one at each interval, and a write would end the holder's quiescence each time.
   * Other requests are always written: a repeated pause, for example, must outrank a resumption
   * that a rollback has hidden. An attempt with a lost reply may still land, but it replaces the
   * same version, and so changes nothing either.
   */
  private boolean isQuery(
      RecordEntry due, RecordWrite write, TakeoverOrder order, WriteContext now) {
    return !due.asked().isEmpty()
        && asked.getFirst().is(Operation.Prefer.class)
        && !isDue(order, now, due.withoutAsked())
        && !step.capabilities().staleReads()
        && leadership(write.after()).equals(leadership(known.state()));
  }

  /** The current leadership, including any request for a hand-over. */
  private static Optional<ServerMessage.Held> leadership(RecordState state) {
    return state.lease().flatMap(it -> state.heldBy(it.session()));
  }

  /** The time at which {@link #next} may have something more to write. */
  OptionalLong wakeAt(long guardNanos) {
    if (!part.isActive()) {
      return OptionalLong.empty();
    }
    TakeoverOrder takeoverOrder = order(guardNanos);
    OptionalLong decided =
        decides() ? deadlines.next(known.state(), session.id()) : OptionalLong.empty();
    if (decided.isPresent()) {
      decided = OptionalLong.of(decided.getAsLong() + patience(takeoverOrder));
    }
    boolean waits = !reported.queued().isEmpty() || entersIfVacant();
    OptionalLong own = waits ? takeoverOrder.atNanos() : OptionalLong.empty();
    OptionalLong rollCall =
        asked.isEmpty() ? OptionalLong.empty() : requests.dead.wakeAt(asked.getFirst());
    OptionalLong deferred =
        asked.isEmpty() ? rollCall : MonotonicTimes.earlier(rollCall, requests.window.wakeAt());
    deferred = MonotonicTimes.earlier(deferred, requests.yieldsUntil(known.state()));
    deferred = MonotonicTimes.earlier(deferred, part.reportAt(known.state()));
    return MonotonicTimes.earlier(MonotonicTimes.earlier(decided, own), deferred);
  }

  /** Whether this session ends the leases and delays that it has seen expire. */
  private boolean decides() {
    return reported.hasPart()
        || entersIfVacant()
        || requests.dead.awaitsEnd()
        || requests.isDeferred(known, deadlines);
  }

  private boolean entersIfVacant() {
    return !asked.isEmpty() && asked.getFirst().isOnlyIfVacant();
  }

  /** One write for a promotion's report and the release behind it, unless either is rejected. */
  private Optional<PendingWrite> reportAndRelease(RecordEntry entry) {
    if (asked.size() < 2 || !asked.getFirst().is(Operation.ReportPromoted.class)) {
      return Optional.empty();
    }
    List<Asked> both = List.copyOf(asked).subList(0, 2);
    return Optional.of(both.get(1))
        .filter(it -> it.is(Operation.Release.class))
        .map(it -> known.state().apply(entry.asking(List.of(both.get(0).command(), it.command()))))
        .filter(write -> failure(write).isEmpty())
        .map(write -> space.attempt(write, both));
  }

  /** The write that drops all other waiters, if they alone obstruct the request. */
  private Optional<PendingWrite> rollCall(RecordEntry entry, Asked request) {
    RecordState state = known.state();
    List<Command> drops = new ArrayList<>();
    for (SessionId waiter : state.turns()) {
      if (!waiter.equals(session.id()) && !state.isHeldBy(waiter)) {
        drops.add(new Command.ExpireSession(waiter, state.nextTerm()));
      }
    }
    if (drops.isEmpty() || !requests.dead.mayCallRoll(request)) {
      return Optional.empty();
    }
    RecordEntry cleared = entry.alsoDeciding(drops);
    RecordWrite trial = state.apply(cleared);
    if (failure(trial).isPresent() || space.excess(trial.after(), 0).isPresent()) {
      return Optional.empty();
    }
    requests.dead.callsRoll(
        request.isRemoval()
            ? state.longestWaiterTtlMillis() * 1_000_000
            : TakeoverOrder.turnNanos(session, step.pollNanos()));
    return Optional.of(
        space.attempt(state.apply(cleared.withoutAsked()), List.of()).asRollCall(request));
  }

  /**
   * Whether a read that started after a request suffices to reject it. If reads can be stale, a
   * write must confirm the rejection, but no record is created for a name that may be mistyped.
   */
  private boolean isShownByReads(WriteContext now) {
    return !step.capabilities().staleReads() || (known.version() == 0 && !now.lacksQueriedLease());
  }

  private TakeoverOrder order(long guardNanos) {
    return TakeoverOrder.of(deadlines, known.state(), session, step.pollNanos(), guardNanos);
  }

  /** The oldest request, unless it must wait for its turn. */
  private Optional<Asked> ready(TakeoverOrder takeoverOrder) {
    Optional<Asked> first = Optional.ofNullable(asked.peekFirst());
    boolean waits =
        first.filter(Asked::isOnlyIfVacant).isPresent()
            && known.state().isOpen()
            && !takeoverOrder.ahead().isEmpty()
            && !takeoverOrder.hasCome(step.nanos());
    return waits
        ? Optional.empty()
        : first.filter(it -> !requests.window.defers(it, known.state(), takeoverOrder));
  }

  private boolean isDue(TakeoverOrder takeoverOrder, WriteContext now, RecordEntry entry) {
    return now.mustHeal()
        || (!entry.asked().isEmpty() && part.reportAt(known.state()).isEmpty())
        || !entry.decided().isEmpty()
        || !entry.rejoins().isEmpty()
        || (isWaiting() && takeoverOrder.hasCome(step.nanos()))
        || (part.owesRenewal() && part.binds(Optional.of(known)));
  }

  private boolean isWaiting() {
    return !reported.queued().isEmpty() && !session.isClosing();
  }

  private RecordEntry entry(TakeoverOrder takeoverOrder, WriteContext now, Optional<Asked> first) {
    List<Command> decided = new ArrayList<>();
    RecordState remaining = known.state();
    if (reported.hasOrphan(known.state())) {
      decided.add(new Command.ExpireSession(session.id(), known.state().nextTerm()));
      // That also drops the session's other waiters, which the request may need.
      remaining = RecordState.none(remaining.name());
    }
    if (decides()) {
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
            part.hints(known)),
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
    if (state.kind().isBrief() || own.onlyIfVacant() || state.turns().isEmpty()) {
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

  /**
   * How long to wait before acting on an expiry. The holder acts immediately, a waiter in its turn.
   */
  private long patience(TakeoverOrder takeoverOrder) {
    return reported.held().isPresent() ? 0 : takeoverOrder.patienceNanos();
  }

  private static Optional<Failure> failure(RecordWrite write) {
    for (OperationResult result : write.results()) {
      if (result instanceof OperationResult.Failed failed) {
        return Optional.of(failed.failure());
      }
    }
    return Optional.empty();
  }
}
