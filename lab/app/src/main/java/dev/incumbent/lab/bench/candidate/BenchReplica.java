package dev.incumbent.lab.bench.candidate;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Revocation;
import dev.incumbent.lab.EmbeddedNode;
import dev.incumbent.spi.ClientConfig;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;

/**
 * A {@link BenchCandidate} with an embedded cluster node. The node keeps running after the
 * candidate has finished, until the process is killed, because other candidates may finish later.
 */
public final class BenchReplica {
  private BenchReplica() {}

  /**
   * Takes the candidate's name; the node's address, Raft port and data directory; and the addresses
   * of all nodes.
   */
  public static void main(String[] args) throws InterruptedException {
    int raftPort = Integer.parseInt(args[2]);
    try (EmbeddedNode node = EmbeddedNode.start(args[1], raftPort, Path.of(args[3]), args[4]);
        Coordinator coordinator = node.connect(ClientConfig.of(args[0]))) {
      node.rehearse();
      new BenchCandidate(coordinator, args[0], Revocation.ON_SUSPICION).run();
      new CountDownLatch(1).await();
    }
  }
}
