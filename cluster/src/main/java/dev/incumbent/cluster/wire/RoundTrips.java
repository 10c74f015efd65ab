package dev.incumbent.cluster.wire;

import java.util.Arrays;
import java.util.OptionalLong;

/** Times a stream's pings, which are answered in order, one at a time. Thread-safe. */
final class RoundTrips {
  private final long[] newest = {-1, -1, -1};
  private int next;
  private int unanswered;
  private OptionalLong sentNanos = OptionalLong.empty();

  synchronized void sent(long nowNanos) {
    if (unanswered++ == 0) {
      sentNanos = OptionalLong.of(nowNanos);
    }
  }

  synchronized void answered(long nowNanos) {
    unanswered = Math.max(0, unanswered - 1);
    if (sentNanos.isPresent()) {
      newest[next] = nowNanos - sentNanos.getAsLong();
      next = (next + 1) % newest.length;
      sentNanos = OptionalLong.empty();
    }
  }

  synchronized OptionalLong least() {
    return Arrays.stream(newest).filter(nanos -> nanos >= 0).min();
  }
}
