package dev.incumbent.fence.http;

import dev.incumbent.error.IncumbentException;
import java.util.Map;

/**
 * The response that a service sends for a claim or a failed write, in any HTTP framework. Copy all
 * three parts to the real response. Immutable and thread-safe.
 *
 * <p>The header {@code Fencing-Result} starts with {@code CLAIMED} for a committed claim, whose
 * status is 204. A response without this header never confirms a claim.
 *
 * <p>For status 400 it starts with {@code REJECTED}, for 503 with {@code UNAVAILABLE}, and for 500
 * with {@code OUTCOME_UNKNOWN}. For 409 it starts with {@code STALE_TOKEN} if a successor has
 * claimed the fence, {@code LEADERSHIP_LOST} if the fence is below the token, and {@code REJECTED}
 * if it is missing or belongs to another election. The first two name the token that they concern,
 * if the exception does, so that the caller can tell its own from that of the service's lock.
 *
 * @param body plain text, to be sent as UTF-8; empty for status 204
 */
public record FencingResponse(int status, Map<String, String> headers, String body) {
  private static final String CONTENT_TYPE = "Content-Type";
  private static final String TEXT = "text/plain; charset=utf-8";

  static final FencingResponse CLAIMED =
      new FencingResponse(204, Map.of(FencingResult.NAME, FencingResult.CLAIMED), "");
  static final FencingResponse WRONG_METHOD =
      new FencingResponse(
          405, Map.of("Allow", "PUT", CONTENT_TYPE, TEXT), "a claim must use PUT\n");

  public FencingResponse {
    headers = Map.copyOf(headers);
  }

  /**
   * Returns the response for an exception from {@link FencingHeader#parse} or from a fenced write.
   * {@link HttpFence#send} throws the same kind of exception at the caller.
   *
   * <p>The status is 400 for a missing or malformed header, 409 if the fence rejected the caller,
   * 503 if its store was unavailable, and 500 if the outcome is unknown. All but the last state
   * that the request had no effect, so do not send them after an earlier write of the same request.
   *
   * <p>Do not pass it the loss of the service's own lock. That ends the caller's leadership if the
   * two tokens are equal, or the exception names none.
   */
  public static FencingResponse of(IncumbentException error) {
    int status =
        switch (error.code()) {
          case STALE_TOKEN, LEADERSHIP_LOST, REJECTED, COMPARE_FAILED, NOT_FOUND ->
              error instanceof InvalidFencingHeaderException ? 400 : 409;
          case UNAVAILABLE, NOT_LEADER, NO_QUORUM -> 503;
          case OUTCOME_UNKNOWN -> 500;
        };
    return new FencingResponse(
        status,
        Map.of(FencingResult.NAME, FencingResult.format(error.failure()), CONTENT_TYPE, TEXT),
        error.failure().message() + "\n");
  }
}
