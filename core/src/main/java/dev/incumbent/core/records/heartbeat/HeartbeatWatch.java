package dev.incumbent.core.records.heartbeat;

import dev.incumbent.core.machine.Heartbeat;
import dev.incumbent.core.machine.QuiescentHint;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.call.ReadContinuity;
import dev.incumbent.core.records.call.StoreCallTable;
import dev.incumbent.core.records.call.StoreRetryTimer;
import dev.incumbent.core.records.heartbeat.HeartbeatSlot.Content;
import dev.incumbent.core.records.step.RecordStep;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.store.Sighting;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Follows another session's chain of heartbeats, for all records with its hint. It is created after
 * the hint was seen, so each of its reads is later than the chain's start.
 *
 * <pre>
 * state    event                                      next     the timers
 * any      read after a gap, or from another server   by read  restart
 * any      read: the chain, with another count        running  restart
 * running  read: the ended flag, or a write of it     over     continue if the count is the same
 * not over read: another epoch, or an election        over     restart
 * over     read: another epoch, or an election        over     continue
 * any      read: absent or unreadable                 missing  do not run
 * missing  replaced with an ended heartbeat           over     restart
 * any      read failed                                unknown  do not run
 * </pre>
 *
 * <p>Guarantees (S-2): the write that ends a chain replaces exactly the heartbeat that was timed.
 * So a conditional write decides that a lease has expired, as it does for an active record.
 */
public final class HeartbeatWatch implements HeartbeatSlot.Listener {
  /** A record that depends on the chain. */
  public interface Follower {
    /** The watch has changed, or has the result that a follower was waiting for. */
    void touched();

    /** A call has failed, so the record cannot be written now. */
    void failed(Failure rejection);
  }

  private enum State {
    UNKNOWN,
    MISSING,
    RUNNING,
    OVER
  }

  private static final int POLLS_A_LEASE = 4;

  private final RecordStep step;
  private final StoreCallTable calls;
  private final QuiescentHint hint;
  private final long ttlNanos;
  private final long longestCallNanos;
  private final HeartbeatSlot slot;
  private final Set<Follower> followers = new LinkedHashSet<>();
  private final ReadContinuity continuity = new ReadContinuity();
  private final StoreRetryTimer readRetries;
  private final StoreRetryTimer writeRetries;
  private State state = State.UNKNOWN;

  /** The chain's last heartbeat that was seen, and since when. */
  private Optional<Heartbeat> last = Optional.empty();

  /** When the last call was sent that succeeded. */
  private long askedNanos;

  private long lastNanos;
  private boolean sawChange;
  private long sinceNanos;
  private long pollNanos;
  private long intervalNanos;
  private OptionalLong notifiedNanos = OptionalLong.empty();
  private long answeredStamp;
  private long rereadStamp;
  private boolean isWanted = true;
  private boolean isAwaited;
  private boolean isAlive;
  private boolean isCarried;

  HeartbeatWatch(RecordStep step, StoreCallTable calls, QuiescentHint hint) {
    this.step = step;
    this.calls = calls;
    this.hint = hint;
    ttlNanos = hint.ttlMillis() * 1_000_000;
    longestCallNanos = Math.max(calls.window().timeoutNanos(), ttlNanos / POLLS_A_LEASE);
    slot = new HeartbeatSlot(step, calls, hint.slot(), this);
    readRetries = new StoreRetryTimer(step);
    writeRetries = new StoreRetryTimer(step);
    pollNanos = step.nanos();
  }

  public QuiescentHint hint() {
    return hint;
  }

  Set<Follower> followers() {
    return followers;
  }

  /** Whether the last read has succeeded. */
  boolean isKnown() {
    return state != State.UNKNOWN;
  }

  public boolean isMissing() {
    return state == State.MISSING;
  }

  /**
   * Whether no further heartbeat of the chain can succeed, as that server has shown.
   *
   * @param fromNanos if present, only a call that was sent then or later counts
   */
  public boolean isOver(Optional<String> server, OptionalLong fromNanos) {
    return state == State.OVER && slot.server().equals(server) && wasSeenFrom(fromNanos);
  }

  private boolean wasSeenFrom(OptionalLong nanos) {
    return askedNanos - nanos.orElse(askedNanos) >= 0;
  }

  /** Whether heartbeats and their notifications arrive, and replace the polls of this record. */
  public boolean replacesPollsOf(KnownRecord known) {
    return isAlive && known.stamp() >= rereadStamp;
  }

  /** Since when the chain has not been seen to renew; empty if that cannot be timed. */
  OptionalLong silentSinceNanos() {
    return isKnown() && !isMissing() ? OptionalLong.of(sinceNanos) : OptionalLong.empty();
  }

  /** Whether a read would add nothing to {@link #ageMillis}. */
  boolean isCurrent() {
    return state == State.RUNNING && !isReadDue();
  }

  /** The age of the last heartbeat, estimated as {@code RenewalStamp} does it for a write. */
  OptionalLong ageMillis() {
    long watchedMillis = (step.nanos() - lastNanos) / 1_000_000;
    return last.stream()
        .mapToLong(it -> sawChange ? 0 : step.ageMillis(slot.name(), it.atMillis()))
        .map(it -> Math.max(it, watchedMillis))
        .findFirst();
  }

  /** Tries to make {@link #isOver} true. The followers are touched when there is a result. */
  public void end(OptionalLong fromNanos) {
    isAwaited = true;
    if (slot.isBusy() || isReadDue() || writeRetries.isWaiting()) {
      return;
    }
    if (state == State.RUNNING) {
      Heartbeat it = last.orElseThrow();
      slot.write(new Heartbeat(it.epoch(), it.count(), it.wakeUps(), it.atMillis(), true), false);
    } else if (state == State.MISSING) {
      slot.write(new Heartbeat(hint.epoch(), 0, 0, 0, true), false);
    } else {
      isWanted = !wasSeenFrom(fromNanos);
    }
  }

  void notified(StoreEvent.Changed event) {
    if (!event.election().equals(slot.name())) {
      return;
    }
    notifiedNanos = OptionalLong.of(step.nanos());
    Optional<Content> next = event.carried().flatMap(this::admit);
    if (next.isPresent()) {
      slot.accept(event.carried().orElseThrow());
      seeReply(next.get());
    } else {
      isWanted = true;
    }
  }

  /** The content of a notification that replaces a read ({@code CarriedRecords}). */
  private Optional<Content> admit(Sighting carried) {
    if (slot.isBusy()
        || !isCurrent()
        || !calls.carried().admits(slot.name(), carried, slot.server(), ttlNanos)) {
      return Optional.empty();
    }
    long count = last.orElseThrow().count() + 1;
    return Optional.of(Content.of(slot.name(), carried.stored()))
        .filter(it -> it.of(hint).filter(one -> one.count() == count && !one.ended()).isPresent());
  }

  private boolean isReadDue() {
    return isWanted || pollNanos - step.nanos() <= 0;
  }

  /** Starts a read if one is due. */
  void settle() {
    if (!slot.isBusy() && isReadDue() && !readRetries.isWaiting()) {
      isWanted = false;
      slot.read();
    }
  }

  OptionalLong wakeAt() {
    return slot.isBusy()
        ? OptionalLong.empty()
        : OptionalLong.of(readRetries.isWaiting() ? readRetries.atNanos() : pollNanos);
  }

  @Override
  public void wasRead(Content content, long sentNanos) {
    readRetries.succeeded();
    askedNanos = sentNanos;
    seeReply(content);
    if (state == State.RUNNING && sawChange && !followers.isEmpty()) {
      isCarried = true;
      calls.carried().wasRead(slot.name(), sentNanos);
    } else {
      stopCarrying();
    }
  }

  /** Ends only what this watch has started, because the slot's next chain may have a watch too. */
  void stopCarrying() {
    if (isCarried) {
      isCarried = false;
      calls.carried().stop(slot.name());
    }
  }

  /** Notifications may have been lost, so the records must be read again. */
  void resubscribed() {
    rereadStamp = step.stamp();
    followers.forEach(Follower::touched);
  }

  private void seeReply(Content content) {
    boolean isAnother = continuity.isAnother(slot.server());
    if (isAnother) {
      calls.servers().confirm();
    }
    boolean isSteady =
        continuity.seen(
                slot.server(), step.nanos(), calls.failures(), intervalNanos + longestCallNanos)
            && !isAnother
            && !calls.servers().changedAfter(answeredStamp);
    answeredStamp = step.stamp();
    // The next notification should come before this time, and then no poll happens.
    long slowNanos = notifiedNanos.orElse(step.nanos()) + ttlNanos / POLLS_A_LEASE - step.nanos();
    intervalNanos = Math.max(step.pollNanos(), notifiedNanos.isPresent() ? slowNanos : 0);
    pollNanos = step.nanos() + intervalNanos;
    see(content, isSteady);
  }

  private void see(Content content, boolean isSteady) {
    State before = state;
    boolean hadSeenChange = sawChange;
    Optional<Heartbeat> now = content.of(hint);
    if (now.isPresent()) {
      state = now.get().ended() ? State.OVER : State.RUNNING;
    } else {
      state = content.isMissing() ? State.MISSING : State.OVER;
    }
    boolean counted =
        now.isPresent() && !now.map(Heartbeat::count).equals(last.map(Heartbeat::count));
    // Only a flag on the heartbeat that was timed shows that no later one has been missed.
    boolean continues = state == before || (before == State.RUNNING && now.isPresent());
    if (!isSteady || counted || !continues) {
      sinceNanos = step.nanos();
    }
    if (counted) {
      sawChange = isSteady && last.isPresent() && now.get().count() > last.get().count();
      lastNanos = step.nanos();
    }
    boolean woke =
        now.isPresent() && !now.map(Heartbeat::wakeUps).equals(last.map(Heartbeat::wakeUps));
    rereadStamp = woke || !isSteady ? step.stamp() : rereadStamp;
    last = now.isPresent() ? now : last;
    isAwaited |= woke || !isSteady || state != before || sawChange != hadSeenChange;
    report();
  }

  private void report() {
    // No valid configuration renews less often than three times per TTL.
    long recentNanos = step.nanos() - ttlNanos * 2 / 5;
    boolean alive =
        state == State.RUNNING
            && sinceNanos - recentNanos > 0
            && notifiedNanos.orElse(recentNanos) - recentNanos > 0;
    if (alive) {
      calls.carried().used();
    }
    if (isAwaited || alive != isAlive) {
      followers.forEach(Follower::touched);
    }
    isAlive = alive;
    isAwaited = false;
  }

  @Override
  public void wasWritten(Heartbeat heartbeat, long sentNanos) {
    askedNanos = sentNanos;
    writeRetries.succeeded();
    see(new Content(Optional.of(heartbeat), false, false), true);
  }

  @Override
  public void conflicted() {
    isWanted = true;
  }

  @Override
  public void failed(Failure failure, boolean writes) {
    isWanted = true;
    StoreRetryTimer retries = writes ? writeRetries : readRetries;
    boolean isDenied = slot.isDenied();
    if (isDenied) {
      retries.denied();
    } else {
      retries.failed(ttlNanos / POLLS_A_LEASE);
    }
    if (!writes) {
      continuity.miss();
      state = State.UNKNOWN;
      report();
    }
    Failure rejection =
        isDenied ? Failure.of(FailureCode.NO_QUORUM, failure.message()) : step.unavailable(failure);
    followers.forEach(it -> it.failed(rejection));
  }
}
