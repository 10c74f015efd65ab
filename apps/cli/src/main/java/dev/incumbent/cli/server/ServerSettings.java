package dev.incumbent.cli.server;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.node.NodeConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * How a node was asked for, on the command line, in a file, or both; {@link NodeConfig} validates
 * it.
 *
 * @param peers empty means what the data folder says, or this node alone
 */
record ServerSettings(
    Optional<String> listen,
    Optional<Integer> raftPort,
    List<String> peers,
    Optional<Path> data,
    Optional<Boolean> bootstrap,
    Optional<Boolean> insecureNetwork,
    Tuning tuning,
    Service service) {
  /** What has a default and is the same at all nodes. */
  record Tuning(
      Optional<Duration> maxTtl,
      Optional<Integer> history,
      Optional<Duration> electionTimeoutMin,
      Optional<Duration> electionTimeoutMax) {
    private Tuning orElse(Tuning other) {
      return new Tuning(
          maxTtl.or(other::maxTtl),
          history.or(other::history),
          electionTimeoutMin.or(other::electionTimeoutMin),
          electionTimeoutMax.or(other::electionTimeoutMax));
    }
  }

  /**
   * What the process does beside the node.
   *
   * @param http where probes and Prometheus are answered
   * @param verbose log details, and what the Raft library says
   */
  record Service(Optional<Address> http, Optional<Boolean> verbose) {
    private Service orElse(Service other) {
      return new Service(http.or(other::http), verbose.or(other::verbose));
    }
  }

  private static final Duration DEFAULT_TIMEOUT_MIN = Duration.ofMillis(150);
  private static final Duration DEFAULT_TIMEOUT_MAX = Duration.ofMillis(300);

  /** Splits lists of addresses at commas and spaces. */
  static List<String> splitPeers(List<String> lists) {
    return lists.stream()
        .flatMap(list -> Arrays.stream(list.split("[,\\s]+")))
        .filter(peer -> !peer.isEmpty())
        .toList();
  }

  /** These, and the others where these say nothing. */
  ServerSettings orElse(ServerSettings other) {
    return new ServerSettings(
        listen.or(other::listen),
        raftPort.or(other::raftPort),
        peers.isEmpty() ? other.peers : peers,
        data.or(other::data),
        bootstrap.or(other::bootstrap),
        insecureNetwork.or(other::insecureNetwork),
        tuning.orElse(other.tuning),
        service.orElse(other.service));
  }

  NodeConfig toConfig() {
    NodeConfig.Builder builder =
        NodeConfig.of(require(listen, "listen"), require(data, "data"))
            .bootstrap(bootstrap.orElse(false))
            .insecureNetwork(insecureNetwork.orElse(false));
    if (!peers.isEmpty()) {
      builder.peers(peers);
    }
    raftPort.ifPresent(builder::raftPort);
    tuning.maxTtl().ifPresent(builder::maxTtl);
    tuning.history().ifPresent(builder::historyKept);
    if (tuning.electionTimeoutMin().isPresent() || tuning.electionTimeoutMax().isPresent()) {
      builder.electionTimeout(
          tuning.electionTimeoutMin().orElse(DEFAULT_TIMEOUT_MIN),
          tuning.electionTimeoutMax().orElse(DEFAULT_TIMEOUT_MAX));
    }
    return builder.build();
  }

  private static <T> T require(Optional<T> value, String name) {
    return value.orElseThrow(
        () ->
            CommandFailedException.badInput(
                "--"
                    + name
                    + " is missing: give --listen and --data, or both in the file of --config"));
  }
}
