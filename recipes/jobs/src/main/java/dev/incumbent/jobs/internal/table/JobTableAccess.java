package dev.incumbent.jobs.internal.table;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.fence.jdbc.internal.connections.JtaSuspension;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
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
  private final DialectSource dialects = new DialectSource(Optional.empty());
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
    return JobTable.withoutFence(() -> {
      DataSource pool = ApplicationPool.outsideTransactions(database);
      var suspension = new JtaSuspension(pool);
      try (suspension;
          var borrowed = BorrowedConnection.forStatements(pool, dialects, NETWORK_TIMEOUT_MILLIS)) {
        return work.run(table(borrowed.connection()), borrowed.connection());
      }
    });
  }

  /** Runs bookkeeping in a transaction that is fenced by the calling thread's leadership. */
  public <T> T transaction(FencedDataSource fenced, TableWork<T> work) throws SQLException {
    try (var borrowed = BorrowedConnection.forTransaction(fenced, NETWORK_TIMEOUT_MILLIS)) {
      table(borrowed.connection()).lowerIsolation(borrowed.connection());
      T result = work.run(table(borrowed.connection()), borrowed.connection());
      borrowed.commit();
      return result;
    }
  }
}
