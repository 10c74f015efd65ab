package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.LivenessLocks;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A database that only detects crashes for another store. */
@Tag("postgresql")
final class LentLocksTest {
  private static PostgresServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void end() throws Exception {
    if (server != null) {
      server.destroy();
    }
  }

  private static final class CountingPool extends HikariDataSource {
    private final AtomicInteger requests = new AtomicInteger();

    CountingPool(PostgresServer database) {
      setJdbcUrl(database.url());
      setMaximumPoolSize(2);
    }

    @Override
    public Connection getConnection() throws SQLException {
      requests.incrementAndGet();
      return super.getConnection();
    }
  }

  @Test
  void probesKeepOneConnectionAfterThePoolWasExhausted() throws Exception {
    try (CountingPool pool = new CountingPool(server);
        JdbcLeaseStore store = JdbcLeaseStore.forLocks(JdbcAddress.of(pool, Optional.empty()))) {
      LivenessLocks locks = store.livenessLocks().orElseThrow();
      List<Connection> all = List.of(pool.getConnection(), pool.getConnection());
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(() -> locks.probe(Set.of(1L))).isInstanceOf(UnavailableException.class);
      }
      for (Connection connection : all) {
        connection.close();
      }
      var state = pool.getHikariPoolMXBean();
      Await.until("no thread waits", () -> state.getThreadsAwaitingConnection() == 0);

      assertThat(locks.probe(Set.of(1L)).held()).isEmpty();
      assertThat(state.getActiveConnections()).isEqualTo(1);
    }
  }

  @Test
  void warnsOnceOfAServerThatCannotHoldTheLock() throws Exception {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(DedicatedConnection.class.getName());
    log.setFilter(it -> !it.getLevel().equals(Level.WARNING) || warnings.add(it.getMessage()));
    PostgresServer standby = server.standbyFromBackup();
    try (CountingPool pool = new CountingPool(standby);
        JdbcLeaseStore store = JdbcLeaseStore.forLocks(JdbcAddress.of(pool, Optional.empty()))) {
      store.onChange(_ -> {});
      Await.until("it has tried repeatedly", () -> pool.requests.get() > 4);

      assertThat(warnings).hasSize(1);
      assertThat(warnings.getFirst()).contains("Fast failover is off", "the server is a standby");
    } finally {
      log.setFilter(null);
      standby.destroy();
    }
  }
}
