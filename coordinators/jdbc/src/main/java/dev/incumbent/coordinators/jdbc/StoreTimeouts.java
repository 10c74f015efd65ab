package dev.incumbent.coordinators.jdbc;

import java.time.Duration;

/**
 * The database timeouts. All are shorter than {@code call}, after which the host abandons a call,
 * so that the call's thread is free again by then.
 */
record StoreTimeouts(Duration call) {
  /** The network timeout. A statement that exceeds it may have taken effect. */
  int networkMillis() {
    return Math.toIntExact(call.toMillis() * 3 / 4);
  }

  /** The lock timeout. A statement that exceeds it definitely had no effect. */
  int lockMillis() {
    return Math.toIntExact(call.toMillis() / 2);
  }

  /** The connect timeout, rounded up to the whole seconds that drivers accept. */
  int connectSeconds() {
    return Math.toIntExact(Math.max(1, (call.toMillis() + 999) / 1_000));
  }
}
