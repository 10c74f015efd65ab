package dev.incumbent.cli.ui;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.DriverDataSource;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import javax.sql.DataSource;

/** One replica of an application with jobs. It starts only requested runs. */
final class JobsApplication implements AutoCloseable {
  private final DataSource database;
  private final Incumbent incumbent;
  final Jobs jobs;

  JobsApplication(String coordinator, String url) {
    this(coordinator, url, false);
  }

  /** With {@code startsByItself}, it also runs schedules and queued rows. */
  JobsApplication(String coordinator, String url, boolean startsByItself) {
    database = new DriverDataSource(url, "", "");
    incumbent = Incumbent.connect(coordinator);
    jobs =
        Jobs.builder(incumbent, FencedDataSource.of(database))
            .candidate("replica")
            .cronEnabled(startsByItself)
            .pollInterval(Duration.ofMillis(100))
            .build();
  }

  /** Adds a job, and waits until its first run has failed. Later runs succeed. */
  void failOnce(String name, String error) {
    jobs.schedule(
        JobDefinition.onRequest(name),
        _ -> {
          if (jobs.history(name, 2).size() == 1) {
            throw new IllegalStateException(error);
          }
        });
    jobs.runNow(name);
    Await.until(() -> jobs.store().get(name).failed());
  }

  /** Starts another replica, whose scheduled job fails and then waits for a retry. */
  Jobs failOnSchedule(String name, String error) {
    Jobs replica = Jobs.builder(incumbent, FencedDataSource.of(database)).build();
    ZonedDateTime due = ZonedDateTime.now(ZoneOffset.UTC).plusSeconds(3);
    replica.schedule(
        JobDefinition.of(name, due.getSecond() + " * * * * *", ZoneOffset.UTC).maxAttempts(5),
        _ -> {
          throw new IllegalStateException(error);
        });
    return replica;
  }

  /** Leaves the row of an hourly job whose only replica died a day ago, before its first run. */
  void deployAndMiss(String name) throws SQLException {
    try (Jobs dead = Jobs.builder(incumbent, FencedDataSource.of(database)).build()) {
      dead.schedule(JobDefinition.of(name, "0 4 29 2 *", ZoneOffset.UTC), _ -> {});
    }
    long deployed = Instant.now().minus(Duration.ofDays(1)).getEpochSecond();
    execute(
        "UPDATE incumbent_job SET schedule = '0 * * * * Z', closed = '%1$d %1$d:%1$d' WHERE job = '%2$s'"
            .formatted(deployed, name));
  }

  void execute(String sql) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() {
    jobs.close();
    incumbent.close();
  }
}
