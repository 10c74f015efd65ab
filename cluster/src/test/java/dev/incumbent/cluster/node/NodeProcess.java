package dev.incumbent.cluster.node;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A node in a process of its own, until its input ends: {@code ADDRESS RAFT_PORT FOLDER PEERS
 * ELECTION_TIMEOUT_MIN ELECTION_TIMEOUT_MAX PREFERRED}.
 */
public final class NodeProcess {
  private NodeProcess() {}

  public static void main(String[] arguments) throws Exception {
    NodeConfig config =
        NodeConfig.of(arguments[0], Path.of(arguments[2]))
            .raftPort(Integer.parseInt(arguments[1]))
            .peers(List.of(arguments[3].split(",")))
            .electionTimeout(Duration.parse(arguments[4]), Duration.parse(arguments[5]))
            .preferredLeader(Boolean.parseBoolean(arguments[6]))
            .bootstrap(true)
            .build();
    try (Node node = Node.start(config)) {
      if (node.awaitReady(TestCluster.BOUND)) {
        System.out.println("ready");
      }
      while (System.in.read() >= 0) {}
    }
  }

  static Process start(NodeConfig config, Path log) throws Exception {
    return builder(config, log).start();
  }

  public static ProcessBuilder builder(NodeConfig config, Path log) {
    return new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            NodeProcess.class.getName(),
            config.listen().toString(),
            Integer.toString(config.raft().port()),
            config.data().toString(),
            String.join(",", config.peers().stream().map(Object::toString).toList()),
            config.timings().electionTimeoutMin().toString(),
            config.timings().electionTimeoutMax().toString(),
            Boolean.toString(config.preferredLeader()))
        .redirectError(log.toFile());
  }
}
