package dev.incumbent.core.records.sync;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.PendingWrite.Asked;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.step.ServerStart;
import dev.incumbent.error.Failure;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * The session's unanswered requests to one election, which are written in order of arrival. This
 * class decides when they give up or give way, and replies to them.
 *
 * <p>Each read that shows another client's write counts as a lost race, because a notification can
 * outdate every read before a write has started. Watching a dead holder does not count. Before
 * requests are rejected for losing, an unknown outcome is settled, and the others get their time to
 * yield ({@link YieldRequests}). The client queues them again, so {@code onlyIfVacant} does not
 * take that for an occupied election.
 */
final class ElectionRequests {
  private final RecordStep step;
  private final LocalSession session;
  private final ReportedState reported;
  private final UnconfirmedWrites unconfirmed;
  final DeadProcessWatch dead;
  final SuccessorWindow window;
  final YieldRequests yields;

  /** The oldest first. A request stays here while a write carries it, until it has a reply. */
  private final ArrayDeque<Asked> asked = new ArrayDeque<>();

  /** The writes of other clients that were read since the oldest request began to compete. */
  private long lostRaces;

  /** When the first of those was read. Valid while {@link #lostRaces} is positive. */
  private long firstLossNanos;

  ElectionRequests(
      RecordStep step,
      LocalSession session,
      ReportedState reported,
      UnconfirmedWrites unconfirmed) {
    this.step = step;
    this.session = session;
    this.reported = reported;
    this.unconfirmed = unconfirmed;
    this.dead = new DeadProcessWatch(step, session);
    this.window = new SuccessorWindow(step);
    this.yields = new YieldRequests(step, session.id());
  }

  /** Queues a request, unless it is another attempt of one that is pending. */
  void add(Command command, long sequence, Optional<Operation> operation) {
    boolean pending = sequence > 0 && asked.stream().anyMatch(it -> it.sequence() == sequence);
    if (!pending) {
      lostRaces = asked.isEmpty() ? 0 : lostRaces;
      asked.add(new Asked(command, sequence, operation, step.eventNumber(), step.nanos()));
    }
  }

  /** The pending requests, the oldest first. The caller must not change them. */
  Deque<Asked> pending() {
    return asked;
  }

  /** Drops the requests that await a roll call: no write carries them, and waiters may rejoin. */
  void dropRollCalls() {
    asked.removeIf(it -> dead.awaitsRollCall(it) && !unconfirmed.contain(it));
  }

  /** Handles a read that shows another client's write. Returns the request to send, if any. */
  Optional<YieldRequests.YieldRequest> overtaken(RecordState state) {
    return mustWrite(state) && yieldsUntil(state).isEmpty() ? yields.lost(state) : Optional.empty();
  }

  /** For a request that is rejected without a write, the others would yield in vain. */
  private boolean mustWrite(RecordState state) {
    return asked.stream().anyMatch(it -> !it.isOnlyIfVacant() && !it.isRemoval())
        || !reported.missingIn(state).isEmpty();
  }

  /**
   * Counts another client's write, and rejects the requests after a quarter of a lease of those.
   * Their sequence numbers would otherwise block the session's other elections. A leader keeps
   * trying, because its renewal has to win anyway.
   */
  void lostRace(KnownRecord known, ObservedDeadlines deadlines, boolean mayLead) {
    if (asked.isEmpty() || session.isClosing() || mayLead || isDeferred(known, deadlines)) {
      lostRaces = 0;
    } else if (++lostRaces == 1) {
      firstLossNanos = step.nanos();
    } else if (lostRaces >= YieldRequests.LOSSES
        && step.nanos() - firstLossNanos >= session.ttlMillis() * 1_000_000 / 4
        && !(mustWrite(known.state()) && yields.expectsYield())
        && unconfirmed.isEmpty()
        && asked.stream().noneMatch(it -> known.state().hasAnswer(session.id(), it.sequence()))) {
      asked.forEach(it -> session.answer(it.sequence(), OperationResult.Failed.CONTENDED));
      asked.clear();
      yields.resetLosses();
    }
  }

  /** Only campaigns yield to another client, and only if no other request waits behind them. */
  OptionalLong yieldsUntil(RecordState state) {
    OptionalLong end =
        asked.isEmpty() ? OptionalLong.empty() : yields.deferral(asked.getFirst(), state);
    boolean may = end.isPresent() && asked.stream().allMatch(it -> it.is(Operation.Campaign.class));
    return may ? end : OptionalLong.empty();
  }

  /** Whether the oldest request waits for the result of a {@link DeadProcessWatch}. */
  boolean isDeferred(KnownRecord known, ObservedDeadlines deadlines) {
    return !asked.isEmpty()
        && dead.defers(asked.getFirst(), asked.size() == 1, known.state(), deadlines);
  }

  /** Frees the number of a request that waits for a watch (L-8). Returns whether it did. */
  boolean postponeFirst(KnownRecord known, ObservedDeadlines deadlines) {
    lostRaces = 0; // It is not competing while it waits.
    Asked first = asked.getFirst();
    if (unconfirmed.contain(first) || !dead.postpones(first, known.state(), deadlines)) {
      return false;
    }
    settle(first, OperationResult.Failed.WATCHING);
    return true;
  }

  /**
   * Postpones the oldest request if it is a campaign, and the server has just started ({@link
   * ServerStart}). Returns whether it did. It does not even join the queue, so that a leader can
   * still restore its lost record and continue.
   *
   * <p>Only a campaign leads to a grant. One that was already sent followed a read from an earlier
   * server, so the {@link RollbackGuard} delays its grant. But it would reject a single attempt,
   * which is therefore postponed too.
   */
  boolean postponeAfterStart(KnownRecord known) {
    long ttlNanos = session.ttlMillis() * 1_000_000;
    long leftNanos =
        step.serverStart.map(it -> it.waitEndNanos(ttlNanos) - step.nanos()).orElse(0L);
    Asked first = asked.peekFirst();
    if (leftNanos <= 0
        || first == null
        || !first.is(Operation.Campaign.class)
        || (unconfirmed.contain(first) && !first.isOnlyIfVacant())
        || known.state().hasAnswer(session.id(), first.sequence())) {
      return false;
    }
    if (!step.loggedStart.equals(step.serverStart)) {
      step.loggedStart = step.serverStart;
      step.warn(
          "the store's server has just started, and may have lost a lease that is still valid."
              + " Campaigns wait for "
              + leftNanos / 1_000_000
              + " ms, until such a lease has ended");
    }
    settle(first, OperationResult.Failed.WATCHING);
    return true;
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

  /** Removes a request, and replies to it unless it is the closing of the session. */
  void settle(Asked it, OperationResult result) {
    asked.remove(it);
    lostRaces = 0;
    yields.resetLosses();
    if (it.operation().isPresent()) {
      dead.answered(it.operation().get(), result);
      window.applied(it.operation().get());
      session.answer(it.sequence(), result);
    }
  }

  void checkInvariants() {
    for (Asked one : asked) {
      check(!session.hasAnswered(one.sequence()), "a request is pending or answered, never both");
    }
    yields.checkInvariants();
  }
}
