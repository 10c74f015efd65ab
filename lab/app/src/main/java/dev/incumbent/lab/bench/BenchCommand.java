package dev.incumbent.lab.bench;

import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.DurationConverter;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.lab.bench.database.DatabaseCrashBenchmark;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.IncumbentVariant;
import dev.incumbent.lab.bench.driver.Benchmark;
import dev.incumbent.lab.bench.driver.BenchmarkJson;
import dev.incumbent.lab.bench.driver.BenchmarkResult;
import dev.incumbent.lab.bench.driver.BenchmarkText;
import dev.incumbent.lab.bench.driver.Comparison;
import dev.incumbent.lab.bench.driver.MachineDescription;
import dev.incumbent.lab.bench.driver.RateWorkload;
import dev.incumbent.lab.bench.jobs.Burst;
import dev.incumbent.lab.bench.jobs.BurstBenchmark;
import dev.incumbent.lab.bench.jobs.BurstReport;
import dev.incumbent.lab.bench.jobs.JobsBenchmark;
import dev.incumbent.lab.bench.jobs.JobsReport;
import dev.incumbent.lab.bench.jobs.LatenessBenchmark;
import dev.incumbent.lab.bench.jobs.QueueBenchmark;
import dev.incumbent.lab.bench.jobs.QueueReport;
import dev.incumbent.lab.bench.locks.LocksBenchmark;
import dev.incumbent.lab.bench.locks.LocksReport;
import dev.incumbent.lab.bench.peers.PeerSystems;
import dev.incumbent.lab.bench.regions.RegionsBenchmark;
import dev.incumbent.lab.bench.shards.ShardsBenchmark;
import dev.incumbent.output.Output;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code bench}: runs a benchmark, and checks the guarantees during the run. */
@Command(
    name = "bench",
    description = {
      "Runs a benchmark on three servers and three candidates, and checks the history.",
      "Each is a separate process. Other systems are measured by the same driver on "
          + "their own servers, alternating with Incumbent.",
      "'bench crash --coordinator jdbc:...' measures fast failover in that PostgreSQL, "
          + "MySQL or MariaDB, using temporary schemas.",
      "'bench jobs' runs scheduled jobs under faults beside ShedLock and db-scheduler, on a "
          + "PostgreSQL that it starts.",
      "'bench jobs-burst' measures jobs that are due together, beside db-scheduler.",
      "'bench queue' measures queued jobs, also under faults, beside db-scheduler.",
      "'bench locks' measures fenced locks, beside Spring Integration's and Curator's.",
      "'bench regions' measures three distant regions beside etcd. It requires root.",
      "Exits with 1 if a guarantee is violated. Run it on an otherwise idle machine."
    })
public final class BenchCommand implements Callable<Integer> {
  private static final int MAX_RUNS = 50;

  @Parameters(
      paramLabel = "NAME",
      description = "The benchmark: ${COMPLETION-CANDIDATES}.",
      completionCandidates = BenchmarkNames.class)
  private String name = "";

  @Option(
      names = "--runs",
      paramLabel = "N",
      description = "The number of measurements. Default: depends on the benchmark.")
  private @Nullable Integer runs;

  @Option(
      names = "--against",
      split = ",",
      paramLabel = "PEER",
      description =
          "Also measure these systems for comparison: etcd, zookeeper, or etcd-best, "
              + "zookeeper-best for only their tuned settings. Requires a source "
              + "checkout. For a variant of the built-in cluster: another version's jar, or "
              + "'NAME=WORDS' with any of a jar, tls, and server JVM options that replace the "
              + "launcher's. For jobs: shedlock, db-scheduler, db-scheduler-tuned or none; "
              + "default: all. For jobs-burst: db-scheduler (the default), none, or the jar of "
              + "another version of Incumbent. For queue: db-scheduler (the default) or none. "
              + "For locks: jdbc-lock-registry, curator, none, "
              + "or another version as incumbent.jar:incumbent-locks.jar; "
              + "default: both.")
  private List<String> against = List.of();

  @Option(names = "--tls", description = "Also measure the built-in cluster with mutual TLS.")
  private boolean tls;

  @Option(
      names = "--as-shipped",
      description = "For writes, cycles and renewals: leave out the rows with equal compilers.")
  private boolean asShipped;

  @Option(
      names = "--duration",
      paramLabel = "D",
      converter = DurationConverter.class,
      description =
          "How long 'bench jobs' injects faults (default: 5m), or 'bench regions' observes (10m). Range: 1m to 1h.")
  private @Nullable Duration duration;

  @Option(
      names = "--lateness",
      description =
          "For jobs: inject no faults, and measure for 200s how late runs start. "
              + "--against then takes shedlock (the default), none, or another version's jar.")
  private boolean lateness;

  @Mixin private final ScaleOptions scale = new ScaleOptions();
  @Mixin private final QueueOptions queue = new QueueOptions();

  private final GlobalOptions options;

  /** The names of all benchmarks. */
  static final class BenchmarkNames implements Iterable<String> {
    @Override
    public Iterator<String> iterator() {
      return Benchmarks.names().iterator();
    }
  }

  public BenchCommand(GlobalOptions options) {
    this.options = options;
  }

  /** Only the option selects a database, because the environment may name a production one. */
  private Benchmark benchmark() {
    Benchmark named = Benchmarks.of(name);
    if (named.procedure() instanceof RateWorkload) {
      return named;
    }
    scale.rejectUnrelated(false, named.procedure() instanceof ShardsBenchmark);
    if (named.procedure() instanceof ShardsBenchmark shards) {
      Optional<String> url = options.givenCoordinator().filter(it -> !it.startsWith("incumbent:"));
      return scale.applyTo(shards, url).named(name);
    }
    return options
        .givenCoordinator()
        .filter(uri -> named.equals(Benchmarks.CRASH) && !uri.startsWith("incumbent:"))
        .map(url -> DatabaseCrashBenchmark.at(named, url))
        .orElse(named);
  }

  @Override
  public Integer call() throws InterruptedException {
    boolean isRate =
        Benchmarks.ALL.stream()
            .anyMatch(it -> it.name().equals(name) && it.procedure() instanceof RateWorkload);
    if (asShipped && !isRate) {
      throw CommandFailedException.badInput("--as-shipped is only for writes, cycles and renewals");
    }
    if (queue.isGiven() && !name.equals(QueueBenchmark.NAME)) {
      throw CommandFailedException.badInput("--rows and --cases are only for 'bench queue'");
    }
    if (name.equals(JobsBenchmark.NAME)) {
      return measureJobs();
    }
    if (lateness) {
      throw CommandFailedException.badInput("--lateness is only for 'bench jobs'");
    }
    if (name.equals(RegionsBenchmark.NAME)) {
      return measureRegions();
    }
    if (duration != null) {
      throw CommandFailedException.badInput(
          "--duration is only for 'bench jobs' and 'bench regions'. Use --runs");
    }
    if (name.equals(BurstBenchmark.NAME)) {
      return measureBursts();
    }
    if (name.equals(QueueBenchmark.NAME)) {
      return measureQueue();
    }
    if (name.equals(LocksBenchmark.NAME)) {
      return measureLocks();
    }
    Benchmark benchmark = benchmark();
    int runCount = benchmark.requireRuns(runs == null ? benchmark.runs().byDefault() : runs);
    Duration warmUp = isRate ? scale.rateWarmUp() : Duration.ZERO;
    List<ComparedSystem> systems = systems(benchmark, isRate && !asShipped);
    Output output = options.output();
    try (Comparison comparison = new Comparison(output::note, warmUp)) {
      Thread cleanup = new Thread(comparison::close, "bench-stop");
      Runtime.getRuntime().addShutdownHook(cleanup);
      BenchmarkResult result = comparison.run(benchmark, systems, runCount);
      Runtime.getRuntime().removeShutdownHook(cleanup);
      output.answer(() -> BenchmarkText.table(result), () -> BenchmarkJson.of(result));
      return result.clean() ? ExitCode.DONE : ExitCode.NO;
    }
  }

  /** Incumbent comes first. The rows with equal compilers come last, so a peer keeps its index. */
  private List<ComparedSystem> systems(Benchmark benchmark, boolean equalCompilers) {
    List<ComparedSystem> systems = new ArrayList<>(benchmark.procedure().systems());
    if (tls) {
      Benchmarks.requireVariantSupport(benchmark, "--tls");
      systems.add(IncumbentVariant.shipped(true));
    }
    for (String text : against.stream().filter(IncumbentVariant::isVariant).toList()) {
      Benchmarks.requireVariantSupport(benchmark, "--against '" + text + "'");
      IncumbentVariant variant = IncumbentVariant.parse(text);
      // The class data archive fits only this build, and would give it an advantage.
      variant.jar().ifPresent(_ -> System.clearProperty("incumbent.archive"));
      systems.add(variant);
    }
    List<String> peers = against.stream().filter(it -> !IncumbentVariant.isVariant(it)).toList();
    systems.addAll(
        PeerSystems.require(
            benchmark, peers, options.surroundings().environment(), PeerSystems.jar()));
    if (equalCompilers && (tls || !peers.isEmpty())) {
      IncumbentVariant.shipped(false).withEqualCompilers().ifPresent(systems::add);
      if (tls) {
        IncumbentVariant.shipped(true).withEqualCompilers().ifPresent(systems::add);
      }
    }
    if (systems.stream().map(ComparedSystem::name).distinct().count() < systems.size()) {
      throw CommandFailedException.badInput(
          "--against gives two systems the same name. Name each variant, as in 'old=incumbent.jar'");
    }
    return systems;
  }

  private int measureRegions() throws InterruptedException {
    scale.rejectUnrelated(false, false);
    if (tls || !against.stream().allMatch("etcd"::equals)) {
      throw CommandFailedException.badInput(
          "'bench regions' always runs beside etcd, without TLS. Omit --tls and --against");
    }
    Output output = options.output();
    BenchmarkResult result =
        new RegionsBenchmark(Optional.ofNullable(duration), Optional.ofNullable(runs), output::note)
            .run(options.surroundings().environment());
    output.answer(() -> BenchmarkText.table(result), () -> BenchmarkJson.of(result));
    return result.clean() ? ExitCode.DONE : ExitCode.NO;
  }

  private int measureBursts() throws InterruptedException {
    scale.rejectUnrelated(true, false);
    if (tls) {
      throw CommandFailedException.badInput(
          "--tls is not for 'bench jobs-burst', which uses a database");
    }
    int runCount = requireRuns(1);
    List<Burst> bursts =
        scale.bursts().stream().flatMap(it -> Collections.nCopies(runCount, it).stream()).toList();
    Output output = options.output();
    try (BurstBenchmark benchmark =
        new BurstBenchmark(
            scale.limit(), scale.mariadb, against, PeerSystems.jar(), output::note)) {
      Thread cleanup = new Thread(benchmark::close, "bench-stop");
      Runtime.getRuntime().addShutdownHook(cleanup);
      MachineDescription machine = MachineDescription.now(benchmark.directory());
      BurstReport report = benchmark.run(bursts, this::printTable);
      Runtime.getRuntime().removeShutdownHook(cleanup);
      JsonObject json = report.json();
      json.add("machine", machine.toJson());
      output.answer(() -> "\n" + machine + "\n" + report.verdict(), () -> json);
      return report.violations().isEmpty() ? ExitCode.DONE : ExitCode.NO;
    }
  }

  private int measureQueue() throws InterruptedException {
    scale.rejectUnrelated(false, false);
    if (tls) {
      throw CommandFailedException.badInput(
          "--tls is not for 'bench queue', which uses a database");
    }
    int runCount = requireRuns(3);
    List<Integer> rows = queue.rows();
    try (QueueBenchmark benchmark = new QueueBenchmark(against, PeerSystems.jar())) {
      Thread cleanup = new Thread(benchmark::close, "bench-stop");
      Runtime.getRuntime().addShutdownHook(cleanup);
      MachineDescription machine = MachineDescription.now(benchmark.directory());
      options.output().note("starting the replicas, and warming them up");
      QueueReport report = benchmark.run(queue.cases(), rows, runCount, this::printTable);
      Runtime.getRuntime().removeShutdownHook(cleanup);
      JsonObject json = report.json();
      json.add("machine", machine.toJson());
      options.output().answer(() -> "\n" + machine + "\n" + report.verdict(), () -> json);
      return report.violations().isEmpty() ? ExitCode.DONE : ExitCode.NO;
    }
  }

  /** JSON is one object, which is printed at the end. */
  private void printTable(String table) {
    Output output = options.output();
    if (!output.isJson()) {
      output.answer(() -> table, JsonObject::new);
    }
  }

  private int requireRuns(int byDefault) {
    int runCount = runs == null ? byDefault : runs;
    if (runCount < 1 || runCount > MAX_RUNS) {
      throw CommandFailedException.badInput(
          "--runs '" + runCount + "' is rejected; expected 1 to " + MAX_RUNS);
    }
    return runCount;
  }

  private int measureLocks() throws InterruptedException {
    if (tls) {
      throw CommandFailedException.badInput("--tls is not for 'bench locks'");
    }
    var plan = scale.lockPlan(requireRuns(LocksBenchmark.DEFAULT_RUNS));
    Output output = options.output();
    try (LocksBenchmark benchmark = new LocksBenchmark(against, PeerSystems.jar(), output::note)) {
      Thread cleanup = new Thread(benchmark::close, "bench-stop");
      Runtime.getRuntime().addShutdownHook(cleanup);
      MachineDescription machine = MachineDescription.now(benchmark.directory());
      LocksReport report = benchmark.run(plan, this::printTable);
      Runtime.getRuntime().removeShutdownHook(cleanup);
      JsonObject json = report.json();
      json.add("machine", machine.toJson());
      output.answer(() -> "\n" + machine + "\n" + report.verdict(), () -> json);
      return report.violations().isEmpty() ? ExitCode.DONE : ExitCode.NO;
    }
  }

  private int measureJobs() throws InterruptedException {
    scale.rejectUnrelated(false, false);
    if (tls) {
      throw CommandFailedException.badInput("--tls is not for 'bench jobs', which uses a database");
    }
    if (runs != null) {
      throw CommandFailedException.badInput("--runs is not for 'bench jobs'. Use --duration");
    }
    Output output = options.output();
    if (lateness) {
      return new LatenessBenchmark(Optional.ofNullable(duration), against, PeerSystems.jar())
          .run(output);
    }
    Duration time = duration == null ? JobsBenchmark.DEFAULT_DURATION : duration;
    try (JobsBenchmark benchmark =
        new JobsBenchmark(time, against, PeerSystems.jar(), output::note)) {
      Thread cleanup = new Thread(benchmark::close, "bench-stop");
      Runtime.getRuntime().addShutdownHook(cleanup);
      MachineDescription machine = MachineDescription.now(benchmark.directory());
      JobsReport report = benchmark.run();
      Runtime.getRuntime().removeShutdownHook(cleanup);
      JsonObject json = report.json();
      json.add("machine", machine.toJson());
      output.answer(() -> report.text(machine.toString()), () -> json);
      return report.violations().isEmpty() ? ExitCode.DONE : ExitCode.NO;
    }
  }
}
