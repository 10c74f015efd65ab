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
import dev.incumbent.lab.RetriedRequest;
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
 * A deployment of Incumbent that records every event and injected fault, and checks that history at
 * the end. Subclasses define the server and candidate processes.
 */
abstract class RecordingDeployment implements Deployment {
  /** Starting a JVM on a busy machine can take most of this. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final List<String> ALL_CANDIDATES = List.of("*");

  private final Candidates candidates = new Candidates();
  private final WorkerProcesses workers = new WorkerProcesses(this::startWorker);
  private final Path historyFile;
  private final HistoryFile history;
  private final ChildProcesses children;
  private final String uri;
  private final Coordinator coordinator;
  private final NodeViews views;
  private Optional<NodeMonitor> nodeMonitor = Optional.empty();
  private int recorderCount;
  private long disturbedFromNanos;
  private long pausedByNanos;

  /** Starts no process yet. The nodes will listen on {@code addresses}. */
  RecordingDeployment(Path directory, ChildProcesses children, List<String> addresses) {
    this(directory, children, addresses, "incumbent://" + String.join(",", addresses));
  }

  /** For clients that need a specific {@code uri}, such as one with credentials. */
  RecordingDeployment(Path directory, ChildProcesses children, List<String> addresses, String uri) {
    this.historyFile = directory.resolve("history.jsonl");
    this.history = new HistoryFile(historyFile);
    this.children = children;
    this.uri = uri;
    this.coordinator = Coordinators.connect(uri, ClientConfig.of("bench"));
    this.views = new NodeViews(addresses, coordinator);
  }

  /** Starts the servers, if they are separate processes, and returns when they are ready. */
  abstract void startServers() throws InterruptedException;

  abstract ChildProcess startCandidate(int slot, String name, CandidateProcess candidate);

  /** Starts all processes, and returns when a candidate leads. */
  final void start() throws InterruptedException {
    startServers();
    // Before the first grant, which a stall of the new nodes can outlast.
    nodeMonitor = Optional.of(new NodeMonitor(uri, history));
    coordinator
        .elections()
        .observe(List.of(BenchCandidate.ELECTION), CoordinatorEventRecorder.to(history));
    for (int slot = 0; slot < BenchProcesses.CANDIDATES; slot++) {
      candidates.add(startCandidate(slot, 1));
    }
    var _ = candidates.awaitLeader(0);
  }

  private CandidateProcess startCandidate(int slot, int incarnation) {
    String name = name(slot);
    CandidateProcess candidate = new CandidateProcess(name + "." + incarnation);
    candidate.started(startCandidate(slot, name, candidate));
    return candidate;
  }

  private ChildProcess startWorker(WorkerProgram program, String name, Consumer<String> lines) {
    return children.java(
        name, BenchProcesses.WORKER_JVM_OPTIONS, List.of(program.mainClass(), uri, name), lines);
  }

  static String name(int slot) {
    return "c" + (slot + 1);
  }

  final Coordinator coordinator() {
    return coordinator;
  }

  final ChildProcesses children() {
    return children;
  }

  @Override
  public final Candidates candidates() {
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
    recorderCount++;
    Path file = historyFile.resolveSibling("watch-" + recorderCount + ".jsonl");
    return Optional.of(
        new CoordinatorRecorder(file, historyFile, coordinator.elections(), elections));
  }

  @Override
  public final void handOver(Candidates.Leader leader) throws InterruptedException {
    String election = BenchCandidate.ELECTION.value();
    history.add(new HistoryEvent.HandoverAsked(election, System.nanoTime()));
    CandidateName next = new CandidateName(name((leader.slot() + 1) % candidates.slots()));
    var _ =
        RetriedRequest.await(
            () -> coordinator.elections().requestHandover(BenchCandidate.ELECTION, next));
  }

  @Override
  public final long kill(Candidates.Leader leader) throws InterruptedException {
    return killSlot(leader.slot()).beforeNanos();
  }

  final ServerCrash killSlot(int slot) throws InterruptedException {
    CandidateProcess victim = candidates.active().get(slot);
    ServerCrash crash = crash(slot, victim.process(), victim.child());
    candidates.killed(victim, crash.beforeNanos());
    disturbedFromNanos = crash.beforeNanos();
    return crash;
  }

  /** Kills a process, and records the kill under that name. */
  final ServerCrash crash(int number, String process, ChildProcess victim)
      throws InterruptedException {
    long before = victim.crash();
    long after = System.nanoTime();
    boolean exited = victim.awaitEnd(TIMEOUT);
    history.add(new HistoryEvent.Killed(process, before));
    String evidence = exited ? "process " + victim.pid() + " ended" : "";
    history.add(new HistoryEvent.Fault("kill", process, evidence));
    return new ServerCrash(number, before, after);
  }

  @Override
  public final void replaceCandidate(int slot) {
    recordKillWindow(slot);
    restart(slot);
  }

  /**
   * Records the window from the slot's last kill until now, by which all of its effects have been
   * observed.
   */
  final void recordKillWindow(int slot) {
    history.add(
        new HistoryEvent.Disturbed(
            "kill", List.of(name(slot)), disturbedFromNanos, System.nanoTime()));
  }

  final void restart(int slot) {
    candidates.replace(slot, startCandidate(slot, candidates.incarnations(slot) + 1));
  }

  /** Records a disturbance of all candidates, from {@code fromNanos} until now. */
  final void recordDisturbance(String what, long fromNanos) {
    history.add(new HistoryEvent.Disturbed(what, ALL_CANDIDATES, fromNanos, System.nanoTime()));
  }

  /**
   * Call this before a node is killed, so that the injected fault is not recorded as a pause of the
   * node.
   */
  final void pauseNodeMonitor() {
    nodeMonitor.ifPresent(NodeMonitor::pause);
  }

  /** Waits until that node has caught up, and resumes recording the nodes' pauses. */
  final void awaitCaughtUp(int node) throws InterruptedException {
    if (!views.awaitCaughtUp(node, TIMEOUT)) {
      throw new IllegalStateException("node " + (node + 1) + " did not catch up");
    }
    nodeMonitor.ifPresent(NodeMonitor::resume);
  }

  @Override
  public final void beforeServerFault() {
    pauseNodeMonitor();
  }

  @Override
  public final void afterServerFault(int server) throws InterruptedException {
    awaitCaughtUp(server);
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
        new HistoryEvent.Disturbed("pause", List.of(name(leader.slot())), from, System.nanoTime()));
    String evidence =
        leader
            .candidate()
            .await(line -> PauseReporter.covers(line, pausedByNanos, resumed), TIMEOUT)
            .map(line -> "it says that it stood still: " + line.arguments())
            .orElse("");
    history.add(new HistoryEvent.Fault("pause", leader.candidate().process(), evidence));
    return resumed;
  }

  @Override
  public final int awaitLeadingServer() throws InterruptedException {
    return views.awaitReadyLeader();
  }

  @Override
  public final List<String> stopAndCheck() throws InterruptedException {
    List<String> violations = new ArrayList<>(workers.stop());
    nodeMonitor.ifPresent(NodeMonitor::close);
    long from = System.nanoTime();
    List<CandidateProcess> alive = candidates.active();
    alive.forEach(c -> c.child().expectEnd());
    alive.forEach(c -> c.child().say("end"));
    for (CandidateProcess candidate : alive) {
      if (candidate.await(CandidateProcess.event("finished"), TIMEOUT).isEmpty()) {
        history.add(new HistoryEvent.Fault("end", candidate.process(), ""));
      }
    }
    // The window stays open: its effects may be observed later, and nothing else follows it.
    history.add(new HistoryEvent.Disturbed("end", ALL_CANDIDATES, from, Long.MAX_VALUE));
    recordStoredValue();
    violations.addAll(BenchmarkCheck.of(candidates, historyFile, BenchCandidate.ELECTION));
    return violations;
  }

  /** Records the value of the last write by a paused leader, if any was accepted. */
  private void recordStoredValue() throws InterruptedException {
    Optional<FencedStore.Stored> stored =
        RetriedRequest.await(
                () -> coordinator.store().get(PausedLeaderWrite.KEY, Freshness.LINEARIZABLE))
            .value();
    stored.ifPresent(s ->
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
    nodeMonitor.ifPresent(NodeMonitor::close);
    coordinator.close();
    children.close();
    history.close();
  }
}
