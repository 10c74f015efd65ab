/**
 * Membership changes of the built-in cluster. Applications use {@link
 * dev.incumbent.cluster.members.ClusterMembers}; the rest runs in the nodes.
 */
@NullMarked
package dev.incumbent.cluster.members;

import org.jspecify.annotations.NullMarked;
