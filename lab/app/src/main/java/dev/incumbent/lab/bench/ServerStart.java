package dev.incumbent.lab.bench;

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

/** Waiting for servers that were started. */
final class ServerStart {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  /** Between two looks: a start is told no more exactly than that. */
  private static final long LOOK_MILLIS = 10;

  private ServerStart() {}

  /**
   * Until it serves.
   *
   * @throws CommandFailedException if it ended, or does not serve within a minute
   */
  static void await(ChildProcesses children, ChildProcess server, BooleanSupplier serves)
      throws InterruptedException {
    Duration interval = Duration.ofMillis(LOOK_MILLIS);
    if (!Readiness.await(server::isAlive, serves::getAsBoolean, PATIENCE, interval)) {
      String words = server.name() + " does not serve: " + children.lastWords(server.name());
      throw new CommandFailedException(ExitCode.FAILED, Failure.of(FailureCode.UNAVAILABLE, words));
    }
  }

  /** Ends it in good order. */
  static void end(ChildProcess server) throws InterruptedException {
    server.signal("TERM");
    if (!server.awaitEnd(PATIENCE)) {
      throw new IllegalStateException(server.name() + " did not end");
    }
  }

  /**
   * Until one of so many is the leader; which, from 0.
   *
   * @throws CommandFailedException if none is within a minute
   */
  static int awaitLeader(int servers, IntPredicate leads) throws InterruptedException {
    long deadline = System.nanoTime() + PATIENCE.toNanos();
    while (System.nanoTime() < deadline) {
      OptionalInt leader = IntStream.range(0, servers).filter(leads).findFirst();
      if (leader.isPresent()) {
        return leader.getAsInt();
      }
      Thread.sleep(50);
    }
    throw new CommandFailedException(
        ExitCode.FAILED, Failure.of(FailureCode.UNAVAILABLE, "no server says that it leads"));
  }
}
