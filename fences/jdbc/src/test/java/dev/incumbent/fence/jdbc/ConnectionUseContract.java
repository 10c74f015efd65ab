package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.FencedDataSourceContract.insert;
import static dev.incumbent.fence.jdbc.FencedDataSourceContract.transactions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.support.TransactionTemplate;

/** The fence follows the statement, wherever its connection or transaction came from. */
abstract class ConnectionUseContract {
  abstract Database database();

  /** Switches the connection to a schema, as a multi-tenant application does. */
  void switchTo(Connection connection, String schema) throws SQLException {
    connection.setSchema(schema);
  }

  private FencedScene claimed() throws SQLException {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    return scene;
  }

  @Test
  final void s3_checksAStatementThatWasPreparedBeforeTheLeadership() throws Exception {
    FencedScene scene = claimed();
    try (Connection connection = scene.dataSource().getConnection();
        PreparedStatement statement = prepare(scene, connection)) {
      scene.lead(5, () -> execute(statement, "while it led"));
      scene.claim(6);
      assertThatThrownBy(() -> scene.lead(5, () -> execute(statement, "stale")))
          .isInstanceOf(StaleTokenException.class);
      execute(statement, "of no leader");
    }
    assertThat(scene.entries()).containsExactly("of no leader", "while it led");
  }

  @Test
  final void s3_checksABatchThatIsExecutedAfterTheLeadersWork() throws Exception {
    FencedScene scene = claimed();
    try (Connection connection = scene.dataSource().getConnection();
        PreparedStatement statement = prepare(scene, connection)) {
      statement.setString(1, "stale");
      scene.lead(5, () -> run(statement::addBatch));
      scene.claim(6);
      assertThatThrownBy(statement::executeBatch).isInstanceOf(StaleTokenException.class);
      assertThat(statement.executeBatch()).as("the rejected entries are gone").isEmpty();
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void s3_checksAgainAfterARollbackToASavepointThatWasSetOnTheDriver() throws Exception {
    FencedScene scene = claimed();
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      Savepoint older = connection.unwrap(Connection.class).setSavepoint();
      scene.lead(5, () -> write(scene, connection, "undone"));
      connection.rollback(older);
      scene.claim(6);
      assertThatThrownBy(() -> write(scene, connection, "stale"))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"true, false", "false, false", "false, true"})
  final void s3_checksAStatementThatTheLeaderUnwrapped(boolean autocommit, boolean toClass)
      throws Exception {
    FencedScene scene = claimed();
    scene.claim(6);
    try (Connection connection = scene.dataSource().getConnection();
        PreparedStatement statement = prepare(scene, connection)) {
      connection.setAutoCommit(autocommit);
      Class<? extends PreparedStatement> type =
          toClass ? statement.unwrap(PreparedStatement.class).getClass() : PreparedStatement.class;
      assertThatThrownBy(() -> scene.lead(5, () -> execute(statement.unwrap(type), "stale")))
          .isInstanceOf(StaleTokenException.class);
      connection.setAutoCommit(true);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void s3_checksALeadersConnectionOnAnotherThread() throws Exception {
    FencedScene scene = claimed();
    try (Connection connection = scene.lead(5, () -> scene.dataSource().getConnection())) {
      scene.claim(6);
      FutureTask<Boolean> other = new FutureTask<>(() -> write(scene, connection, "stale"));
      new Thread(other).start();
      assertThatThrownBy(other::get).hasCauseInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NEVER")
  final void s3_checksAJobInItsCallersTransactionBehindALazyProxy(Propagation job)
      throws Exception {
    FencedScene scene = claimed();
    callInTransaction(scene, job, "while it led");
    scene.claim(6);
    assertThatThrownBy(() -> callInTransaction(scene, job, "stale"))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).containsExactly("while it led");
  }

  private static void callInTransaction(FencedScene scene, Propagation job, String entry) {
    DataSource lazy = new LazyConnectionDataSourceProxy(scene.dataSource());
    JdbcTemplate jdbc = new JdbcTemplate(lazy);
    JdbcTransactionManager manager = new JdbcTransactionManager(lazy);
    TransactionTemplate inner = new TransactionTemplate(manager);
    inner.setPropagationBehavior(job.value());
    String insert = "INSERT INTO ledger VALUES (?, ?, 5)";
    new TransactionTemplate(manager)
        .executeWithoutResult(_ -> {
          jdbc.queryForList("SELECT entry FROM ledger WHERE 1 = 0");
          lead(scene, () -> inner.execute(_ -> jdbc.update(insert, scene.ledger().scope(), entry)));
        });
  }

  @Test
  final void s3_keepsAnAdoptedTransactionFencedUntilItEnds() throws Exception {
    FencedScene scene = claimed();
    assertThatThrownBy(() ->
            transactions(scene)
                .executeWithoutResult(_ -> {
                  insert(scene, "the caller's", 0);
                  lead(scene, () -> insert(scene, "the leader's", 5));
                  scene.claim(6);
                }))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void leavesTheNextTransactionOfAnAdoptedConnectionAlone() throws Exception {
    FencedScene scene = claimed();
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      write(scene, connection, "before");
      Savepoint older = connection.setSavepoint();
      scene.lead(5, () -> write(scene, connection, "the leader's"));
      connection.releaseSavepoint(older);
      connection.commit();
      scene.claim(6);
      write(scene, connection, "next");
      connection.commit();
    }
    assertThat(scene.entries()).containsExactly("before", "next", "the leader's");
  }

  /** On PostgreSQL and H2, this releases the lock without ending the transaction. */
  @Test
  final void s3_checksAgainAfterARollbackToASavepointOlderThanTheLock() throws Exception {
    FencedScene scene = claimed();
    try (Connection connection = scene.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("SAVEPOINT older");
      scene.lead(5, () -> write(scene, connection, "undone"));
      statement.execute("ROLLBACK TO SAVEPOINT older");
      scene.claim(6);
      assertThatThrownBy(
              () -> {
                scene.lead(5, () -> write(scene, connection, "stale"));
                connection.commit();
              })
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void s3_checksALeadersCommitOfEarlierStatements() throws Exception {
    FencedScene scene = claimed();
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      write(scene, connection, "staged");
      scene.claim(6);
      assertThatThrownBy(() -> scene.lead(5, () -> run(connection::commit)))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void s4_rejectsATransactionWhoseSnapshotIsOlderThanTheClaim(boolean readOnly)
      throws Exception {
    FencedScene scene = claimed();
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setTransactionIsolation(snapshotIsolation());
      connection.setReadOnly(readOnly);
      connection.setAutoCommit(false);
      assertThat(scene.ledger().read(connection)).isEmpty();
      scene.lead(5, () -> insert(scene, "the predecessor's", 5));
      scene.claim(6);
      Throwable refusal =
          catchThrowable(() -> scene.lead(6, () -> scene.ledger().read(connection)));
      if (refusal instanceof SQLException e) {
        assertThat(SqlStates.isRetryable(e)).isTrue();
      } else {
        assertThat(refusal).isInstanceOf(RejectedException.class).hasMessageContaining("snapshot");
      }
    }
  }

  int snapshotIsolation() {
    return Connection.TRANSACTION_REPEATABLE_READ;
  }

  @Test
  final void rejectsASecondLeadershipInOneTransaction() throws Exception {
    FencedScene first = claimed();
    FencedScene second = claimed();
    try (Connection connection = first.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      first.lead(5, () -> write(first, connection, "first"));
      assertThatThrownBy(() -> second.lead(5, () -> write(first, connection, "second")))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("already belongs");
      connection.commit();
    }
    assertThat(first.entries()).containsExactly("first");
  }

  @Test
  final void rejectsATransactionThatACommandOpened() throws Exception {
    FencedScene scene = claimed();
    try (Connection connection = scene.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("BEGIN");
      write(scene, connection, "rolled back");
      assertThatThrownBy(() -> scene.lead(4, () -> write(scene, connection, "stale")))
          .isInstanceOfAny(RejectedException.class, StaleTokenException.class);
      connection.setAutoCommit(false);
      connection.rollback();
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void leavesTheDriverAccessibleOutsideALeadership() throws Exception {
    FencedScene scene = claimed();
    try (Connection own = database().dataSource().getConnection();
        Connection connection = scene.dataSource().getConnection()) {
      Class<?> drivers = own.getMetaData().getConnection().getClass();
      assertThat(connection.unwrap(drivers)).isInstanceOf(drivers);
      assertThat(connection).isInstanceOfAny(own.getClass().getInterfaces());
    }
  }

  @Test
  final void skipsTheFenceOnlyInsideTheOptOut() throws Exception {
    FencedScene scene = claimed();
    scene.claim(6);
    Callable<Boolean> fenced = () -> insert(scene, "stale", 5);
    Callable<Boolean> optedOut =
        () -> {
          assertThatThrownBy(() -> FencedDataSource.withFence(fenced))
              .isInstanceOf(StaleTokenException.class);
          assertThatThrownBy(() -> scene.lead(4, fenced)).isInstanceOf(StaleTokenException.class);
          return insert(scene, "opted out", 5);
        };
    assertThatThrownBy(
            () -> scene.lead(5, () -> FencedDataSource.withoutFence(optedOut) && fenced.call()))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).containsExactly("opted out");
  }

  @Test
  final void s3_keepsAFencedTransactionFencedInsideTheOptOut() throws Exception {
    FencedScene scene = claimed();
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      scene.lead(5, () -> write(scene, connection, "fenced"));
      scene.claim(6);
      assertThatThrownBy(() ->
              scene.lead(5, () -> FencedDataSource.withoutFence(() -> run(connection::commit))))
          .isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void s3_followsASchemaSwitchIfItsOwnSchemaIsNamed() throws Exception {
    String tenant = tenant();
    FencedScene scene =
        FencedScene.created(
            database(), FencedDataSource.builder(database().dataSource()).schema(name("Own-")));
    scene.claim(5);
    try (Connection connection = scene.lead(5, () -> scene.dataSource().getConnection())) {
      switchTo(connection, tenant);
      write(scene, connection, "while it led");
      connection.setAutoCommit(false);
      write(scene, connection, "stale");
      scene.claim(6);
      assertThatThrownBy(connection::commit).isInstanceOf(StaleTokenException.class);
    }
    try (Connection connection = database().dataSource().getConnection()) {
      switchTo(connection, tenant);
      assertThat(scene.ledger().read(connection)).containsExactly("while it led");
    }
  }

  @Test
  final void namesTheSchemaAsTheReasonIfItIsNotNamed() throws Exception {
    FencedScene scene = claimed();
    String tenant = tenant();
    try (Connection connection = scene.lead(5, () -> scene.dataSource().getConnection())) {
      switchTo(connection, tenant);
      assertThatThrownBy(() -> write(scene, connection, "no table"))
          .isInstanceOf(RejectedException.class)
          .hasMessageContainingAll("current schema has no table", "schema(...)");
      FencedDataSource.builder(database().dataSource()).schema(tenant).build().create();
      assertThatThrownBy(() -> write(scene, connection, "another table"))
          .isInstanceOf(RejectedException.class)
          .hasMessageContainingAll(tenant, "but claims use", "schema(...)");
    }
  }

  /** A schema with a ledger of its own. */
  private String tenant() throws SQLException {
    String tenant = name("TENANT_");
    char quote = database() instanceof MysqlDatabase ? '`' : '"';
    String quoted = quote + tenant + quote;
    database()
        .run(
            "CREATE SCHEMA " + quoted,
            "CREATE TABLE " + quoted + ".ledger (scope VARCHAR(99), entry VARCHAR(99), token INT)");
    return tenant;
  }

  private static String name(String prefix) {
    return prefix + UUID.randomUUID().toString().substring(0, 8);
  }

  @Test
  final void s4_claimsAndEvictsWhileTheApplicationHoldsTheWholePool() throws Exception {
    HikariConfig config = new HikariConfig();
    config.setDataSource(database().dataSource());
    config.setMaximumPoolSize(FencedDataSource.CLAIM_CONNECTIONS + 1);
    try (HikariDataSource pool = new HikariDataSource(config)) {
      FencedScene scene = FencedScene.created(database(), FencedDataSource.builder(pool));
      ClaimReservation reservation = scene.dataSource().reserveClaimConnections();
      try (reservation;
          Connection last = scene.dataSource().getConnection()) {
        assertThatThrownBy(scene.dataSource()::reserveClaimConnections)
            .isInstanceOf(IllegalStateException.class);
        scene.claim(5);
        last.setAutoCommit(false);
        scene.lead(5, () -> write(scene, last, "stale"));
        scene.claim(6);
        // The pool may hand out H2's dead connection again, so that the cause cannot be looked up.
        assertThatThrownBy(last::commit)
            .isInstanceOfAny(StaleTokenException.class, SQLException.class);
      }
      Await.until(() -> pool.getHikariPoolMXBean().getActiveConnections() == 0);
      assertThat(scene.entries()).isEmpty();
    }
  }

  /** A pool does not validate a connection that has only just come back. */
  @Test
  final void s4_claimsAfterTheReservedConnectionsHaveDied() throws Exception {
    List<Integer> sessions = new CopyOnWriteArrayList<>();
    HikariConfig config = new HikariConfig();
    config.setDataSource(
        new DataSourceAround(database().dataSource()) {
          @Override
          Connection changed(Connection connection) throws SQLException {
            sessions.add(database().sessionId(connection));
            return connection;
          }
        });
    config.setMaximumPoolSize(FencedDataSource.CLAIM_CONNECTIONS);
    try (HikariDataSource pool = new HikariDataSource(config)) {
      FencedScene scene = FencedScene.created(database(), FencedDataSource.builder(pool));
      ClaimReservation reservation = scene.dataSource().reserveClaimConnections();
      try (reservation) {
        scene.claim(5);
        for (int session : List.copyOf(sessions)) {
          database().run(database().endSession(session));
        }
        scene.claim(6);
      }
      JdbcFence row = JdbcFence.of(database().dataSource(), scene.space().election().value(), "it");
      assertThat(row.findRecord().orElseThrow().token()).isEqualTo(6);
    }
  }

  @Test
  final void findsNoEvictionProblemForAnAdministratorWithoutTheTable() throws Exception {
    assertThat(FencedDataSource.of(database().emptyDataSource()).findEvictionProblem()).isEmpty();
  }

  private static PreparedStatement prepare(FencedScene scene, Connection connection)
      throws SQLException {
    return connection.prepareStatement(
        "INSERT INTO ledger VALUES ('" + scene.ledger().scope() + "', ?, 5)");
  }

  private static int execute(PreparedStatement statement, String entry) throws SQLException {
    statement.setString(1, entry);
    return statement.executeUpdate();
  }

  static boolean write(FencedScene scene, Connection connection, String entry) throws SQLException {
    scene.ledger().write(connection, entry, 5);
    return true;
  }

  private static boolean run(Step step) throws Exception {
    step.run();
    return true;
  }

  private static void lead(FencedScene scene, Callable<?> work) {
    try {
      scene.lead(5, work);
    } catch (RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
