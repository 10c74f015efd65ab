package dev.incumbent.core.records;

import java.util.Optional;
import java.util.OptionalLong;

/** Decides when a record is read: on demand, and periodically while it is followed. */
final class PollSchedule {
  private final RecordStep step;
  private long wantedStamp;
  private long pollNanos;

  PollSchedule(RecordStep step) {
    this.step = step;
  }

  /** Asks for a read that starts at this event or later. */
  void want() {
    wantedStamp = step.stamp();
  }

  /** Asks for a read that starts at that event or later. */
  void wantSince(long stamp) {
    wantedStamp = Math.max(wantedStamp, stamp);
  }

  /** The record was read: the next poll is one interval away. */
  void wasRead() {
    pollNanos = step.nanos() + step.pollNanos();
  }

  /** Whether a read must precede any write. */
  boolean isDue(Optional<KnownRecord> known, boolean followed) {
    boolean stale = known.isEmpty() || known.get().stamp() < wantedStamp;
    boolean due = followed && pollNanos - step.nanos() <= 0;
    return (stale && (followed || wantedStamp > 0)) || due;
  }

  OptionalLong nextPollNanos(boolean followed) {
    return followed ? OptionalLong.of(pollNanos) : OptionalLong.empty();
  }
}
