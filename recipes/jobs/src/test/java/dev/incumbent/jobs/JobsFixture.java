package dev.incumbent.jobs;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A database and its replicas. A table shifts the database's clock for the jobs. */
abstract class JobsFixture {
  static final JobDefinition DAILY =
      JobDefinition.of("daily", "0 0 0 * * *", ZoneOffset.UTC).backoff(Duration.ofMillis(1));

  final TestCoordinator coordinator = TestCoordinator.start();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>(List.of(coordinator));
  String url = "";
  SqlDialect dialect = SqlDialect.H2;

  /** The URL of a new, empty database. */
  abstract String newDatabase() throws Exception;

  @BeforeEach
  void createTables() throws Exception {
    url = newDatabase();
    try (Connection connection = DriverManager.getConnection(url)) {
      dialect = SqlDialect.of(connection);
    }
    execute("CREATE TABLE effect (what VARCHAR(200))");
    execute("CREATE TABLE test_clock (shift BIGINT)");
    execute("INSERT INTO test_clock VALUES (0)");
    setClock(day(0));
  }

  @AfterEach
  void closeAll() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
  }

  <T extends AutoCloseable> T closeLater(T resource) {
    opened.push(resource);
    return resource;
  }

  static Instant day(int day) {
    return Instant.parse("2030-01-01T00:00:00Z").plus(Duration.ofDays(day));
  }

  /** Sets it to a minute later, which also proves that the dialect's clock is the real one. */
  void setClock(Instant time) throws SQLException {
    long shift = Duration.between(Instant.now(), time.plusSeconds(60)).toMillis();
    execute("UPDATE test_clock SET shift = " + shift);
  }

  void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  List<String> column(String query) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getString(1));
      }
      return values;
    }
  }

  List<String> effects() throws SQLException {
    return column("SELECT what FROM effect ORDER BY what");
  }

  static void write(Connection connection, Object what) throws SQLException {
    try (PreparedStatement insert = connection.prepareStatement("INSERT INTO effect VALUES (?)")) {
      insert.setString(1, what.toString());
      insert.executeUpdate();
    }
  }

  static void write(DataSource database, Object what) throws SQLException {
    try (Connection connection = database.getConnection()) {
      write(connection, what);
    }
  }

  HikariDataSource pool(String jdbcUrl) {
    HikariDataSource pool = closeLater(new HikariDataSource());
    pool.setJdbcUrl(jdbcUrl);
    pool.setMinimumIdle(0);
    return pool;
  }

  FencedDataSource database() {
    return FencedDataSource.of(pool(url));
  }

  Jobs replica(String name) {
    return replica(name, database(), it -> it);
  }

  Jobs replica(String name, FencedDataSource database, UnaryOperator<Jobs.Builder> options) {
    ClientConfig client = ClientConfig.of(name).withTtl(Duration.ofSeconds(20));
    return replica(name, Incumbent.connect(coordinator.uri(), client), database, options);
  }

  Jobs replica(
      String name,
      Incumbent incumbent,
      FencedDataSource database,
      UnaryOperator<Jobs.Builder> options) {
    Jobs.Builder builder =
        Jobs.builder(closeLater(incumbent), database)
            .candidate(name)
            .pollInterval(Duration.ofMillis(100))
            .clock("(" + JobTable.clockOf(dialect) + " + (SELECT shift FROM test_clock))");
    return closeLater(options.apply(builder).build());
  }

  static RunRecord awaitRun(Jobs jobs, String job, Instant instant, RunState state) {
    List<RunRecord> found = new ArrayList<>();
    Await.until(
        () -> instant + " is " + state + " in " + jobs.history(job, 10),
        () ->
            found.addAll(
                jobs.history(job, 10).stream()
                    .filter(it -> it.scheduledFor().equals(instant) && it.state() == state)
                    .toList()));
    return found.getFirst();
  }

  /** As code does that is blocked in a socket, or in a paused process. */
  static void awaitIgnoringInterrupts(CountDownLatch latch) {
    while (latch.getCount() > 0) {
      try {
        latch.await();
      } catch (InterruptedException _) {
        // That is the point.
      }
    }
  }

  Leadership leadShard(FencedDataSource database) throws SQLException {
    database.create();
    LeadOptions options = LeadOptions.defaults().fencedBy(database.fence());
    coordinator.connect().lead("shard", options, leadership -> leadership.stopSignal().await());
    return coordinator.awaitLeadership("shard");
  }
}
