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

/** Our own servers, and candidates that are their clients. */
public final class OurDeployment extends JudgedDeployment {
  private final OurServers servers;
  private final CandidateSetup candidates;
  private List<String> told = List.of();

  private record CandidateSetup(List<String> vm, Revocation revocation, Beside beside) {}

  /** What candidates need beside the coordinator. */
  public interface Beside {
    /** Starts it, once the servers serve; returns what candidates are told of it. */
    List<String> start(ChildProcesses children, Coordinator coordinator)
        throws InterruptedException;
  }

  private OurDeployment(
      Path directory, ChildProcesses children, OurServers servers, CandidateSetup candidates) {
    super(directory, children, servers.addresses(), servers.endpoints());
    this.servers = servers;
    this.candidates = candidates;
  }

  static OurDeployment open(Path directory, List<String> candidateVm, Revocation revocation)
      throws InterruptedException {
    return open(
        directory,
        OurSystem.serverVm(OurSystem.SERVER_VM),
        candidateVm,
        revocation,
        (children, coordinator) -> List.of());
  }

  public static OurDeployment open(
      Path directory,
      List<String> serverVm,
      List<String> candidateVm,
      Revocation revocation,
      Beside beside)
      throws InterruptedException {
    ChildProcesses children = new ChildProcesses(directory);
    OurServers servers = new OurServers(children, directory, serverVm);
    return open(directory, children, servers, new CandidateSetup(candidateVm, revocation, beside));
  }

  /** Default servers and fenced candidates, with mutual TLS between all of them. */
  static OurDeployment openWithTls(Path directory) throws InterruptedException {
    ChildProcesses children = new ChildProcesses(directory);
    OurServers servers =
        new OurServers(children, directory, OurSystem.serverVm(OurSystem.SERVER_VM));
    servers.requireTls(directory);
    return open(
        directory,
        children,
        servers,
        new CandidateSetup(
            OurSystem.CANDIDATE_VM,
            Revocation.ON_SUSPICION,
            (processes, coordinator) -> List.of()));
  }

  private static OurDeployment open(
      Path directory, ChildProcesses children, OurServers servers, CandidateSetup candidates)
      throws InterruptedException {
    OurDeployment deployment = new OurDeployment(directory, children, servers, candidates);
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
    told = candidates.beside().start(children(), coordinator());
  }

  @Override
  ChildProcess startCandidate(int seat, String name, CandidateProcess candidate) {
    List<String> call = new ArrayList<>();
    call.addAll(
        List.of(BenchCandidate.class.getName(), endpoints(), name, candidates.revocation().name()));
    call.addAll(told);
    return children().java(name, candidates.vm(), call, candidate::said);
  }

  @Override
  public ChildProcess server(int server) {
    return servers.process(server);
  }

  @Override
  public ServerCrash crashServer(int server) throws InterruptedException {
    unwatchNodes();
    return crash(server, "node-" + (server + 1), servers.process(server));
  }

  @Override
  public void restartServer(int server) throws InterruptedException {
    servers.startAgain(server);
    awaitCaughtUp(server);
  }

  @Override
  public long restartNanos(int server) throws InterruptedException {
    unwatchNodes();
    long from = System.nanoTime();
    long took = servers.restartNanos(server);
    disturbed("restart", from);
    awaitCaughtUp(server);
    return took;
  }
}
