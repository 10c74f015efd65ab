package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.FencedScene.inTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StaleTokenException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGConnection;

@Tag("postgresql")
final class PostgresTaskTest extends SessionTaskContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }

  @Override
  DataSource otherDatabase() throws SQLException {
    String schema = "other" + UUID.randomUUID().toString().replace("-", "");
    FencedDataSource.builder(database().dataSource()).schema(schema).build().create();
    Database.Address own = database().address();
    return new Database.Address(own.url() + "?currentSchema=" + schema, own.user(), "")
        .dataSource();
  }

  /** The driver reports no counts for such a batch. */
  @ParameterizedTest
  @CsvSource({"UPDATE SET id = stock.id, 1", "UPDATE SET id = 0 WHERE false, 0", "NOTHING, 0"})
  void reportsARewrittenBatchOfUpsertsThatMustWrite(String action, int commits) throws Exception {
    database()
        .run(
            "CREATE TABLE IF NOT EXISTS stock (id INT PRIMARY KEY)",
            "INSERT INTO stock VALUES (1), (2) ON CONFLICT DO NOTHING");
    Database.Address own = database().address();
    var rewriting = new Database.Address(own.url() + "?reWriteBatchedInserts=true", own.user(), "");
    FencedScene batches = FencedScene.created(database(), rewriting.dataSource());
    var reported = batches.reported(6);
    String upsert = "INSERT INTO stock VALUES (?) ON CONFLICT (id) DO " + action;

    try (Connection connection = batches.dataSource().getConnection();
        PreparedStatement batch = connection.prepareStatement(upsert)) {
      for (int id = 1; id <= 2; id++) {
        batch.setInt(1, id);
        batch.addBatch();
      }
      assertThat(reported.run(false, batch::executeBatch))
          .containsOnly(commits == 0 ? 0 : PreparedStatement.SUCCESS_NO_INFO);
    }
    assertThat(reported.commits()).hasValue(commits);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "BEGIN; %s; COMMIT",
        "%s; COMMIT",
        "WITH w AS (%s RETURNING 1) SELECT * FROM w",
        "DO $$ BEGIN %s; END $$"
      })
  void s3_checksAScriptInAutocommitMode(String script) throws Exception {
    try (Connection connection = scene.dataSource().getConnection()) {
      inTask(work, () -> execute(connection, script.formatted(insertOf("in time"))));
      scene.claim(6);

      assertThatThrownBy(
              () -> inTask(work, () -> execute(connection, script.formatted(insertOf("stale")))))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).containsExactly("in time");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "DO $$ BEGIN %s; COMMIT; END $$",
        "BEGIN ISOLATION LEVEL SERIALIZABLE; %s; COMMIT"
      })
  void storesOnceWhatCannotRunInTheFencesTransaction(String script) throws Exception {
    try (Connection connection = scene.dataSource().getConnection()) {
      inTask(work, () -> execute(connection, script.formatted(insertOf("once"))));
    }
    assertThat(scene.entries()).containsExactly("once");
  }

  @Test
  void runsAPreparedBatchOfProceduresThatCommit() throws Exception {
    String name = "p" + UUID.randomUUID().toString().replace("-", "");
    String ddl = "CREATE PROCEDURE %s(n int) LANGUAGE plpgsql AS $$ BEGIN %s; COMMIT; END $$";
    database().run(ddl.formatted(name, insertOf("stored")));
    try (Connection connection = scene.dataSource().getConnection();
        PreparedStatement call = connection.prepareStatement("CALL " + name + "(?)")) {
      call.setInt(1, 1);
      call.addBatch();
      inTask(work, call::executeBatch);
    }
    assertThat(scene.entries()).containsExactly("stored");
  }

  @Test
  void s3_checksAStatementThatIsRetriedForItsOutdatedPlan() throws Exception {
    String table = "t" + UUID.randomUUID().toString().replace("-", "");
    database().run("CREATE TABLE " + table + " (i int)");
    try (Connection connection = scene.dataSource().getConnection();
        PreparedStatement insert =
            connection.prepareStatement("INSERT INTO " + table + " VALUES (1) RETURNING *")) {
      for (int i = 0; i < 8; i++) {
        inTask(work, insert::execute);
      }
      database().run("ALTER TABLE " + table + " ADD j int");
      scene.claim(6);

      assertThatThrownBy(() -> inTask(work, insert::execute))
          .isInstanceOf(StaleTokenException.class);
    }
  }

  @Test
  void aScriptCanLeaveItsTransactionOpen() throws Exception {
    try (Connection connection = scene.dataSource().getConnection()) {
      inTask(
          work,
          () -> execute(connection, "BEGIN; " + insertOf("first"), insertOf("second"), "ROLLBACK"));
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  void s3_checksTheDriversOwnWritesAtTheCommit() throws Exception {
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      StringReader row = new StringReader(scene.ledger().scope() + "\tstale\t0\n");
      inTask(
          work,
          () ->
              connection
                  .unwrap(PGConnection.class)
                  .getCopyAPI()
                  .copyIn("COPY ledger FROM STDIN", row));
      scene.claim(6);

      assertThatThrownBy(connection::commit).isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  void requiresOnlyALeaseUnderARoleThatCannotSeeTheFence() throws Exception {
    String role = "tenant" + UUID.randomUUID().toString().replace("-", "");
    database().run("CREATE ROLE " + role, "GRANT INSERT ON ledger TO " + role);
    use(
        FencedScene.created(
            database(), FencedDataSource.builder(database().dataSource()).schema(role)));
    try (Connection connection = scene.dataSource().getConnection()) {
      inTask(work, () -> execute(connection, "SET ROLE " + role, insertOf("of a tenant")));
      inTask(work, () -> execute(connection, "RESET ROLE"));
      scene.claim(6);
      assertThatThrownBy(() -> inTask(work, () -> execute(connection, insertOf("stale"))))
          .isInstanceOf(StaleTokenException.class);
    } finally {
      database().run("DROP SCHEMA " + role + " CASCADE");
    }
    assertThat(scene.entries()).containsExactly("of a tenant");
  }
}
