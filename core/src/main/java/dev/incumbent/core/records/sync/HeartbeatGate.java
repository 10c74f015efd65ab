package dev.incumbent.core.records.sync;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.PendingWrite;
import dev.incumbent.core.records.heartbeat.HeartbeatWatch;
import dev.incumbent.core.records.heartbeat.Heartbeats;
import dev.incumbent.core.records.step.RecordStep;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Blocks the writes of one record while another session's heartbeats may renew it.
 *
 * <pre>
 * state         event                                   next          action
 * !isShut       the record has another session's hint   isShut        watch that chain
 * isShut        a write is due                          isWaiting     end the chain
 * isShut        withdrawn, or the heartbeat is missing  isShut        end the chain
 * isShut        the chain is over, or the hint is gone  !isShut       writes may start
 * any           rollback of a record with such a hint   hasLostChain  end that chain
 * hasLostChain  that chain is over                      by record     grant nothing for one TTL
 * hasLostChain  the stored TTL has passed               by record
 * </pre>
 *
 * <p>Guarantees (S-2): the holder need not read a quiescent record. It learns of a write because
 * its next heartbeat fails, and of a lost record in the same way.
 *
 * <p>A restore can undo the end of a chain. So a takeover needs a call that was sent after the
 * lease had expired, when no heartbeat can extend it any more, and a rollback one that was sent
 * after it.
 */
final class HeartbeatGate {
  private final RecordStep step;
  private final Heartbeats heartbeats;
  private final RollbackGuard rollbacks;
  private final HeartbeatWatch.Follower follower;

  /** The chains that may renew a lease that the record has lost, and when the loss was seen. */
  private final Map<QuiescentHint, Long> lost = new LinkedHashMap<>();

  /**
   * Follows the first lost chain, or else the chain in the record's hint. Empty if there is
   * neither, or nothing in this client needs the record.
   */
  private Optional<HeartbeatWatch> watch = Optional.empty();

  /** The server that the record was read from. Only the same one can show that a chain is over. */
  private Optional<String> server = Optional.empty();

  /**
   * Only a call that was sent at this time or later shows that the chain is over, because an
   * earlier end may have been rolled back. It is the time of the timeout or the rollback. If empty,
   * any call does.
   */
  private OptionalLong provenFromNanos = OptionalLong.empty();

  /**
   * When the lease or the withdrawal had timed out, at the last {@link #admit}; empty if neither
   * had. A different value later means that the timer has restarted.
   */
  private OptionalLong timedOutNanos = OptionalLong.empty();

  /**
   * Whether a lost chain or the record's hint concerned the record at the last {@link #follow},
   * even if nothing watches it.
   */
  private boolean hasChain;

  /**
   * Whether the last {@link #admit} held back a write. The record is then followed until that write
   * can start, even if nothing else needs it.
   */
  private boolean wasRefused;

  HeartbeatGate(
      RecordStep step,
      Heartbeats heartbeats,
      RollbackGuard rollbacks,
      HeartbeatWatch.Follower follower) {
    this.step = step;
    this.heartbeats = heartbeats;
    this.rollbacks = rollbacks;
    this.follower = follower;
  }

  /** Handles a rollback or a change of server, before which the record had this hint. */
  void rolledBack(Optional<QuiescentHint> hintOfAnother) {
    lost.values().removeIf(this::hasPassed);
    hintOfAnother.ifPresent(it -> lost.put(it, step.nanos()));
  }

  private boolean hasPassed(long lostNanos) {
    return step.nanos() - lostNanos >= QuiescentHint.STORED_TTL_MILLIS * 1_000_000;
  }

  /**
   * Follows the chain that matters now.
   *
   * @param state the record that the next write replaces
   * @param recordServer the server that the record was read from
   * @param isFollowed whether anything in this client needs the record
   * @param mayWrite false for an observer
   */
  void follow(
      RecordState state, Optional<String> recordServer, boolean isFollowed, boolean mayWrite) {
    server = recordServer;
    lost.values().removeIf(this::hasPassed);
    Optional<QuiescentHint> wanted;
    do {
      wanted =
          hasLostChain() ? lost.keySet().stream().findFirst() : heartbeats.hintOfAnother(state);
      watch(wanted.filter(_ -> isFollowed || wasRefused));
      provenFromNanos = wanted.map(lost::get).stream().mapToLong(it -> it).findFirst();
    } while (endsLostChain());
    hasChain = wanted.isPresent();
    // A replica before 0.11.0 withdraws without ending the chain. Unless it ends here, a holder
    // that
    // missed the withdrawal keeps renewing beside its successor.
    if (mayWrite
        && watch.isPresent()
        && (hasLostChain() || watch.get().isMissing() || state.withdrawn().isPresent())) {
      watch.get().end(provenFromNanos);
    }
  }

  private boolean endsLostChain() {
    boolean ends = isOver() && lost.remove(watch.orElseThrow().hint()) != null;
    if (ends) {
      rollbacks.guard(step.nanos() + watch.orElseThrow().hint().ttlMillis() * 1_000_000);
    }
    return ends;
  }

  private void watch(Optional<QuiescentHint> hint) {
    if (!hint.equals(watch.map(HeartbeatWatch::hint))) {
      watch.ifPresent(it -> heartbeats.unfollow(it, follower));
      watch = hint.map(it -> heartbeats.follow(it, follower));
    }
  }

  void stop() {
    watch(Optional.empty());
    wasRefused = false;
  }

  private boolean isOver() {
    return watch.filter(it -> it.isOver(server, provenFromNanos)).isPresent();
  }

  private boolean hasLostChain() {
    return !lost.isEmpty();
  }

  /** Whether a chain may still renew a lease that a write would replace. */
  private boolean isShut() {
    return hasChain && !isOver();
  }

  /** Whether a write that is due waits for the watch's next result. */
  boolean isWaiting() {
    return wasRefused && isShut();
  }

  /** Returns the write that is due, if it may start. If it may not, starts to end the chain. */
  Optional<PendingWrite> admit(
      Optional<PendingWrite> due, RecordState state, ObservedDeadlines deadlines) {
    if (hasChain && !hasLostChain()) {
      timedOutNanos = deadlines.timedOutNanos(state, step.nanos());
      provenFromNanos = timedOutNanos;
    }
    wasRefused = due.isPresent() && isShut();
    if (wasRefused) {
      watch.ifPresentOrElse(it -> it.end(provenFromNanos), follower::touched);
    }
    return due.filter(_ -> !wasRefused);
  }

  /**
   * Continues to end the chain for a refused write, unless its timer has restarted. The record and
   * the heartbeat are polled separately, and on a slow store they may never be idle together.
   */
  void retry(RecordState state, ObservedDeadlines deadlines) {
    if (wasRefused && timedOutNanos.equals(deadlines.timedOutNanos(state, step.nanos()))) {
      watch.ifPresent(it -> it.end(timedOutNanos));
    }
  }

  /**
   * Whether an unchanged record is no sign of a {@link MissedRenewal}. Without notifications, every
   * quiescent record would otherwise keep a pass, and leave none for that of a dead holder.
   */
  boolean isRenewedByHeartbeats() {
    return !hasLostChain() && watch.filter(HeartbeatWatch::isBeating).isPresent();
  }

  /** See {@link HeartbeatWatch#replacesPollsOf}. Other timers than the lease's need the polls. */
  boolean replacesPollsOf(KnownRecord known) {
    return !hasLostChain()
        && watch.filter(it -> it.replacesPollsOf(known)).isPresent()
        && known.state().withdrawn().isEmpty()
        && known.state().delays().isEmpty();
  }

  void checkInvariants() {
    check(watch.isEmpty() || hasChain, "only a chain that concerns the record is watched");
  }
}
