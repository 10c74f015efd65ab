package dev.incumbent.lab.bench.jobs;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.lab.bench.driver.TimeEstimate;
import dev.incumbent.lab.bench.jobs.BenchDatabase.StatementCount;
import dev.incumbent.lab.bench.jobs.JobsReport.FaultResult;
import dev.incumbent.lab.harness.JobWorkload;
import dev.incumbent.periodic.JobSchedule;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs the same jobs and faults with each scheduler, at the same time and in separate databases of
 * one PostgreSQL server. Afterwards it measures the load of idle jobs.
 *
 * <p>In each minute, every scheduler has one replica stopped for 25 s, two killed and one sent
 * SIGTERM. In the first minute, a restart of the database replaces the second kill. A fault hits a
 * replica half a second after it started a run. A replica that has ended is restarted, after 4 s if
 * it was killed. One that starts while the database is down exits, and counts as an unexpected
 * exit.
 *
 * <p>Then fresh replicas hold 200 jobs that are not due, and {@code pg_stat_statements} counts
 * their statements and written rows for up to 30 s.
 *
 * <p>As a control, Incumbent's replicas run one more job, of many transactions, and each pause hits
 * the replica that runs it. The job writes each step twice: through the plain pool and through the
 * fence. A write is stale if it follows one with a larger token. The command exits with 1 if
 * Incumbent has a doubled effect, a missed run, a stale commit or a stale fenced write.
 *
 * <p>Limits of the comparison: ShedLock and db-scheduler do not promise to repeat an interrupted or
 * failed run at these settings, and their jobs commit separately from the scheduler's record.
 * ShedLock passes no scheduled instant and a revived db-scheduler run has a new time, so their jobs
 * round that time down to the schedule. db-scheduler polls in batches, so one crash cuts more of
 * its runs short.
 */
public final class JobsBenchmark implements AutoCloseable {
  public static final String NAME = JobsReport.BENCHMARK;
  public static final Duration DEFAULT_DURATION = Duration.ofMinutes(5);

  /** Each cycle has a pause, a crash, a SIGTERM and, except in the first, a second crash. */
  private static final Duration CYCLE = Duration.ofMinutes(1);

  private static final Duration MAX_DURATION = Duration.ofHours(1);
  private static final int PAUSE_SECOND = 1;
  private static final int CRASH_SECOND = 30;
  private static final int TERM_SECOND = 42;
  private static final int LAST_FAULT_SECOND = 52;

  /** Covers db-scheduler's polling interval and a run. */
  private static final Duration MIN_DRAIN = Duration.ofSeconds(13);

  private static final Duration MAX_DRAIN = Duration.ofMinutes(1);
  private static final Duration IDLE_SETTLE = Duration.ofSeconds(3);

  /** The idle time is a multiple of every scheduler's polling interval. */
  private static final Duration IDLE_UNIT = Duration.ofSeconds(10);

  private static final int MAX_IDLE_UNITS = 3;

  /** Roughly how long the database, or one scheduler's replicas, take to start. */
  static final long START_MILLIS = 4_000;

  private final Duration duration;
  private final Set<ComparedScheduler> schedulers;
  private final Path peers;
  private final Consumer<String> progress;
  private final TemporaryDirectory directory;
  private final ChildProcesses replicaProcesses;
  private final ChildProcesses serverProcesses;
  private final ExecutorService injectors = Executors.newCachedThreadPool();

  /**
   * @param against the other schedulers' names, or {@code none}; empty for all
   * @param peers the jar with their replicas
   * @throws CommandFailedException as bad input, if something is out of range or missing
   */
  public JobsBenchmark(
      Duration duration, List<String> against, Path peers, Consumer<String> progress) {
    requireInRange(duration);
    this.schedulers = select(against);
    if (schedulers.size() > 1) {
      requireBuilt(peers);
    }
    BenchDatabase.requireInstalled();
    this.duration = duration.truncatedTo(ChronoUnit.SECONDS);
    this.peers = peers;
    this.progress = progress;
    this.directory = new TemporaryDirectory("incumbent-bench-jobs");
    this.replicaProcesses = new ChildProcesses(directory.path());
    this.serverProcesses = new ChildProcesses(directory.path());
  }

  static void requireInRange(Duration duration) {
    if (duration.compareTo(CYCLE) < 0 || duration.compareTo(MAX_DURATION) > 0) {
      throw CommandFailedException.badInput(
          "--duration '" + JobSchedule.text(duration) + "' is out of range: allowed 1m to 1h");
    }
  }

  static void requireBuilt(Path peers) {
    if (!Files.isRegularFile(peers)) {
      throw CommandFailedException.badInput(
          "the other schedulers are not built. Run ./incumbent bench jobs in a checkout, or add --against none");
    }
  }

  private static Set<ComparedScheduler> select(List<String> against) {
    Set<ComparedScheduler> selected = EnumSet.allOf(ComparedScheduler.class);
    List<String> names = selected.stream().skip(1).map(it -> it.label).toList();
    for (String name : against) {
      if (!names.contains(name) && !name.equals("none")) {
        throw CommandFailedException.badInput(
            "--against '" + name + "' is unknown: allowed " + String.join(", ", names) + ", none");
      }
    }
    selected.removeIf(it ->
        it != ComparedScheduler.INCUMBENT && !against.isEmpty() && !against.contains(it.label));
    return selected;
  }

  /** The directory with the database and the logs, until this is closed. */
  public Path directory() {
    return directory.path();
  }

  /** Runs the benchmark. After a violation, it keeps the logs and reports where they are. */
  public JobsReport run() throws InterruptedException {
    Duration waits = duration.plus(MIN_DRAIN).plus(IDLE_SETTLE).plusSeconds(idleSeconds());
    progress.accept(
        TimeEstimate.text(waits.toMillis() + (1 + 2L * schedulers.size()) * START_MILLIS));
    JobsReport report = measure();
    if (!report.violations().isEmpty()) {
      keepLogs();
    }
    return report;
  }

  private void keepLogs() {
    try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory.path(), "*.log")) {
      Path kept = Files.createTempDirectory("incumbent-bench-logs");
      for (Path log : logs) {
        Files.copy(log, kept.resolve(log.getFileName()));
      }
      progress.accept("the logs are kept in " + kept);
    } catch (IOException e) {
      progress.accept("the logs could not be kept: " + e);
    }
  }

  private JobsReport measure() throws InterruptedException {
    BenchDatabase server = new BenchDatabase(serverProcesses, directory.path().resolve("postgres"));
    Map<ComparedScheduler, SchedulerReplicas> replicaSets = start(server, false);
    Instant from = Instant.now().truncatedTo(ChronoUnit.SECONDS).plusSeconds(1);
    Instant to = from.plus(duration);
    EffectQueries incumbentEffects =
        new EffectQueries(server, database(ComparedScheduler.INCUMBENT, false), from, to);
    progress.accept("injecting faults for " + JobSchedule.text(duration));
    injectFaults(server, replicaSets);
    long drainNanos = System.nanoTime();
    do {
      Thread.sleep(1_000);
      for (SchedulerReplicas replicas : replicaSets.values()) {
        replicas.superviseUntil(System.nanoTime());
      }
    } while (System.nanoTime() - drainNanos
        < (incumbentEffects.missed() > 0 ? MAX_DRAIN : MIN_DRAIN).toNanos());
    for (SchedulerReplicas replicas : replicaSets.values()) {
      replicas.kill();
    }
    Map<ComparedScheduler, FaultResult> results = new EnumMap<>(ComparedScheduler.class);
    replicaSets.forEach((scheduler, replicas) ->
        results.put(
            scheduler,
            FaultResult.of(
                new EffectQueries(server, database(scheduler, false), from, to), replicas)));
    return new JobsReport(
        duration,
        (int) duration.dividedBy(CYCLE),
        results,
        measureIdle(server),
        incumbentEffects.staleSteps(true),
        incumbentEffects.staleSteps(false));
  }

  private Map<ComparedScheduler, SchedulerReplicas> start(BenchDatabase server, boolean idle)
      throws InterruptedException {
    progress.accept("starting the replicas with " + (idle ? "idle" : "busy") + " jobs");
    Map<ComparedScheduler, SchedulerReplicas> replicaSets = new EnumMap<>(ComparedScheduler.class);
    for (ComparedScheduler scheduler : schedulers) {
      String database = database(scheduler, idle);
      server.create(
          database, JobWorkload.TABLE + "; CREATE INDEX ON effect (id); " + scheduler.tables);
      JobWorkload workload = new JobWorkload(server.url(database), idle);
      replicaSets.put(
          scheduler, new SchedulerReplicas(replicaProcesses, scheduler, workload, peers));
    }
    for (SchedulerReplicas replicas : replicaSets.values()) {
      replicas.awaitReady();
    }
    return replicaSets;
  }

  private static String database(ComparedScheduler scheduler, boolean idle) {
    return scheduler.name().toLowerCase(Locale.ROOT) + (idle ? "_idle" : "");
  }

  private void injectFaults(
      BenchDatabase server, Map<ComparedScheduler, SchedulerReplicas> replicaSets)
      throws InterruptedException {
    long startNanos = System.nanoTime();
    List<Future<Boolean>> running = new ArrayList<>();
    for (SchedulerReplicas replicas : replicaSets.values()) {
      running.add(injectors.submit(() -> injectFaults(replicas, startNanos)));
    }
    TimeUnit.SECONDS.sleep(LAST_FAULT_SECOND);
    server.restart();
    try {
      for (Future<Boolean> injection : running) {
        boolean _ = injection.get();
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException("a fault could not be injected: " + e.getCause(), e);
    }
  }

  private boolean injectFaults(SchedulerReplicas replicas, long startNanos)
      throws InterruptedException {
    for (long cycle = 0; cycle < duration.dividedBy(CYCLE); cycle++) {
      long cycleNanos = startNanos + cycle * CYCLE.toNanos();
      replicas.superviseUntil(cycleNanos + TimeUnit.SECONDS.toNanos(PAUSE_SECOND));
      replicas.pause();
      replicas.superviseUntil(cycleNanos + TimeUnit.SECONDS.toNanos(CRASH_SECOND));
      replicas.crash();
      replicas.superviseUntil(cycleNanos + TimeUnit.SECONDS.toNanos(TERM_SECOND));
      replicas.terminate();
      if (cycle > 0) {
        replicas.superviseUntil(cycleNanos + TimeUnit.SECONDS.toNanos(LAST_FAULT_SECOND));
        replicas.crash();
      }
    }
    replicas.superviseUntil(startNanos + duration.toNanos());
    return true;
  }

  private long idleSeconds() {
    return IDLE_UNIT.toSeconds() * Math.min(duration.dividedBy(CYCLE), MAX_IDLE_UNITS);
  }

  /** Per second, of all three replicas together. */
  private Map<ComparedScheduler, StatementCount> measureIdle(BenchDatabase server)
      throws InterruptedException {
    Map<ComparedScheduler, SchedulerReplicas> replicaSets = start(server, true);
    Thread.sleep(IDLE_SETTLE.toMillis());
    Map<ComparedScheduler, StatementCount> counts = new EnumMap<>(ComparedScheduler.class);
    schedulers.forEach(it -> counts.put(it, server.count(database(it, true))));
    long seconds = idleSeconds();
    TimeUnit.SECONDS.sleep(seconds);
    counts.replaceAll((scheduler, before) -> {
      StatementCount after = server.count(database(scheduler, true));
      return new StatementCount(
          (after.statements() - before.statements()) / seconds,
          (after.writes() - before.writes()) / seconds);
    });
    for (SchedulerReplicas replicas : replicaSets.values()) {
      replicas.kill();
    }
    return counts;
  }

  /** Stops every process, and deletes their data. Idempotent. */
  @Override
  public synchronized void close() {
    injectors.shutdownNow();
    replicaProcesses.close();
    serverProcesses.close();
    directory.close();
  }
}
