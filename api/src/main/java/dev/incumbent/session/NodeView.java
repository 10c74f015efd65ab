package dev.incumbent.session;

import java.util.List;
import java.util.Optional;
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
  /** The start of the name of the counter that carries a node's release version. */
  public static final String VERSION_PREFIX = "version:";

  public NodeView {
    voters = List.copyOf(voters);
  }

  /** The node's release version; empty for a release that does not report it. */
  public Optional<String> version() {
    return counters.keySet().stream()
        .filter(name -> name.startsWith(VERSION_PREFIX))
        .map(name -> name.substring(VERSION_PREFIX.length()))
        .findFirst();
  }

  /** The format level of its data directory: 1 until the cluster's members first change. */
  public long formatLevel() {
    return counters.getOrDefault("format.level", 1L);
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
