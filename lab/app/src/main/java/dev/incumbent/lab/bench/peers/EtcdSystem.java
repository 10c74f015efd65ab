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
 * etcd with its own election API, through jetcd.
 *
 * @param leaseSeconds how long an unresponsive candidate keeps the election
 * @param serverOptions the options that override the servers' defaults
 */
public record EtcdSystem(Path jar, String name, int leaseSeconds, List<String> serverOptions)
    implements ComparedSystem {
  private static final String MAIN_CLASS_PREFIX = "dev.incumbent.lab.peers.Etcd";

  @Override
  public long failoverMillis() {
    return leaseSeconds * 1_000L;
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    String options = serverOptions.isEmpty() ? "its defaults" : String.join(" ", serverOptions);
    settings.put(
        "servers", BenchProcesses.SERVERS + " processes of this machine's etcd, " + options);
    settings.put(
        "candidates",
        BenchProcesses.CANDIDATES
            + " JVMs, "
            + String.join(" ", BenchProcesses.CANDIDATE_JVM_OPTIONS)
            + ", jetcd");
    settings.put("session", "lease of " + leaseSeconds + " s, kept alive");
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
        new PeerDeployment.Program(jar, MAIN_CLASS_PREFIX, Integer.toString(leaseSeconds)));
  }

  @Override
  public Deployment openAtLeader(Path directory) throws InterruptedException {
    return open(directory, true);
  }

  @Override
  public PeerServers servers(ChildProcesses children, Path directory) {
    return new EtcdServers(children, directory, serverOptions);
  }
}
