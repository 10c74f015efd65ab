package dev.incumbent.internal.leader;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections.Listed;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Distinguishes a live leader from a crashed one whose lease has not expired yet: only a live
 * leader extends its lease. After a crash and a restart, the holder is often this replica's
 * predecessor.
 *
 * <p>Threads: not thread-safe.
 */
final class RenewalDetector {
  /** Covers rounding to milliseconds and the drift between two clocks. */
  private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** No token is 0. */
  private long token;

  private long latestEndNanos;

  /** Whether this read, made between the two times, shows a renewal since an earlier one. */
  boolean showsRenewal(Listed read, long askedNanos, long answeredNanos) {
    Optional<ElectionView.Holder> holder = read.view().holder();
    if (holder.isEmpty() || read.leaseLeftMillis() < 0) {
      return false;
    }
    long leftNanos = TimeUnit.MILLISECONDS.toNanos(read.leaseLeftMillis());
    if (holder.get().token().value() != token) {
      token = holder.get().token().value();
      latestEndNanos = answeredNanos + leftNanos;
      return false;
    }
    return leftNanos > 0
        && holder.get().promoted()
        && holder.get().withdrawn().isEmpty()
        && askedNanos + leftNanos - latestEndNanos > SLACK_NANOS;
  }
}
