package dev.incumbent.core.records.heartbeat;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.PendingWrite;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.session.SessionId;
import java.util.Optional;

/**
 * Decides when the session's {@link HeartbeatChain} renews a record that the session holds. A
 * <i>plain</i> write carries no request, and directly follows the session's previous one.
 *
 * <pre>
 * state        event                                      next         the next write
 * !isIdle      the fifth plain write in a row             isIdle       has the hint, if a chain runs
 * isIdle       written with the hint                      isHinted     has the hint
 * isHinted     a later heartbeat, and then a plain write  isQuiescent  is due within eight minutes
 * isQuiescent  that write                                 isQuiescent  is due in eight minutes
 * isQuiescent  the chain stops                            !isCovered   is due now, and has no hint
 * any          a request, or another client's write       !isIdle      has no hint
 * any          the leadership is withdrawn                !isIdle      keeps the hint that it finds
 * </pre>
 *
 * <p>For example, write W1 stores the hint, heartbeat H succeeds, and W2, sent after that, finds
 * the record as W1 left it. Only now do heartbeats replace the writes. Had they done so directly
 * after W1, a restore to just before W1 could remove the hint and leave the slot as it was. A
 * standby would time an ordinary lease while the heartbeats still succeed, and both would lead.
 * After W2, every state of the store without the hint also lacks H, so the next heartbeat
 * conflicts.
 *
 * <p>Guarantees (S-2): a restore that takes the hint out of a quiescent record also undoes a
 * heartbeat, and so ends the chain. The last renewal that a heartbeat covers expires before the
 * stored TTL, so a replica that ignores heartbeats ({@link QuiescentHint}) cannot become a second
 * leader. A withdrawn leadership keeps that TTL, because such a replica may have started to time
 * the withdrawal while heartbeats still renewed it.
 */
public final class Quiescence {
  private static final int IDLE_WRITES = 5;

  /** With the longest lease, this leaves a minute of the stored TTL for the drift of clocks. */
  private static final long COVERED_NANOS = 480_000_000_000L;

  private final RecordStep step;
  private final HeartbeatChain chain;
  private final SessionId session;

  /** The hint in the last accepted record; empty if it has none, or another session holds it. */
  private Optional<QuiescentHint> hint = Optional.empty();

  /** The liveness lock that this record advertises. Only a write of the record can change it. */
  private Optional<String> lock = Optional.empty();

  /**
   * The version of the session's last confirmed write; 0 before the first. A record with any other
   * version was written by another client.
   */
  private long writtenVersion;

  /** How many of the session's last confirmed writes in a row were plain. */
  private long plainWrites;

  /**
   * The event number at which the current hint was confirmed, or a write that was not plain. Only a
   * heartbeat that is sent later counts for {@link #hintOutlivedHeartbeat}.
   */
  private long hintedEvent;

  /** The version of the last write that was sent. The next two fields describe only that write. */
  private long sentVersion;

  /** When the write of {@link #sentVersion} was sent. */
  private long sentNanos;

  /** Whether a heartbeat later than {@link #hintedEvent} had succeeded when that write was sent. */
  private boolean sentAfterHeartbeat;

  /**
   * Whether a write found the hint in the record after a later heartbeat. A restore that removes
   * the hint then also undoes that heartbeat, so the next one fails (S-2).
   */
  private boolean hintOutlivedHeartbeat;

  /** When heartbeats stop renewing the record. Valid only while it is quiescent. */
  private long rewriteDueNanos;

  public Quiescence(RecordStep step, HeartbeatChain chain, SessionId session) {
    this.step = step;
    this.chain = chain;
    this.session = session;
  }

  public boolean isIdle(KnownRecord known) {
    return plainWrites >= IDLE_WRITES && known.version() == writtenVersion;
  }

  private boolean isHinted() {
    return hint.isPresent();
  }

  /** Whether the record was quiescent at its last write, and is not known to have changed. */
  public boolean isQuiescent(KnownRecord known) {
    return hintOutlivedHeartbeat && isIdle(known);
  }

  /** Whether the next heartbeat renews the record, which was last seen on that server. */
  public boolean isCovered(KnownRecord known, Optional<String> server) {
    return isQuiescent(known)
        && hint.equals(chain.hint())
        && server.equals(chain.server())
        && rewriteDueNanos - step.nanos() > 0;
  }

  public boolean advertises(Optional<String> wantedLock) {
    return lock.equals(wantedLock);
  }

  /** The hint for a write that replaces this record. */
  public Optional<QuiescentHint> nextHint(KnownRecord known, boolean hasRequest) {
    return known.state().withdrawn().isPresent()
        ? ownHint(known.state())
        : chain.hint().filter(_ -> isIdle(known) && !hasRequest);
  }

  private Optional<QuiescentHint> ownHint(RecordState state) {
    return state.isLeasedTo(session) ? state.quiescentHint() : Optional.empty();
  }

  public void sent(PendingWrite write) {
    sentVersion = write.next().version();
    sentNanos = step.nanos();
    sentAfterHeartbeat = chain.confirmedEvent() > hintedEvent;
  }

  public void confirmed(PendingWrite write, Optional<String> advertised) {
    if (!step.sharesRenewals) {
      return;
    }
    RecordState after = write.write().after();
    // Only the time of the last attempt is known, so an earlier one is not plain.
    boolean isPlain =
        write.asked().isEmpty()
            && write.baseVersion() == writtenVersion
            && write.next().version() == sentVersion
            && after.mayBeQuiescentFor(session);
    plainWrites = isPlain ? plainWrites + 1 : 0;
    writtenVersion = write.next().version();
    Optional<QuiescentHint> before = hint;
    accepted(after, advertised);
    if (!isPlain || !isHinted() || !hint.equals(before)) {
      hintOutlivedHeartbeat = false;
      hintedEvent = step.eventNumber();
    } else if (hintOutlivedHeartbeat) {
      rewriteDueNanos = sentNanos + COVERED_NANOS;
    } else if (sentAfterHeartbeat) {
      hintOutlivedHeartbeat = true;
      // The first period is random, which spreads the rewrites of many records.
      rewriteDueNanos = sentNanos + step.random().nextLong(COVERED_NANOS);
    }
  }

  /** Counts a wake-up only now that the change is stored, so that a read after it shows it. */
  public void accepted(RecordState state, Optional<String> advertised) {
    if (!step.sharesRenewals) {
      return;
    }
    Optional<QuiescentHint> now = ownHint(state);
    if (isHinted() && !(now.equals(hint) && advertised.equals(lock))) {
      chain.countWakeUp();
    }
    hintOutlivedHeartbeat &= now.equals(hint);
    hint = now;
    lock = advertised;
  }

  public void checkInvariants() {
    check(!hintOutlivedHeartbeat || isHinted(), "quiescent implies a hint");
    check(!hintOutlivedHeartbeat || plainWrites > 0, "only a plain write keeps it quiescent");
  }
}
