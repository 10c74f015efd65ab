/**
 * Changes to the member list of a running cluster: adding, removing and replacing voters through
 * the Raft log (S-12). Applications use {@link dev.incumbent.cluster.members.ClusterMembers}; the
 * rest runs in the nodes.
 */
@NullMarked
package dev.incumbent.cluster.members;

import org.jspecify.annotations.NullMarked;
