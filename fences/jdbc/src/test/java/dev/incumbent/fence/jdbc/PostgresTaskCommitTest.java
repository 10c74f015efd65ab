package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.FencedScene.inTask;
import static dev.incumbent.fence.jdbc.TaskContract.execute;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.internal.dialects.FenceTable;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.internal.StatementObservers;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.CountingSockets;
import dev.incumbent.testing.PgBouncer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A task's check that is sent with its commit, on a connection that has committed a task before.
 */
@Tag("ci")
@Tag("postgresql")
final class PostgresTaskCommitTest {
  private final PostgresDatabase database = PostgresDatabase.require();
  private final HikariDataSource pool = new HikariDataSource();
  private final String name = "t" + UUID.randomUUID().toString().replace("-", "");
  private FencedScene scene;
  private TestLeadership work;
  private AtomicInteger reported;
  private Connection connection;

  private void open() throws Exception {
    open(database.port(), "");
  }

  private void open(int port, String setting) throws Exception {
    pool.setJdbcUrl(
        "jdbc:postgresql://127.0.0.1:%s/postgres?socketFactory=%s&%s"
            .formatted(port, CountingSockets.class.getName(), setting));
    pool.setUsername(database.address().user());
    pool.setPassword(database.address().password());
    pool.setMaximumPoolSize(2);
    scene = FencedScene.created(database, pool);
    lead(5);
    connection = scene.dataSource().getConnection();
    run("SELECT 1");
    if (setting.isEmpty()) {
      Await.until("the background probe finds no Pgpool-II", () -> run("SELECT 1") == 2);
    }
  }

  private void lead(long token) throws InterruptedException {
    FencedScene.Reported leader = scene.reported(token);
    work = leader.work();
    reported = leader.commits();
  }

  @AfterEach
  void close() throws SQLException {
    try (pool) {
      connection.close();
    }
  }

  @Test
  void needsTwoRoundTrips() throws Exception {
    open();
    for (int i = 0; i < 8; i++) {
      assertThat(run("SELECT 1")).isEqualTo(2);
      assertThat(run(insertOf("alone " + i))).isEqualTo(2);
    }
    assertThat(commit(insertOf("in a transaction"))).isEqualTo(2);
    assertThat(scene.entries()).hasSize(9);
  }

  @Test
  void needsTwoRoundTripsIfClaimsShareTheDataSource() throws Exception {
    open();
    connection.close();
    scene = FencedScene.created(database, FencedDataSource.builder(pool));
    lead(5);
    connection = scene.dataSource().getConnection();
    run("SELECT 1");

    assertThat(run(insertOf("alone"))).isEqualTo(2);
  }

  /** The rollback would not reach the driver, and the pool would lend an open transaction. */
  @Test
  void aSavepointRepeatsTheRefusal() throws Exception {
    open();
    scene.claim(6);
    assertThatThrownBy(() -> commit(insertOf("stale"))).isInstanceOf(StaleTokenException.class);

    assertThatThrownBy(connection::setSavepoint).isInstanceOf(StaleTokenException.class);
    connection.rollback();
    connection.setReadOnly(true);
  }

  /** A job's retry would repeat a payment that was not reported. */
  @Test
  void reportsAndAuditsEachCommitOfChangedRows() throws Exception {
    open();
    List<Boolean> audited = new ArrayList<>();
    scene.dataSource().unwrap(StatementObservers.class).open().add(_ -> audited::add);

    assertThat(run("SELECT 1")).isEqualTo(2);
    assertThat(reported).hasValue(0);
    assertThat(run(insertOf("payment"))).isEqualTo(2);
    assertThat(reported).hasValue(1);
    assertThat(commit(insertOf("another payment"))).isEqualTo(2);
    assertThat(reported).hasValue(2);
    assertThat(audited).containsExactly(true, true);
    assertThat(TaskContract.isAwaited(work)).isFalse();
  }

  @Test
  void locksNothingForAQuery() throws Exception {
    open();
    String locker = "SELECT xmax FROM %s WHERE scope = '%s'".formatted(FenceTable.NAME, scope());
    List<String> before = UnnamedStatements.column(connection, locker);

    run("SELECT 1");
    assertThat(UnnamedStatements.column(connection, locker)).isEqualTo(before);
    run(insertOf("written"));
    assertThat(UnnamedStatements.column(connection, locker)).isNotEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void s3_rejectsAStaleTaskAndServesTheNextLeader(boolean writes) throws Exception {
    open();
    scene.claim(6);

    assertThatThrownBy(() -> run(writes ? insertOf("stale") : "SELECT 1"))
        .isInstanceOf(StaleTokenException.class);
    assertThat(work.remaining()).isZero();
    assertThat(reported).hasValue(0);
    lead(7);
    run("SELECT 1");
    assertThat(run(insertOf("current"))).isEqualTo(2);
    assertThat(scene.entries()).containsExactly("current");
  }

  @ParameterizedTest
  @ValueSource(
      ints = {
        Connection.TRANSACTION_READ_COMMITTED,
        Connection.TRANSACTION_REPEATABLE_READ,
        Connection.TRANSACTION_SERIALIZABLE
      })
  void s3_rejectsACommitAfterALaterClaim(int level) throws Exception {
    open();
    connection.setTransactionIsolation(level);
    connection.setAutoCommit(false);
    run(insertOf("stale"));
    scene.claim(6);

    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(connection::commit)
          .isInstanceOf(
              level == Connection.TRANSACTION_READ_COMMITTED
                  ? StaleTokenException.class
                  : SQLException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  void s3_requiresTheLeaseUnlessTheLockHasCompleted() throws Exception {
    open();
    connection.setAutoCommit(false);
    run(insertOf("late"));
    work.giveUp("expired");
    assertThatThrownBy(connection::commit).isInstanceOf(LeadershipLostException.class);
    connection.rollback();

    lead(6);
    run(insertOf("receipt"));
    Lineage.detach(work);
    scene.claim(7);
    connection.commit();
    assertThat(scene.entries()).containsExactly("receipt");
  }

  /** The deferred trigger runs after the check, and waits for the test. */
  @Test
  void s3_aClaimEndsACommitThatHasPassedItsCheck() throws Exception {
    open();
    deferred("PERFORM pg_advisory_xact_lock(hashtext('" + name + "'))");
    try (Connection gate = database.dataSource().getConnection()) {
      execute(gate, "SELECT pg_advisory_lock(hashtext('" + name + "'))");
      int session = database.sessionId(gate);
      var commit = new FutureTask<>(() -> commit(insertOf("paused"), insertDeferred()));
      Thread.ofPlatform().start(commit);
      Await.until("the commit waits", () -> database.isAnybodyWaitingFor(session));
      assertThat(TaskContract.isAwaited(work)).as("the release would wait").isTrue();
      scene.claim(6);

      assertThatThrownBy(commit::get).hasCauseInstanceOf(SQLException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "'', SET LOCAL search_path = pg_catalog",
    "'', SET LOCAL ROLE pg_monitor",
    "'', 'SELECT set_config(''transaction_read_only'', ''on'', true)'",
    "autosave=always, SET LOCAL search_path = pg_catalog",
    "preferQueryMode=simple, SET LOCAL search_path = pg_catalog",
    "preferQueryMode=extendedForPrepared, SET LOCAL search_path = pg_catalog",
    "prepareThreshold=-1, SET LOCAL search_path = pg_catalog"
  })
  void keepsTheWorkIfTheFenceIsOutOfReach(String setting, String change) throws Exception {
    open(database.port(), setting);
    commit(insertOf("first"), change);
    commit(insertOf("second"), change);

    assertThat(scene.entries()).containsExactlyInAnyOrder("first", "second");
    assertThat(reported).hasValue(2);
  }

  @Test
  void reportsTheErrorAndTheWarningsOfTheCommitItself() throws Exception {
    open();
    deferred("RAISE WARNING 'noted'; IF NEW.n > 1 THEN RAISE 'no' USING ERRCODE = '2201G'; END IF");
    try (Statement statement = connection.createStatement()) {
      inTask(work, () -> statement.execute(insertDeferred()));
      assertThat(statement.getWarnings().getMessage()).isEqualTo("noted");
    }

    assertThatThrownBy(() -> commit(insertOf("undone"), "INSERT INTO " + name + " VALUES (2)"))
        .isInstanceOfSatisfying(
            SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("2201G"));
    assertThat(reported).hasValue(1);
    assertThat(commit(insertOf("next"))).isEqualTo(2);
    assertThat(scene.entries()).containsExactly("next");
  }

  /** It is the driver's error, as without the fence, and never a rejection. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLostReplyIsAnUnknownOutcome(boolean isAutocommit) throws Exception {
    try (TcpProxy proxy = new TcpProxy(database.port())) {
      open(proxy.port(), "");
      proxy.swallowRepliesTo("incumbent_task");
      var commit =
          new FutureTask<>(() -> isAutocommit ? run(insertOf("paid")) : commit(insertOf("paid")));
      Thread.ofPlatform().start(commit);
      Await.until("the commit", () -> !scene.entries().isEmpty());
      scene.claim(6);
      work.giveUp("expired");
      proxy.cut();

      assertThatThrownBy(commit::get)
          .cause()
          .isInstanceOfSatisfying(
              SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("08006"));
      assertThat(scene.entries()).containsExactly("paid");
    }
  }

  @Test
  void s3_worksBehindPgBouncerAndNamesNoStatement() throws Exception {
    try (PgBouncer pooler = PgBouncer.before(database.port())) {
      open(pooler.port(), "");
      List<String> names = statementNames(pooler);
      for (int i = 0; i < 8; i++) {
        assertThat(run(insertOf("entry " + i))).isEqualTo(2);
      }
      assertThat(statementNames(pooler)).isEqualTo(names);
      scene.claim(6);

      assertThatThrownBy(() -> run(insertOf("stale"))).isInstanceOf(StaleTokenException.class);
      assertThat(scene.entries()).hasSize(8);
    }
  }

  private static List<String> statementNames(PgBouncer pooler) throws SQLException {
    try (Connection other = PostgresDatabase.behind(pooler, "").getConnection()) {
      return UnnamedStatements.column(other, "SELECT name FROM pg_prepared_statements");
    }
  }

  /** The full check presents the grant too, which only a deferred trigger can use. */
  @Test
  void s14_presentsTheGrantToAProtectedTableOnlyAtTheCommit() throws Exception {
    open();
    String guarded = "INSERT INTO " + name + "_guarded VALUES (1)";
    database.run(
        "CREATE TABLE " + name + "_guarded (n int)",
        TableProtection.of(name + "_guarded").election(scope()).sql());
    deferred(guarded);

    assertThatThrownBy(() -> run(guarded)).hasMessageContaining("has no grant");
    assertThat(run(insertDeferred())).isEqualTo(2);
    assertThatThrownBy(() -> run(guarded)).hasMessageContaining("has no grant");
    assertThat(UnnamedStatements.column(connection, "TABLE " + name + "_guarded")).hasSize(1);
  }

  /** Creates a table whose inserts run these statements at their commit. */
  private void deferred(String body) throws SQLException {
    database.run(
        "CREATE TABLE " + name + " (n int)",
        "CREATE FUNCTION %s() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN %s; RETURN NULL; END $$"
            .formatted(name, body),
        "CREATE CONSTRAINT TRIGGER late AFTER INSERT ON %1$s INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION %1$s()"
            .formatted(name));
  }

  private String insertDeferred() {
    return "INSERT INTO " + name + " VALUES (1)";
  }

  private String scope() {
    return scene.space().election().value();
  }

  private String insertOf(String entry) {
    return "INSERT INTO ledger VALUES ('%s', '%s', 0)".formatted(scene.ledger().scope(), entry);
  }

  /** Returns the round trips. */
  private int run(String... statements) throws Exception {
    CountingSockets.OWN_REQUESTS.get().set(0);
    inTask(work, () -> execute(connection, statements));
    return CountingSockets.OWN_REQUESTS.get().get();
  }

  private int commit(String... statements) throws Exception {
    connection.setAutoCommit(false);
    run(statements);
    connection.commit();
    return CountingSockets.OWN_REQUESTS.get().get();
  }
}
