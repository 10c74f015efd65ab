package dev.incumbent.fencing;

import java.util.Optional;

/**
 * A store that checks fencing tokens. This interface covers the claim, which Incumbent makes during
 * promotion. How a write carries its token depends on the store, and is documented on each
 * implementation.
 *
 * <p>Every implementation guarantees <a href="{@docRoot}/guarantees.html#S-3">S-3 and S-4</a>. Once
 * the fence is claimed with a token, nothing that carries another token takes effect in its scope
 * until it is claimed with a larger one. A missing fence rejects writes. The check and the effect
 * are one atomic step, and a claim waits for, or aborts, every step that passed its check earlier
 * (S-3). A claim is committed on its own, before anything is read (S-4).
 *
 * <p>An HTTP, S3, Redis, etcd, ZooKeeper or Kafka write waits until its own timeout. It stops
 * waiting earlier if the lease ends, or shortly before a drain bound (S-5), and its outcome may
 * then be unknown. A late write, such as a last checkpoint, still gets half of the time until that
 * bound. With less than 200 ms left, the bound does not limit it. A MongoDB transaction waits for
 * as long as the application's client allows.
 *
 * <p>Implementations are thread-safe. {@link #claim} blocks on the store, for no longer than the
 * claim is valid.
 */
public interface Fence {
  /**
   * Returns the fence's name within its election, as recorded with the grant: 1 to 255 bytes of
   * UTF-8.
   */
  String name();

  /**
   * Raises the fence's high-water token to the claim's token, and records its grant id. Repeating
   * the claim of the same grant succeeds and changes nothing.
   *
   * <p>When this method returns, the claim is committed and no write of an earlier token can still
   * take effect. A claim that is paused between two steps must not block a later claim, or disturb
   * its leader when it resumes. {@link FenceState#mustRaise} implements the comparison.
   *
   * <p>The call runs on the candidacy's thread. Any exception fails the promotion.
   *
   * @throws dev.incumbent.error.StaleTokenException if the fence's token is larger, or is equal
   *     with a different grant id; nothing was changed
   * @throws dev.incumbent.error.RejectedException if the fence belongs to another token space, or
   *     was never created, or the store denied access; nothing was changed
   * @throws dev.incumbent.error.LeadershipLostException if {@link Claim#remaining} reached zero
   *     before the fence was raised; nothing was changed
   * @throws dev.incumbent.error.UnavailableException if the store was unreachable or busy; nothing
   *     was changed
   * @throws dev.incumbent.error.OutcomeUnknownException if the store did not report whether the
   *     claim was committed
   * @throws InterruptedException if the thread was interrupted; the outcome is unknown
   */
  void claim(Claim claim) throws InterruptedException;

  /**
   * Frees what this object holds for a grant, such as a connection or an open file, because its
   * leadership has ended (S-4). The default does nothing.
   *
   * <p>It is called exactly once for each call of {@link #claim}, also if that call or the rest of
   * the promotion failed. It follows the return of the work and of {@code LeaderTask.ended}, and
   * can follow the return of {@code close()}. It runs on the candidacy's thread, never on a
   * protocol thread, and delays that candidacy's next promotion. An exception is logged.
   *
   * <p>It must not lower the fence or disturb another grant, which may already have claimed it.
   * Safety must not depend on this call, because a process that dies never makes it.
   */
  default void release(GrantId grant) {}

  /**
   * Warms up the fence without claiming it, so that the first claim in a failover does not have to
   * open connections and load code. It is called in the background when a candidate starts to
   * campaign. The default does nothing.
   *
   * @throws Exception if a claim would fail now. The exception is logged, and the candidate still
   *     campaigns
   */
  default void rehearse() throws Exception {}

  /**
   * Whether the calling thread has an open transaction in this fence's storage. Never waits for the
   * storage. False by default, for a fence that does not track transactions.
   */
  default boolean isInTransaction() {
    return false;
  }

  /**
   * Whether this object keeps a separate token for each election that claims it, and creates that
   * scope on the first claim. Locks on keys require it (K-3). False by default.
   */
  default boolean hasScopePerElection() {
    return false;
  }

  /**
   * Returns why a call under the given grant may wait for the store forever, if there is such a
   * call. The client reports it as the problem {@code slow} (L-6). Never blocks.
   */
  default Optional<String> findProblem(GrantId grant) {
    return Optional.empty();
  }
}
