package dev.incumbent.election;

/**
 * The reason that a leadership ended, as shown in the election's history and passed to {@link
 * LeaderTask#ended}.
 */
public enum EndReason {
  /**
   * The leader released it after its work had returned. The work finished on its own, reached its
   * maximum tenure, or was stopped because the candidacy or the client was closed.
   */
  RESIGNED(1, true),
  /** The leader released it to a named successor after its work had returned. */
  HANDED_OVER(2, true),
  /**
   * The work declared that its process is shutting down ({@link Leadership#endsAs}), or the session
   * was closed before the release arrived.
   */
  CLOSED(3, true),
  /**
   * The leader released it without starting the work, because its fences could not be claimed or
   * its deadline had passed.
   */
  PROMOTION_FAILED(4, false),
  /** The leader's session was not renewed within its time to live. */
  EXPIRED(5, false),
  /**
   * All connections of an {@code ON_SUSPICION} leader were closed from its side, which indicates a
   * crash.
   */
  CRASHED(6, false),
  /** An operator revoked it. */
  REVOKED(7, false),
  /** The work did not return within the drain bound, and the lease expired. */
  ABANDONED(8, false),
  /**
   * The deadline passed, or the coordinator no longer knows the leadership. This reason is reported
   * only to the leader itself.
   */
  LOST(9, false),
  /**
   * An {@code ON_SUSPICION} leader stopped renewing while its connections stayed open, which
   * indicates a pause.
   */
  SILENT(10, false),
  /** The leader's health check failed or its etcd is almost full, and its work has returned. */
  UNHEALTHY(11, true),
  /** The coordinator was restored from a backup that was taken during this leadership. */
  RESTORED(12, false),
  /** All of the leader's processes were confirmed dead. */
  CONFIRMED_DEAD(13, true);

  private final int wireNumber;
  private final boolean clean;

  EndReason(int wireNumber, boolean clean) {
    this.wireNumber = wireNumber;
    this.clean = clean;
  }

  /** Returns the number that represents this reason in the wire protocol and the log. */
  public int wireNumber() {
    return wireNumber;
  }

  /**
   * Returns whether the end is clean when the coordinator ends a leadership for this reason. Clean
   * means that the work is known to have returned or its process to be dead, so none of its writes
   * can arrive late. A leadership that the leader itself releases always ends cleanly, because its
   * work has returned (S-5).
   */
  public boolean clean() {
    return clean;
  }

  /**
   * Returns the reason with the given wire number.
   *
   * @throws IllegalArgumentException if the number is unknown
   */
  public static EndReason ofWireNumber(int number) {
    for (EndReason reason : values()) {
      if (reason.wireNumber == number) {
        return reason;
      }
    }
    throw new IllegalArgumentException("end reason " + number + " is unknown");
  }
}
