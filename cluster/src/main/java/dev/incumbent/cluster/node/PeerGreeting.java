package dev.incumbent.cluster.node;

import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.protocol.PeerMessage;
import java.util.Optional;

/**
 * The handshake between nodes: who this one is, and whether the other is the peer that was meant.
 * An address can come to belong to a node of another cluster, or to this very node.
 */
record PeerGreeting(FormedCluster group, FormedCluster.Member self) {
  PeerMessage.Hello helloTo(String node) {
    return new PeerMessage.Hello(
        WireFormat.VERSION, group.cluster().toString(), self.node().toString(), formation(), node);
  }

  private String formation() {
    return group.formation().toString();
  }

  /** Why the other side is not a peer that looks for this node, if it is not. */
  Optional<String> stranger(PeerMessage.Hello hello) {
    if (hello.formatVersion() != WireFormat.VERSION) {
      return Optional.of(
          "format version "
              + hello.formatVersion()
              + " is not supported: this node supports "
              + WireFormat.VERSION);
    }
    String me = self.node().toString();
    boolean peer =
        hello.cluster().equals(group.cluster().toString())
            && hello.formation().equals(formation())
            && hello.addressee().equals(me)
            && !hello.node().equals(me);
    return peer
        ? Optional.empty()
        : Optional.of(
            "node %s of %s expected node %s, but reached node %s of %s"
                .formatted(
                    hello.node(),
                    clusterOf(hello.cluster(), hello.formation()),
                    hello.addressee(),
                    me,
                    clusterOf(group.cluster().toString(), formation())));
  }

  private static String clusterOf(String cluster, String formation) {
    return "cluster "
        + cluster
        + (formation.equals(cluster) ? "" : " (formation " + formation + ")");
  }
}
