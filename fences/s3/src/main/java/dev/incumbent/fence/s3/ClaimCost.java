package dev.incumbent.fence.s3;

import dev.incumbent.error.Failure;
import dev.incumbent.error.IncumbentException;
import java.lang.System.Logger.Level;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Reports an object that is too large for the TTL. A claim downloads and uploads it within one TTL
 * (S-4), so each transfer should take at most a third of that.
 *
 * <p>A fence is not told the TTL. The longest remaining lease that it has seen is slightly less.
 * Thread-safe.
 */
final class ClaimCost {
  /** Below this, a slow request is not blamed on the size. */
  private static final int LARGE_BYTES = 64 << 10;

  private final String uri;
  private final AtomicLong leaseMillis = new AtomicLong();
  private final AtomicLong warnedToken = new AtomicLong();

  ClaimCost(String uri) {
    this.uri = uri;
  }

  void sawLease(long millisLeft) {
    leaseMillis.accumulateAndGet(millisLeft, Math::max);
  }

  /** Warns once for each leadership. */
  void warnIfSlow(S3Operation write, long token) {
    if (isSlow(write) && warnedToken.getAndSet(token) != token) {
      String message =
          "A write of %s took over a third of the TTL, so the next leader may be unable to claim it. %s";
      System.getLogger(ClaimCost.class.getPackageName())
          .log(Level.WARNING, message.formatted(uri, remedy(write)));
    }
  }

  /** Adds the size and the necessary TTL to the failure of a claim that was slow. */
  IncumbentException explain(S3Operation claim, IncumbentException e) {
    if (!isSlow(claim) || claim.bytes() < LARGE_BYTES) {
      return e;
    }
    Failure why = e.failure();
    String message = why.message() + ". " + remedy(claim);
    return new Failure(why.code(), message, why.value(), why.allowed()).toException();
  }

  private boolean isSlow(S3Operation operation) {
    return 3 * operation.slowest().toMillis() > leaseMillis.get();
  }

  private static String remedy(S3Operation operation) {
    long seconds = 3 * operation.slowest().toMillis() / 1_000 + 1;
    return operation.bytes() < LARGE_BYTES
        ? "The object is small, so the server or the network was slow. If that lasts, raise the TTL to at least %s s"
            .formatted(seconds)
        : "A claim copies the object's %s KiB, which at this speed needs a TTL of at least %s s: raise the TTL, or store less in the fence"
            .formatted((operation.bytes() + 512) >> 10, seconds);
  }
}
