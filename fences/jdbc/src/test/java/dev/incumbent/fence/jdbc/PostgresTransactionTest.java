package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGStatement;

@Tag("postgresql")
final class PostgresTransactionTest extends TransactionContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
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
  void needsNoMoreThanTheRightsThatThePageNames() throws Exception {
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
