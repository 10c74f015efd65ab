package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.Fence;
import dev.incumbent.hosts.Ports;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/** Nodes in this JVM that require TLS, and clients whose credentials are in one directory. */
final class SecuredNodes implements AutoCloseable {
  private final Path directory;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Coordinator> clients = new ArrayList<>();

  SecuredNodes(Path directory, int count, IntFunction<Path[]> credentials)
      throws InterruptedException {
    this.directory = directory;
    List<Integer> ports = Ports.free(2 * count);
    List<String> peers = ports.stream().limit(count).map(port -> "127.0.0.1:" + port).toList();
    for (int i = 0; i < count; i++) {
      nodes.add(
          Node.start(
              NodeConfig.of(peers.get(i), directory.resolve("data" + i))
                  .peers(peers)
                  .raftPort(ports.get(count + i))
                  .bootstrap(true)
                  .electionTimeout(Duration.ofSeconds(1), Duration.ofSeconds(2))
                  .credential(credentials.apply(i))
                  .build()));
    }
    for (Node node : nodes) {
      assertThat(node.awaitReady(CommandProcesses.PATIENCE)).isTrue();
    }
  }

  Node node(int index) {
    return nodes.get(index);
  }

  /** The URI with the credential {@code NAME.pem}; with none for the name "missing". */
  String uri(String name) {
    String query = name.equals("missing") ? "" : "?credential=" + directory.resolve(name + ".pem");
    return nodes.getFirst().uri() + query;
  }

  Coordinator connect(String name, Duration ttl) {
    Coordinator client =
        Coordinators.connect(
            uri(name),
            new ClientConfig(
                ClientConfig.of(name).withTtl(ttl).timings(),
                name,
                Optional.of(CommandProcesses.PATIENCE)));
    clients.add(client);
    return client;
  }

  /**
   * Campaigns with work that lasts until it is stopped; fails if the candidacy does. With a fence,
   * the failure detector watches it.
   */
  static CompletableFuture<Leadership> lead(
      Coordinator client, String election, String candidate, Fence... fences) {
    var config = CampaignConfig.of(new ElectionName(election), new CandidateName(candidate));
    config.revocation(fences.length > 0 ? Revocation.ON_SUSPICION : Revocation.AFTER_LEASE);
    CompletableFuture<Leadership> leading = new CompletableFuture<>();
    client
        .campaign(
            config.fencedBy(fences).build(),
            leadership -> {
              leading.complete(leadership);
              leadership.stopSignal().await();
            })
        .finished()
        .whenComplete((end, failure) ->
            leading.completeExceptionally(failure != null ? failure : new AssertionError(end)));
    return leading;
  }

  @Override
  public void close() {
    clients.forEach(Coordinator::close);
    nodes.forEach(Node::close);
  }
}
