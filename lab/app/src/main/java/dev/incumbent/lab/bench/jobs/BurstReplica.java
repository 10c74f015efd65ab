package dev.incumbent.lab.bench.jobs;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.lab.harness.BurstWorkload;
import dev.incumbent.lab.harness.JobWorkload;
import java.time.ZoneOffset;

/** A replica of {@code bench jobs-burst} with Incumbent at its defaults. Takes the URL. */
public final class BurstReplica {
  private BurstReplica() {}

  public static void main(String[] arguments) throws Exception {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(arguments[0]);
    pool.setMaximumPoolSize(JobWorkload.POOL_SIZE);
    Jobs jobs = Jobs.builder(Incumbent.connect(pool), FencedDataSource.of(pool)).build();
    BurstWorkload.serve(workload -> schedule(jobs, workload)::close);
  }

  private static Jobs schedule(Jobs jobs, BurstWorkload workload) {
    for (BurstWorkload.BurstJob job : workload.jobs()) {
      jobs.scheduleTransactional(
          JobDefinition.of(job.name(), job.cron(), ZoneOffset.UTC),
          (_, connection) -> job.run(connection));
    }
    return jobs;
  }
}
