package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryFile;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.CoordinatorEventRecorder;
import dev.incumbent.lab.NodeViews;
import dev.incumbent.lab.RepeatedRequest;
import dev.incumbent.lab.bench.candidate.BenchCandidate;
import dev.incumbent.lab.bench.candidate.PauseReporter;
import dev.incumbent.lab.bench.candidate.PausedLeaderWrite;
import dev.incumbent.lab.bench.checks.BenchmarkCheck;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.checks.CoordinatorRecorder;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Processes of ours; everything that they do, and that is done to them, is recorded and judged.
 *
 * <p>Which processes the servers and the candidates are, is for those to say that extend this.
 */
abstract class JudgedDeployment implements Deployment {
  /** A JVM that is started on a busy machine takes most of it. */
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final List<String> EVERYBODY = List.of("*");

  private final Candidates candidates = new Candidates();
  private final WorkerProcesses workers = new WorkerProcesses(this::startWorker);
  private final Path historyFile;
  private final HistoryFile history;
  private final ChildProcesses children;
  private final String uri;
  private final Coordinator coordinator;
  private final NodeViews views;
  private Optional<NodeWatch> nodeWatch = Optional.empty();
  private int watches;
  private long disturbedFromNanos;
  private long pausedByNanos;

  /** Nothing is started yet; {@code addresses} are where the nodes will listen. */
  JudgedDeployment(Path directory, ChildProcesses children, List<String> addresses) {
    this(directory, children, addresses, "incumbent://" + String.join(",", addresses));
  }

  /** The same, for clients that connect with {@code uri}. */
  JudgedDeployment(Path directory, ChildProcesses children, List<String> addresses, String uri) {
    this.historyFile = directory.resolve("history.jsonl");
    this.history = new HistoryFile(historyFile);
    this.children = children;
    this.uri = uri;
    this.coordinator = Coordinators.connect(uri, ClientConfig.of("bench"));
    this.views = new NodeViews(addresses, coordinator);
  }

  /** Starts the servers, where they are processes of their own, and returns when they serve. */
  abstract void startServers() throws InterruptedException;

  /** Starts the candidate of that name. */
  abstract ChildProcess startCandidate(int seat, String name, CandidateProcess candidate);

  /** Starts everything, and returns when somebody leads. */
  final void start() throws InterruptedException {
    startServers();
    coordinator
        .elections()
        .observe(List.of(BenchCandidate.ELECTION), CoordinatorEventRecorder.to(history));
    for (int seat = 0; seat < OurSystem.CANDIDATES; seat++) {
      candidates.add(startCandidate(seat, 1));
    }
    var unused = candidates.awaitLeader(0);
    nodeWatch = Optional.of(new NodeWatch(uri, history));
  }

  private CandidateProcess startCandidate(int seat, int incarnation) {
    String name = name(seat);
    CandidateProcess candidate = new CandidateProcess(name + "." + incarnation);
    candidate.started(startCandidate(seat, name, candidate));
    return candidate;
  }

  private ChildProcess startWorker(WorkerProgram program, String name, Consumer<String> lines) {
    return children.java(name, OurSystem.WORKER_VM, List.of(program.ours(), uri, name), lines);
  }

  static String name(int seat) {
    return "c" + (seat + 1);
  }

  final Coordinator coordinator() {
    return coordinator;
  }

  final ChildProcesses children() {
    return children;
  }

  @Override
  public final Candidates electorate() {
    return candidates;
  }

  @Override
  public final String endpoints() {
    return uri;
  }

  @Override
  public final WorkerProcesses workers() {
    return workers;
  }

  @Override
  public final Optional<CoordinatorRecorder> watch(List<ElectionName> elections) {
    watches++;
    Path file = historyFile.resolveSibling("watch-" + watches + ".jsonl");
    return Optional.of(
        new CoordinatorRecorder(file, historyFile, coordinator.elections(), elections));
  }

  @Override
  public final void handOver(Candidates.Leader leader) throws InterruptedException {
    String election = BenchCandidate.ELECTION.value();
    history.add(new HistoryEvent.HandoverAsked(election, System.nanoTime()));
    CandidateName next = new CandidateName(name((leader.seat() + 1) % candidates.seats()));
    var unused =
        RepeatedRequest.await(
            () -> coordinator.elections().requestHandover(BenchCandidate.ELECTION, next));
  }

  @Override
  public final long kill(Candidates.Leader leader) throws InterruptedException {
    return killSeat(leader.seat()).beforeNanos();
  }

  /** Kills the process that has that seat. */
  final ServerCrash killSeat(int seat) throws InterruptedException {
    CandidateProcess victim = candidates.seated().get(seat);
    ServerCrash crash = crash(seat, victim.process(), victim.child());
    candidates.killed(victim, crash.beforeNanos());
    disturbedFromNanos = crash.beforeNanos();
    return crash;
  }

  /** Kills a process, and records it by that name. */
  final ServerCrash crash(int number, String process, ChildProcess victim)
      throws InterruptedException {
    long before = victim.crash();
    long after = System.nanoTime();
    boolean ended = victim.awaitEnd(PATIENCE);
    history.add(new HistoryEvent.Killed(process, before));
    String evidence = ended ? "process " + victim.pid() + " ended" : "";
    history.add(new HistoryEvent.Fault("kill", process, evidence));
    return new ServerCrash(number, before, after);
  }

  @Override
  public final void revive(int seat) {
    killSeen(seat);
    startAgain(seat);
  }

  /** Whatever the last kill of that seat's process has led to was observed by now. */
  final void killSeen(int seat) {
    history.add(
        new HistoryEvent.Disturbed(
            "kill", List.of(name(seat)), disturbedFromNanos, System.nanoTime()));
  }

  final void startAgain(int seat) {
    candidates.replace(seat, startCandidate(seat, candidates.incarnations(seat) + 1));
  }

  /** Something was done to everybody since then. */
  final void disturbed(String what, long fromNanos) {
    history.add(new HistoryEvent.Disturbed(what, EVERYBODY, fromNanos, System.nanoTime()));
  }

  /** A node is to be killed: what is done to it on purpose is no silence of it. */
  final void unwatchNodes() {
    nodeWatch.ifPresent(NodeWatch::pause);
  }

  /** Waits until that node has caught up; from now on its silences are its own again. */
  final void awaitCaughtUp(int node) throws InterruptedException {
    if (!views.awaitCaughtUp(node, PATIENCE)) {
      throw new IllegalStateException("node " + (node + 1) + " did not catch up");
    }
    nodeWatch.ifPresent(NodeWatch::resume);
  }

  @Override
  public final long pause(Candidates.Leader leader) {
    disturbedFromNanos = System.nanoTime();
    leader.candidate().child().signal("STOP");
    pausedByNanos = System.nanoTime();
    candidates.paused(leader, disturbedFromNanos);
    return disturbedFromNanos;
  }

  @Override
  public final long resume(Candidates.Leader leader) throws InterruptedException {
    long resumed = System.nanoTime();
    leader.candidate().child().signal("CONT");
    long from = disturbedFromNanos;
    history.add(
        new HistoryEvent.Disturbed("pause", List.of(name(leader.seat())), from, System.nanoTime()));
    String evidence =
        leader
            .candidate()
            .await(line -> PauseReporter.covers(line, pausedByNanos, resumed), PATIENCE)
            .map(line -> "it says that it stood still: " + line.rest())
            .orElse("");
    history.add(new HistoryEvent.Fault("pause", leader.candidate().process(), evidence));
    return resumed;
  }

  @Override
  public final int awaitLeadingServer() throws InterruptedException {
    return views.awaitReadyLeader();
  }

  @Override
  public final List<String> endAndJudge() throws InterruptedException {
    List<String> violations = new ArrayList<>(workers.end());
    nodeWatch.ifPresent(NodeWatch::close);
    long from = System.nanoTime();
    List<CandidateProcess> living = candidates.seated();
    living.forEach(c -> c.child().expectEnd());
    living.forEach(c -> c.child().say("end"));
    for (CandidateProcess candidate : living) {
      if (candidate.await(CandidateProcess.word("finished"), PATIENCE).isEmpty()) {
        history.add(new HistoryEvent.Fault("end", candidate.process(), ""));
      }
    }
    // What it leads to may be seen later, and nothing else happens after it.
    history.add(new HistoryEvent.Disturbed("end", EVERYBODY, from, Long.MAX_VALUE));
    readStorage();
    violations.addAll(BenchmarkCheck.of(candidates, historyFile, BenchCandidate.ELECTION));
    return violations;
  }

  /** What the last late write left, if any took effect. */
  private void readStorage() throws InterruptedException {
    Optional<FencedStore.Stored> stored =
        RepeatedRequest.await(
                () -> coordinator.store().get(PausedLeaderWrite.KEY, Freshness.LINEARIZABLE))
            .value();
    stored.ifPresent(
        s ->
            history.add(
                new HistoryEvent.Committed(
                    PausedLeaderWrite.STORAGE,
                    s.election().value(),
                    s.version(),
                    s.token().value(),
                    s.value().toUtf8())));
  }

  @Override
  public final void close() {
    nodeWatch.ifPresent(NodeWatch::close);
    coordinator.close();
    children.close();
    history.close();
  }
}
