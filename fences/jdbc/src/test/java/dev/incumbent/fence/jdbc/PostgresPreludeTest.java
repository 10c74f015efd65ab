package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.DeadlockRival.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.jdbc.PgConnection;

@Tag("ci")
@Tag("postgresql")
final class PostgresPreludeTest {
  private LeaderSession leader;
  private Connection connection;

  @BeforeEach
  void lead() throws Exception {
    leader = new LeaderSession(PostgresDatabase.require());
    connection = leader.connection;
    connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    connection.setAutoCommit(false);
  }

  @AfterEach
  void close() throws SQLException {
    leader.close();
  }

  @Test
  void seesTheRowsOfTheWriterForWhichItsLockWaited() throws Exception {
    try (Connection other = leader.pool.getConnection()) {
      other.setAutoCommit(false);
      execute(other, leader.sql("INSERT INTO {} VALUES (1)"));
      int session = PostgresDatabase.require().sessionId(other);
      FutureTask<List<String>> job =
          new FutureTask<>(() -> {
            leader.run("SET LOCAL lock_timeout = '1min'", "/* archive */ LOCK TABLE {};");
            return leader.read("SELECT id FROM {}");
          });
      new Thread(job).start();
      Await.until(() -> PostgresDatabase.require().isAnybodyWaitingFor(session));
      other.commit();
      assertThat(job.get()).containsExactly("1");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET LOCAL work_mem = 64", "SET idle_in_transaction_session_timeout = 0"})
  void aSuccessorWritesAlthoughTheLeaderFrozeAfterItsLock(String setting) throws Exception {
    leader.lease.set(Duration.ofSeconds(2));
    leader.run("LOCK TABLE {}", setting);
    leader.scene.claim(6);
    try (Connection successor = leader.scene.lead(6, leader.scene.dataSource()::getConnection)) {
      execute(successor, leader.sql("SET LOCAL lock_timeout = '1min'; INSERT INTO {} VALUES (6)"));
    }
    assertThatThrownBy(() -> leader.run("INSERT INTO {} VALUES (5)"))
        .isInstanceOf(StaleTokenException.class);
    assertThat(leader.committed()).containsExactly("6");
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "50s", "2h"})
  void restoresTheIdleTimeoutAfterTheCheck(String own) throws Exception {
    leader.run("SET idle_in_transaction_session_timeout = '" + own + "'");
    connection.commit();
    leader.run("LOCK TABLE {}", "LOCK TABLE {}");
    assertThat(leader.read("SHOW idle_in_transaction_session_timeout")).containsExactly(own);
  }

  @ParameterizedTest
  @ValueSource(
      ints = {Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ})
  void aSuccessorWritesAlthoughTheLeaderFrozeAfterASettingAndADriversWrite(int level)
      throws Exception {
    connection.setTransactionIsolation(level);
    Connection driver = connection.unwrap(PgConnection.class);
    connection.commit();
    leader.lease.set(Duration.ofSeconds(2));
    leader.run("SET LOCAL work_mem = 64");
    execute(driver, leader.sql("LOCK TABLE {}; INSERT INTO {} VALUES (5)"));

    leader.scene.claim(6);
    try (Connection successor = leader.scene.lead(6, leader.scene.dataSource()::getConnection)) {
      execute(successor, leader.sql("SET LOCAL lock_timeout = '1min'; INSERT INTO {} VALUES (6)"));
    }

    assertThatThrownBy(connection::commit).isInstanceOf(IncumbentException.class);
    assertThat(leader.committed()).containsExactly("6");
  }

  @Test
  void locksNothingWithAnExpiredLease() {
    leader.lease.set(Duration.ZERO);
    assertThatThrownBy(() -> leader.run("LOCK TABLE {}"))
        .isInstanceOf(LeadershipLostException.class);
  }

  @Test
  void s3_checksTheCommitOfAPrelude() throws Exception {
    leader.run("LOCK TABLE {}");
    leader.scene.claim(6);
    assertThatThrownBy(() -> connection.setAutoCommit(true))
        .isInstanceOf(StaleTokenException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LOCK TABLE {}; COMMIT",
        "SET work_mem = 64; SELECT 1",
        "/* /* */ SET a = */ SELECT 1",
        "/* /* */ SET TRANSACTION */ SELECT 1",
        "--\rSELECT 1 AS\nLOCK",
        "SET LOCAL ROLE postgres",
        "SET SESSION AUTHORIZATION postgres",
        "SET LOCAL \"search_path\" = a",
        "set local search_path to a"
      })
  void s3_checksEverythingElseFirst(String sql) {
    leader.scene.claim(6);
    assertThatThrownBy(() -> leader.run(sql)).isInstanceOf(StaleTokenException.class);
  }

  @Test
  void readsAfterASettingHasForbiddenWrites() throws Exception {
    leader.run("SET transaction_read_only = on");
    assertThat(leader.read("SELECT 1")).containsExactly("1");
    connection.commit();
  }

  @ParameterizedTest
  @CsvSource({"SAVEPOINT a|LOCK {}|LOCK {}, 1", "LOCK {}; SELECT 1, 1", "SELECT 1|LOCK {}, 0"})
  void warnsOnceIfOnlyTheCheckHasFixedTheSnapshot(String statements, int count) throws Exception {
    List<String> warnings = new CopyOnWriteArrayList<>();
    String logger = "dev.incumbent.fence.jdbc.internal.datasource.TransactionPrelude";
    var log = java.util.logging.Logger.getLogger(logger);
    log.setFilter(it -> !warnings.add(it.getMessage()));
    try {
      leader.run(statements.split("\\|"));
    } finally {
      log.setFilter(null);
    }
    assertThat(warnings).hasSize(count).allMatch(it -> it.contains("Send LOCK"));
  }
}
