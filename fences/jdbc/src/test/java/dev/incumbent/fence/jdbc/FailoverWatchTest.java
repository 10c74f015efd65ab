package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.fence.jdbc.internal.connections.FailoverWatch;
import dev.incumbent.fence.jdbc.internal.connections.WatchedConnection;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PgBouncer;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** L-7 for the calls whose server is hard to tell, or that are hard to abort. */
@Tag("postgresql")
@Execution(ExecutionMode.CONCURRENT)
final class FailoverWatchTest {
  private static final ExecutorService THREADS = Executors.newCachedThreadPool();
  private static PostgresServer first;
  private static PostgresServer second;

  private TcpProxy address;
  private String url;

  @BeforeAll
  static void start() throws Exception {
    first = PostgresServer.begin();
    second = PostgresServer.begin();
    for (PostgresServer server : List.of(first, second)) {
      FencedDataSource source = FencedDataSource.of(new DriverManagerDataSource(server.url()));
      source.create();
      source.fence().claim(Scene.claim(5));
    }
    try (Connection admin = DriverManager.getConnection(first.url())) {
      UnnamedStatements.execute(
          admin,
          "COPY (SELECT WHERE false) TO PROGRAM 'umask 077; openssl req -x509 -newkey rsa:2048"
              + " -nodes -subj /CN=test -keyout server.key -out server.crt'");
      UnnamedStatements.execute(admin, "ALTER SYSTEM SET ssl = on");
    }
    first.restart();
  }

  @BeforeEach
  void openAddress() throws Exception {
    address = new TcpProxy(first.port());
    url = first.url(address.port());
  }

  @AfterEach
  void closeAddress() {
    address.close();
  }

  @AfterAll
  static void stop() throws Exception {
    THREADS.shutdownNow();
    first.stop();
    second.stop();
  }

  @Test
  void freesAScriptThatStartsWithSet() throws Exception {
    FencedDataSource source = claimed(new DriverManagerDataSource(url));
    String script = "SET work_mem = '8MB'; SELECT pg_sleep(200)";
    Future<?> call = lead(() -> FencedDataSource.withoutFence(() -> execute(source, script)));
    Await.until(() -> runs(first, "SELECT pg_sleep(200)"));

    vanishTo(second);

    assertFails(call);
  }

  @Test
  void freesAWriteThatIsBlockedInTls() throws Exception {
    DataSource source = new DriverManagerDataSource(url + "&sslmode=require");
    AtomicInteger port = new AtomicInteger(address.port());
    DataSource moving =
        new DriverManagerDataSource() {
          @Override
          public String getUrl() {
            return first.url(port.get());
          }
        };
    FencedDataSource watched = claimed(FencedDataSource.builder(source).claimsThrough(moving));
    Connection connection = begin(watched);

    // The proxy stops reading, so the socket's buffer fills up.
    address.delayBy(Duration.ofHours(1));
    port.set(second.port());

    assertFails(lead(() -> execute(connection, "SELECT '" + "x".repeat(32 << 20) + "'")));
  }

  @Test
  void freesACallAfterAFailbackToAServerThatAProbeHasConfirmed() throws Exception {
    try (HikariDataSource claims = new HikariDataSource()) {
      claims.setJdbcUrl(first.url());
      FencedDataSource source =
          claimed(FencedDataSource.builder(new DriverManagerDataSource(url)).claimsThrough(claims));
      lead(() -> execute(source, "SELECT pg_sleep(14)")).get();
      address.leadTo(second.port());
      Connection connection = begin(source);

      vanishTo(first);

      assertFails(lead(() -> execute(connection, "SELECT 1")));
    }
  }

  @Test
  void keepsAFencedStatementThatAPoolerHasSentToTheNewPrimary() throws Exception {
    try (PgBouncer pooler = PgBouncer.before(address.port())) {
      FencedDataSource source = behind(pooler);
      try (Connection connection = lead(source::getConnection).get()) {
        execute(connection, "SELECT 1");
        switchPoolerToSecond(pooler);

        assertThat(execute(connection, "SELECT pg_sleep(18)")).isTrue();
      }
    }
  }

  @Test
  void reportsAnUnfencedStatementBehindAPoolerInsteadOfAbortingIt() throws Exception {
    try (PgBouncer pooler = PgBouncer.before(address.port())) {
      FencedDataSource source = behind(pooler);
      Callable<Boolean> work =
          () -> {
            try (Connection connection = source.getConnection()) {
              execute(connection, "SELECT 1");
              switchPoolerToSecond(pooler);
              return execute(connection, "SELECT pg_sleep(36)");
            }
          };
      Future<Boolean> call = lead(() -> FencedDataSource.withoutFence(work));

      Await.until(() -> source.fence().findProblem(Scene.grant(5)).isPresent());
      assertThat(source.fence().findProblem(Scene.grant(5)).orElseThrow()).contains("cannot tell");
      assertThat(source.fence().findProblem(Scene.grant(6))).isEmpty();
      assertThat(call.get()).isTrue();
      assertThat(source.fence().findProblem(Scene.grant(5))).isEmpty();
    }
  }

  @Test
  void reportsNoLongStatementOnTheCurrentPrimary() throws Exception {
    FencedDataSource source = claimed(new DriverManagerDataSource(url));
    Future<Boolean> call = lead(() -> execute(source, "SELECT pg_sleep(35)"));

    Await.until(() -> {
      assertThat(source.fence().findProblem(Scene.grant(5))).isEmpty();
      return call.isDone();
    });
    assertThat(call.get()).isTrue();
  }

  @Test
  void recoversFromAShortageOfThreads() throws Exception {
    AtomicInteger starts = new AtomicInteger();
    // Fails for the first loop, the first probe and the first abort.
    Executor scarce =
        task -> {
          if (List.of(1, 3, 5).contains(starts.incrementAndGet())) {
            throw new OutOfMemoryError("unable to create native thread");
          }
          THREADS.execute(task);
        };
    DataSource source = new DriverManagerDataSource(url);
    JdbcFenceConfig config = JdbcFenceConfig.of(source, "scope", "name").build();
    DialectSource dialects = new DialectSource(config.schema());
    FailoverWatch watch = new FailoverWatch(config, dialects, scarce);
    try (BorrowedConnection borrowed =
        BorrowedConnection.of(
            new WatchedConnection(watch, source.getConnection()), dialects, true)) {
      WatchedConnection other = new WatchedConnection(watch, borrowed.connection());
      other.enter();
      other.exit();
      vanishTo(second);

      assertFails(THREADS.submit(() -> execute(borrowed.connection(), "SELECT 1")));
    }
  }

  private FencedDataSource behind(PgBouncer pooler) throws Exception {
    DataSource pooled = new DriverManagerDataSource(first.url(pooler.port()));
    return claimed(
        FencedDataSource.builder(pooled).claimsThrough(new DriverManagerDataSource(url)));
  }

  /** The pooler replaces its server connection, and its clients notice nothing. */
  private void switchPoolerToSecond(PgBouncer pooler) {
    address.leadTo(second.port());
    address.reset();
    Await.until(() -> {
      try {
        return execute(new DriverManagerDataSource(first.url(pooler.port())), "SELECT 1");
      } catch (SQLException _) {
        return false;
      }
    });
  }

  private void vanishTo(PostgresServer next) {
    address.strandConnections();
    address.leadTo(next.port());
  }

  private static void assertFails(Future<?> call) {
    Await.until("the call has returned", call::isDone);
    assertThatThrownBy(call::get).hasCauseInstanceOf(SQLException.class);
  }

  private static FencedDataSource claimed(DataSource source) throws Exception {
    return claimed(FencedDataSource.builder(source));
  }

  private static FencedDataSource claimed(FencedDataSource.Builder builder) throws Exception {
    FencedDataSource source = builder.build();
    source.fence().claim(Scene.claim(5));
    return source;
  }

  private static Connection begin(FencedDataSource source) throws Exception {
    Connection connection = lead(source::getConnection).get();
    connection.setAutoCommit(false);
    execute(connection, "SELECT 1");
    return connection;
  }

  private static <T> Future<T> lead(Callable<T> work) {
    return THREADS.submit(() -> CurrentLeadership.call(new TestLeadership(Scene.writer(5)), work));
  }

  private static boolean runs(PostgresServer server, String text) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url())) {
      return UnnamedStatements.column(connection, "SELECT query FROM pg_stat_activity").stream()
          .anyMatch(it -> it.contains(text));
    }
  }

  private static boolean execute(DataSource source, String sql) throws SQLException {
    try (Connection connection = source.getConnection()) {
      return execute(connection, sql);
    }
  }

  private static boolean execute(Connection connection, String sql) throws SQLException {
    try (var statement = connection.createStatement()) {
      return statement.execute(sql);
    }
  }
}
