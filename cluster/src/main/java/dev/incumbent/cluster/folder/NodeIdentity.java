package dev.incumbent.cluster.folder;

import java.util.Optional;
import org.jetbrains.annotations.ApiStatus;

/**
 * A node's random id, generated with its data directory, and its cluster once it has one.
 *
 * <p>A node without a group has never voted (S-11).
 *
 * @param admission present if the node joined a running cluster; the group may not list it yet
 */
@ApiStatus.Internal
public record NodeIdentity(
    RandomId node, Optional<FormedCluster> group, Optional<Admission> admission) {
  /**
   * What a joining node needs in addition to the group.
   *
   * @param self the node's id and addresses
   * @param baseIndex the state's index before the log's first entry. It replaces the backup of a
   *     restored cluster, because a joining node always starts from a snapshot
   */
  public record Admission(FormedCluster.Member self, long baseIndex) {}

  /** Creates the identity of a node that takes part in forming the cluster. */
  public NodeIdentity(RandomId node, Optional<FormedCluster> group) {
    this(node, group, Optional.empty());
  }

  /** Returns the node's id and addresses. The node must have a group. */
  public FormedCluster.Member self() {
    return admission
        .map(Admission::self)
        .or(() -> group.flatMap(it -> it.member(node)))
        .orElseThrow();
  }

  /** Returns whether the node's group lists it. */
  public boolean isMember() {
    return group.flatMap(it -> it.member(node)).isPresent();
  }
}
