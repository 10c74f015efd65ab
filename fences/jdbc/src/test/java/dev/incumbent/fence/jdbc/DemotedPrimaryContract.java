package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** L-7 when a proxy keeps the sessions of a primary that has become read-only. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class DemotedPrimaryContract {
  private static final String WRITE = "INSERT INTO entry VALUES (1)";

  private StoreServer first;
  private StoreServer second;
  private TcpProxy address;

  abstract StoreServer startServer() throws Exception;

  abstract void setReadOnly(Connection admin, boolean value) throws SQLException;

  /** The URL of a user to whom the setting applies, who is created if necessary. */
  String applicationUrl(StoreServer server, int port) throws SQLException {
    return server.url(port);
  }

  @BeforeAll
  void start() throws Exception {
    first = startServer();
    second = startServer();
    for (StoreServer server : List.of(first, second)) {
      DataSource direct = new DriverManagerDataSource(applicationUrl(server, server.port()));
      FencedDataSource source = FencedDataSource.of(direct);
      source.create();
      source.fence().claim(Scene.claim(5));
      try (Connection connection = direct.getConnection()) {
        UnnamedStatements.execute(connection, "CREATE TABLE entry (id INT)");
      }
    }
  }

  @BeforeEach
  void openAddress() throws Exception {
    address = new TcpProxy(first.port());
  }

  @AfterEach
  void closeAddress() throws Exception {
    address.close();
    demoteFirst(false);
  }

  @AfterAll
  void stop() throws Exception {
    first.stop();
    second.stop();
  }

  @Test
  void renewsHikariWhenTheAddressLeadsToAWritableServer() throws Exception {
    try (HikariDataSource pool = hikari()) {
      FencedDataSource source = claimed(pool);
      demoteFirst(true);
      Await.until("writes fail", () -> !writes(source));
      address.leadTo(second.port());

      // Without a further error, as during a job's backoff.
      Await.until("the pool is renewed", () -> portOf(pool) == second.port());
      assertThat(writes(source)).isTrue();
    }
  }

  @Test
  void drainsAnUnknownPool() throws Exception {
    try (DruidDataSource pool = new DruidDataSource()) {
      pool.setUrl(applicationUrl(first, address.port()));
      pool.setInitialSize(5);
      pool.setTestWhileIdle(false);
      FencedDataSource source = claimed(pool);
      demoteFirst(true);
      address.leadTo(second.port());

      Await.until(() -> writes(source) && portOf(pool) == second.port());
    }
  }

  @Test
  void keepsThePoolAfterAWriteInAReadOnlyTransaction() throws Exception {
    try (HikariDataSource pool = hikari()) {
      AtomicInteger probes = new AtomicInteger();
      DataSource claims =
          new DataSourceAround(new DriverManagerDataSource(pool.getJdbcUrl())) {
            @Override
            Connection changed(Connection connection) {
              probes.incrementAndGet();
              return connection;
            }
          };
      FencedDataSource source = FencedDataSource.builder(pool).claimsThrough(claims).build();
      source.fence().claim(Scene.claim(5));
      List<Connection> used = new ArrayList<>();
      probes.set(0);
      Callable<Boolean> work =
          () -> {
            try (Connection connection = source.getConnection()) {
              used.add(connection.unwrap(Connection.class));
              connection.setAutoCommit(false);
              UnnamedStatements.execute(connection, "SET TRANSACTION READ ONLY");
              assertThatThrownBy(() -> UnnamedStatements.execute(connection, WRITE))
                  .isInstanceOfSatisfying(
                      SQLException.class, e -> assertThat(e.getSQLState()).isEqualTo("25006"));
              connection.rollback();
            }
            return probes.get() >= 2;
          };

      Await.until("a probe has ended", () -> FencedDataSource.withoutFence(work));
      assertThat(used.getFirst().isClosed()).isFalse();
    }
  }

  private HikariDataSource hikari() throws SQLException {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(applicationUrl(first, address.port()));
    pool.setMaximumPoolSize(2);
    return pool;
  }

  private void demoteFirst(boolean value) throws SQLException {
    try (Connection admin = DriverManager.getConnection(first.url())) {
      setReadOnly(admin, value);
    }
  }

  private int portOf(DataSource pool) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      String query = first.url().contains("postgresql") ? "SHOW port" : "SELECT @@port";
      return Integer.parseInt(UnnamedStatements.column(connection, query).getFirst());
    }
  }

  private static FencedDataSource claimed(DataSource pool) throws Exception {
    FencedDataSource source = FencedDataSource.of(pool);
    source.fence().claim(Scene.claim(5));
    Await.until(() -> writes(source));
    return source;
  }

  private static boolean writes(FencedDataSource source) throws Exception {
    TestLeadership leadership = new TestLeadership(Scene.writer(5));
    try (Connection connection = CurrentLeadership.call(leadership, source::getConnection)) {
      UnnamedStatements.execute(connection, WRITE);
      return true;
    } catch (SQLException _) {
      return false;
    }
  }
}
