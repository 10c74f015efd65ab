package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallConfig;
import com.alibaba.druid.wall.WallFilter;
import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.io.InputStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader's streamed queries in autocommit mode, on MySQL and MariaDB. */
abstract class StreamedQueryContract {
  private static final String THREE = "SELECT 1 AS n UNION ALL SELECT 2 UNION ALL SELECT 3";
  private static final String FAILS_LAST =
      "SELECT IF(n < 3, n, (SELECT n UNION ALL SELECT n)) FROM (" + THREE + ") t";

  private final HikariDataSource pool = database().pool();
  private FencedScene scene;

  abstract MysqlDatabase database();

  private boolean isMysqlDriver() {
    return database().address().url().startsWith("jdbc:mysql:");
  }

  @BeforeEach
  final void claim() throws SQLException {
    pool.setMaximumPoolSize(1);
    use(pool);
  }

  @AfterEach
  final void closePool() {
    pool.close();
  }

  private void use(DataSource source) throws SQLException {
    scene = FencedScene.created(database(), source);
    scene.claim(5);
  }

  final Connection borrow() throws Exception {
    return scene.lead(5, scene.dataSource()::getConnection);
  }

  final Statement streaming(Connection connection) throws SQLException {
    Statement statement = connection.createStatement();
    statement.setFetchSize(isMysqlDriver() ? Integer.MIN_VALUE : 1);
    return statement;
  }

  /** Asks the session itself, which bypasses the fence. */
  private static boolean isInTransaction(Connection driver) throws SQLException {
    UnnamedStatements.execute(driver, "SAVEPOINT probe");
    try {
      UnnamedStatements.execute(driver, "RELEASE SAVEPOINT probe");
      return true;
    } catch (SQLException _) {
      return false;
    }
  }

  private Connection driver() throws SQLException {
    try (Connection connection = pool.getConnection()) {
      return connection.unwrap(Connection.class);
    }
  }

  /** The last row fails, so only a query that streams returns the first. */
  private void assertStreams(Statement statement, String template) throws SQLException {
    try (ResultSet rows = statement.executeQuery(template.formatted(FAILS_LAST))) {
      assertThat(rows.next()).isTrue();
      assertThat(rows.getInt(1)).isOne();
      assertThatThrownBy(() -> count(rows)).hasMessageContaining("more than 1 row");
    }
  }

  private static int count(ResultSet rows) throws SQLException {
    int count = 0;
    while (rows.next()) {
      count++;
    }
    return count;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  final void streamsAQueryAndWritesAfterwards(boolean isPooled) throws Exception {
    use(isPooled ? pool : database().dataSource());
    try (Connection connection = borrow();
        Statement statement = streaming(connection)) {
      for (String form : List.of("%s", "/* export */ %s;", "%s WHERE ';' <> ''")) {
        assertStreams(statement, form);
      }
      assertThat(connection.getAutoCommit()).isTrue();
      scene.ledger().write(connection, "after", 5);
      assertThat(scene.entries()).containsExactly("after");
    }
  }

  @Test
  final void streamsThroughDruidsWallFilter() throws Exception {
    try (DruidDataSource druid = new DruidDataSource()) {
      WallFilter wall = new WallFilter();
      wall.setConfig(new WallConfig());
      wall.getConfig().setNoneBaseStatementAllow(true);
      wall.getConfig().setSelectUnionCheck(false);
      druid.setProxyFilters(List.of(wall));
      druid.setUrl(database().address().url());
      druid.setUsername(database().address().user());
      druid.setPassword(database().address().password());
      druid.setConnectionInitSqls(List.of("SET completion_type = 'CHAIN'"));
      use(druid);
      try (Connection connection = borrow();
          Statement statement = streaming(connection)) {
        assertStreams(statement, "%s");
        scene.ledger().write(connection, "after", 5);
      }
    }
    assertThat(scene.entries()).containsExactly("after");
  }

  @Test
  final void s3_checksTheQueryButDelaysNoClaim() throws Exception {
    Connection driver = driver();
    try (Connection connection = borrow();
        Statement statement = streaming(connection)) {
      ResultSet rows = statement.executeQuery(THREE);
      scene.claim(6);
      assertThat(count(rows)).isEqualTo(3);
      assertThatThrownBy(() -> statement.executeQuery(THREE))
          .isInstanceOf(StaleTokenException.class);
      assertThat(isInTransaction(driver)).isFalse();
      assertThatThrownBy(
              () -> scene.lead(6, () -> Duration.ZERO, () -> statement.executeQuery(THREE)))
          .isInstanceOf(LeadershipLostException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"last row", "result", "statement", "more results", "connection"})
  final void endsTheTransactionWithTheResult(String end) throws Exception {
    Connection driver = driver();
    UnnamedStatements.execute(driver, "SET completion_type = 'CHAIN'");
    try (Connection connection = borrow()) {
      Statement statement = streaming(connection);
      assertThat(statement.execute(THREE)).isTrue();
      ResultSet rows = statement.getResultSet();
      assertThat(rows.next()).isTrue();
      switch (end) {
        case "last row" -> assertThat(count(rows)).isEqualTo(2);
        case "result" -> rows.close();
        case "statement" -> statement.close();
        case "more results" -> assertThat(statement.getMoreResults()).isFalse();
        default -> close(connection);
      }
      assertThat(isInTransaction(driver)).isFalse();
    }
  }

  private static void close(Connection connection) throws SQLException {
    connection.close();
  }

  /** As after {@code cancel()} or a timeout, the error is among the unread rows. */
  @ParameterizedTest
  @ValueSource(strings = {"close", "execute"})
  final void keepsTheConnectionIfAnAbandonedResultFails(String next) throws Exception {
    Connection driver = driver();
    try (Connection connection = borrow()) {
      Statement statement = streaming(connection);
      assertThat(statement.executeQuery(FAILS_LAST).next()).isTrue();
      if (next.equals("execute")) {
        assertThat(count(statement.executeQuery(THREE))).isEqualTo(3);
      }
      statement.close();
      assertThat(isInTransaction(driver)).isFalse();
      scene.ledger().write(connection, "after", 5);
    }
    assertThat(scene.entries()).containsExactly("after");
  }

  @Test
  final void runsAnotherStatementOutsideTheTransactionOrRejectsItAsTheDriverDoes()
      throws Exception {
    try (Connection connection = borrow();
        Statement statement = streaming(connection)) {
      ResultSet earlier = statement.executeQuery(THREE);
      ResultSet rows = statement.executeQuery(THREE);
      earlier.close();
      assertThat(rows.next()).isTrue();
      if (isMysqlDriver()) {
        assertThatThrownBy(() -> scene.ledger().write(connection, "during", 5))
            .hasMessageContaining("Streaming result set");
      } else {
        scene.ledger().write(connection, "during", 5);
      }
      assertThat(scene.entries()).hasSize(isMysqlDriver() ? 0 : 1);
      assertThat(count(rows)).isEqualTo(2);
      scene.ledger().write(connection, "after", 5);
      assertThat(scene.entries()).contains("after");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void s3_aQueryThatWritesRunsOnceInAFencedTransaction(boolean usesCursor) throws Exception {
    use(database().with("socketTimeout=20000&useCursorFetch=" + usesCursor).dataSource());
    String function = "f" + UUID.randomUUID().toString().replace("-", "");
    database()
        .run(
            "CREATE FUNCTION %s(n INT) RETURNS INT BEGIN IF n = 3 THEN INSERT INTO ledger VALUES ('%s', UUID(), 5); END IF; RETURN n; END"
                .formatted(function, scene.ledger().scope()));
    String query = "SELECT " + function + "(n) FROM (" + THREE + ") t";
    try (Connection connection = borrow();
        PreparedStatement statement = connection.prepareStatement(query)) {
      statement.setFetchSize(isMysqlDriver() && !usesCursor ? Integer.MIN_VALUE : 1);
      assertThat(count(statement.executeQuery())).isEqualTo(3);
      assertThat(scene.entries()).hasSize(1);
      scene.claim(6);
      assertThatThrownBy(statement::executeQuery).isInstanceOf(StaleTokenException.class);
    }
    assertThat(scene.entries()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"serializable", "serializable once", "locking", "locking for update"})
  final void aQueryThatTakesLocksHasCommittedWhenItReturns(String kind) throws Exception {
    Connection driver = driver();
    String query = "SELECT entry FROM ledger WHERE scope = '" + scene.ledger().scope() + "'";
    try (Connection connection = borrow();
        Statement statement = streaming(connection)) {
      scene.ledger().write(connection, "locked", 5);
      switch (kind) {
        case "serializable" ->
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
        case "serializable once" ->
            statement.execute("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE");
        case "locking" -> query += " LOCK IN SHARE MODE";
        default -> query += " FOR UPDATE";
      }
      ResultSet rows = statement.executeQuery(query);
      assertThat(isInTransaction(driver)).isFalse();
      assertThat(count(rows)).isOne();
    }
  }

  @Test
  final void keepsTheQuerysWarnings() throws Exception {
    try (Connection connection = borrow();
        Statement statement = streaming(connection)) {
      assertThat(count(statement.executeQuery("SELECT CAST('x' AS SIGNED)"))).isOne();
      assertThat((Throwable) statement.getWarnings()).hasMessageContaining("Truncated");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  final void aPositiveFetchSizeStreamsOnlyIfTheDriverWould(boolean usesCursor) throws Exception {
    try (Connection driver =
            database().with("useCursorFetch=" + usesCursor).dataSource().getConnection();
        HikariDataSource own = database().pool()) {
      own.setDataSource(
          new DataSourceAround(database().dataSource()) {
            @Override
            Connection changed(Connection unused) throws SQLException {
              unused.close();
              return driver;
            }
          });
      own.setMaximumPoolSize(1);
      use(own);
      try (Connection connection = borrow();
          PreparedStatement statement = connection.prepareStatement(THREE)) {
        statement.setFetchSize(1);
        ResultSet rows = statement.executeQuery();
        assertThat(rows.next()).isTrue();
        assertThat(isInTransaction(driver)).isEqualTo(usesCursor || !isMysqlDriver());
        scene.ledger().write(connection, "during", 5);
        assertThat(scene.entries()).containsExactly("during");
        assertThat(count(rows)).isEqualTo(2);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  final void discardsTheConnectionAfterAnErrorInTheFencesCommit(boolean usesJdbcFence)
      throws Exception {
    Connection driver = driver();
    ConnectionAround.Prelude fails =
        _ -> {
          throw new OutOfMemoryError("Java heap space");
        };
    DataSource failing =
        new DataSourceAround(pool) {
          @Override
          Connection changed(Connection connection) {
            return ConnectionAround.beforeCommit(connection, fails);
          }
        };
    use(failing);
    JdbcFence fence = JdbcFence.of(failing, Scene.claimed(database(), 5).scope(), "ledger");
    assertThatThrownBy(
            () -> {
              if (usesJdbcFence) {
                fence.transaction(Scene.writer(5), _ -> true);
              } else {
                try (Connection connection = borrow()) {
                  scene.ledger().write(connection, "lost", 5);
                }
              }
            })
        .isInstanceOf(OutOfMemoryError.class);
    assertThat(driver.isClosed()).isTrue();
    assertThat(scene.entries()).isEmpty();
  }

  /** The parameter throws inside the driver, as an allocation does when the heap is full. */
  private static boolean failInTheDriver(Connection connection) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement("SELECT LENGTH(?)")) {
      statement.setBinaryStream(
          1,
          new InputStream() {
            @Override
            public int read() {
              throw new OutOfMemoryError("Java heap space");
            }

            @Override
            public int read(byte[] buffer, int offset, int length) {
              return read();
            }
          });
      return statement.execute();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"autocommit", "transaction", "JdbcFence"})
  final void discardsTheConnectionAfterAnErrorInTheDriver(String kind) throws Exception {
    Connection driver = driver();
    if (kind.equals("JdbcFence")) {
      JdbcFence fence = JdbcFence.of(pool, Scene.claimed(database(), 5).scope(), "ledger");
      assertThatThrownBy(() -> fence.transaction(Scene.writer(5), it -> failInTheDriver(it)))
          .isInstanceOf(OutOfMemoryError.class);
    } else {
      try (Connection connection = borrow()) {
        connection.setAutoCommit(kind.equals("autocommit"));
        assertThatThrownBy(() -> failInTheDriver(connection)).isInstanceOf(OutOfMemoryError.class);
        assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);
      }
    }
    assertThat(driver.isClosed()).isTrue();
    try (Connection connection = borrow()) {
      scene.ledger().write(connection, "after", 5);
    }
    assertThat(scene.entries()).containsExactly("after");
  }
}
