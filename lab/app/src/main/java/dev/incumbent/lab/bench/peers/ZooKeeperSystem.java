package dev.incumbent.lab.bench.peers;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.OurSystem;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * ZooKeeper, through Curator's LeaderLatch.
 *
 * @param sessionMillis how long a silent candidate keeps the election, unless the servers allow
 *     less
 * @param serverSettings lines of the servers' configuration
 * @param serverVm the options of the servers' JVMs
 */
record ZooKeeperSystem(
    Path jar, String name, int sessionMillis, List<String> serverSettings, List<String> serverVm)
    implements ComparedSystem {
  private static final String FAMILY = "dev.incumbent.lab.peers.ZooKeeper";

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put(
        "servers",
        OurSystem.SERVERS
            + " JVMs, "
            + String.join(" ", serverVm)
            + ", "
            + String.join(" ", serverSettings));
    settings.put(
        "candidates",
        OurSystem.CANDIDATES
            + " JVMs, "
            + String.join(" ", OurSystem.CANDIDATE_VM)
            + ", Curator's LeaderLatch");
    settings.put("session", sessionMillis + " ms asked for");
    settings.put("fence", "none");
    return settings;
  }

  @Override
  public Deployment open(Path directory) throws InterruptedException {
    return PeerDeployment.open(
        directory,
        children -> servers(children, directory),
        new PeerDeployment.Program(jar, FAMILY, Integer.toString(sessionMillis)));
  }

  @Override
  public PeerServers servers(ChildProcesses children, Path directory) {
    return new ZooKeeperServers(children, directory, jar, serverSettings, serverVm);
  }
}
