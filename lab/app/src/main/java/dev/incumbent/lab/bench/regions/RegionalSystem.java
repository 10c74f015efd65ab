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
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.OurSystem;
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
 * One system in {@link RegionsBenchmark}: a server in each region, the candidates of one election
 * in the first two, and in the third the leader of another, which is far from the Raft leader.
 *
 * <p>Threads: one at a time.
 */
abstract class RegionalSystem {
  private static final Duration PATIENCE = Duration.ofMinutes(1);
  private static final long SAMPLE_MILLIS = 500;

  /** Until a new candidate campaigns, and the failure detector knows every session. */
  private static final long SETTLE_MILLIS = 6_000;

  /** Shorter than a preferred node waits, which it can do only once in five minutes. */
  private static final long RETURN_MILLIS = 12_000;

  private final ComparedSystem side;
  private final ChildProcesses children;
  private final List<Host> hosts;
  private final Candidates candidates = new Candidates();
  private final Candidates distant = new Candidates();
  private final Figure writes = Figure.millis();
  private long writingToken;

  private RegionalSystem(ComparedSystem side, ChildProcesses children, List<Host> hosts) {
    this.side = side;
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
    String name = side.name() + "-" + host.name();
    CandidateProcess process = new CandidateProcess(name);
    process.started(
        children.start(host.inside(candidate(region, name, election)), name, process::said));
    return process;
  }

  /** Samples the leader's consecutive writes, and counts the changes, all of which are needless. */
  void observe(Duration duration) throws InterruptedException {
    long term = term();
    int elected = elected();
    long end = System.nanoTime() + duration.toNanos();
    while (System.nanoTime() - end < 0) {
      nextWrite(candidates.awaitLeader(0), Duration.ofSeconds(10))
          .ifPresentOrElse(it -> writes.addNanos(it.nanos() - it.token()), writes::addNever);
      Thread.sleep(SAMPLE_MILLIS);
    }
    writes.beside("needless changes", "leaders").add(elected() - elected);
    writes.beside("needless Raft terms", "terms").add((double) (term() - term));
  }

  /** The line {@code first BEGAN RETURNED} of the next write that is acknowledged. */
  private Optional<CandidateProcess.Line> nextWrite(Candidates.Leader leader, Duration patience)
      throws InterruptedException {
    long now = System.nanoTime();
    if (writingToken != leader.token()) {
      writingToken = leader.token();
      candidates.seated().forEach(it -> it.child().say("rest"));
      leader.candidate().child().say("begin");
    }
    leader.candidate().child().say("first " + now);
    return leader
        .candidate()
        .await(it -> it.word().equals("first") && it.token() - now >= 0, patience);
  }

  private int elected() {
    return Stream.of(candidates, distant).mapToInt(it -> it.spells().size()).sum();
  }

  void leadFromPrimary() throws InterruptedException {
    moveRaftLeaderToPrimary();
    Candidates.Leader leader = candidates.awaitLeader(0);
    if (leader.seat() != 0) {
      leader.candidate().child().say("end");
      var unused = candidates.awaitLeader(leader.token());
      candidates.replace(1, startCandidate(1, "bench"));
    }
    Thread.sleep(SETTLE_MILLIS);
  }

  void failOver(long cutNanos) throws InterruptedException {
    Candidates.Leader old = candidates.awaitLeader(0);
    int before = distant.spells().size();
    if (old.seat() != 0) {
      return; // An overloaded machine has just cost the primary its leadership.
    }
    candidates.paused(old, cutNanos);
    Figure first = writes.beside("secondary's first write", "ms");
    boolean elected =
        candidates
            .seated()
            .get(1)
            .await(it -> it.word().equals("elected") && it.token() > old.token(), PATIENCE)
            .isPresent();
    (elected
            ? nextWrite(candidates.awaitLeader(old.token()), PATIENCE)
            : Optional.<CandidateProcess.Line>empty())
        .ifPresentOrElse(it -> first.addNanos(it.nanos() - cutNanos), first::addNever);
    Thread.sleep(SETTLE_MILLIS);
    writes.beside("third region's changes", "leaders").add(distant.spells().size() - before);
  }

  /** Counts what the returning region disturbs. The last time, waits until it leads in Raft. */
  void awaitReturn(boolean last) throws InterruptedException {
    long begin = System.nanoTime();
    long term = term();
    int elected = elected();
    Thread.sleep(RETURN_MILLIS);
    writes.beside("return: Raft terms", "terms").add((double) (term() - term));
    while (last && raftLeader() != 0 && System.nanoTime() - begin < PATIENCE.toNanos()) {
      Thread.sleep(SAMPLE_MILLIS);
    }
    if (last) {
      writes
          .beside("return: Raft leader back", "ms")
          .add(raftLeader() == 0 ? (System.nanoTime() - begin) / 1e6 : Double.POSITIVE_INFINITY);
      Thread.sleep(SETTLE_MILLIS);
    }
    writes.beside("return: changes", "leaders").add(elected() - elected);
  }

  BenchmarkResult.Measured result() {
    return new BenchmarkResult.Measured(
        side, writes, LeadershipRecord.violations(candidates.spells()));
  }

  /** The built-in cluster, whose node in the primary region is preferred. */
  static final class BuiltIn extends RegionalSystem {
    private final Path directory;
    private final LocalCluster cluster;
    private final Coordinator observer;

    BuiltIn(ChildProcesses children, List<Host> hosts, Path directory) {
      super(new OurSystem(), children, hosts);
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
          OurSystem.CANDIDATE_VM,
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
      var unused = ClusterMembers.of(cluster.uri()).moveLeader(cluster.address(0));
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
          OurSystem.CANDIDATE_VM,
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
      return servers.index(1, "raftTerm");
    }
  }
}
