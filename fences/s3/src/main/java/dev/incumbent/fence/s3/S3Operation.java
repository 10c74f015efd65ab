package dev.incumbent.fence.s3;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.StoreThrottledException;
import dev.incumbent.threads.internal.WriteDeadline;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The time of one read, write, claim or move. One timeout covers all of its requests and pauses,
 * unless it {@linkplain #limitEachRequest limits each request}. The lease is checked throughout but
 * shortens no request's limit, because renewals extend it.
 *
 * <p>Used only by the caller's thread, except for {@link #setBytes}.
 */
final class S3Operation {
  private final String uri;
  private final Duration timeout;
  private final Runnable leaseCheck;
  private final WriteDeadline lease;
  private long startNanos = System.nanoTime();
  private boolean limitsEachRequest;
  private long slowestNanos;
  private volatile long bytes;

  /** Starts the timeout of an operation that needs no lease. */
  S3Operation(String uri, Duration timeout) {
    this(uri, timeout, () -> {}, WriteDeadline.after(timeout));
  }

  /**
   * Starts the timeout.
   *
   * @param leaseCheck throws once the lease has ended
   * @param lease shortens the timeout after a stop signal that starts a drain bound
   */
  S3Operation(String uri, Duration timeout, Runnable leaseCheck, WriteDeadline lease) {
    this.lease = lease;
    this.uri = uri;
    this.timeout = timeout;
    this.leaseCheck = leaseCheck;
  }

  /** Gives each request the whole timeout. No pause for a repeat starts after it has passed. */
  S3Operation limitEachRequest(boolean value) {
    limitsEachRequest = value;
    return this;
  }

  /** Returns the limit for a request, or throws if the timeout or the lease has ended. */
  Duration timeLeft() {
    leaseCheck.run();
    Duration left = limitsEachRequest ? withinDrainBound(timeout) : timeoutLeft();
    if (left.toMillis() < 1) {
      boolean isDrained = lease.drainLeftNanos() <= left.toNanos();
      String limit = isDrained ? "the work's drain bound" : timeout.toMillis() + " ms";
      String message = "%s was not read or changed within %s".formatted(uri, limit);
      throw Failure.of(FailureCode.UNAVAILABLE, message).toException();
    }
    return left;
  }

  private Duration timeoutLeft() {
    return withinDrainBound(timeout.minusNanos(System.nanoTime() - startNanos));
  }

  private Duration withinDrainBound(Duration left) {
    Duration drainLeft = Duration.ofNanos(lease.drainLeftNanos());
    return left.compareTo(drainLeft) < 0 ? left : drainLeft;
  }

  /** Runs the application's code, whose time does not count. */
  <T> T excluding(Supplier<T> callback) {
    long beforeNanos = System.nanoTime();
    T result = callback.get();
    startNanos += System.nanoTime() - beforeNanos;
    return result;
  }

  /**
   * Sends a request, and repeats it while the server asks for that and applies nothing. Some
   * services accept one write of a key per second, and a claim is such a write.
   */
  <T> T send(Supplier<T> request) {
    while (true) {
      try {
        return measured(request);
      } catch (StoreThrottledException e) {
        pause(e.retryAfter(), e);
      }
    }
  }

  private <T> T measured(Supplier<T> request) {
    long sentNanos = System.nanoTime();
    try {
      return request.get();
    } finally {
      slowestNanos = Math.max(slowestNanos, System.nanoTime() - sentNanos);
    }
  }

  /** Pauses before a repeat, or throws the failure if that would leave too little time. */
  void pause(Duration pause, IncumbentException failure) {
    if (timeoutLeft().compareTo(pause.multipliedBy(2)) < 0) {
      throw failure;
    }
    LockSupport.parkNanos(pause.toNanos());
  }

  /** Returns the time of the slowest request so far, whether or not it finished. */
  Duration slowest() {
    return Duration.ofNanos(slowestNanos);
  }

  /** Returns the size of the object that was last downloaded or uploaded; 0 if it is unknown. */
  long bytes() {
    return bytes;
  }

  void setBytes(long size) {
    bytes = size;
  }
}
