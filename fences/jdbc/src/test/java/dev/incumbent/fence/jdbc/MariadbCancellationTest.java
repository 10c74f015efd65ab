package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.internal.connections.LeaderConnections;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The driver cancels with {@code KILL} at the address, where the id may be another session's. */
@Tag("mariadb")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class MariadbCancellationTest {
  private static final String SLEEP = "SELECT SLEEP(600)";

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private MysqlServer first;
  private MysqlServer second;
  private TcpProxy address;
  private FencedDataSource source;

  @BeforeAll
  void start() throws Exception {
    first = MysqlServer.mariadb();
    second = MysqlServer.mariadb();
  }

  @BeforeEach
  void claim() throws Exception {
    address = new TcpProxy(first.port());
    source = FencedDataSource.of(new DriverManagerDataSource(first.url(address.port())));
    source.create();
    source.fence().claim(Scene.claim(5));
  }

  @AfterEach
  void closeAddress() {
    address.close();
  }

  @AfterAll
  void stop() {
    threads.shutdownNow();
    first.stop();
    second.stop();
  }

  @Test
  void cancelsWorkOnlyOnItsOwnServer() throws Exception {
    Leadership leadership = new TestLeadership(Scene.writer(5));
    LeaderConnections connections = LeaderConnections.track(leadership);
    Future<?> healthy = sleep(leadership);
    connections.cancelStatements();
    Await.until("the server has cancelled it", () -> healthy.isDone() && !runs(SLEEP));

    Future<?> stranded = sleep(leadership);
    failOver();
    connections.abort();

    Await.until("the work has returned", stranded::isDone);
    assertThat(killsOnTheNewPrimary()).containsExactly("0");
    // The server would keep the fence row locked.
    first.stop();
    first.start();
  }

  @Test
  void cancelsAStatementOfMysqlsDriverToo() throws Exception {
    String url =
        first.url().replace("jdbc:mariadb:", "jdbc:mysql:").replace("=disable", "=DISABLED");
    source = FencedDataSource.of(new DriverManagerDataSource(url));
    source.fence().claim(Scene.claim(5));
    Leadership leadership = new TestLeadership(Scene.writer(5));
    LeaderConnections connections = LeaderConnections.track(leadership);
    Future<?> work = sleep(leadership);

    connections.cancelStatements();

    Await.until("the server has cancelled it", () -> work.isDone() && !runs(SLEEP));
  }

  @Test
  void givesUpAClaimWithoutAKillOnTheNewPrimary() throws Exception {
    try (Connection blocker = DriverManager.getConnection(first.url())) {
      UnnamedStatements.execute(blocker, "LOCK TABLES incumbent_fence READ");
      long endNanos = System.nanoTime() + Duration.ofSeconds(5).toNanos();
      Claim claim =
          new Claim(
              Scene.SPACE,
              new FencingToken(6),
              Scene.grant(6),
              () -> Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
      Callable<Boolean> claiming =
          () -> {
            source.fence().claim(claim);
            return true;
          };
      Future<?> outcome = threads.submit(claiming);
      Await.until("the claim waits", () -> runs("%UPDATE incumbent_fence%"));
      failOver();

      assertThatThrownBy(outcome::get).hasCauseInstanceOf(IncumbentException.class);
      assertThat(killsOnTheNewPrimary()).containsExactly("0");
    } finally {
      try (Connection connection = DriverManager.getConnection(first.url())) {
        UnnamedStatements.execute(connection, "DROP TABLE incumbent_fence");
      }
    }
  }

  private Future<?> sleep(Leadership leadership) {
    Callable<List<String>> work =
        () -> {
          try (Connection connection = source.getConnection()) {
            return UnnamedStatements.column(connection, SLEEP);
          }
        };
    Future<?> future = threads.submit(() -> CurrentLeadership.call(leadership, work));
    Await.until("the statement runs", () -> runs(SLEEP));
    return future;
  }

  private void failOver() {
    address.strandConnections();
    address.leadTo(second.port());
  }

  private boolean runs(String pattern) throws SQLException {
    String sessions = "SELECT id FROM information_schema.processlist WHERE id <> CONNECTION_ID()";
    return !query(first, sessions + " AND info LIKE '" + pattern + "'").isEmpty();
  }

  private List<String> killsOnTheNewPrimary() throws SQLException {
    return query(
        second,
        "SELECT variable_value FROM information_schema.global_status"
            + " WHERE variable_name = 'COM_KILL'");
  }

  private static List<String> query(MysqlServer server, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url())) {
      return UnnamedStatements.column(connection, sql);
    }
  }
}
