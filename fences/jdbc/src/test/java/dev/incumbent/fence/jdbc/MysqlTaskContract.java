package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.FencedScene.inTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.Statement;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What only MySQL and MariaDB let a task do. */
abstract class MysqlTaskContract extends SessionTaskContract {
  @Test
  final void s3_checksATransactionThatTurnsAutocommitOffAsText() throws Exception {
    try (Connection connection = scene.dataSource().getConnection()) {
      inTask(work, () -> execute(connection, "SET autocommit = 0", insertOf("in time"), "COMMIT"));
      inTask(work, () -> execute(connection, insertOf("stale")));
      scene.claim(6);

      assertThatThrownBy(() -> inTask(work, () -> execute(connection, "SET autocommit = 1")))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).containsExactly("in time");
  }

  @Test
  final void s3_checksWhatFollowsTheImplicitEndOfABegunTransaction() throws Exception {
    try (Connection connection = scene.dataSource().getConnection()) {
      inTask(
          work, () -> execute(connection, "BEGIN", insertOf("in time"), "DROP TABLE IF EXISTS x"));
      scene.claim(6);

      assertThatThrownBy(() -> inTask(work, () -> execute(connection, insertOf("stale"))))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).containsExactly("in time");
  }

  @Test
  final void s3_checksAProcedureThatCommitsBeforeItsCall() throws Exception {
    String name = "p" + UUID.randomUUID().toString().replace("-", "");
    database()
        .run("CREATE PROCEDURE %s() BEGIN %s; COMMIT; END".formatted(name, insertOf("stale")));
    scene.claim(6);
    try (Connection connection = scene.dataSource().getConnection()) {
      assertThatThrownBy(() -> inTask(work, () -> execute(connection, "CALL " + name + "()")))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void keepsTheNumberOfFoundRows() throws Exception {
    String page =
        "SELECT SQL_CALC_FOUND_ROWS * FROM (SELECT 1 UNION SELECT 2 UNION SELECT 3) t LIMIT 1";
    try (Connection connection = scene.dataSource().getConnection()) {
      inTask(work, () -> execute(connection, page));

      assertThat(inTask(work, () -> UnnamedStatements.column(connection, "SELECT FOUND_ROWS()")))
          .containsExactly("3");
    }
  }

  @Test
  final void writesUnderATableLock() throws Exception {
    try (Connection connection = scene.dataSource().getConnection()) {
      inTask(
          work,
          () ->
              execute(
                  connection,
                  "CREATE TABLE IF NOT EXISTS locked_by_task (id INT)",
                  "LOCK TABLES locked_by_task WRITE",
                  "INSERT INTO locked_by_task VALUES (1)",
                  "UNLOCK TABLES"));

      assertThat(UnnamedStatements.column(connection, "SELECT id FROM locked_by_task"))
          .contains("1");
    }
  }

  @Test
  final void streamsAQueryInAutocommitMode() throws Exception {
    try (Connection connection = scene.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      statement.setFetchSize(database().dialect() == SqlDialect.MYSQL ? Integer.MIN_VALUE : 1);
      try (ResultSet rows = inTask(work, () -> statement.executeQuery("SELECT 1 UNION SELECT 2"))) {
        assertThat(rows.next()).isTrue();
        assertThat(rows.getFetchSize()).isEqualTo(streamedFetchSize());
      }
      inTask(work, () -> execute(connection, insertOf("afterwards")));
    }
    assertThat(scene.entries()).containsExactly("afterwards");
  }

  private int streamedFetchSize() throws Exception {
    try (Connection connection = database().dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      statement.setFetchSize(database().dialect() == SqlDialect.MYSQL ? Integer.MIN_VALUE : 1);
      try (ResultSet rows = statement.executeQuery("SELECT 1 UNION SELECT 2")) {
        return rows.getFetchSize();
      }
    }
  }
}
