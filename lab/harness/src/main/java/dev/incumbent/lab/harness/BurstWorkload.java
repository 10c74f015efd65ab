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
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The jobs of {@code bench jobs-burst}, which are the same for every scheduler. A replica prints
 * {@code started}, reads its workload, prints {@code ready} when it has scheduled the jobs, and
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

  /** Reports that the replica has started, and waits for the driver's {@link #line}. */
  public static BurstWorkload receive() throws IOException {
    System.out.println("started");
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    String[] words = Objects.requireNonNull(input.readLine(), "workload").split(" ", -1);
    return new BurstWorkload(
        Integer.parseInt(words[0]), Long.parseLong(words[1]), Integer.parseInt(words[2]));
  }

  public String line() {
    return count + " " + firstSecond + " " + stepSeconds;
  }

  public List<BurstJob> jobs() {
    return IntStream.range(0, count)
        .mapToObj(
            i ->
                new BurstJob(
                    "job-" + i, Instant.ofEpochSecond(firstSecond + (long) i * stepSeconds)))
        .toList();
  }
}
