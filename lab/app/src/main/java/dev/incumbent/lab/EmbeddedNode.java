package dev.incumbent.lab;

import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import java.nio.file.Path;

/** A node of a local cluster that runs in this process. */
public final class EmbeddedNode implements AutoCloseable {
  private final Node node;

  private EmbeddedNode(Node node) {
    this.node = node;
  }

  /**
   * Starts the node. If its data directory is empty, it takes part in bootstrapping the cluster.
   *
   * @param address this node's address
   * @param addresses the comma-separated addresses of all nodes, including this one
   */
  public static EmbeddedNode start(String address, int raftPort, Path data, String addresses) {
    return new EmbeddedNode(
        Node.start(
            NodeConfig.of(address, data)
                .raftPort(raftPort)
                .peers(addresses.split(",", -1))
                .bootstrap(true)
                .build()));
  }

  /** See {@link Node#rehearse}. */
  public void rehearse() {
    node.rehearse();
  }

  /** A client of the cluster, in this process. */
  public Coordinator connect(ClientConfig config) {
    return node.connect(config);
  }

  @Override
  public void close() {
    node.close();
  }
}
