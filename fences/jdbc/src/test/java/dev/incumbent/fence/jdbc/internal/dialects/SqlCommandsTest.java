package dev.incumbent.fence.jdbc.internal.dialects;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SqlCommandsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "select 1",
        "/* export */ (SELECT 1) UNION (SELECT 2); ",
        "-- export\nWITH due AS (SELECT 1) SELECT * FROM due;",
        "SELECT GROUP_CONCAT(name SEPARATOR ';'), 'for update' FROM invoice"
      })
  void isASingleSelect(String sql) {
    assertThat(SqlCommands.isSingleSelect(sql)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CALL export()",
        "/*!50000 INSERT INTO archive */ SELECT * FROM invoice",
        "SELECT * FROM invoice FOR SHARE",
        "SELECT 1; COMMIT; DELETE FROM invoice",
        "SELECT '\\''; COMMIT; DELETE FROM invoice WHERE '' = '\\''",
        "SELECT 1 # '\n; COMMIT; DELETE FROM invoice # '",
        "SELECT 1--1; COMMIT; DELETE FROM invoice"
      })
  void isNotASingleSelect(String sql) {
    assertThat(SqlCommands.isSingleSelect(sql)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "insert into invoice values (1)",
        "/* select */ UPDATE invoice SET paid = true",
        "WITH gone AS (DELETE FROM invoice RETURNING id) SELECT * FROM gone",
        "SELECT * FROM FINAL TABLE (INSERT INTO invoice VALUES (1))",
        "SELECT * INTO archive FROM invoice",
        "SELECT * FROM invoice FOR UPDATE",
        "SELECT * FROM invoice LOCK IN SHARE MODE",
        "SELECT 1; TRUNCATE invoice",
        "EXPLAIN ANALYZE DELETE FROM invoice",
        "/*!50000 DELETE FROM invoice */",
        "{call archive()}",
        "BEGIN NOT ATOMIC DELETE FROM invoice; END",
        "BEGIN; DELETE FROM invoice; COMMIT",
        "DROP TABLE invoice",
        "INSERT INTO invoice SELECT run FROM incumbent_job",
        "UPDATE invoice SET note = 'UPDATE incumbent_job'",
        "UPDATE incumbent_jobs SET x = 1",
        "UPDATE incumbent_job SET paused = 1; DELETE FROM invoice"
      })
  void countsAsAWrite(String sql) {
    assertThat(SqlCommands.isApplicationWrite(sql)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "select last_update, share from invoice;",
        "-- update them later\n(SELECT 1) UNION (SELECT 2)",
        "/* insert */ WITH due AS (SELECT 1) SELECT 'delete; it''s', \"update\", `into` FROM due",
        "SHOW search_path",
        "BEGIN",
        "SET TRANSACTION READ ONLY",
        "ROLLBACK TO SAVEPOINT s",
        "UPDATE incumbent_job SET paused = 1",
        "INSERT INTO \"My Schema\".incumbent_job (run) VALUES (1)",
        "DELETE FROM `app`.`incumbent_job`",
        "SELECT token FROM app.incumbent_fence FOR SHARE",
        "CREATE TABLE IF NOT EXISTS incumbent_job (run BIGINT)"
      })
  void doesNotCount(String sql) {
    assertThat(SqlCommands.isApplicationWrite(sql)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "select * from invoice for update",
        "WITH due AS (SELECT * FROM invoice) SELECT * FROM due",
        "WITH due AS (SELECT 'delete' FROM invoice FOR NO KEY UPDATE) SELECT last_update FROM due",
        "/* Orders.update */ SELECT * FROM invoice",
        "-- it's due\nSELECT 1;",
        "( /* first */ (SELECT 1)) UNION (SELECT 2)",
        "VALUES (1)"
      })
  void recognizesAQuery(String sql) {
    assertThat(SqlCommands.isQuery(sql)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "/* select */ UPDATE invoice SET paid = true",
        "WITH gone AS (DELETE FROM invoice RETURNING id) SELECT * FROM gone",
        "WITH due AS (SELECT 1 FOR UPDATE) UPDATE invoice SET paid = true",
        "WITH due AS (SELECT 1) SELECT * INTO archive FROM due",
        "WITH due AS (SELECT 'it\\'s') UPDATE invoice SET note = 'late'",
        "WITH due AS (SELECT $$it's$$) UPDATE invoice SET note = 'late'",
        "(SELECT 1); TRUNCATE invoice",
        "/*!50000 INSERT INTO invoice */ SELECT 1",
        "{call archive()}"
      })
  void aStatementThatWritesIsNoQuery(String sql) {
    assertThat(SqlCommands.isQuery(sql)).isFalse();
  }
}
