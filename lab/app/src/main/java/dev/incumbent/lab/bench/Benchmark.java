package dev.incumbent.lab.bench;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.lab.bench.jobs.BurstBenchmark;
import dev.incumbent.lab.bench.jobs.JobsBenchmark;
import java.util.List;
import java.util.stream.Stream;

/**
 * What can be measured.
 *
 * @param word the name that people and programs know it by
 * @param what is measured, from when to when
 */
record Benchmark(
    String word,
    String what,
    MeasuredUnit unit,
    Runs runs,
    BenchmarkProcedure workload,
    PeerSettings peerSettings) {
  /**
   * How often it is done.
   *
   * @param usual unless it is said
   * @param most that can be asked for
   * @param uncounted before those that are counted, in each round; a {@link RateWorkload} has its
   *     own rule
   */
  record Runs(int usual, int most, int uncounted) {}

  /** At which settings peers are measured: what is noticed by silence depends on them. */
  enum PeerSettings {
    /** At none: ours is compared with itself, or they have nothing that could be measured so. */
    NONE,
    /** Of etcd at its defaults: ZooKeeper's clients cannot be asked for it. */
    ETCD_ALONE,
    DEFAULT,
    DEFAULT_AND_BEST
  }

  static final Benchmark HANDOVER =
      new Benchmark(
          "handover",
          "planned hand-over: the old leader's work has returned, to another's elected",
          MeasuredUnit.MILLIS,
          new Runs(100, 1_000, 50),
          new HandoverBenchmark(),
          PeerSettings.DEFAULT);

  static final Benchmark CRASH =
      new Benchmark(
          "crash",
          "kill -9 of the leader's process, to another's elected",
          MeasuredUnit.MILLIS,
          new Runs(15, 200, 1),
          new CrashBenchmark(),
          PeerSettings.DEFAULT_AND_BEST);

  static final Benchmark WRITES =
      new Benchmark(
          "writes",
          "fenced replicated writes of 256 bytes a second, one client",
          MeasuredUnit.A_SECOND,
          new Runs(15, 1_000, 0),
          new OperationRate("write", 1),
          PeerSettings.DEFAULT);

  static final Benchmark WRITES_64 =
      new Benchmark(
          "writes-64",
          "fenced replicated writes of 256 bytes a second, 64 clients",
          MeasuredUnit.A_SECOND,
          new Runs(15, 1_000, 0),
          new OperationRate("write", 64),
          PeerSettings.DEFAULT);

  static final Benchmark CYCLES =
      new Benchmark(
          "cycles",
          "an election acquired and released, times a second, one election",
          MeasuredUnit.A_SECOND,
          new Runs(15, 1_000, 0),
          new OperationRate("cycle", 1),
          PeerSettings.DEFAULT);

  static final Benchmark CYCLES_64 =
      new Benchmark(
          "cycles-64",
          "an election acquired and released, times a second, 64 elections at once",
          MeasuredUnit.A_SECOND,
          new Runs(15, 1_000, 0),
          new OperationRate("cycle", 64),
          PeerSettings.DEFAULT);

  static final Benchmark COORDINATOR_CRASH =
      new Benchmark(
          "coordinator-crash",
          "kill -9 of the coordinator's own leader, to the next acknowledged write that began later",
          MeasuredUnit.MILLIS,
          new Runs(15, 200, 1),
          new CoordinatorCrashBenchmark(),
          PeerSettings.DEFAULT_AND_BEST);

  static final Benchmark PAUSE =
      new Benchmark(
          "pause",
          "SIGSTOP of the leader's process, to another's elected",
          MeasuredUnit.MILLIS,
          new Runs(15, 200, 1),
          new PauseBenchmark(),
          PeerSettings.DEFAULT_AND_BEST);

  static final Benchmark CRASH_EMBEDDED =
      new Benchmark(
          "crash-embedded",
          "kill -9 of the process that is the leader and the coordinator's leader, to another's"
              + " elected",
          MeasuredUnit.MILLIS,
          new Runs(15, 200, 1),
          new CrashEmbeddedBenchmark(),
          PeerSettings.NONE);

  static final Benchmark CRASH_AFTER_LEASE =
      new Benchmark(
          "crash-after-lease",
          "after kill -9 of a leader that is AFTER_LEASE: its lease's end, to another's elected",
          MeasuredUnit.MILLIS,
          new Runs(15, 200, 1),
          new CrashAfterLeaseBenchmark(),
          PeerSettings.NONE);

  static final Benchmark STARTUP =
      new Benchmark(
          "startup",
          "three servers' processes started on empty folders, to each serves; no candidates",
          MeasuredUnit.MILLIS,
          new Runs(10, 100, 1),
          new StartupBenchmark(),
          PeerSettings.DEFAULT);

  static final Benchmark RESTART =
      new Benchmark(
          "restart",
          "one server's process started on the data that it had, to it serves",
          MeasuredUnit.MILLIS,
          new Runs(10, 100, 1),
          new RestartBenchmark(),
          PeerSettings.DEFAULT);

  static final Benchmark FENCE_COST =
      new Benchmark(
          "fence-cost",
          "what the JDBC fence adds to a small transaction in PostgreSQL, of the transaction's time",
          MeasuredUnit.PERCENT,
          new Runs(15, 200, 3),
          new FenceCostBenchmark(),
          PeerSettings.NONE);

  static final Benchmark RENEWALS =
      new Benchmark(
          "renewals",
          "acknowledged renewals of sessions a second, 10,000 sessions in four processes",
          MeasuredUnit.A_SECOND,
          new Runs(15, 200, 0),
          new RenewalsBenchmark(4, 2_500, 5_000),
          PeerSettings.ETCD_ALONE);

  static final Benchmark MASS_ACQUIRE = massAcquire("mass-acquire", 1_000, 15);
  static final Benchmark MASS_ACQUIRE_10000 = massAcquire("mass-acquire-10000", 10_000, 5);
  static final Benchmark MASS_FAILOVER = massFailover("mass-failover", 1_000, 5);
  static final Benchmark MASS_FAILOVER_10000 = massFailover("mass-failover-10000", 10_000, 3);
  static final Benchmark SCALE = scale("scale", 10_000, 2);
  static final Benchmark SCALE_100000 = scale("scale-100000", 100_000, 2);
  static final Benchmark SCALE_1000000 = scale("scale-1000000", 1_000_000, 1);

  static final Benchmark SOAK =
      new Benchmark(
          "soak",
          "half load on the same processes: what the three servers take together",
          MeasuredUnit.MEBIBYTES,
          new Runs(450, 5_000, 1),
          new SoakBenchmark(),
          PeerSettings.NONE);

  static final Benchmark AGENT_HANDOVER =
      new Benchmark(
          "agent-handover",
          "planned hand-over through agents and in Java: the old leader's work has returned, to the successor's start",
          MeasuredUnit.MILLIS,
          new Runs(200, 1_000, 50),
          new AgentHandoverBenchmark(),
          PeerSettings.NONE);

  static final Benchmark AGENT_MEMORY =
      new Benchmark(
          "agent-memory",
          "the most resident memory of an agent that leads 1,000 long-polled elections for a minute",
          MeasuredUnit.MEBIBYTES,
          new Runs(1, 10, 0),
          new AgentMemoryBenchmark(),
          PeerSettings.NONE);

  static final List<Benchmark> ALL =
      List.of(
          HANDOVER,
          CRASH,
          WRITES,
          WRITES_64,
          CYCLES,
          CYCLES_64,
          COORDINATOR_CRASH,
          PAUSE,
          CRASH_EMBEDDED,
          CRASH_AFTER_LEASE,
          STARTUP,
          RESTART,
          FENCE_COST,
          AGENT_HANDOVER,
          AGENT_MEMORY,
          ShardsBenchmark.of("shards", 64),
          ShardsBenchmark.of("shards-512", 512),
          ShardsBenchmark.of("shards-10000", 10_000),
          SOAK,
          RENEWALS,
          MASS_ACQUIRE,
          MASS_ACQUIRE_10000,
          MASS_FAILOVER,
          MASS_FAILOVER_10000,
          SCALE,
          SCALE_100000,
          SCALE_1000000);

  private static Benchmark massAcquire(String word, int elections, int runs) {
    return new Benchmark(
        word,
        "one process's first campaign, to it leads the last of %,d elections".formatted(elections),
        MeasuredUnit.MILLIS,
        new Runs(runs, 50, 2),
        new MassAcquireBenchmark(elections),
        PeerSettings.DEFAULT);
  }

  private static Benchmark massFailover(String word, int elections, int runs) {
    return new Benchmark(
        word,
        "kill -9 of the process that leads %,d elections, to another leads the last of them"
            .formatted(elections),
        MeasuredUnit.MILLIS,
        new Runs(runs, 50, 1),
        new MassFailoverBenchmark(elections),
        PeerSettings.DEFAULT_AND_BEST);
  }

  private static Benchmark scale(String word, int elections, int runs) {
    return new Benchmark(
        word,
        "resident memory of the server that needs most, while %,d elections are held"
            .formatted(elections),
        MeasuredUnit.MEBIBYTES,
        new Runs(runs, 10, 0),
        new ScaleBenchmark(elections),
        PeerSettings.DEFAULT);
  }

  /** Includes those that have a driver of their own. */
  static List<String> names() {
    return Stream.concat(
            ALL.stream().map(Benchmark::word),
            Stream.of(JobsBenchmark.NAME, BurstBenchmark.NAME, RegionsBenchmark.NAME))
        .toList();
  }

  static String words() {
    return String.join(", ", names());
  }

  /**
   * The benchmark of that name.
   *
   * @throws CommandFailedException if there is none, as bad input
   */
  static Benchmark of(String word) {
    return ALL.stream()
        .filter(benchmark -> benchmark.word().equals(word))
        .findFirst()
        .orElseThrow(
            () ->
                CommandFailedException.badInput(
                    "benchmark '" + word + "' is refused: allowed " + words()));
  }

  /**
   * That many runs.
   *
   * @throws CommandFailedException if they are out of range, as bad input
   */
  int requireRuns(int asked) {
    if (asked < 1 || asked > runs.most()) {
      throw CommandFailedException.badInput(
          "--runs '" + asked + "' is refused: allowed 1 to " + runs.most());
    }
    return asked;
  }
}
