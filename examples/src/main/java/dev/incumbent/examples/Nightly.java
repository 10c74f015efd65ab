package dev.incumbent.examples;

import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.FencedStore.Writer;
import dev.incumbent.spi.ClientConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * A replica that embeds a cluster node and runs its work when elected.
 *
 * <p>Arguments: this replica's address, its data directory, and the addresses of all replicas.
 *
 * <p>Each replica runs the work once and exits, and its node stops with it. Elections require a
 * majority of the nodes, so the last of three replicas waits until another restarts. A real
 * application keeps its node open for as long as it runs.
 *
 * <p>If some of the work bypasses the fence, omit {@code fencedBy}. A failed leader is then
 * replaced only after its lease.
 */
public final class Nightly {
  private Nightly() {}

  public static void main(String[] args) throws InterruptedException {
    NodeConfig config =
        NodeConfig.of(args[0], Path.of(args[1])) // this replica's address and data directory
            .peers(args[2].split(",")) // the addresses of all replicas: 1, 3, 5 or 7
            .bootstrap(true) // form a cluster if no peer has one
            .join(true) // otherwise rejoin it, even from an empty volume
            .build();
    try (Node node = Node.start(config);
        Coordinator coordinator = node.connect(ClientConfig.of("nightly at " + args[0]))) {
      while (!node.awaitReady(Duration.ofSeconds(10))) {
        System.err.println("waiting for the other replicas");
      }
      FencedStore store = coordinator.store();
      CampaignConfig campaign =
          CampaignConfig.of(new ElectionName("nightly"), new CandidateName(args[0]))
              .fencedBy(store.asFence())
              .fastFailover() // all writes are fenced: fail over immediately
              .build();
      Candidacy candidacy =
          coordinator.campaign(
              campaign,
              leadership -> { // runs in one replica at a time
                Bytes value = Bytes.utf8("run under token " + leadership.token());
                store.put(Writer.of(leadership), "last", value, OptionalLong.empty()).join();
              });
      // Throws if the node fails, so that the process exits and its supervisor restarts it.
      CompletableFuture.anyOf(
              candidacy.finished().toCompletableFuture(), node.stopped().toCompletableFuture())
          .join();
    }
  }
}
