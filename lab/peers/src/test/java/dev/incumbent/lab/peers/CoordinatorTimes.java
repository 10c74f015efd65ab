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
 * Measures a crash, a pause and a hand-over on each coordinator, with Incumbent and with that
 * server's usual election mechanism. Crashes and pauses mostly wait for leases, so all systems run
 * them concurrently. Hand-overs are short, and run one system at a time.
 */
final class CoordinatorTimes {
  private static final Path DIRECTORY = Path.of("target", "coordinators").toAbsolutePath();
  private static final String INCUMBENT = "Incumbent";

  /**
   * Long enough for a replacement process to campaign, which may take longer than Incumbent's
   * lease.
   */
  private static final long SETTLE_MILLIS = 15_000;

  /** The wait if the replacement can start during a long lease, or if no process has to start. */
  private static final long SETTLE_WITHIN_LEASE_MILLIS = 6_000;

  /** With shared renewals, long enough for the record to become quiescent after a join. */
  private static final long QUIESCENT_MILLIS = 20_000;

  private static final long SHORT_MILLIS = 1_000;

  /** Long enough for a LeaderElector that has resigned to campaign again. */
  private static final long ELECTOR_MILLIS = 8_000;

  private final int runs;
  private final long untilNanos;
  private final boolean handOversOnly;
  private final List<String> modules;
  private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();
  private final List<MeasuredSystem> systems = new ArrayList<>();
  private final ExecutorService executor = Executors.newCachedThreadPool();
  private final CountDownLatch allStarted = new CountDownLatch(1);
  private final Semaphore handOvers = new Semaphore(1);

  private CoordinatorTimes(int runs, long seconds, List<String> modules) {
    this.handOversOnly = seconds == 0;
    this.modules = modules;
    this.runs = runs;
    this.untilNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
  }

  /** One row of the table. */
  private record MeasuredSystem(
      String coordinator,
      String mechanism,
      CandidatePair.Command command,
      Spread crashes,
      Spread pauses,
      Spread staleBeliefs,
      Spread handOvers) {
    private static MeasuredSystem of(
        String coordinator, String mechanism, CandidatePair.Command command) {
      return new MeasuredSystem(
          coordinator, mechanism, command, new Spread(), new Spread(), new Spread(), new Spread());
    }

    private String row(int runs) {
      String staleBelief =
          staleBeliefs.count() == 0
              ? "never"
              : staleBeliefs.count() + " of " + pauses.count() + ", for " + staleBeliefs.text(0);
      return String.join(
          " | ",
          "| " + coordinator,
          mechanism,
          crashes.text(runs),
          pauses.text(runs),
          pauses.count() == 0 ? "–" : staleBelief,
          handOvers.text(runs) + " |");
    }
  }

  /** One measurement. */
  private interface Run {
    void once() throws IOException, InterruptedException;
  }

  /**
   * Takes the number of runs, the seconds after which no crash or pause starts (0 measures only
   * hand-overs), and the coordinators' modules (default: all).
   */
  public static void main(String[] args) throws Exception {
    CoordinatorTimes times =
        new CoordinatorTimes(
            Integer.parseInt(args[0]),
            Long.parseLong(args[1]),
            List.of(args).subList(2, args.length));
    Runtime.getRuntime().addShutdownHook(new Thread(times::closeAll));
    times.run();
    System.exit(0);
  }

  private void run() throws IOException, InterruptedException {
    Files.createDirectories(DIRECTORY);
    addSystems();
    System.err.println(
        "On an idle machine, this takes about " + (estimateMillis() / 60_000 + 1) + " min.");
    for (MeasuredSystem system : systems) {
      if (handOversOnly) {
        onlyHandOver(system);
      } else {
        start(system);
      }
    }
    allStarted.countDown();
    executor.shutdown();
    executor.awaitTermination(1, TimeUnit.HOURS);
    System.out.println("| coordinator | elected by | crash | pause | then two lead | hand-over |");
    System.out.println("|---|---|---|---|---|---|");
    systems.forEach(system -> System.out.println(system.row(runs)));
  }

  /** The systems start one by one. The longest lease, a minute, sets the pace of the crashes. */
  private long estimateMillis() {
    long leftMillis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, untilNanos - System.nanoTime()));
    long crashMillis = handOversOnly ? 0 : Math.min(runs * 60_000L, leftMillis + 30_000);
    return crashMillis + systems.size() * (5_000 + 2 * runs * SHORT_MILLIS);
  }

  /** Adds the systems with the longest leases first, because they take longest. */
  private void addSystems() throws IOException, InterruptedException {
    List<MeasuredSystem> incumbent = new ArrayList<>();
    Optional<CoordinatorServer> etcd = server("etcd", "dev.incumbent.testing.EtcdServer", "begin");
    etcd.ifPresent(
        it -> systems.add(MeasuredSystem.of("etcd", "jetcd's Election", etcdCandidate(it))));
    etcd.ifPresent(it -> incumbent.add(incumbent("etcd", "etcd", it)));

    if (isSelected("zookeeper")) {
      CoordinatorServer zookeeper = CoordinatorServer.startZooKeeper(DIRECTORY, log("zookeeper"));
      resources.add(zookeeper);
      systems.add(
          MeasuredSystem.of("ZooKeeper", "Curator's LeaderLatch", zooKeeperCandidate(zookeeper)));
      incumbent.add(incumbent("ZooKeeper", "zookeeper", zookeeper));
    }

    Optional<CoordinatorServer> consul =
        server("consul", "dev.incumbent.coordinators.consul.ConsulServer", "begin");
    consul.ifPresent(
        it -> systems.add(MeasuredSystem.of("Consul", "`consul lock`", consulLock(it))));
    consul.ifPresent(it -> incumbent.add(incumbent("Consul", "consul", it)));

    Optional<CoordinatorServer> kubernetes =
        server("kubernetes", "dev.incumbent.coordinators.kubernetes.ApiServer", "begin");
    kubernetes.ifPresent(
        it -> systems.add(MeasuredSystem.of("Kubernetes", "fabric8's LeaderElector", elector(it))));
    kubernetes.ifPresent(it -> incumbent.add(incumbent("Kubernetes", "kubernetes", it)));

    server("jdbc", "dev.incumbent.testing.PostgresServer", "begin")
        .ifPresent(it -> incumbent.add(incumbent("PostgreSQL", "jdbc", it)));
    server("jdbc", "dev.incumbent.testing.MysqlServer", "mariadb")
        .ifPresent(it -> incumbent.add(incumbent("MariaDB", "jdbc", it)));
    systems.addAll(incumbent);
  }

  private Optional<CoordinatorServer> server(String module, String type, String method)
      throws IOException {
    if (!isSelected(module)) {
      return Optional.empty();
    }
    Optional<CoordinatorServer> started = CoordinatorServer.start(module, type, method, log(type));
    started.ifPresent(resources::add);
    return started;
  }

  private boolean isSelected(String module) {
    return modules.isEmpty() || modules.contains(module);
  }

  private static Path log(String name) {
    return DIRECTORY.resolve(name + ".log");
  }

  private static MeasuredSystem incumbent(
      String coordinator, String module, CoordinatorServer server) {
    return MeasuredSystem.of(
        coordinator,
        INCUMBENT,
        (election, name) ->
            CoordinatorServer.java(
                "coordinators/" + module,
                IncumbentCandidate.class.getName(),
                server.url(),
                name,
                election));
  }

  static CandidatePair.Command etcdCandidate(CoordinatorServer server) {
    String endpoint = "http://" + server.address();
    return (election, name) ->
        CoordinatorServer.java(
            "lab/peers", EtcdCandidate.class.getName(), endpoint, name, "60", election);
  }

  static CandidatePair.Command zooKeeperCandidate(CoordinatorServer server) {
    return (election, name) ->
        CoordinatorServer.java(
            "lab/peers",
            ZooKeeperCandidate.class.getName(),
            server.address(),
            name,
            "60000",
            election);
  }

  private static CandidatePair.Command consulLock(CoordinatorServer server) {
    String program = Optional.ofNullable(System.getenv("INCUMBENT_TEST_CONSUL")).orElse("consul");
    String address = "-http-addr=" + server.address();
    return (election, name) ->
        List.of(program, "lock", address, election, "echo elected; exec sleep 100000");
  }

  static CandidatePair.Command elector(CoordinatorServer server) {
    String kubeconfig = server.url().replaceFirst(".*kubeconfig=", "");
    return (election, name) ->
        CoordinatorServer.java(
            "coordinators/kubernetes",
            KubernetesCandidate.class.getName(),
            kubeconfig,
            name,
            election);
  }

  private static Path log(MeasuredSystem system) {
    return log(system.coordinator() + "-" + system.mechanism().replaceAll("\\W", ""));
  }

  /** No other system's candidates run meanwhile. */
  private void onlyHandOver(MeasuredSystem system) throws IOException, InterruptedException {
    allStarted.countDown();
    try (CandidatePair pair = new CandidatePair(system.command(), "hand-over", log(system))) {
      resources.add(pair);
      // Lets the second candidate start.
      Thread.sleep(SHORT_MILLIS);
      handOver(system, pair);
    }
  }

  private void start(MeasuredSystem system) throws IOException, InterruptedException {
    Path log = log(system);
    CandidatePair crashed = new CandidatePair(system.command(), "crash", log);
    resources.add(crashed);
    CandidatePair paused = new CandidatePair(system.command(), "pause", log);
    resources.add(paused);
    executor.execute(
        () -> {
          awaitOthers(system);
          repeat(
              system, untilNanos, () -> system.crashes().add(crashed.crash(settleMillis(system))));
          handOver(system, crashed);
          crashed.close();
        });
    executor.execute(
        () -> {
          awaitOthers(system);
          repeat(system, untilNanos, () -> pause(system, paused));
          paused.close();
        });
  }

  private static long settleMillis(MeasuredSystem system) {
    boolean isIncumbent = system.mechanism().equals(INCUMBENT);
    return untilIdle(system, isIncumbent ? SETTLE_MILLIS : SETTLE_WITHIN_LEASE_MILLIS);
  }

  private static long untilIdle(MeasuredSystem system, long usualMillis) {
    boolean shares = IncumbentCandidate.SHARES_RENEWALS && system.mechanism().equals(INCUMBENT);
    return shares ? QUIESCENT_MILLIS : usualMillis;
  }

  /**
   * Incumbent waits until all processes have started: that load is negligible for a lease of a
   * minute, but not for one of five seconds.
   */
  private void awaitOthers(MeasuredSystem system) {
    if (system.mechanism().equals(INCUMBENT)) {
      awaitAll();
    }
  }

  private void awaitAll() {
    try {
      allStarted.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void handOver(MeasuredSystem system, CandidatePair pair) {
    long settle = system.mechanism().endsWith("LeaderElector") ? ELECTOR_MILLIS : SHORT_MILLIS;
    awaitAll();
    handOvers.acquireUninterruptibly();
    try {
      repeat(
          system,
          Long.MAX_VALUE,
          () -> system.handOvers().add(pair.handOver(untilIdle(system, settle))));
    } finally {
      handOvers.release();
    }
  }

  private static void pause(MeasuredSystem system, CandidatePair pair)
      throws IOException, InterruptedException {
    CandidatePair.Pause pause = pair.pause(untilIdle(system, SETTLE_WITHIN_LEASE_MILLIS));
    system.pauses().add(pause.nanos());
    if (pause.staleBeliefNanos() >= 0) {
      system.staleBeliefs().add(pause.staleBeliefNanos());
    }
  }

  /** A failure is logged, and the completed runs are kept. */
  private void repeat(MeasuredSystem system, long until, Run run) {
    try {
      for (int i = 0; i < runs && System.nanoTime() < until; i++) {
        run.once();
      }
    } catch (IOException | RuntimeException e) {
      System.err.println(system.coordinator() + ", " + system.mechanism() + ": " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Closes the candidates first, because they may be paused, and then the servers. */
  private void closeAll() {
    for (int i = resources.size() - 1; i >= 0; i--) {
      try {
        resources.get(i).close();
      } catch (Exception e) {
        System.err.println("something may still run: " + e);
      }
    }
  }
}
