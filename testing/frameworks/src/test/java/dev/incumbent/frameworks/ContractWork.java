package dev.incumbent.frameworks;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The body of each method in the applications of {@code LeaderOnlyContract}. It prints what
 * happens, and obeys the files {@code REPLICA-METHOD.fails} and {@code REPLICA-METHOD.holds} in the
 * working directory.
 */
public final class ContractWork {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private ContractWork() {}

  public static void run(String method) {
    Leadership leadership = CurrentLeadership.find().orElseThrow();
    String file = System.getenv("INCUMBENT_CANDIDATE") + "-" + method;
    System.out.println("> " + method + " begins");
    if (Files.exists(Path.of(file + ".fails"))) {
      throw new IllegalStateException("the mail server is down");
    }
    while (Files.exists(Path.of(file + ".holds"))) {
      System.out.println("> " + method + (leadership.stopSignal().isSet() ? " drains" : " holds"));
      LockSupport.parkNanos(POLL_NANOS);
    }
    leadership.requireValid();
    System.out.println("> " + method + " ends");
  }

  /** From now on, prints the problems that health checks and meters show. */
  public static void ready(Incumbent incumbent) {
    Runnable report =
        () -> {
          while (true) {
            System.out.println("> problems " + incumbent.coordinator().problems());
            LockSupport.parkNanos(5 * POLL_NANOS);
          }
        };
    Thread.ofPlatform().daemon().start(report);
  }
}
