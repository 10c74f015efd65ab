package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.Set;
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
        jobs.scheduleTransactional(JobDefinition.onRequest("job"), (_, _) -> {});
        jobs.runNow("job");
        Await.until(
            () -> jobs.history("job", 1).stream().anyMatch(it -> it.state() == RunState.SUCCEEDED));

        // The release of the election follows the run.
        TimeUnit.SECONDS.sleep(3);
        assertQuiet(admin);
      }
    } finally {
      server.stop();
    }
  }

  /** Samples the threads, because the pool and the test runner start some of their own. */
  private static void assertQuiet(Connection admin) throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    Set<Thread> started = new HashSet<>();
    long statements = statements(admin);
    long startNanos = System.nanoTime();
    for (int i = 0; i < 10 * SECONDS; i++) {
      TimeUnit.MILLISECONDS.sleep(100);
      started.addAll(Thread.getAllStackTraces().keySet());
    }
    double sent = statements(admin) - statements;
    assertThat(sent * 1e9 / (System.nanoTime() - startNanos)).isLessThan(5);
    started.removeAll(before);
    assertThat(started).extracting(Thread::getName).noneMatch(it -> it.startsWith("incumbent"));
  }

  private static long statements(Connection admin) throws SQLException {
    try (Statement statement = admin.createStatement();
        ResultSet row = statement.executeQuery("SHOW GLOBAL STATUS LIKE 'Questions'")) {
      assertThat(row.next()).isTrue();
      return row.getLong("Value");
    }
  }
}
