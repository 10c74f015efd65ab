package dev.incumbent.core.session;

import dev.incumbent.core.protocol.ServerMessage;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Adopts the first cluster that answers, and detects that it is a stray one, such as a wiped node
 * that was bootstrapped alone (S-11). Not thread-safe.
 *
 * <p>Waiting for a majority first would prevent that, but one working address must remain enough.
 *
 * <p>Only configured addresses count, and those that reach one node count once. An address that has
 * never answered is taken for a node of its own, which only makes a majority harder to reach.
 */
final class ClusterCensus {
  /** Outlasts a failed reconnect, so that one timeout does not let a client lead again. */
  private static final long COUNTS_FOR_NANOS = 10_000_000_000L;

  private record NodeClaim(String address, String cluster, String node, long atNanos) {}

  private final ClientStep step;

  /**
   * The cluster and node that each configured address named in its last {@code Welcome}. These are
   * the votes; an entry outlasts its stream.
   */
  private final TreeMap<String, NodeClaim> byAddress = new TreeMap<>();

  /**
   * The cluster of the first {@code Welcome} to any session of this client. Empty until this
   * session has had one. Its id never changes; it can only become confirmed.
   */
  private Optional<AdoptedCluster> adopted = Optional.empty();

  /**
   * The addresses that the adopted cluster last listed as its own. A foreign node at one of them is
   * a failed member, and no vote against the cluster.
   */
  private List<String> members = List.of();

  ClusterCensus(ClientStep step) {
    this.step = step;
  }

  Optional<AdoptedCluster> adopted() {
    return adopted;
  }

  void welcomed(String address, ServerMessage.Welcome message) {
    if (step.settings().addresses().contains(address)) {
      byAddress.put(
          address, new NodeClaim(address, message.cluster(), message.node(), step.nanos()));
    }
    var found = new AdoptedCluster(message.cluster(), isMajority(naming(message.cluster())));
    AdoptedCluster own = step.settings().adoption().apply(adopted.orElse(found).merge(found));
    adopted = Optional.of(own);
    if (own.id().equals(message.cluster())) {
      members = message.addresses();
    }
  }

  /** Why the client must not use its cluster now. */
  Optional<String> objection() {
    return adopted
        .filter(own -> !own.confirmed())
        .flatMap(own ->
            byAddress.values().stream()
                .map(NodeClaim::cluster)
                .filter(other -> !other.equals(own.id()) && isMajority(outsiders(other)))
                .findFirst()
                .map(other ->
                    ("this client does not lead: it connected to cluster %s at %s, but most of its addresses belong to cluster %s."
                            + " Stop the nodes that were bootstrapped by mistake, or correct the URI, and then restart this client")
                        .formatted(own.id(), members, other)));
  }

  private Stream<NodeClaim> naming(String cluster) {
    return byAddress.values().stream().filter(it -> it.cluster().equals(cluster));
  }

  /** A foreign node at a member's address is only a failed member, under all of its names. */
  private Stream<NodeClaim> outsiders(String cluster) {
    List<String> atMembers =
        naming(cluster).filter(it -> members.contains(it.address())).map(NodeClaim::node).toList();
    return naming(cluster)
        .filter(it -> !atMembers.contains(it.node()))
        .filter(it -> step.nanos() - it.atNanos() < COUNTS_FOR_NANOS);
  }

  private boolean isMajority(Stream<NodeClaim> claims) {
    int unknown = step.settings().addresses().size() - byAddress.size();
    return 2 * nodes(claims) > nodes(byAddress.values().stream()) + unknown;
  }

  private static long nodes(Stream<NodeClaim> claims) {
    return claims.map(NodeClaim::node).distinct().count();
  }
}
