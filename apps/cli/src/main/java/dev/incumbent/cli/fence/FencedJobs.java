package dev.incumbent.cli.fence;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.agent.AgentFences;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.spi.FenceSettings;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.function.UnaryOperator;
import javax.sql.DataSource;

/** Opens the agent's jobs in the database of a JDBC fence. */
public final class FencedJobs {
  private static final int MAX_CONNECTIONS = 8;
  private static final long CONNECTION_WAIT_MILLIS = 10_000;
  private static final int QUERY_TIMEOUT_MILLIS = 5_000;
  private static final String POSTGRES_CONNECTIONS =
      "SELECT sum(numbackends), current_setting('max_connections')::int"
          + " - current_setting('superuser_reserved_connections')::int FROM pg_stat_database";
  private static final String MYSQL_CONNECTIONS =
      "SELECT VARIABLE_VALUE, @@max_connections FROM %s.global_status"
          + " WHERE VARIABLE_NAME = 'THREADS_CONNECTED'";

  private FencedJobs() {}

  /** Each job has a scope of its own, so a fence with a fixed scope cannot serve them. */
  public static boolean accepts(FenceLocation location) {
    return location.isJdbc() && location.findOption(FenceSettings.SCOPE).isEmpty();
  }

  /** Does not connect. The connections end with the process. */
  public static AgentFences.Database open(
      FenceLocation location,
      Coordinator coordinator,
      GlobalOptions options,
      UnaryOperator<Jobs.Builder> settings) {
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
    Jobs jobs = settings.apply(Jobs.builder(Incumbent.with(coordinator), database)).build();
    return new AgentFences.Database(
        jobs,
        database.fence(),
        message -> location.redact(Failure.of(FailureCode.UNAVAILABLE, message)).message(),
        runs -> runs > 1 && isExhausted(pool, runs));
  }

  /** Whether nine tenths of the connections are in use, with a run for at least one in ten. */
  private static boolean isExhausted(DataSource pool, int runs) {
    try (Connection connection = pool.getConnection();
        Statement sql = connection.createStatement()) {
      connection.setNetworkTimeout(Runnable::run, QUERY_TIMEOUT_MILLIS);
      String query =
          switch (SqlDialect.of(connection)) {
            case POSTGRESQL -> POSTGRES_CONNECTIONS;
            case MYSQL -> MYSQL_CONNECTIONS.formatted("performance_schema");
            case MARIADB -> MYSQL_CONNECTIONS.formatted("information_schema");
            case H2, SQLITE -> "SELECT 0, 1";
          };
      try (ResultSet row = sql.executeQuery(query)) {
        return row.next()
            && 10 * row.getLong(1) >= 9 * row.getLong(2)
            && 10L * runs >= row.getLong(2);
      }
    } catch (SQLException _) {
      return false; // The jobs' poll reports a database that is unavailable.
    }
  }
}
