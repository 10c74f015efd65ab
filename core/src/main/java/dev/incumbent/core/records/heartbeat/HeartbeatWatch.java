package dev.incumbent.core.records.heartbeat;

import static dev.incumbent.core.protocol.Invariant.check;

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
 * state         event                                     next     the timers
 * any           read after a gap, or from another server  by read  restart
 * any           read: the chain, with another count       RUNNING  restart
 * RUNNING       read: the ended flag, or a write of it    OVER     continue if the count is the same
 * all but OVER  read: another epoch, or an election       OVER     restart
 * OVER          read: another epoch, or an election       OVER     continue
 * any           read: absent or unreadable                MISSING  do not run
 * MISSING       replaced with an ended heartbeat          OVER     restart
 * any           read failed                               UNKNOWN  do not run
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

  /** The records that depend on this chain. The watch is dropped with the last one. */
  private final Set<Follower> followers = new LinkedHashSet<>();

  private final ReadContinuity continuity = new ReadContinuity();
  private final StoreRetryTimer readRetries;
  private final StoreRetryTimer writeRetries;

  /** What the last reply has shown of the chain. {@code UNKNOWN} also before the first read. */
  private State state = State.UNKNOWN;

  /**
   * The last heartbeat of this chain that was seen. It stays when the slot shows something else.
   */
  private Optional<Heartbeat> last = Optional.empty();

  /**
   * When the last call was sent that succeeded, so {@link #state} was true then or later. Valid
   * unless that is {@code UNKNOWN}.
   */
  private long askedNanos;

  /**
   * When the count of {@link #last} was first seen. It only estimates an age, so unlike {@link
   * #silentSinceNanos} it survives a gap. Valid while that heartbeat is present.
   */
  private long countSeenNanos;

  /**
   * Whether the last count was seen to rise from an earlier one, without a gap. Its age is then
   * measured on this process's clock, and its timestamp is ignored. Only such a chain is worth
   * asking the store to carry its heartbeats in notifications.
   */
  private boolean sawChange;

  /**
   * The start of the timer that expires the followers' leases: the last new count, gap or change of
   * state, as the table shows. Valid while {@code RUNNING} or {@code OVER}.
   */
  private long silentSinceNanos;

  /** When the slot is read again, unless a notification comes first. */
  private long nextPollNanos;

  /**
   * The planned time from the last reply to the next poll. A reply that comes more than one call
   * later than that follows a gap.
   */
  private long intervalNanos;

  /** When the slot's last notification arrived; empty if none ever has. */
  private OptionalLong notifiedNanos = OptionalLong.empty();

  /** The event number of the last reply. A change of server after it restarts the timer. */
  private long answeredEvent;

  /**
   * The event number of the last sign that a record's notification may have been lost. A record
   * whose read started earlier must be polled again.
   */
  private long rereadEvent;

  /**
   * Whether the slot must be read before the next poll: at first, and after a notification, a
   * conflict or a failure. Nothing is written meanwhile.
   */
  private boolean mustRead = true;

  /**
   * Whether the next result concerns the followers, because one waits for {@link #end} or something
   * has changed. An ordinary heartbeat wakes none of them.
   */
  private boolean mustTouchFollowers;

  /**
   * Whether the last result found both a new heartbeat and a notification within two fifths of the
   * TTL. The followers then need not poll their records.
   */
  private boolean isAlive;

  /** Whether this has asked for the slot's notifications to carry the record, and must end that. */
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
    nextPollNanos = step.nanos();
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
    return isAlive && known.eventNumber() >= rereadEvent;
  }

  /** Since when the chain has not been seen to renew; empty if that cannot be timed. */
  OptionalLong silentSinceNanos() {
    return isKnown() && !isMissing() ? OptionalLong.of(silentSinceNanos) : OptionalLong.empty();
  }

  /** Whether a read would add nothing to {@link #ageMillis}. */
  boolean isCurrent() {
    return state == State.RUNNING && !isReadDue();
  }

  /** The age of the last heartbeat, estimated as {@code RenewalAge} does it for a write. */
  OptionalLong ageMillis() {
    long watchedMillis = (step.nanos() - countSeenNanos) / 1_000_000;
    return last.stream()
        .mapToLong(it -> sawChange ? 0 : step.ageMillis(slot.name(), it.atMillis()))
        .map(it -> Math.max(it, watchedMillis))
        .findFirst();
  }

  /** Tries to make {@link #isOver} true. The followers are touched when there is a result. */
  public void end(OptionalLong fromNanos) {
    mustTouchFollowers = true;
    if (slot.isBusy() || isReadDue() || writeRetries.isWaiting()) {
      return;
    }
    if (state == State.RUNNING) {
      Heartbeat it = last.orElseThrow();
      slot.write(new Heartbeat(it.epoch(), it.count(), it.wakeUps(), it.atMillis(), true), false);
    } else if (state == State.MISSING) {
      slot.write(new Heartbeat(hint.epoch(), 0, 0, 0, true), false);
    } else {
      mustRead = !wasSeenFrom(fromNanos);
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
      mustRead = true;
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
    return mustRead || nextPollNanos - step.nanos() <= 0;
  }

  /** Starts a read if one is due. */
  void settle() {
    if (!slot.isBusy() && isReadDue() && !readRetries.isWaiting()) {
      mustRead = false;
      slot.read();
    }
  }

  OptionalLong wakeAt() {
    return slot.isBusy()
        ? OptionalLong.empty()
        : OptionalLong.of(readRetries.isWaiting() ? readRetries.atNanos() : nextPollNanos);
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
    rereadEvent = step.eventNumber();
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
            && !calls.servers().changedAfter(answeredEvent);
    answeredEvent = step.eventNumber();
    // The next notification should come before this time, and then no poll happens.
    long slowNanos = notifiedNanos.orElse(step.nanos()) + ttlNanos / POLLS_A_LEASE - step.nanos();
    intervalNanos = Math.max(step.pollNanos(), notifiedNanos.isPresent() ? slowNanos : 0);
    nextPollNanos = step.nanos() + intervalNanos;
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
      silentSinceNanos = step.nanos();
    }
    if (counted) {
      sawChange = isSteady && last.isPresent() && now.get().count() > last.get().count();
      countSeenNanos = step.nanos();
    }
    boolean woke =
        now.isPresent() && !now.map(Heartbeat::wakeUps).equals(last.map(Heartbeat::wakeUps));
    rereadEvent = woke || !isSteady ? step.eventNumber() : rereadEvent;
    last = now.isPresent() ? now : last;
    mustTouchFollowers |= woke || !isSteady || state != before || sawChange != hadSeenChange;
    report();
  }

  /** Whether the chain runs, and has not been seen to miss a heartbeat. */
  public boolean isBeating() {
    return state == State.RUNNING && isRecent(silentSinceNanos);
  }

  /** No valid configuration renews less often than three times per TTL. */
  private boolean isRecent(long nanos) {
    return step.nanos() - nanos < ttlNanos * 2 / 5;
  }

  private void report() {
    boolean alive = isBeating() && notifiedNanos.stream().anyMatch(this::isRecent);
    if (alive) {
      calls.carried().used();
    }
    if (mustTouchFollowers || alive != isAlive) {
      followers.forEach(Follower::touched);
    }
    isAlive = alive;
    mustTouchFollowers = false;
  }

  @Override
  public void wasWritten(Heartbeat heartbeat, long sentNanos) {
    askedNanos = sentNanos;
    writeRetries.succeeded();
    see(new Content(Optional.of(heartbeat), false, false), true);
  }

  @Override
  public void conflicted() {
    mustRead = true;
  }

  @Override
  public void failed(Failure failure, boolean writes) {
    mustRead = true;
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

  void checkInvariants() {
    boolean isLive = last.isPresent() && last.get().epoch() == hint.epoch() && !last.get().ended();
    check(state != State.RUNNING || isLive, "a chain runs only by its own, unended heartbeat");
    check(!isAlive || state == State.RUNNING, "only a running chain replaces polls");
    check(!followers.isEmpty(), "a watch ends with its last follower");
    check(!isReadDue() || slot.isBusy() || readRetries.isWaiting(), "a due read has started");
  }
}
