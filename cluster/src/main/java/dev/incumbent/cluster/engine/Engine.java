package dev.incumbent.cluster.engine;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jetbrains.annotations.ApiStatus;

/**
 * One node of a replicated log that drives a {@link ReplicatedMachine}.
 *
 * <p>Guarantees: an entry reported as {@link SubmitOutcome.Applied} is on the disks of a majority,
 * including its directory entries. It survives the crash of a minority, and a power loss on all
 * nodes (S-8). A node whose directory cannot provide this does not start.
 *
 * <p>Not guaranteed: an outcome. While no majority replies, a submission stays pending until
 * leadership is lost or the engine is closed, so callers need their own timeout. {@link #status()}
 * may be stale, and never proves leadership.
 *
 * <p>Threads: thread-safe. Only {@link #submit}, as described there, and {@link #close()} block.
 * Closing takes a few seconds, or half a minute if a disk or a thread hangs. Stages complete on the
 * engine's threads, so move slow work to another thread.
 *
 * <p>Errors: the stages never complete exceptionally, except that of {@link #snapshot()}.
 */
@ApiStatus.Internal
public interface Engine extends AutoCloseable {

  /**
   * Submits one entry. Entries are appended in the order of the calls. The calling thread appends
   * the entry and sends it to the followers. It does not wait for a disk or a peer, but may wait
   * for an election to end, or for thousands of earlier entries.
   *
   * @param entry at most {@link EngineLimits#maxEntryBytes()} bytes; must not be modified
   *     afterwards
   * @return completes once the entry is applied on this node, or with the reason why it was not
   */
  CompletionStage<SubmitOutcome> submit(byte[] entry);

  /** Returns this node's current view. It is cheap enough to call for every request. */
  EngineStatus status();

  /** Adds the counters of each {@link LatencyHistogram}, and {@code disk.too.slow}. */
  void addLatencies(Map<String, Long> counters);

  /** Returns whether this node's syncs are too slow for elections. A sole voter needs no votes. */
  boolean isDiskTooSlow();

  /** Returns whether this node began to hand over because of its disk since the last call. */
  boolean pollDiskHandOver();

  /** Returns the voters of the group. */
  Voters voters();

  /**
   * Transfers leadership to another node within {@code timeout}.
   *
   * @param toNodeId the successor; empty for the most up-to-date follower
   * @return true once another node leads; false if this node is not the leader, has no such peer,
   *     or timed out. After a timeout this node may still lead, or there may be no leader
   */
  CompletionStage<Boolean> transferLeadership(Optional<String> toNodeId, Duration timeout);

  /**
   * Returns whether this node leads and is ready, or has applied what its leader had committed a
   * moment ago. To be called at least once in each election timeout.
   */
  boolean isCaughtUp();

  /**
   * Writes a snapshot of everything applied so far, in the background.
   *
   * @return completes with the log index that it covers once it is on disk, or fails if it cannot
   *     be written
   */
  CompletionStage<Long> snapshot();

  /** Stops this node. Submissions in flight end with an unknown outcome. Idempotent. */
  @Override
  void close();
}
