package dev.incumbent.jobs.internal.table;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.coordinators.jdbc.internal.SqlStates.SqlErrorKind;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.fence.jdbc.internal.connections.JtaSuspension;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.spi.Secrets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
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

  /** In the connection's current schema, or in that of a {@link FencedDataSource}. */
  public static JobTableAccess of(DataSource database) {
    Objects.requireNonNull(database, "database");
    Optional<String> schema =
        database instanceof FencedDataSource fenced ? fenced.schema() : Optional.empty();
    return new JobTableAccess(database, schema, Optional.empty());
  }

  public DataSource source() {
    return database;
  }

  /** Not if the login names a database that does not exist. */
  public static boolean isMissing(SQLException e) {
    return SqlStates.isNoSuchTable(e) && SqlErrorKind.of(e) != SqlErrorKind.DENIED;
  }

  public static IncumbentException failure(FailureCode code, String what, SQLException cause) {
    Failure failure =
        isMissing(cause)
            ? Failure.of(
                FailureCode.NOT_FOUND,
                "The table incumbent_job does not exist. Check the database and the schema, or"
                    + " start an application that has a job.")
            : Failure.of(code, what + ": " + Secrets.mask(String.valueOf(cause.getMessage())));
    IncumbentException exception = failure.toException();
    exception.initCause(cause);
    return exception;
  }

  public static IncumbentException writeFailure(String job, boolean isSent, SQLException e) {
    boolean isRefused =
        SqlStates.isSurelyNotDone(e)
            || SqlStates.isRetryable(e)
            || SqlErrorKind.of(e) == SqlErrorKind.DENIED;
    return isSent && !isRefused
        ? failure(FailureCode.OUTCOME_UNKNOWN, "Job '" + job + "' may or may not be changed", e)
        : failure(FailureCode.UNAVAILABLE, "Job '" + job + "' was not changed", e);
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
    return transaction(fenced, false, work);
  }

  /**
   * Runs bookkeeping as the other form does.
   *
   * @param avoidsGapLocks whether MySQL uses READ COMMITTED too
   */
  public <T> T transaction(FencedDataSource fenced, boolean avoidsGapLocks, TableWork<T> work)
      throws SQLException {
    try (var borrowed = BorrowedConnection.forTransaction(fenced, NETWORK_TIMEOUT_MILLIS)) {
      table(borrowed.connection()).lowerIsolation(borrowed.connection(), avoidsGapLocks);
      T result = work.run(table(borrowed.connection()), borrowed.connection());
      borrowed.commit();
      return result;
    }
  }
}
