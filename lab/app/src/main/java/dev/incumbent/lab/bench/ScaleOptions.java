package dev.incumbent.lab.bench;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.DurationConverter;
import dev.incumbent.lab.bench.database.BenchSchema;
import dev.incumbent.lab.bench.driver.RateWorkload;
import dev.incumbent.lab.bench.jobs.Burst;
import dev.incumbent.lab.bench.locks.LocksBenchmark.LockCases;
import dev.incumbent.lab.bench.locks.LocksBenchmark.LockPlan;
import dev.incumbent.lab.bench.shards.ShardsBenchmark;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.shards.Shards;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code bench jobs-burst}, {@code bench locks} and {@code bench shards}. */
final class ScaleOptions {
  private static final List<Integer> BURSTS = List.of(200, 1_000);
  private static final List<Duration> LATENCIES = List.of(Duration.ZERO, Duration.ofMillis(30));
  private static final int SPREAD_JOBS = 21;
  private static final int MAX_JOBS = 10_000;
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration DEFAULT_WARM_UP = Duration.ofSeconds(30);
  static final Duration DEFAULT_LIMIT = Duration.ofSeconds(90);

  @Option(
      names = "--count",
      paramLabel = "N",
      description = "The number of shards or jobs. Default: 64 shards; 200 and 1000 jobs.")
  private @Nullable Integer count;

  @Option(
      names = "--limit",
      paramLabel = "D",
      converter = DurationConverter.class,
      description = "How long to wait for a burst to end, or for shards to balance. Default: 90s.")
  private @Nullable Duration limit;

  @Option(
      names = "--latency",
      paramLabel = "D",
      converter = DurationConverter.class,
      description =
          "For jobs-burst: add D to each round trip to the database. Default: 0ms and 30ms."
              + " For locks: repeat the cases on PostgreSQL with D added.")
  private @Nullable Duration latency;

  @Option(
      names = "--warm-up",
      paramLabel = "D",
      converter = DurationConverter.class,
      description =
          "How long each system warms up. Range: 0s to 10m. Default: 30s for locks;"
              + " 90s for writes, cycles and renewals.")
  private @Nullable Duration warmUp;

  @Option(names = "--recovery", description = "For locks: measure only a stall and an overload.")
  private boolean recovery;

  @Option(
      names = "--one-thread",
      description = "For locks: measure only the rates of one thread on PostgreSQL.")
  private boolean oneThread;

  @Option(
      names = "--spread",
      description =
          "For jobs-burst: one job per second, 21 by default, to measure a single job's lateness.")
  private boolean spread;

  @Option(names = "--mariadb", description = "For jobs-burst: start MariaDB instead of PostgreSQL.")
  boolean mariadb;

  @Option(
      names = "--ttl",
      paramLabel = "D",
      converter = DurationConverter.class,
      description = "For shards: the members' TTL. Range: 1s to 1m. Default: 5s.")
  private @Nullable Duration ttl;

  @Option(
      names = "--postgresql",
      description =
          "For shards: start a PostgreSQL, and count its statements too."
              + " For locks: leave out the built-in cluster.")
  private boolean postgresql;

  @Option(names = "--fast-failover", description = "For shards in a database: use fast failover.")
  private boolean fastFailover;

  @Option(
      names = "--settle-only",
      description = "For shards: skip the drain, the join and the crash.")
  private boolean settleOnly;

  /** Rejects the options that the benchmark would ignore. */
  void rejectUnrelated(boolean isBurst, boolean isShards) {
    reject(warmUp != null, "--warm-up is only for 'bench locks', writes, cycles and renewals");
    rejectUnrelatedExceptWarmUp(isBurst, isShards);
  }

  /** Returns the warm-up of a rate benchmark, and rejects the other options. */
  Duration rateWarmUp() {
    rejectUnrelatedExceptWarmUp(false, false);
    return require(
        "--warm-up",
        Objects.requireNonNullElse(warmUp, RateWorkload.DEFAULT_WARM_UP),
        Duration.ZERO,
        Duration.ofMinutes(10));
  }

  private void rejectUnrelatedExceptWarmUp(boolean isBurst, boolean isShards) {
    reject(oneThread, "--one-thread is only for 'bench locks'");
    reject(recovery, "--recovery is only for 'bench locks'");
    reject(
        !isBurst && latency != null, "--latency is only for 'bench jobs-burst' and 'bench locks'");
    reject(!isShards && postgresql, "--postgresql is only for 'bench shards' and 'bench locks'");
    rejectBurstAndShardOptions(isBurst, isShards);
  }

  private void rejectBurstAndShardOptions(boolean isBurst, boolean isShards) {
    reject(
        !isBurst && !isShards && (count != null || limit != null),
        "--count and --limit are only for 'bench jobs-burst' and 'bench shards'");
    reject(
        !isBurst && (spread || mariadb), "--spread and --mariadb are only for 'bench jobs-burst'");
    reject(
        !isShards && (ttl != null || fastFailover || settleOnly),
        "--ttl, --fast-failover and --settle-only are only for 'bench shards'");
  }

  LockPlan lockPlan(int runs) {
    rejectBurstAndShardOptions(false, false);
    reject(
        recovery && (warmUp != null || latency != null),
        "--recovery has a fixed warm-up and latency. Leave out --warm-up and --latency");
    reject(recovery && oneThread, "--recovery and --one-thread exclude each other. Leave out one");
    return new LockPlan(
        runs,
        require(
            "--warm-up",
            Objects.requireNonNullElse(warmUp, DEFAULT_WARM_UP),
            Duration.ZERO,
            Duration.ofMinutes(10)),
        require(
            "--latency",
            Objects.requireNonNullElse(latency, Duration.ZERO),
            Duration.ZERO,
            Duration.ofMillis(100)),
        lockCases());
  }

  private LockCases lockCases() {
    if (recovery || oneThread) {
      return recovery ? LockCases.RECOVERY : LockCases.ONE_THREAD;
    }
    return postgresql ? LockCases.POSTGRESQL : LockCases.ALL;
  }

  Duration limit() {
    return require(
        "--limit", Objects.requireNonNullElse(limit, DEFAULT_LIMIT), SECOND, Duration.ofHours(1));
  }

  /** Each combination of a count and a latency. */
  List<Burst> bursts() {
    List<Integer> defaultCounts = spread ? List.of(SPREAD_JOBS) : BURSTS;
    List<Burst> bursts = new ArrayList<>();
    for (int jobs : count == null ? defaultCounts : List.of(requireCount(count, MAX_JOBS))) {
      for (Duration added : latency == null ? LATENCIES : List.of(latency)) {
        bursts.add(new Burst(jobs, require("--latency", added, Duration.ZERO, SECOND), spread));
      }
    }
    return bursts;
  }

  /**
   * Returns the benchmark with these options applied.
   *
   * @param url the user's database, if there is one
   */
  ShardsBenchmark applyTo(ShardsBenchmark named, Optional<String> url) {
    url.ifPresent(it -> BenchSchema.requireSupported(it, "shards"));
    reject(
        postgresql && url.isPresent(),
        "--postgresql starts a database of its own. Leave out --coordinator");
    reject(
        fastFailover && !postgresql && url.isEmpty(),
        "--fast-failover requires a database. Add --postgresql or --coordinator");
    return new ShardsBenchmark(
        count == null ? named.count() : requireCount(count, Shards.MAX_COUNT),
        ttl == null ? named.ttl() : require("--ttl", ttl, SECOND, Duration.ofMinutes(1)),
        url,
        postgresql,
        fastFailover,
        settleOnly,
        limit());
  }

  private static int requireCount(int value, int max) {
    reject(
        value < 1 || value > max, "--count '" + value + "' is out of range: allowed 1 to " + max);
    return value;
  }

  private static Duration require(String option, Duration value, Duration min, Duration max) {
    reject(
        value.compareTo(min) < 0 || value.compareTo(max) > 0,
        "%s '%s' is out of range: allowed %s to %s"
            .formatted(
                option, JobSchedule.text(value), JobSchedule.text(min), JobSchedule.text(max)));
    return value;
  }

  private static void reject(boolean isWrong, String message) {
    if (isWrong) {
      throw CommandFailedException.badInput(message);
    }
  }
}
