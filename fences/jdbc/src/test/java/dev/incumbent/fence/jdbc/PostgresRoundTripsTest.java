package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.DeadlockRival.execute;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.fence.jdbc.internal.connections.LeaderConnections;
import dev.incumbent.testing.CountingSockets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("ci")
@Tag("postgresql")
final class PostgresRoundTripsTest {

  @ParameterizedTest
  @ValueSource(strings = {"SELECT 1", "SET LOCAL lock_timeout = 0"})
  void addsOneToATransactionAndTwoBehindAnUnknownWrapper(String first) throws Exception {
    Database database = PostgresDatabase.require();
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(
          database.address().url()
              + "?user=postgres&password=postgres&socketFactory="
              + CountingSockets.class.getName());
      pool.setMaximumPoolSize(1);
      FencedScene scene = FencedScene.created(database, pool);
      scene.claim(5);
      Callable<Integer> fenced = () -> count(scene.dataSource(), scene, first);
      // The first one also identifies the server.
      scene.lead(5, fenced);

      assertThat(count(pool, scene, first)).isEqualTo(11);
      assertThat(fenced.call()).isEqualTo(11);
      assertThat(scene.lead(5, fenced)).isEqualTo(12);

      Callable<Integer> asJob =
          () -> {
            var leadership = CurrentLeadership.find().orElseThrow();
            CompletableFuture.runAsync(
                    () -> LeaderConnections.track(leadership), it -> new Thread(it).start())
                .join();
            return fenced.call();
          };
      assertThat(scene.lead(5, asJob)).isEqualTo(12);

      FencedScene wrapped = FencedScene.created(database, DataSourceAround.unknown(pool));
      wrapped.claim(5);
      Callable<Integer> behindWrapper = () -> count(wrapped.dataSource(), wrapped, first);
      wrapped.lead(5, behindWrapper);
      assertThat(wrapped.lead(5, behindWrapper)).isEqualTo(13);
    }
  }

  private static int count(DataSource source, FencedScene scene, String first) throws SQLException {
    try (Connection connection = source.getConnection()) {
      CountingSockets.OWN_REQUESTS.get().set(0);
      connection.setAutoCommit(false);
      execute(connection, first);
      for (int i = 1; i < 10; i++) {
        scene.ledger().write(connection, UUID.randomUUID().toString(), 5);
      }
      connection.commit();
      connection.setAutoCommit(true);
    }
    return CountingSockets.OWN_REQUESTS.get().get();
  }
}
