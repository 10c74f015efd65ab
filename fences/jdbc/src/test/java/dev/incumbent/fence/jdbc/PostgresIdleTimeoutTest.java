package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fence.jdbc.internal.claims.ClaimSurvey;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.internal.SqlFence;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PgBouncer;
import java.io.OutputStream;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/** The idle timeout is set only where a claim cannot end the writer's session. */
@Tag("postgresql")
final class PostgresIdleTimeoutTest {
  private static final String LIMIT = "idle_in_transaction_session_timeout";
  private static final FencedWriter WRITER = Writes.writer(() -> Duration.ofSeconds(40));

  private final PostgresDatabase database = PostgresDatabase.require();

  /** Each verdict is compared with what PostgreSQL then permits. */
  @ParameterizedTest
  @CsvSource({
    "'', true",
    "GRANT {writer} TO {claimer}, false",
    "GRANT pg_signal_backend TO {claimer}, false",
    "ALTER ROLE {claimer} SUPERUSER; ALTER ROLE {writer} SUPERUSER, false",
    "GRANT pg_signal_backend TO {claimer}; ALTER ROLE {writer} SUPERUSER, true",
    "ALTER ROLE {claimer} NOINHERIT; GRANT pg_signal_backend TO {claimer}, true"
  })
  void s4_limitsIdlingOnlyWhereTheClaimerCannotEndTheWriter(String grants, boolean isLimited)
      throws Exception {
    Scene scene = Scene.claimed(database, 5);
    String id = UUID.randomUUID().toString().substring(0, 8);
    DataSource writer = database.user("writer_" + id);
    DataSource claimer = database.user("claimer_" + id);
    database.run(grants.replace("{writer}", "writer_" + id).replace("{claimer}", "claimer_" + id));
    JdbcFence fence = JdbcFence.of(config(scene, writer).claimsThrough(claimer).build());
    fence.claim(Scene.claim(5));

    assertThat(limitOf(fence)).isEqualTo(isLimited ? "40s" : "0");
    assertThat(fence.findEvictionProblem().isPresent()).isEqualTo(isLimited);
    assertThat(canEnd(claimer, writer)).isEqualTo(!isLimited);
  }

  @Test
  void s4_setsNoLimitForAnOrdinaryRoleThatAlsoClaims() throws Exception {
    Scene scene = Scene.claimed(database, 5);
    JdbcFence fence = JdbcFence.of(config(scene, database.user("ordinary")).build());
    assertThat(limitOf(fence)).isEqualTo("0");
    assertThat(fence.findEvictionProblem()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "'', false, true",
    "'', true, false",
    "GRANT pg_signal_backend TO {peer}, false, false",
    "REVOKE UPDATE ON incumbent_fence FROM {peer}, false, false",
    "GRANT postgres TO {peer}, false, false"
  })
  void warnsOfAConnectedRoleThatCanClaimButCannotEndThisOne(
      String grants, boolean keepsLimit, boolean warns) throws Exception {
    Scene scene = Scene.claimed(database, 5);
    String id = UUID.randomUUID().toString().substring(0, 8);
    DataSource own = database.user("own_" + id);
    DataSource peer = database.user("peer_" + id);
    database.run(grants.replace("{peer}", "peer_" + id));
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(ClaimSurvey.class.getName());
    // Other tests' fences see this peer too; a claim's thread has the name of its fence.
    Handler handler = new StreamHandler(OutputStream.nullOutputStream(), new SimpleFormatter());
    handler.setFilter(it ->
        Thread.currentThread().getName().endsWith(id)
            && it.getMessage().contains("peer_" + id)
            && warnings.add(it.getMessage()));
    log.addHandler(handler);
    Connection replica = peer.getConnection();
    try (replica) {
      JdbcFenceConfig.Builder config = JdbcFenceConfig.of(own, scene.scope(), id);
      JdbcFence fence = JdbcFence.of(config.keepIdleTimeout(keepsLimit).build());
      fence.rehearse();
      fence.claim(Scene.claim(6));
    } finally {
      log.removeHandler(handler);
    }
    assertThat(warnings).hasSize(warns ? 1 : 0).allMatch(it -> it.contains("keepIdleTimeout"));
  }

  @Test
  void s4_setsNoLimitAfterTheUserIsRotated() throws Exception {
    Scene scene = Scene.claimed(database, 5);
    DataSource _ = database.user("rotated");
    database.run("CREATE USER rotated1 IN ROLE rotated", "CREATE USER rotated2 IN ROLE rotated");
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(database.address().url() + "?user=rotated1");
    JdbcFence fence = JdbcFence.of(config(scene, source).build());
    fence.claim(Scene.claim(5));

    source.setUser("rotated2");
    database.run("DROP ROLE rotated1");

    Await.until("the limit is gone", () -> limitOf(fence).equals("0"));
  }

  @Test
  void s4_aClaimThatAnotherRoleBlocksNamesTheCauseAndTheRemedies() throws Exception {
    Scene scene = Scene.claimed(database, 5);
    DataSource first = database.user("first_replica");
    JdbcFence successor = JdbcFence.of(config(scene, database.user("second_replica")).build());
    try (Connection holder = first.getConnection()) {
      holder.setAutoCommit(false);
      JdbcFence.of(config(scene, first).build()).check(holder, WRITER);
      Claim claim =
          new Claim(
              WRITER.space(), new FencingToken(6), Scene.grant(6), () -> Duration.ofSeconds(3));
      assertThatThrownBy(() -> successor.claim(claim))
          .hasMessageContainingAll(
              "another role", "pg_signal_backend", "keepIdleTimeout", "pg_terminate_backend");
    }
  }

  @Test
  void s4_limitsIdlingBehindAPoolerUnlessClaimsBypassIt() throws Exception {
    Scene scene = Scene.claimed(database, 5);
    try (PgBouncer pooler = PgBouncer.before(database.port())) {
      DataSource pooled = PostgresDatabase.behind(pooler, "");
      JdbcFence behind = JdbcFence.of(config(scene, pooled).build());
      assertThat(limitOf(behind)).isEqualTo("1min");
      FencedWriter longer = Writes.writer(() -> Duration.ofSeconds(90));
      String ofLonger = behind.transaction(longer, PostgresIdleTimeoutTest::limit);
      assertThat(ofLonger).isEqualTo("90s");
      assertThat(limitOf(JdbcFence.of(config(scene, pooled).keepIdleTimeout(true).build())))
          .isEqualTo("40s");
      assertThat(behind.findEvictionProblem()).isEmpty();

      JdbcFence bypassing =
          JdbcFence.of(config(scene, pooled).claimsThrough(database.dataSource()).build());
      bypassing.claim(Scene.claim(5));
      assertThat(limitOf(bypassing)).isEqualTo("0");
      try (Connection holder = pooled.getConnection()) {
        holder.setAutoCommit(false);
        bypassing.check(holder, WRITER);
        bypassing.claim(Scene.claim(6));
        assertThatThrownBy(holder::commit).isInstanceOf(SQLException.class);
      }
    }
  }

  @Test
  void s4_allowsAMinuteBehindAPoolerAfterAPreludeAndInOtherLanguages() throws Exception {
    try (PgBouncer pooler = PgBouncer.before(database.port())) {
      DataSource pooled = PostgresDatabase.behind(pooler, "?prepareThreshold=0");
      FencedScene scene = FencedScene.created(database, FencedDataSource.builder(pooled));
      scene.claim(5);
      Duration lease = Duration.ofSeconds(7);
      try (Connection connection = scene.lead(5, () -> lease, scene.dataSource()::getConnection)) {
        connection.setAutoCommit(false);
        UnnamedStatements.execute(connection, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
        UnnamedStatements.execute(connection, "LOCK ledger IN ACCESS SHARE MODE");
        assertThat(limit(connection)).isEqualTo("1min");
        connection.rollback();
      }
      SqlFence fence = (SqlFence) scene.dataSource().fence();
      assertThat(fence.findIdleLimitCause()).isEmpty();
      try (Connection connection = pooled.getConnection()) {
        connection.setAutoCommit(false);
        for (String sql : fence.findCheck(scene.leadership(5), lease).orElseThrow().statements()) {
          UnnamedStatements.execute(connection, sql);
        }
        assertThat(limit(connection)).isEqualTo("1min");
      }
    }
  }

  @Test
  void endsATransactionThatIdlesBeyondTheLeaseWhereTheLimitIsKept() throws Exception {
    Scene scene = Scene.claimed(database, 5);
    SqlWork<Boolean> idles =
        connection -> {
          scene.write(connection, "half done", 5);
          int session = database.sessionId(connection);
          Await.until("the server ended the session", () -> !database.hasSession(session));
          scene.write(connection, "too late", 5);
          return true;
        };
    FencedWriter writer = Writes.writer(() -> Duration.ofMillis(50));
    assertThatThrownBy(() -> keeping(scene).transaction(writer, idles))
        .isInstanceOf(LeadershipLostException.class)
        .hasMessageContaining("was idle");
    assertThat(scene.ledger()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"0, 40s", "1h, 40s", "30s, 30s", "2500ms, 2500ms"})
  void keepsASmallerLimitOfTheApplication(String before, String during) throws Exception {
    Scene scene = Scene.claimed(database, 5);
    try (Connection connection = database.dataSource().getConnection()) {
      UnnamedStatements.execute(connection, "SET " + LIMIT + " = '" + before + "'");
      String outside = limit(connection);
      connection.setAutoCommit(false);
      keeping(scene).check(connection, WRITER);
      assertThat(limit(connection)).isEqualTo(during);
      connection.commit();
      assertThat(limit(connection)).isEqualTo(outside);
    }
  }

  @ParameterizedTest
  @CsvSource({"true, 7s", "false, 0"})
  void s4_sqlForOtherLanguagesSetsTheLimitIfItIsKept(boolean keeps, String expected)
      throws Exception {
    Scene scene = Scene.claimed(database, 5);
    JdbcFence fence =
        JdbcFence.of(config(scene, database.dataSource()).keepIdleTimeout(keeps).build());
    fence.claim(Scene.claim(5));
    assertThat(fence.findEvictionProblem()).isEmpty();
    SqlFence.Check check =
        fence
            .findCheck(scene.scope(), new TestLeadership(WRITER), Duration.ofSeconds(7))
            .orElseThrow();
    try (Connection connection = database.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      for (String statement : check.statements()) {
        UnnamedStatements.execute(connection, statement);
      }
      assertThat(limit(connection)).isEqualTo(expected);
    }
  }

  private JdbcFence keeping(Scene scene) {
    return JdbcFence.of(config(scene, database.dataSource()).keepIdleTimeout(true).build());
  }

  private static JdbcFenceConfig.Builder config(Scene scene, DataSource writes) {
    return JdbcFenceConfig.of(writes, scene.scope(), "ledger");
  }

  private static String limitOf(JdbcFence fence) throws SQLException {
    return fence.transaction(WRITER, PostgresIdleTimeoutTest::limit);
  }

  private static String limit(Connection connection) throws SQLException {
    return UnnamedStatements.column(connection, "SHOW " + LIMIT).getFirst();
  }

  private boolean canEnd(DataSource claimer, DataSource writer) throws SQLException {
    try (Connection claims = claimer.getConnection();
        Connection writes = writer.getConnection()) {
      return UnnamedStatements.isTrue(claims, database.endSession(database.sessionId(writes)));
    } catch (SQLException e) {
      assertThat(e.getSQLState()).isEqualTo("42501");
      return false;
    }
  }
}
