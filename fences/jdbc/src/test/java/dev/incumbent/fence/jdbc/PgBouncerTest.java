package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.testing.PgBouncer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server connection is shared with other programs there, and so are names and settings on it. */
@Tag("postgresql")
final class PgBouncerTest {
  private static final int NAMES = 40;

  /** After five uses PostgreSQL's driver names a statement. */
  private static final int WRITES = 8;

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void writesBesideAnotherProgramsStatementsAndSettings(boolean isKnownPool) throws Exception {
    PostgresDatabase database = PostgresDatabase.require();
    Scene scene = Scene.claimed(database, 5);
    database.run("CREATE TABLE IF NOT EXISTS audit (i INT)", "TRUNCATE audit");
    try (PgBouncer pooler = PgBouncer.before(database.port());
        Connection other = PostgresDatabase.behind(pooler, "?prepareThreshold=0").getConnection();
        Statement statement = other.createStatement()) {
      for (int i = 1; i <= NAMES; i++) {
        statement.execute("PREPARE \"S_" + i + "\" AS INSERT INTO audit VALUES (" + i + ")");
      }
      try (OneConnectionPool pool =
          new OneConnectionPool(PostgresDatabase.behind(pooler, ""), true)) {
        try (HikariDataSource known = pool.behindHikari()) {
          JdbcFence fence = JdbcFence.of(isKnownPool ? known : pool, scene.scope(), "ledger");
          for (int i = 0; i < WRITES; i++) {
            Writes.write(fence, scene, Scene.writer(5), "order " + i);
            assertThatThrownBy(() -> Writes.write(fence, scene, 4))
                .isInstanceOf(StaleTokenException.class);
            assertThatThrownBy(() -> Writes.write(fence, scene, Scene.writer(5), "order 0"))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("duplicate key");
          }
        }
        pool.assertClean();
      }
      assertThat(ask(statement, "SELECT count(*) FROM pg_prepared_statements")).isEqualTo(NAMES);
      assertThat(ask(statement, "SELECT count(*) FROM audit")).isZero();
    }
    assertThat(scene.ledger()).hasSize(WRITES);
  }

  @Test
  void l11_confirmsThroughThePoolerAndFreesItsServerConnection() throws Exception {
    PostgresDatabase database = PostgresDatabase.require();
    Scene scene = Scene.claimed(database, 5);
    try (PgBouncer pooler = PgBouncer.before(database.port());
        OneConnectionPool pool = new OneConnectionPool(PostgresDatabase.behind(pooler, ""), true);
        Connection other = PostgresDatabase.behind(pooler, "?prepareThreshold=0").getConnection();
        Statement statement = other.createStatement()) {
      JdbcFence fence = JdbcFence.of(pool, scene.scope(), "ledger");
      for (int i = 0; i < WRITES; i++) {
        assertThat(fence.confirms(Scene.claim(5))).isTrue();
      }
      assertThat(ask(statement, "SELECT count(*) FROM pg_prepared_statements")).isZero();
      scene.fence().claim(Scene.claim(6));

      assertThat(fence.confirms(Scene.claim(5))).isFalse();
      pool.assertClean();
    }
  }

  private static int ask(Statement statement, String query) throws SQLException {
    try (ResultSet rows = statement.executeQuery(query)) {
      rows.next();
      return rows.getInt(1);
    }
  }
}
