package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.machine.StateView;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Delay;
import dev.incumbent.core.records.heartbeat.Heartbeats;
import dev.incumbent.core.records.step.MonotonicTimes;
import dev.incumbent.election.EndReason;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.LongStream;

/**
 * Times the leases and delays of a record, using only this process's own clock.
 *
 * <p>Guarantees (S-2): a lease has expired when the holder's heartbeat has not changed for a full
 * time to live, counted from the arrival of the read in which this process first saw that
 * heartbeat. By then the corresponding write had taken effect, and the renewal that it acknowledges
 * had been sent earlier still. A process that has just started watching therefore waits a full TTL,
 * whatever the record contains. Withdrawals and delays are timed in the same way.
 *
 * <p>The lease and the withdrawal of a quiescent record also restart with each heartbeat ({@link
 * Heartbeats#silentSinceNanos}).
 */
public final class ObservedDeadlines {
  /** A holder's lock, and when its release was confirmed. */
  public record Crash(long lock, long atNanos) {}

  /** The holder's heartbeat, which stays the same until it writes again. */
  private record LastWrite(SessionId session, long heartbeat) {}

  /** Identifies one period in which the election is vacant and open. */
  private record Vacancy(long lastToken) {}

  /** Since when the holder has not written the record. The lease expires one TTL later. */
  private final UnchangedTimer<LastWrite> lease = new UnchangedTimer<>();

  /** Since when the record has shown the withdrawal with this index. */
  private final UnchangedTimer<Long> withdrawal = new UnchangedTimer<>();

  /** Since when the election could have been granted. The waiters' turns count from there. */
  private final UnchangedTimer<Vacancy> vacancy = new UnchangedTimer<>();

  /** When this process first saw each delay that is running in the record. */
  private final TreeMap<Delay, Long> delays = new TreeMap<>();

  private final Heartbeats heartbeats;

  /**
   * The crash detector's verdict. It ends a leadership only while that advertises the same lock.
   */
  private Optional<Crash> crash = Optional.empty();

  public ObservedDeadlines(Heartbeats heartbeats) {
    this.heartbeats = heartbeats;
  }

  Heartbeats heartbeats() {
    return heartbeats;
  }

  /** Updates the timers from a record that has just been read or written. */
  void see(RecordState state, long nanos) {
    lease.see(state.lease().map(it -> new LastWrite(it.session(), it.heartbeat())), nanos);
    withdrawal.see(state.withdrawn().map(StateView.Withdrawn::withdrawnIndex), nanos);
    vacancy.see(
        state.isOpen() ? Optional.of(new Vacancy(state.lastToken())) : Optional.empty(), nanos);
    List<Delay> running = state.delays().stream().map(Delay.Running::delay).toList();
    delays.keySet().retainAll(running);
    running.forEach(delay -> delays.putIfAbsent(delay, nanos));
  }

  /** Whether this process saw the heartbeat change, rather than finding it at its first read. */
  boolean sawRenewal() {
    return lease.since().isPresent() && lease.sawChange();
  }

  /** How long the holder's heartbeat has been seen unchanged; 0 without a holder. */
  long writeAgeMillis(long nanos) {
    return (nanos - lease.since().orElse(nanos)) / 1_000_000;
  }

  /** When the holder's lease expires. */
  OptionalLong leaseEnd(RecordState state) {
    return after(
        heartbeats.silentSinceNanos(state, lease.since()),
        state.lease().map(RecordState.Lease::ttlMillis));
  }

  /** Records or retracts the crash of a liveness lock's owner. Returns whether that is a change. */
  boolean suspect(Optional<Crash> now) {
    boolean changed = !crash.equals(now);
    crash = now;
    return changed;
  }

  /** When the holder was found to have crashed, if it still advertises that lock. */
  private OptionalLong crashEnd(RecordState state) {
    return crash.isPresent() && AdvertisedLock.of(state).equals(Optional.of(crash.get().lock()))
        ? OptionalLong.of(crash.get().atNanos())
        : OptionalLong.empty();
  }

  private OptionalLong withdrawalEnd(RecordState state) {
    // The holder itself has stopped since it saw the withdrawal, whatever its heartbeats renew.
    OptionalLong since =
        heartbeats.hintOfAnother(state).isPresent()
            ? heartbeats.silentSinceNanos(state, withdrawal.since())
            : withdrawal.since();
    return after(since, state.withdrawn().map(StateView.Withdrawn::ttlMillis));
  }

  /**
   * When the leadership can be ended without a release. This client ends its own only after a
   * withdrawal.
   */
  private OptionalLong holdEnd(RecordState state, SessionId own) {
    boolean isOwn = state.lease().filter(it -> it.session().equals(own)).isPresent();
    OptionalLong silent =
        isOwn ? OptionalLong.empty() : MonotonicTimes.earlier(leaseEnd(state), crashEnd(state));
    return MonotonicTimes.earlier(silent, withdrawalEnd(state));
  }

  /** When the lease or the withdrawal timed out, or the later of them; empty if neither has. */
  OptionalLong timedOutNanos(RecordState state, long nanos) {
    return LongStream.concat(leaseEnd(state).stream(), withdrawalEnd(state).stream())
        .filter(it -> it - nanos <= 0)
        .reduce((a, b) -> a - b > 0 ? a : b);
  }

  /** The time from which the election can be granted, which may be in the future. */
  OptionalLong openSince(RecordState state, SessionId own) {
    if (state.isOpen()) {
      return vacancy.since();
    }
    return state.isOpenOnceVacant() ? holdEnd(state, own) : OptionalLong.empty();
  }

  /** The next time at which {@link #decided} returns another command. */
  OptionalLong next(RecordState state, SessionId own) {
    OptionalLong next = holdEnd(state, own);
    for (Delay.Running delay : state.delays()) {
      next = MonotonicTimes.earlier(next, delayEnd(delay));
    }
    return next;
  }

  /** The commands for the record's next write that end whatever has timed out by {@code nanos}. */
  List<Command> decided(RecordState state, SessionId own, long nanos) {
    List<Command> decided = new ArrayList<>();
    long term = state.nextTerm();
    Optional<RecordState.Lease> held = state.lease().filter(it -> !it.session().equals(own));
    if (held.isPresent() && isOver(leaseEnd(state), nanos)) {
      decided.add(new Command.ExpireSession(held.get().session(), term));
    } else if (held.isPresent() && isOver(crashEnd(state), nanos)) {
      decided.add(
          new Command.EndLeadership(state.name(), held.get().token(), EndReason.CRASHED, term));
    }
    if (isOver(withdrawalEnd(state), nanos)) {
      StateView.Withdrawn it = state.withdrawn().orElseThrow();
      decided.add(new Command.EndLeadership(it.election(), it.token(), it.reason(), term));
    }
    for (Delay.Running delay : state.delays()) {
      if (isOver(delayEnd(delay), nanos)) {
        decided.add(new Command.Elapsed(delay.delay(), term));
      }
    }
    return decided;
  }

  private OptionalLong delayEnd(Delay.Running running) {
    Long since = delays.get(running.delay());
    return since == null
        ? OptionalLong.empty()
        : OptionalLong.of(since + running.millis() * 1_000_000);
  }

  private static OptionalLong after(OptionalLong since, Optional<Long> millis) {
    return since.isPresent() && millis.isPresent()
        ? OptionalLong.of(since.getAsLong() + millis.get() * 1_000_000)
        : OptionalLong.empty();
  }

  private static boolean isOver(OptionalLong end, long nanos) {
    return end.isPresent() && end.getAsLong() - nanos <= 0;
  }

  /** Measures how long a value has been seen unchanged, on this process's clock. */
  private static final class UnchangedTimer<K> {

    /** What the last record showed; empty if there is nothing to time. */
    private Optional<K> value = Optional.empty();

    /** When {@link #value} was first seen. Valid while that is present. */
    private long sinceNanos;

    /** Whether {@link #see} has been called, even with no value. */
    private boolean hasSeenRecord;

    /**
     * Whether the value replaced an earlier observation. If not, it may be much older than the
     * timer.
     */
    private boolean sawChange;

    /** Observes the current value, and restarts the timer if it has changed. */
    void see(Optional<K> now, long nanos) {
      if (!now.equals(value)) {
        value = now;
        sinceNanos = nanos;
        sawChange = hasSeenRecord;
      }
      hasSeenRecord = true;
    }

    boolean sawChange() {
      return sawChange;
    }

    /** When the current value was first seen; empty if there is no value. */
    OptionalLong since() {
      return value.isPresent() ? OptionalLong.of(sinceNanos) : OptionalLong.empty();
    }
  }
}
