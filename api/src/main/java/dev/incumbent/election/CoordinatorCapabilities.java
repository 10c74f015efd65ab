package dev.incumbent.election;

import java.time.Duration;

/**
 * The features that a kind of coordinator supports. They are constant for the life of the client,
 * whether or not the coordinator is reachable.
 *
 * @param keepsValues whether it has a fenced key-value store ({@link Coordinator#store})
 * @param seesClosings whether a client's {@code ON_SUSPICION} leaderships end immediately when all
 *     its connections close. Otherwise they last until the lease expires, as with {@code
 *     AFTER_LEASE}
 * @param suspects whether a silent client's {@code ON_SUSPICION} leaderships, except those of jobs,
 *     end before the lease expires
 * @param backsUp whether it supports {@link Elections#backup}
 * @param pushes whether it pushes changes to clients; otherwise clients poll for them
 * @param smallestLease the minimum time to live of a session
 */
public record CoordinatorCapabilities(
    boolean keepsValues,
    boolean seesClosings,
    boolean suspects,
    boolean backsUp,
    boolean pushes,
    Duration smallestLease) {

  /**
   * Returns the capabilities of a coordinator that supports every feature, with the given minimum
   * lease.
   */
  public static CoordinatorCapabilities all(Duration smallestLease) {
    return new CoordinatorCapabilities(true, true, true, true, true, smallestLease);
  }
}
