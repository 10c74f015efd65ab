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
 * @param revocation how a silent candidate loses the election
 * @param vm the options of the servers' JVMs, but for what the launcher adds on this machine
 */
public record OurSystem(Revocation revocation, List<String> vm) implements ComparedSystem {
  public static final int SERVERS = 3;
  public static final int CANDIDATES = 3;
  public static final List<String> SERVER_VM = List.of("-Xmx512m");

  /** Nodes practise to lead on a quiet machine only, as this one is once all have started. */
  static final String QUIET = "-Dincumbent.quiet=true";

  /** From here on the launcher gives a server the optimizing compiler. */
  private static final int PROCESSORS_TO_OPTIMIZE = 3;

  static final String FENCE = "the coordinator's own storage, claimed before elected is said";
  public static final List<String> CANDIDATE_VM = List.of("-Xmx256m");

  /** Of processes that hold or renew thousands of things. */
  public static final List<String> WORKER_VM = List.of("-Xmx1g");

  /** As fenced candidates are unless they say otherwise. */
  public OurSystem() {
    this(Revocation.ON_SUSPICION);
  }

  public OurSystem(Revocation revocation) {
    this(revocation, SERVER_VM);
  }

  /** As the launcher starts a server on this machine. */
  public static List<String> serverVm(List<String> vm) {
    List<String> options = new ArrayList<>(vm);
    options.add(QUIET);
    if (Runtime.getRuntime().availableProcessors() < PROCESSORS_TO_OPTIMIZE) {
      options.addAll(LocalCluster.FEW_PROCESSORS);
    }
    return options;
  }

  @Override
  public String name() {
    return "incumbent";
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put("servers", SERVERS + " JVMs, " + String.join(" ", serverVm(vm)));
    settings.put("candidates", CANDIDATES + " JVMs, " + String.join(" ", CANDIDATE_VM));
    settings.put("session", session(revocation));
    settings.put("fence", FENCE);
    return settings;
  }

  /** What is said of a default session. */
  public static String session(Revocation revocation) {
    return "time to live "
        + LeaseTimings.defaults().ttl().toMillis()
        + " ms (default), "
        + revocation;
  }

  @Override
  public Deployment open(Path directory) throws InterruptedException {
    return OurDeployment.open(
        directory, serverVm(vm), CANDIDATE_VM, revocation, (children, coordinator) -> List.of());
  }

  @Override
  public SystemServers servers(ChildProcesses children, Path directory) {
    return new OurServers(children, directory, serverVm(vm));
  }
}
