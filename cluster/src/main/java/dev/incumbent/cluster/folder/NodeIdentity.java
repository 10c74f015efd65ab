package dev.incumbent.cluster.folder;

import java.util.Optional;

/**
 * Who a node is: its random id, made with the folder, and its group once that was formed.
 *
 * <p>A node whose folder has no group has never voted (S-11).
 *
 * @param admission present if the node joined a running cluster; the group may not list it yet
 */
public record NodeIdentity(
    RandomId node, Optional<FormedCluster> group, Optional<Admission> admission) {
  /**
   * What a node that joins needs besides the group.
   *
   * @param self the node and its addresses
   * @param baseIndex the state's index before the log's first entry. It stands in for the backup of
   *     a restored cluster, because a node that joins always starts from a snapshot
   */
  public record Admission(FormedCluster.Member self, long baseIndex) {}

  /** A node that takes part in the formation. */
  public NodeIdentity(RandomId node, Optional<FormedCluster> group) {
    this(node, group, Optional.empty());
  }

  /** The node and its addresses; to be called only once it has a group. */
  public FormedCluster.Member self() {
    return admission
        .map(Admission::self)
        .or(() -> group.flatMap(it -> it.member(node)))
        .orElseThrow();
  }

  /** Whether its group lists it. */
  public boolean isMember() {
    return group.flatMap(it -> it.member(node)).isPresent();
  }
}
