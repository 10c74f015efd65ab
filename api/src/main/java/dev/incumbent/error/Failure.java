package dev.incumbent.error;

/**
 * A failure as data. It is sent over the wire, stored in the log as a reply, and shown to users.
 *
 * @param message one human-readable sentence, which includes the offending value if there is one
 * @param value the offending value, or empty if there is none. For a stale token, the token that
 *     was offered
 * @param allowed the allowed range, or empty if there is none. For a stale token, the high-water
 *     token
 */
public record Failure(FailureCode code, String message, String value, String allowed) {
  /** Returns a failure that has no offending value. */
  public static Failure of(FailureCode code, String message) {
    return new Failure(code, message, "", "");
  }

  /**
   * Returns a failure for invalid input. Its message is {@code WHAT 'VALUE' is rejected; expected
   * ALLOWED}, so {@code allowed} should be a noun phrase or a range.
   */
  public static Failure rejected(String what, String value, String allowed) {
    return new Failure(
        FailureCode.REJECTED,
        what + " '" + value + "' is rejected; expected " + allowed,
        value,
        allowed);
  }

  /** Returns the failure for a token that a fence rejected as stale (S-3). */
  public static Failure staleToken(String where, long offered, long highWater) {
    return new Failure(
        FailureCode.STALE_TOKEN,
        "token " + offered + " is stale: " + where + " was last claimed with token " + highWater,
        Long.toString(offered),
        Long.toString(highWater));
  }

  /**
   * Returns whether a credential lacks a permission. The value is then the credential's name, and
   * {@code allowed} is the permission's URI. The code is {@code REJECTED}, which clients of 0.13.0
   * also decode and do not retry.
   */
  public boolean isPermissionDenied() {
    return code == FailureCode.REJECTED && allowed.startsWith("incumbent:");
  }

  /** Returns the exception that corresponds to this failure. */
  public IncumbentException toException() {
    return switch (code) {
      case STALE_TOKEN -> new StaleTokenException(this);
      case REJECTED ->
          isPermissionDenied() ? new PermissionDeniedException(this) : new RejectedException(this);
      case OUTCOME_UNKNOWN -> new OutcomeUnknownException(this);
      case LEADERSHIP_LOST -> new LeadershipLostException(this);
      case NOT_LEADER, NO_QUORUM, UNAVAILABLE -> new UnavailableException(this);
      case COMPARE_FAILED, NOT_FOUND -> new IncumbentException(this);
    };
  }
}
