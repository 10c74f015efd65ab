package dev.incumbent.jobs.internal.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class JobRowParserTest {
  private final JobTable table = new JobTable(SqlDialect.H2, Optional.empty(), Optional.empty());
  private final Connection connection = DriverManager.getConnection("jdbc:h2:mem:");
  private final JobRow created =
      new JobPlan(JobDefinition.onRequest("job")).created(0, Instant.ofEpochSecond(100));

  JobRowParserTest() throws SQLException {
    new TableSetup(table, JobTable.NAME, List.of(table.ddl()), "")
        .createIfMissing(connection, true);
    table.insertJob(connection, created);
  }

  @AfterEach
  void close() throws SQLException {
    connection.close();
  }

  @Test
  void parsesAnUnchangedRowOnce() throws SQLException {
    JobRow first = poll();
    table.setPaused(connection, "job", true);
    JobRow second = poll();

    assertThat(second.paused()).isTrue();
    assertThat(second.cursor()).isSameAs(first.cursor());
    assertThat(second.changes()).isSameAs(first.changes());
  }

  @Test
  void seesEachChangeThatKeepsTheRevision() throws SQLException {
    assertThat(poll()).isEqualTo(created);

    restore("closed = '100 100:100 200:200'");
    assertThat(poll().cursor().closed()).hasSize(2);
    assertThat(poll().cursor().skips()).isEmpty();

    restore("detail = '200;150:150:'");
    assertThat(poll().cursor().skips()).isEqualTo(List.of(200L));
    assertThat(poll().changes().changes()).hasSize(1);
  }

  @Test
  void forgetsARemovedJob() throws SQLException {
    JobRow first = poll();
    table.remove(connection, "job");
    assertThat(table.readAll(connection).rows()).isEmpty();
    table.insertJob(connection, created);

    assertThat(poll().cursor()).isEqualTo(first.cursor()).isNotSameAs(first.cursor());
  }

  private JobRow poll() throws SQLException {
    return table.readAll(connection).row("job").orElseThrow();
  }

  private void restore(String assignment) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("UPDATE incumbent_job SET " + assignment);
    }
  }
}
