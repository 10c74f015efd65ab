package sample;

import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spring.LeaderOnly;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import javax.sql.DataSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;

/** Leads, writes through the fence, and is rejected once the fence holds a newer token. */
@SpringBootApplication
@EnableScheduling
public class SpringSample {
  private static final CountDownLatch DONE = new CountDownLatch(1);

  public static void main(String[] args) throws InterruptedException {
    try (ConfigurableApplicationContext context = SpringApplication.run(SpringSample.class, args)) {
      DONE.await();
    }
  }

  @Component
  static class SampleJob {
    private final JdbcTemplate fenced;
    private final JdbcTemplate unfenced;

    SampleJob(JdbcTemplate jdbc, DataSource dataSource) throws SQLException {
      fenced = jdbc;
      unfenced = new JdbcTemplate(dataSource.unwrap(FencedDataSource.class).unfenced());
      unfenced.execute("CREATE TABLE report (line TEXT)");
    }

    @Scheduled(fixedDelay = 1000)
    @LeaderOnly("report")
    public void write() {
      try {
        System.out.println(
            "rows written: " + fenced.update("INSERT INTO report VALUES ('current')"));
        // Stands in for a successor's claim.
        unfenced.update("UPDATE incumbent_fence SET token = token + 1");
        fenced.update("INSERT INTO report VALUES ('stale')");
      } catch (StaleTokenException e) {
        System.out.println("stale write rejected");
      } finally {
        DONE.countDown();
      }
    }
  }
}
