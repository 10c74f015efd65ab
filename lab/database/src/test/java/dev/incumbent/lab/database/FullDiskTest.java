package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.ServerProgram;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Tag("long")
class FullDiskTest {
  private static final TokenSpace SPACE = new TokenSpace("cluster", new ElectionName("orders"));
  private static final Duration PLENTY = Duration.ofMinutes(2);

  /** Whether MariaDB rejects the write or aborts depends on how full the table's pages are. */
  @Test
  void faultCanBeRepairedAtEverySizeOfTheLedger(@TempDir Path directory) throws Exception {
    Database database = new Mariadb(new Disks(directory, true));
    try {
      for (int round = 1; round <= 8; round++) {
        database.execute("INSERT INTO ledger (work) SELECT REPEAT('x', 60) FROM seq_1_to_150");

        database.fillDisk();
        database.freeDisk();

        assertThat(database.query("SELECT COUNT(*) FROM ledger")).containsExactly("" + 150 * round);
        assertThat(database.isDiskFull(new SQLException("a later failure", "08000"))).isFalse();
      }
    } finally {
      database.close();
    }
  }

  /** A {@code KILL} during a write to the binary log tears MariaDB's log, and stops MySQL. */
  @ParameterizedTest
  @EnumSource(names = {"MARIADBD", "MYSQLD"})
  void claimsSpareCommitsThatWaitForSpace(ServerProgram program, @TempDir Path directory)
      throws Exception {
    Disks disks = new Disks(directory, true);
    MysqlServer server =
        disks.start(disk ->
            MysqlServer.begin(
                program,
                directory.resolve("data"),
                List.of("--server-id=1", "--binlog-format=ROW", "--log-bin=" + disk)));
    try {
      DataSource database = new DriverManagerDataSource(server.url());
      JdbcTemplate jdbc = new JdbcTemplate(database);
      jdbc.execute("CREATE TABLE ledger (entry TEXT)");
      JdbcFence held = claimed(database, "held");
      JdbcFence free = claimed(database, "free");
      disks.fill(server);
      FutureTask<Boolean> write = new FutureTask<>(() -> write(held));
      new Thread(write, "write").start();
      String commits = "SELECT id FROM information_schema.processlist WHERE info LIKE 'COMMIT'";
      Await.until("the commit waits", () -> !jdbc.queryForList(commits).isEmpty());

      assertThatThrownBy(() -> held.claim(claim(6, Duration.ofSeconds(4))))
          .isInstanceOf(IncumbentException.class)
          .hasMessageContaining("(committing)");
      long kills = kills(jdbc);
      assertThatThrownBy(() -> free.claim(claim(6, Duration.ofSeconds(2))))
          .isInstanceOf(IncumbentException.class);
      assertThat(kills(jdbc)).as("the claim's own commit is not cancelled").isEqualTo(kills);
      disks.free(server);

      assertThat(write.get()).isTrue();
      held.claim(claim(7, PLENTY));
      assertThat(jdbc.queryForList("SHOW BINLOG EVENTS")).isNotEmpty();
    } finally {
      server.stop();
      disks.close();
    }
  }

  private static JdbcFence claimed(DataSource database, String scope) throws Exception {
    JdbcFence fence = JdbcFence.of(database, scope, "ledger");
    fence.create();
    fence.createScope(SPACE);
    fence.claim(claim(5, PLENTY));
    return fence;
  }

  private static Claim claim(long token, Duration time) {
    long endNanos = System.nanoTime() + time.toNanos();
    return new Claim(
        SPACE,
        new FencingToken(token),
        new GrantId(7, token),
        () -> Duration.ofNanos(Math.max(0, endNanos - System.nanoTime())));
  }

  private static boolean write(JdbcFence fence) throws Exception {
    return fence.transaction(
        new FencedWriter(SPACE, new FencingToken(5), new GrantId(7, 5), () -> PLENTY),
        (Connection connection) -> {
          try (Statement statement = connection.createStatement()) {
            return statement.executeUpdate("INSERT INTO ledger VALUES (REPEAT('x', 9000))") == 1;
          }
        });
  }

  private static long kills(JdbcTemplate jdbc) {
    return jdbc.query("SHOW GLOBAL STATUS LIKE 'Com_kill'", (row, _) -> row.getLong(2)).getFirst();
  }
}
