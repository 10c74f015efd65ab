package dev.incumbent.jobs.internal.runner;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.jobs.JobTask;
import dev.incumbent.jobs.TransactionalJobTask;
import java.sql.Connection;
import java.util.Objects;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that {@code Jobs} opens for a job. Calls of the queue on its thread join them.
 */
public final class JobTransactions {
  private record Open(DataSource database, Connection connection) {}

  private static final ThreadLocal<@Nullable Open> CURRENT = new ThreadLocal<>();

  private JobTransactions() {}

  /** Returns code that commits the task's writes together with its completion. */
  public static JobTask around(FencedDataSource database, TransactionalJobTask task) {
    Objects.requireNonNull(task, "task");
    return run -> {
      try (var transaction = BorrowedConnection.forTransaction(database, 0)) {
        CURRENT.set(new Open(database, transaction.connection()));
        task.run(run, transaction.connection());
        if (!run.hasSeenStop()) {
          run.complete(transaction.connection());
          transaction.commit();
          run.state().noteCommitted();
        }
      } finally {
        CURRENT.remove();
      }
    };
  }

  /** The connection of the calling thread's job, if that has a transaction in this database. */
  public static Optional<Connection> find(DataSource database) {
    return Optional.ofNullable(CURRENT.get())
        .filter(it -> it.database().equals(database))
        .map(Open::connection);
  }
}
