package dev.incumbent.lab.bench.locks;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.IncumbentSystem;
import dev.incumbent.lab.bench.jobs.BenchDatabase;
import dev.incumbent.lab.bench.locks.LocksBenchmark.LockCase;
import dev.incumbent.lab.harness.CountingSockets;
import dev.incumbent.lab.harness.LockWorkload;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** One system's process, which runs {@link LockWorkload} on a database of its own. */
final class LockClientProcess {
  private final ChildProcesses children;
  private final BenchDatabase server;
  private final String name;
  private final String database;
  private final ChildProcess child;
  private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
  private long updates;

  /**
   * Starts the process.
   *
   * @param mainAndArgs the database's URL is inserted as the first argument
   */
  LockClientProcess(
      ChildProcesses children,
      BenchDatabase server,
      String name,
      Path classes,
      List<String> mainAndArgs) {
    this.children = children;
    this.server = server;
    this.name = name;
    this.database = name.replace('-', '_');
    server.create(database, LockWorkload.TABLE);
    List<String> call = new ArrayList<>(mainAndArgs);
    call.add(1, server.url(database) + "&socketFactory=" + CountingSockets.class.getName());
    child =
        children.javaOn(classes, name, IncumbentSystem.CANDIDATE_JVM_OPTIONS, call, answers::add);
  }

  String name() {
    return name;
  }

  /**
   * Runs a case once, and adds its rate to the figure, with the costs per acquisition beside it.
   */
  void measure(LockCase test, long millis, Figure rate) throws InterruptedException {
    var before = server.load(database);
    child.say("%s %d %d %d".formatted(test.body(), test.threads(), test.keys(), millis));
    long[] did =
        Arrays.stream(awaitAnswer().split(" ")).skip(1).mapToLong(Long::parseLong).toArray();
    double acquisitions = did[0];
    updates += test.updates() ? did[0] : 0;
    rate.add(acquisitions * 1e9 / did[1]);
    rate.beside(LocksReport.CPU, "µs").add(did[2] / 1e3 / acquisitions);
    rate.beside(LocksReport.THREAD_STARTS, "threads").add(did[3] / acquisitions);
    rate.beside(LocksReport.ROUND_TRIPS, "round trips").add(did[4] / acquisitions);
    rate.beside(LocksReport.COMMITS, "commits")
        .add(server.load(database).since(before, acquisitions).commits());
  }

  private String awaitAnswer() throws InterruptedException {
    long endNanos = System.nanoTime() + 2 * LockWorkload.WAIT.toNanos();
    while (child.isAlive() && endNanos - System.nanoTime() > 0) {
      String line = answers.poll(1, TimeUnit.SECONDS);
      if (line != null && line.startsWith("did ")) {
        return line;
      }
    }
    throw new IllegalStateException(name + " did not finish a run: " + children.lastWords(name));
  }

  /** Compares the counters with the number of increments so far. */
  Optional<String> findLostUpdates() {
    long sum = (long) server.number(database, "SELECT sum(n) FROM counter");
    return Optional.of(
            "%s: the counters add up to %d after %d increments".formatted(name, sum, updates))
        .filter(it -> sum != updates);
  }
}
