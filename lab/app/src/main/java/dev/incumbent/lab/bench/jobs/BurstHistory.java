package dev.incumbent.lab.bench.jobs;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobStore;
import dev.incumbent.lab.harness.BurstWorkload;
import java.sql.SQLException;

/**
 * Fills Incumbent's tables to the size that they have after many runs, at which a run costs more.
 */
final class BurstHistory {
  /** As many as an election's record keeps. */
  private static final int LEADERSHIPS = 20;

  /** As many as the job table keeps. A job that is added continues after them. */
  private static final String RUNS =
      """
      INSERT INTO incumbent_job (run, job, scheduled_for, cron_instant, state, attempts, failures,
          started_at, finished_at, runner, token, detail)
        WITH RECURSIVE runs(n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM runs WHERE n < 100)
        SELECT n, substring(scope, 5), n, n, 'succeeded', 1, 0, n, n, 'replica', 1, ''
          FROM runs, incumbent_fence WHERE scope <> '*'\
      """;

  private BurstHistory() {}

  static void fill(BenchDatabase server, String database, int count) throws SQLException {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(server.url(database));
      FencedDataSource fenced = FencedDataSource.of(pool);
      fenced.create();
      try (Incumbent incumbent = Incumbent.connect(pool)) {
        for (int i = 0; i < LEADERSHIPS; i++) {
          new BurstWorkload(count, 0, 0)
              .jobs().stream()
                  .map(it -> new ElectionName("job/" + it.name()))
                  .map(it -> CampaignConfig.of(it, new CandidateName("replica")))
                  .map(it -> it.fencedBy(fenced.fence()).build())
                  .map(it -> incumbent.coordinator().campaign(it, _ -> {}).finished())
                  .toList()
                  .forEach(it -> it.toCompletableFuture().join());
        }
      }
    }
    server.execute(database, JobStore.ddl(server.dialect()) + "; " + RUNS);
  }
}
