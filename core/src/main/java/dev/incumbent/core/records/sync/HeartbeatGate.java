package dev.incumbent.core.records.sync;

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
 * state      event                                       next       action
 * open       the record has another session's hint       following  watch that chain
 * following  a write is due                              following  end the chain
 * following  withdrawn, or the heartbeat is missing      following  end the chain
 * following  the chain is over                           following  writes may start
 * following  the record has no such hint any more        open
 * any        rollback of a record that had such a hint   lost       end that chain
 * lost       that chain is over                          by record  grant nothing for one TTL
 * lost       the stored TTL has passed                   by record
 * </pre>
 *
 * <p>Guarantees (S-2): the holder does not read a quiescent record. It learns of a write because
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

  private Optional<HeartbeatWatch> watch = Optional.empty();
  private Optional<String> server = Optional.empty();

  /** An end of the chain that was seen before this time may have been rolled back. */
  private OptionalLong fromNanos = OptionalLong.empty();

  /** The timeout that the last write to be offered was based on; empty if there was none. */
  private OptionalLong timedOutNanos = OptionalLong.empty();

  private boolean isNeeded;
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
          lost.isEmpty() ? heartbeats.hintOfAnother(state) : lost.keySet().stream().findFirst();
      watch(wanted.filter(it -> isFollowed || wasRefused));
      fromNanos = wanted.map(lost::get).stream().mapToLong(it -> it).findFirst();
    } while (endsLostChain());
    isNeeded = wanted.isPresent();
    // An earlier release withdraws without ending the chain, and the holder may not have noticed.
    if (mayWrite
        && watch.isPresent()
        && (!lost.isEmpty() || watch.get().isMissing() || state.withdrawn().isPresent())) {
      watch.get().end(fromNanos);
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
    return watch.filter(it -> it.isOver(server, fromNanos)).isPresent();
  }

  private boolean isShut() {
    return isNeeded && !isOver();
  }

  /** Whether a write that is due waits for the watch's next result. */
  boolean isWaiting() {
    return wasRefused && isShut();
  }

  /** Returns the write that is due, if it may start. If it may not, starts to end the chain. */
  Optional<PendingWrite> admit(
      Optional<PendingWrite> due, RecordState state, ObservedDeadlines deadlines) {
    if (isNeeded && lost.isEmpty()) {
      timedOutNanos = deadlines.timedOutNanos(state, step.nanos());
      fromNanos = timedOutNanos;
    }
    wasRefused = due.isPresent() && isShut();
    if (wasRefused) {
      watch.ifPresentOrElse(it -> it.end(fromNanos), follower::touched);
    }
    return due.filter(it -> !wasRefused);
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

  /** See {@link HeartbeatWatch#replacesPollsOf}. Other timers than the lease's need the polls. */
  boolean replacesPollsOf(KnownRecord known) {
    return lost.isEmpty()
        && watch.filter(it -> it.replacesPollsOf(known)).isPresent()
        && known.state().withdrawn().isEmpty()
        && known.state().delays().isEmpty();
  }
}
