package dev.incumbent.lab.harness;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.LongAdder;

/**
 * The replica of {@code bench queue}, which is the same for every scheduler. It takes these
 * commands:
 *
 * <ul>
 *   <li>{@code delay TRIP HANDLER} adds milliseconds to each round trip, and to each row.
 *   <li>{@code enqueue KEY WAKES} commits a row, and then wakes the scheduler by hand if asked.
 *   <li>{@code state} changes nothing.
 * </ul>
 *
 * <p>It answers each with {@code state CALLS TRIPS COMMIT}: the handler's calls and the round trips
 * so far, and when its last caller began to commit, in microseconds since the epoch.
 */
public final class QueueWorkload {
  public static final String JOB = "work";
  public static final int THREADS = 10;
  public static final String TABLE = "CREATE TABLE effect (job_key text, at timestamptz)";

  private static final LongAdder CALLS = new LongAdder();
  private static volatile long handlerMillis;
  private static volatile long commitMicros;

  private QueueWorkload() {}

  /** A scheduler's client. */
  public interface QueueCaller {
    /** Starts a transaction, enqueues, calls {@code rest}, and commits. */
    void enqueue(String key, Callable<?> rest) throws Exception;
  }

  /** The handler, which runs in a transaction. */
  public static void handle(Connection connection, String key)
      throws SQLException, InterruptedException {
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO effect VALUES (?, clock_timestamp())")) {
      insert.setString(1, key);
      insert.executeUpdate();
    }
    if (handlerMillis > 0) {
      Thread.sleep(handlerMillis);
    }
    CALLS.increment();
  }

  /** Halts when the driver exits. */
  public static void serve(QueueCaller caller, Runnable wake) {
    try {
      StdinCommands.read(command -> {
        switch (command[0]) {
          case "delay" -> {
            CountingSockets.delay(Long.parseLong(command[1]) * 1_000_000);
            handlerMillis = Long.parseLong(command[2]);
          }
          case "enqueue" -> {
            caller.enqueue(command[1], QueueWorkload::finishRequest);
            if (Boolean.parseBoolean(command[2])) {
              wake.run();
            }
          }
          case "state" -> {}
          default -> throw StdinCommands.unknown(command[0]);
        }
        System.out.println(
            "state " + CALLS.sum() + " " + CountingSockets.requests() + " " + commitMicros);
      });
    } catch (Exception e) {
      System.err.println(e);
    }
    Runtime.getRuntime().halt(0);
  }

  /** A request does more after its enqueue, so a wake-up that precedes the commit finds nothing. */
  private static long finishRequest() throws InterruptedException {
    Thread.sleep(5);
    commitMicros = Instant.EPOCH.until(Instant.now(), ChronoUnit.MICROS);
    return commitMicros;
  }
}
