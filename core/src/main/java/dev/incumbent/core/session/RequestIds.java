package dev.incumbent.core.session;

/** Issues the ids of reads and subscriptions, which are unique across all streams. */
final class RequestIds {
  static final long RETRY_NANOS = 200_000_000;

  private long lastIssuedId;

  long next() {
    return ++lastIssuedId;
  }

  /** The timer for retrying rejected subscriptions. */
  ClientTimers.Key retryTimer() {
    return new ClientTimers.Key(ClientTimers.Kind.READ_RETRY, 1);
  }
}
