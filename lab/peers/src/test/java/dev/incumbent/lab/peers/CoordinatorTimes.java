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
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Measures a crash, a pause and a hand-over on each coordinator, with Incumbent and with that
 * server's usual election mechanism. Crashes and pauses mostly wait for leases, so all systems run
 * them concurrently. Hand-overs are short, so the systems then take turns, and their waits overlap.
 *
 * <p>Where renewals can be shared, Incumbent also runs with that setting, and on a {@link
 * Baseline}.
 */
final class CoordinatorTimes {
  private static final Path DIRECTORY = Path.of("target", "coordinators").toAbsolutePath();
  private static final String INCUMBENT = "Incumbent";
  private static final String SHARED = INCUMBENT + " with shared renewals";

  /** Measures only Incumbent's crashes, no pauses, and then hand-overs until the time is up. */
  private static final boolean QUICK = Boolean.getBoolean("quick");

  /**
   * Long enough for a replacement process to campaign, which may take longer than Incumbent's
   * lease, and for the record to become quiescent after that.
   */
  private static final long SETTLE_MILLIS = 18_000;

  /** Between the systems' crashes, so that their replacements do not all start at the same time. */
  private static final long STAGGER_MILLIS = 3_000;

  /** The wait if the replacement can start during a long lease, or if no process has to start. */
  private static final long SETTLE_WITHIN_LEASE_MILLIS = 6_000;

  /**
   * Long enough for a record to become quiescent after a join, which takes about eight renewals.
   */
  private static final long QUIESCENT_MILLIS = 12_000;

  /**
   * Long enough for a leader that has resigned to rejoin or exit, before the next system's turn.
   */
  private static final long REJOIN_MILLIS = 250;

  private static final long SHORT_MILLIS = 1_000;

  /** Long enough for a LeaderElector that has resigned to campaign again. */
  private static final long ELECTOR_MILLIS = 8_000;

  private final int runs;
  private final long untilNanos;
  private final boolean handOversOnly;
  private final List<String> modules;
  private final Optional<Baseline> baseline = Baseline.fromEnvironment();
  private final List<AutoCloseable> resources = new CopyOnWriteArrayList<>();
  private final List<MeasuredSystem> systems = new ArrayList<>();
  private final ExecutorService executor = Executors.newCachedThreadPool();
  private final CountDownLatch allStarted = new CountDownLatch(1);

  /** The systems that can still hand over. */
  private final List<Turn> turns = new CopyOnWriteArrayList<>();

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

    private boolean isIncumbent() {
      return mechanism.startsWith(INCUMBENT);
    }

    /** An election of its own, because the systems of a coordinator share its server. */
    private String election(String purpose) {
      return purpose + "-" + mechanism.replaceAll("\\W", "");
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

  /** A system's candidates, which hand over once in every round. */
  private static final class Turn {
    private final MeasuredSystem system;
    private final CandidatePair pair;
    private long readyNanos;

    private Turn(MeasuredSystem system, CandidatePair pair) {
      this.system = system;
      this.pair = pair;
    }

    private void restFor(long millis) throws IOException {
      pair.replaceDead();
      readyNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private void handOver() throws IOException, InterruptedException {
      TimeUnit.NANOSECONDS.sleep(readyNanos - System.nanoTime());
      system.handOvers().add(pair.handOver());
      Thread.sleep(REJOIN_MILLIS);
      boolean isElector = system.mechanism().endsWith("LeaderElector");
      restFor(untilIdle(system, isElector ? ELECTOR_MILLIS : SHORT_MILLIS));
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
      start(system);
    }
    allStarted.countDown();
    executor.shutdown();
    executor.awaitTermination(1, TimeUnit.HOURS);
    System.err.println("Rounds of hand-overs: " + handOverInTurns());
    System.out.println("| coordinator | elected by | crash | pause | then two lead | hand-over |");
    System.out.println("|---|---|---|---|---|---|");
    systems.forEach(system -> System.out.println(system.row(runs)));
  }

  /** The systems start one by one. The longest lease, a minute, sets the pace of the crashes. */
  private long estimateMillis() {
    long leftMillis = TimeUnit.NANOSECONDS.toMillis(Math.max(0, untilNanos - System.nanoTime()));
    if (QUICK) {
      return leftMillis;
    }
    long crashMillis = handOversOnly ? 0 : Math.min(runs * 60_000L, leftMillis + 30_000);
    return crashMillis
        + systems.size() * (5_000 + STAGGER_MILLIS)
        + SETTLE_MILLIS
        + runs * QUIESCENT_MILLIS;
  }

  /** Adds the systems with the longest leases first, because they take longest. */
  private void addSystems() throws IOException, InterruptedException {
    List<MeasuredSystem> incumbent = new ArrayList<>();
    Optional<CoordinatorServer> etcd = server("etcd", "dev.incumbent.testing.EtcdServer", "begin");
    etcd.ifPresent(
        it -> systems.add(MeasuredSystem.of("etcd", "jetcd's Election", etcdCandidate(it))));
    etcd.ifPresent(it -> incumbent.addAll(variants("etcd", "etcd", it)));

    if (isSelected("zookeeper")) {
      CoordinatorServer zookeeper = CoordinatorServer.startZooKeeper(DIRECTORY, log("zookeeper"));
      resources.add(zookeeper);
      systems.add(
          MeasuredSystem.of("ZooKeeper", "Curator's LeaderLatch", zooKeeperCandidate(zookeeper)));
      incumbent.addAll(variants("ZooKeeper", "zookeeper", zookeeper));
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

    server("postgresql", "jdbc", "dev.incumbent.testing.PostgresServer", "begin")
        .ifPresent(it -> incumbent.addAll(variants("PostgreSQL", "jdbc", it)));
    server("mariadb", "jdbc", "dev.incumbent.testing.MysqlServer", "mariadb")
        .ifPresent(it -> incumbent.add(incumbent("MariaDB", "jdbc", it)));
    systems.addAll(incumbent);
  }

  private Optional<CoordinatorServer> server(String module, String type, String method)
      throws IOException {
    return server(module, module, type, method);
  }

  private Optional<CoordinatorServer> server(String name, String module, String type, String method)
      throws IOException {
    if (!isSelected(name) && !isSelected(module)) {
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

  /** The baseline if there is one, the default, and shared renewals. */
  private List<MeasuredSystem> variants(
      String coordinator, String module, CoordinatorServer server) {
    MeasuredSystem usual = incumbent(coordinator, module, server);
    List<MeasuredSystem> variants = new ArrayList<>();
    baseline.ifPresent(it -> variants.add(variant(usual, INCUMBENT + ", baseline", it::run)));
    variants.add(usual);
    variants.add(variant(usual, SHARED, CoordinatorTimes::withSharedRenewals));
    return variants;
  }

  private static MeasuredSystem variant(
      MeasuredSystem usual, String mechanism, UnaryOperator<List<String>> change) {
    return MeasuredSystem.of(
        usual.coordinator(),
        mechanism,
        (election, name) -> change.apply(usual.command().of(election, name)));
  }

  private static List<String> withSharedRenewals(List<String> java) {
    List<String> command = new ArrayList<>(java);
    command.add(1, "-D" + IncumbentCandidate.SHARED_RENEWALS + "=true");
    return command;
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
    return (election, _) ->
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

  private CandidatePair pair(MeasuredSystem system, String purpose)
      throws IOException, InterruptedException {
    CandidatePair pair = new CandidatePair(system.command(), system.election(purpose), log(system));
    resources.add(pair);
    return pair;
  }

  /** Starts a system's candidates, and its crashes and pauses in the background. */
  private void start(MeasuredSystem system) throws IOException, InterruptedException {
    CandidatePair crashed = pair(system, "crash");
    turns.add(new Turn(system, crashed));
    if (handOversOnly || (QUICK && !system.isIncumbent())) {
      return;
    }
    if (!QUICK) {
      CandidatePair paused = pair(system, "pause");
      executor.execute(() -> {
        repeat(system, () -> pause(system, paused));
        paused.close();
      });
    }
    executor.execute(() -> repeat(system, () -> crash(system, crashed)));
  }

  private static long settleMillis(MeasuredSystem system) {
    return untilIdle(system, system.isIncumbent() ? SETTLE_MILLIS : SETTLE_WITHIN_LEASE_MILLIS);
  }

  private static long untilIdle(MeasuredSystem system, long usualMillis) {
    return Math.max(usualMillis, system.mechanism().equals(SHARED) ? QUIESCENT_MILLIS : 0);
  }

  /**
   * Incumbent waits until all processes have started: that load is negligible for a lease of a
   * minute, but not for one of five seconds.
   */
  private void awaitOthers(MeasuredSystem system) throws InterruptedException {
    if (system.isIncumbent()) {
      allStarted.await();
      int place = systems.stream().filter(MeasuredSystem::isIncumbent).toList().indexOf(system);
      Thread.sleep(place * STAGGER_MILLIS);
    }
  }

  /** Returns the number of rounds. A system that fails takes no further turn. */
  private int handOverInTurns() throws IOException {
    for (Turn turn : turns) {
      turn.restFor(settleMillis(turn.system));
    }
    int rounds = 0;
    while (QUICK ? System.nanoTime() < untilNanos && !turns.isEmpty() : rounds < runs) {
      for (Turn turn : turns) {
        if (!succeeds(turn.system, turn::handOver)) {
          turns.remove(turn);
        }
      }
      rounds++;
    }
    return rounds;
  }

  private static void crash(MeasuredSystem system, CandidatePair pair)
      throws IOException, InterruptedException {
    system.crashes().add(pair.crash(settleMillis(system)));
    pair.replaceDead();
  }

  private static void pause(MeasuredSystem system, CandidatePair pair)
      throws IOException, InterruptedException {
    CandidatePair.Pause pause = pair.pause(untilIdle(system, SETTLE_WITHIN_LEASE_MILLIS));
    system.pauses().add(pause.nanos());
    if (pause.staleBeliefNanos() >= 0) {
      system.staleBeliefs().add(pause.staleBeliefNanos());
    }
  }

  private void repeat(MeasuredSystem system, Run run) {
    Run all =
        () -> {
          awaitOthers(system);
          for (int i = 0; i < runs && System.nanoTime() < untilNanos; i++) {
            run.once();
          }
        };
    var _ = succeeds(system, all);
  }

  /** A failure is logged, and the completed runs are kept. */
  private static boolean succeeds(MeasuredSystem system, Run run) {
    try {
      run.once();
      return true;
    } catch (IOException | RuntimeException e) {
      System.err.println(system.coordinator() + ", " + system.mechanism() + ": " + e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return false;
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
