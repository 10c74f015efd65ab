package dev.incumbent.lab.bench.regions;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.LocalCluster;
import dev.incumbent.cluster.members.ClusterMembers;
import dev.incumbent.election.Coordinator;
import dev.incumbent.hosts.Host;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.NodeViews;
import dev.incumbent.lab.bench.candidate.BenchCandidate;
import dev.incumbent.lab.bench.checks.Candidates;
import dev.incumbent.lab.bench.checks.LeadershipRecord;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.driver.BenchmarkResult;
import dev.incumbent.lab.bench.peers.EtcdServers;
import dev.incumbent.lab.bench.peers.EtcdSystem;
import dev.incumbent.lab.bench.peers.PeerSystems;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One system in {@link RegionsBenchmark}. Each region has a server. The first two have the
 * candidates of one election, and the third has the leader of another, far from the Raft leader.
 *
 * <p>Not thread-safe.
 */
abstract class RegionalSystem {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final long SAMPLE_MILLIS = 500;

  /**
   * Long enough for a new candidate to campaign, and for the failure detector to know every
   * session.
   */
  private static final long SETTLE_MILLIS = 6_000;

  /** Shorter than the wait of a preferred node, which can take over only once in five minutes. */
  private static final long RETURN_MILLIS = 12_000;

  private final ComparedSystem system;
  private final ChildProcesses children;
  private final List<Host> hosts;
  private final Candidates candidates = new Candidates();
  private final Candidates distant = new Candidates();
  private final Figure writes = Figure.millis();
  private long writingToken;

  private RegionalSystem(ComparedSystem system, ChildProcesses children, List<Host> hosts) {
    this.system = system;
    this.children = children;
    this.hosts = hosts;
  }

  abstract void startServers() throws IOException, InterruptedException;

  abstract List<String> candidate(int region, String name, String election);

  /** The region of the Raft leader. */
  abstract int raftLeader() throws InterruptedException;

  abstract void moveRaftLeaderToPrimary() throws InterruptedException;

  /** The Raft term in the secondary region. */
  abstract long term();

  void close() {}

  void start() throws IOException, InterruptedException {
    startServers();
    moveRaftLeaderToPrimary();
    candidates.add(startCandidate(0, "bench"));
    var unused = candidates.awaitLeader(0);
    candidates.add(startCandidate(1, "bench"));
    distant.add(startCandidate(2, "distant"));
    unused = distant.awaitLeader(0);
    Thread.sleep(SETTLE_MILLIS);
  }

  private CandidateProcess startCandidate(int region, String election) {
    Host host = hosts.get(region);
    String name = system.name() + "-" + host.name();
    CandidateProcess process = new CandidateProcess(name);
    process.started(
        children.start(host.inside(candidate(region, name, election)), name, process::addLine));
    return process;
  }

  /**
   * Samples the leader's consecutive writes, and counts leader changes, all of which are needless.
   */
  void observe(Duration duration) throws InterruptedException {
    long term = term();
    int elected = leadershipCount();
    long end = System.nanoTime() + duration.toNanos();
    while (System.nanoTime() - end < 0) {
      nextWrite(candidates.awaitLeader(0), Duration.ofSeconds(10))
          .ifPresentOrElse(it -> writes.addNanos(it.nanos() - it.token()), writes::addNever);
      Thread.sleep(SAMPLE_MILLIS);
    }
    writes.beside("needless changes", "leaders").add(leadershipCount() - elected);
    writes.beside("needless Raft terms", "terms").add((double) (term() - term));
  }

  /** The line {@code first BEGAN RETURNED} of the next write that is acknowledged. */
  private Optional<CandidateProcess.Line> nextWrite(Candidates.Leader leader, Duration timeout)
      throws InterruptedException {
    long now = System.nanoTime();
    if (writingToken != leader.token()) {
      writingToken = leader.token();
      candidates.active().forEach(it -> it.child().say("rest"));
      leader.candidate().child().say("begin");
    }
    leader.candidate().child().say("first " + now);
    return leader
        .candidate()
        .await(it -> it.event().equals("first") && it.token() - now >= 0, timeout);
  }

  private int leadershipCount() {
    return Stream.of(candidates, distant).mapToInt(it -> it.leaderships().size()).sum();
  }

  void leadFromPrimary() throws InterruptedException {
    moveRaftLeaderToPrimary();
    Candidates.Leader leader = candidates.awaitLeader(0);
    if (leader.slot() != 0) {
      leader.candidate().child().say("end");
      var _ = candidates.awaitLeader(leader.token());
      candidates.replace(1, startCandidate(1, "bench"));
    }
    Thread.sleep(SETTLE_MILLIS);
  }

  void failOver(long cutNanos) throws InterruptedException {
    Candidates.Leader old = candidates.awaitLeader(0);
    int before = distant.leaderships().size();
    if (old.slot() != 0) {
      return; // An overloaded machine has just cost the primary its leadership.
    }
    candidates.paused(old, cutNanos);
    Figure first = writes.beside("secondary's first write", "ms");
    boolean elected =
        candidates
            .active()
            .get(1)
            .await(it -> it.event().equals("elected") && it.token() > old.token(), TIMEOUT)
            .isPresent();
    (elected
            ? nextWrite(candidates.awaitLeader(old.token()), TIMEOUT)
            : Optional.<CandidateProcess.Line>empty())
        .ifPresentOrElse(it -> first.addNanos(it.nanos() - cutNanos), first::addNever);
    Thread.sleep(SETTLE_MILLIS);
    writes.beside("third region's changes", "leaders").add(distant.leaderships().size() - before);
  }

  /**
   * Counts the changes that the returning region causes. In the last run, also waits until it has
   * the Raft leader again.
   */
  void awaitReturn(boolean last) throws InterruptedException {
    long startNanos = System.nanoTime();
    long term = term();
    int elected = leadershipCount();
    Thread.sleep(RETURN_MILLIS);
    writes.beside("return: Raft terms", "terms").add((double) (term() - term));
    while (last && raftLeader() != 0 && System.nanoTime() - startNanos < TIMEOUT.toNanos()) {
      Thread.sleep(SAMPLE_MILLIS);
    }
    if (last) {
      writes
          .beside("return: Raft leader back", "ms")
          .add(
              raftLeader() == 0
                  ? (System.nanoTime() - startNanos) / 1e6
                  : Double.POSITIVE_INFINITY);
      Thread.sleep(SETTLE_MILLIS);
    }
    writes.beside("return: changes", "leaders").add(leadershipCount() - elected);
  }

  BenchmarkResult.Measured result() {
    return new BenchmarkResult.Measured(
        system, writes, LeadershipRecord.violations(candidates.leaderships()));
  }

  /** The built-in cluster, whose node in the primary region is preferred. */
  static final class BuiltIn extends RegionalSystem {
    private final Path directory;
    private final LocalCluster cluster;
    private final Coordinator observer;

    BuiltIn(ChildProcesses children, List<Host> hosts, Path directory) {
      super(new IncumbentSystem(), children, hosts);
      this.directory = directory;
      this.cluster = LocalCluster.onHosts(children, hosts, 7480, 7580, directory);
      this.observer = Coordinators.connect(cluster.uri(), ClientConfig.of("observer"));
    }

    @Override
    void startServers() throws IOException, InterruptedException {
      for (int node = 1; node <= cluster.size(); node++) {
        Files.writeString(
            directory.resolve("node-" + node + ".yaml"),
            "election-timeout-min: 500ms\nelection-timeout-max: 1s\npreferred-leader: "
                + (node == 1));
      }
      cluster.settings(directory);
      cluster.startAll();
    }

    @Override
    List<String> candidate(int region, String name, String election) {
      return ChildProcesses.javaCommand(
          System.getProperty("java.class.path"),
          BenchProcesses.CANDIDATE_JVM_OPTIONS,
          List.of(
              "-Dbench.election=" + election,
              BenchCandidate.class.getName(),
              cluster.uri(),
              name,
              "ON_SUSPICION"));
    }

    @Override
    int raftLeader() throws InterruptedException {
      return new NodeViews(cluster.addresses(), observer).awaitReadyLeader();
    }

    @Override
    void moveRaftLeaderToPrimary() throws InterruptedException {
      var _ = ClusterMembers.of(cluster.uri()).moveLeader(cluster.address(0));
    }

    @Override
    long term() {
      return observer.nodes().stream()
          .flatMap(it -> it.view().stream())
          .filter(it -> it.address().equals(cluster.address(1)))
          .mapToLong(NodeView::term)
          .findFirst()
          .orElseThrow();
    }

    @Override
    void close() {
      observer.close();
    }
  }

  /** etcd at its defaults. Each candidate uses its own region's member, and a lease of 5 s. */
  static final class Etcd extends RegionalSystem {
    private static final int LEASE_SECONDS = 5;

    private final EtcdServers servers;

    Etcd(ChildProcesses children, List<Host> hosts, Path directory) {
      super(new EtcdSystem(PeerSystems.jar(), "etcd", LEASE_SECONDS, List.of()), children, hosts);
      this.servers = new EtcdServers(children, directory, List.of(), hosts);
    }

    @Override
    void startServers() throws InterruptedException {
      servers.start();
    }

    @Override
    List<String> candidate(int region, String name, String election) {
      return ChildProcesses.javaCommand(
          PeerSystems.jar().toString(),
          BenchProcesses.CANDIDATE_JVM_OPTIONS,
          List.of(
              "dev.incumbent.lab.peers.EtcdCandidate",
              servers.clientUrl(region),
              name,
              Integer.toString(LEASE_SECONDS),
              election));
    }

    @Override
    int raftLeader() throws InterruptedException {
      return servers.awaitLeader();
    }

    @Override
    void moveRaftLeaderToPrimary() throws InterruptedException {
      servers.moveLeader(0);
    }

    @Override
    long term() {
      return servers.statusNumber(1, "raftTerm");
    }
  }
}
