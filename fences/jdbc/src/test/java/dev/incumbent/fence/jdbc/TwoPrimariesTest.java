package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** L-7 when the address moves between two servers that both stay writable. */
@Tag("postgresql")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TwoPrimariesTest {
  /** Outlasts two probes. */
  private static final String SLEEP = "pg_sleep(18)";

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private PostgresServer first;
  private PostgresServer second;
  private TcpProxy address;
  private String url;

  @BeforeAll
  void start() throws Exception {
    first = PostgresServer.begin();
    second = PostgresServer.begin();
    for (PostgresServer server : List.of(first, second)) {
      FencedDataSource source = FencedDataSource.of(new DriverManagerDataSource(server.url()));
      source.create();
      source.fence().claim(Scene.claim(5));
    }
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
  void stop() throws Exception {
    threads.shutdownNow();
    first.stop();
    second.stop();
  }

  @Test
  void keepsAStatementOnTheNewPrimaryIfAPoolStillLeadsToTheOldOne() throws Exception {
    try (HikariDataSource hikari = pool();
        SingleConnectionDataSource other = new SingleConnectionDataSource(url, true)) {
      List<FencedDataSource> sources = List.of(claimedThrough(hikari), claimedThrough(other));
      address.leadTo(second.port());

      List<Future<?>> statements = new ArrayList<>();
      sources.forEach(it -> statements.add(threads.submit(() -> lead(it, "SELECT " + SLEEP))));
      for (Future<?> statement : statements) {
        statement.get();
      }
    }
  }

  @Test
  void keepsASlowCommitOnAConnectionOfUnknownIdentity() throws Exception {
    FencedDataSource source = claimedThrough(new DriverManagerDataSource(url));
    address.leadTo(second.port());
    try (Connection connection = source.getConnection()) {
      connection.setAutoCommit(false);
      // The commit runs this query.
      execute(connection, "DECLARE slow CURSOR WITH HOLD FOR SELECT " + SLEEP);
      FencedDataSource.withoutFence(() -> {
        connection.commit();
        return true;
      });
    }
  }

  @Test
  void freesAStatementIfTheAddressReturnsToAnEarlierPrimary() throws Exception {
    try (HikariDataSource hikari = pool()) {
      List<FencedDataSource> sources =
          List.of(claimedThrough(hikari), claimedThrough(new DriverManagerDataSource(url)));
      address.leadTo(second.port());
      List<Connection> connections = new ArrayList<>();
      for (FencedDataSource source : sources) {
        Connection connection =
            CurrentLeadership.call(new TestLeadership(Scene.writer(5)), source::getConnection);
        execute(connection, "SELECT 1");
        connections.add(connection);
      }
      address.strandConnections();
      address.leadTo(first.port());

      for (Future<?> call :
          connections.stream().map(it -> threads.submit(() -> execute(it, "SELECT 1"))).toList()) {
        Await.until("the statement has returned", call::isDone);
        assertThatThrownBy(call::get).hasCauseInstanceOf(SQLException.class);
      }
    }
  }

  private HikariDataSource pool() {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(1);
    return pool;
  }

  private FencedDataSource claimedThrough(DataSource claims) throws Exception {
    FencedDataSource source =
        FencedDataSource.builder(new DriverManagerDataSource(url)).claimsThrough(claims).build();
    source.fence().claim(Scene.claim(5));
    return source;
  }

  private static boolean lead(FencedDataSource source, String sql) throws Exception {
    return CurrentLeadership.call(
        new TestLeadership(Scene.writer(5)),
        () -> {
          try (Connection connection = source.getConnection()) {
            return execute(connection, sql);
          }
        });
  }

  private static boolean execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql);
    }
  }
}
