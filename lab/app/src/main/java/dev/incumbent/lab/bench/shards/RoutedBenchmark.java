package dev.incumbent.lab.bench.shards;

import static dev.incumbent.lab.bench.shards.RoutedBenchMember.SHARDS;
import static dev.incumbent.lab.bench.shards.ShardsBenchmark.require;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.driver.Benchmark;
import dev.incumbent.lab.bench.driver.BenchmarkProcedure;
import dev.incumbent.lab.bench.driver.BenchmarkRun;
import dev.incumbent.lab.bench.driver.MeasuredUnit;
import dev.incumbent.lab.bench.jobs.BenchDatabase;
import dev.incumbent.lab.bench.shards.RoutedLoad.Increment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Three replicas of a routed service with state run on PostgreSQL, under {@link RoutedLoad}. A
 * surge deployment replaces one after another: a new replica joins, and 3 s later an old one
 * drains. Then the database is down for 4 s, and then one of the new replicas is killed.
 *
 * <p>A run fails if any of the three loses an acknowledged update, or if the deployment fails a
 * request or moves more than 70 shards.
 */
public final class RoutedBenchmark implements BenchmarkProcedure {
  public static final Benchmark BENCHMARK =
      new Benchmark(
          "shards-routed",
          "a surge deployment of three replicas with 64 shards, under 100 requests a second",
          new MeasuredUnit("moves", MeasuredUnit.Better.LOWER),
          new Benchmark.Runs(1, 50, 0),
          new RoutedBenchmark(),
          Benchmark.PeerSettings.NONE);

  private static final int REPLICAS = 3;
  private static final int MAX_MOVES = 70;
  private static final long OVERLAP_MILLIS = 3_000;
  private static final Duration DOWNTIME = Duration.ofSeconds(4);
  private static final String DATABASE = "routed";

  private RoutedBenchmark() {}

  @Override
  public ComparedSystem incumbent() {
    BenchDatabase.requireInstalled();
    return new ShardsBenchmark.Settings(
        REPLICAS, "the application's pool of 10", RoutedBenchMember.TTL, false);
  }

  @Override
  public long estimateRoundMillis(ComparedSystem system, int runs) {
    return runs * 90_000L;
  }

  @Override
  public List<String> measureRound(BenchmarkRun benchmarkRun) throws InterruptedException {
    List<String> failures = new ArrayList<>();
    for (int run = 0; run < benchmarkRun.runs(); run++) {
      Path directory =
          ShardsBenchmark.createDirectory(benchmarkRun.directory().resolve("run-" + run));
      try (ChildProcesses children = new ChildProcesses(directory)) {
        benchmarkRun.registerCleanup().accept(children::close);
        new Run(children, directory, benchmarkRun.figure(), failures).measure();
      }
    }
    return failures;
  }

  private static final class Run {
    private final List<Replica> replicas = new ArrayList<>();
    private final List<String> ready = new CopyOnWriteArrayList<>();
    private final List<Increment> acknowledged = new ArrayList<>();
    private final BenchDatabase database;
    private final Figure figure;
    private final List<String> failures;

    /** Starts the new replicas' JVMs too, so that the overlap does not depend on the machine. */
    Run(ChildProcesses children, Path directory, Figure figure, List<String> failures)
        throws InterruptedException {
      this.figure = figure;
      this.failures = failures;
      database = new BenchDatabase(children, directory.resolve("postgres"));
      database.create(
          DATABASE,
          "CREATE TABLE counter AS SELECT shard, 0::bigint AS n FROM generate_series(0, %s) shard"
              .formatted(SHARDS - 1));
      for (int i = 0; i < 2 * REPLICAS; i++) {
        replicas.add(new Replica(children, "r" + i, database.url(DATABASE)));
      }
      require(
          "the replicas started", () -> replicas.stream().noneMatch(it -> it.address.isEmpty()));
    }

    void measure() throws InterruptedException {
      List<Replica> old = replicas.subList(0, REPLICAS);
      List<Replica> next = replicas.subList(REPLICAS, 2 * REPLICAS);
      join(old);
      awaitBalance(old);
      deploy(old, next);

      try (RoutedLoad load = new RoutedLoad(ready)) {
        Thread.sleep(OVERLAP_MILLIS);
        database.restart(DOWNTIME);
        Thread.sleep(RoutedBenchMember.TTL.toMillis());
        awaitBalance(next);
        load.finish();
        add("restart", load);
      }

      Replica victim = next.getFirst();
      List<Replica> survivors = next.subList(1, REPLICAS);
      try (RoutedLoad load = new RoutedLoad(ready)) {
        Thread.sleep(OVERLAP_MILLIS);
        ready.remove(victim.address);
        victim.process.crash();
        awaitBalance(survivors);
        Thread.sleep(OVERLAP_MILLIS);
        load.finish();
        for (Replica survivor : survivors) {
          drain(survivor);
        }
        add("kill", load);
      }
    }

    private void deploy(List<Replica> old, List<Replica> next) throws InterruptedException {
      int before = opened();
      try (RoutedLoad load = new RoutedLoad(ready)) {
        for (int i = 0; i < REPLICAS; i++) {
          join(List.of(next.get(i)));
          Thread.sleep(OVERLAP_MILLIS);
          drain(old.get(i));
        }
        // Moves that the delay has only postponed count too.
        Thread.sleep(RoutedBenchMember.REBALANCE_DELAY.toMillis());
        awaitBalance(next);
        load.finish();
        int moves = opened() - before;
        figure.add(moves);
        add("deployment", load);
        check(moves <= MAX_MOVES, "the deployment moved shards " + moves + " times");
        check(load.failures.isEmpty(), "the deployment failed a request: " + load.failures.peek());
      }
    }

    /** Counts the losses of all phases so far, because a fault can also undo earlier updates. */
    private void add(String phase, RoutedLoad load) {
      acknowledged.addAll(load.acknowledged);
      long[] stored = stored();
      long lost = RoutedLoad.countLost(acknowledged, shard -> stored[shard]);
      figure.beside(phase + ": lost", "updates").add((double) lost);
      check(lost == 0, lost + " acknowledged updates were lost after the " + phase);
      figure.beside(phase + ": acknowledged", "requests").add(load.acknowledged.size());
      figure.beside(phase + ": failed", "requests").add(load.failures.size());
      figure.beside(phase + ": slowest request", "ms").addNanos(load.slowestNanos.get());
    }

    private void check(boolean holds, String failure) {
      if (!holds) {
        failures.add(failure);
      }
    }

    private void join(List<Replica> joining) throws InterruptedException {
      joining.forEach(it -> it.process.say("join"));
      require("the replicas joined", () -> joining.stream().allMatch(it -> it.hasJoined));
      joining.forEach(it -> ready.add(it.address));
    }

    private void drain(Replica replica) throws InterruptedException {
      ready.remove(replica.address);
      replica.process.expectEnd();
      replica.process.say("drain");
      require("a replica drained", () -> !replica.process.isAlive());
    }

    private static void awaitBalance(List<Replica> members) throws InterruptedException {
      require(
          "the shards were balanced",
          () -> {
            var owned = members.stream().mapToInt(Replica::owned).summaryStatistics();
            return owned.getSum() == SHARDS && owned.getMax() - owned.getMin() <= 1;
          });
    }

    private int opened() {
      return replicas.stream().mapToInt(it -> it.opened.get()).sum();
    }

    private long[] stored() {
      return database.numbers(DATABASE, "SELECT n FROM counter ORDER BY shard").stream()
          .mapToLong(Double::longValue)
          .toArray();
    }
  }

  private static final class Replica {
    private final AtomicInteger opened = new AtomicInteger();
    private final AtomicInteger closed = new AtomicInteger();
    private final ChildProcess process;
    private volatile String address = "";
    private volatile boolean hasJoined;

    Replica(ChildProcesses children, String name, String url) {
      List<String> main = List.of(RoutedBenchMember.class.getName());
      process = children.java(name, ShardsBenchmark.MEMBER_JVM_OPTIONS, main, this::read);
      process.say(url);
    }

    private void read(String line) {
      String[] fields = line.split(" ", -1);
      switch (fields[0]) {
        case "address" -> address = fields[1];
        case "joined" -> hasJoined = true;
        case "opened" -> opened.incrementAndGet();
        case "closed" -> closed.incrementAndGet();
        default -> {}
      }
    }

    int owned() {
      return opened.get() - closed.get();
    }
  }
}
