package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.DeadlockRival.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.Interleaving.Levels;
import dev.incumbent.fence.jdbc.Interleaving.Pace;
import dev.incumbent.fence.jdbc.Interleaving.Verdict;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * S-3 with {@code innodb_snapshot_isolation}, MariaDB's default from 11.6.2: a write conflict
 * (error 1020) rolls the transaction back, and the session continues without the fence's lock.
 */
@Tag("mariadb")
@ParameterizedClass
@ValueSource(strings = {"mariadb", "mysql"})
final class MariadbSnapshotIsolationTest {
  private static final int RECORD_CHANGED = 1020;

  private final Database database;
  private final String table = "conflict_" + UUID.randomUUID().toString().replace("-", "");
  private final String update = "UPDATE " + table + " SET n = n + 1 WHERE id = 1";

  MariadbSnapshotIsolationTest(String driver) {
    database =
        (driver.equals("mariadb") ? MysqlDatabase.mariadb() : MysqlDatabase.mysql())
            .with("sessionVariables=innodb_snapshot_isolation=ON");
  }

  @BeforeEach
  void createRow() throws SQLException {
    database.run(
        "CREATE TABLE " + table + " (id INT PRIMARY KEY, n INT)",
        "INSERT INTO " + table + " VALUES (1, 0)");
  }

  @Test
  void rejectsStatementsAndTheCommitAfterACaughtConflict() throws Exception {
    FencedScene scene = FencedScene.created(database);
    scene.claim(5);
    try (Connection connection = scene.lead(5, scene.dataSource()::getConnection)) {
      connection.setAutoCommit(false);
      scene.ledger().write(connection, "before", 5);
      loseConflict(connection);
      scene.claim(6);

      assertThatThrownBy(() -> scene.ledger().write(connection, "after", 5))
          .isInstanceOf(SQLException.class);
      assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  void continuesAfterTheCallerHasRolledBack() throws Exception {
    FencedScene scene = FencedScene.created(database);
    scene.claim(5);
    try (Connection connection = scene.lead(5, scene.dataSource()::getConnection)) {
      connection.setAutoCommit(false);
      loseConflict(connection);
      connection.rollback();
      scene.ledger().write(connection, "retried", 5);
      connection.commit();
    }
    assertThat(scene.entries()).containsExactly("retried");
  }

  @Test
  void commitsNoBatchEntryThatFollowsAConflict() throws Exception {
    FencedScene scene = FencedScene.created(database);
    scene.claim(5);
    try (Connection connection = scene.lead(5, scene.dataSource()::getConnection);
        Statement batch = connection.createStatement()) {
      connection.setAutoCommit(false);
      outdateSnapshot(connection);
      batch.addBatch(update);
      batch.addBatch("INSERT INTO ledger VALUES ('" + scene.ledger().scope() + "', 'after', 5)");

      assertThatThrownBy(batch::executeBatch).isInstanceOf(SQLException.class);
      assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  void commitsNothingOfAFencedTransactionThatCatchesAConflict() throws Exception {
    Scene scene = Scene.claimed(database, 5);
    assertThatThrownBy(() ->
            scene
                .fence()
                .transaction(
                    Scene.writer(5),
                    connection -> {
                      loseConflict(connection);
                      scene.write(connection, "after", 5);
                      return true;
                    }))
        .isInstanceOfAny(SQLException.class, IncumbentException.class);
    assertThat(scene.ledger()).isEmpty();
  }

  @Test
  void rejectsAWriteWhoseSnapshotPredatesTheNextClaim() throws Exception {
    FencedScene scene = FencedScene.created(database);
    scene.claim(5);
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      outdateSnapshot(connection);
      scene.claim(6);

      assertThatThrownBy(() -> scene.lead(5, () -> write(scene, connection)))
          .isInstanceOf(StaleTokenException.class);
      assertThatThrownBy(connection::commit)
          .isInstanceOfAny(SQLException.class, IncumbentException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  void aClaimWaitsForOrEndsAWriteThatPassedItsCheck() throws Exception {
    for (int level : database.isolationLevels()) {
      assertThat(interleave(level, NewLeaders.WAITING_CLAIM, Pace.WHEN_B_WAITS))
          .isEqualTo(Verdict.SEEN);
      assertThat(interleave(level, NewLeaders.FENCE_CLAIM, Pace.WHEN_B_IS_DONE))
          .isEqualTo(Verdict.REFUSED);
    }
  }

  private Verdict interleave(int level, NewLeaders claim, Pace pace) throws Exception {
    return Interleaving.run(
        Scene.claimed(database, 5), new Levels(level, level), OldLeaders.RIGHT_CHECK, claim, pace);
  }

  private static boolean write(FencedScene scene, Connection connection) throws SQLException {
    scene.ledger().write(connection, "stale", 5);
    return true;
  }

  private void loseConflict(Connection connection) throws SQLException {
    outdateSnapshot(connection);
    assertThatThrownBy(() -> execute(connection, update))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getErrorCode()).isEqualTo(RECORD_CHANGED));
  }

  private void outdateSnapshot(Connection connection) throws SQLException {
    execute(connection, "SELECT n FROM " + table);
    database.run(update);
  }
}
