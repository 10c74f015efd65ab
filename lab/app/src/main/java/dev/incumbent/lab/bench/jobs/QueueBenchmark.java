package dev.incumbent.lab.bench.jobs;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.TemporaryDirectory;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.jobs.QueueReplicas.ReplicaState;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * {@code bench queue}: queued jobs on PostgreSQL, beside db-scheduler with lock-and-fetch. Each
 * system has three replicas of ten threads, and the same handler, which inserts a row in a
 * transaction. The systems alternate on one server. As in {@code bench jobs-burst}, the JVMs use
 * only the first compiler, so that a short warm-up is enough.
 *
 * <p>A burst is timed from the commit of its rows, when every replica is woken, to the handler's
 * last write. The command exits with 1 if Incumbent doubles or loses a row in any case.
 */
public final class QueueBenchmark implements AutoCloseable {
  public static final String NAME = "queue";

  private static final int WARM_UP_ROWS = 3_000;

  /** A burst below this size is short and noisy, so it is measured five times in each run. */
  private static final int FEW_ROWS = 1_000;

  private static final int WAKE_UPS = 15;

  /** A wake-up that waits for a poll takes up to a second. */
  private static final int POLLED_WAKE_UPS = 5;

  /** With this many rows of 20 ms each, all threads are busy when the fault comes. */
  private static final int FAULT_ROWS = 1_500;

  /** The longest freeze. It outlasts Incumbent's lease of 20 s. */
  private static final Duration FREEZE = Duration.ofSeconds(30);

  /** The time in which a thawed replica commits what it can. */
  private static final Duration THAW = Duration.ofSeconds(3);

  /** What is measured. */
  public enum QueueCase {
    LOOPBACK,
    /** Each round trip takes 1 ms more. */
    DISTANT,
    /** Each flush of the WAL takes 5 ms more. */
    SLOW_FLUSH,
    /** From a caller's commit to the handler's write, on loopback. */
    WAKE_UP,
    /** One replica stops until the others have run all rows, and then continues. 1 ms away. */
    FREEZE,
    /** One replica is killed. 1 ms away. */
    KILL;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  private final List<QueueSystem> systems;
  private final Path peers;
  private final TemporaryDirectory directory;
  private final ChildProcesses replicaProcesses;
  private final ChildProcesses serverProcesses;
  private final List<QueueReplicas> groups = new ArrayList<>();
  private final QueueReport report = new QueueReport();

  /**
   * @param against {@code none}, or else {@code db-scheduler} or empty
   * @param peers the jar with db-scheduler's replica
   * @throws CommandFailedException as bad input, if something is unknown or missing
   */
  public QueueBenchmark(List<String> against, Path peers) {
    boolean isAlone = against.equals(List.of("none"));
    if (!isAlone && !against.stream().allMatch(QueueSystem.DB_SCHEDULER.label::equals)) {
      throw CommandFailedException.badInput(
          "--against '" + String.join(",", against) + "' is unknown: allowed db-scheduler, none");
    } else if (!isAlone && !Files.isRegularFile(peers)) {
      throw CommandFailedException.badInput(
          "db-scheduler is not built. Run ./incumbent bench queue in a checkout, or add --against none");
    }
    BenchDatabase.requireInstalled();
    this.systems =
        Stream.of(QueueSystem.values()).filter(it -> it.isIncumbent() || !isAlone).toList();
    this.peers = peers;
    this.directory = new TemporaryDirectory("incumbent-bench-queue");
    this.replicaProcesses = new ChildProcesses(directory.path());
    this.serverProcesses = new ChildProcesses(directory.path());
  }

  /** The directory with the database and the logs, until this is closed. */
  public Path directory() {
    return directory.path();
  }

  /** Passes each table to {@code tables} as soon as it is measured. */
  public QueueReport run(
      List<QueueCase> cases, List<Integer> sizes, int runs, Consumer<String> tables)
      throws InterruptedException {
    BenchDatabase server = new BenchDatabase(serverProcesses, directory().resolve("data"));
    systems.forEach(it -> groups.add(new QueueReplicas(it, server, replicaProcesses, peers)));
    for (QueueReplicas group : groups) {
      group.tellAll("state");
    }
    for (QueueReplicas group : groups) {
      burst(server, group, Math.min(WARM_UP_ROWS, Collections.max(sizes)), Figure.in("rows/s"));
    }
    for (QueueCase kind : cases) {
      prepare(server, kind);
      switch (kind) {
        case LOOPBACK, DISTANT, SLOW_FLUSH -> {
          for (int rows : sizes) {
            tables.accept(bursts(server, kind, rows, rows < FEW_ROWS ? 5 * runs : runs));
          }
        }
        case WAKE_UP -> tables.accept(wakeUps(runs));
        case FREEZE, KILL -> tables.accept(faults(server, kind, runs));
      }
    }
    return report;
  }

  private void prepare(BenchDatabase server, QueueCase kind) throws InterruptedException {
    String database = groups.getFirst().database;
    int flushMicros = kind == QueueCase.SLOW_FLUSH ? 5_000 : 0;
    server.execute(database, "ALTER SYSTEM SET commit_siblings = 0");
    server.execute(database, "ALTER SYSTEM SET commit_delay = " + flushMicros);
    server.execute(database, "SELECT pg_reload_conf()");
    for (QueueReplicas group : groups) {
      group.tellAll(
          switch (kind) {
            case LOOPBACK, SLOW_FLUSH, WAKE_UP -> "delay 0 0";
            case DISTANT -> "delay 1 0";
            case FREEZE, KILL -> "delay 1 20";
          });
    }
  }

  private String bursts(BenchDatabase server, QueueCase kind, int rows, int runs)
      throws InterruptedException {
    String title = kind + ", " + rows + " rows";
    for (int i = 0; i < runs; i++) {
      for (QueueReplicas group : groups) {
        burst(server, group, rows, report.figure(title, group.system.label, "rows/s"));
      }
    }
    return report.table(title);
  }

  private void burst(BenchDatabase server, QueueReplicas group, int rows, Figure rate)
      throws InterruptedException {
    group.clear();
    ReplicaState before = group.tellAll("state");
    Duration cpu = server.cpuTime();
    double filled = group.fill(rows);
    group.awaitCalls(before.calls() + rows);
    long roundTrips = group.tellAll("state").roundTrips() - before.roundTrips();
    Duration used = server.cpuTime().minus(cpu);
    check(group, rows, "a burst");
    // A poll can find the rows before their commit has returned.
    double start = Math.min(filled, group.effects("min(millis)"));
    rate.add(rows * 1_000.0 / (group.effects("max(millis)") - start));
    rate.beside("round trips", "per row").add(roundTrips / (double) rows);
    rate.beside("server CPU", "ms per row").add(used.toMillis() / (double) rows);
  }

  private String wakeUps(int runs) throws InterruptedException {
    String title = "from a caller's commit to the handler's write";
    for (QueueReplicas group : groups) {
      String label = group.system.label;
      if (group.system == QueueSystem.INCUMBENT) {
        wakeUp(group, runs * WAKE_UPS, false, report.figure(title, label, "ms"));
      } else if (group.system == QueueSystem.DB_SCHEDULER) {
        wakeUp(group, runs * POLLED_WAKE_UPS, false, report.figure(title, label, "ms"));
        wakeUp(group, runs * WAKE_UPS, true, report.figure(title, label + ", woken by hand", "ms"));
      }
    }
    return report.table(title);
  }

  private void wakeUp(QueueReplicas group, int count, boolean byHand, Figure time)
      throws InterruptedException {
    for (int i = 0; i < count; i++) {
      group.clear();
      Thread.sleep(ThreadLocalRandom.current().nextLong(20, 100));
      long calls = group.tellAll("state").calls();
      long commitMicros = group.tellFirst("enqueue one " + byHand).commitMicros();
      group.awaitCalls(calls + 1);
      check(group, 1, "a wake-up");
      time.add(group.effects("min(millis)") - commitMicros / 1e3);
    }
  }

  /** Nothing is timed, so the systems wait for their failovers together. */
  private String faults(BenchDatabase server, QueueCase kind, int runs)
      throws InterruptedException {
    String title = "doubled rows of " + FAULT_ROWS + " after a " + kind;
    for (int i = 0; i < runs; i++) {
      for (QueueReplicas group : groups) {
        inject(group, kind);
      }
      Instant deadline = Instant.now().plus(FREEZE);
      for (QueueReplicas group : groups) {
        group.awaitEmpty(deadline);
      }
      for (QueueReplicas group : groups) {
        if (kind == QueueCase.FREEZE) {
          group.first().signal("CONT");
        } else {
          group.restartFirst();
        }
      }
      Thread.sleep(THAW);
      prepare(server, kind);
      for (QueueReplicas group : groups) {
        report.figure(title, group.system.label, "rows").add(check(group, FAULT_ROWS, "a " + kind));
      }
    }
    return report.table(title);
  }

  private static void inject(QueueReplicas group, QueueCase kind) throws InterruptedException {
    group.clear();
    long calls = group.tellFirst("state").calls();
    group.fill(FAULT_ROWS);
    Instant deadline = Instant.now().plus(FREEZE);
    while (group.tellFirst("state").calls() < calls + 50) {
      if (Instant.now().isAfter(deadline)) {
        throw new IllegalStateException("the victim of " + group.system.label + " got no work");
      }
      Thread.sleep(10);
    }
    if (kind == QueueCase.FREEZE) {
      group.first().signal("STOP");
    } else {
      group.first().crash();
    }
  }

  /** Waits until no row is left, and returns the number of doubled ones. */
  private double check(QueueReplicas group, int rows, String what) throws InterruptedException {
    group.awaitEmpty(Instant.now().plus(QueueReplicas.TIMEOUT));
    if (group.waiting() > 0) {
      throw new IllegalStateException(
          "%s has left %s rows after %s".formatted(group.system.label, group.waiting(), what));
    }
    double distinct = group.effects("count(DISTINCT job_key)");
    double doubled = group.effects("count(*)") - distinct;
    report.count(group.system, what, (long) (rows - distinct), (long) doubled);
    return doubled;
  }

  /** Stops every process, and deletes their data. Idempotent. */
  @Override
  public synchronized void close() {
    replicaProcesses.close();
    serverProcesses.close();
    directory.close();
  }
}
