package dev.incumbent.cluster.engine;

import java.util.Optional;
import org.jetbrains.annotations.ApiStatus;

/**
 * Receives an engine's events.
 *
 * <p>Threads: all calls are sequential, on a dedicated thread that Raft never waits for. A slow
 * listener delays only its own later calls. An exception is logged.
 */
@ApiStatus.Internal
public interface EngineListener {

  /**
   * This node leads and has applied every entry committed before its election. Called once per
   * term, with the exact term, and always followed by one {@link #onLeaderLost}.
   */
  void onLeaderReady(long term);

  /**
   * The leadership of the last {@link #onLeaderReady} has ended. Another term may already have
   * started.
   */
  void onLeaderLost();

  /**
   * The leader known to this node changed; empty if it knows none. The node itself is reported
   * before it is ready.
   */
  void onLeaderChanged(Optional<String> leaderNodeId, long term);

  /** This node has failed and requires a restart. Called at most once. */
  void onFailure(Throwable why);

  /** A snapshot could not be written. The node continues with a longer log, and retries later. */
  default void onSnapshotFailed(Throwable why) {}

  /**
   * Returns whether the listener's event loop has finished a task since the last call. A node whose
   * loop has not for seconds does not lead. Called on another thread than the events; must not
   * block.
   */
  default boolean hasProgressed() {
    return true;
  }

  /** The members changed, in the log or by a snapshot. */
  default void onMembers(MemberState members) {}
}
