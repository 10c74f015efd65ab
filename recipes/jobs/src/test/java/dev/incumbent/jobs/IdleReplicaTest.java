package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** What a replica with default settings costs between two runs. */
@Tag("mariadb")
@Isolated
class IdleReplicaTest {
  private static final int SECONDS = 6;

  @Test
  void startsNoThreadAndSendsFewStatements() throws Exception {
    MysqlServer server = MysqlServer.mariadb();
    try (HikariDataSource pool = new HikariDataSource();
        Connection admin = DriverManager.getConnection(server.url())) {
      pool.setJdbcUrl(server.url());
      pool.setMaximumPoolSize(10);
      try (Incumbent incumbent = Incumbent.connect(pool);
          Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(pool)).build()) {
        jobs.scheduleTransactional(JobDefinition.onRequest("job"), (run, tx) -> {});
        jobs.runNow("job");
        Await.until(
            () -> jobs.history("job", 1).stream().anyMatch(it -> it.state() == RunState.SUCCEEDED));

        Await.until("the replica is quiet for %d s".formatted(SECONDS), () -> isQuiet(admin));
      }
    } finally {
      server.stop();
    }
  }

  /** The first period can include the end of the run. */
  private static boolean isQuiet(Connection admin) throws Exception {
    long threads = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
    long statements = statements(admin);
    TimeUnit.SECONDS.sleep(SECONDS);
    return statements(admin) - statements < 5 * SECONDS
        && ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() == threads;
  }

  private static long statements(Connection admin) throws SQLException {
    try (Statement statement = admin.createStatement();
        ResultSet row = statement.executeQuery("SHOW GLOBAL STATUS LIKE 'Questions'")) {
      assertThat(row.next()).isTrue();
      return row.getLong("Value");
    }
  }
}
