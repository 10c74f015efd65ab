package dev.incumbent.core.records.heartbeat;

import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.StoreCallTable;
import dev.incumbent.core.records.step.MonotonicTimes;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.session.SessionId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The session's own chain of heartbeats, and one watch for each chain that a record follows. */
public final class Heartbeats {
  private final RecordStep step;
  private final StoreCallTable calls;
  private final HeartbeatChain own;

  /** One for each chain that has a follower, however many records name it. */
  private final Map<QuiescentHint, HeartbeatWatch> watches = new LinkedHashMap<>();

  /** The last session that was opened. It still writes its own records while it closes. */
  private Optional<SessionId> session = Optional.empty();

  public Heartbeats(RecordStep step, StoreCallTable calls) {
    this.step = step;
    this.calls = calls;
    own = new HeartbeatChain(step, calls);
  }

  public HeartbeatChain own() {
    return own;
  }

  /** Ends the own chain, because its session closes or is replaced by this one. */
  public void begin(Optional<SessionId> opened) {
    own.stop();
    session = opened.isPresent() ? opened : session;
  }

  /** The record's hint, unless this client's session holds the election. */
  public Optional<QuiescentHint> hintOfAnother(RecordState state) {
    return state.quiescentHint().filter(_ -> !isOwn(state));
  }

  private boolean isOwn(RecordState state) {
    return session.isPresent() && state.isLeasedTo(session.get());
  }

  public HeartbeatWatch follow(QuiescentHint hint, HeartbeatWatch.Follower follower) {
    HeartbeatWatch watch = watches.computeIfAbsent(hint, it -> new HeartbeatWatch(step, calls, it));
    watch.followers().add(follower);
    return watch;
  }

  public void unfollow(HeartbeatWatch watch, HeartbeatWatch.Follower follower) {
    watch.followers().remove(follower);
    if (watch.followers().isEmpty()) {
      watches.remove(watch.hint());
      watch.stopCarrying();
    }
  }

  /**
   * The later of a change in the record and the last heartbeat that may have renewed it. Empty if
   * this client cannot time the heartbeats.
   */
  public OptionalLong silentSinceNanos(RecordState state, OptionalLong changedNanos) {
    if (state.quiescentHint().isEmpty() || changedNanos.isEmpty()) {
      return changedNanos;
    }
    long changed = changedNanos.getAsLong();
    OptionalLong renewed =
        hintOfAnother(state).isEmpty()
            ? OptionalLong.of(own.confirmedNanos(state.quiescentHint().get()).orElse(changed))
            : watchOf(state).map(HeartbeatWatch::silentSinceNanos).orElse(OptionalLong.empty());
    return renewed.stream().map(it -> it - changed > 0 ? it : changed).findFirst();
  }

  /** The age of the last known heartbeat that may have renewed the record. */
  public OptionalLong ageMillis(RecordState state) {
    return watchOf(state)
        .map(HeartbeatWatch::ageMillis)
        .orElseGet(() ->
            state.quiescentHint().stream()
                .flatMapToLong(it -> own.confirmedNanos(it).stream())
                .map(it -> (step.nanos() - it) / 1_000_000)
                .findFirst());
  }

  /** False if the record alone would make another session's live lease look overdue. */
  public boolean knowsAge(RecordState state) {
    return hintOfAnother(state).isEmpty() || ageMillis(state).isPresent();
  }

  /** Whether a query can use {@link #ageMillis} instead of reading a heartbeat record. */
  public boolean isCurrent(RecordState state) {
    return state.quiescentHint().isEmpty()
        || state.quiescentHint().equals(own.hint())
        || watchOf(state).filter(HeartbeatWatch::isCurrent).isPresent();
  }

  private Optional<HeartbeatWatch> watchOf(RecordState state) {
    return hintOfAnother(state).map(watches::get);
  }

  public void changed(StoreEvent.Changed event) {
    if (Heartbeat.isName(event.election())) {
      watches.values().forEach(it -> it.notified(event));
      // A watch of this one key says nothing about the notifications of other records.
      if (event.carried().isEmpty()) {
        own.notified(event.election());
      }
    }
  }

  /** Handles a new subscription, before which notifications may have been lost. */
  public void resubscribed() {
    own.stop();
    watches.values().forEach(HeartbeatWatch::resubscribed);
  }

  public void settle() {
    watches.values().forEach(HeartbeatWatch::settle);
  }

  public OptionalLong wakeAt() {
    OptionalLong at = OptionalLong.empty();
    for (HeartbeatWatch watch : watches.values()) {
      at = MonotonicTimes.earlier(at, watch.wakeAt());
    }
    return at;
  }

  public void checkInvariants() {
    own.checkInvariants();
    watches.values().forEach(HeartbeatWatch::checkInvariants);
  }
}
