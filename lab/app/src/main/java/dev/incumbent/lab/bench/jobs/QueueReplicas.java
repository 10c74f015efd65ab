package dev.incumbent.lab.bench.jobs;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.harness.CountingSockets;
import dev.incumbent.lab.harness.QueueWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** One system's replicas of {@link QueueWorkload}, in a database of their own. */
final class QueueReplicas {
  static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final String PEER_MAIN = "dev.incumbent.lab.peers.DbSchedulerQueueReplica";

  /** A replica's answer, or the sum of all. */
  record ReplicaState(long calls, long roundTrips, long commitMicros) {}

  private record Replica(ChildProcess process, BlockingQueue<String> answers) {}

  final QueueSystem system;
  final String database;

  private final BenchDatabase server;
  private final ChildProcesses processes;
  private final Path classes;
  private final List<Replica> replicas = new ArrayList<>();

  QueueReplicas(QueueSystem system, BenchDatabase server, ChildProcesses processes, Path peers) {
    this.system = system;
    this.database = system.name().toLowerCase(Locale.ROOT);
    this.server = server;
    this.processes = processes;
    this.classes = system.isIncumbent() ? Path.of(System.getProperty("java.class.path")) : peers;
    // Keys compare as bytes, as in Incumbent's table.
    String peerTables =
        ComparedScheduler.DB_SCHEDULER.tables.replace("text,", "text COLLATE \"C\",");
    server.create(database, QueueWorkload.TABLE + "; " + (system.isIncumbent() ? "" : peerTables));
    execute("ALTER DATABASE " + database + " SET pg_stat_statements.track = 'none'");
    for (int i = 0; i < SchedulerReplicas.COUNT; i++) {
      replicas.add(start(i));
    }
  }

  private Replica start(int number) {
    BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    String url = server.url(database) + "&socketFactory=" + CountingSockets.class.getName();
    String main = system.isIncumbent() ? QueueReplica.class.getName() : PEER_MAIN;
    return new Replica(
        processes.javaOn(
            classes,
            database + "-" + number,
            SchedulerReplicas.JVM_OPTIONS,
            List.of(main, url, system.variant),
            answers::add),
        answers);
  }

  /** The victim of faults. */
  ChildProcess first() {
    return replicas.getFirst().process();
  }

  void restartFirst() {
    replicas.set(0, start(0));
  }

  ReplicaState tellFirst(String command) throws InterruptedException {
    first().say(command);
    return answer(replicas.getFirst());
  }

  /** In the command, {@code #} stands for the replica's number. */
  ReplicaState tellAll(String command) throws InterruptedException {
    for (int i = 0; i < replicas.size(); i++) {
      replicas.get(i).process().say(command.replace("#", "" + i));
    }
    long calls = 0;
    long roundTrips = 0;
    for (Replica replica : replicas) {
      ReplicaState state = answer(replica);
      calls += state.calls();
      roundTrips += state.roundTrips();
    }
    return new ReplicaState(calls, roundTrips, 0);
  }

  private ReplicaState answer(Replica replica) throws InterruptedException {
    Instant deadline = Instant.now().plus(TIMEOUT);
    while (replica.process().isAlive() && Instant.now().isBefore(deadline)) {
      String line = replica.answers().poll(1, TimeUnit.SECONDS);
      if (line != null && line.startsWith("state ")) {
        String[] words = line.split(" ", -1);
        return new ReplicaState(
            Long.parseLong(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3]));
      }
    }
    String name = replica.process().name();
    throw new IllegalStateException(name + " did not answer: " + processes.lastWords(name));
  }

  void clear() {
    execute("TRUNCATE effect");
    execute("VACUUM " + system.table());
  }

  /**
   * Adds that many rows. Each replica enqueues one of them itself, which wakes it.
   *
   * @return when the others had committed, in milliseconds since the epoch
   */
  double fill(int rows) throws InterruptedException {
    execute(system.insert(QueueWorkload.JOB, rows - replicas.size()));
    double filled = System.currentTimeMillis();
    tellAll("enqueue wake-# true");
    return filled;
  }

  /** Asks the replicas, because queries would slow the database. */
  void awaitCalls(long calls) throws InterruptedException {
    Instant deadline = Instant.now().plus(TIMEOUT);
    while (tellAll("state").calls() < calls && Instant.now().isBefore(deadline)) {
      Thread.sleep(50);
    }
  }

  void awaitEmpty(Instant deadline) throws InterruptedException {
    while (waiting() > 0 && Instant.now().isBefore(deadline)) {
      Thread.sleep(200);
    }
  }

  /** Incumbent's table also has a row for the name itself. */
  long waiting() {
    String runs = system.table() + (system.isIncumbent() ? " WHERE aside >= 0" : "");
    return (long) server.number(database, "SELECT count(*) FROM " + runs);
  }

  /** An aggregate of the handler's writes, whose time is {@code millis}. */
  double effects(String aggregate) {
    return server.number(
        database,
        "SELECT %s FROM (SELECT job_key, extract(epoch FROM at) * 1000 AS millis FROM effect) e"
            .formatted(aggregate));
  }

  private void execute(String sql) {
    server.execute(database, sql);
  }
}
