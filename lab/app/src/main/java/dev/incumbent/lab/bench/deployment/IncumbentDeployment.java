package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Revocation;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.candidate.BenchCandidate;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The built-in cluster's servers, and candidates that connect to them. */
public final class IncumbentDeployment extends RecordingDeployment {
  private final IncumbentServers servers;
  private final CandidateSetup setup;
  private List<String> extraArguments = List.of();

  private record CandidateSetup(
      List<String> jvmOptions, Revocation revocation, Dependency dependency) {}

  /** A service that the candidates need in addition to the coordinator. */
  public interface Dependency {
    /**
     * Starts the service after the servers are ready, and returns the candidates' additional
     * arguments.
     */
    List<String> start(ChildProcesses children, Coordinator coordinator)
        throws InterruptedException;
  }

  private IncumbentDeployment(
      Path directory, ChildProcesses children, IncumbentServers servers, CandidateSetup setup) {
    super(directory, children, servers.addresses(), servers.endpoints());
    this.servers = servers;
    this.setup = setup;
  }

  static IncumbentDeployment open(
      Path directory, List<String> candidateJvmOptions, Revocation revocation)
      throws InterruptedException {
    return open(
        directory,
        BenchProcesses.serverJvmOptions(BenchProcesses.SERVER_JVM_OPTIONS),
        candidateJvmOptions,
        revocation,
        (_, _) -> List.of());
  }

  public static IncumbentDeployment open(
      Path directory,
      List<String> serverJvmOptions,
      List<String> candidateJvmOptions,
      Revocation revocation,
      Dependency dependency)
      throws InterruptedException {
    ChildProcesses children = new ChildProcesses(directory);
    IncumbentServers servers = new IncumbentServers(children, directory, serverJvmOptions);
    return open(
        directory,
        children,
        servers,
        new CandidateSetup(candidateJvmOptions, revocation, dependency));
  }

  /** These servers, with default fenced candidates. */
  static IncumbentDeployment open(Path directory, ChildProcesses children, IncumbentServers servers)
      throws InterruptedException {
    return open(
        directory,
        children,
        servers,
        new CandidateSetup(
            BenchProcesses.CANDIDATE_JVM_OPTIONS, Revocation.ON_SUSPICION, (_, _) -> List.of()));
  }

  private static IncumbentDeployment open(
      Path directory, ChildProcesses children, IncumbentServers servers, CandidateSetup setup)
      throws InterruptedException {
    IncumbentDeployment deployment = new IncumbentDeployment(directory, children, servers, setup);
    try {
      deployment.start();
      return deployment;
    } catch (InterruptedException | RuntimeException e) {
      deployment.close();
      throw e;
    }
  }

  @Override
  void startServers() throws InterruptedException {
    servers.start();
    extraArguments = setup.dependency().start(children(), coordinator());
  }

  @Override
  ChildProcess startCandidate(int slot, String name, CandidateProcess candidate) {
    List<String> mainAndArgs = new ArrayList<>();
    mainAndArgs.addAll(
        List.of(BenchCandidate.class.getName(), endpoints(), name, setup.revocation().name()));
    mainAndArgs.addAll(extraArguments);
    return children().java(name, setup.jvmOptions(), mainAndArgs, candidate::addLine);
  }

  @Override
  public ChildProcess server(int server) {
    return servers.process(server);
  }

  @Override
  public ServerCrash crashServer(int server) throws InterruptedException {
    pauseNodeMonitor();
    return crash(server, "node-" + (server + 1), servers.process(server));
  }

  @Override
  public void restartServer(int server) throws InterruptedException {
    servers.restart(server);
    awaitCaughtUp(server);
  }

  @Override
  public long timeRestartNanos(int server) throws InterruptedException {
    pauseNodeMonitor();
    long from = System.nanoTime();
    long took = servers.timeRestartNanos(server);
    recordDisturbance("restart", from);
    awaitCaughtUp(server);
    return took;
  }
}
