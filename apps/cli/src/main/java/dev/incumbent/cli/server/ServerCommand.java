package dev.incumbent.cli.server;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.LogLevels;
import dev.incumbent.cli.http.AddressConverter;
import dev.incumbent.cli.http.HttpPages;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.node.Node;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.output.Output;
import dev.incumbent.threads.internal.Daemon;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code server}: runs one node until it is stopped. */
@Command(
    name = "server",
    abbreviateSynopsis = true,
    description = {
      "Runs one node of the built-in cluster, which is formed with 1, 3, 5 or 7 nodes.",
      "Prints one line on stdout when it is ready. On SIGTERM it hands over Raft "
          + "leadership, redirects its clients, and exits with 0 within 5 s."
          + " SIGINT does the same, and SIGHUP is ignored. It exits with 2 if it cannot"
          + " start or continue, as on a full disk. Neither that nor SIGKILL loses an"
          + " acknowledged change."
    })
public final class ServerCommand implements Runnable {
  private static final Duration POLL = Duration.ofHours(1);

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description = "Read settings from a YAML file. Command-line options override the file.")
  private @Nullable Path config;

  @Option(
      names = "--listen",
      paramLabel = "HOST:PORT",
      description = "The address at which clients and peers reach this node.")
  private @Nullable String listen;

  @Option(
      names = "--bind",
      paramLabel = "HOST[:PORT]",
      description =
          "The local address to listen on, if it differs from --listen. A wildcard such as 0.0.0.0 requires --credential.")
  private @Nullable String bind;

  @Option(
      names = "--credential",
      paramLabel = "FILE",
      description =
          "Require mutual TLS, with this PEM file (node.pem) or with KEY,CERTIFICATE,CA. It is reloaded when it changes.")
  private @Nullable String credential;

  @Option(
      names = "--raft-port",
      paramLabel = "P",
      description = "The port for Raft traffic. Default: the port of --listen plus 100.")
  private @Nullable Integer raftPort;

  @Option(
      names = "--peers",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "The addresses of all nodes, including this one. Use the same list on every node."
              + " With --join, it need not include this one.")
  private List<String> peers = List.of();

  @Option(names = "--data", paramLabel = "DIR", description = "This node's data directory.")
  private @Nullable Path data;

  @Option(names = "--bootstrap", description = "Form a new cluster if the data directory is empty.")
  private boolean bootstrap;

  @Option(
      names = "--join",
      description =
          "If the data directory is empty, wait to be admitted to a running cluster: automatically"
              + " at the address of a member that lost its disk, otherwise by 'member add'.")
  private boolean join;

  @Option(
      names = "--preferred-leader",
      description =
          "Take the Raft leadership back after 30 s of being caught up, at most once in 5 minutes.")
  private boolean preferredLeader;

  @Option(
      names = "--insecure-network",
      description =
          "Allow plain connections on a non-loopback address, or beside TLS. Anyone who can reach the node has full access to the cluster.")
  private boolean insecureNetwork;

  @Option(
      names = "--max-ttl",
      paramLabel = "D",
      description =
          "The longest session TTL that a client may request. Use the same value on every "
              + "node. Default: 60s.")
  private @Nullable Duration maxTtl;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      converter = AddressConverter.class,
      description = "Serve /health, /ready and /metrics (Prometheus) at this address.")
  private @Nullable Address http;

  @Option(names = "--verbose", description = "Log debug details and the Raft library's messages.")
  private boolean verbose;

  @Option(
      names = "--check",
      description =
          "Validate the settings and the data directory, and exit without starting a node."
              + " Does not check whether the ports are free, the log is intact or the peers"
              + " answer.")
  private boolean check;

  private final GlobalOptions options;

  public ServerCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public void run() {
    ServerSettings settings = settings();
    NodeConfig asked = settings.toConfig();
    if (check) {
      check(asked);
      return;
    }
    if (settings.service().verbose().orElse(false)) {
      LogLevels.showDetails();
    }
    ServerStop stop = ServerStop.onSignal();
    ServerPages pages = new ServerPages();
    Optional<HttpPages> serving = settings.service().http().map(pages::serve);
    try {
      Node node = Node.start(asked);
      Runtime.getRuntime().addShutdownHook(Daemon.thread("incumbent-server-exit", node::close));
      pages.show(node);
      stop.stops(node);
      serve(node, stop);
    } finally {
      serving.ifPresent(HttpPages::close);
    }
  }

  private void check(NodeConfig node) {
    Output output = options.output();
    Node.check(node).forEach(warning -> output.warn("warning: " + warning));
    List<String> peerList = node.peers().stream().map(Address::toString).toList();
    JsonObject object = new JsonObject();
    object.addProperty("valid", true);
    object.addProperty("listen", node.listen().toString());
    object.addProperty("raft", node.raft().toString());
    object.add("peers", new Gson().toJsonTree(peerList));
    object.addProperty("data", node.data().toAbsolutePath().toString());
    output.answer(
        () ->
            "the configuration is valid: listen %s, raft %s, peers %s, data %s"
                .formatted(node.listen(), node.raft(), peerList, node.data().toAbsolutePath()),
        () -> object);
  }

  /** Returns when the node has stopped on request. */
  private void serve(Node node, ServerStop stop) {
    Output output = options.output();
    try {
      while (!node.awaitReady(POLL)) {
        output.note("still waiting for the other nodes");
      }
      output.answer(() -> ready(node), () -> object(node));
      node.rehearse();
      var _ = node.stopped().toCompletableFuture().join();
    } catch (IllegalStateException e) {
      if (!stop.isAsked() && !node.isRemoved()) {
        throw e;
      }
      var _ = node.stopped().toCompletableFuture().join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Merges the options with the file. Options take precedence. */
  private ServerSettings settings() {
    ServerSettings given =
        new ServerSettings(
            Optional.ofNullable(listen),
            Optional.ofNullable(raftPort),
            ServerSettings.splitPeers(peers),
            Optional.ofNullable(data),
            given(bootstrap),
            given(join),
            given(preferredLeader),
            given(insecureNetwork),
            new ServerSettings.Network(
                Optional.ofNullable(credential).or(options::givenCredential),
                Optional.ofNullable(bind)),
            new ServerSettings.Tuning(
                Optional.ofNullable(maxTtl),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()),
            new ServerSettings.Service(Optional.ofNullable(http), given(verbose)));
    return config == null
        ? given
        : given.orElse(ServerFile.read(config, options.surroundings().environment()));
  }

  /** An absent flag does not override the file. */
  private static Optional<Boolean> given(boolean flag) {
    return flag ? Optional.of(true) : Optional.empty();
  }

  private static String ready(Node node) {
    return "ready "
        + node.address()
        + " node "
        + node.id()
        + " cluster "
        + node.cluster().orElse("");
  }

  private static JsonObject object(Node node) {
    JsonObject object = new JsonObject();
    object.addProperty("ready", node.address());
    object.addProperty("node", node.id());
    object.addProperty("cluster", node.cluster().orElse(null));
    return object;
  }
}
