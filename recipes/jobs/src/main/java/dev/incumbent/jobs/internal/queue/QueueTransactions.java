package dev.incumbent.jobs.internal.queue;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.internal.connections.JtaSuspension;
import dev.incumbent.jobs.internal.runner.JobTransactions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;

/** How a call of the queue finds its thread's transaction. A framework can supply its own. */
public interface QueueTransactions {
  /** A transaction's connection. */
  interface Joined extends AutoCloseable {
    Connection connection();

    /**
     * Whether the transaction has committed or rolled back, as in an after-commit listener. The
     * call then commits by itself on this connection: callers that each waited for a second one
     * could exhaust the pool.
     */
    default boolean isFinished() {
      return false;
    }

    @Override
    default void close() throws SQLException {}
  }

  /** Empty if the call is to commit by itself, on a connection of its own. */
  Optional<Joined> join() throws SQLException;

  /** Returns what the caller gets for an error of the database. */
  default RuntimeException translate(SQLException error, IncumbentException usual) {
    return usual;
  }

  /**
   * Without a framework. A transaction that the thread has opened on a fenced data source is
   * refused, because the row would commit without it.
   */
  static QueueTransactions plain(DataSource database) {
    return () -> {
      Optional<Joined> managed = jta(database).join();
      if (managed.isEmpty()
          && JobTransactions.find(database).isEmpty()
          && database instanceof FencedDataSource fenced
          && JtaSuspension.findTransaction(database) == null
          && fenced.fence().isInTransaction()) {
        throw new IllegalStateException(
            "This thread has an open transaction, which the call would not join. Pass its connection, as in queue.in(connection).enqueue(…), or call after closing it.");
      }
      return managed;
    };
  }

  /** Joins the thread's JTA transaction. */
  static QueueTransactions jta(DataSource database) {
    return () -> {
      if (!JtaSuspension.hasOpenTransaction(database)) {
        return Optional.empty();
      }
      Connection connection = database.getConnection();
      return Optional.of(
          new Joined() {
            @Override
            public Connection connection() {
              return connection;
            }

            @Override
            public void close() throws SQLException {
              connection.close();
            }
          });
    };
  }
}
