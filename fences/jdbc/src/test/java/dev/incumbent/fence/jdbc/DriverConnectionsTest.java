package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each pool has one connection, so the next borrower notices a leak or a dead one. */
@Tag("postgresql")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class DriverConnectionsTest {
  private final List<AutoCloseable> pools = new ArrayList<>();
  private PostgresServer server;

  @BeforeAll
  void start() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable pool : pools) {
      pool.close();
    }
    server.stop();
  }

  @ParameterizedTest
  @ValueSource(strings = {"hikari", "agroal"})
  void replacesADiscardedConnection(String kind) throws Exception {
    DataSource pool = pool(kind);
    Connection connection = pool.getConnection();
    String before = session(connection);

    DriverConnections.discard(connection);

    assertThat(session(pool)).isNotEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"hikari", "agroal"})
  void replacesAConnectionThatTheServerHasEnded(String kind) throws Exception {
    DataSource pool = pool(kind);
    Connection connection = pool.getConnection();
    String end = "SELECT pg_terminate_backend(pg_backend_pid())";
    assertThatThrownBy(() -> UnnamedStatements.column(connection, end))
        .isInstanceOf(SQLException.class);

    DriverConnections.discard(connection);

    assertThat(session(pool)).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"hikari", "agroal"})
  void replacesAnAbortedConnectionWhenItsBorrowerClosesIt(String kind) throws Exception {
    DataSource pool = pool(kind);
    try (Connection connection = pool.getConnection()) {
      assertThat(DriverConnections.abort(connection)).isTrue();
    }

    assertThat(session(pool)).isNotEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"hikari", "agroal"})
  void connectsBeyondAnExhaustedPool(String kind) throws Exception {
    DataSource pool = pool(kind);
    try (Connection only = pool.getConnection();
        Connection direct = ApplicationPool.of(pool).connectDirectly()) {
      assertThat(session(direct)).isNotEqualTo(session(only));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"hikari", "agroal"})
  void limitsTheRateOfRenewals(String kind) throws Exception {
    DataSource source = pool(kind);
    ApplicationPool pool = ApplicationPool.of(source);
    String before = session(source);
    long errorNanos = System.nanoTime();

    assertThat(pool.renew(errorNanos, () -> {})).isTrue();
    long renewedNanos = pool.findRenewal().orElseThrow();
    assertThat(pool.renew(System.nanoTime(), () -> {})).isFalse();
    assertThat(pool.renew(errorNanos, () -> {})).isTrue();

    assertThat(pool.findRenewal()).contains(renewedNanos);
    Await.until(() -> !session(source).equals(before));
  }

  private DataSource pool(String kind) throws SQLException {
    if (kind.equals("hikari")) {
      HikariDataSource hikari = new HikariDataSource();
      hikari.setJdbcUrl(server.url());
      hikari.setMaximumPoolSize(1);
      pools.add(hikari);
      return hikari;
    }
    var config = new AgroalDataSourceConfigurationSupplier();
    config
        .connectionPoolConfiguration()
        .maxSize(1)
        .acquisitionTimeout(Duration.ofSeconds(30))
        .connectionFactoryConfiguration()
        .jdbcUrl(server.url());
    AgroalDataSource agroal = AgroalDataSource.from(config);
    pools.add(agroal);
    return agroal;
  }

  private static String session(DataSource pool) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      return session(connection);
    }
  }

  private static String session(Connection connection) throws SQLException {
    return UnnamedStatements.column(connection, "SELECT pg_backend_pid()").getFirst();
  }
}
