package dev.incumbent.lab.bench.locks;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.BenchProcesses;
import dev.incumbent.lab.bench.jobs.BenchDatabase;
import dev.incumbent.lab.bench.jobs.DatabaseLoad;
import dev.incumbent.lab.harness.CountingSockets;
import dev.incumbent.lab.harness.LockWorkload;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One system's process, which runs {@link LockWorkload} on a database of its own. */
final class LockClientProcess {
  private final ChildProcesses children;
  private final BenchDatabase server;
  private final String name;
  private final String database;
  private final Path classes;
  private final List<String> call;
  private final Jvm client;
  private @Nullable Jvm holder;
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
    this.classes = classes;
    call = new ArrayList<>(mainAndArgs);
    call.add(1, server.url(database) + "&socketFactory=" + CountingSockets.class.getName());
    client = new Jvm(name);
  }

  String name() {
    return name;
  }

  /**
   * Runs a case once, and returns its rate. Also adds that to the figure, with the costs beside it.
   */
  double measure(LockCase test, long millis, Figure rate) throws InterruptedException {
    if (test.waiters() == 0) {
      return run(test, millis, rate);
    }
    if (holder == null) {
      holder = new Jvm(name + "-holder");
    }
    holder.ask("hold");
    double perSecond = run(test, millis, rate);
    holder.ask("release");
    return perSecond;
  }

  private double run(LockCase test, long millis, Figure rate) throws InterruptedException {
    DatabaseLoad before = server.load(database);
    Duration serverCpu = server.cpuTime();
    long[] did =
        ask(
            "%s %d %d %d %d %d"
                .formatted(
                    test.body(),
                    test.threads(),
                    test.keys(),
                    millis,
                    test.latency().toNanos(),
                    test.waiters()));
    double acquisitions = did[0];
    LockCost.SERVER_CPU
        .of(rate)
        .add(server.cpuTime().minus(serverCpu).toNanos() / 1e3 / acquisitions);
    DatabaseLoad load = server.load(database).since(before, acquisitions);
    updates += test.work() == LockCase.LockWork.EMPTY ? 0 : did[0];
    double perSecond = acquisitions * 1e9 / did[1];
    rate.add(perSecond);
    LockCost.TIME.of(rate).add(test.threads() * 1e3 / perSecond);
    LockCost.CLIENT_CPU.of(rate).add(did[2] / 1e3 / acquisitions);
    LockCost.THREAD_STARTS.of(rate).add(did[3] / acquisitions);
    LockCost.ROUND_TRIPS.of(rate).add(did[4] / acquisitions);
    LockCost.ALLOCATED.of(rate).add(did[5] / 1024.0 / acquisitions);
    LockCost.TIMEOUTS.of(rate).add(did[6] / acquisitions);
    LockCost.COMMITS.of(rate).add(load.commits());
    LockCost.WAL.of(rate).add(load.walBytes() / 1024);
    return perSecond;
  }

  /** Returns the numbers in the answer to a command. */
  long[] ask(String command) throws InterruptedException {
    return Arrays.stream(client.ask(command).split(" "))
        .skip(1)
        .mapToLong(Long::parseLong)
        .toArray();
  }

  void end() {
    client.child.crash();
  }

  /** The measured process, or the one that holds a key against it. */
  private final class Jvm {
    private final String logName;
    private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
    private final ChildProcess child;

    Jvm(String logName) {
      this.logName = logName;
      child =
          children.javaOn(
              classes, logName, BenchProcesses.CANDIDATE_JVM_OPTIONS, call, answers::add);
    }

    String ask(String command) throws InterruptedException {
      child.say(command);
      long endNanos = System.nanoTime() + 2 * LockWorkload.WAIT.toNanos();
      while (child.isAlive() && endNanos - System.nanoTime() > 0) {
        String line = answers.poll(1, TimeUnit.SECONDS);
        if (line != null && line.startsWith("did ")) {
          return line;
        }
      }
      throw new IllegalStateException(
          logName + " did not finish a run: " + children.lastWords(logName));
    }
  }

  /** Compares the counters with the number of increments so far. */
  Optional<String> findLostUpdates() {
    long sum = (long) server.number(database, "SELECT sum(n) FROM counter");
    return Optional.of(
            "%s: the counters add up to %d after %d increments".formatted(name, sum, updates))
        .filter(_ -> sum != updates);
  }
}
