/**
 * The Raft engine: Apache Ratis behind one small interface, which exposes no Ratis type.
 *
 * <p>Incumbent adds what Ratis lacks or does not do reliably:
 *
 * <ul>
 *   <li>Leadership confirmation. Its read index answers from memory on an idle cluster whose
 *       majority is dead. We confirm with an entry that is submitted after the request and applied
 *       in the same term (lease rule 1).
 *   <li>Directory syncs ({@code GroupDirectory}). It syncs only files. Votes and replies to a
 *       leader wait for the directory entry of the term and vote, and for no other disk access.
 *   <li>Append replies ({@code EntryReceiver}). It also assumes that a killed process's log is
 *       synced, so we sync the log at startup.
 *   <li>Idempotency. Its retry cache expires by time. We keep replies in the replicated state until
 *       they are acknowledged.
 *   <li>Batching. Its cost is per entry, so one entry carries a batch of commands.
 *   <li>Snapshots ({@code SnapshotWriter}, {@code ReceivedSnapshot}). It writes them on the apply
 *       thread. We also restart a failed transfer.
 *   <li>Transport (the package {@code rpc}). Its gRPC transport waits 1 ms between batches, uses
 *       four threads per message, can miss a new entry until the next heartbeat, and exposes its
 *       admin services. A follower's work for a single entry is a quarter of a write's cost, hence
 *       {@code FollowerProgress}.
 *   <li>Entries beyond a snapshot. A follower that once led alone keeps conflicting entries beyond
 *       a received snapshot; we truncate them. If its log matches the snapshot and continues, Ratis
 *       would close the node; we keep the log.
 *   <li>The first entry. Its empty heartbeat commits a follower's first entry, regardless of its
 *       origin. Ours commits nothing.
 *   <li>A stalled disk ({@code LeaderDisk}), and a stuck node ({@code ProgressWatch}).
 *   <li>Shutdown. It can wait forever if the leader cannot write its log. We stop the log's thread
 *       at the first failure, and limit shutdown to 30 s.
 *   <li>Corruption ({@code LogCheck}). It truncates the log at the first unreadable entry.
 * </ul>
 */
@NullMarked
package dev.incumbent.cluster.engine;

import org.jspecify.annotations.NullMarked;
