package dev.incumbent.lab.faults;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.hosts.CpuTime;
import dev.incumbent.hosts.Host;
import dev.incumbent.hosts.Lab;
import dev.incumbent.lab.faults.machine.Postgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The processes of a run: the cluster's nodes, the candidates, and a witness that no fault targets.
 *
 * <p>Not thread-safe.
 */
public final class LabCluster {
  /** A node's client port and its Raft port. */
  public static final List<Integer> NODE_PORTS =
      List.of(ChildArguments.PORT, ChildArguments.PORT + 100);

  private static final int CANDIDATES = 3;
  private static final int RUNNERS = 2;

  /** A command counts as running if its last heartbeat is more recent than this. */
  private static final long HEARTBEAT_FRESH_NANOS = 200_000_000L;

  private static final long TIMEOUT_NANOS = 30_000_000_000L;

  /** How long a candidate on a busy machine may take to report that it is stopping. */
  private static final Duration STOP_REPORT_ALLOWANCE = Duration.ofSeconds(1);

  private static final String COUNTER = "counter";
  private static final String LEDGER = "ledger";
  private static final String UNFENCED = "lease";

  private final List<LabProcess> nodes = new ArrayList<>();
  private final List<LabProcess> candidates = new ArrayList<>();
  private final List<LabProcess> runners = new ArrayList<>();
  private final RunRecorder recorder;
  private final Path directory;
  private long leaseNanos;
  private boolean exempt;
  private boolean hasDatabase;
  private List<String> commandLine = List.of();
  private Optional<LabProcess> witness = Optional.empty();
  private Optional<RunCandidates> commands = Optional.empty();

  LabCluster(Path directory, RunRecorder recorder) {
    this.directory = directory;
    this.recorder = recorder;
  }

  /** Starts all processes and waits until the cluster is ready. */
  void open(Lab lab, FaultsConfig config, ProcessClassPaths classPaths)
      throws InterruptedException {
    leaseNanos = config.ttl().plus(STOP_REPORT_ALLOWANCE).toNanos();
    Optional<String> database =
        Postgres.missing().isEmpty()
            ? Optional.of(Postgres.start(lab.host("db")))
            : Optional.empty();
    hasDatabase = database.isPresent();
    ChildArguments arguments = new ChildArguments(config, database);
    String uri =
        "incumbent://"
            + openNodes(lab, arguments, classPaths)
            + config.tls().map(FaultsConfig.Credentials::clientQuery).orElse("");
    commandLine =
        classPaths.correct().command(List.of("dev.incumbent.cli.Main", "--coordinator", uri));
    openWitness(
        lab, classPaths, arguments.witness(uri, names("c", CANDIDATES), names("r", RUNNERS)));
    for (int i = 1; i <= CANDIDATES; i++) {
      Host host = lab.host("c" + i);
      candidates.add(
          new LabProcess(
              host,
              directory,
              name -> classPaths.command(name, arguments.candidate(uri, host, name)),
              recorder));
    }
    openRunners(lab, config, classPaths, uri);
  }

  /** The witness starts before the candidates, because it creates the tables that they write to. */
  private void openWitness(Lab lab, ProcessClassPaths classPaths, List<String> arguments)
      throws InterruptedException {
    LabProcess process =
        new LabProcess(
            lab.host("w"), directory, _ -> classPaths.correct().command(arguments), recorder);
    witness = Optional.of(process);
    process.awaitReady();
  }

  private static String names(String prefix, int count) {
    return IntStream.rangeClosed(1, count)
        .mapToObj(i -> prefix + i)
        .collect(Collectors.joining(","));
  }

  private void openRunners(Lab lab, FaultsConfig config, ProcessClassPaths classPaths, String uri) {
    RunCandidates run = new RunCandidates(directory, config.ttl());
    commands = Optional.of(run);
    for (int i = 1; i <= RUNNERS; i++) {
      Host host = lab.host("r" + i);
      runners.add(
          new LabProcess(
              host,
              directory,
              name -> classPaths.command(name, run.arguments(uri, host.name(), name)),
              recorder));
    }
  }

  /** Starts the nodes and returns their addresses. */
  private String openNodes(Lab lab, ChildArguments arguments, ProcessClassPaths classPaths)
      throws InterruptedException {
    List<Host> nodeHosts = new ArrayList<>();
    for (int i = 1; i <= arguments.config().nodes(); i++) {
      nodeHosts.add(lab.host("n" + i));
    }
    String peers =
        nodeHosts.stream()
            .map(h -> h.address() + ":" + ChildArguments.PORT)
            .collect(Collectors.joining(","));
    for (Host host : nodeHosts) {
      nodes.add(
          new LabProcess(
              host,
              directory,
              name -> classPaths.command(name, arguments.server(host, peers, dataDirectory(host))),
              recorder));
    }
    for (LabProcess node : nodes) {
      node.awaitReady();
    }
    return peers;
  }

  /** Returns the data directory of the node on a host. */
  public Path dataDirectory(Host host) {
    return directory.resolve("data-" + host.name());
  }

  public List<LabProcess> nodes() {
    return nodes;
  }

  public List<LabProcess> candidates() {
    return candidates;
  }

  /** Returns the candidates that are {@code incumbent run} processes. */
  public List<LabProcess> runners() {
    return runners;
  }

  /** Returns the cluster's clients that faults can target: the candidates and the runners. */
  public List<LabProcess> clients() {
    List<LabProcess> all = new ArrayList<>(candidates);
    all.addAll(runners);
    return all;
  }

  /** Returns every process that faults can target: the nodes and the clients. */
  public List<LabProcess> members() {
    List<LabProcess> all = new ArrayList<>(nodes);
    all.addAll(clients());
    return all;
  }

  /** Starts {@code incumbent member ACTION ADDRESS} for a node, on the witness's host. */
  public ChildProcess startMemberCommand(String action, LabProcess node) {
    List<String> command = new ArrayList<>(commandLine);
    command.addAll(List.of("member", action, node.host().address() + ":" + ChildArguments.PORT));
    return startHelper(witness().host(), command);
  }

  public LabProcess witness() {
    return witness.orElseThrow();
  }

  /** Starts a fault's helper process on a host, and discards its stdout. */
  public ChildProcess startHelper(Host host, List<String> command) {
    Path log = directory.resolve(host.name() + ".helper.log");
    return host.start(command, Map.of(), log, _ -> {});
  }

  /** Returns the total time that the nodes' threads have waited for a CPU. */
  long nodesWaitedNanos() {
    return nodes.stream()
        .flatMap(n -> n.process().cpuTimes().values().stream())
        .mapToLong(CpuTime::waitedNanos)
        .sum();
  }

  /** Returns how fast a member's clock has run since the member started. */
  public ClockRate clockRate(LabProcess member) {
    return recorder.clockRate(member.incarnationName());
  }

  /** Exempts the member's current incarnation, because clock drift exceeds the assumed bound. */
  public void exemptFromLeaseChecks(LabProcess member) {
    exempt = true;
    recorder.exemptFromLeaseChecks(member.incarnationName());
  }

  /** Waits for a new write to be acknowledged, and returns whether one was within the timeout. */
  public boolean awaitWrite(Duration timeout) throws InterruptedException {
    return recorder.awaitAcknowledged(System.nanoTime(), timeout.toNanos());
  }

  /** Records that a member was paused and sent nothing between the two times. */
  public void recordPause(LabProcess member, long fromNanos, long toNanos) {
    recorder.add(new HistoryEvent.Stopped(member.incarnationName(), fromNanos, toNanos));
  }

  /** Waits for a runner whose command is running. On a timeout, returns the last that ran one. */
  public LabProcess runner() throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT_NANOS;
    while (true) {
      long now = System.nanoTime();
      LabProcess last =
          runners.stream().max(Comparator.comparingLong(this::lastHeartbeatNanos)).orElseThrow();
      if (now - lastHeartbeatNanos(last) < HEARTBEAT_FRESH_NANOS || now > deadline) {
        return last;
      }
      Thread.sleep(20);
    }
  }

  /** Waits, with a timeout, until a command is running. */
  void awaitCommand() throws InterruptedException {
    var _ = runner();
  }

  private long lastHeartbeatNanos(LabProcess runner) {
    return commands.orElseThrow().lastHeartbeatNanos(runner.incarnationName());
  }

  /** Records every command that ran. Call it after all commands have exited. */
  void recordCommands() {
    List<HistoryEvent> ran = commands.orElseThrow().all(recorder::isLeaseChecked);
    ran.forEach(recorder::add);
    if (ran.isEmpty()) {
      recorder.add(new HistoryEvent.Fault("run", "its command was never started", ""));
    }
  }

  /**
   * Records an interval in which every candidate ran but no majority of the nodes did. If a clock
   * has exceeded the drift bound, the interval puts no limit on leases.
   */
  public void recordQuorumLoss(long fromNanos, long toNanos) {
    long maxLeaseNanos = exempt ? toNanos - fromNanos : leaseNanos;
    recorder.add(new HistoryEvent.NoQuorum(fromNanos, toNanos, maxLeaseNanos));
  }

  /** Waits for a Raft leader that is ready, and returns it. */
  public LabProcess raftLeader() throws InterruptedException {
    long since = System.nanoTime();
    if (!recorder.await(c -> c.findReadyNode(since).isPresent(), TIMEOUT_NANOS)) {
      throw new IllegalStateException("no node leads and serves");
    }
    String address = recorder.findReadyNode(since).orElseThrow().address();
    return nodes.stream()
        .filter(n -> address.equals(n.host().address() + ":" + ChildArguments.PORT))
        .findFirst()
        .orElseThrow();
  }

  /** Returns the Raft followers, in node order. */
  public List<LabProcess> followers() throws InterruptedException {
    LabProcess leader = raftLeader();
    return nodes.stream().filter(n -> n != leader).toList();
  }

  /** Returns the fenced and unfenced elections whose leaders report their work continuously. */
  List<String> workingElections() {
    return hasDatabase ? List.of(COUNTER, LEDGER, UNFENCED) : List.of(COUNTER, UNFENCED);
  }

  /** Returns the one or two candidates that last started work on the counter and on the ledger. */
  public List<LabProcess> leaders() {
    return Stream.of(COUNTER, LEDGER).map(this::leader).distinct().toList();
  }

  /** Returns the candidate that last started work on the counter. */
  public LabProcess leader() {
    return leader(COUNTER);
  }

  private LabProcess leader(String election) {
    String process = recorder.findHolder(election).map(RunRecorder.Holder::process).orElse("");
    return candidates.stream()
        .filter(c -> c.incarnationName().equals(process))
        .findFirst()
        .orElse(candidates.getFirst());
  }
}
