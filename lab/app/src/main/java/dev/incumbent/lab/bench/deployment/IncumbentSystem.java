package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.LocalCluster;
import dev.incumbent.election.Revocation;
import dev.incumbent.lease.LeaseTimings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Three {@code server} processes and three fenced candidates, at default settings.
 *
 * @param revocation how an unresponsive candidate loses the election
 * @param jvmOptions the servers' JVM options, without those that the launcher adds on this machine
 */
public record IncumbentSystem(Revocation revocation, List<String> jvmOptions)
    implements ComparedSystem {
  public static final int SERVERS = 3;
  public static final int CANDIDATES = 3;
  public static final List<String> SERVER_JVM_OPTIONS = List.of("-Xmx512m");

  /**
   * Nodes warm up their leader code only on an idle machine, which this one is once all have
   * started.
   */
  static final String QUIET = "-Dincumbent.quiet=true";

  /** From this number of processors, the launcher gives a server the optimizing compiler. */
  private static final int PROCESSORS_TO_OPTIMIZE = 3;

  static final String FENCE = "the coordinator's own storage, claimed before elected is said";
  public static final List<String> CANDIDATE_JVM_OPTIONS = List.of("-Xmx256m");

  /** For processes that hold thousands of elections or sessions. */
  public static final List<String> WORKER_JVM_OPTIONS = List.of("-Xmx1g");

  /** Uses the default revocation of fenced candidates. */
  public IncumbentSystem() {
    this(Revocation.ON_SUSPICION);
  }

  public IncumbentSystem(Revocation revocation) {
    this(revocation, SERVER_JVM_OPTIONS);
  }

  /** Adds the options with which the launcher starts a server on this machine. */
  public static List<String> serverJvmOptions(List<String> jvmOptions) {
    List<String> options = new ArrayList<>(jvmOptions);
    options.add(QUIET);
    options.addAll(launcherOptions());
    return options;
  }

  static List<String> launcherOptions() {
    return Runtime.getRuntime().availableProcessors() < PROCESSORS_TO_OPTIMIZE
        ? LocalCluster.FEW_PROCESSORS
        : List.of();
  }

  @Override
  public String name() {
    return "incumbent";
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put("servers", SERVERS + " JVMs, " + String.join(" ", serverJvmOptions(jvmOptions)));
    settings.put("candidates", CANDIDATES + " JVMs, " + String.join(" ", CANDIDATE_JVM_OPTIONS));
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
        serverJvmOptions(jvmOptions),
        CANDIDATE_JVM_OPTIONS,
        revocation,
        (children, coordinator) -> List.of());
  }

  @Override
  public SystemServers servers(ChildProcesses children, Path directory) {
    return new IncumbentServers(children, directory, serverJvmOptions(jvmOptions));
  }
}
