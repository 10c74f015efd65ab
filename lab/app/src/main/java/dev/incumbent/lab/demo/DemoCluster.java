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
import dev.incumbent.lab.RepeatedRequest;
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
  static final int CONTENDERS = 3;

  /** What nothing in particular promises, and a busy machine takes its time for. */
  private static final Duration STARTING = Duration.ofMinutes(3);

  private final Disturbances disturbances = new Disturbances();
  private final PromiseWatch promises;
  private final ChildProcesses children;
  private final Path directory;
  private final Optional<BrokenClass> broken;
  private final LocalCluster cluster;
  private final DemoDatabase database;
  private final TreeMap<Integer, CandidateProcess> contestants = new TreeMap<>();
  private final List<Path> histories = new ArrayList<>();
  private final HistoryFile history;
  private final Coordinator coordinator;
  private final NodeViews views;
  private final Outages outages = new Outages();

  /** Who leads, as it said itself. */
  record Leader(int contender, CandidateProcess contestant, long token, long electedNanos) {
    boolean isCurrent() {
      return contestant.child().isAlive()
          && contestant.find(CandidateProcess.word("stop", token)).isEmpty();
    }

    String electedAfter(long fromNanos) {
      return "c"
          + contender
          + " leads with token "
          + token
          + " after "
          + (electedNanos - fromNanos) / 1_000_000
          + " ms";
    }

    @Override
    public String toString() {
      return "c" + contender + " (token " + token + ")";
    }
  }

  DemoCluster(Path directory, Optional<BrokenClass> broken, Narrator narrator) {
    this.directory = directory;
    this.broken = broken;
    this.children = new ChildProcesses(directory, disturbances::watch);
    this.promises = new PromiseWatch(children, disturbances, narrator);
    broken.filter(b -> !b.onlyAfterRestart()).ifPresent(this::replace);
    List<Integer> ports = Ports.free(7);
    this.cluster =
        new LocalCluster(
            children, LocalCluster.VM_OPTIONS, ports.subList(0, 3), ports.subList(3, 6), directory);
    this.database = new DemoDatabase(children, LocalCluster.VM_OPTIONS, directory, ports.get(6));
    Path own = directory.resolve("history-demo.jsonl");
    histories.add(own);
    this.history = new HistoryFile(own);
    this.coordinator =
        Coordinators.connect(
            cluster.uri(),
            new ClientConfig(LeaseTimings.defaults(), "demo", Optional.of(Duration.ofSeconds(5))));
    this.views = new NodeViews(cluster.addresses(), coordinator);
  }

  /** Starts the coordinator and the database, and begins to observe. */
  void open() throws InterruptedException, SQLException, PhaseFailedException {
    startServers();
    var unused = awaitReadyNode("L-2");
    String id = promises.await("a node to report the cluster id", "L-2", views::findClusterId);
    database.ledger().create(new TokenSpace(id, ELECTION));
    coordinator.elections().observe(List.of(ELECTION), CoordinatorEventRecorder.to(history));
    for (int i = 0; i < cluster.size(); i++) {
      record(new HistoryEvent.Started("node-" + (i + 1), System.nanoTime()));
    }
  }

  /** Nothing that fails without the folder was disturbed by anybody else. */
  void requireFolder() {
    if (Files.notExists(directory)) {
      throw new IllegalStateException(directory + " was deleted");
    }
  }

  /** Everything is down: what starts from now on may be broken on purpose. */
  void allDown() {
    broken.filter(BrokenClass::onlyAfterRestart).ifPresent(this::replace);
  }

  private void replace(BrokenClass replaced) {
    children.classPathFirst(replaced.extractTo(directory));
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
   * Starts a contender's process; each start is an incarnation of its own.
   *
   * @throws IllegalStateException if the one before still runs: it would lead, and nobody would
   *     know
   */
  CandidateProcess startContender(int contender) {
    CandidateProcess before = contestants.get(contender);
    if (before != null && before.child().isAlive()) {
      throw new IllegalStateException(before.process() + " is still running");
    }
    String process = "c" + contender + "." + nextIncarnation(contender);
    Path file = directory.resolve("history-" + process + ".jsonl");
    histories.add(file);
    CandidateProcess candidate = new CandidateProcess(process);
    List<String> call =
        DemoCandidateCommand.call(
            cluster.uri(), "c" + contender, process, ELECTION, database.url(), file);
    record(new HistoryEvent.Started(process, System.nanoTime()));
    candidate.started(
        children.java("c" + contender, LocalCluster.VM_OPTIONS, call, candidate::said));
    contestants.put(contender, candidate);
    return candidate;
  }

  private int nextIncarnation(int contender) {
    CandidateProcess old = contestants.get(contender);
    return old == null
        ? 1
        : Integer.parseInt(old.process().substring(old.process().indexOf('.') + 1)) + 1;
  }

  Disturbances disturbances() {
    return disturbances;
  }

  /** Those that were started. */
  Set<Integer> contenders() {
    return contestants.keySet();
  }

  /** The name of a process in the history. */
  String processOf(ChildProcess child) {
    return contestants.values().stream()
        .filter(c -> c.child() == child)
        .map(CandidateProcess::process)
        .findFirst()
        .orElse(child.name());
  }

  CandidateProcess contestant(int contender) {
    CandidateProcess found = contestants.get(contender);
    if (found == null) {
      throw new IllegalArgumentException("candidate " + contender + " was never started");
    }
    return found;
  }

  /** Waits for what is promised. */
  PromiseWatch promises() {
    return promises;
  }

  /** Waits until a contender says that it was elected with a token larger than that. */
  Leader awaitLeader(long afterToken, String rule)
      throws InterruptedException, PhaseFailedException {
    return promises.await("a leader after token " + afterToken, rule, () -> findLeader(afterToken));
  }

  /** Waits until the contender that was elected last lives and was not told to stop. */
  Leader awaitCurrentLeader(String rule) throws InterruptedException, PhaseFailedException {
    return promises.await("a leader", rule, this::findCurrentLeader);
  }

  private Optional<Leader> findCurrentLeader() {
    return findLeader(0).filter(Leader::isCurrent);
  }

  /** Waits until whoever leads was seen writing, so that what is measured is the next fault. */
  Leader awaitWritingLeader(String rule) throws InterruptedException, PhaseFailedException {
    return awaitWrite(rule).by();
  }

  /** A write that was acknowledged. */
  record AcknowledgedWrite(Leader by, long atNanos) {}

  /**
   * Waits for an acknowledged write that is called from now on, whoever leads: on a busy machine
   * another may meanwhile.
   */
  AcknowledgedWrite awaitWrite(String rule) throws InterruptedException, PhaseFailedException {
    long now = System.nanoTime();
    TreeSet<String> asked = new TreeSet<>();
    return promises.await(
        "an acknowledged write",
        rule,
        () -> {
          Optional<Leader> leader = findCurrentLeader();
          leader
              .filter(it -> asked.add(it.toString()))
              .ifPresent(it -> it.contestant().child().say("report"));
          return leader.flatMap(
              it ->
                  it.contestant()
                      .find(line -> line.word().equals("acknowledged") && line.nanos() > now)
                      .map(line -> new AcknowledgedWrite(it, line.nanos())));
        });
  }

  /** Waits for a line of a contender. */
  CandidateProcess.Line awaitLine(
      CandidateProcess candidate, String what, String rule, Predicate<CandidateProcess.Line> wanted)
      throws InterruptedException, PhaseFailedException {
    return promises.await(candidate.process() + " to " + what, rule, () -> candidate.find(wanted));
  }

  /**
   * Waits until the contender waits in the queue, or leads; and no session of a killed one of that
   * name, which each failover of the coordinator gives its whole time to live again, waits beside
   * it: a hand-over to a name that two sessions hold is refused.
   */
  void awaitStanding(CandidateProcess candidate) throws InterruptedException, PhaseFailedException {
    String name = candidate.process().substring(0, candidate.process().indexOf('.'));
    boolean unused =
        promises.await(
            candidate.process() + " to be the only candidate with its name",
            "L-2",
            () -> Optional.of(stands(name, candidate)).filter(stands -> stands));
  }

  private boolean stands(String name, CandidateProcess candidate) {
    Optional<Elections.Listed> listed = ask(ELECTION);
    long waiting =
        listed.stream()
            .flatMap(it -> it.view().queue().stream())
            .filter(waits -> waits.candidate().value().equals(name))
            .count();
    return waiting == 1
        || (listed.isPresent()
            && waiting == 0
            && candidate.find(CandidateProcess.word("elected")).isPresent());
  }

  private Optional<Elections.Listed> ask(ElectionName election) {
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
    for (int contender : contestants.keySet()) {
      CandidateProcess candidate = contestant(contender);
      Optional<CandidateProcess.Line> line =
          candidate.find(it -> it.word().equals("elected") && it.token() > afterToken);
      if (line.isPresent() && (newest.isEmpty() || line.get().token() > newest.get().token())) {
        newest =
            Optional.of(new Leader(contender, candidate, line.get().token(), line.get().nanos()));
      }
    }
    return newest;
  }

  /** Kills a contender; returns the time before which it lived. */
  long killContender(int contender) throws InterruptedException {
    CandidateProcess candidate = contestant(contender);
    return kill(candidate.process(), candidate.child());
  }

  /** Kills every contender that runs. */
  void killContenders() throws InterruptedException {
    for (int contender : contestants.keySet()) {
      if (contestant(contender).child().isAlive()) {
        var unused = killContender(contender);
      }
    }
  }

  /** Kills a node; returns the time before which it lived. */
  long killNode(int node) throws InterruptedException {
    return kill("node-" + (node + 1), cluster.process(node));
  }

  private long kill(String process, ChildProcess child) throws InterruptedException {
    long before = child.crash();
    if (!child.awaitEnd(STARTING)) {
      throw new IllegalStateException(process + " survived SIGKILL");
    }
    record(new HistoryEvent.Killed(process, System.nanoTime()));
    String evidence = "process " + child.pid() + " exited with code " + child.exitCode();
    record(new HistoryEvent.Fault("kill", process, evidence));
    return before;
  }

  /** Waits until a node leads in Raft and serves; which. */
  int awaitReadyNode(String rule) throws InterruptedException, PhaseFailedException {
    return promises.await("a ready Raft leader", rule, views::findReadyLeader);
  }

  /** Starts the database and all nodes, at the same time, and waits until each serves. */
  void startServers() throws InterruptedException, PhaseFailedException {
    List<Integer> all = IntStream.range(0, cluster.size()).boxed().toList();
    List<CompletableFuture<Void>> ready = all.stream().map(cluster::start).toList();
    database.start(promises);
    awaitNodes(all, ready);
  }

  /** Starts nodes again, and waits until each serves. */
  void startNodes(List<Integer> down) throws InterruptedException, PhaseFailedException {
    awaitNodes(down, down.stream().map(cluster::start).toList());
  }

  private void awaitNodes(List<Integer> down, List<CompletableFuture<Void>> ready)
      throws InterruptedException, PhaseFailedException {
    for (int i = 0; i < down.size(); i++) {
      CompletableFuture<Void> serves = ready.get(i);
      String node = "node " + (down.get(i) + 1);
      boolean unused =
          promises.await(
              node + " to become ready",
              "L-2",
              () -> Optional.of(serves.isDone()).filter(done -> done));
      if (serves.isCompletedExceptionally()) {
        String words = children.lastWords("node-" + (down.get(i) + 1));
        throw new PhaseFailedException("L-2", node + " exited before it was ready: " + words);
      }
    }
  }

  /** Waits until a node has applied what is committed now. */
  void awaitCaughtUp(int node) throws InterruptedException, PhaseFailedException {
    long committed = views.lastCommitted();
    long unused =
        promises.await(
            "node " + (node + 1) + " to catch up",
            "L-2",
            () -> Optional.of(views.lastApplied(node)).filter(applied -> applied >= committed));
  }

  /** For how long a contender's threads have had to wait for a processor since then. */
  static long waitedNanos(CandidateProcess candidate, Map<String, CpuTime> before) {
    return CpuTime.since(before, cpuTimes(candidate)).waitedNanos();
  }

  static Map<String, CpuTime> cpuTimes(CandidateProcess candidate) {
    return candidate.child().cpuTimes();
  }

  Outages outages() {
    return outages;
  }

  /**
   * Reads what the storages hold, in their own commit order, into the history: both, or nothing.
   */
  void readStorages() throws SQLException, InterruptedException {
    List<HistoryEvent> committed = new ArrayList<>();
    database
        .ledger()
        .read(
            (position, token, label) ->
                committed.add(
                    new HistoryEvent.Committed(
                        LedgerTable.STORAGE, ELECTION.value(), position, token, label)));
    Optional<FencedStore.Stored> stored =
        RepeatedRequest.await(
                () -> coordinator.store().get(DemoCandidate.COUNTER_KEY, Freshness.LINEARIZABLE))
            .value();
    committed.forEach(this::record);
    stored.ifPresent(
        s ->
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
   * Ends the contenders in good order, so that each says how its last leadership ended. Returns why
   * one did not end, if so: then all are killed.
   */
  Optional<PhaseFailedException> endContenders() throws InterruptedException {
    List<CandidateProcess> living =
        contestants.values().stream().filter(c -> c.child().isAlive()).toList();
    living.forEach(c -> c.child().expectEnd());
    living.forEach(c -> c.child().say("end"));
    try {
      for (CandidateProcess candidate : living) {
        boolean unused =
            promises.await(
                candidate.process() + " to exit as requested",
                "C-1",
                () -> Optional.of(!candidate.child().isAlive()).filter(ended -> ended));
      }
      return Optional.empty();
    } catch (PhaseFailedException e) {
      killContenders();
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
