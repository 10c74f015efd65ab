package dev.incumbent.core.records.heartbeat;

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
 * state      event                                        next       the next write
 * active     the fifth plain write in a row               idle       has the hint, if a chain runs
 * idle       written with the hint                        hinted     has the hint
 * hinted     a later heartbeat, and then a plain write    quiescent  is due within eight minutes
 * quiescent  that write                                   quiescent  is due in eight minutes
 * quiescent  the chain stops                              idle       is due now, and has no hint
 * any        a request, or another client's write         active     has no hint
 * any        the leadership is withdrawn                  active     keeps the hint that it finds
 * </pre>
 *
 * <p>Guarantees (S-2): a restore that takes the hint out of a quiescent record also undoes a
 * heartbeat, and so ends the chain. The last renewal that a heartbeat covers expires before the TTL
 * that earlier releases find in the record. A withdrawn leadership keeps that TTL, because they may
 * have started to time the withdrawal while heartbeats still renewed it.
 */
public final class Quiescence {
  private static final int IDLE_WRITES = 5;

  /** With the longest lease, this leaves a minute of the stored TTL for the drift of clocks. */
  private static final long COVERED_NANOS = 480_000_000_000L;

  private final RecordStep step;
  private final HeartbeatChain chain;
  private final SessionId session;

  /** The hint and the liveness lock that the session has in the record. */
  private Optional<QuiescentHint> hint = Optional.empty();

  private Optional<String> lock = Optional.empty();
  private long version;
  private long plainWrites;
  private long hintedStamp;
  private long sentVersion;
  private long sentNanos;
  private boolean sentAfterHeartbeat;
  private boolean isProved;
  private long endNanos;

  public Quiescence(RecordStep step, HeartbeatChain chain, SessionId session) {
    this.step = step;
    this.chain = chain;
    this.session = session;
  }

  public boolean isIdle(KnownRecord known) {
    return plainWrites >= IDLE_WRITES && known.version() == version;
  }

  /** Whether the record was quiescent at its last write, and is not known to have changed. */
  public boolean isQuiescent(KnownRecord known) {
    return isProved && isIdle(known);
  }

  /** Whether the next heartbeat renews the record, which was last seen on that server. */
  public boolean isCovered(KnownRecord known, Optional<String> server) {
    return isQuiescent(known)
        && hint.equals(chain.hint())
        && server.equals(chain.server())
        && endNanos - step.nanos() > 0;
  }

  public boolean advertises(Optional<String> wantedLock) {
    return lock.equals(wantedLock);
  }

  /** The hint for a write that replaces this record. */
  public Optional<QuiescentHint> nextHint(KnownRecord known, boolean hasRequest) {
    return known.state().withdrawn().isPresent()
        ? ownHint(known.state())
        : chain.hint().filter(it -> isIdle(known) && !hasRequest);
  }

  private Optional<QuiescentHint> ownHint(RecordState state) {
    return state.isLeasedTo(session) ? state.quiescentHint() : Optional.empty();
  }

  public void sent(PendingWrite write) {
    sentVersion = write.next().version();
    sentNanos = step.nanos();
    sentAfterHeartbeat = chain.confirmedStamp() > hintedStamp;
  }

  public void confirmed(PendingWrite write, Optional<String> advertised) {
    if (!step.sharesRenewals) {
      return;
    }
    RecordState after = write.write().after();
    // Only the time of the last attempt is known, so an earlier one is not plain.
    boolean isPlain =
        write.asked().isEmpty()
            && write.baseVersion() == version
            && write.next().version() == sentVersion
            && after.mayBeQuiescentFor(session);
    plainWrites = isPlain ? plainWrites + 1 : 0;
    version = write.next().version();
    Optional<QuiescentHint> before = hint;
    accepted(after, advertised);
    if (!isPlain || hint.isEmpty() || !hint.equals(before)) {
      isProved = false;
      hintedStamp = step.stamp();
    } else if (isProved) {
      endNanos = sentNanos + COVERED_NANOS;
    } else if (sentAfterHeartbeat) {
      isProved = true;
      // The first period is random, which spreads the rewrites of many records.
      endNanos = sentNanos + step.random().nextLong(COVERED_NANOS);
    }
  }

  /** Counts a wake-up only now that the change is stored, so that a read after it shows it. */
  public void accepted(RecordState state, Optional<String> advertised) {
    if (!step.sharesRenewals) {
      return;
    }
    Optional<QuiescentHint> now = ownHint(state);
    if (hint.isPresent() && !(now.equals(hint) && advertised.equals(lock))) {
      chain.countWakeUp();
    }
    isProved &= now.equals(hint);
    hint = now;
    lock = advertised;
  }
}
