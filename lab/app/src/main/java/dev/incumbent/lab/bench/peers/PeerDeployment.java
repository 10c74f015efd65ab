package dev.incumbent.lab.bench.peers;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.checks.LeadershipRecord;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.ServerCrash;
import dev.incumbent.lab.bench.deployment.WorkerProcesses;
import dev.incumbent.lab.bench.deployment.WorkerProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** A peer's servers, and candidates that use its client. */
final class PeerDeployment implements Deployment {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * A peer's client programs.
   *
   * @param jar their whole class path
   * @param mainClassPrefix the start of their main classes' names; the suffix names the role
   * @param lease the argument that sets how long an unresponsive candidate keeps the election
   */
  record Program(Path jar, String mainClassPrefix, String lease) {}

  private final Candidates candidates = new Candidates();
  private final ChildProcesses children;
  private final PeerServers servers;
  private final Program program;
  private final WorkerProcesses workers = new WorkerProcesses(this::startWorker);
  private String endpoints = "";

  private PeerDeployment(ChildProcesses children, PeerServers servers, Program program) {
    this.children = children;
    this.servers = servers;
    this.program = program;
  }

  /** Starts the servers and, when they are ready, the candidates. */
  static Deployment open(
      Path directory,
      boolean atLeader,
      Function<ChildProcesses, PeerServers> servers,
      Program program)
      throws InterruptedException {
    ChildProcesses children = new ChildProcesses(directory);
    PeerDeployment deployment = new PeerDeployment(children, servers.apply(children), program);
    try {
      deployment.start(atLeader);
      return deployment;
    } catch (InterruptedException | RuntimeException e) {
      deployment.close();
      throw e;
    }
  }

  private void start(boolean atLeader) throws InterruptedException {
    servers.start();
    endpoints = atLeader ? servers.leaderEndpoints() : servers.endpoints();
    for (int slot = 0; slot < BenchProcesses.CANDIDATES; slot++) {
      candidates.add(startCandidate(slot, 1));
    }
    var _ = candidates.awaitLeader(0);
  }

  private CandidateProcess startCandidate(int slot, int incarnation) {
    String name = "c" + (slot + 1);
    CandidateProcess candidate = new CandidateProcess(name + "." + incarnation);
    List<String> mainAndArgs = mainAndArgs("Candidate", name);
    candidate.started(
        children.javaOn(
            program.jar(),
            name,
            BenchProcesses.CANDIDATE_JVM_OPTIONS,
            mainAndArgs,
            candidate::addLine));
    return candidate;
  }

  private ChildProcess startWorker(WorkerProgram role, String name, Consumer<String> lines) {
    List<String> mainAndArgs = mainAndArgs(role.peerSuffix(), name);
    return children.javaOn(
        program.jar(), name, BenchProcesses.WORKER_JVM_OPTIONS, mainAndArgs, lines);
  }

  private List<String> mainAndArgs(String suffix, String name) {
    return List.of(program.mainClassPrefix() + suffix, endpoints, name, program.lease());
  }

  @Override
  public Candidates candidates() {
    return candidates;
  }

  @Override
  public String endpoints() {
    return endpoints;
  }

  @Override
  public WorkerProcesses workers() {
    return workers;
  }

  @Override
  public ChildProcess server(int server) {
    return servers.process(server);
  }

  @Override
  public void handOver(Candidates.Leader leader) {
    leader.candidate().child().say("release");
  }

  @Override
  public long kill(Candidates.Leader leader) throws InterruptedException {
    ServerCrash crash = crash(leader.slot(), leader.candidate().child());
    candidates.killed(leader.candidate(), crash.beforeNanos());
    return crash.beforeNanos();
  }

  private static ServerCrash crash(int number, ChildProcess victim) throws InterruptedException {
    long before = victim.crash();
    long after = System.nanoTime();
    if (!victim.awaitEnd(TIMEOUT)) {
      throw new IllegalStateException(victim.name() + " survived kill -9");
    }
    return new ServerCrash(number, before, after);
  }

  @Override
  public void replaceCandidate(int slot) {
    candidates.replace(slot, startCandidate(slot, candidates.incarnations(slot) + 1));
  }

  @Override
  public long timeRestartNanos(int server) throws InterruptedException {
    return servers.timeRestartNanos(server);
  }

  @Override
  public long pause(Candidates.Leader leader) {
    long paused = System.nanoTime();
    leader.candidate().child().signal("STOP");
    candidates.paused(leader, paused);
    return paused;
  }

  @Override
  public long resume(Candidates.Leader leader) {
    long resumed = System.nanoTime();
    leader.candidate().child().signal("CONT");
    return resumed;
  }

  @Override
  public int awaitLeadingServer() throws InterruptedException {
    return servers.awaitLeader();
  }

  @Override
  public ServerCrash crashServer(int server) throws InterruptedException {
    return crash(server, servers.process(server));
  }

  @Override
  public void restartServer(int server) throws InterruptedException {
    servers.restart(server);
  }

  /** Stops the standbys first, so that none is elected during the shutdown. */
  @Override
  public List<String> stopAndCheck() throws InterruptedException {
    CandidateProcess leader = candidates.awaitLeader(0).candidate();
    List<CandidateProcess> waiting =
        candidates.active().stream().filter(candidate -> candidate != leader).toList();
    List<String> violations = new ArrayList<>(workers.stop());
    for (CandidateProcess candidate : waiting) {
      stop(candidate, violations);
    }
    stop(leader, violations);
    violations.addAll(LeadershipRecord.violations(candidates.leaderships()));
    return violations;
  }

  private static void stop(CandidateProcess candidate, List<String> violations)
      throws InterruptedException {
    candidate.child().expectEnd();
    candidate.child().say("end");
    if (!candidate.child().awaitEnd(TIMEOUT)) {
      violations.add(candidate.process() + " did not end");
    }
  }

  @Override
  public void close() {
    children.close();
  }
}
