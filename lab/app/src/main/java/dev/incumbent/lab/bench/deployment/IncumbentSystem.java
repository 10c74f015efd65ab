package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.Revocation;
import dev.incumbent.lease.LeaseTimings;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Three {@code server} processes and three fenced candidates. Only the revocation policy is set.
 *
 * @param revocation how an unresponsive candidate loses the election
 * @param jvmOptions the servers' JVM options, without those that the launcher adds on this machine
 */
public record IncumbentSystem(Revocation revocation, List<String> jvmOptions)
    implements ComparedSystem {
  static final String FENCE = "the coordinator's own storage, claimed before elected is said";

  /** Asks for fast failover, which on the built-in cluster is {@code ON_SUSPICION}. */
  public IncumbentSystem() {
    this(Revocation.ON_SUSPICION);
  }

  public IncumbentSystem(Revocation revocation) {
    this(revocation, BenchProcesses.SERVER_JVM_OPTIONS);
  }

  @Override
  public String name() {
    return "incumbent";
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put(
        "servers",
        BenchProcesses.SERVERS
            + " JVMs, "
            + String.join(" ", BenchProcesses.serverJvmOptions(jvmOptions)));
    settings.put(
        "candidates",
        BenchProcesses.CANDIDATES
            + " JVMs, "
            + String.join(" ", BenchProcesses.CANDIDATE_JVM_OPTIONS));
    settings.put("session", session(revocation));
    settings.put("fence", FENCE);
    return settings;
  }

  /** Describes a default session for the report. */
  public static String session(Revocation revocation) {
    return "time to live "
        + LeaseTimings.defaults().ttl().toMillis()
        + " ms (default), "
        + revocation;
  }

  @Override
  public Deployment open(Path directory) throws InterruptedException {
    return IncumbentDeployment.open(
        directory,
        BenchProcesses.serverJvmOptions(jvmOptions),
        BenchProcesses.CANDIDATE_JVM_OPTIONS,
        revocation,
        (_, _) -> List.of());
  }

  @Override
  public SystemServers servers(ChildProcesses children, Path directory) {
    return new IncumbentServers(children, directory, BenchProcesses.serverJvmOptions(jvmOptions));
  }
}
