package dev.incumbent.fence.jdbc.internal.drivers;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import java.io.InputStream;
import java.io.Reader;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.postgresql.core.BaseConnection;
import org.postgresql.core.QueryExecutor;
import org.postgresql.core.TransactionState;
import org.postgresql.jdbc.AutoSave;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.jdbc.PgStatement;
import org.postgresql.jdbc.PreferQueryMode;
import org.postgresql.util.ByteStreamWriter;

/** What PostgreSQL's driver offers beyond the JDBC API. Every method also works without it. */
public final class PostgresDriver {
  private PostgresDriver() {}

  /** Empty for another driver, for a wrapper that hides it, and once it is closed. */
  public static Optional<Boolean> findIsInTransaction(Connection connection) {
    BaseConnection driver = find(connection);
    return driver == null
        ? Optional.empty()
        : Optional.of(driver.getTransactionState() != TransactionState.IDLE);
  }

  /** Whether a script that ends with a commit has certainly failed before that. */
  public static boolean isStillInTransaction(Connection connection, SQLException error) {
    return !SqlStates.isConnectionLost(error) && findIsInTransaction(connection).orElse(false);
  }

  /** Whether an error of the server has aborted the open transaction. */
  public static boolean hasFailed(Connection connection) {
    BaseConnection driver = find(connection);
    return driver != null && driver.getTransactionState() == TransactionState.FAILED;
  }

  /**
   * Whether a transaction is open, and a savepoint at the start of a script would survive an error
   * in it. The driver must not roll back by itself, send the rest of the script after the error, or
   * have the script parsed first.
   */
  public static boolean canRecoverFromScript(Connection connection) {
    return find(connection) instanceof PgConnection driver
        && driver.getTransactionState() == TransactionState.OPEN
        && driver.getAutosave() == AutoSave.NEVER
        && driver.getPreferQueryMode() != PreferQueryMode.SIMPLE
        && !driver.getForceBinary();
  }

  public static boolean isBehind(Connection connection) {
    return find(connection) != null;
  }

  /**
   * Returns a query's first value. It uses the simple protocol, and starts no transaction. Call it
   * only if the driver {@link #isBehind} the connection.
   */
  static @Nullable String querySimply(Connection connection, String sql) throws SQLException {
    try (Statement statement = Objects.requireNonNull(find(connection)).createStatement()) {
      int flags = QueryExecutor.QUERY_EXECUTE_AS_SIMPLE | QueryExecutor.QUERY_SUPPRESS_BEGIN;
      boolean hasRows = ((PgStatement) statement).executeWithFlags(sql, flags);
      return hasRows && statement.getResultSet().next()
          ? statement.getResultSet().getString(1)
          : null;
    }
  }

  /** Whether the driver would prepare the statement again. Roll back before this call. */
  public static boolean wouldRetry(Connection connection, SQLException error) {
    BaseConnection driver = find(connection);
    return driver != null && driver.getQueryExecutor().willHealOnRetry(error);
  }

  /** Whether an execution uses up the parameter. */
  public static boolean isStream(@Nullable Object value) {
    return value instanceof InputStream
        || value instanceof Reader
        || (UnnamedStatements.IS_DRIVER_THERE && value instanceof ByteStreamWriter);
  }

  /** Calls {@code commit()}, and returns its warnings instead of adding them to earlier ones. */
  public static @Nullable SQLWarning commit(Connection connection) throws SQLException {
    Connection driver = Objects.requireNonNullElse(find(connection), connection);
    SQLWarning earlier = driver.getWarnings();
    driver.clearWarnings();
    connection.commit();
    SQLWarning added = driver.getWarnings();
    driver.clearWarnings();
    addWarnings(driver, earlier);
    return added;
  }

  /**
   * Cancels a running statement. {@link Statement#cancel} is the last resort, because it holds up
   * the statement's own thread, past its network timeout, while the server is unreachable.
   */
  public static void cancel(Connection connection, Statement running) throws SQLException {
    BaseConnection driver = find(connection);
    if (driver == null) {
      running.cancel();
    } else {
      driver.cancelQuery();
    }
  }

  /** Appends to the warnings of a statement or a connection. */
  public static void addWarnings(Wrapper owner, @Nullable SQLWarning warnings) {
    if (warnings != null && UnnamedStatements.IS_DRIVER_THERE) {
      Optional.ofNullable(DriverProxy.unwrap(owner, PgStatement.class))
          .ifPresent(it -> it.addWarning(warnings));
      Optional.ofNullable(DriverProxy.unwrap(owner, PgConnection.class))
          .ifPresent(it -> it.addWarning(warnings));
    }
  }

  private static @Nullable BaseConnection find(Connection connection) {
    return UnnamedStatements.IS_DRIVER_THERE
        ? DriverProxy.unwrap(connection, BaseConnection.class)
        : null;
  }
}
