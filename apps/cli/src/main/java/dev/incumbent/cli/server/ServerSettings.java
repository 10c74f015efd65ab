package dev.incumbent.cli.server;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.node.NodeConfig;
import dev.incumbent.cluster.tls.CredentialFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * A node's settings from the command line, a file, or both. {@link NodeConfig} validates them.
 *
 * @param peers if empty, the peers recorded in the data directory, or this node alone
 */
record ServerSettings(
    Optional<String> listen,
    Optional<Integer> raftPort,
    List<String> peers,
    Optional<Path> data,
    Optional<Boolean> bootstrap,
    Optional<Boolean> join,
    Optional<Boolean> preferredLeader,
    Optional<Boolean> insecureNetwork,
    Network network,
    Tuning tuning,
    Service service) {
  /**
   * How the node listens.
   *
   * @param credential one file name, or several separated by commas
   */
  record Network(Optional<String> credential, Optional<String> bind) {
    private Network orElse(Network other) {
      return new Network(credential.or(other::credential), bind.or(other::bind));
    }
  }

  /** Settings that have defaults and are the same on all nodes. */
  record Tuning(
      Optional<Duration> maxTtl,
      Optional<Integer> history,
      Optional<Duration> electionTimeoutMin,
      Optional<Duration> electionTimeoutMax,
      Optional<Duration> suspicionTimeoutMin) {
    private Tuning orElse(Tuning other) {
      return new Tuning(
          maxTtl.or(other::maxTtl),
          history.or(other::history),
          electionTimeoutMin.or(other::electionTimeoutMin),
          electionTimeoutMax.or(other::electionTimeoutMax),
          suspicionTimeoutMin.or(other::suspicionTimeoutMin));
    }
  }

  /**
   * Settings of the process around the node.
   *
   * @param http the address for probes and Prometheus
   * @param verbose whether to log debug details and the Raft library's messages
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

  /** Returns these settings, with {@code other} filling in the missing ones. */
  ServerSettings orElse(ServerSettings other) {
    return new ServerSettings(
        listen.or(other::listen),
        raftPort.or(other::raftPort),
        peers.isEmpty() ? other.peers : peers,
        data.or(other::data),
        bootstrap.or(other::bootstrap),
        join.or(other::join),
        preferredLeader.or(other::preferredLeader),
        insecureNetwork.or(other::insecureNetwork),
        network.orElse(other.network),
        tuning.orElse(other.tuning),
        service.orElse(other.service));
  }

  NodeConfig toConfig() {
    NodeConfig.Builder builder =
        NodeConfig.of(require(listen, "listen"), require(data, "data"))
            .bootstrap(bootstrap.orElse(false))
            .join(join.orElse(false))
            .preferredLeader(preferredLeader.orElse(false))
            .insecureNetwork(insecureNetwork.orElse(false));
    if (!peers.isEmpty()) {
      builder.peers(peers);
    }
    network
        .credential()
        .map(CredentialFiles::parse)
        .ifPresent(it -> builder.credential(it.paths().toArray(Path[]::new)));
    network.bind().ifPresent(builder::bind);
    raftPort.ifPresent(builder::raftPort);
    tuning.maxTtl().ifPresent(builder::maxTtl);
    tuning.suspicionTimeoutMin().ifPresent(builder::suspicionTimeoutMin);
    tuning.history().ifPresent(builder::historyKept);
    if (tuning.electionTimeoutMin().isPresent() || tuning.electionTimeoutMax().isPresent()) {
      builder.electionTimeout(
          tuning.electionTimeoutMin().orElse(DEFAULT_TIMEOUT_MIN),
          tuning.electionTimeoutMax().orElse(DEFAULT_TIMEOUT_MAX));
    }
    return builder.build();
  }

  private static <T> T require(Optional<T> value, String name) {
    return value.orElseThrow(() ->
        CommandFailedException.badInput(
            "--"
                + name
                + " is missing: pass --listen and --data, or set both in the --config file"));
  }
}
