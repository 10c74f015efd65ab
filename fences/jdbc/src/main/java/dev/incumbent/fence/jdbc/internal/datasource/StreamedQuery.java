package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.fence.jdbc.internal.LoggerNames;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.InvocationHandler;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A leader's query that MySQL's or MariaDB's driver streams in autocommit mode. An {@link
 * AutocommitCall} would read it into the heap before its commit. Here it runs in a read-only
 * transaction instead, which needs no lock on the fence row, so a slow reader delays no claim.
 *
 * <p>That transaction is started as SQL, so the driver stays in autocommit mode. It ends with the
 * result, and always before another statement runs. While rows remain, MySQL's driver rejects that
 * end, and with it the other statement. MariaDB's reads them into the heap. Both do so without the
 * fence too.
 *
 * <p>Threads: not thread-safe. A connection has one instance.
 */
@SuppressWarnings("ReferenceEquality")
final class StreamedQuery {
  private static final Logger LOG = System.getLogger(LoggerNames.CONNECTION);

  /**
   * With {@code completion_type = CHAIN}, a plain commit starts another read-only transaction.
   * Druid's filters cannot parse {@code COMMIT AND NO CHAIN}.
   */
  private static final List<String> UNCHAINED_COMMIT =
      List.of("SET completion_type = 0", "COMMIT", "SET completion_type = 1");

  private static final Set<String> CHANGES_TRANSACTION =
      Set.of(
          "commit",
          "rollback",
          "setAutoCommit",
          "setCatalog",
          "setReadOnly",
          "setSavepoint",
          "setTransactionIsolation");

  private final Connection target;
  private final DriverSession session;
  private final KeptWarnings warnings;

  /** Present exactly while the transaction is open. */
  private @Nullable Statement source;

  /** The latest query's result. */
  private @Nullable ResultSet result;

  StreamedQuery(Connection target, DriverSession session, KeptWarnings warnings) {
    this.target = target;
    this.session = session;
    this.warnings = warnings;
  }

  /** MySQL's driver ignores a positive fetch size, unless it is configured to use cursors. */
  boolean wouldStream(Statement statement) throws SQLException {
    int fetchSize = statement.getFetchSize();
    if (fetchSize == 0 || statement.getResultSetType() != ResultSet.TYPE_FORWARD_ONLY) {
      return false;
    }
    return fetchSize < 0
        || !DriverProxy.isOf("com.mysql.", DriverConnections.physical(target))
        || usesCursors(target);
  }

  /**
   * Whether a query must keep its fetch size in an ordinary transaction too. Its cursor outlasts
   * the commit, and MySQL's driver waits forever if a statement that once had a cursor runs without
   * one.
   */
  static boolean needsCursor(Connection target, Statement statement, String sql)
      throws SQLException {
    return statement.getFetchSize() > 0 && usesCursors(target) && SqlCommands.isSingleSelect(sql);
  }

  private static boolean usesCursors(Connection target) {
    Connection driver = DriverConnections.physical(target);
    try {
      return DriverProxy.isOf("com.mysql.", driver)
          && driver.getClass().getMethod("getProperties").invoke(driver) instanceof Properties it
          && it.getProperty("useCursorFetch", "").matches("(?i)true|yes");
    } catch (ReflectiveOperationException _) {
      return false;
    }
  }

  /**
   * Returns the driver's answer, or null if the server has rejected the query as a write. Also null
   * if the server is read-only, because a proxy may send a read-only transaction to a replica.
   *
   * @param call checks the fence, and executes the statement
   */
  @Nullable Object tryExecute(Statement statement, DriverCall call) throws Throwable {
    UnnamedStatements.execute(target, "START TRANSACTION READ ONLY");
    source = statement;
    result = null;
    try {
      Object answer = call.run();
      result = answer instanceof ResultSet rows ? rows : statement.getResultSet();
      return answer;
    } catch (SQLException e) {
      if (!SqlStates.isReadOnly(e)) {
        throw e;
      }
      return null;
    } finally {
      if (result == null) {
        finish(false);
      }
    }
  }

  boolean isOf(Statement statement) {
    return source == statement;
  }

  /** Adds the end of the transaction to the calls of the current result. */
  InvocationHandler ending(InvocationHandler calls) {
    ResultSet own = result;
    return (proxy, method, args) -> {
      Object answer = calls.invoke(proxy, method, args);
      String name = method.getName();
      if (result == own
          && (name.equals("close") || (name.equals("next") && Boolean.FALSE.equals(answer)))) {
        finish(false);
      }
      return answer;
    };
  }

  /** Ends the transaction, if there is one. It stays open if the driver rejects that. */
  void end() throws SQLException {
    if (source == null) {
      return;
    }
    boolean chains = UnnamedStatements.isTrue(target, "SELECT @@completion_type = 'CHAIN'");
    for (String sql : chains ? UNCHAINED_COMMIT : List.of("COMMIT")) {
      UnnamedStatements.execute(target, sql);
    }
    source = null;
  }

  /** Ends the transaction, or else the session, which must not stay read-only in its pool. */
  void finish(boolean closesResult) {
    try {
      if (source != null && result != null) {
        if (closesResult) {
          result.close();
        } else if (!source.isClosed()) {
          warnings.keep(source, target);
        }
      }
    } catch (SQLException | RuntimeException e) {
      // The session outlives a query that was cancelled, or that failed in its unread rows.
      LOG.log(Level.DEBUG, "Could not close the result of a streamed query", e);
    }
    try {
      end();
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Could not end the transaction of a streamed query", e);
      source = null;
      session.discard();
    }
  }

  /** Ends the query before a method of the connection that would act on its transaction. */
  void beforeConnectionCall(String method) throws SQLException {
    if (CHANGES_TRANSACTION.contains(method)) {
      end();
    }
  }
}
