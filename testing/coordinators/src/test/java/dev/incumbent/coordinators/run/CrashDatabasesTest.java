package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** L-1: each database product detects a SIGKILL for elections in SQLite, which cannot. */
final class CrashDatabasesTest {
  @TempDir Path directory;

  @Test
  @Tag("postgresql")
  void postgresDetectsAKill() throws Exception {
    assertDetects(PostgresServer.begin());
  }

  @Test
  @Tag("mariadb")
  void mariadbDetectsAKill() throws Exception {
    assertDetects(MysqlServer.mariadb());
  }

  @Test
  @Tag("mysql")
  void mysqlDetectsAKill() throws Exception {
    assertDetects(MysqlServer.realMysql());
  }

  @Test
  @Tag("h2")
  void h2LeadsWithAWarning() throws Exception {
    try (CrashProcess leader = group("jdbc:h2:mem:shop", false).start(RunnableJar.JAR, "leader")) {
      leader.await("leads after []");
      assertThat(leader.await("Fast failover is not available"))
          .containsOnlyOnce("the data source cannot detect crashes");
    }
  }

  private CrashProcess.Group group(String database, boolean survives) {
    return new CrashProcess.Group(
        directory, "jdbc:sqlite:" + directory.resolve("elections"), database, "orders", survives);
  }

  private void assertDetects(StoreServer database) throws Exception {
    try {
      group(database.url(), true).assertKillIsDetected();
    } finally {
      database.stop();
    }
  }
}
