package dev.incumbent.cluster.formation;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.RandomId;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The state that a node reports to its peers while a cluster is formed.
 *
 * @param member its id and addresses
 * @param peers the configured front addresses, sorted, including its own
 * @param settings its configured settings
 * @param group its cluster. If there is none, the node has never voted and its data directory
 *     counts as empty
 */
public record NodeState(
    FormedCluster.Member member,
    List<Address> peers,
    FormedCluster.Settings settings,
    Optional<FormedCluster> group) {
  public NodeState {
    peers = List.copyOf(new TreeSet<>(peers));
  }

  RandomId node() {
    return member.node();
  }

  Address front() {
    return member.front();
  }

  NodeState in(FormedCluster formed) {
    return new NodeState(member, peers, settings, Optional.of(formed));
  }
}
