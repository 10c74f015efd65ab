package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.TokenSpace;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.jooq.DSLContext;
import org.jooq.SQLDialect;
import org.jooq.impl.DSL;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionTemplate;

/** What an application's own transactions meet under a leadership, as Spring runs them. */
abstract class FencedDataSourceContract {
  private static final String INSERT = "INSERT INTO ledger VALUES (?, ?, ?)";

  abstract Database database();

  @Test
  void s3_wrapperThatDefersItsCommitCannotCommitARejectedTransaction() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    try (Connection driver = database().dataSource().getConnection()) {
      DataSource deferring =
          new DataSourceAround(database().dataSource()) {
            @Override
            Connection changed(Connection unused) throws SQLException {
              unused.close();
              Connection wrapper = driver;
              for (String ignored : List.of("commit", "rollback", "close")) {
                wrapper = ConnectionAround.replacing(ignored, wrapper, _ -> null);
              }
              return wrapper;
            }
          };
      DataSource fenced =
          FencedDataSource.builder(deferring).claimsThrough(database().dataSource()).build();
      AtomicReference<Duration> lease = new AtomicReference<>(Scene.PLENTY);
      try (Connection connection = scene.lead(5, lease::get, fenced::getConnection)) {
        connection.setAutoCommit(false);
        scene.ledger().write(connection, "debit", 5);
        connection.commit();
        scene.ledger().write(connection, "credit", 5);
        lease.set(Duration.ZERO);
        assertThatThrownBy(connection::commit).isInstanceOf(LeadershipLostException.class);
      }
      assertThatThrownBy(driver::commit).isInstanceOf(SQLException.class);
    }
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  void failedStatementKeepsTheConnectionOfAnUnknownWrapper() throws Exception {
    failWhileReading(database().dataSource());
  }

  final void failWhileReading(DataSource driver) throws Exception {
    FencedScene scene = FencedScene.created(database(), DataSourceAround.unknown(driver));
    scene.claim(5);
    try (Connection connection = scene.lead(5, scene.dataSource()::getConnection);
        Statement reader = connection.createStatement();
        Statement writer = connection.createStatement()) {
      assertThat(reader.executeQuery("SELECT token FROM incumbent_fence").next()).isTrue();
      assertThatThrownBy(() -> writer.execute("INSERT INTO missing VALUES (1)"))
          .isInstanceOf(SQLException.class);
      scene.ledger().write(connection, "next", 5);
    }
    assertThat(scene.entries()).containsExactly("next");
  }

  @Test
  final void s3_refusesAStaleLeadersStatementByName() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    scene.lead(5, () -> insert(scene, "while it led", 5));
    scene.claim(6);
    assertThatThrownBy(() -> scene.lead(5, () -> insert(scene, "too late", 5)))
        .isInstanceOf(StaleTokenException.class)
        .hasMessageContaining("token 5 is stale")
        .hasMessageContaining("token 6");
    assertThatThrownBy(() -> scene.lead(5, () -> inTransaction(scene, "too late", 5)))
        .isInstanceOf(StaleTokenException.class);
    scene.lead(6, () -> inTransaction(scene, "its successor's", 6));
    assertThat(scene.entries()).containsExactly("its successor's", "while it led");
    assertThat(scene.counters().of("writes.stale.refused")).isEqualTo(2);
  }

  @Test
  final void givesUpALeadershipWhoseClaimTheDatabaseHasLost() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    assertThat(remainingAfterWrite(scene, 6, LeadershipLostException.class)).isZero();
    assertThat(remainingAfterWrite(scene, 4, StaleTokenException.class)).isZero();

    new JdbcTemplate(database().dataSource())
        .update(
            "UPDATE incumbent_fence SET grant_id = '' WHERE election = ?",
            scene.space().election().value());

    assertThat(remainingAfterWrite(scene, 5, StaleTokenException.class)).isZero();
    assertThatThrownBy(() -> scene.lead(5, () -> insert(scene, "rejected", 5)))
        .hasMessageContaining("cleared the grant");
    assertThat(scene.entries()).isEmpty();
  }

  private static Duration remainingAfterWrite(FencedScene scene, long token, Class<?> rejection)
      throws Exception {
    return scene.lead(
        token,
        () -> {
          assertThatThrownBy(() -> insert(scene, "rejected", token)).isInstanceOf(rejection);
          return CurrentLeadership.find().orElseThrow().remaining();
        });
  }

  @Test
  final void s3_checksOnEachWayFromWhatADriverGivesOutToItsConnection() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    boolean _ = scene.lead(5, () -> writeTooLateOnEachWay(scene));
    assertThat(scene.entries()).isEmpty();
  }

  private static boolean writeTooLateOnEachWay(FencedScene scene) throws SQLException {
    try (Connection connection = scene.dataSource().getConnection();
        Statement statement = connection.createStatement()) {
      Statement found;
      try (ResultSet rows = statement.executeQuery("SELECT entry FROM ledger");
          ResultSet tables = connection.getMetaData().getTables(null, null, "ledger", null)) {
        found = rows.getStatement();
        // Not each driver says of which statement the results about its metadata are.
        for (Statement one : Arrays.asList(found, tables.getStatement())) {
          assertThat(one == null ? connection : one.getConnection()).isSameAs(connection);
        }
      }
      scene.claim(6);
      String insert = "INSERT INTO ledger VALUES ('" + scene.ledger().scope() + "', 'x', 5)";
      for (Connection one :
          List.of(found.getConnection(), connection.getMetaData().getConnection())) {
        assertThatThrownBy(() -> one.createStatement().executeUpdate(insert))
            .isInstanceOf(StaleTokenException.class);
      }
      return true;
    }
  }

  @Test
  final void refusesALeaderWhoseElectionDidNotClaimThisFence() throws Exception {
    FencedScene scene = FencedScene.created(database());
    assertThatThrownBy(() -> scene.lead(5, () -> insert(scene, "unclaimed", 5)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining(scene.space().election().value())
        .hasMessageContaining("fencedBy(dataSource.fence())")
        .hasMessageContaining("unfenced()");
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void s1_bindsAnElectionToTheCoordinatorThatClaimsFirst() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    TokenSpace other = new TokenSpace("cluster-2", scene.space().election());
    Claim claim = new Claim(other, new FencingToken(99), Scene.grant(99), () -> Scene.PLENTY);
    assertThatThrownBy(() -> scene.dataSource().fence().claim(claim))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("cluster-2")
        .hasMessageContaining("cluster-1");
    scene.lead(5, () -> insert(scene, "unharmed", 5));
    assertThat(scene.entries()).containsExactly("unharmed");
  }

  @Test
  final void needsItsTableBeforeTheFirstClaim() throws Exception {
    FencedDataSource nowhere = FencedDataSource.of(database().emptyDataSource());
    TokenSpace space = new TokenSpace("cluster-1", new ElectionName("nightly"));
    Claim claim = new Claim(space, new FencingToken(1), Scene.grant(1), () -> Scene.PLENTY);
    assertThatThrownBy(() -> nowhere.fence().claim(claim))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("create()")
        .hasMessageContaining("incumbent fence create")
        .hasMessageContaining("incumbent.create-tables=true")
        .hasMessageContaining("migration");
  }

  @Test
  final void runsAPreflightCheckBeforeTheFirstClaim() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.dataSource().fence().rehearse();
    scene.dataSource().create();
    scene.claim(5);
    scene.lead(5, () -> insert(scene, "first", 5));
    assertThat(scene.entries()).containsExactly("first");
  }

  @Test
  final void aFailedPreflightCheckNamesTheTableInsteadOfAPlaceholderScope() throws Exception {
    DataSource real = database().dataSource();
    FencedDataSource.of(real).create();
    AtomicInteger borrowed = new AtomicInteger();
    DataSource failing =
        new DelegatingDataSource(real) {
          @Override
          public Connection getConnection() throws SQLException {
            if (borrowed.incrementAndGet() > 1) {
              throw new IllegalStateException("the pool is closed");
            }
            return super.getConnection();
          }
        };

    assertThatThrownBy(FencedDataSource.of(failing).fence()::rehearse)
        .hasMessage("the fence table could not be checked: the pool is closed");
  }

  @Test
  final void leavesOtherThreadsAloneUnlessTheirWorkIsWrapped() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(6);
    assertThat(inAnotherThread(() -> insert(scene, "not fenced", 5))).isEmpty();
    Runnable wrapped =
        scene.lead(5, () -> CurrentLeadership.wrap(() -> insert(scene, "wrapped", 5)));
    assertThat(inAnotherThread(wrapped)).singleElement().isInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).containsExactly("not fenced");
  }

  private static List<Throwable> inAnotherThread(Runnable work) throws InterruptedException {
    List<Throwable> thrown = new CopyOnWriteArrayList<>();
    Thread thread = new Thread(work);
    thread.setUncaughtExceptionHandler((_, e) -> thrown.add(e));
    thread.start();
    thread.join();
    return thrown;
  }

  @Test
  final void readsInAReadOnlyTransactionWhileItLeads() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    scene.lead(5, () -> insert(scene, "there", 5));
    TransactionTemplate reading = transactions(scene);
    reading.setReadOnly(true);
    Integer read = scene.lead(5, () -> reading.execute(_ -> count(scene)));
    assertThat(read).isEqualTo(1);
    scene.claim(6);
    assertThatThrownBy(() -> scene.lead(5, () -> reading.execute(_ -> count(scene))))
        .isInstanceOf(StaleTokenException.class);
  }

  @Test
  final void writesABatchAsOneTransaction() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    Object[] first = {scene.ledger().scope(), "first", 5};
    Object[] second = {scene.ledger().scope(), "second", 5};
    JdbcTemplate template = new JdbcTemplate(scene.dataSource());
    assertThat(scene.lead(5, () -> template.batchUpdate(INSERT, List.of(first, second))))
        .hasSize(2);
    scene.claim(6);
    Object[] third = {scene.ledger().scope(), "third", 5};
    assertThatThrownBy(
            () -> scene.lead(5, () -> template.batchUpdate(INSERT, List.<Object[]>of(third))))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).containsExactly("first", "second");
  }

  @Test
  final void s3_checksTheTransactionsOfJooq() throws Exception {
    FencedScene scene = FencedScene.created(database());
    DSLContext jooq = DSL.using(scene.dataSource(), SQLDialect.DEFAULT);
    scene.claim(5);
    scene.lead(5, () -> insertByJooq(jooq, scene, "while it led"));
    scene.claim(6);
    assertThatThrownBy(() -> scene.lead(5, () -> insertByJooq(jooq, scene, "too late")))
        .isInstanceOf(StaleTokenException.class);
    assertThat(scene.entries()).containsExactly("while it led");
  }

  private static int insertByJooq(DSLContext jooq, FencedScene scene, String entry) {
    return jooq.transactionResult(
        transaction -> transaction.dsl().execute(INSERT, scene.ledger().scope(), entry, 5));
  }

  /** More rows than a driver fetches at a time. */
  @Test
  final void readsALongResultInAutocommitMode() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    List<Object[]> rows = new ArrayList<>();
    for (int i = 0; i < 250; i++) {
      rows.add(new Object[] {scene.ledger().scope(), "entry " + i, 5});
    }
    JdbcTemplate template = new JdbcTemplate(scene.dataSource());
    template.setFetchSize(10);
    scene.lead(5, () -> template.batchUpdate(INSERT, rows));
    List<String> read =
        scene.lead(
            5,
            () ->
                template.queryForList(
                    "SELECT entry FROM ledger WHERE scope = ?",
                    String.class,
                    scene.ledger().scope()));
    assertThat(read).hasSize(250);
  }

  @Test
  final void leadsToTheDriverWithinATransactionOnly() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    scene.lead(
        5,
        () -> {
          try (Connection connection = scene.dataSource().getConnection()) {
            Class<?> drivers = driversConnection();
            assertThat(connection.unwrap(Connection.class)).isSameAs(connection);
            assertThatThrownBy(() -> connection.unwrap(drivers))
                .isInstanceOf(RejectedException.class)
                .hasMessageContaining("within a transaction");
            connection.setAutoCommit(false);
            assertThat(connection.unwrap(drivers)).isInstanceOf(drivers);
            assertThat(isLocked(scene)).isTrue();
            connection.rollback();
            return true;
          }
        });
  }

  private Class<?> driversConnection() throws SQLException {
    try (Connection connection = database().dataSource().getConnection()) {
      return connection.getMetaData().getConnection().getClass();
    }
  }

  @Test
  final void rejectsSqlThatStartsOrEndsATransaction() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    for (String command : List.of("BEGIN", "START TRANSACTION", "COMMIT", "rollback")) {
      assertThatThrownBy(() ->
              scene.lead(
                  5,
                  () -> {
                    new JdbcTemplate(scene.dataSource()).execute(command);
                    return true;
                  }))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining(command)
          .hasMessageContaining("commit()");
    }
  }

  /** Where that lets the lock go before it takes effect. */
  @Test
  final void s3_refusesADefinitionThatWouldCommitByItself() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    JdbcTemplate template = new JdbcTemplate(scene.dataSource());
    Callable<Boolean> define =
        () ->
            transactions(scene)
                .execute(_ -> {
                  template.execute("/* staging */ CREATE TABLE IF NOT EXISTS by_a_leader (i INT)");
                  return insert(scene, "with its table", 5);
                });
    if (database().dialect().dialect().commitsImplicitly("CREATE TABLE t (i INT)")) {
      assertThatThrownBy(() -> scene.lead(5, define))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("CREATE TABLE")
          .hasMessageContainingAll("unfenced()", "@Unfenced");
    } else {
      assertThat(scene.lead(5, define)).isTrue();
    }
  }

  /** What a migration tool runs, twice, beside what {@code create()} has made. */
  @Test
  final void theMigrationProducesTheSameSchemaAsCreate() throws Exception {
    FencedScene scene = FencedScene.created(database());
    SqlDialect dialect = database().dialect();
    String name = dialect.name().toLowerCase(Locale.ROOT);
    String flyway = resource("/incumbent/fence/flyway/" + name + "/R__incumbent_fence.sql");
    String liquibase = resource("/incumbent/fence/liquibase.sql");
    for (String statement : flyway.replaceAll("--[^\\n]*\\n", "").split(";", -1)) {
      if (!statement.isBlank()) {
        database().run(statement, statement);
        assertThat(liquibase).contains(statement.strip());
      }
    }
    assertThat(flyway).contains(JdbcFence.ddl(dialect).strip());
    assertThat(liquibase.lines().filter(line -> line.startsWith("--changeset")))
        .filteredOn(line -> line.contains(name))
        .hasSize(1);
    scene.claim(5);
  }

  private static String resource(String path) throws IOException {
    try (InputStream file = FencedDataSource.class.getResourceAsStream(path)) {
      return new String(file.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** Who overlooks the refusal and commits must not be told that it has. */
  @Test
  final void repeatsTheRefusalUntilTheTransactionIsRolledBack() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(6);
    scene.lead(
        5,
        () -> {
          try (Connection connection = scene.dataSource().getConnection()) {
            connection.setAutoCommit(false);
            assertThatThrownBy(() -> scene.ledger().write(connection, "late", 5))
                .isInstanceOf(StaleTokenException.class);
            // No change of the mode: it forgets nothing.
            connection.setAutoCommit(false);
            assertThatThrownBy(connection::commit).isInstanceOf(StaleTokenException.class);
            assertThatThrownBy(() -> scene.ledger().write(connection, "later", 5))
                .isInstanceOf(StaleTokenException.class);
            connection.rollback();
            connection.setAutoCommit(true);
            return true;
          }
        });
    assertThat(scene.entries()).isEmpty();
  }

  /** JDBC lets a change of the mode commit. */
  @Test
  final void s3_checksACommitByAChangeOfTheMode() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    AtomicReference<Duration> left = new AtomicReference<>(Scene.PLENTY);
    assertThatThrownBy(() ->
            scene.lead(
                5,
                left::get,
                () -> {
                  try (Connection connection = scene.dataSource().getConnection()) {
                    connection.setAutoCommit(false);
                    scene.ledger().write(connection, "late", 5);
                    left.set(Duration.ZERO);
                    connection.setAutoCommit(true);
                    return true;
                  }
                }))
        .isInstanceOf(LeadershipLostException.class);
    assertThat(scene.entries()).isEmpty();
  }

  @Test
  final void propagatesDatabaseErrors() throws Exception {
    FencedScene scene = FencedScene.created(database());
    scene.claim(5);
    scene.lead(5, () -> insert(scene, "once", 5));
    assertThatThrownBy(() -> scene.lead(5, () -> write(scene, "once")))
        .isInstanceOf(SQLException.class);
    scene.lead(5, () -> write(scene, "twice"));
    assertThat(scene.entries()).containsExactly("once", "twice");
  }

  /** One connection is all that the pool has: whatever is refused must give it back whole. */
  @Test
  final void leavesAPoolOfOneConnectionInOrder() throws Exception {
    HikariConfig config = new HikariConfig();
    config.setDataSource(database().dataSource());
    config.setMaximumPoolSize(1);
    config.setConnectionTimeout(5_000);
    try (HikariDataSource pool = new HikariDataSource(config)) {
      FencedScene scene = FencedScene.created(database(), pool);
      scene.claim(5);
      for (int i = 0; i < 3; i++) {
        int number = i;
        scene.lead(5, () -> inTransaction(scene, "order " + number, 5));
        scene.lead(5, () -> insert(scene, "alone " + number, 5));
        assertThatThrownBy(() -> scene.lead(4, () -> inTransaction(scene, "stale", 4)))
            .isInstanceOf(StaleTokenException.class);
        assertThatThrownBy(() -> scene.lead(4, () -> insert(scene, "stale", 4)))
            .isInstanceOf(StaleTokenException.class);
      }
      assertThat(scene.dataSource().unwrap(HikariDataSource.class)).isSameAs(pool);
      assertThat(scene.entries()).hasSize(6);
      try (Connection connection = pool.getConnection()) {
        assertThat(connection.getAutoCommit()).isTrue();
      }
    }
  }

  private boolean write(FencedScene scene, String entry) throws SQLException {
    try (Connection connection = scene.dataSource().getConnection();
        PreparedStatement statement = connection.prepareStatement(INSERT)) {
      assertThat(statement.getConnection()).isSameAs(connection);
      statement.setString(1, scene.ledger().scope());
      statement.setString(2, entry);
      statement.setLong(3, 5);
      return statement.executeUpdate() == 1;
    }
  }

  /** Whether nobody else may change the fence's row: a statement of another session is refused. */
  final boolean isLocked(FencedScene scene) {
    String election = scene.space().election().value().replace("'", "''");
    try (Connection other = database().dataSource().getConnection();
        Statement statement = other.createStatement()) {
      statement.execute(shortWait());
      return statement.executeUpdate(
              "UPDATE incumbent_fence SET token = token WHERE scope = '" + election + "'")
          < 1;
    } catch (SQLException e) {
      return SqlStates.isRetryable(e);
    }
  }

  /**
   * Writes after a nested transaction was rolled back. Spring makes its savepoint before the first
   * statement: the lock must be older than it.
   */
  final boolean writeAfterNested(FencedScene scene, Runnable beforeCommit) throws Exception {
    TransactionTemplate nested = transactions(scene);
    nested.setPropagationBehavior(TransactionDefinition.PROPAGATION_NESTED);
    return scene.lead(
        5,
        () ->
            transactions(scene)
                .execute(_ -> {
                  nested.executeWithoutResult(inner -> {
                    insert(scene, "dropped", 5);
                    inner.setRollbackOnly();
                  });
                  beforeCommit.run();
                  return insert(scene, "kept", 5);
                }));
  }

  /** So that a wait for a lock fails soon. */
  abstract String shortWait();

  static TransactionTemplate transactions(FencedScene scene) {
    return new TransactionTemplate(new JdbcTransactionManager(scene.dataSource()));
  }

  static boolean inTransaction(FencedScene scene, String entry, long token) {
    return Boolean.TRUE.equals(transactions(scene).execute(_ -> insert(scene, entry, token)));
  }

  static boolean insert(FencedScene scene, String entry, long token) {
    return new JdbcTemplate(scene.dataSource()).update(INSERT, scene.ledger().scope(), entry, token)
        == 1;
  }

  static int count(FencedScene scene) {
    Integer found =
        new JdbcTemplate(scene.dataSource())
            .queryForObject(
                "SELECT COUNT(*) FROM ledger WHERE scope = ?",
                Integer.class,
                scene.ledger().scope());
    return found == null ? -1 : found;
  }
}
