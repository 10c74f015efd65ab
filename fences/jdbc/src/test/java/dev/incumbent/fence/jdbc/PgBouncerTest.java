package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PgBouncer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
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

  /** Each statement of the claim runs on another server connection. */
  @Test
  void s4_aClaimEndsAFrozenHolderAndNoOtherLeader() throws Exception {
    PostgresDatabase database = PostgresDatabase.require();
    Scene scene = Scene.claimed(database, 5);
    Scene other = Scene.claimed(database, 5);
    try (PgBouncer pooler = PgBouncer.before(database.port(), 6)) {
      DataSource pooled = PostgresDatabase.behind(pooler, "?prepareThreshold=0");
      fill(pooled, 6);
      try (Connection frozen = hold(pooled, scene);
          Connection healthy = hold(pooled, other)) {
        JdbcFence.of(pooled, scene.scope(), "ledger").claim(claim(Duration.ofSeconds(30)));

        assertThatThrownBy(frozen::commit).isInstanceOf(SQLException.class);
        healthy.commit();
      }
    }
    assertThat(scene.ledger()).isEmpty();
    assertThat(other.ledger()).hasSize(1);
  }

  /** A claim that has the queue's lock and is committing looks like a holder to the next one. */
  @Test
  void s4_aClaimEndsNoClaimBecauseItCouldBeItsOwn() throws Exception {
    PostgresDatabase database = PostgresDatabase.require();
    Scene scene = Scene.claimed(database, 5);
    FenceDialect dialect = SqlDialect.POSTGRESQL.dialect();
    try (Connection committing = database.dataSource().getConnection();
        Connection evictor = database.dataSource().getConnection()) {
      committing.setAutoCommit(false);
      int session = database.sessionId(committing);
      raise(committing, scene, 6);
      var rival = CompletableFuture.runAsync(() -> raise(database.dataSource(), scene, 7));
      Await.until("the rival waits", () -> database.isAnybodyWaitingFor(session));

      assertThat(dialect.endHolders(evictor, 0, scene.scope(), 6)).isEmpty();
      committing.commit();
      Await.answer(rival);
    }
  }

  /** Both wait out the idle limit, so they share one minute. */
  @Test
  void s4_theIdleLimitFreesAFullPoolerAndASuccessorThatEndsNoSession() throws Exception {
    PostgresDatabase database = PostgresDatabase.require();
    Scene full = Scene.claimed(database, 5);
    Scene mixed = Scene.claimed(database, 5);
    try (PgBouncer small = PgBouncer.before(database.port());
        PgBouncer large = PgBouncer.before(database.port(), 3)) {
      DataSource exhausted = PostgresDatabase.behind(small, "?prepareThreshold=0");
      DataSource pooled = PostgresDatabase.behind(large, "?prepareThreshold=0");
      long startNanos = System.nanoTime();
      try (Connection first = hold(exhausted, full);
          Connection second = hold(pooled, mixed)) {
        // What remains of a claim of 0.13.0 whose search starts at the wrong session.
        var released = CompletableFuture.runAsync(() -> raise(pooled, mixed, 6));
        JdbcFence.of(exhausted, full.scope(), "ledger").claim(claim(Duration.ofMinutes(2)));
        Await.answer(released);

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Scene.PLENTY);
        assertThatThrownBy(first::commit).isInstanceOf(SQLException.class);
        assertThatThrownBy(second::commit).isInstanceOf(SQLException.class);
      }
    }
    assertThat(full.fenceToken()).isEqualTo(6);
    assertThat(mixed.fenceToken()).isEqualTo(6);
  }

  private static Claim claim(Duration lease) {
    return new Claim(Scene.SPACE, new FencingToken(6), Scene.grant(6), () -> lease);
  }

  /** Opens a transaction of token 5 that has written, with a lease of 4 s. */
  private static Connection hold(DataSource pooled, Scene scene) throws SQLException {
    JdbcFence fence = JdbcFence.of(pooled, scene.scope(), "ledger");
    assertThat(fence.findEvictionProblem()).isEmpty();
    Connection holder = pooled.getConnection();
    holder.setAutoCommit(false);
    fence.check(holder, Writes.writer(() -> Duration.ofSeconds(4)));
    scene.write(holder, "entry", 5);
    return holder;
  }

  /** Makes the pooler open this many server connections. */
  private static void fill(DataSource pooled, int count) throws SQLException {
    try (Connection connection = pooled.getConnection()) {
      connection.setAutoCommit(false);
      UnnamedStatements.execute(connection, "SELECT 1");
      if (count > 1) {
        fill(pooled, count - 1);
      }
      connection.commit();
    }
  }

  private static void raise(DataSource source, Scene scene, long token) {
    try (Connection connection = source.getConnection()) {
      raise(connection, scene, token);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void raise(Connection connection, Scene scene, long token) throws SQLException {
    FenceDialect dialect = SqlDialect.POSTGRESQL.dialect();
    String update = dialect.table().sql(dialect.committing(FenceTable.RAISE));
    try (PreparedStatement raise = connection.prepareStatement(update)) {
      FenceTable.bindRaise(raise, scene.scope(), Scene.SPACE, token, Scene.grant(token).toString());
      raise.execute();
    }
  }

  private static int ask(Statement statement, String query) throws SQLException {
    try (ResultSet rows = statement.executeQuery(query)) {
      rows.next();
      return rows.getInt(1);
    }
  }
}
