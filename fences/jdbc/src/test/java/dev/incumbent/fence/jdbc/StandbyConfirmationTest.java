package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.Fence;
import dev.incumbent.kit.fence.FenceKit;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** L-11 on real servers that lack the latest claim: a stalled standby, or a deposed primary. */
final class StandbyConfirmationTest {
  @Test
  @Tag("postgresql")
  void l11_takesNoAnswerFromAPostgresStandby() throws Exception {
    PostgresServer primary = PostgresServer.begin();
    try {
      PostgresServer standby = primary.standby("second");
      try {
        DataSource second = dataSource(standby);
        check(dataSource(primary), second, () -> pauseReplay(second));
      } finally {
        standby.destroy();
      }
    } finally {
      primary.destroy();
    }
  }

  @Test
  @Tag("postgresql")
  void l11_takesNoAnswerFromADeposedPostgresPrimary() throws Exception {
    PostgresPair pair = new PostgresPair();
    try {
      Scene scene = Scene.bare(pair);
      scene.fence().createScope(Scene.SPACE);
      AtomicReference<Fence> current = new AtomicReference<>(scene.fence());
      FenceKit kit =
          kit(
              current::get,
              () -> current.getAndSet(JdbcFence.of(pair.promote(), scene.scope(), "ledger")));
      FutureTask<Boolean> check =
          new FutureTask<>(() -> {
            kit.l11_takesNoAnswerFromAStandby();
            return true;
          });

      new Thread(check).start();

      // Each question would wait for half of the kit's long lease.
      Await.until("the check has ended", () -> pair.cancelWaits() == 0 && check.isDone());
      check.get();
    } finally {
      pair.stop();
    }
  }

  @Test
  @Tag("mariadb")
  void l11_takesNoAnswerFromAMariadbReplica() throws Exception {
    checkReplica(
        ServerProgram.MARIADBD,
        "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = %s, MASTER_USER = '%s', MASTER_PASSWORD = '%s'");
  }

  @Test
  @Tag("mysql")
  void l11_takesNoAnswerFromAMysqlReplica() throws Exception {
    checkReplica(
        ServerProgram.MYSQLD,
        "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %s,"
            + " SOURCE_USER = '%s', SOURCE_PASSWORD = '%s', SOURCE_SSL = 1");
  }

  private static void checkReplica(ServerProgram program, String changeSource) throws Exception {
    MysqlServer primary = start(program, "--server-id=1", "--log-bin=binlog");
    try {
      MysqlServer replica = start(program, "--server-id=2", "--relay-log=relay");
      try {
        DataSource second = dataSource(replica);
        run(second, changeSource.formatted(primary.port(), MysqlServer.USER, MysqlServer.PASSWORD));
        run(second, "SET GLOBAL read_only = 1");
        run(second, "START REPLICA");
        check(dataSource(primary), second, () -> run(second, "STOP REPLICA"));
      } finally {
        replica.stop();
      }
    } finally {
      primary.stop();
    }
  }

  private static void check(DataSource primary, DataSource standby, Step stopReplication)
      throws Exception {
    JdbcFence fence = JdbcFence.of(primary, "orders", "ledger");
    fence.create();
    fence.createScope(Scene.SPACE);
    JdbcFence lagging = JdbcFence.of(standby, "orders", "ledger");
    FenceKit kit = kit(() -> fence, () -> stoppedAtFirstClaim(lagging, stopReplication));

    kit.l11_takesNoAnswerFromAStandby();

    assertThat(lagging.findRecord().orElseThrow().token()).as("the standby's token").isOne();
    JdbcFence unreplicated = JdbcFence.of(standby, "later", "ledger");
    for (JdbcFence asked : List.of(lagging, unreplicated)) {
      assertThatThrownBy(() -> asked.confirms(Scene.claim(1))).hasMessageContaining("standby");
    }
  }

  private static FenceKit kit(FenceUnderTest.Handles current, FenceUnderTest.Handles lagging)
      throws Exception {
    FenceKit kit =
        new FenceKit() {
          @Override
          protected FenceUnderTest fence() {
            return FenceUnderTest.of(Scene.SPACE, current, (_, _) -> {}, Set::of)
                .laggingStandby(lagging);
          }
        };
    kit.openFence();
    return kit;
  }

  private static Fence stoppedAtFirstClaim(JdbcFence lagging, Step stopReplication)
      throws Exception {
    Await.until("the standby has the claim", () -> hasFirstClaim(lagging));
    stopReplication.run();
    return lagging;
  }

  private static boolean hasFirstClaim(JdbcFence lagging) {
    try {
      return lagging.findRecord().filter(it -> it.token() == 1).isPresent();
    } catch (SQLException | RuntimeException _) {
      return false; // The table has not arrived yet.
    }
  }

  private static void pauseReplay(DataSource standby) throws SQLException {
    run(standby, "SELECT pg_wal_replay_pause()");
    try (Connection connection = standby.getConnection()) {
      String isPaused = "SELECT pg_get_wal_replay_pause_state() = 'paused'";
      Await.until("replay has paused", () -> UnnamedStatements.isTrue(connection, isPaused));
    }
  }

  private static MysqlServer start(ServerProgram program, String... options) throws Exception {
    Path data = Path.of("target", "mysql", "data-" + UUID.randomUUID()).toAbsolutePath();
    return MysqlServer.begin(program, data, List.of(options));
  }

  private static DataSource dataSource(PostgresServer server) {
    return new Database.Address(server.url(), "postgres", "").dataSource();
  }

  private static DataSource dataSource(MysqlServer server) {
    String url = server.url(server.port(), "elections");
    return new Database.Address(url, MysqlServer.USER, MysqlServer.PASSWORD).dataSource();
  }

  private static void run(DataSource server, String sql) throws SQLException {
    try (Connection connection = server.getConnection()) {
      UnnamedStatements.execute(connection, sql);
    }
  }
}
