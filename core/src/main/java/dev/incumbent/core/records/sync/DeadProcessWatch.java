package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.records.call.PendingWrite.Asked;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.fencing.FencingToken;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Keeps a client watching an election in which it is not a candidate, when dead processes would
 * otherwise block its request permanently (L-1).
 *
 * <pre>
 * request                     watches
 * campaign only if vacant     an overdue holder, until it renews or its lease ends; an overdue lock delay
 * removal                     the same, as soon as the holder has missed one renewal
 * revocation                  the revoked leadership, until it has ended
 * campaign in a full queue    a roll call, for one turn
 * removal with a queue        a roll call, for the longest TTL of the waiters
 * </pre>
 *
 * <p>A request does not keep its sequence number during a watch, which would stop the session 1,024
 * requests later (L-8). It is answered {@code WATCHING}, and the client sends it again. The watch
 * continues in between, and the request stays only for its last moments.
 *
 * <p>Waiters send no heartbeat. A <i>roll call</i> drops them all from the record, and the live
 * ones notice this and rejoin. A request causes at most one roll call.
 */
public final class DeadProcessWatch {
  /** A live holder renews more than this many times per TTL. */
  private static final int RENEWALS_A_LEASE = 4;

  /** A request stays for this last part of a watch. Longer than the client's backoff. */
  private static final long LAST_NANOS = 200_000_000;

  private final RecordStep step;
  private final LocalSession session;

  /**
   * The token that this session has revoked, until a record shows that its leadership has ended.
   */
  private Optional<FencingToken> revoked = Optional.empty();

  /**
   * How long the watch continues for a request that was answered {@code WATCHING}, and that the
   * client should send again. Empty after any other reply.
   */
  private OptionalLong awaitedUntilNanos = OptionalLong.empty();

  /** The sequence number of the request whose roll call took effect last; 0 if none has. */
  private long calledSequence;

  /** The time to rejoin that the roll call planned last will give, once it has taken effect. */
  private long rollCallLengthNanos;

  /** Until when the dropped waiters may rejoin. Valid for the request {@link #calledSequence}. */
  private long rollCallEndNanos;

  DeadProcessWatch(RecordStep step, LocalSession session) {
    this.step = step;
    this.session = session;
  }

  /**
   * Starts watching a leadership that this operation revoked, or keeps watching for a request that
   * will be sent again. If it is not, that watch ends after the session's TTL.
   */
  void answered(Operation operation, OperationResult result) {
    awaitedUntilNanos =
        result.equals(OperationResult.Failed.WATCHING)
            ? OptionalLong.of(step.nanos() + session.ttlMillis() * 1_000_000)
            : OptionalLong.empty();
    if (operation instanceof Operation.Revoke && result instanceof OperationResult.Noted noted) {
      revoked = Optional.of(noted.token());
    }
  }

  /** Stops watching once the record shows that the revoked leadership has ended. */
  void see(RecordState state) {
    revoked = revoked.filter(it -> state.lease().filter(l -> l.token().equals(it)).isPresent());
  }

  /** Whether this session awaits the end of a revoked or dead leadership, or is sweeping. */
  boolean awaitsEnd() {
    return session.isSweep() || ((revoked.isPresent() || awaitsRequest()) && !session.isClosing());
  }

  /** Whether the client is about to send a request again that was answered {@code WATCHING}. */
  boolean awaitsRequest() {
    return awaitedUntilNanos.isPresent() && awaitedUntilNanos.getAsLong() - step.nanos() > 0;
  }

  /** Whether a deferred request is answered {@code WATCHING}. A roll call needs its number. */
  boolean postpones(Asked deferred, RecordState state, ObservedDeadlines deadlines) {
    OptionalLong end = deadlines.next(state, session.id());
    return !awaitsRollCall(deferred)
        && !state.hasAnswer(session.id(), deferred.sequence())
        && end.orElse(step.nanos()) - step.nanos() > LAST_NANOS;
  }

  /**
   * Whether the request must wait for the result of a watch.
   *
   * @param alone whether no other request is queued behind it. Such a request, a release for
   *     example, must not be delayed
   */
  boolean defers(Asked asked, boolean alone, RecordState state, ObservedDeadlines deadlines) {
    if (awaitsRollCall(asked)) {
      return asked.isRemoval() ? state.turns().isEmpty() && state.lease().isEmpty() : alone;
    }
    if (!alone || state.isHeldBy(session.id())) {
      return false;
    }
    RenewalAge age = new RenewalAge(step, state, deadlines);
    if (asked.isRemoval()) {
      return missedRenewal(state, age) || age.isLockDelayOverdue();
    }
    return asked.isOnlyIfVacant() && !state.isOpen() && age.isStalled();
  }

  public static boolean missedRenewal(RecordState state, RenewalAge age) {
    long ageMillis = age.ageMillis().orElse(Long.MAX_VALUE);
    return state.lease().filter(it -> ageMillis > it.ttlMillis() / RENEWALS_A_LEASE).isPresent();
  }

  /** Whether a request that the waiters obstruct may cause a roll call. */
  boolean mayCallRoll(Asked asked) {
    boolean joins = asked.is(Operation.Campaign.class) && !asked.isOnlyIfVacant();
    return (joins || asked.isRemoval())
        && asked.sequence() != calledSequence
        && !session.isClosing();
  }

  /** Sets how long the waiters have to rejoin after the roll call that is about to be written. */
  void callsRoll(long nanos) {
    rollCallLengthNanos = nanos;
  }

  /** Starts that time, because the roll call for this request has taken effect. */
  void calledRoll(Asked asked) {
    calledSequence = asked.sequence();
    rollCallEndNanos = step.nanos() + rollCallLengthNanos;
  }

  /** Whether the waiters that were dropped for that request still have time to rejoin. */
  boolean awaitsRollCall(Asked asked) {
    return asked.operation().isPresent()
        && asked.sequence() == calledSequence
        && rollCallEndNanos - step.nanos() > 0;
  }

  /** When the roll call for this request ends, if one is running. */
  OptionalLong wakeAt(Asked asked) {
    return awaitsRollCall(asked) ? OptionalLong.of(rollCallEndNanos) : OptionalLong.empty();
  }
}
