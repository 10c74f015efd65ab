package dev.incumbent.error;

/**
 * The kind of a failure, which determines whether the change may have been applied.
 *
 * <p>Only {@link #wireNumber()} is stored or sent, never the ordinal. Wire numbers are never
 * reused.
 */
public enum FailureCode {
  /** Not applied: this node is not the leader, or is not ready yet. Another node may be. */
  NOT_LEADER(1, true),
  /** Not applied: the token is not the one that the fence was last claimed with. */
  STALE_TOKEN(2, true),
  /** Not applied: a majority of the coordinator's nodes is not responding. */
  NO_QUORUM(3, true),
  /** Not applied: no node could be reached, or the node is stopping or overloaded. */
  UNAVAILABLE(4, true),
  /** Not applied: the input is invalid. The failure gives the value and the allowed range. */
  REJECTED(5, true),
  /** Not applied: the key did not have the expected version. */
  COMPARE_FAILED(6, true),
  /** Not applied: the election, candidate or key does not exist. */
  NOT_FOUND(7, true),
  /**
   * Applied either once or not at all: an attempt may have succeeded without being acknowledged.
   */
  OUTCOME_UNKNOWN(8, false),
  /** Not applied: the leadership that made the request has ended. Stop the work immediately. */
  LEADERSHIP_LOST(9, true);

  private final int wireNumber;
  private final boolean surelyNotApplied;

  FailureCode(int wireNumber, boolean surelyNotApplied) {
    this.wireNumber = wireNumber;
    this.surelyNotApplied = surelyNotApplied;
  }

  /** Returns the number that represents this code in the wire protocol and the log. */
  public int wireNumber() {
    return wireNumber;
  }

  /** Returns whether the requested change definitely had no effect. */
  public boolean surelyNotApplied() {
    return surelyNotApplied;
  }

  /**
   * Returns the code with the given wire number.
   *
   * @throws IllegalArgumentException if the number is unknown
   */
  public static FailureCode ofWireNumber(int number) {
    for (FailureCode code : values()) {
      if (code.wireNumber == number) {
        return code;
      }
    }
    throw new IllegalArgumentException("failure code " + number + " is unknown");
  }
}
