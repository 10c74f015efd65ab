package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.FencedDataSourceContract.insert;
import static dev.incumbent.fence.jdbc.FencedScene.inTask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.internal.StatementObservers;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The statements of a task that only remembers the work that started it (S-3). */
abstract class TaskContract {
  /** The ways to store one entry. */
  enum Way {
    AUTOCOMMIT,
    BATCH,
    COMMIT,
    ENABLING_AUTOCOMMIT,
    COMMIT_AS_TEXT,
    BEGIN_AND_COMMIT_AS_TEXT,
    UNDER_ANOTHER_LEADERSHIP
  }

  FencedScene scene;
  TestLeadership work;

  abstract Database database();

  @BeforeEach
  final void claim() throws Exception {
    use(FencedScene.created(database()));
  }

  final void use(FencedScene other) {
    scene = other;
    scene.claim(5);
    work = scene.leadership(5);
  }

  @ParameterizedTest
  @EnumSource
  final void s3_commitsOnlyUntilASuccessorHasClaimed(Way way) throws Exception {
    List<Boolean> audited = audit();
    inTask(work, () -> write(way, "in time"));
    scene.claim(6);

    assertThatThrownBy(() -> inTask(work, () -> write(way, "stale")))
        .isInstanceOf(StaleTokenException.class)
        .hasMessageEndingWith(TestLeadership.ADVICE);
    assertThat(scene.entries()).containsExactly("in time");
    assertThat(audited).containsExactly(true);
    assertThat(work.remaining()).isZero();
  }

  @ParameterizedTest
  @EnumSource
  final void s3_requiresAValidLease(Way way) throws Exception {
    work.giveUp("expired");

    assertThatThrownBy(() -> inTask(work, () -> write(way, "late")))
        .isInstanceOf(LeadershipLostException.class)
        .hasMessageEndingWith(TestLeadership.ADVICE);
    assertThat(scene.entries()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  final void s3_isOrdinaryCodeAfterItsLockHasEnded(Way way) throws Exception {
    inTask(work, () -> endLock() && write(way, "receipt"));

    assertThat(scene.entries()).containsExactly("receipt");
  }

  @Test
  final void s3_anOuterLeadershipStillCountsAfterTheLock() throws Exception {
    FencedScene outer = anotherElection();
    outer.claim(10);
    Callable<Boolean> task =
        () -> {
          boolean _ = endLock() && insert(scene, "receipt", 0);
          outer.claim(11);
          return insert(scene, "stale", 0);
        };

    assertThatThrownBy(() -> outer.lead(10, () -> inTask(work, task)))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).containsExactly("receipt");
  }

  @Test
  final void s3_checksTheCommitOnAnyThreadAndRepeatsItsRejection() throws Exception {
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      inTask(work, () -> execute(connection, insertOf("late")));
      work.giveUp("expired");

      assertThatThrownBy(connection::commit).isInstanceOf(LeadershipLostException.class);
      assertThatThrownBy(connection::commit).isInstanceOf(LeadershipLostException.class);
      connection.rollback();
      execute(connection, insertOf("of a request"));
      connection.commit();
    }
    assertThat(scene.entries()).containsExactly("of a request");
  }

  @Test
  final void aRejectedTaskCanRollBackAsText() throws Exception {
    try (Connection connection = scene.dataSource().getConnection()) {
      inTask(
          work,
          () -> {
            execute(connection, "BEGIN", insertOf("undone"));
            work.giveUp("expired");
            return execute(connection, "ROLLBACK");
          });
      execute(connection, insertOf("of a request"));
    }
    assertThat(scene.entries()).containsExactly("of a request");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void s3_leavesNoTransactionOfARejectedTaskToTheNextBorrower(boolean commits)
      throws Exception {
    try (HikariDataSource pool = database().pool()) {
      pool.setMaximumPoolSize(1);
      use(FencedScene.created(database(), pool));
      try (Connection connection = scene.dataSource().getConnection()) {
        inTask(work, () -> execute(connection, "BEGIN", insertOf("stale")));
        work.giveUp("expired");
        if (commits) {
          assertThatThrownBy(() -> inTask(work, () -> execute(connection, "COMMIT")))
              .isInstanceOf(LeadershipLostException.class);
        }
      }
      write(Way.COMMIT, "of a request");
    }
    assertThat(scene.entries()).containsExactly("of a request");
  }

  @Test
  final void theTaskOrItsCallerCanOptOut() throws Exception {
    scene.claim(6);
    Lineage ofUnfenced =
        CurrentLeadership.call(work, () -> FencedDataSource.withoutFence(Lineage::capture));
    inTask(work, () -> FencedDataSource.withoutFence(() -> insert(scene, "unfenced", 0)));
    inTask(
        work,
        () -> {
          CurrentLeadership.runDetached(() -> insert(scene, "detached", 0));
          return true;
        });
    Callable<Boolean> again = () -> FencedDataSource.withFence(() -> insert(scene, "stale", 0));

    assertThatThrownBy(() -> inTask(work, () -> FencedDataSource.withoutFence(again)))
        .isInstanceOf(StaleTokenException.class);
    assertThat(ofUnfenced.isEmpty()).isTrue();
    assertThat(scene.entries()).containsExactly("detached", "unfenced");
  }

  @Test
  final void s3_rejectsAStaleQuery() throws Exception {
    assertThat(inTask(work, () -> FencedDataSourceContract.count(scene))).isZero();
    scene.claim(6);

    assertThatThrownBy(() -> inTask(work, () -> FencedDataSourceContract.count(scene)))
        .isInstanceOf(StaleTokenException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void s3_rejectsALostPeriodicTasksQueryWithoutReadOnlyTransactions(boolean isAutocommit)
      throws Exception {
    assumeTrue(Set.of(SqlDialect.H2, SqlDialect.SQLITE).contains(database().dialect()));
    Lineage periodic = CurrentLeadership.call(work, Lineage::capture).periodic(this);
    work.giveUp("expired");
    try (Connection connection = scene.dataSource().getConnection();
        var _ = periodic.renewed().enter()) {
      connection.setAutoCommit(isAutocommit);

      assertThatThrownBy(() -> scene.ledger().read(connection))
          .isInstanceOf(LeadershipLostException.class);
      assertThat(connection.getAutoCommit()).isEqualTo(isAutocommit);
    }
  }

  @Test
  final void tasksCanReadWhileTheirLeaderWaitsInATransaction() throws Exception {
    try (Connection leaders = scene.lead(5, scene.dataSource()::getConnection)) {
      leaders.setAutoCommit(false);
      execute(leaders, insertOf("uncommitted"));
      List<CompletableFuture<Integer>> reads = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        reads.add(start(work, () -> FencedDataSourceContract.count(scene)));
      }
      for (CompletableFuture<Integer> read : reads) {
        assertThat(Await.answer(read)).isZero();
      }
    }
  }

  @Test
  final void aFailedBatchStoresWhatItWouldWithoutTheFence() throws Exception {
    Throwable plain = catchThrowable(() -> batch("a1", "a1", "a2"));
    Throwable task = catchThrowable(() -> inTask(work, () -> batch("b1", "b1", "b2")));

    assertThat(plain).isInstanceOf(SQLException.class);
    assertThat(task).isInstanceOf(SQLException.class);
    Set<String> entries = scene.entries();
    assertThat(entries.contains("b1")).isEqualTo(entries.contains("a1"));
    assertThat(entries.contains("b2")).isEqualTo(entries.contains("a2"));
  }

  @Test
  final void reportsAFailedBatchOnlyIfItHasStoredRows() throws Exception {
    insert(scene, "taken", 0);
    var reported = scene.reported(6);

    assertThatThrownBy(() -> reported.run(true, () -> batch("taken", "taken")))
        .isInstanceOf(SQLException.class);
    assertThat(reported.commits()).hasValue(0);
    assertThatThrownBy(() -> reported.run(true, () -> batch("new", "taken")))
        .isInstanceOf(SQLException.class);
    assertThat(reported.commits()).hasValue(scene.entries().contains("new") ? 1 : 0);
  }

  @Test
  final void aFailedStatementLeavesThePooledConnectionAsItWas() throws Exception {
    try (HikariDataSource pool = database().pool()) {
      use(FencedScene.created(database(), pool));
      try (Connection connection = scene.dataSource().getConnection()) {
        inTask(work, () -> execute(connection, insertOf("first")));
        assertThatThrownBy(() -> inTask(work, () -> execute(connection, insertOf("first"))))
            .isInstanceOf(SQLException.class);
        assertThat(connection.getAutoCommit()).isTrue();
        inTask(work, () -> execute(connection, insertOf("second")));
      }
    }
    assertThat(scene.entries()).containsExactly("first", "second");
  }

  @Test
  final void requiresOnlyALeaseForAStatementThatNoTransactionAllows() throws Exception {
    String table = "t" + UUID.randomUUID().toString().replace("-", "");
    String sql =
        switch (database().dialect()) {
          case POSTGRESQL -> "VACUUM ledger";
          case SQLITE -> "VACUUM";
          default -> "CREATE TABLE " + table + " (id INT)";
        };
    try (Connection connection = scene.dataSource().getConnection()) {
      inTask(work, () -> execute(connection, sql));
      work.giveUp("expired");

      assertThatThrownBy(() -> inTask(work, () -> execute(connection, sql)))
          .isInstanceOf(LeadershipLostException.class);
    }
  }

  @Test
  final void requiresOnlyALeaseInARoutersOtherDatabase() throws Exception {
    for (DataSource other : List.of(otherDatabase(), otherProduct())) {
      AtomicReference<DataSource> route = new AtomicReference<>(database().dataSource());
      use(FencedScene.created(database(), routed(route)));
      route.set(other);
      try (Connection connection = scene.dataSource().getConnection()) {
        execute(connection, "DROP TABLE IF EXISTS archive", "CREATE TABLE archive (id INT)");
        inTask(work, () -> execute(connection, "INSERT INTO archive VALUES (1)"));
        connection.setAutoCommit(false);
        inTask(work, () -> execute(connection, "INSERT INTO archive VALUES (2)"));
        connection.commit();
        inTask(work, () -> execute(connection, "INSERT INTO archive VALUES (3)"));
        work.giveUp("expired");
        assertThatThrownBy(connection::commit).isInstanceOf(LeadershipLostException.class);
      }
      try (Connection connection = other.getConnection()) {
        assertThat(UnnamedStatements.column(connection, "SELECT id FROM archive ORDER BY id"))
            .containsExactly("1", "2");
      }
    }
  }

  @Test
  final void requiresOnlyALeaseIfItsWorkHasNotClaimedThisFence() throws Exception {
    TestLeadership unfenced = anotherElection().leadership(7);
    inTask(unfenced, () -> insert(scene, "in time", 0));
    unfenced.giveUp("expired");

    assertThatThrownBy(() -> inTask(unfenced, () -> insert(scene, "late", 0)))
        .isInstanceOf(LeadershipLostException.class);
    assertThat(scene.entries()).containsExactly("in time");
  }

  @Test
  final void commitsAReadOnlyTransaction() throws Exception {
    assumeTrue(database().dialect() != SqlDialect.SQLITE, "Its driver cannot change the mode");
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setReadOnly(true);
      inTask(work, () -> scene.ledger().read(connection));
      connection.setAutoCommit(false);
      inTask(work, () -> scene.ledger().read(connection));
      connection.commit();
    }
    assertThat(work.remaining()).isPositive();
  }

  @Test
  final void codeThatNoLeaderStartedCostsNoStatement() throws Exception {
    AtomicInteger checks = new AtomicInteger();
    use(around(it -> ConnectionAround.beforePrepared(it, "SELECT", _ -> checks.incrementAndGet())));
    checks.set(0);
    write(Way.AUTOCOMMIT, "first");
    write(Way.COMMIT, "second");
    assertThat(checks).hasValue(0);

    inTask(work, () -> FencedDataSourceContract.count(scene));
    assertThat(checks).hasPositiveValue();
  }

  @Test
  final void s3_theReleaseWaitsForACommitThatIsBeingChecked() throws Exception {
    List<Boolean> wouldWait = new ArrayList<>();
    use(
        around(it ->
            ConnectionAround.beforeCommit(
                it,
                _ -> {
                  if (!Lineage.current().isEmpty()) {
                    Lineage.detach(work);
                    wouldWait.add(isAwaited(work));
                  }
                })));
    inTask(work, () -> insert(scene, "receipt", 0));

    assertThat(wouldWait).containsExactly(true);
    assertThat(isAwaited(work)).isFalse();
  }

  @ParameterizedTest
  @EnumSource
  final void reportsACommitOfChangedRows(Way way) throws Exception {
    var reported = scene.reported(6);
    reported.run(true, () -> write(way, "entry"));

    assertThat(reported.commits()).hasValue(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void reportsNoCommitWithoutChangedRows(boolean isTask) throws Exception {
    var reported = scene.reported(6);
    try (Connection connection = scene.dataSource().getConnection()) {
      Callable<Boolean> nothing =
          () -> execute(connection, "SELECT 1", "DELETE FROM ledger WHERE scope = 'none'");
      reported.run(isTask, nothing);
      connection.setAutoCommit(false);
      reported.run(isTask, () -> execute(connection, insertOf("undone")));
      connection.rollback();
      reported.run(isTask, nothing);
      connection.commit();
      reported.run(isTask, () -> execute(connection, insertOf("entry")));
      assertThat(reported.commits()).hasValue(0);
      connection.commit();
    }
    assertThat(reported.commits()).hasValue(1);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  final void reportsOnlyTheChangesThatPrecedeARolledBackSavepoint(boolean isTask, boolean isSql)
      throws Exception {
    var reported = scene.reported(6);
    try (Connection connection = scene.dataSource().getConnection()) {
      connection.setAutoCommit(false);
      Callable<Boolean> undone =
          () -> {
            if (isSql) {
              return execute(
                  connection, "SAVEPOINT a", insertOf("undone"), "ROLLBACK TO SAVEPOINT a");
            }
            var savepoint = connection.setSavepoint();
            execute(connection, insertOf("undone"));
            connection.rollback(savepoint);
            return true;
          };
      reported.run(isTask, undone);
      connection.commit();
      assertThat(reported.commits()).hasValue(0);

      reported.run(isTask, () -> execute(connection, insertOf("entry")));
      reported.run(isTask, undone);
      connection.commit();
    }
    assertThat(reported.commits()).hasValue(1);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  final void reportsAWriteThatHasReturnedARow(boolean isTask, boolean isExecute) throws Exception {
    assumeTrue(database().dialect() != SqlDialect.MYSQL, "It has no RETURNING");
    String delete = "DELETE FROM ledger WHERE scope = '" + scene.ledger().scope() + "'";
    String sql =
        switch (database().dialect()) {
          case H2 -> "SELECT entry FROM OLD TABLE (" + delete + ")";
          case POSTGRESQL ->
              (isTask ? "WITH d AS (%s RETURNING entry) TABLE d" : "%s RETURNING entry")
                  .formatted(delete);
          default -> delete + " RETURNING entry";
        };
    insert(scene, "row", 0);
    var reported = scene.reported(6);
    List<String> returned = new ArrayList<>();
    try (Connection connection = scene.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      boolean isSqlite = database().dialect() == SqlDialect.SQLITE;
      connection.setAutoCommit(isExecute && !isSqlite);
      Callable<ResultSet> query =
          () ->
              isExecute && statement.execute(sql)
                  ? statement.getResultSet()
                  : statement.executeQuery(sql);
      for (int i = 0; i < (isExecute && isSqlite ? 1 : 2); i++) {
        try (ResultSet rows = reported.run(isTask, query)) {
          while (rows.next()) {
            returned.add(rows.getString(1));
          }
        }
        if (!connection.getAutoCommit()) {
          connection.commit();
        }
        assertThat(reported.commits()).hasValue(1);
      }
    }
    assertThat(returned).containsExactly("row");
  }

  static boolean isAwaited(TestLeadership work) {
    AtomicInteger asked = new AtomicInteger();
    work.tasks().await(() -> -asked.incrementAndGet());
    return asked.get() > 0;
  }

  interface Change {
    Connection of(Connection connection) throws SQLException;
  }

  final FencedScene around(Change change) throws SQLException {
    return FencedScene.created(
        database(),
        new DataSourceAround(database().dataSource()) {
          @Override
          Connection changed(Connection connection) throws SQLException {
            return change.of(connection);
          }
        });
  }

  final DataSource routed(AtomicReference<DataSource> route) {
    return new DataSourceAround(database().dataSource()) {
      @Override
      Connection changed(Connection connection) throws SQLException {
        connection.close();
        return route.get().getConnection();
      }
    };
  }

  DataSource otherDatabase() throws SQLException {
    return database().dialect() == SqlDialect.H2 ? newH2() : database().emptyDataSource();
  }

  private static DataSource newH2() {
    String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    return new Database.Address(url, "sa", "").dataSource();
  }

  private DataSource otherProduct() {
    return database().dialect() == SqlDialect.H2
        ? SqliteDatabase.WRITE_AHEAD_LOG.emptyDataSource()
        : newH2();
  }

  /** As a lock that ends within its lease, and then has its next holder. */
  final boolean endLock() {
    Lineage.detach(work);
    work.giveUp("released");
    scene.claim(6);
    return true;
  }

  private static <T> CompletableFuture<T> start(Leadership starter, Callable<T> task) {
    return new CompletableFuture<T>()
        .completeAsync(
            () -> {
              try {
                return inTask(starter, task);
              } catch (Exception e) {
                throw new IllegalStateException(e);
              }
            },
            it -> new Thread(it).start());
  }

  private List<Boolean> audit() throws SQLException {
    List<Boolean> fenced = new ArrayList<>();
    scene.dataSource().unwrap(StatementObservers.class).open().add(_ -> fenced::add);
    return fenced;
  }

  private FencedScene anotherElection() {
    TokenSpace space = new TokenSpace("cluster-1", new ElectionName("other " + UUID.randomUUID()));
    return new FencedScene(scene.ledger(), scene.dataSource(), space, scene.counters());
  }

  final boolean write(Way way, String entry) throws Exception {
    String sql = insertOf(entry);
    try (Connection connection = scene.dataSource().getConnection()) {
      switch (way) {
        case AUTOCOMMIT -> execute(connection, sql);
        case BATCH -> batch(entry);
        case BEGIN_AND_COMMIT_AS_TEXT -> execute(connection, "BEGIN", sql, "COMMIT");
        case UNDER_ANOTHER_LEADERSHIP -> {
          FencedScene lock = anotherElection();
          lock.claim(20);
          lock.lead(20, () -> execute(connection, sql));
        }
        default -> {
          connection.setAutoCommit(false);
          execute(connection, sql);
          switch (way) {
            case COMMIT -> connection.commit();
            case COMMIT_AS_TEXT -> execute(connection, "COMMIT");
            default -> connection.setAutoCommit(true);
          }
        }
      }
    }
    return true;
  }

  private boolean batch(String... entries) throws SQLException {
    try (Connection connection = scene.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      for (String entry : entries) {
        statement.addBatch(insertOf(entry));
      }
      return statement.executeBatch().length > 0;
    }
  }

  final String insertOf(String entry) {
    return "INSERT INTO ledger VALUES ('%s', '%s', 0)".formatted(scene.ledger().scope(), entry);
  }

  static boolean execute(Connection connection, String... statements) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
    return true;
  }
}
