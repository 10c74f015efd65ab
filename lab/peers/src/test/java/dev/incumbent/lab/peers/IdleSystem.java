package dev.incumbent.lab.peers;

import dev.incumbent.lab.peers.CountingServer.Load;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/** One row of {@link IdleRequests}: {@link IdleReplicas} on a server of their own. */
final class IdleSystem implements AutoCloseable {
  /** The CPU that a system needs in many elections. */
  enum Cost {
    LOW,
    /** Until its records are quiescent. */
    HIGH_AT_FIRST,
    HIGH
  }

  private static final double MINUTES_PER_DAY = 24 * 60;

  private final Cost cost;
  private final CountingServer server;
  private final Process replicas;
  private final BufferedReader output;
  private final List<String> cells = new ArrayList<>();

  IdleSystem(String title, Cost cost, CountingServer server, List<String> command, Path log)
      throws IOException {
    this.cost = cost;
    this.server = server;
    replicas = new ProcessBuilder(command).redirectError(Redirect.appendTo(log.toFile())).start();
    output = replicas.inputReader(StandardCharsets.UTF_8);
    cells.add(title);
  }

  Cost cost() {
    return cost;
  }

  /** Joins elections up to this total, and returns how many leaderships have started so far. */
  long join(int elections) throws IOException {
    replicas.getOutputStream().write((elections + "\n").getBytes(StandardCharsets.UTF_8));
    replicas.getOutputStream().flush();
    String line = output.readLine();
    if (line == null) {
      throw new IOException("the replicas of '" + cells.getFirst() + "' have exited");
    }
    return Long.parseLong(line);
  }

  /** Adds a cell with the requests and writes per minute, and the MB of log per day. */
  void count(int elections, long seconds) throws Exception {
    long leaderships = join(elections);
    Load before = server.load().call();
    long startNanos = System.nanoTime();
    TimeUnit.SECONDS.sleep(seconds);
    Load after = server.load().call();
    double minutes = (System.nanoTime() - startNanos) / 60e9;
    cells.add(
        join(elections) != leaderships
            ? "not idle: a leader changed"
            : String.format(
                Locale.ROOT,
                "%,.0f; %,.0f; %,.0f",
                (after.requests() - before.requests()) / minutes,
                (after.writes() - before.writes()) / minutes,
                (after.logBytes() - before.logBytes()) / minutes * MINUTES_PER_DAY / 1e6));
    System.err.println(row());
  }

  String row() {
    return "| " + String.join(" | ", cells) + " |";
  }

  @Override
  public void close() {
    replicas.destroyForcibly().onExit().join();
  }
}
