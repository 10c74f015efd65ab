package dev.incumbent.session;

import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;

/**
 * A node's local view of itself and its peers, produced without contacting any other node.
 *
 * @param role its Raft role
 * @param ready whether it is the Raft leader and is serving requests
 * @param quorum whether it is in contact with a majority. A leader knows this from the replies of
 *     its followers, and a follower from its leader
 * @param leader the client address of the Raft leader; empty if unknown
 * @param ageMillis an upper bound on the age of its state (S-10); empty if unknown
 * @param insecure whether it listens on a non-loopback address without transport security
 * @param counters counter values by name; names are added but never removed
 */
public record NodeView(
    String cluster,
    String node,
    String address,
    Role role,
    boolean ready,
    boolean quorum,
    long term,
    String leader,
    long lastApplied,
    long lastCommitted,
    long snapshotIndex,
    OptionalLong ageMillis,
    boolean insecure,
    List<Voter> voters,
    SortedMap<String, Long> counters) {
  public NodeView {
    voters = List.copyOf(voters);
  }

  /** The Raft role of a node. */
  public enum Role {
    LEADER,
    FOLLOWER,
    CANDIDATE,
    /** Not a member yet: the node is waiting for the cluster to form. */
    FORMING
  }

  /** A voting member of the cluster. */
  public record Voter(String node, String address) {}
}
