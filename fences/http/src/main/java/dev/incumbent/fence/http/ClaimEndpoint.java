package dev.incumbent.fence.http;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.WriterIdentity;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The service's side of a claim: it claims the service's own fence for the caller (S-4), in any
 * HTTP framework. Create one per fence.
 *
 * <p><b>Authenticate the caller first.</b> Anyone who can claim a huge token blocks all writers.
 *
 * <p>Thread-safe.
 *
 * <p>A proxy cannot do the check instead, because a request that it has checked can still take
 * effect after the next claim.
 */
public final class ClaimEndpoint {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Fence fence;
  private Optional<Claim> newest = Optional.empty();

  private ClaimEndpoint(Fence fence) {
    this.fence = fence;
  }

  /**
   * Returns the endpoint of the fence through which the service writes. The service does not see a
   * leadership end, so a grant is {@linkplain Fence#release released} when a newer one claims.
   */
  public static ClaimEndpoint of(Fence fence) {
    return new ClaimEndpoint(fence);
  }

  /**
   * Handles one request. Blocks for up to 10 s.
   *
   * @param method the request's method
   * @param header the value of {@link FencingHeader#NAME}, or null if the request has none
   * @return 204 if the fence is claimed, 405 for a method other than PUT, and otherwise as {@link
   *     FencingResponse#of}
   */
  public FencingResponse handle(String method, @Nullable String header) {
    if (!method.equals("PUT")) {
      return FencingResponse.WRONG_METHOD;
    }
    try {
      claim(FencingHeader.parse(header));
      return FencingResponse.CLAIMED;
    } catch (LeadershipLostException _) {
      // The time limit was the service's own, not the caller's lease.
      return failed(FailureCode.UNAVAILABLE, "the service's fence was busy, and was not claimed");
    } catch (IncumbentException e) {
      return FencingResponse.of(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return failed(FailureCode.OUTCOME_UNKNOWN, "the service was interrupted during the claim");
    }
  }

  private void claim(WriterIdentity caller) throws InterruptedException {
    long endNanos = System.nanoTime() + TIMEOUT.toNanos();
    Claim claim =
        new Claim(
            caller.space(),
            caller.token(),
            caller.grant(),
            () -> Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
    boolean claimed = false;
    try {
      fence.claim(claim);
      claimed = true;
    } finally {
      superseded(claim, claimed).map(Claim::grant).ifPresent(fence::release);
    }
  }

  /** Records the result of a claim, and returns the claim that is no longer needed. */
  private synchronized Optional<Claim> superseded(Claim claim, boolean claimed) {
    Optional<Claim> before = newest;
    if (before.filter(it -> it.grant().equals(claim.grant())).isPresent()) {
      return Optional.empty();
    }
    if (!claimed || before.filter(it -> it.token().compareTo(claim.token()) > 0).isPresent()) {
      return Optional.of(claim);
    }
    newest = Optional.of(claim);
    return before;
  }

  private static FencingResponse failed(FailureCode code, String message) {
    return FencingResponse.of(Failure.of(code, message).toException());
  }
}
