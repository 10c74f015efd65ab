package dev.incumbent.lab.languages;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.spi.ClientConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The Java application of {@link ClientScenariosTest}, like {@code installed/scenario.py}. */
final class ScenarioProgram {
  private ScenarioProgram() {}

  /** Arguments: the job, its behaviour, its timeout. */
  public static void main(String[] arguments) {
    String url = System.getenv("JDBC_URL");
    ClientConfig config = ClientConfig.ofThisProcess();
    if (!System.getenv("TTL").isEmpty()) {
      config = config.withTtl(Duration.parse("PT" + System.getenv("TTL")));
    }
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    Incumbent incumbent = Incumbent.connect(url, config);
    Jobs jobs =
        Jobs.builder(incumbent, FencedDataSource.builder(pool).build())
            .shutdownTimeout(Duration.ofMinutes(2))
            .build();
    Runtime.getRuntime().addShutdownHook(new Thread(jobs::close));
    Duration timeout = Duration.ofSeconds(Long.parseLong(arguments[2]));
    jobs.schedule(
        JobDefinition.onRequest(arguments[0]).timeout(timeout), run -> work(run, arguments[1]));
  }

  private static void work(JobRun run, String behaviour) throws InterruptedException {
    System.err.println("started");
    switch (behaviour) {
      case "block" -> Thread.sleep(6_000);
      case "fail" -> throw new IllegalStateException("no invoice", new IOException("disk on fire"));
      default -> {
        while (Files.notExists(Path.of(run.job() + ".end"))) {
          Thread.sleep(50);
        }
      }
    }
  }
}
