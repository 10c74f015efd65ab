package dev.incumbent.lab.bench.jobs;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.lab.harness.JobWorkload;
import dev.incumbent.lab.harness.QueueWorkload;
import java.sql.Connection;

/** A replica of {@code bench queue} with Incumbent. Takes the URL and the batch size. */
public final class QueueReplica {
  private QueueReplica() {}

  public static void main(String[] arguments) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(arguments[0]);
    pool.setMaximumPoolSize(JobWorkload.POOL_SIZE);
    FencedDataSource database = FencedDataSource.of(pool);
    // The queue leaves one thread to scheduled jobs.
    Jobs jobs =
        Jobs.builder(Incumbent.connect(pool), database)
            .maxConcurrentRuns(QueueWorkload.THREADS + 1)
            .build();
    JobDefinition job = JobDefinition.onRequest(QueueWorkload.JOB);
    int batchSize = Integer.parseInt(arguments[1]);
    if (batchSize == 1) {
      jobs.handleTransactional(job, (run, it) -> QueueWorkload.handle(it, run.key()));
    } else {
      jobs.handleBatches(
          job,
          batchSize,
          (runs, it) -> {
            for (JobRun run : runs) {
              QueueWorkload.handle(it, run.key());
            }
          });
    }
    JobQueue queue = JobQueue.of(database);
    QueueWorkload.serve(
        (key, rest) -> {
          try (Connection connection = database.getConnection()) {
            connection.setAutoCommit(false);
            queue.in(connection).enqueueOrReplace(QueueWorkload.JOB, key);
            rest.call();
            connection.commit();
          }
        },
        () -> {});
  }
}
