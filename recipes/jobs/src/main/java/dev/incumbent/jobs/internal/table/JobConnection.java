package dev.incumbent.jobs.internal.table;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.Jobs;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.concurrent.Callable;
import javax.sql.DataSource;

/** A borrowed connection that returns to its pool as it came, and without a transaction. */
public final class JobConnection implements AutoCloseable {
  private static final Logger LOG = System.getLogger(Jobs.class.getName());

  private final Connection connection;
  private final boolean wasAutoCommit;
  private final int wasTimeoutMillis;
  private boolean needsRollback;

  private JobConnection(Connection connection) throws SQLException {
    this.connection = connection;
    wasAutoCommit = connection.getAutoCommit();
    wasTimeoutMillis = connection.getNetworkTimeout();
  }

  /**
   * @param timeoutMillis the network timeout, unless the connection has its own; 0 for none
   */
  public static JobConnection open(DataSource source, boolean autoCommit, int timeoutMillis)
      throws SQLException {
    Connection connection;
    try {
      connection = source.getConnection();
    } catch (OutOfMemoryError e) {
      throw new SQLException("The pool could not provide a connection: " + e, "08001", e);
    }
    try {
      JobConnection borrowed = new JobConnection(connection);
      if (borrowed.wasTimeoutMillis == 0 && timeoutMillis > 0) {
        connection.setNetworkTimeout(Runnable::run, timeoutMillis);
      }
      connection.setAutoCommit(autoCommit);
      borrowed.needsRollback = !autoCommit;
      return borrowed;
    } catch (SQLException | RuntimeException | Error e) {
      try (connection) {
        throw e;
      }
    }
  }

  static <T> T withoutFence(Callable<T> work) throws SQLException {
    try {
      return FencedDataSource.withoutFence(work);
    } catch (SQLException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  public Connection get() {
    return connection;
  }

  public void commit() throws SQLException {
    connection.commit();
    needsRollback = false;
  }

  /** Never throws: an error here must not make a committed transaction look failed. */
  @Override
  public void close() {
    try (connection) {
      if (needsRollback) {
        connection.rollback();
      }
      connection.setAutoCommit(wasAutoCommit);
      if (connection.getNetworkTimeout() != wasTimeoutMillis) {
        connection.setNetworkTimeout(Runnable::run, wasTimeoutMillis);
      }
    } catch (SQLException | RuntimeException | OutOfMemoryError e) {
      LOG.log(Level.DEBUG, "A connection could not be reset", e);
    }
  }
}
