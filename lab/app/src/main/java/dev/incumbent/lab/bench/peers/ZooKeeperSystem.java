package dev.incumbent.lab.bench.peers;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * ZooKeeper, through Curator's LeaderLatch.
 *
 * @param sessionMillis how long an unresponsive candidate keeps the election, unless the servers
 *     limit it
 * @param serverSettings lines of the servers' configuration
 */
record ZooKeeperSystem(
    Path jar,
    String name,
    int sessionMillis,
    List<String> serverSettings,
    List<String> serverJvmOptions)
    implements ComparedSystem {
  private static final String MAIN_CLASS_PREFIX = "dev.incumbent.lab.peers.ZooKeeper";

  /** Servers with the default tick limit a session to 40 s. */
  @Override
  public long failoverMillis() {
    return Math.min(sessionMillis, 40_000);
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put(
        "servers",
        BenchProcesses.SERVERS
            + " JVMs, "
            + String.join(" ", serverJvmOptions)
            + ", "
            + String.join(" ", serverSettings));
    settings.put(
        "candidates",
        BenchProcesses.CANDIDATES
            + " JVMs, "
            + String.join(" ", BenchProcesses.CANDIDATE_JVM_OPTIONS)
            + ", Curator's LeaderLatch");
    settings.put("session", sessionMillis + " ms asked for");
    settings.put("fence", "none");
    return settings;
  }

  @Override
  public Deployment open(Path directory) throws InterruptedException {
    return open(directory, false);
  }

  private Deployment open(Path directory, boolean atLeader) throws InterruptedException {
    return PeerDeployment.open(
        directory,
        atLeader,
        children -> servers(children, directory),
        new PeerDeployment.Program(jar, MAIN_CLASS_PREFIX, Integer.toString(sessionMillis)));
  }

  @Override
  public Deployment openAtLeader(Path directory) throws InterruptedException {
    return open(directory, true);
  }

  @Override
  public PeerServers servers(ChildProcesses children, Path directory) {
    return new ZooKeeperServers(children, directory, jar, serverSettings, serverJvmOptions);
  }
}
