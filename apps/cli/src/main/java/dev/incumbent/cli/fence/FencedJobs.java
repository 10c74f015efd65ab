package dev.incumbent.cli.fence;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.agent.AgentFences;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.spi.FenceSettings;
import javax.sql.DataSource;

/** Opens the agent's jobs in the database of a JDBC fence. */
public final class FencedJobs {
  private static final int MAX_CONNECTIONS = 8;
  private static final long CONNECTION_WAIT_MILLIS = 10_000;

  /** A remote attempt holds two threads of the agent, and none of its connections. */
  private static final int MAX_CONCURRENT_RUNS = 100;

  private FencedJobs() {}

  /** Each job has a scope of its own, so a fence with a fixed scope cannot serve them. */
  public static boolean accepts(FenceLocation location) {
    return location.isJdbc() && location.findOption(FenceSettings.SCOPE).isEmpty();
  }

  /** Does not connect. The connections end with the process. */
  public static AgentFences.Database open(
      FenceLocation location, Coordinator coordinator, GlobalOptions options, boolean secondary) {
    DataSource direct = location.database(options);
    HikariDataSource pool = new HikariDataSource();
    pool.setPoolName("incumbent-jobs");
    pool.setDataSource(direct);
    pool.setMinimumIdle(1);
    pool.setMaximumPoolSize(MAX_CONNECTIONS);
    pool.setConnectionTimeout(CONNECTION_WAIT_MILLIS);
    // Blocked claims could otherwise take the connections that are needed to unblock them.
    FencedDataSource.Builder builder = FencedDataSource.builder(pool).claimsThrough(direct);
    location.findOption(FenceSettings.SCHEMA).ifPresent(builder::schema);
    location.findName().ifPresent(builder::name);
    FencedDataSource database = builder.build();
    Jobs jobs =
        Jobs.builder(Incumbent.with(coordinator), database)
            .maxConcurrentRuns(MAX_CONCURRENT_RUNS)
            .secondary(secondary)
            .build();
    return new AgentFences.Database(
        jobs,
        database.fence(),
        message -> location.redact(Failure.of(FailureCode.UNAVAILABLE, message)).message());
  }
}
