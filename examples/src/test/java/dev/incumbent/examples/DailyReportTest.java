package dev.incumbent.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class DailyReportTest {
  @Test
  @Tag("client")
  void runsOnceForAllReplicas() throws Exception {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:reports;DB_CLOSE_DELAY=-1");
    Semaphore runs = new Semaphore(0);

    DailyReport first = new DailyReport(database, runs::release);
    assertThat(runs.tryAcquire(60, TimeUnit.SECONDS)).isTrue();
    awaitRecord(database);
    first.close();

    DailyReport second = new DailyReport(database, runs::release);
    try (Incumbent watching = Incumbent.connect(database)) {
      while (!leads(watching)) {
        TimeUnit.MILLISECONDS.sleep(10);
      }
      assertThat(runs.tryAcquire(2, TimeUnit.SECONDS)).isFalse();
    }
    second.close();
  }

  private static void awaitRecord(JdbcDataSource database) throws Exception {
    try (Incumbent watching = Incumbent.connect(database)) {
      while (watching
          .coordinator()
          .elections()
          .find(new ElectionName("report"), Freshness.LINEARIZABLE)
          .get()
          .value()
          .flatMap(it -> it.view().lastRun())
          .isEmpty()) {
        TimeUnit.MILLISECONDS.sleep(10);
      }
    }
  }

  private static boolean leads(Incumbent watching) throws Exception {
    return watching
        .coordinator()
        .elections()
        .find(new ElectionName("report"), Freshness.LINEARIZABLE)
        .get()
        .value()
        .flatMap(it -> it.view().holder())
        .isPresent();
  }
}
