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
 * etcd with its own election, through jetcd.
 *
 * @param leaseSeconds how long a silent candidate keeps the election
 * @param serverOptions in place of the servers' defaults
 */
public record EtcdSystem(Path jar, String name, int leaseSeconds, List<String> serverOptions)
    implements ComparedSystem {
  private static final String FAMILY = "dev.incumbent.lab.peers.Etcd";

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    String options = serverOptions.isEmpty() ? "its defaults" : String.join(" ", serverOptions);
    settings.put("servers", OurSystem.SERVERS + " processes of this machine's etcd, " + options);
    settings.put(
        "candidates",
        OurSystem.CANDIDATES + " JVMs, " + String.join(" ", OurSystem.CANDIDATE_VM) + ", jetcd");
    settings.put("session", "lease of " + leaseSeconds + " s, kept alive");
    settings.put("fence", "none");
    return settings;
  }

  @Override
  public Deployment open(Path directory) throws InterruptedException {
    return PeerDeployment.open(
        directory,
        children -> servers(children, directory),
        new PeerDeployment.Program(jar, FAMILY, Integer.toString(leaseSeconds)));
  }

  @Override
  public PeerServers servers(ChildProcesses children, Path directory) {
    return new EtcdServers(children, directory, serverOptions);
  }
}
