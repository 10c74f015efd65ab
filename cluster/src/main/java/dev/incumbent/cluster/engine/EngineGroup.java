package dev.incumbent.cluster.engine;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.jetbrains.annotations.ApiStatus;

/**
 * Identifies a node and its Raft group.
 *
 * @param self this node; not among the peers while it joins
 * @param groupId the same on every node, and never reused for another group
 * @param peers committed voters, used until the snapshot or the log has a configuration
 */
@ApiStatus.Internal
public record EngineGroup(EnginePeer self, UUID groupId, List<EnginePeer> peers) {

  private static final int MAX_VOTERS = 7;

  public EngineGroup {
    peers = List.copyOf(peers);
    if (peers.isEmpty() || peers.size() > MAX_VOTERS) {
      throw new IllegalArgumentException(peers.size() + " voters: expected 1 to " + MAX_VOTERS);
    }
    Set<String> ids = new HashSet<>();
    for (EnginePeer peer : peers) {
      if (!ids.add(peer.nodeId())) {
        throw new IllegalArgumentException("node id " + peer.nodeId() + " is listed twice");
      }
    }
  }

  /** Creates the group of a node that is one of the peers. */
  public EngineGroup(String nodeId, UUID groupId, List<EnginePeer> peers) {
    this(find(nodeId, peers), groupId, peers);
  }

  private static EnginePeer find(String nodeId, List<EnginePeer> peers) {
    return peers.stream()
        .filter(peer -> peer.nodeId().equals(nodeId))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("node id " + nodeId + " is not among " + peers));
  }

  /** Returns this node's id. */
  public String nodeId() {
    return self.nodeId();
  }
}
