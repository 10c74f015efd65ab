package dev.incumbent.lab.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The jobs of {@code bench jobs-burst}, which are the same for every scheduler. A replica prints
 * {@code started}, reads each workload, prints {@code ready} when it has scheduled the jobs, and
 * then {@code end JOB} for each run.
 *
 * @param firstSecond when the first job is due, since the epoch
 * @param stepSeconds how much later each further job is due
 */
public record BurstWorkload(int count, long firstSecond, int stepSeconds) {
  private static final DateTimeFormatter CRON =
      DateTimeFormatter.ofPattern("s m H '* * *'", Locale.ROOT).withZone(ZoneOffset.UTC);

  /** A job that is due daily at the time of day of {@code due}. */
  public record BurstJob(String name, Instant due) {
    /** Six fields, in UTC. */
    public String cron() {
      return CRON.format(due);
    }

    /** Inserts one row into {@link JobWorkload#TABLE}. */
    public void run(Connection connection) throws SQLException {
      try (PreparedStatement insert =
          connection.prepareStatement(
              "INSERT INTO effect (job, instant, started) VALUES (?, ?, clock_timestamp())")) {
        insert.setString(1, name);
        insert.setLong(2, due.getEpochSecond());
        insert.executeUpdate();
      }
      System.out.println("end " + name);
    }
  }

  /**
   * Reports that the replica has started, and schedules each {@link #line} from the driver in place
   * of the previous one. Halts when the driver exits.
   *
   * @param schedule schedules the jobs, and returns an action that unschedules them
   */
  public static void serve(Function<BurstWorkload, Runnable> schedule) throws IOException {
    System.out.println("started");
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Runnable stop = () -> {};
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      long[] fields = Arrays.stream(line.split(" ", -1)).mapToLong(Long::parseLong).toArray();
      stop.run();
      stop = schedule.apply(new BurstWorkload((int) fields[0], fields[1], (int) fields[2]));
      System.out.println("ready");
    }
    Runtime.getRuntime().halt(0);
  }

  public String line() {
    return count + " " + firstSecond + " " + stepSeconds;
  }

  public List<BurstJob> jobs() {
    return IntStream.range(0, count)
        .mapToObj(i ->
            new BurstJob("job-" + i, Instant.ofEpochSecond(firstSecond + (long) i * stepSeconds)))
        .toList();
  }
}
