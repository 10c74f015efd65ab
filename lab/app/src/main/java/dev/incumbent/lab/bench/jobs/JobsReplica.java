package dev.incumbent.lab.bench.jobs;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.lab.harness.JobWorkload;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * A replica of {@code bench jobs} with Incumbent at its defaults.
 *
 * <p>It also has the control: a job of many transactions that writes each step once through the
 * plain pool and once through the fence. It prints {@code step} while it has several steps left.
 */
public final class JobsReplica {
  static final String STEP_TABLE = "CREATE TABLE step (id bigserial, fenced boolean, token bigint)";

  static final String NO_CONTROL = "no-control";

  private static final int STEPS = JobWorkload.PERIOD_SECONDS - 2;
  private static final int LAST_STEPS = 3;

  private JobsReplica() {}

  public static void main(String[] arguments) throws Exception {
    JobWorkload workload = JobWorkload.of(arguments);
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(workload.url());
    pool.setMaximumPoolSize(JobWorkload.POOL_SIZE);
    Incumbent incumbent = Incumbent.connect(pool);
    FencedDataSource database = FencedDataSource.of(pool);
    Jobs jobs = Jobs.builder(incumbent, database).build();
    for (JobWorkload.Job job : workload.jobs()) {
      jobs.scheduleTransactional(
          JobDefinition.of(job.name(), job.cron(), ZoneOffset.UTC),
          (run, connection) -> JobWorkload.run(connection, job, run.scheduledFor()));
    }
    if (!workload.idle() && !arguments[2].equals(NO_CONTROL)) {
      jobs.schedule(
          JobDefinition.of("control", "* * * * * *", ZoneOffset.UTC),
          run -> writeSteps(database, run.leadership().token().value()));
    }
    JobWorkload.serve(() -> {
      jobs.close();
      incumbent.close();
    });
  }

  /** Ignores interrupts, like code that is paused between its last check and its write. */
  private static void writeSteps(FencedDataSource database, long token) throws SQLException {
    for (int left = STEPS; left > 0; left--) {
      if (left > LAST_STEPS) {
        System.out.println("step");
      }
      new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.SECONDS).join();
      boolean _ = Thread.interrupted();
      writeStep(database.unfenced(), false, token);
      writeStep(database, true, token);
    }
  }

  private static void writeStep(DataSource database, boolean fenced, long token)
      throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement insert =
            connection.prepareStatement("INSERT INTO step (fenced, token) VALUES (?, ?)")) {
      insert.setBoolean(1, fenced);
      insert.setLong(2, token);
      insert.executeUpdate();
    }
  }
}
