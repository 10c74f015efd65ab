package dev.incumbent.election;

/**
 * Determines when an unresponsive leader loses its leadership. Each candidate chooses the policy
 * for its own leaderships.
 */
public enum Revocation {
  /**
   * The leader keeps the leadership until its lease expires. This is the default, and the only safe
   * choice for unfenced effects.
   */
  AFTER_LEASE(1),
  /**
   * The leadership ends as soon as the coordinator sees that the leader's connections were closed
   * from its side. The built-in cluster also ends it after a suspicious silence, unless the
   * election is a job's, {@code job/NAME}. Use it only for a candidate that registers fences and
   * sends every write, and every read that must be current, through them. The old and the new
   * leadership can overlap until the old leader is notified, and only the fence separates them
   * (S-3).
   */
  ON_SUSPICION(2);

  private final int wireNumber;

  Revocation(int wireNumber) {
    this.wireNumber = wireNumber;
  }

  /** Returns the number that represents this policy in the wire protocol and the log. */
  public int wireNumber() {
    return wireNumber;
  }

  /**
   * Returns the policy with the given wire number.
   *
   * @throws IllegalArgumentException if the number is unknown
   */
  public static Revocation ofWireNumber(int number) {
    for (Revocation revocation : values()) {
      if (revocation.wireNumber == number) {
        return revocation;
      }
    }
    throw new IllegalArgumentException("revocation policy " + number + " is unknown");
  }
}
