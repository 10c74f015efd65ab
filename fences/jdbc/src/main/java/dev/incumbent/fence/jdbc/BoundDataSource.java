package dev.incumbent.fence.jdbc;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.logging.Logger;
import javax.sql.DataSource;

/**
 * The result of {@link FencedDataSource#boundTo}. Two for one leadership are equal, because Spring
 * finds a transaction's connection by its data source.
 */
record BoundDataSource(FencedDataSource database, Leadership leadership) implements DataSource {
  private interface Borrowing {
    Connection borrow() throws SQLException;
  }

  @Override
  public Connection getConnection() throws SQLException {
    return connect(database::borrow);
  }

  @Override
  public Connection getConnection(String username, String password) throws SQLException {
    return connect(() -> database.unfenced().getConnection(username, password));
  }

  /** A routing data source and the failover watch look for the leadership on the thread. */
  private Connection connect(Borrowing borrowing) throws SQLException {
    Connection taken;
    CurrentLeadership.Propagation propagation = CurrentLeadership.propagate(leadership);
    try (propagation) {
      taken = borrowing.borrow();
    }
    return database.fenced(taken, leadership);
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    return type.isInstance(this) ? type.cast(this) : database.unwrap(type);
  }

  @Override
  public boolean isWrapperFor(Class<?> type) throws SQLException {
    return type.isInstance(this) || database.isWrapperFor(type);
  }

  @Override
  public PrintWriter getLogWriter() throws SQLException {
    return database.getLogWriter();
  }

  @Override
  public void setLogWriter(PrintWriter out) throws SQLException {
    database.setLogWriter(out);
  }

  @Override
  public int getLoginTimeout() throws SQLException {
    return database.getLoginTimeout();
  }

  @Override
  public void setLoginTimeout(int seconds) throws SQLException {
    database.setLoginTimeout(seconds);
  }

  @Override
  public Logger getParentLogger() throws SQLFeatureNotSupportedException {
    return database.getParentLogger();
  }
}
