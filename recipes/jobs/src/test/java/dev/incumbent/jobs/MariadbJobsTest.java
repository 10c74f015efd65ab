package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.MysqlServer;
import java.sql.ResultSet;
import java.sql.Statement;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("mariadb")
class MariadbJobsTest extends MysqlJobsContract {
  private static MysqlServer server;

  @BeforeAll
  static void startServer() throws Exception {
    server = MysqlServer.mariadb();
  }

  @AfterAll
  static void stopServer() {
    server.stop();
  }

  @Override
  MysqlServer server() {
    return server;
  }

  /** The elections, the fence and the job table all use the application's pool. */
  @ParameterizedTest
  @ValueSource(strings = {"ORACLE", "EMPTY_STRING_IS_NULL", "ORACLE,EMPTY_STRING_IS_NULL"})
  void runsJobsInAnySqlModeAndLeavesThePoolInIt(String mode) throws Exception {
    HikariDataSource pool = pool(url);
    pool.setConnectionInitSql("SET sql_mode = '" + mode + "'");
    Incumbent incumbent =
        Incumbent.connect(pool, ClientConfig.of("a").withTtl(Duration.ofSeconds(20)));
    Jobs jobs =
        replica(
            "a", incumbent, FencedDataSource.of(pool), it -> it.historySize(2).application("shop"));
    jobs.scheduleTransactional(
        DAILY.catchUp(10),
        (run, tx) -> {
          if (run.attempt() == 1) {
            throw new IllegalStateException("once");
          }
          write(tx, run.scheduledFor());
        });
    setClock(day(3));
    awaitRun(jobs, "daily", day(3), RunState.SUCCEEDED);
    assertThat(jobs.store().skipNext("daily")).contains(day(4));
    assertThat(jobs.pause("daily")).isTrue();
    jobs.close();
    incumbent.close();

    assertThat(effects()).hasSize(3);
    for (int i = 0; i < pool.getMaximumPoolSize(); i++) {
      try (Statement statement = closeLater(pool.getConnection()).createStatement();
          ResultSet row = statement.executeQuery("SELECT @@sql_mode")) {
        assertThat(row.next()).isTrue();
        assertThat(row.getString(1)).contains(mode.split(",", -1));
      }
    }
  }
}
