package dev.incumbent.lab.bench.locks;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.deployment.SystemServers;
import dev.incumbent.lab.bench.driver.AlternatingSlices;
import dev.incumbent.lab.bench.driver.TimeEstimate;
import dev.incumbent.lab.bench.jobs.BenchDatabase;
import dev.incumbent.lab.bench.locks.LockCase.LockWork;
import dev.incumbent.lab.bench.locks.LocksReport.LockResult;
import dev.incumbent.lab.bench.peers.PeerSystems;
import dev.incumbent.lab.harness.LockWorkload;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * {@code bench locks}: acquisitions per second on PostgreSQL beside Spring Integration's {@code
 * JdbcLockRegistry}, and on the built-in cluster beside Curator's {@code InterProcessMutex}. The
 * compared systems stay up, and take turns in short slices.
 *
 * <p>On two processors, the JVM is still compiling Incumbent after the default warm-up. For its
 * final rates, use {@code --warm-up 150s}, which adds 8 minutes.
 *
 * <p>Each system has one process with default settings, in which 1 or 8 threads lock one key, or 8
 * threads lock random keys out of 1,000. The cluster and Curator also run with an empty body and no
 * fence. Threads that want one key queue inside their process, except with Curator, so the
 * benchmark does not measure hand-overs between processes.
 *
 * <p>{@code used-key} and {@code new-key} make the calls of a {@code @Transactional} method with a
 * wide {@code @ClusterLock}. The first cycles through 1,000 keys, more than the client caches. Both
 * sides run without Spring, so its own CPU time is missing; {@code SpringRequestTest} checks that
 * the starter makes as many round trips and commits.
 *
 * <p>In one more case, a second process holds a key, and eight threads keep timing out on it after
 * 10 ms. The rate is that of one more thread, which locks another key. Its costs include those of
 * the timeouts.
 */
public final class LocksBenchmark implements AutoCloseable {
  public static final String NAME = LocksReport.NAME;
  public static final int DEFAULT_RUNS = 10;

  private static final String REGISTRY = "jdbc-lock-registry";
  private static final String CURATOR = "curator";
  private static final String OTHER_VERSION = "other-version-";
  private static final String PEERS = "dev.incumbent.lab.peers.";
  private static final long SLICE_MILLIS = 500;
  private static final long WARM_UP_SLICE_MILLIS = 1_000;
  private static final int THREADS = 8;

  /** Roughly how long a system takes to start, and to use its first keys. */
  private static final long START_MILLIS = 10_000;

  /** Roughly how long it takes to end a slice, and to read the server's counters. */
  private static final long SLICE_OVERHEAD_MILLIS = 100;

  /** Which cases run. */
  public enum LockCases {
    ALL,
    POSTGRESQL,
    /** The rates of one thread on PostgreSQL. */
    ONE_THREAD,
    RECOVERY
  }

  /**
   * What to measure.
   *
   * @param warmUp how long each system works before the runs that count
   * @param latency unless it is zero, the cases on PostgreSQL are repeated with it
   */
  public record LockPlan(int runs, Duration warmUp, Duration latency, LockCases cases) {}

  private final List<String> against;
  private final Path peers;
  private final Consumer<String> progress;
  private final TemporaryDirectory directory;
  private final ChildProcesses clientProcesses;
  private final ChildProcesses serverProcesses;
  private final List<LockResult> results = new ArrayList<>();
  private final List<LockClientProcess> withoutWideGroups = new ArrayList<>();
  private final List<String> violations = new ArrayList<>();

  /**
   * @param against the peers, jars of other versions, or {@code none}; empty for both peers
   * @param peers the jar with their clients
   * @throws CommandFailedException as bad input, if something is unknown or missing
   */
  public LocksBenchmark(List<String> against, Path peers, Consumer<String> progress) {
    this.against = against.isEmpty() ? List.of(REGISTRY, CURATOR) : against;
    for (String name : this.against) {
      if (isOtherVersion(name)) {
        continue;
      }
      if (!List.of(REGISTRY, CURATOR, "none").contains(name)) {
        throw CommandFailedException.badInput(
            "--against '%s' is unknown: allowed %s, %s, none or the files incumbent.jar:incumbent-locks.jar of another version"
                .formatted(name, REGISTRY, CURATOR));
      }
      if (!name.equals("none") && !Files.isRegularFile(peers)) {
        throw CommandFailedException.badInput(
            name
                + " is not built. Run ./incumbent bench locks in a checkout, or add --against none");
      }
    }
    BenchDatabase.requireInstalled();
    this.peers = peers;
    this.progress = progress;
    this.directory = new TemporaryDirectory("incumbent-bench-locks");
    this.clientProcesses = new ChildProcesses(directory.path());
    this.serverProcesses = new ChildProcesses(directory.path());
  }

  /** The command line's jar has no locks, so another version takes two jars. */
  private static boolean isOtherVersion(String name) {
    String[] jars = name.split(File.pathSeparator, -1);
    return jars.length == 2 && Stream.of(jars).map(Path::of).allMatch(Files::isRegularFile);
  }

  /** Wide groups exist from 0.7.0. */
  private static boolean hasWideGroups(String jars) {
    String locks = jars.split(File.pathSeparator, -1)[1];
    try (ZipFile jar = new ZipFile(locks)) {
      return jar.getEntry("dev/incumbent/locks/LockWidth.class") != null;
    } catch (IOException _) {
      throw CommandFailedException.badInput("--against '" + locks + "' is not a readable jar");
    }
  }

  /** The directory with the servers' data and the logs, until this is closed. */
  public Path directory() {
    return directory.path();
  }

  /** Roughly how long {@link #run} takes on an idle machine. */
  private long estimateMillis(LockPlan plan) {
    long current = against.contains(REGISTRY) ? 2 : 1;
    long all = current + against.stream().filter(LocksBenchmark::isOtherVersion).count();
    if (plan.cases() == LockCases.RECOVERY) {
      return all * LockRecovery.ESTIMATE_MILLIS;
    }
    long millis =
        all * estimateMillis(plan, measuredCases(postgresqlCases(plan), plan.latency(), plan));
    if (plan.cases() != LockCases.ONE_THREAD) {
      millis += current * LockRecovery.ESTIMATE_MILLIS;
    }
    if (plan.cases() == LockCases.ALL) {
      millis +=
          (against.contains(CURATOR) ? 2 : 1)
              * estimateMillis(plan, measuredCases(clusterCases(), Duration.ZERO, plan));
    }
    return millis;
  }

  private static long estimateMillis(LockPlan plan, List<LockCase> cases) {
    long sliceMillis = SLICE_MILLIS + SLICE_OVERHEAD_MILLIS;
    return START_MILLIS + plan.warmUp().toMillis() + sliceMillis * plan.runs() * cases.size();
  }

  /** Passes each table to {@code tables} as soon as it is measured. */
  public LocksReport run(LockPlan plan, Consumer<String> tables) throws InterruptedException {
    progress.accept(TimeEstimate.text(estimateMillis(plan)));
    BenchDatabase server = new BenchDatabase(serverProcesses, directory().resolve("data"));
    Path own = Path.of(System.getProperty("java.class.path"));
    String main = IncumbentLockClient.class.getName();
    List<LockClientProcess> systems = new ArrayList<>();
    systems.add(start(server, "incumbent-postgresql", own, main));
    for (String jars : against.stream().filter(LocksBenchmark::isOtherVersion).toList()) {
      Path classes = Path.of(jars + File.pathSeparator + own);
      systems.add(start(server, OTHER_VERSION + systems.size(), classes, main));
      if (!hasWideGroups(jars)) {
        withoutWideGroups.add(systems.getLast());
      }
    }
    if (against.contains(REGISTRY)) {
      systems.add(start(server, REGISTRY, peers, PEERS + "RegistryLockClient"));
    }
    if (plan.cases() != LockCases.RECOVERY) {
      String table = LocksReport.rateTable(compareOnPostgresql(systems, plan));
      tables.accept(LocksReport.LEGEND + "\n" + table);
      systems.removeIf(it -> it.name().startsWith(OTHER_VERSION));
    }
    if (plan.cases() == LockCases.ONE_THREAD) {
      return new LocksReport(results, List.of(), violations);
    }
    systems.removeAll(withoutWideGroups);
    List<LockRecovery> recoveries = new ArrayList<>();
    for (LockClientProcess system : systems) {
      progress.accept("stalling and overloading " + system.name());
      recoveries.add(LockRecovery.measure(system));
      system.end(); // Its backlog would slow down the next one.
    }
    tables.accept(LocksReport.recoveryTable(recoveries));
    if (plan.cases() == LockCases.ALL) {
      tables.accept(LocksReport.rateTable(compareOnClusters(server, own, plan)));
    }
    return new LocksReport(results, recoveries, violations);
  }

  private List<LockResult> compareOnClusters(BenchDatabase server, Path own, LockPlan plan)
      throws InterruptedException {
    String main = IncumbentLockClient.class.getName();
    List<LockClientProcess> systems = new ArrayList<>();
    systems.add(start(server, "incumbent-cluster", own, main, serve(new IncumbentSystem())));
    if (against.contains(CURATOR)) {
      String ensemble = serve(PeerSystems.zooKeeper(peers));
      systems.add(start(server, CURATOR, peers, PEERS + "CuratorLockClient", ensemble));
    }
    return compare(systems, clusterCases(), Duration.ZERO, plan);
  }

  private List<LockResult> compareOnPostgresql(List<LockClientProcess> systems, LockPlan plan)
      throws InterruptedException {
    LockCase used = LockCase.request(LockWork.USED_KEY);
    for (LockClientProcess system : supporting(systems, used)) {
      long keys = 0;
      while (keys < LockWorkload.MAX_KEYS) {
        keys = system.ask("use-keys")[0];
      }
    }
    return compare(systems, postgresqlCases(plan), plan.latency(), plan);
  }

  private static List<LockCase> postgresqlCases(LockPlan plan) {
    return Stream.concat(
            loops(LockWork.UPDATE),
            Stream.of(LockWork.USED_KEY, LockWork.NEW_KEY).map(LockCase::request))
        .filter(it -> it.threads() == 1 || plan.cases() != LockCases.ONE_THREAD)
        .toList();
  }

  private static List<LockCase> clusterCases() {
    return Stream.concat(loops(LockWork.EMPTY), loops(LockWork.UPDATE)).toList();
  }

  /** The cases of the warm-up, and those that only count. */
  private static List<LockCase> measuredCases(
      List<LockCase> cases, Duration latency, LockPlan plan) {
    List<LockCase> all = new ArrayList<>(cases);
    if (!latency.isZero()) {
      cases.forEach(it -> all.add(it.withLatency(latency)));
    }
    if (plan.cases() != LockCases.ONE_THREAD) {
      // Last, because its second process would add load to the other cases.
      all.add(new LockCase(LockWork.UPDATE, 1, 1, Duration.ZERO, THREADS));
    }
    return all;
  }

  private List<LockClientProcess> supporting(List<LockClientProcess> systems, LockCase test) {
    return systems.stream()
        .filter(it -> !test.isRequest() || !withoutWideGroups.contains(it))
        .toList();
  }

  private static Stream<LockCase> loops(LockWork work) {
    return Stream.of(
        LockCase.of(work, 1, 1),
        LockCase.of(work, THREADS, 1),
        LockCase.of(work, THREADS, LockWorkload.MAX_KEYS));
  }

  private LockClientProcess start(BenchDatabase server, String name, Path classes, String... call) {
    return new LockClientProcess(clientProcesses, server, name, classes, List.of(call));
  }

  private String serve(ComparedSystem system) throws InterruptedException {
    progress.accept("starting the servers of " + system.name());
    SystemServers servers = system.servers(serverProcesses, directory());
    servers.start();
    return servers.endpoints();
  }

  private List<LockResult> compare(
      List<LockClientProcess> systems, List<LockCase> cases, Duration latency, LockPlan plan)
      throws InterruptedException {
    String names = String.join(" and ", systems.stream().map(LockClientProcess::name).toList());
    progress.accept("warming up " + names);
    long rounds = plan.warmUp().toMillis() / WARM_UP_SLICE_MILLIS / cases.size();
    List<List<LockResult>> coldRounds = new ArrayList<>();
    for (int round = 0; round < rounds; round++) {
      List<LockResult> measured = measure(systems, cases, 1, WARM_UP_SLICE_MILLIS);
      if (4L * round / rounds == 1) {
        coldRounds.add(measured);
      }
    }
    progress.accept("measuring " + names);
    List<LockResult> warm =
        measure(systems, measuredCases(cases, latency, plan), plan.runs(), SLICE_MILLIS);
    for (List<LockResult> cold : coldRounds) {
      for (int i = 0; i < cold.size(); i++) {
        warm.get(i).rate().beside(LocksReport.COLD, "per second").addAll(cold.get(i).rate());
      }
    }
    results.addAll(warm);
    systems.forEach(client -> client.findLostUpdates().ifPresent(violations::add));
    return warm;
  }

  private List<LockResult> measure(
      List<LockClientProcess> all, List<LockCase> cases, int rounds, long millis)
      throws InterruptedException {
    List<LockResult> measured = new ArrayList<>();
    for (LockCase test : cases) {
      List<LockClientProcess> systems = supporting(all, test);
      List<Figure> rates = systems.stream().map(_ -> Figure.in("per second")).toList();
      AlternatingSlices slices =
          AlternatingSlices.measure(
              systems.size(), rounds, i -> systems.get(i).measure(test, millis, rates.get(i)));
      for (int i = 0; i < systems.size(); i++) {
        measured.add(
            new LockResult(
                systems.get(i).name(),
                test,
                rates.get(i),
                i > 0 ? slices.ratio(0, i) : Optional.empty(),
                i > 1 ? slices.ratio(i - 1, i) : Optional.empty()));
      }
    }
    return measured;
  }

  /** Stops every process, and deletes their data. Idempotent. */
  @Override
  public synchronized void close() {
    clientProcesses.close();
    serverProcesses.close();
    directory.close();
  }
}
