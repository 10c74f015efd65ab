package dev.incumbent.lab.bench.jobs;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.driver.TimeEstimate;
import dev.incumbent.lab.bench.jobs.BurstReport.BurstResult;
import dev.incumbent.lab.harness.BurstWorkload;
import dev.incumbent.lab.harness.JobWorkload;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * {@code bench jobs-burst}: one-row jobs that are due together, on three replicas. The schedulers
 * take turns on one server, each with new processes and a new database, for several rounds.
 *
 * <p>The times run from the instant to the first, median and last row, by the database's clock.
 * Costs are divided by the number of runs. They are counted from 5 s before the instant until 1.5 s
 * after the last run, so they include campaigns, resignations and polling. Statements include
 * {@code BEGIN} and {@code COMMIT}, and commits are transactions that wrote or locked a row. The
 * server's CPU time is that of all its processes. The command exits with 1 if Incumbent misses or
 * doubles a run.
 *
 * <p>On PostgreSQL, a run has six round trips of its own: it reads the job's row, records the
 * start, checks the fence, and sends the job's statement, the completion and the commit. Its
 * election adds about four, which runs share in batches: each replica's reads of the record, the
 * grant with its claim, the promotion's report and the release.
 *
 * <p>The same processes run five bursts: the first is cold, and the last is warm. Before that, each
 * of Incumbent's jobs gets a full history of 100 runs and 20 leaderships. Only the proxy counts
 * round trips, so they require added latency. db-scheduler's time includes up to 1 s until its next
 * poll, so repeat with {@code --runs N}.
 */
public final class BurstBenchmark implements AutoCloseable {
  public static final String NAME = BurstReport.BENCHMARK;

  private static final String PEER_MAIN = "dev.incumbent.lab.peers.DbSchedulerBurstReplica";
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** Counting starts this long before the due time, so that it includes early campaigns. */
  private static final Duration BEFORE = Duration.ofSeconds(5);

  /** Counting ends this long after the last run, so that it includes the resignations. */
  private static final Duration AFTER = Duration.ofMillis(1_500);

  /** The first estimate of how long the replicas take to schedule their jobs. */
  private static final Duration SETUP = Duration.ofSeconds(3);

  private static final Duration SETUP_PER_JOB = Duration.ofMillis(5);
  private static final int SETUP_FACTOR = 3;

  /** The JVMs are cold in the first round, and warm in the last. */
  private static final int ROUNDS = 5;

  /** {@link JobWorkload#TABLE}, and the function that the jobs call, in seconds. */
  private static final String MARIADB_TABLES =
      "CREATE TABLE effect (id serial, job text, instant bigint, started double); CREATE FUNCTION"
          + " clock_timestamp() RETURNS double NO SQL RETURN unix_timestamp(sysdate(6))";

  /**
   * A compared scheduler.
   *
   * @param classes the first entry of its replicas' class path
   */
  private record BurstSystem(String label, ComparedScheduler scheduler, Path classes) {}

  private final List<BurstSystem> systems = new ArrayList<>();
  private final Duration limit;
  private final boolean mariadb;
  private final Consumer<String> progress;
  private final TemporaryDirectory directory;
  private final ChildProcesses replicaProcesses;
  private final ChildProcesses serverProcesses;
  private int databases;

  /**
   * @param limit how long after the last instant a job that has not run counts as missed
   * @param against {@code db-scheduler}, {@code none}, or the jars of other versions of Incumbent;
   *     empty for db-scheduler, except on MariaDB
   * @param peers the jar with db-scheduler's replica
   * @throws CommandFailedException as bad input, if something is unknown or missing
   */
  public BurstBenchmark(
      Duration limit,
      boolean mariadb,
      List<String> against,
      Path peers,
      Consumer<String> progress) {
    ComparedScheduler peer = ComparedScheduler.DB_SCHEDULER;
    for (String name : against.isEmpty() && !mariadb ? List.of(peer.label) : against) {
      if (name.endsWith(".jar") && Files.isRegularFile(Path.of(name))) {
        systems.add(
            new BurstSystem(name, ComparedScheduler.INCUMBENT, Path.of(name).toAbsolutePath()));
      } else if (name.equals(peer.label) && !mariadb) {
        if (!Files.isRegularFile(peers)) {
          throw CommandFailedException.badInput(
              "db-scheduler is not built. Run ./incumbent bench jobs-burst in a checkout, or add --against none");
        }
        systems.add(new BurstSystem(name, peer, peers));
      } else if (!name.equals("none")) {
        throw CommandFailedException.badInput(
            "--against '%s' is unknown: allowed %snone, or the jar of another version"
                .formatted(name, mariadb ? "" : peer.label + ", "));
      }
    }
    if (!mariadb) {
      BenchDatabase.requireInstalled();
    }
    this.limit = limit;
    this.mariadb = mariadb;
    this.progress = progress;
    this.directory = new TemporaryDirectory("incumbent-bench-burst");
    this.replicaProcesses = new ChildProcesses(directory.path());
    this.serverProcesses = new ChildProcesses(directory.path());
    // A first entry also stops this version from using the launcher's class archive, like the
    // others.
    systems.add(0, new BurstSystem("incumbent", ComparedScheduler.INCUMBENT, directory.path()));
  }

  /** The directory with the database and the logs, until this is closed. */
  public Path directory() {
    return directory.path();
  }

  /** Passes each burst's table to {@code tables} as soon as it is measured. */
  public BurstReport run(List<Burst> bursts, Consumer<String> tables) throws InterruptedException {
    progress.accept(TimeEstimate.text(bursts.stream().mapToLong(this::estimateMillis).sum()));
    BenchDatabase server = new BenchDatabase(serverProcesses, directory().resolve("data"), mariadb);
    tables.accept(BurstReport.heading(server.dialect()));
    List<BurstResult> results = new ArrayList<>();
    for (Burst burst : bursts) {
      List<BurstResult> rows = new ArrayList<>();
      for (BurstSystem system : systems) {
        progress.accept("measuring " + system.label() + " with " + burst);
        rows.addAll(measure(server, system, burst));
      }
      tables.accept(BurstReport.table(burst, rows));
      results.addAll(rows);
    }
    return new BurstReport(server.dialect(), results);
  }

  /** A job takes about 5 ms of the CPU, and five round trips on one of 30 threads. */
  private long estimateMillis(Burst burst) {
    long jobMillis = burst.spread() ? 1_000 : 5 + 5 * burst.latency().toMillis() / 30;
    long roundMillis = setup(burst).plus(BEFORE).plus(AFTER).toMillis() + burst.count() * jobMillis;
    return systems.size() * (2 * JobsBenchmark.START_MILLIS + ROUNDS * roundMillis);
  }

  private static Duration setup(Burst burst) {
    return SETUP.plus(SETUP_PER_JOB.multipliedBy(burst.count()));
  }

  /**
   * The due time is part of each job's definition, so a setup that is too slow restarts with a
   * later one.
   */
  private List<BurstResult> measure(BenchDatabase server, BurstSystem system, Burst burst)
      throws InterruptedException {
    Duration setup = setup(burst);
    while (true) {
      Trial trial = new Trial(server, system, burst);
      try (LatencyProxy proxy = new LatencyProxy(server.port())) {
        List<BurstResult> rounds = trial.run(proxy, setup);
        if (rounds.size() == ROUNDS) {
          return rounds;
        }
      } catch (SQLException e) {
        throw new IllegalStateException("the history could not be written: " + e.getMessage(), e);
      } finally {
        trial.kill();
      }
      String late =
          system.label() + " did not schedule its jobs within " + setup.toSeconds() + " s";
      if (setup.compareTo(TIMEOUT) > 0) {
        throw new IllegalStateException(late);
      }
      progress.accept(late + "; starting again with more time");
      setup = setup.multipliedBy(SETUP_FACTOR);
    }
  }

  /** One scheduler's replicas in one database. */
  private final class Trial {
    private final BenchDatabase server;
    private final BurstSystem system;
    private final Burst burst;
    private final String database = "burst_" + databases++;
    private final List<ChildProcess> replicas = new ArrayList<>();
    private final Set<String> started = ConcurrentHashMap.newKeySet();
    private final Set<String> ready = ConcurrentHashMap.newKeySet();
    private final Set<String> ended = ConcurrentHashMap.newKeySet();

    Trial(BenchDatabase server, BurstSystem system, Burst burst) {
      this.server = server;
      this.system = system;
      this.burst = burst;
    }

    /** Ends early if the replicas took longer than {@code setup} to schedule the jobs. */
    List<BurstResult> run(LatencyProxy proxy, Duration setup)
        throws InterruptedException, SQLException {
      String tables = JobWorkload.TABLE + "; " + system.scheduler().tables;
      server.create(database, mariadb ? MARIADB_TABLES : tables);
      if (system.scheduler() == ComparedScheduler.INCUMBENT) {
        BurstHistory.fill(server, database, burst.count());
      }
      start(server.url(database, burst.latency().isZero() ? server.port() : proxy.port()));
      List<BurstResult> rounds = new ArrayList<>();
      while (rounds.size() < ROUNDS) {
        long first = Instant.now().plus(setup).plus(BEFORE).getEpochSecond() + 1;
        BurstWorkload workload = new BurstWorkload(burst.count(), first, burst.spread() ? 1 : 0);
        ready.clear();
        ended.clear();
        server.execute(database, "DELETE FROM effect");
        proxy.delay(Duration.ZERO);
        replicas.forEach(it -> it.say(workload.line()));
        Instant counting = Instant.ofEpochSecond(first).minus(BEFORE);
        if (!await(counting, () -> ready.size() == replicas.size())) {
          break;
        }
        proxy.delay(burst.latency());
        boolean _ = await(counting, () -> false);
        rounds.add(measure(rounds.size() + 1, workload, proxy));
      }
      return rounds;
    }

    private BurstResult measure(int round, BurstWorkload workload, LatencyProxy proxy)
        throws InterruptedException {
      Duration cpu = server.cpuTime();
      DatabaseLoad before = server.load(database);
      long roundTrips = proxy.roundTrips();
      Instant deadline = workload.jobs().get(burst.count() - 1).due().plus(limit);
      boolean _ = await(deadline, () -> ended.size() == burst.count());
      DatabaseLoad after;
      do {
        Thread.sleep(AFTER.toMillis());
        after = server.load(database);
      } while (count("count(DISTINCT job)") < burst.count() && Instant.now().isBefore(deadline));
      Figure lateness = Figure.millis();
      String query =
          "SELECT (%s - instant) * 1000 FROM effect GROUP BY job, instant"
              .formatted(mariadb ? "min(started)" : "extract(epoch FROM min(started))");
      server.numbers(database, query).forEach(lateness::add);
      double runs = Math.max(1, lateness.count());
      return new BurstResult(
          system.label(),
          burst,
          round,
          lateness,
          count("count(*) - count(DISTINCT job)"),
          (proxy.roundTrips() - roundTrips) / runs,
          server.cpuTime().minus(cpu).toMillis() / runs,
          after.since(before, runs));
    }

    private long count(String expression) {
      return (long) server.number(database, "SELECT " + expression + " FROM effect");
    }

    private void start(String url) throws InterruptedException {
      for (int i = 0; i < SchedulerReplicas.COUNT; i++) {
        String name = system.scheduler().label + "-" + i;
        boolean isIncumbent = system.scheduler() == ComparedScheduler.INCUMBENT;
        String rest = isIncumbent ? File.pathSeparator + System.getProperty("java.class.path") : "";
        List<String> mainAndArgs =
            List.of(isIncumbent ? BurstReplica.class.getName() : PEER_MAIN, url, "" + i);
        replicas.add(
            replicaProcesses.javaOn(
                Path.of(system.classes() + rest),
                name,
                SchedulerReplicas.JVM_OPTIONS,
                mainAndArgs,
                line -> printed(name, line)));
      }
      if (!await(Instant.now().plus(TIMEOUT), () -> started.size() == replicas.size())) {
        throw new IllegalStateException("the replicas of " + system.label() + " did not start");
      }
    }

    private void printed(String replica, String line) {
      if (line.equals("started")) {
        started.add(replica);
      } else if (line.equals("ready")) {
        ready.add(replica);
      } else if (line.startsWith("end ")) {
        ended.add(line);
      }
    }

    private boolean await(Instant deadline, BooleanSupplier condition) throws InterruptedException {
      while (!condition.getAsBoolean()) {
        for (ChildProcess replica : replicas) {
          if (!replica.isAlive()) {
            throw new IllegalStateException(
                replica.name() + " exited: " + replicaProcesses.lastWords(replica.name()));
          }
        }
        if (Instant.now().isAfter(deadline)) {
          return false;
        }
        Thread.sleep(50);
      }
      return true;
    }

    void kill() throws InterruptedException {
      for (ChildProcess replica : replicas) {
        replica.crash();
        boolean _ = replica.awaitEnd(TIMEOUT);
      }
      replicas.clear();
    }
  }

  /** Stops every process, and deletes their data. Idempotent. */
  @Override
  public synchronized void close() {
    replicaProcesses.close();
    serverProcesses.close();
    directory.close();
  }
}
