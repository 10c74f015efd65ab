package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.hosts.ChildProcess;
import dev.incumbent.lab.servers.Readiness;
import java.time.Duration;
import java.util.OptionalInt;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/** Waits for server processes to start, stop or elect a leader. */
public final class ServerStart {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** The polling interval, which limits the precision of a measured start. */
  private static final long POLL_MILLIS = 10;

  private ServerStart() {}

  /**
   * Waits until the server is ready.
   *
   * @throws CommandFailedException if it exits, or is not ready within a minute
   */
  public static void await(ChildProcesses children, ChildProcess server, BooleanSupplier isReady)
      throws InterruptedException {
    Duration interval = Duration.ofMillis(POLL_MILLIS);
    if (!Readiness.await(server::isAlive, isReady::getAsBoolean, TIMEOUT, interval)) {
      String message = server.name() + " does not serve: " + children.lastWords(server.name());
      throw new CommandFailedException(
          ExitCode.FAILED, Failure.of(FailureCode.UNAVAILABLE, message));
    }
  }

  /** Stops the server gracefully. */
  public static void stop(ChildProcess server) throws InterruptedException {
    server.signal("TERM");
    if (!server.awaitEnd(TIMEOUT)) {
      throw new IllegalStateException(server.name() + " did not end");
    }
  }

  /**
   * Waits until one of the servers is the leader, and returns its zero-based index.
   *
   * @throws CommandFailedException if none is within a minute
   */
  public static int awaitLeader(int servers, IntPredicate isLeader) throws InterruptedException {
    long deadline = System.nanoTime() + TIMEOUT.toNanos();
    while (System.nanoTime() < deadline) {
      OptionalInt leader = IntStream.range(0, servers).filter(isLeader).findFirst();
      if (leader.isPresent()) {
        return leader.getAsInt();
      }
      Thread.sleep(50);
    }
    throw new CommandFailedException(
        ExitCode.FAILED, Failure.of(FailureCode.UNAVAILABLE, "no server says that it leads"));
  }
}
