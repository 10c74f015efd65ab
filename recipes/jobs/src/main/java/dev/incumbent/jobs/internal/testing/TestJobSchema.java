package dev.incumbent.jobs.internal.testing;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobListener;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;
import java.util.UUID;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A temporary schema for the job tables of one test context. Spring keeps several contexts open on
 * one database, and with a shared table they would run each other's jobs. In any framework, a fence
 * also accepts only the first coordinator that claimed it.
 */
public final class TestJobSchema implements AutoCloseable {
  private static final long DROP_MILLIS = 5_000;

  private final String name = "incumbent_test_" + UUID.randomUUID().toString().replace("-", "");
  private volatile @Nullable DataSource database;
  private volatile boolean exists;
  private final Logger log;

  public TestJobSchema(Logger log) {
    this.log = log;
  }

  /**
   * Returns a fence for the jobs' own statements. The application keeps using {@code pool}. Without
   * {@code createNow}, the first job or use of the queue creates the schema.
   */
  public FencedDataSource fence(DataSource pool, boolean createNow) {
    FencedDataSource fenced = FencedDataSource.builder(pool).schema(name).build();
    database = pool;
    if (createNow) {
      create(fenced);
    }
    return fenced;
  }

  private void create(FencedDataSource fenced) {
    try {
      if (!exists) {
        fenced.create();
        exists = true;
      }
    } catch (SQLFeatureNotSupportedException e) {
      throw new IllegalStateException(e);
    } catch (SQLException | RuntimeException e) {
      // Without the cause, because a failed start shows only the innermost message.
      throw new IllegalStateException(
          "Cannot create a temporary schema for the jobs of this test ("
              + String.valueOf(e.getMessage()).lines().findFirst().orElse("")
              + "). Let the database user create schemas, or give each test context an empty"
              + " database and remove incumbent.fenced=false.");
    }
  }

  /** Does nothing unless the jobs were built on the result of {@link #fence}. */
  public void adopt(Jobs jobs) {
    DataSource pool = database;
    if (pool != null) {
      jobs.queueDatabase().useTestSchema(pool, () -> create(jobs.dataSource()));
      var _ =
          jobs.observe(
              new JobListener() {
                @Override
                public void scheduled(JobDefinition job) {
                  exists = true;
                }
              });
    }
  }

  /** Waits briefly, because a test's database is often stopped before its context is closed. */
  @Override
  public void close() {
    DataSource pool = database;
    if (pool != null && exists) {
      Thread thread = Daemon.thread("incumbent-test-schema", () -> drop(pool));
      exists = false;
      thread.start();
      try {
        thread.join(DROP_MILLIS);
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private void drop(DataSource pool) {
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(true);
      SqlDialect dialect = SqlDialect.of(connection);
      boolean isMysql = dialect == SqlDialect.MYSQL || dialect == SqlDialect.MARIADB;
      statement.execute("DROP SCHEMA " + (isMysql ? name : '"' + name + "\" CASCADE"));
    } catch (SQLException e) {
      log.log(Level.INFO, "The schema " + name + " was not dropped: " + e.getMessage());
    }
  }
}
