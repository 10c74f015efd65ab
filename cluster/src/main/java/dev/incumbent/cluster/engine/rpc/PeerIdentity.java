package dev.incumbent.cluster.engine.rpc;

import java.io.IOException;
import java.util.UUID;

/**
 * Who this node is to its peers, and who they are. An address can come to belong to another node:
 * that of a lost one to a member of a restored cluster, or, by a stale name, a peer's to this node.
 *
 * @param formation the id that was drawn when the nodes formed their group: the Raft group's
 * @param node this node
 */
public record PeerIdentity(UUID formation, String node) {

  PeerHello helloTo(String peer) {
    return new PeerHello(PeerHello.SPOKEN, formation, node, peer);
  }

  /**
   * Throws, naming who met whom, unless whoever says this hello is a peer and looks for this node.
   */
  void requirePeer(PeerHello hello) throws IOException {
    // Any node of the formation: a follower may not know yet that its leader is a member.
    boolean isPeer = !hello.from().equals(node);
    if (!isPeer || !hello.formation().equals(formation) || !hello.to().equals(node)) {
      throw met(hello, helloTo(hello.from()));
    }
  }

  /** Throws, naming who met whom, unless this is how that peer answers this node's hello. */
  void requireAnswer(PeerHello answer, String peer) throws IOException {
    if (!answer.formation().equals(formation) || !answer.from().equals(peer)) {
      throw met(helloTo(peer), answer);
    }
  }

  private static IOException met(PeerHello asking, PeerHello found) {
    return new IOException(
        ("node %s of formation %s expected node %s, but reached node %s of formation" + " %s")
            .formatted(asking.from(), text(asking), asking.to(), found.from(), text(found)));
  }

  /** As ids of clusters are written everywhere. */
  private static String text(PeerHello hello) {
    return hello.formation().toString().replace("-", "");
  }
}
