package dev.incumbent.core.session;

/** The numbers by which reads and subscriptions are known on every stream: each is used once. */
final class RequestIds {
  static final long RETRY_NANOS = 200_000_000;

  private long last;

  long next() {
    return ++last;
  }

  /** The timer after which refused subscriptions are tried again. */
  ClientTimers.Key retryTimer() {
    return new ClientTimers.Key(ClientTimers.Kind.READ_RETRY, 1);
  }
}
