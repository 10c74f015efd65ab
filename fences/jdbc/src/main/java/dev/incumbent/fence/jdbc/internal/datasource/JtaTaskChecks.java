package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.fence.jdbc.internal.connections.ConnectionLoan;
import dev.incumbent.fence.jdbc.internal.connections.JtaSuspension;
import dev.incumbent.fence.jdbc.internal.connections.JtaSynchronization;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.Trait;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Checks the JTA transactions of tasks, whose commits bypass the connection. The {@link TaskCheck}
 * runs in a {@code Synchronization}. A transaction that is already completing, as in Hibernate's
 * last flush, may accept none, and is checked immediately.
 *
 * <p>Threads: thread-safe. Each transaction is used by one thread at a time.
 */
@SuppressWarnings("ReferenceEquality")
public final class JtaTaskChecks {
  private final DataSource pool;
  private final ElectionRows rows;
  private final Map<Object, Completion> open = new ConcurrentHashMap<>();

  JtaTaskChecks(DataSource pool, ElectionRows rows) {
    this.pool = pool;
    this.rows = rows;
  }

  /** Has the thread's JTA transaction checked for these tasks; returns false if there is none. */
  boolean join(Connection connection, Lineage tasks) throws SQLException {
    Object transaction = JtaSuspension.findTransaction(pool);
    if (transaction == null) {
      return false;
    }
    Completion completion = open.get(transaction);
    if (completion == null) {
      open.values().removeIf(Completion::isOver);
      completion = new Completion(transaction);
      open.put(transaction, completion);
    }
    completion.add(connection, tasks);
    return true;
  }

  boolean isInTransaction() {
    return JtaSuspension.findTransaction(pool) != null;
  }

  /** Atomikos ends the branch of a connection that is closed, and MySQL cannot resume it. */
  void beforeClose(Connection connection) throws SQLException {
    if (open.isEmpty() || !DriverProxy.isOf("com.atomikos.", connection)) {
      return;
    }
    Object transaction = JtaSuspension.findTransaction(pool);
    Completion completion = transaction == null ? null : open.get(transaction);
    if (completion != null
        && connection == completion.latest
        && rows.dialect(connection).has(Trait.XA_CANNOT_RESUME)) {
      completion.check.check(connection, completion.tasks.leaderships(), true);
    }
  }

  private final class Completion extends JtaSynchronization {
    private final Object transaction;
    private final TaskCheck check = new TaskCheck(rows, this::isOver);
    private final boolean isRegistered;
    private Lineage tasks = Lineage.NONE;
    private @Nullable Connection latest;
    private boolean isCompleting;

    Completion(Object transaction) {
      this.transaction = transaction;
      this.isRegistered = tryRegister(transaction);
    }

    void add(Connection connection, Lineage more) throws SQLException {
      latest = connection;
      tasks = tasks.with(more);
      if (isCompleting || !isRegistered) {
        check.check(connection, tasks.leaderships(), true);
      }
    }

    /** Only for one that no {@code afterCompletion} ends. */
    boolean isOver() {
      return !isRegistered && ConnectionLoan.findIsFinished(transaction).orElse(true);
    }

    @Override
    protected void afterCompletion(boolean hasCommitted) {
      open.remove(transaction);
      check.close();
    }

    /** The pool lends its enlisted connection again. */
    @Override
    protected void beforeCompletion() {
      isCompleting = true;
      try {
        if (latest != null && !latest.isClosed()) {
          check.check(latest, tasks.leaderships(), true);
        } else if (!tasks.leaderships().stream().allMatch(check::needsNoCheck)) {
          try (Connection again = pool.getConnection()) {
            check.check(again, tasks.leaderships(), true);
          }
        }
      } catch (SQLException e) {
        throw new IllegalStateException("The fence could not check a task's transaction.", e);
      }
    }
  }
}
