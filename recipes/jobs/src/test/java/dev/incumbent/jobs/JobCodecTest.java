package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.internal.schedule.JobCursor.ClosedRange;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.Runs;
import dev.incumbent.jobs.internal.schedule.ScheduleChanges;
import dev.incumbent.jobs.internal.schedule.ScheduleChanges.Change;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.jobs.internal.table.TableSetup;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pins the released forms in the table's columns. Other versions read them: never change one. */
class JobCodecTest {
  private static final Instant NOW = Instant.ofEpochSecond(100);
  private static final String DETAIL = "300;500;100:90:0 0 2 * * * Z adjusted for DST;200:200:";

  private final JobTable table = new JobTable(SqlDialect.H2, Optional.empty(), Optional.empty());
  private Connection connection;

  @BeforeEach
  void createTable() throws SQLException {
    connection = new org.h2.Driver().connect("jdbc:h2:mem:", new Properties());
    new TableSetup(table, JobTable.NAME, List.of(table.ddl()), "")
        .createIfMissing(connection, true);
  }

  @AfterEach
  void close() throws SQLException {
    connection.close();
  }

  @Test
  void storesAScheduleWithItsNormalizedZone() throws SQLException {
    insert(JobDefinition.of("a", "0 30 2 * * *", ZoneId.of("UTC")));

    assertThat(columns(0, "schedule, attempts, closed"))
        .containsExactly("0 30 2 * * * Z", "0", "100 100:100");
    assertThat(read().parseSchedule().orElseThrow()).hasToString("0 30 2 * * * UTC");
  }

  @Test
  void storesTheAdjustmentForDstInAttempts() throws SQLException {
    CronSchedule adjusted =
        CronSchedule.parse("0 30 2 * * *", ZoneId.of("Europe/Berlin")).adjustForDst();
    insert(JobDefinition.of("a", "0 30 2 * * *", adjusted.zone()).adjustForDst());

    assertThat(columns(0, "schedule, attempts")).containsExactly("0 30 2 * * * Europe/Berlin", "1");
    assertThat(read().parseSchedule().orElseThrow()).hasToString(adjusted.toString());
    assertThat(table.updateJob(connection, read())).isTrue();
    assertThat(columns(0, "schedule, attempts")).containsExactly("0 30 2 * * * Europe/Berlin", "1");
  }

  @Test
  void ignoresTheAdjustmentOfAScheduleThatAnEarlierVersionRemoved() throws SQLException {
    insertRow("(run, job, schedule, attempts, closed) VALUES (0, 'a', '', 1, '100 100:100')");

    assertThat(read().schedule()).isEmpty();
  }

  @Test
  void readsTheNullsOfAnEarlierVersion() throws SQLException {
    insertRow("(run, job, schedule, closed) VALUES (0, 'a', '0 0 2 * * * Z', '100 100:100')");

    JobRow row = read();
    assertThat(row.schedule()).isEqualTo("0 0 2 * * * Z");
    assertThat(row.cursor().closed()).containsExactly(new ClosedRange(100, 100, false));
    assertThat(row.changes()).isEqualTo(ScheduleChanges.NONE);
    assertThat(row.earlierFailure()).isFalse();
  }

  @Test
  void readsAndWritesSkipsChangesFailuresAndTheApplication() throws SQLException {
    String closed = "100 50:100 300:300 400:400 500:500";
    insertRow(
        "(run, job, revision, schedule, closed, detail, failures, runner)"
            + " VALUES (0, 'a', 0, '', '%s', '%s', 1, 'billing')".formatted(closed, DETAIL));

    JobRow row = read();
    assertThat(row.cursor().closed())
        .containsExactly(
            new ClosedRange(50, 100, false),
            new ClosedRange(300, 300, true),
            new ClosedRange(400, 400, false),
            new ClosedRange(500, 500, true));
    assertThat(row.changes().changes())
        .containsExactly(
            new Change(100, 90, "0 0 2 * * * Z adjusted for DST"), new Change(200, 200, ""));
    assertThat(row.earlierFailure()).isTrue();
    assertThat(table.read(connection, "a").application("a")).isEqualTo("billing");

    assertThat(table.updateJob(connection, row)).isTrue();
    assertThat(columns(0, "closed, detail, failures, runner"))
        .containsExactly(closed, DETAIL, "1", "billing");
  }

  @Test
  void storesACancellationAsAFailureWithAFixedText() throws SQLException {
    assertThat(cancel(1, "")).containsExactly("failed", "Cancelled by an operator.");
    assertThat(cancel(2, "😀".repeat(201)))
        .containsExactly("failed", "Cancelled by an operator. Before that: " + "😀".repeat(200));
  }

  @Test
  void readsOnlyAFailureThatStartsWithThatTextAsCancelled() throws SQLException {
    assertThat(run(1, "failed", "Cancelled by an operator.").isCancelled()).isTrue();
    assertThat(run(2, "failed", "Cancelled by an operator. Before that: x").isCancelled()).isTrue();
    assertThat(run(3, "failed", "x: Cancelled by an operator.").isCancelled()).isFalse();
    assertThat(run(4, "retrying", "Cancelled by an operator.").isCancelled()).isFalse();
  }

  private List<String> cancel(int number, String error) throws SQLException {
    RunRecord run = run(number, "running", error);
    assertThat(table.updateRun(connection, run, Runs.cancelled(run, NOW))).isTrue();
    return columns(number, "state, detail");
  }

  private RunRecord run(int number, String state, String detail) throws SQLException {
    insertRow(
        "(run, job, state, attempts, token, detail) VALUES (%s, 'a', '%s', 1, 7, '%s')"
            .formatted(number, state, detail));
    return table.findRun(connection, "a", number).orElseThrow();
  }

  private void insert(JobDefinition job) throws SQLException {
    table.insertJob(connection, new JobPlan(job).created(0, NOW));
  }

  private JobRow read() throws SQLException {
    return table.read(connection, "a").row("a").orElseThrow();
  }

  private void insertRow(String columnsAndValues) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("INSERT INTO incumbent_job " + columnsAndValues);
    }
  }

  private List<String> columns(int run, String names) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet row =
            statement.executeQuery("SELECT " + names + " FROM incumbent_job WHERE run = " + run)) {
      assertThat(row.next()).isTrue();
      List<String> values = new ArrayList<>();
      for (int i = 1; i <= row.getMetaData().getColumnCount(); i++) {
        values.add(row.getString(i));
      }
      return values;
    }
  }
}
