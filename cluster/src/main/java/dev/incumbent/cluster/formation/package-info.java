/**
 * A node's own membership: how a cluster is formed, and how a node proves at each start that its
 * data directory is not a stale copy (S-11). These protocols run outside Raft, and before the node
 * may vote.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.cluster.formation;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
