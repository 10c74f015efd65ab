package dev.incumbent.lab.bench.peers;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.checks.LeadershipRecord;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.OurSystem;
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
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /**
   * The programs of a peer.
   *
   * @param jar all that is on its class path
   * @param family the beginning of its programs' names: what follows is what each does
   * @param lease the argument that says how long a silent candidate is waited for
   */
  record Program(Path jar, String family, String lease) {}

  private final Candidates candidates = new Candidates();
  private final ChildProcesses children;
  private final PeerServers servers;
  private final Program program;
  private final WorkerProcesses workers = new WorkerProcesses(this::startWorker);

  private PeerDeployment(ChildProcesses children, PeerServers servers, Program program) {
    this.children = children;
    this.servers = servers;
    this.program = program;
  }

  /** Starts the servers, and candidates when they serve. */
  static Deployment open(
      Path directory, Function<ChildProcesses, PeerServers> servers, Program program)
      throws InterruptedException {
    ChildProcesses children = new ChildProcesses(directory);
    PeerDeployment deployment = new PeerDeployment(children, servers.apply(children), program);
    try {
      deployment.start();
      return deployment;
    } catch (InterruptedException | RuntimeException e) {
      deployment.close();
      throw e;
    }
  }

  private void start() throws InterruptedException {
    servers.start();
    for (int seat = 0; seat < OurSystem.CANDIDATES; seat++) {
      candidates.add(startCandidate(seat, 1));
    }
    var unused = candidates.awaitLeader(0);
  }

  private CandidateProcess startCandidate(int seat, int incarnation) {
    String name = "c" + (seat + 1);
    CandidateProcess candidate = new CandidateProcess(name + "." + incarnation);
    List<String> call = call("Candidate", name);
    candidate.started(
        children.javaOn(program.jar(), name, OurSystem.CANDIDATE_VM, call, candidate::said));
    return candidate;
  }

  private ChildProcess startWorker(WorkerProgram role, String name, Consumer<String> lines) {
    List<String> call = call(role.peers(), name);
    return children.javaOn(program.jar(), name, OurSystem.WORKER_VM, call, lines);
  }

  private List<String> call(String does, String name) {
    return List.of(program.family() + does, servers.endpoints(), name, program.lease());
  }

  @Override
  public Candidates electorate() {
    return candidates;
  }

  @Override
  public String endpoints() {
    return servers.endpoints();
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
    ServerCrash crash = crash(leader.seat(), leader.candidate().child());
    candidates.killed(leader.candidate(), crash.beforeNanos());
    return crash.beforeNanos();
  }

  private static ServerCrash crash(int number, ChildProcess victim) throws InterruptedException {
    long before = victim.crash();
    long after = System.nanoTime();
    if (!victim.awaitEnd(PATIENCE)) {
      throw new IllegalStateException(victim.name() + " survived kill -9");
    }
    return new ServerCrash(number, before, after);
  }

  @Override
  public void revive(int seat) {
    candidates.replace(seat, startCandidate(seat, candidates.incarnations(seat) + 1));
  }

  @Override
  public long restartNanos(int server) throws InterruptedException {
    return servers.restartNanos(server);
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

  /** Those that wait end first: nobody is elected while it ends. */
  @Override
  public List<String> endAndJudge() throws InterruptedException {
    CandidateProcess leader = candidates.awaitLeader(0).candidate();
    List<CandidateProcess> waiting =
        candidates.seated().stream().filter(candidate -> candidate != leader).toList();
    List<String> violations = new ArrayList<>(workers.end());
    for (CandidateProcess candidate : waiting) {
      end(candidate, violations);
    }
    end(leader, violations);
    violations.addAll(LeadershipRecord.violations(candidates.spells()));
    return violations;
  }

  private static void end(CandidateProcess candidate, List<String> violations)
      throws InterruptedException {
    candidate.child().expectEnd();
    candidate.child().say("end");
    if (!candidate.child().awaitEnd(PATIENCE)) {
      violations.add(candidate.process() + " did not end");
    }
  }

  @Override
  public void close() {
    children.close();
  }
}
