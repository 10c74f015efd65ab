package dev.incumbent.core.session;

/**
 * Limits a session's in-flight changes to what the coordinator answers promptly. They queue ahead
 * of the renewals of this session and of others, so sending more to an overloaded coordinator would
 * expire sessions instead of only delaying changes.
 *
 * <p>The window grows by one with each prompt reply, and so doubles per round trip. A late reply or
 * a timeout halves it, once for all requests in flight at that time. Not thread-safe.
 */
final class RequestWindow {
  static final int MAX = 1_024;
  static final int FIRST = 64;

  /** A reply is prompt if it arrives within the TTL divided by this. */
  private static final int SOON = 16;

  private final long soonNanos;

  /** How many requests may be in flight now, from 1 to {@link #MAX}. */
  private int size = FIRST;

  /**
   * When the window was last halved; valid only if {@link #halved}. A request sent up to then was
   * slowed by the same overload, so its late reply does not halve the window again.
   */
  private long halvedNanos;

  /** Whether it was ever halved. No value of a monotonic time can stand for "never". */
  private boolean halved;

  /**
   * The round trip of the latest reply, which predicts the next. It is 0 before the first, and
   * {@code Long.MAX_VALUE} from a timeout until the next reply.
   */
  private long latencyNanos;

  RequestWindow(long ttlNanos) {
    this.soonNanos = ttlNanos / SOON;
  }

  void answered(PendingRequest request, long nowNanos) {
    latencyNanos = nowNanos - request.sentNanos();
    if (latencyNanos > soonNanos) {
      halveAfterSlowAnswer(request, nowNanos);
    } else {
      size = Math.min(size + 1, MAX);
    }
  }

  /** Handles a request that timed out. */
  void givenUp(PendingRequest request, long nowNanos) {
    if (request.isNumbered()) {
      latencyNanos = Long.MAX_VALUE;
      halveAfterSlowAnswer(request, nowNanos);
    }
  }

  /** How long the latest reply took; unlimited if a request has timed out since. */
  long latencyNanos() {
    return latencyNanos;
  }

  private void halveAfterSlowAnswer(PendingRequest request, long nowNanos) {
    if (!halved || request.sentNanos() - halvedNanos > 0) {
      size = Math.max(size / 2, 1);
      halved = true;
      halvedNanos = nowNanos;
    }
  }

  int size() {
    return size;
  }
}
