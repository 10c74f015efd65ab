package dev.incumbent.lab.peers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * How long a crash, a pause and a hand-over take over each coordinator, ours beside the same
 * server's own way. Crashes and pauses are waits for leases: all sides have theirs at the same
 * time. Hand-overs are short: one after the other.
 */
final class CoordinatorTimes {
  private static final Path FOLDER = Path.of("target", "coordinators").toAbsolutePath();
  private static final String OURS = "Incumbent";

  /** Until who was started in a dead one's place stands: longer than a lease of ours, maybe. */
  private static final long SETTLE_MILLIS = 15_000;

  /** The same where it has a long lease's time for that, and where nobody has to be started. */
  private static final long SETTLE_WITHIN_LEASE_MILLIS = 6_000;

  private static final long SHORT_MILLIS = 1_000;

  /** Until who gave up stands again. */
  private static final long ELECTOR_MILLIS = 8_000;

  private final int runs;
  private final long untilNanos;
  private final boolean handOversOnly;
  private final List<String> modules;
  private final List<AutoCloseable> open = new CopyOnWriteArrayList<>();
  private final List<Side> sides = new ArrayList<>();
  private final ExecutorService lanes = Executors.newCachedThreadPool();
  private final CountDownLatch allStand = new CountDownLatch(1);
  private final Semaphore handOvers = new Semaphore(1);

  private CoordinatorTimes(int runs, long seconds, List<String> modules) {
    this.handOversOnly = seconds == 0;
    this.modules = modules;
    this.runs = runs;
    this.untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
  }

  /** One row of the table. */
  private record Side(
      String coordinator,
      String way,
      Contest.Command command,
      Spread crashes,
      Spread pauses,
      Spread beliefs,
      Spread handOvers) {
    private static Side of(String coordinator, String way, Contest.Command command) {
      return new Side(
          coordinator, way, command, new Spread(), new Spread(), new Spread(), new Spread());
    }

    private String row(int runs) {
      String believed =
          beliefs.count() == 0
              ? "never"
              : beliefs.count() + " of " + pauses.count() + ", for " + beliefs.text(0);
      return String.join(
          " | ",
          "| " + coordinator,
          way,
          crashes.text(runs),
          pauses.text(runs),
          pauses.count() == 0 ? "–" : believed,
          handOvers.text(runs) + " |");
    }
  }

  /** A thing to measure once. */
  private interface Run {
    void once() throws IOException, InterruptedException;
  }

  /**
   * Takes how many runs, after how many seconds no crash or pause is begun any more (0: hand-overs
   * only), and the coordinators' modules (none: all).
   */
  public static void main(String[] args) throws Exception {
    CoordinatorTimes times =
        new CoordinatorTimes(
            Integer.parseInt(args[0]),
            Long.parseLong(args[1]),
            List.of(args).subList(2, args.length));
    Runtime.getRuntime().addShutdownHook(new Thread(times::end));
    times.run();
    System.exit(0);
  }

  private void run() throws IOException, InterruptedException {
    Files.createDirectories(FOLDER);
    addSides();
    for (Side side : sides) {
      if (handOversOnly) {
        onlyHandOver(side);
      } else {
        begin(side);
      }
    }
    allStand.countDown();
    lanes.shutdown();
    lanes.awaitTermination(1, TimeUnit.HOURS);
    System.out.println("| coordinator | elected by | crash | pause | then two lead | hand-over |");
    System.out.println("|---|---|---|---|---|---|");
    sides.forEach(side -> System.out.println(side.row(runs)));
  }

  /** Those with the longest leases first: they have the longest way to go. */
  private void addSides() throws IOException, InterruptedException {
    List<Side> ours = new ArrayList<>();
    Optional<CoordinatorServer> etcd = server("etcd", "dev.incumbent.testing.EtcdServer", "begin");
    etcd.ifPresent(it -> sides.add(Side.of("etcd", "jetcd's Election", etcdCandidate(it))));
    etcd.ifPresent(it -> ours.add(ours("etcd", "etcd", it)));

    if (isWanted("zookeeper")) {
      CoordinatorServer zookeeper = CoordinatorServer.startZooKeeper(FOLDER, log("zookeeper"));
      open.add(zookeeper);
      sides.add(Side.of("ZooKeeper", "Curator's LeaderLatch", zooKeeperCandidate(zookeeper)));
      ours.add(ours("ZooKeeper", "zookeeper", zookeeper));
    }

    Optional<CoordinatorServer> consul =
        server("consul", "dev.incumbent.coordinators.consul.ConsulServer", "begin");
    consul.ifPresent(it -> sides.add(Side.of("Consul", "`consul lock`", consulLock(it))));
    consul.ifPresent(it -> ours.add(ours("Consul", "consul", it)));

    Optional<CoordinatorServer> kubernetes =
        server("kubernetes", "dev.incumbent.coordinators.kubernetes.ApiServer", "begin");
    kubernetes.ifPresent(
        it -> sides.add(Side.of("Kubernetes", "fabric8's LeaderElector", elector(it))));
    kubernetes.ifPresent(it -> ours.add(ours("Kubernetes", "kubernetes", it)));

    server("jdbc", "dev.incumbent.testing.PostgresServer", "begin")
        .ifPresent(it -> ours.add(ours("PostgreSQL", "jdbc", it)));
    server("jdbc", "dev.incumbent.testing.MysqlServer", "mariadb")
        .ifPresent(it -> ours.add(ours("MariaDB", "jdbc", it)));
    sides.addAll(ours);
  }

  private Optional<CoordinatorServer> server(String module, String type, String method)
      throws IOException {
    if (!isWanted(module)) {
      return Optional.empty();
    }
    Optional<CoordinatorServer> started = CoordinatorServer.start(module, type, method, log(type));
    started.ifPresent(open::add);
    return started;
  }

  private boolean isWanted(String module) {
    return modules.isEmpty() || modules.contains(module);
  }

  private static Path log(String name) {
    return FOLDER.resolve(name + ".log");
  }

  private static Side ours(String coordinator, String module, CoordinatorServer server) {
    return Side.of(
        coordinator,
        OURS,
        (election, name) ->
            CoordinatorServer.java(
                "coordinators/" + module,
                OwnCandidate.class.getName(),
                server.url(),
                name,
                election));
  }

  private static Contest.Command etcdCandidate(CoordinatorServer server) {
    String endpoint = "http://" + server.address();
    return (election, name) ->
        CoordinatorServer.java(
            "lab/peers", EtcdCandidate.class.getName(), endpoint, name, "60", election);
  }

  private static Contest.Command zooKeeperCandidate(CoordinatorServer server) {
    return (election, name) ->
        CoordinatorServer.java(
            "lab/peers",
            ZooKeeperCandidate.class.getName(),
            server.address(),
            name,
            "60000",
            election);
  }

  private static Contest.Command consulLock(CoordinatorServer server) {
    String program = Optional.ofNullable(System.getenv("INCUMBENT_TEST_CONSUL")).orElse("consul");
    String address = "-http-addr=" + server.address();
    return (election, name) ->
        List.of(program, "lock", address, election, "echo elected; exec sleep 100000");
  }

  private static Contest.Command elector(CoordinatorServer server) {
    String kubeconfig = server.url().replaceFirst(".*kubeconfig=", "");
    return (election, name) ->
        CoordinatorServer.java(
            "coordinators/kubernetes",
            KubernetesCandidate.class.getName(),
            kubeconfig,
            name,
            election);
  }

  private static Path log(Side side) {
    return log(side.coordinator() + "-" + side.way().replaceAll("\\W", ""));
  }

  /** No other side's candidates run meanwhile. */
  private void onlyHandOver(Side side) throws IOException, InterruptedException {
    allStand.countDown();
    try (Contest contest = new Contest(side.command(), "hand-over", log(side))) {
      open.add(contest);
      // For the second candidate to start.
      Thread.sleep(SHORT_MILLIS);
      handOver(side, contest);
    }
  }

  private void begin(Side side) throws IOException, InterruptedException {
    Path log = log(side);
    Contest crashed = new Contest(side.command(), "crash", log);
    open.add(crashed);
    Contest paused = new Contest(side.command(), "pause", log);
    open.add(paused);
    lanes.execute(
        () -> {
          awaitOthers(side);
          repeat(side, untilNanos, () -> side.crashes().add(crashed.crash(settleMillis(side))));
          handOver(side, crashed);
          crashed.close();
        });
    lanes.execute(
        () -> {
          awaitOthers(side);
          repeat(side, untilNanos, () -> pause(side, paused));
          paused.close();
        });
  }

  private static long settleMillis(Side side) {
    return side.way().equals(OURS) ? SETTLE_MILLIS : SETTLE_WITHIN_LEASE_MILLIS;
  }

  /** To start processes takes little of a lease of a minute, and much of one of five seconds. */
  private void awaitOthers(Side side) {
    if (side.way().equals(OURS)) {
      awaitAll();
    }
  }

  private void awaitAll() {
    try {
      allStand.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void handOver(Side side, Contest contest) {
    long settle = side.way().endsWith("LeaderElector") ? ELECTOR_MILLIS : SHORT_MILLIS;
    awaitAll();
    handOvers.acquireUninterruptibly();
    try {
      repeat(side, Long.MAX_VALUE, () -> side.handOvers().add(contest.handOver(settle)));
    } finally {
      handOvers.release();
    }
  }

  private static void pause(Side side, Contest contest) throws IOException, InterruptedException {
    Contest.Pause pause = contest.pause(SETTLE_WITHIN_LEASE_MILLIS);
    side.pauses().add(pause.nanos());
    if (pause.believed() >= 0) {
      side.beliefs().add(pause.believed());
    }
  }

  /** What fails is said, and leaves the runs that there were. */
  private void repeat(Side side, long until, Run run) {
    try {
      for (int i = 0; i < runs && System.nanoTime() < until; i++) {
        run.once();
      }
    } catch (IOException | RuntimeException e) {
      System.err.println(side.coordinator() + ", " + side.way() + ": " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Candidates first, who may stand still; then the servers. */
  private void end() {
    for (int i = open.size() - 1; i >= 0; i--) {
      try {
        open.get(i).close();
      } catch (Exception e) {
        System.err.println("something may still run: " + e);
      }
    }
  }
}
