package dev.incumbent.fence.jdbc.internal.connections;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.sql.DataSource;

/**
 * What runs once the open transaction of a fenced connection has committed, whichever framework
 * commits it. Nothing may depend on it: it misses an implicit commit, one that is unconfirmed, and
 * one after a rollback to a savepoint.
 *
 * <p>Threads: like its connection.
 */
public final class CommitActions {
  private final Set<Runnable> actions = new LinkedHashSet<>();

  /**
   * Does nothing unless the connection is fenced, or the thread has a JTA transaction, whose
   * connections do not see its commit. An action must not throw. Equal ones may run only once.
   */
  public static void register(DataSource pool, Connection connection, Runnable action)
      throws SQLException {
    Object transaction = JtaSuspension.findTransaction(pool);
    if (transaction != null) {
      var _ =
          new JtaSynchronization() {
            @Override
            protected void afterCompletion(boolean hasCommitted) {
              if (hasCommitted) {
                action.run();
              }
            }
          }.tryInterpose(transaction);
    } else if (connection.isWrapperFor(CommitActions.class)) {
      connection.unwrap(CommitActions.class).actions.add(action);
    }
  }

  /** Call it as the transaction ends. */
  public List<Runnable> take() {
    List<Runnable> taken = List.copyOf(actions);
    actions.clear();
    return taken;
  }
}
