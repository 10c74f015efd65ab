package dev.incumbent.lab.bench;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.election.Revocation;
import dev.incumbent.lab.bench.agent.AgentHandoverBenchmark;
import dev.incumbent.lab.bench.agent.AgentMemoryBenchmark;
import dev.incumbent.lab.bench.driver.Benchmark;
import dev.incumbent.lab.bench.driver.Benchmark.PeerSettings;
import dev.incumbent.lab.bench.driver.Benchmark.Runs;
import dev.incumbent.lab.bench.driver.MeasuredUnit;
import dev.incumbent.lab.bench.failover.CoordinatorFaultBenchmark;
import dev.incumbent.lab.bench.failover.CrashAfterLeaseBenchmark;
import dev.incumbent.lab.bench.failover.CrashBenchmark;
import dev.incumbent.lab.bench.failover.CrashEmbeddedBenchmark;
import dev.incumbent.lab.bench.failover.HandoverBenchmark;
import dev.incumbent.lab.bench.failover.PauseBenchmark;
import dev.incumbent.lab.bench.failover.ServerFault;
import dev.incumbent.lab.bench.jobs.BurstBenchmark;
import dev.incumbent.lab.bench.jobs.JobsBenchmark;
import dev.incumbent.lab.bench.jobs.QueueBenchmark;
import dev.incumbent.lab.bench.locks.LocksBenchmark;
import dev.incumbent.lab.bench.regions.RegionsBenchmark;
import dev.incumbent.lab.bench.scale.MassAcquireBenchmark;
import dev.incumbent.lab.bench.scale.MassFailoverBenchmark;
import dev.incumbent.lab.bench.scale.ScaleBenchmark;
import dev.incumbent.lab.bench.servers.RestartBenchmark;
import dev.incumbent.lab.bench.servers.SoakBenchmark;
import dev.incumbent.lab.bench.servers.StartupBenchmark;
import dev.incumbent.lab.bench.shards.RoutedBenchmark;
import dev.incumbent.lab.bench.shards.ShardsBenchmark;
import dev.incumbent.lab.bench.throughput.FenceCostBenchmark;
import dev.incumbent.lab.bench.throughput.OperationRate;
import dev.incumbent.lab.bench.throughput.RenewalsBenchmark;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The catalogue of benchmarks. */
public final class Benchmarks {
  public static final Benchmark HANDOVER =
      new Benchmark(
          "handover",
          "planned hand-over: the old leader's work has returned, to another's elected",
          MeasuredUnit.MILLIS,
          new Runs(100, 1_000, 50),
          new HandoverBenchmark(),
          PeerSettings.DEFAULT);

  public static final Benchmark CRASH =
      new Benchmark(
          "crash",
          "kill -9 of the leader's process, to another's elected; with fast failover",
          MeasuredUnit.MILLIS,
          new Runs(15, 200, 1),
          new CrashBenchmark(Revocation.ON_SUSPICION),
          PeerSettings.DEFAULT_AND_BEST);

  public static final Benchmark WRITES =
      new Benchmark(
          "writes",
          "fenced replicated writes of 256 bytes a second, one client",
          MeasuredUnit.PER_SECOND,
          new Runs(40, 1_000, 0),
          new OperationRate("write", 1),
          PeerSettings.DEFAULT);

  public static final Benchmark WRITES_64 =
      new Benchmark(
          "writes-64",
          "fenced replicated writes of 256 bytes a second, 64 clients",
          MeasuredUnit.PER_SECOND,
          new Runs(40, 1_000, 0),
          new OperationRate("write", 64),
          PeerSettings.DEFAULT);

  public static final Benchmark CYCLES =
      new Benchmark(
          "cycles",
          "an election acquired and released, times a second, one election",
          MeasuredUnit.PER_SECOND,
          new Runs(40, 1_000, 0),
          new OperationRate("cycle", 1),
          PeerSettings.DEFAULT);

  public static final Benchmark CYCLES_64 =
      new Benchmark(
          "cycles-64",
          "an election acquired and released, times a second, 64 elections at once",
          MeasuredUnit.PER_SECOND,
          new Runs(40, 1_000, 0),
          new OperationRate("cycle", 64),
          PeerSettings.DEFAULT);

  public static final Benchmark COORDINATOR_CRASH =
      new Benchmark(
          "coordinator-crash",
          "kill -9 of the coordinator's own leader, to the next acknowledged write that began later",
          MeasuredUnit.MILLIS,
          new Runs(15, 200, 1),
          new CoordinatorFaultBenchmark(ServerFault.CRASH),
          PeerSettings.DEFAULT_AND_BEST);

  public static final Benchmark COORDINATOR_PAUSE =
      new Benchmark(
          "coordinator-pause",
          "SIGSTOP of the coordinator's own leader, to the next acknowledged write that began later",
          MeasuredUnit.MILLIS,
          new Runs(15, 200, 1),
          new CoordinatorFaultBenchmark(ServerFault.PAUSE),
          PeerSettings.DEFAULT_AND_BEST);

  public static final Benchmark COORDINATOR_SLOW_DISK =
      new Benchmark(
          "coordinator-slow-disk",
          "syncs of 1.5 s on the coordinator's own leader, to the next write that takes under half of that",
          MeasuredUnit.MILLIS,
          new Runs(5, 200, 0),
          new CoordinatorFaultBenchmark(ServerFault.SLOW_DISK),
          PeerSettings.DEFAULT_AND_BEST);

  public static final Benchmark PAUSE =
      new Benchmark(
          "pause",
          "SIGSTOP of the leader's process, to another's elected; with fast failover",
          MeasuredUnit.MILLIS,
          new Runs(15, 200, 1),
          new PauseBenchmark(Revocation.ON_SUSPICION),
          PeerSettings.DEFAULT_AND_BEST);

  public static final Benchmark CRASH_EMBEDDED =
      new Benchmark(
          "crash-embedded",
          "kill -9 of the process that is the leader and the coordinator's leader, to another's"
              + " elected; with fast failover",
          MeasuredUnit.MILLIS,
          new Runs(15, 200, 1),
          new CrashEmbeddedBenchmark(),
          PeerSettings.NONE);

  public static final Benchmark CRASH_AFTER_LEASE =
      new Benchmark(
          "crash-after-lease",
          "after kill -9 of a leader that is AFTER_LEASE: its lease's end, to another's elected",
          MeasuredUnit.MILLIS,
          new Runs(15, 200, 1),
          new CrashAfterLeaseBenchmark(),
          PeerSettings.NONE);

  public static final Benchmark CRASH_DEFAULT =
      new Benchmark(
          "crash-default",
          "kill -9 of the leader's process, to another's elected; by default, after the lease",
          MeasuredUnit.MILLIS,
          new Runs(5, 200, 0),
          new CrashBenchmark(Revocation.AFTER_LEASE),
          PeerSettings.NONE);

  public static final Benchmark PAUSE_DEFAULT =
      new Benchmark(
          "pause-default",
          "SIGSTOP of the leader's process, to another's elected; by default, after the lease",
          MeasuredUnit.MILLIS,
          new Runs(5, 200, 0),
          new PauseBenchmark(Revocation.AFTER_LEASE),
          PeerSettings.NONE);

  public static final Benchmark STARTUP =
      new Benchmark(
          "startup",
          "three servers' processes started on empty folders, to each serves; no candidates",
          MeasuredUnit.MILLIS,
          new Runs(10, 100, 1),
          new StartupBenchmark(),
          PeerSettings.DEFAULT);

  public static final Benchmark RESTART =
      new Benchmark(
          "restart",
          "one server's process started on the data that it had, to it serves",
          MeasuredUnit.MILLIS,
          new Runs(10, 100, 1),
          new RestartBenchmark(),
          PeerSettings.DEFAULT);

  public static final Benchmark FENCE_COST =
      new Benchmark(
          "fence-cost",
          "what the JDBC fence adds to a small transaction in PostgreSQL, of the transaction's time",
          MeasuredUnit.PERCENT,
          new Runs(15, 200, 3),
          new FenceCostBenchmark(),
          PeerSettings.NONE);

  public static final Benchmark RENEWALS =
      new Benchmark(
          "renewals",
          "acknowledged renewals of sessions a second, 10,000 sessions in four processes",
          MeasuredUnit.PER_SECOND,
          new Runs(15, 200, 0),
          new RenewalsBenchmark(4, 2_500, 60_000),
          PeerSettings.ETCD_ONLY);

  public static final Benchmark MASS_ACQUIRE = massAcquire("mass-acquire", 1_000, 15);
  public static final Benchmark MASS_ACQUIRE_10000 = massAcquire("mass-acquire-10000", 10_000, 5);
  public static final Benchmark MASS_FAILOVER = massFailover("mass-failover", 1_000, 5);
  public static final Benchmark MASS_FAILOVER_10000 =
      massFailover("mass-failover-10000", 10_000, 3);
  public static final Benchmark SCALE = scale("scale", 10_000, 2);
  public static final Benchmark SCALE_100000 = scale("scale-100000", 100_000, 2);
  public static final Benchmark SCALE_1000000 = scale("scale-1000000", 1_000_000, 1);

  public static final Benchmark SOAK =
      new Benchmark(
          "soak",
          "half load on the same processes: what the three servers take together",
          MeasuredUnit.MEBIBYTES,
          new Runs(450, 5_000, 1),
          new SoakBenchmark(),
          PeerSettings.NONE);

  public static final Benchmark AGENT_HANDOVER =
      new Benchmark(
          "agent-handover",
          "planned hand-over through agents and in Java: the old leader's work has returned, to the successor's start",
          MeasuredUnit.MILLIS,
          new Runs(200, 1_000, 50),
          new AgentHandoverBenchmark(),
          PeerSettings.NONE);

  public static final Benchmark AGENT_MEMORY =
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
          COORDINATOR_PAUSE,
          COORDINATOR_SLOW_DISK,
          PAUSE,
          CRASH_EMBEDDED,
          CRASH_AFTER_LEASE,
          CRASH_DEFAULT,
          PAUSE_DEFAULT,
          STARTUP,
          RESTART,
          FENCE_COST,
          AGENT_HANDOVER,
          AGENT_MEMORY,
          ShardsBenchmark.of("shards", 64, ScaleOptions.DEFAULT_LIMIT),
          ShardsBenchmark.of("shards-512", 512, ScaleOptions.DEFAULT_LIMIT),
          ShardsBenchmark.of("shards-10000", 10_000, ScaleOptions.DEFAULT_LIMIT),
          RoutedBenchmark.BENCHMARK,
          SOAK,
          RENEWALS,
          MASS_ACQUIRE,
          MASS_ACQUIRE_10000,
          MASS_FAILOVER,
          MASS_FAILOVER_10000,
          SCALE,
          SCALE_100000,
          SCALE_1000000);

  private static final List<Benchmark> WITH_VARIANTS =
      List.of(
          HANDOVER,
          CRASH,
          WRITES,
          WRITES_64,
          CYCLES,
          CYCLES_64,
          COORDINATOR_CRASH,
          COORDINATOR_PAUSE,
          COORDINATOR_SLOW_DISK);

  private Benchmarks() {}

  private static Benchmark massAcquire(String name, int elections, int runs) {
    return new Benchmark(
        name,
        "one process's first campaign, to it leads the last of %,d elections".formatted(elections),
        MeasuredUnit.MILLIS,
        new Runs(runs, 50, 2),
        new MassAcquireBenchmark(elections),
        PeerSettings.DEFAULT);
  }

  private static Benchmark massFailover(String name, int elections, int runs) {
    return new Benchmark(
        name,
        "kill -9 of the process that leads %,d elections, to another leads the last of them"
            .formatted(elections),
        MeasuredUnit.MILLIS,
        new Runs(runs, 50, 1),
        new MassFailoverBenchmark(elections),
        PeerSettings.DEFAULT_AND_BEST);
  }

  private static Benchmark scale(String name, int elections, int runs) {
    return new Benchmark(
        name,
        "resident memory of the server that needs most, while %,d elections are held"
            .formatted(elections),
        MeasuredUnit.MEBIBYTES,
        new Runs(runs, 10, 0),
        new ScaleBenchmark(elections),
        PeerSettings.DEFAULT);
  }

  /** The names of all benchmarks, including those that have their own driver. */
  static List<String> names() {
    return Stream.concat(
            ALL.stream().map(Benchmark::name),
            Stream.of(
                JobsBenchmark.NAME,
                BurstBenchmark.NAME,
                QueueBenchmark.NAME,
                LocksBenchmark.NAME,
                RegionsBenchmark.NAME))
        .toList();
  }

  static String nameList() {
    return String.join(", ", names());
  }

  /**
   * Returns the benchmark with that name.
   *
   * @throws CommandFailedException as bad input, if there is none
   */
  static Benchmark of(String name) {
    return ALL.stream()
        .filter(benchmark -> benchmark.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            CommandFailedException.badInput(
                "benchmark '" + name + "' is rejected; expected " + nameList()));
  }

  /** Rejects the command as bad input unless the benchmark can measure variants of the cluster. */
  static void requireVariantSupport(Benchmark benchmark, String option) {
    if (!WITH_VARIANTS.contains(benchmark)) {
      throw CommandFailedException.badInput(
          option
              + " is not for this benchmark. Use it on the built-in cluster with "
              + WITH_VARIANTS.stream().map(Benchmark::name).collect(Collectors.joining(", ")));
    }
  }
}
