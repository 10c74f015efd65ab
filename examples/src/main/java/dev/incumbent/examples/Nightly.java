package dev.incumbent.examples;

import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.FencedStore.Writer;
import dev.incumbent.spi.ClientConfig;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * The example in {@code docs/guides/embedded.md}: a replica that embeds a cluster node and runs its
 * work when elected.
 *
 * <p>Arguments: this replica's address, its data directory, and the addresses of all replicas.
 */
public final class Nightly {
  private Nightly() {}

  // docs begin
  public static void main(String[] args) throws InterruptedException {
    NodeConfig config =
        NodeConfig.of(args[0], Path.of(args[1])) // this replica's address and data directory
            .peers(args[2].split(",")) // the addresses of all replicas: 1, 3, 5 or 7
            .bootstrap(true)
            .build();
    try (Node node = Node.start(config);
        Coordinator coordinator = node.connect(ClientConfig.of("nightly at " + args[0]))) {
      FencedStore store = coordinator.store();
      CampaignConfig campaign =
          CampaignConfig.of(new ElectionName("nightly"), new CandidateName(args[0]))
              .fencedBy(store.asFence()) // all writes are fenced: fail over immediately
              .build();
      coordinator
          .campaign(
              campaign,
              leadership -> { // runs in one replica at a time
                Bytes value = Bytes.utf8("run under token " + leadership.token());
                store.put(Writer.of(leadership), "last", value, OptionalLong.empty()).join();
              })
          .finished()
          .toCompletableFuture()
          .join();
    }
  }
  // docs end
}
