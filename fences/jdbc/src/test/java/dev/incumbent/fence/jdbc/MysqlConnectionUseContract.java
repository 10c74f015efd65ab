package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On MySQL and MariaDB a schema is a database. */
abstract class MysqlConnectionUseContract extends ConnectionUseContract {
  @Override
  abstract MysqlDatabase database();

  @Override
  final void switchTo(Connection connection, String schema) throws SQLException {
    connection.setCatalog(schema);
  }

  /** The batch reports only its first error, and its last entry opens another transaction. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @ResourceLock(DeadlockRival.TABLE)
  final void commitsNothingAfterADeadlockThatABatchHides(boolean isAdopted) throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    DeadlockRival.createTable(database());
    String insert = "INSERT INTO ledger VALUES ('" + scene.ledger().scope() + "', '%s', 5)";
    try (DeadlockRival rival = new DeadlockRival(database());
        Connection connection = scene.dataSource().getConnection();
        Statement batch = connection.createStatement()) {
      int session = DeadlockRival.prepareVictim(database(), connection);
      connection.setAutoCommit(false);
      if (isAdopted) {
        write(scene, connection, "the caller's");
      }
      scene.lead(5, () -> write(scene, connection, "before"));
      batch.addBatch(insert.formatted("before"));
      batch.addBatch(DeadlockRival.CLOSING_UPDATE);
      batch.addBatch(insert.formatted("after"));
      assertThatThrownBy(() -> rival.defeat(connection, session, batch::executeBatch))
          .isInstanceOf(SQLException.class);
      assertThatThrownBy(
              () -> {
                connection.releaseSavepoint(connection.setSavepoint());
                batch.execute("SAVEPOINT newer");
                batch.execute("RELEASE SAVEPOINT newer");
                write(scene, connection, "later");
                connection.commit();
              })
          .isInstanceOfAny(OutcomeUnknownException.class, SQLException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void reportsEachPrivilegeThatAClaimLacks() throws Exception {
    Scene.bare(database());
    boolean isMariadb = database().dialect() == SqlDialect.MARIADB;
    DataSource claimer = database().user("surveyed");
    FencedDataSource own = FencedDataSource.of(claimer);
    FencedDataSource other =
        FencedDataSource.builder(database().user("surveyed_writer")).claimsThrough(claimer).build();
    assertThat(own.findEvictionProblem().orElseThrow())
        .contains("which session holds a lock", "GRANT")
        .doesNotContain("ADMIN");

    database()
        .run(
            "GRANT %s TO surveyed"
                .formatted(isMariadb ? "PROCESS ON *.*" : "SELECT ON performance_schema.*"));
    assertThat(own.findEvictionProblem()).isEmpty();
    assertThat(other.findEvictionProblem().orElseThrow())
        .contains("the user that writes", "ADMIN ON *.* TO a separate user")
        .contains(isMariadb ? "ending any session" : "writes to a read-only server");
    try (Connection writer = database().user("surveyed_writer").getConnection();
        Connection claims = claimer.getConnection()) {
      String kill = database().endSession(database().sessionId(writer));
      assertThatThrownBy(() -> UnnamedStatements.execute(claims, kill))
          .isInstanceOfSatisfying(
              SQLException.class,
              it ->
                  assertThat(database().dialect().dialect().missingRight(it))
                      .contains("ADMIN ON *.* TO a separate user"));
    }

    database().run("GRANT CONNECTION%sADMIN ON *.* TO surveyed".formatted(isMariadb ? " " : "_"));
    assertThat(other.findEvictionProblem()).isEmpty();
  }
}
