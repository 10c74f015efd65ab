package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.Statement;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.PGStatement;
import org.postgresql.core.BaseConnection;
import org.postgresql.util.PSQLException;

@Tag("postgresql")
final class PostgresTransactionTest extends TransactionContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }

  /** Another connection is asked for the outcome. */
  @ParameterizedTest
  @CsvSource({"true,true", "true,false", "false,true", "false,false"})
  void reportsALostCommitAsRolledBackOnlyIfItWas(boolean hadCommitted, boolean isKnownPool)
      throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    ConnectionAround.Prelude lose =
        connection -> {
          int session = database().sessionId(connection);
          if (hadCommitted) {
            connection.commit();
            // The driver sends no commit outside a transaction.
            UnnamedStatements.execute(connection, "SELECT 1");
          }
          database().run(database().endSession(session));
          Await.until(
              "the session has ended", () -> !PostgresDatabase.require().hasSession(session));
        };
    DataSource losing =
        new DataSourceAround(database().dataSource()) {
          @Override
          Connection changed(Connection connection) {
            return ConnectionAround.beforeCommit(connection, lose);
          }
        };
    try (HikariDataSource known = new HikariDataSource()) {
      known.setDataSource(losing);
      known.setMaximumPoolSize(1);
      JdbcFence fence = JdbcFence.of(isKnownPool ? known : losing, scene.scope(), "ledger");
      assertThatThrownBy(() -> Writes.write(fence, scene, 5))
          .isInstanceOf(hadCommitted ? OutcomeUnknownException.class : PSQLException.class);
    }
    assertThat(scene.ledger()).hasSize(hadCommitted ? 1 : 0);
  }

  /** Often enough for the driver to cache the plans, which must not cache the verdict. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "?prepareThreshold=-1",
        "?preferQueryMode=simple",
        "?autosave=always&cleanupSavepoints=true",
        "?autosave=conservative",
        "?autosave=always&preferQueryMode=simple",
        "?defaultRowFetchSize=1",
        "?stringtype=unspecified"
      })
  void commitsOnlyTheCheckedTransactionInEveryDriverMode(String mode) throws Exception {
    commitOnlyTheCheckedTransaction(mode, true);
    commitOnlyTheCheckedTransaction(mode, false);
  }

  private void commitOnlyTheCheckedTransaction(String mode, boolean isKnownPool) throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    String url = database().address().url() + mode;
    DataSource driver = new Database.Address(url, "postgres", "postgres").dataSource();
    try (OneConnectionPool pool = new OneConnectionPool(driver, true)) {
      try (HikariDataSource known = pool.behindHikari()) {
        JdbcFence fence = JdbcFence.of(isKnownPool ? known : pool, scene.scope(), "ledger");
        for (int i = 0; i < 15; i++) {
          Writes.write(fence, scene, Scene.writer(5), "order " + i);
        }
        SqlWork<Boolean> endsEarly =
            connection -> {
              connection.unwrap(BaseConnection.class).rollback();
              scene.write(connection, "without the lock", 5);
              return true;
            };
        assertThatThrownBy(() -> fence.transaction(Scene.writer(5), endsEarly))
            .isInstanceOf(OutcomeUnknownException.class)
            .hasMessageContaining("ended before its commit");
        scene.fence().claim(Scene.claim(6));
        assertThatThrownBy(() -> Writes.write(fence, scene, 5))
            .isInstanceOf(StaleTokenException.class);
      }
      pool.assertClean();
    }
    assertThat(scene.ledger()).hasSize(15);
  }

  /** Work may cast a statement to what the driver offers beyond JDBC. */
  @Test
  void leavesTheDriversOwnInterfaceToItsStatements() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    boolean isThere =
        scene
            .fence()
            .transaction(
                Scene.writer(5),
                connection -> {
                  try (Statement statement = connection.createStatement()) {
                    return statement instanceof PGStatement;
                  }
                });
    assertThat(isThere).isTrue();
  }

  /** A warning at the commit can be a trigger's, too. */
  @Test
  void commitsWhatATriggerWarnsOf() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    database()
        .run(
            "CREATE OR REPLACE FUNCTION warn() RETURNS trigger LANGUAGE plpgsql AS"
                + " $$ BEGIN RAISE WARNING 'large'; RETURN NULL; END $$",
            "CREATE TABLE IF NOT EXISTS watched (i INT)",
            "CREATE CONSTRAINT TRIGGER warn AFTER INSERT ON watched DEFERRABLE INITIALLY DEFERRED"
                + " FOR EACH ROW EXECUTE FUNCTION warn()");
    int rows =
        scene
            .fence()
            .transaction(
                Scene.writer(5),
                connection -> {
                  try (Statement statement = connection.createStatement()) {
                    return statement.executeUpdate("INSERT INTO watched VALUES (1)");
                  }
                });
    assertThat(rows).isEqualTo(1);
  }

  @Test
  void writesOfOneLeaderDoNotWaitForEachOther() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    try (Connection first = scene.openTransactionOfToken5();
        Connection second = scene.openTransactionOfToken5()) {
      scene.write(first, "first", 5);
      scene.write(second, "second", 5);
      second.commit();
      first.commit();
    }
    assertThat(scene.ledger()).containsExactly("first", "second");
  }

  @Test
  void needsOnlyTheDocumentedPrivileges() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    database()
        .run(
            "DO $$ BEGIN CREATE ROLE scribe LOGIN; EXCEPTION WHEN duplicate_object THEN NULL; END"
                + " $$",
            "GRANT SELECT, UPDATE (claimed_at) ON incumbent_fence TO scribe",
            "GRANT INSERT ON ledger TO scribe");
    JdbcFence fence = JdbcFence.of(database().dataSource("scribe", ""), scene.scope(), "ledger");
    Writes.write(fence, scene, 5);
    assertThat(scene.ledger()).hasSize(1);
    assertThatThrownBy(() -> fence.claim(Scene.claim(6))).hasMessageContaining("permission denied");
    assertThat(scene.fenceToken()).isEqualTo(new FencingToken(5).value());
  }
}
