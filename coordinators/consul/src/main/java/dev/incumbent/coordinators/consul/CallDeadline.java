package dev.incumbent.coordinators.consul;

import java.time.Duration;

/** The deadline of one store call, shared by all of its requests. */
final class CallDeadline {
  private final long endNanos;

  private CallDeadline(long endNanos) {
    this.endNanos = endNanos;
  }

  static CallDeadline in(Duration time) {
    return new CallDeadline(System.nanoTime() + time.toNanos());
  }

  Duration left() {
    return Duration.ofNanos(Math.max(1, endNanos - System.nanoTime()));
  }
}
