package dev.incumbent.jobs.internal.table;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.fence.jdbc.internal.connections.JtaSuspension;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs work on the job table with a borrowed connection. Safe for use by any thread. */
public final class JobTableAccess {
  private static final int NETWORK_TIMEOUT_MILLIS = 30_000;

  public interface TableWork<T> {
    T run(JobTable table, Connection connection) throws SQLException;
  }

  private final DataSource database;
  private final Optional<String> schema;
  private final Optional<String> clock;
  private volatile @Nullable JobTable table;

  public JobTableAccess(DataSource database, Optional<String> schema, Optional<String> clock) {
    this.database = database;
    this.schema = schema;
    this.clock = clock;
  }

  public JobTable table(Connection connection) throws SQLException {
    JobTable known = table;
    if (known == null) {
      known = new JobTable(SqlDialect.of(connection), schema, clock);
      table = known;
    }
    return known;
  }

  /** Not through {@code unfenced()}, so that the fence notices a vanished primary (L-7). */
  public <T> T autoCommit(TableWork<T> work) throws SQLException {
    return JobConnection.withoutFence(() -> {
      var suspension = new JtaSuspension(database);
      try (suspension;
          var borrowed = JobConnection.open(database, true, NETWORK_TIMEOUT_MILLIS)) {
        return work.run(table(borrowed.get()), borrowed.get());
      }
    });
  }

  /** Runs bookkeeping in a transaction that is fenced by the calling thread's leadership. */
  public <T> T transaction(FencedDataSource fenced, TableWork<T> work) throws SQLException {
    try (JobConnection borrowed = JobConnection.open(fenced, false, NETWORK_TIMEOUT_MILLIS)) {
      table(borrowed.get()).lowerIsolation(borrowed.get());
      T result = work.run(table(borrowed.get()), borrowed.get());
      borrowed.commit();
      return result;
    }
  }
}
