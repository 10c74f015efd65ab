package dev.incumbent.lab;

import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Retries a request after transient failures, so that a coordinator failover does not abort a
 * measurement.
 */
public final class RetriedRequest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /** The failures after which the request had no effect, and may still succeed. */
  private static final Set<FailureCode> TRANSIENT =
      EnumSet.of(FailureCode.NOT_LEADER, FailureCode.NO_QUORUM, FailureCode.UNAVAILABLE);

  private RetriedRequest() {}

  /**
   * Returns the response.
   *
   * @throws CompletionException on any other failure, or after 30 s of retries
   */
  public static <T> T await(Supplier<CompletableFuture<T>> request) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (true) {
      try {
        return request.get().join();
      } catch (CompletionException e) {
        if (!isTransient(e) || System.nanoTime() > deadline) {
          throw e;
        }
        Thread.sleep(100);
      }
    }
  }

  private static boolean isTransient(CompletionException e) {
    return e.getCause() instanceof IncumbentException failure && TRANSIENT.contains(failure.code());
  }
}
