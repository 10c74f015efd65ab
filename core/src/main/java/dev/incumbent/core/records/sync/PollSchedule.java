package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.records.call.KnownRecord;
import dev.incumbent.core.records.step.RecordStep;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when a record is read: on demand, on a notification, and periodically while it is
 * followed.
 *
 * <p>A holder renews every fifth of its TTL, and a store that pushes notifies each renewal. While
 * those notifications arrive, the next poll is a quarter of the TTL away and so never happens. If
 * one is missing, polling returns to the store's own interval until the next notification.
 *
 * <p>A store also notifies a client of its own writes. The read for such an echo is postponed, so
 * that the next write can replace it: a short leadership then costs two writes and no read.
 *
 * <p>The echo of a renewal is not read at all, if it arrives in time. Another client's write has a
 * notification of its own, which is read immediately. If one of the two is lost, the next renewal
 * conflicts, as after any lost notification.
 *
 * <p>A leader still reads its renewal if reads can be stale, or if a call has failed since the last
 * read.
 *
 * <p>A quiescent record is not polled while its heartbeats and their notifications arrive. Without
 * notifications, all such records are polled at the same instants, so that a store can read them in
 * one batch. Timers that start at each reply drift apart, into as many batches as the store has
 * time for.
 */
final class PollSchedule {
  private static final int POLLS_A_LEASE = 4;

  /** For how long after a write the read for its echo may be postponed. */
  private static final long ECHO_NANOS = 50_000_000;

  private final RecordStep step;

  /**
   * The known record is outdated unless its call started at this event number or later; 0 if no
   * read was ever requested.
   */
  private long wantedEvent;

  /** When a followed record is read again, unless polls are suspended. */
  private long nextPollNanos;

  /** The planned time from the last read to {@link #nextPollNanos}. */
  private long intervalNanos;

  /**
   * Whether notifications are arriving, so polls may be slow. A slow poll that falls due ends that.
   */
  private boolean trustsNotifications;

  /** Whether heartbeats replace the polls. A notification still causes a read. */
  private boolean isSuspended;

  /** How many of the next notifications are taken for echoes of this client's own writes. */
  private int expectedEchoes;

  /** Until when the read for an echo may be postponed. It has passed once a write has failed. */
  private long echoEndNanos;

  /** The event number of the last notification whose read is postponed, or 0. */
  private long echoEvent;

  /** The result of the last write, if that was a renewal that replaces a read. */
  private Optional<RecordState> renewed = Optional.empty();

  PollSchedule(RecordStep step) {
    this.step = step;
    nextPollNanos = step.nanos();
    intervalNanos = step.pollNanos();
  }

  /** Requests a read that starts at the current event or later. */
  void want() {
    wantedEvent = step.eventNumber();
  }

  /** Requests a read that starts at the given event or later. */
  void wantSince(long eventNumber) {
    wantedEvent = Math.max(wantedEvent, eventNumber);
  }

  /** Requests a read of a followed record, because the store has pushed a notification. */
  void notified(boolean followed) {
    trustsNotifications |= followed;
    if (expectedEchoes > 0) {
      expectedEchoes--;
      echoEvent = step.eventNumber();
    } else if (followed) {
      want();
    }
  }

  /** Called before {@link #wasRead} for a notification that replaces the read. */
  void carried() {
    trustsNotifications = true;
  }

  /** Called when a write starts, because its echo can arrive before its reply. */
  void writing() {
    expectedEchoes++;
  }

  /** Postpones the read for an echo beyond a write that is planned for that time. */
  void willWrite(long atNanos) {
    echoEndNanos = atNanos + ECHO_NANOS;
  }

  /** Called after {@link #wrote} for a renewal that replaces the read for its echo. */
  void renewed(RecordState state) {
    renewed = Optional.of(state);
  }

  /** Called when a write has ended. Unless it succeeded, the record must be read. */
  void wrote(boolean succeeded) {
    renewed = Optional.empty();
    echoEndNanos = step.nanos() + (succeeded ? ECHO_NANOS : 0);
    if (!succeeded) {
      want();
    }
  }

  /**
   * Requests a postponed read when it is due, in case the notification was of another's write.
   *
   * @param awaitsChange whether this client waits for such a write, and so postpones nothing
   */
  void reviewEchoes(boolean followed, boolean awaitsChange) {
    boolean isOver = echoEndNanos - step.nanos() <= 0;
    if (!isOver && renewed.isPresent() && expectedEchoes == 0 && echoEvent > 0) {
      // Only the echo delays the poll, so that polling resumes when notifications stop.
      wasRead(renewed.get(), false);
      echoEvent = 0;
    } else if (isOver || (awaitsChange && renewed.isEmpty())) {
      wantSince(followed ? echoEvent : 0);
      expectedEchoes = 0;
      echoEvent = 0;
    } else if (!followed) {
      echoEvent = 0;
    }
  }

  /** Schedules the next poll one interval after this read. No caller waits for a sweep's. */
  void wasRead(RecordState state, boolean isSweep) {
    long slowNanos = state.lease().map(it -> it.ttlMillis() * 1_000_000 / POLLS_A_LEASE).orElse(0L);
    intervalNanos = Math.max(step.pollNanos(), trustsNotifications || isSweep ? slowNanos : 0);
    nextPollNanos = step.nanos() + intervalNanos;
    if (!trustsNotifications && state.quiescentHint().isPresent()) {
      nextPollNanos -= Math.floorMod(step.nanos() - step.startNanos(), intervalNanos);
    }
  }

  /**
   * Called when a read starts. After a whole interval without a notification, polling speeds up
   * again.
   */
  void reading() {
    boolean wasSlow = intervalNanos > step.pollNanos();
    if (wasSlow && nextPollNanos - step.nanos() <= 0) {
      trustsNotifications = false;
    }
  }

  /** Stops or resumes the polls, while heartbeats replace them. */
  void suspend(boolean value) {
    isSuspended = value;
  }

  /** The planned interval between the last read and the next. */
  long intervalNanos() {
    return intervalNanos;
  }

  /** Whether a read must precede any write. */
  boolean isDue(Optional<KnownRecord> known, boolean followed) {
    boolean stale = known.isEmpty() || known.get().eventNumber() < wantedEvent;
    boolean due = followed && !isSuspended && nextPollNanos - step.nanos() <= 0;
    return (stale && (followed || wantedEvent > 0)) || due;
  }

  /** The event number of the last notification or request that needs a read, or 0. */
  long wantedEvent() {
    return Math.max(wantedEvent, echoEvent);
  }

  /** Whether a notification has arrived that has been neither read nor taken for an echo. */
  boolean hasUnreadEcho() {
    return echoEvent > 0;
  }

  OptionalLong nextPollNanos(boolean followed) {
    boolean isEchoFirst = echoEvent > 0 && (isSuspended || echoEndNanos - nextPollNanos < 0);
    return followed && (isEchoFirst || !isSuspended)
        ? OptionalLong.of(isEchoFirst ? echoEndNanos : nextPollNanos)
        : OptionalLong.empty();
  }
}
