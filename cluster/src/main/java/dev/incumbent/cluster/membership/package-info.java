/**
 * A node's own membership: how a cluster is formed, and how a node proves at each start that its
 * data directory is not a stale copy (S-11). These protocols run outside Raft, and before the node
 * may vote.
 *
 * <p>In contrast, {@code dev.incumbent.cluster.members} changes the member list of a running
 * cluster, through the Raft log.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.cluster.membership;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
