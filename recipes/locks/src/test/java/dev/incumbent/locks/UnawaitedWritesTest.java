package dev.incumbent.locks;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two replicas contend for one key, and each holder starts a write that it does not await. */
class UnawaitedWritesTest {
  private static final int CALLS_PER_REPLICA = 250;

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<CompletableFuture<Void>> receipts = new CopyOnWriteArrayList<>();

  @Test
  @Tag("postgresql")
  void s3_storesEveryWriteOnPostgres() throws Exception {
    PostgresServer server = PostgresServer.begin();
    try {
      storesEveryWrite(server.url());
    } finally {
      server.destroy();
    }
  }

  @Test
  @Tag("mysql")
  void s3_storesEveryWriteOnMysql() throws Exception {
    MysqlServer server = MysqlServer.realMysql();
    try {
      storesEveryWrite(server.url());
    } finally {
      server.stop();
    }
  }

  private void storesEveryWrite(String url) throws Exception {
    try (HikariDataSource one = pool(url);
        HikariDataSource other = pool(url);
        Connection connection = one.getConnection();
        Statement statement = connection.createStatement()) {
      FencedDataSource.of(one).create();
      statement.execute("CREATE TABLE receipt (id INT)");
      Future<Boolean> rival = threads.submit(() -> replica("b", other));
      assertThat(replica("a", one) && rival.get()).isTrue();
      Await.answer(CompletableFuture.allOf(receipts.toArray(CompletableFuture[]::new)));

      try (ResultSet rows = statement.executeQuery("SELECT COUNT(*) FROM receipt")) {
        assertThat(rows.next()).isTrue();
        assertThat(rows.getInt(1)).isEqualTo(2 * CALLS_PER_REPLICA);
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private boolean replica(String name, HikariDataSource pool) throws Exception {
    FencedDataSource database = FencedDataSource.of(pool);
    try (Incumbent incumbent =
        Incumbent.connect(pool, ClientConfig.of(name).withTtl(Duration.ofMinutes(1)))) {
      Locks orders =
          Locks.builder(incumbent, "orders").candidate(name).fencedBy(database.fence()).build();
      for (int i = 0; i < CALLS_PER_REPLICA; i++) {
        int call = i;
        orders.call(
            1,
            Duration.ofMinutes(1),
            _ -> {
              receipts.add(
                  CompletableFuture.runAsync(
                      () -> write(database, call % 2 == 0),
                      task -> threads.execute(Lineage.carry(task))));
              // The lock ends before, during or after the task's commit.
              LockSupport.parkNanos(call % 25 * 100_000L);
              return call;
            });
      }
      return incumbent.coordinator().problems().isEmpty();
    }
  }

  private static void write(FencedDataSource database, boolean isAutocommit) {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(isAutocommit);
      statement.execute("INSERT INTO receipt VALUES (1)");
      if (!isAutocommit) {
        connection.commit();
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private static HikariDataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    return pool;
  }
}
