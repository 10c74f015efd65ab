package dev.incumbent.core.records.sync;

import dev.incumbent.core.machine.RecordState;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Notices that a record's holder has missed a renewal, even if the reads have gaps: either the
 * store's notifications have stopped, or two reads show the same heartbeat. This only decides which
 * reads go first. {@link ObservedDeadlines} decides when a lease has expired.
 */
final class MissedRenewal {
  /** No valid configuration renews less often. */
  private static final int RENEWALS_PER_TTL = 3;

  /** The lease in the last read. It differs after each write of the holder. */
  private Optional<RecordState.Lease> lease = Optional.empty();

  /**
   * When the record's last notification arrived. Empty if none has, or a change came without one.
   */
  private OptionalLong notifiedNanos = OptionalLong.empty();

  /** When the first read that showed {@link #lease} returned. Valid while that is present. */
  private long firstReadNanos;

  /** When the last read was sent. The holder had not written again by then. */
  private long lastSentNanos;

  void notified(long nanos) {
    notifiedNanos = OptionalLong.of(nanos);
  }

  void wasRead(Optional<RecordState.Lease> now, long sentNanos, long nanos) {
    if (!now.equals(lease)) {
      lease = now;
      firstReadNanos = nanos;
      if (notifiedNanos.orElse(nanos) - lastSentNanos < 0) {
        notifiedNanos =
            OptionalLong.empty(); // This change was not notified, so silence is no sign.
      }
    }
    lastSentNanos = sentNanos;
  }

  /** From when a renewal counts as missed; empty if only another read can show that. */
  OptionalLong atNanos() {
    if (lease.isEmpty()) {
      return OptionalLong.empty();
    }
    long intervalNanos = lease.get().ttlMillis() * 1_000_000 / RENEWALS_PER_TTL;
    return lastSentNanos - firstReadNanos >= intervalNanos
        ? OptionalLong.of(lastSentNanos)
        : notifiedNanos.stream().map(it -> it + intervalNanos).findFirst();
  }
}
