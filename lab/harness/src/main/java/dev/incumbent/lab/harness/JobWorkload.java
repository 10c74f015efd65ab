package dev.incumbent.lab.harness;

import java.io.IOException;
import java.io.OutputStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * The jobs of {@code bench jobs}, which are the same for every scheduler. A replica prints {@code
 * ready}, and {@code start JOB} and {@code end JOB} around each run.
 *
 * @param idle whether the jobs are the many that are never due during the benchmark
 */
public record JobWorkload(String url, boolean idle) {
  public static final int BUSY_JOBS = 50;
  public static final int IDLE_JOBS = 200;
  public static final int PERIOD_SECONDS = 20;
  public static final Duration RUN_TIME = Duration.ofSeconds(2);

  /** Threads that run jobs in each replica: the default of Incumbent and of db-scheduler. */
  public static final int THREADS = 10;

  /** Leaves room for each scheduler's own connections. */
  public static final int POOL_SIZE = 20;

  /** No key prevents a second effect of the same instant. */
  public static final String TABLE =
      "CREATE TABLE effect (id bigserial, job text, instant bigint, started timestamptz,"
          + " finished timestamptz)";

  /**
   * One job. Its cron expression has six fields, in UTC.
   *
   * @param offset the second of each period in which a busy job is due
   */
  public record Job(String name, String cron, int offset) {
    /** The job's latest instant up to {@code time}. */
    public Instant instantAt(Instant time) {
      long second = time.getEpochSecond();
      return Instant.ofEpochSecond(second - Math.floorMod(second - offset, PERIOD_SECONDS));
    }
  }

  /** Reads a replica's first two arguments. */
  public static JobWorkload of(String[] arguments) {
    return new JobWorkload(arguments[0], Boolean.parseBoolean(arguments[1]));
  }

  /**
   * The JVM options that leave a replica only the jobs of a period's first seconds, and shift them.
   */
  public static List<String> staggered(int seconds, int shiftSeconds) {
    return List.of("-Dbench.seconds=" + seconds, "-Dbench.shift=" + shiftSeconds);
  }

  public List<Job> jobs() {
    if (idle) {
      // Not due for months.
      String cron = "0 0 0 1 " + LocalDate.now(ZoneOffset.UTC).plusMonths(6).getMonthValue() + " *";
      return IntStream.range(0, IDLE_JOBS).mapToObj(i -> new Job("idle-" + i, cron, 0)).toList();
    }
    int shift = Integer.getInteger("bench.shift", 0);
    return IntStream.range(0, BUSY_JOBS)
        .filter(i -> i % PERIOD_SECONDS < Integer.getInteger("bench.seconds", PERIOD_SECONDS))
        .map(i -> i + shift)
        .mapToObj(i ->
            new Job(
                "job-" + i,
                i % PERIOD_SECONDS + "/" + PERIOD_SECONDS + " * * * * *",
                i % PERIOD_SECONDS))
        .toList();
  }

  /** Runs a job in a transaction of its own, for a scheduler that provides none. */
  public static void run(DataSource database, Job job, Instant instant) {
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      run(connection, job, instant);
      connection.commit();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** Writes a job's effect in the caller's transaction, which takes {@link #RUN_TIME}. */
  public static void run(Connection connection, Job job, Instant instant)
      throws SQLException, InterruptedException {
    System.out.println("start " + job.name());
    try (PreparedStatement insert =
            connection.prepareStatement(
                "INSERT INTO effect (job, instant, started) VALUES (?, ?, clock_timestamp()) RETURNING id");
        PreparedStatement finish =
            connection.prepareStatement(
                "UPDATE effect SET finished = clock_timestamp() WHERE id = ?")) {
      insert.setString(1, job.name());
      insert.setLong(2, instant.getEpochSecond());
      try (ResultSet row = insert.executeQuery()) {
        row.next();
        finish.setLong(1, row.getLong(1));
      }
      Thread.sleep(RUN_TIME.toMillis());
      finish.executeUpdate();
    } finally {
      System.out.println("end " + job.name());
    }
  }

  /** Reports that the replica is ready, runs {@code stop} at SIGTERM, and halts with the driver. */
  public static void serve(Runnable stop) throws IOException {
    Runtime.getRuntime().addShutdownHook(new Thread(stop, "stop"));
    System.out.println("ready");
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }
}
