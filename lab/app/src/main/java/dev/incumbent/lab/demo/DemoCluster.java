package dev.incumbent.lab.demo;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.LocalCluster;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryFile;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.CpuTime;
import dev.incumbent.hosts.Ports;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.CoordinatorEventRecorder;
import dev.incumbent.lab.NodeViews;
import dev.incumbent.lab.RetriedRequest;
import dev.incumbent.lab.harness.LedgerTable;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The demo's processes (three coordinator nodes, three candidates and a database), and the client
 * that observes them.
 *
 * <p>Not thread-safe.
 */
final class DemoCluster implements AutoCloseable {
  static final ElectionName ELECTION = new ElectionName("ledger");
  static final int CANDIDATES = 3;

  /** For waits that no rule bounds, and that can be long on a busy machine. */
  private static final Duration PROCESS_TIMEOUT = Duration.ofMinutes(3);

  private final ExternalKills externalKills = new ExternalKills();
  private final LivenessWatch liveness;
  private final ChildProcesses children;
  private final Path directory;
  private final Optional<DemoBugOption> seededBug;
  private final LocalCluster cluster;
  private final DemoDatabase database;
  private final TreeMap<Integer, CandidateProcess> candidates = new TreeMap<>();
  private final List<Path> histories = new ArrayList<>();
  private final HistoryFile history;
  private final Coordinator coordinator;
  private final NodeViews views;
  private final Outages outages = new Outages();

  /** A leader, as reported by its own process. */
  record Leader(int number, CandidateProcess candidate, long token, long electedNanos) {
    boolean isCurrent() {
      return candidate.child().isAlive()
          && candidate.find(CandidateProcess.event("stop", token)).isEmpty();
    }

    String electedAfter(long fromNanos) {
      return "c"
          + number
          + " leads with token "
          + token
          + " after "
          + (electedNanos - fromNanos) / 1_000_000
          + " ms";
    }

    @Override
    public String toString() {
      return "c" + number + " (token " + token + ")";
    }
  }

  DemoCluster(Path directory, Optional<DemoBugOption> seededBug, Narrator narrator) {
    this.directory = directory;
    this.seededBug = seededBug;
    this.children = new ChildProcesses(directory, externalKills::watch);
    this.liveness = new LivenessWatch(children, externalKills, narrator);
    seededBug.filter(b -> !b.onlyAfterRestart()).ifPresent(this::seed);
    List<Integer> ports = Ports.free(7);
    this.cluster =
        new LocalCluster(
            children, LocalCluster.VM_OPTIONS, ports.subList(0, 3), ports.subList(3, 6), directory);
    this.database = new DemoDatabase(children, LocalCluster.VM_OPTIONS, directory, ports.get(6));
    Path demoHistory = directory.resolve("history-demo.jsonl");
    histories.add(demoHistory);
    this.history = new HistoryFile(demoHistory);
    this.coordinator =
        Coordinators.connect(
            cluster.uri(),
            new ClientConfig(LeaseTimings.defaults(), "demo", Optional.of(Duration.ofSeconds(5))));
    this.views = new NodeViews(cluster.addresses(), coordinator);
  }

  /** Starts the coordinator and the database, and starts observing the election. */
  void open() throws InterruptedException, SQLException, PhaseFailedException {
    startServers();
    var _ = awaitReadyNode("L-2");
    String id = liveness.await("a node to report the cluster id", "L-2", views::findClusterId);
    database.ledger().create(new TokenSpace(id, ELECTION));
    coordinator.elections().observe(List.of(ELECTION), CoordinatorEventRecorder.to(history));
    for (int i = 0; i < cluster.size(); i++) {
      record(new HistoryEvent.Started("node-" + (i + 1), System.nanoTime()));
    }
  }

  /** Fails if the directory was deleted, so that this is not mistaken for an external kill. */
  void requireDirectory() {
    if (Files.notExists(directory)) {
      throw new IllegalStateException(directory + " was deleted");
    }
  }

  /**
   * Called when all processes are down. Those that start later load a bug that applies only after a
   * restart.
   */
  void allDown() {
    seededBug.filter(DemoBugOption::onlyAfterRestart).ifPresent(this::seed);
  }

  private void seed(DemoBugOption bug) {
    children.classPathFirst(bug.extractTo(directory));
  }

  LocalCluster cluster() {
    return cluster;
  }

  DemoDatabase database() {
    return database;
  }

  Coordinator coordinator() {
    return coordinator;
  }

  void record(HistoryEvent event) {
    history.add(event);
  }

  /**
   * Starts a new incarnation of a candidate.
   *
   * @throws IllegalStateException if the previous one is still running, because it could lead
   *     unobserved
   */
  CandidateProcess startCandidate(int number) {
    CandidateProcess previous = candidates.get(number);
    if (previous != null && previous.child().isAlive()) {
      throw new IllegalStateException(previous.process() + " is still running");
    }
    String process = "c" + number + "." + nextIncarnation(number);
    Path file = directory.resolve("history-" + process + ".jsonl");
    histories.add(file);
    CandidateProcess candidate = new CandidateProcess(process);
    List<String> mainAndArgs =
        DemoCandidateCommand.mainAndArgs(
            cluster.uri(), "c" + number, process, ELECTION, database.url(), file);
    record(new HistoryEvent.Started(process, System.nanoTime()));
    candidate.started(
        children.java("c" + number, LocalCluster.VM_OPTIONS, mainAndArgs, candidate::addLine));
    candidates.put(number, candidate);
    return candidate;
  }

  ChildProcess startJobReplica(String name, String job, Consumer<String> lines) {
    List<String> call = List.of(DemoJobReplica.class.getName(), cluster.uri(), database.url(), job);
    return children.java(name, LocalCluster.VM_OPTIONS, call, lines);
  }

  private int nextIncarnation(int number) {
    CandidateProcess old = candidates.get(number);
    return old == null
        ? 1
        : Integer.parseInt(old.process().substring(old.process().indexOf('.') + 1)) + 1;
  }

  ExternalKills externalKills() {
    return externalKills;
  }

  /** The numbers of the candidates that have been started. */
  Set<Integer> candidateNumbers() {
    return candidates.keySet();
  }

  /** The name of a process in the history. */
  String processOf(ChildProcess child) {
    return candidates.values().stream()
        .filter(c -> c.child() == child)
        .map(CandidateProcess::process)
        .findFirst()
        .orElse(child.name());
  }

  CandidateProcess candidate(int number) {
    CandidateProcess found = candidates.get(number);
    if (found == null) {
      throw new IllegalArgumentException("candidate " + number + " was never started");
    }
    return found;
  }

  LivenessWatch liveness() {
    return liveness;
  }

  /** Waits until a candidate reports its election with a larger token. */
  Leader awaitLeader(long afterToken, String rule)
      throws InterruptedException, PhaseFailedException {
    return liveness.await("a leader after token " + afterToken, rule, () -> findLeader(afterToken));
  }

  /** Waits until a candidate's latest process reports its election, with any token. */
  Leader awaitAnyLeader(String rule) throws InterruptedException, PhaseFailedException {
    return liveness.await("a leader", rule, () -> findLeader(0));
  }

  /** Waits until the most recently elected candidate is alive and has no stop signal. */
  Leader awaitCurrentLeader(String rule) throws InterruptedException, PhaseFailedException {
    return liveness.await("a leader", rule, this::findCurrentLeader);
  }

  private Optional<Leader> findCurrentLeader() {
    return findLeader(0).filter(Leader::isCurrent);
  }

  /** Waits until the leader has been seen writing, so that only the next fault is measured. */
  Leader awaitWritingLeader(String rule) throws InterruptedException, PhaseFailedException {
    return awaitWrite(rule).leader();
  }

  record AcknowledgedWrite(Leader leader, long atNanos) {}

  /**
   * Waits for the acknowledgement of a write that starts from now on, by any leader: on a busy
   * machine, the leader may change meanwhile.
   */
  AcknowledgedWrite awaitWrite(String rule) throws InterruptedException, PhaseFailedException {
    long now = System.nanoTime();
    TreeSet<String> requested = new TreeSet<>();
    return liveness.await(
        "an acknowledged write",
        rule,
        () -> {
          Optional<Leader> leader = findCurrentLeader();
          leader
              .filter(it -> requested.add(it.toString()))
              .ifPresent(it -> it.candidate().child().say("report"));
          return leader.flatMap(it ->
              it.candidate()
                  .find(line -> line.event().equals("acknowledged") && line.nanos() > now)
                  .map(line -> new AcknowledgedWrite(it, line.nanos())));
        });
  }

  /** Waits until a candidate prints a matching line. */
  CandidateProcess.Line awaitLine(
      CandidateProcess candidate, String what, String rule, Predicate<CandidateProcess.Line> filter)
      throws InterruptedException, PhaseFailedException {
    return liveness.await(candidate.process() + " to " + what, rule, () -> candidate.find(filter));
  }

  /**
   * Waits until the candidate is queued or leads, and no session of a killed predecessor is queued
   * under the same name. Each coordinator failover gives such a session a full TTL again, and a
   * hand-over to a name that two sessions hold is rejected.
   */
  void awaitCampaigning(CandidateProcess candidate)
      throws InterruptedException, PhaseFailedException {
    String name = candidate.process().substring(0, candidate.process().indexOf('.'));
    boolean _ =
        liveness.await(
            candidate.process() + " to be the only candidate with its name",
            "L-2",
            () -> Optional.of(isCampaigning(name, candidate)).filter(campaigning -> campaigning));
  }

  private boolean isCampaigning(String name, CandidateProcess candidate) {
    Optional<Elections.Listed> listed = findElection(ELECTION);
    long waiting =
        listed.stream()
            .flatMap(it -> it.view().queue().stream())
            .filter(entry -> entry.candidate().value().equals(name))
            .count();
    return waiting == 1
        || (listed.isPresent()
            && waiting == 0
            && candidate.find(CandidateProcess.event("elected")).isPresent());
  }

  private Optional<Elections.Listed> findElection(ElectionName election) {
    try {
      return coordinator.elections().find(election, Freshness.LINEARIZABLE).join().value();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IncumbentException) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Optional<Leader> findLeader(long afterToken) {
    Optional<Leader> newest = Optional.empty();
    for (int number : candidates.keySet()) {
      CandidateProcess candidate = candidate(number);
      Optional<CandidateProcess.Line> line =
          candidate.find(it -> it.event().equals("elected") && it.token() > afterToken);
      if (line.isPresent() && (newest.isEmpty() || line.get().token() > newest.get().token())) {
        newest = Optional.of(new Leader(number, candidate, line.get().token(), line.get().nanos()));
      }
    }
    return newest;
  }

  /** Kills a candidate, and returns a time at which it was still alive. */
  long killCandidate(int number) throws InterruptedException {
    CandidateProcess candidate = candidate(number);
    return kill(candidate.process(), candidate.child());
  }

  /** Kills every running candidate. */
  void killCandidates() throws InterruptedException {
    for (int number : candidates.keySet()) {
      if (candidate(number).child().isAlive()) {
        var _ = killCandidate(number);
      }
    }
  }

  /** Kills a node, and returns a time at which it was still alive. */
  long killNode(int node) throws InterruptedException {
    return kill("node-" + (node + 1), cluster.process(node));
  }

  private long kill(String process, ChildProcess child) throws InterruptedException {
    long aliveNanos = child.crash();
    if (!child.awaitEnd(PROCESS_TIMEOUT)) {
      throw new IllegalStateException(process + " survived SIGKILL");
    }
    record(new HistoryEvent.Killed(process, System.nanoTime()));
    String evidence = "process " + child.pid() + " exited with code " + child.exitCode();
    record(new HistoryEvent.Fault("kill", process, evidence));
    return aliveNanos;
  }

  /** Waits for a ready Raft leader, and returns its index. */
  int awaitReadyNode(String rule) throws InterruptedException, PhaseFailedException {
    return liveness.await("a ready Raft leader", rule, views::findReadyLeader);
  }

  /** Starts the database and all nodes concurrently, and waits until each is ready. */
  void startServers() throws InterruptedException, PhaseFailedException {
    List<Integer> all = IntStream.range(0, cluster.size()).boxed().toList();
    List<CompletableFuture<Void>> ready = all.stream().map(cluster::start).toList();
    database.start(liveness);
    awaitNodes(all, ready);
  }

  /** Restarts nodes, and waits until each is ready. */
  void startNodes(List<Integer> down) throws InterruptedException, PhaseFailedException {
    awaitNodes(down, down.stream().map(cluster::start).toList());
  }

  private void awaitNodes(List<Integer> down, List<CompletableFuture<Void>> ready)
      throws InterruptedException, PhaseFailedException {
    for (int i = 0; i < down.size(); i++) {
      CompletableFuture<Void> readiness = ready.get(i);
      String node = "node " + (down.get(i) + 1);
      boolean _ =
          liveness.await(
              node + " to become ready",
              "L-2",
              () -> Optional.of(readiness.isDone()).filter(done -> done));
      if (readiness.isCompletedExceptionally()) {
        String output = children.lastWords("node-" + (down.get(i) + 1));
        throw new PhaseFailedException("L-2", node + " exited before it was ready: " + output);
      }
    }
  }

  /** Waits until a node has applied what is committed now. */
  void awaitCaughtUp(int node) throws InterruptedException, PhaseFailedException {
    long committed = views.lastCommitted();
    long _ =
        liveness.await(
            "node " + (node + 1) + " to catch up",
            "L-2",
            () -> Optional.of(views.lastApplied(node)).filter(applied -> applied >= committed));
  }

  /** How long a candidate's threads have waited for a CPU since the earlier sample. */
  static long waitedNanos(CandidateProcess candidate, Map<String, CpuTime> previous) {
    return CpuTime.since(previous, cpuTimes(candidate)).waitedNanos();
  }

  static Map<String, CpuTime> cpuTimes(CandidateProcess candidate) {
    return candidate.child().cpuTimes();
  }

  Outages outages() {
    return outages;
  }

  /**
   * Adds the contents of both stores to the history, each in its own commit order. If either read
   * fails, it adds nothing.
   */
  void readStores() throws SQLException, InterruptedException {
    List<HistoryEvent> committed = new ArrayList<>();
    database
        .ledger()
        .read((position, token, label) ->
            committed.add(
                new HistoryEvent.Committed(
                    LedgerTable.STORAGE, ELECTION.value(), position, token, label)));
    Optional<FencedStore.Stored> stored =
        RetriedRequest.await(
                () -> coordinator.store().get(DemoCandidate.COUNTER_KEY, Freshness.LINEARIZABLE))
            .value();
    committed.forEach(this::record);
    stored.ifPresent(s ->
        record(
            new HistoryEvent.Committed(
                DemoCandidate.KEY_VALUE,
                ELECTION.value(),
                s.version(),
                s.token().value(),
                s.value().toUtf8())));
  }

  /** Every event that any process recorded. */
  List<HistoryEvent> recorded() {
    List<HistoryEvent> events = new ArrayList<>();
    histories.forEach(file -> events.addAll(HistoryFile.read(file)));
    return events;
  }

  /**
   * Stops the candidates gracefully, so that each reports the end of its last leadership. If one
   * does not exit, kills them all and returns the failure.
   */
  Optional<PhaseFailedException> stopCandidates() throws InterruptedException {
    List<CandidateProcess> alive =
        candidates.values().stream().filter(c -> c.child().isAlive()).toList();
    alive.forEach(c -> c.child().expectEnd());
    alive.forEach(c -> c.child().say("end"));
    try {
      for (CandidateProcess candidate : alive) {
        boolean _ =
            liveness.await(
                candidate.process() + " to exit as requested",
                "C-1",
                () -> Optional.of(!candidate.child().isAlive()).filter(ended -> ended));
      }
      return Optional.empty();
    } catch (PhaseFailedException e) {
      killCandidates();
      return Optional.of(e);
    }
  }

  @Override
  public void close() {
    coordinator.close();
    children.close();
    history.close();
  }
}
