package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.internal.drivers.PgpoolProbe;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Pgpool;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A takeover behind Pgpool-II never makes it detach the server. */
@Tag("pools")
final class PgpoolEvictionTest {
  private static final FencedWriter WRITER = Writes.writer(() -> Duration.ofSeconds(3));
  private static PostgresServer server;

  @TempDir Path directory;

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void stop() throws Exception {
    server.destroy();
  }

  private static DataSource source(String url) {
    PGSimpleDataSource source = new PGSimpleDataSource();
    source.setUrl(url);
    return source;
  }

  @ParameterizedTest
  @CsvSource({"on, 3s, false", "off, 0, false", "on, 3s, true"})
  void s4_replacesAFrozenLeaderAndLeavesOtherClientsConnected(
      String setting, String limit, boolean claimsDirectly) throws Exception {
    try (Pgpool pgpool = Pgpool.start(server, directory, setting);
        Connection other = source(pgpool.url()).getConnection()) {
      Supplier<JdbcFence> fences =
          () -> {
            DataSource writes = source(pgpool.url());
            return JdbcFence.of(
                JdbcFenceConfig.of(writes, setting + claimsDirectly, "ledger")
                    .claimsThrough(claimsDirectly ? source(server.url()) : writes)
                    .build());
          };
      JdbcFence claimed = fences.get();
      claimed.create();
      claimed.createScope(Scene.SPACE);
      claimed.claim(Scene.claim(5));
      // This instance has not claimed, so it first meets Pgpool-II on a writer's connection.
      JdbcFence frozen = fences.get();
      JdbcFence successor = fences.get();
      if (claimsDirectly) {
        frozen.claim(Scene.claim(5));
      }
      CompletableFuture<String> shown = new CompletableFuture<>();
      CompletableFuture<Void> woken = new CompletableFuture<>();
      var write =
          CompletableFuture.runAsync(() -> {
            try {
              frozen.transaction(
                  WRITER,
                  it -> {
                    String query = "SHOW idle_in_transaction_session_timeout";
                    shown.complete(UnnamedStatements.column(it, query).getFirst());
                    return woken.join();
                  });
            } catch (SQLException e) {
              throw new IllegalStateException(e);
            }
          });
      try {
        assertThat(Await.answer(shown)).isEqualTo(limit);
        successor.claim(Scene.claim(6));
      } finally {
        woken.complete(null);
      }

      assertThat(write).failsWithin(Duration.ofSeconds(60));
      assertThat(UnnamedStatements.isTrue(other, "SELECT true")).isTrue();
      assertThat(successor.findEvictionProblem().isPresent()).isEqualTo(setting.equals("on"));
    }
  }

  @Test
  void asksOnlyOutsideATransactionAndNotOnADirectConnection() throws Exception {
    try (Pgpool pgpool = Pgpool.start(server, directory, "on");
        Connection pooled = source(pgpool.url()).getConnection();
        Connection direct = source(server.url()).getConnection()) {
      pooled.setAutoCommit(false);
      direct.setAutoCommit(false);
      UnnamedStatements.execute(pooled, "SELECT 1");
      UnnamedStatements.execute(direct, "SELECT 1");
      PgpoolProbe probe = new PgpoolProbe();

      assertThat(new PgpoolProbe().findDetaches(direct)).contains(false);
      assertThat(probe.findDetaches(pooled)).isEmpty();
      pooled.commit();
      assertThat(probe.findDetaches(pooled)).contains(true);
    }
  }
}
