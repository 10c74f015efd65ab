package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.MysqlServer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Jobs on MySQL and MariaDB. */
abstract class MysqlJobsContract extends JobControlContract {
  abstract MysqlServer server();

  @Override
  String newDatabase() throws SQLException {
    String name = "jobs_" + UUID.randomUUID().toString().replace("-", "");
    url = server().url();
    execute("CREATE DATABASE " + name);
    return url.replace("/elections?", "/" + name + "?");
  }

  @Test
  void runsPrunesAndRemovesJobsUnderSafeUpdates() throws Exception {
    HikariDataSource pool = pool(url);
    pool.setConnectionInitSql("SET sql_safe_updates = 1");
    Incumbent incumbent =
        Incumbent.connect(pool, ClientConfig.of("a").withTtl(Duration.ofSeconds(20)));
    Jobs jobs = replica("a", incumbent, FencedDataSource.of(pool), it -> it.historySize(2));
    jobs.scheduleTransactional(DAILY.catchUp(10), (run, tx) -> write(tx, run.scheduledFor()));
    setClock(day(4));
    awaitRun(jobs, "daily", day(4), RunState.SUCCEEDED);
    assertThat(jobs.pause("daily")).isTrue();
    jobs.close();

    jobs.store().remove("daily");

    assertThat(effects()).hasSize(4);
    assertThat(column("SELECT job FROM incumbent_job")).isEmpty();
  }
}
