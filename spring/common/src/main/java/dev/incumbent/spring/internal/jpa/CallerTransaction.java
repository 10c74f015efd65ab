package dev.incumbent.spring.internal.jpa;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spring.LeaderOnly;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * The transaction that was open when a {@link LeaderOnly} method was called.
 *
 * <p>The fence checks a transaction from its first statement under a leadership. If the method
 * joins this one, it may run none: JPA and batches write at the caller's commit, when the thread
 * has no leadership any more. So one is run before the method.
 */
public final class CallerTransaction {
  private static final String ANY_STATEMENT = "SELECT 1";

  private final Map<Object, Object> resources;

  private CallerTransaction(Map<Object, Object> resources) {
    this.resources = resources;
  }

  /** The calling thread's. */
  public static Optional<CallerTransaction> find() {
    return TransactionSynchronizationManager.isActualTransactionActive()
        ? Optional.of(
            new CallerTransaction(
                new HashMap<>(TransactionSynchronizationManager.getResourceMap())))
        : Optional.empty();
  }

  /**
   * Fences this transaction until its commit, unless the transaction advice has suspended it.
   *
   * @throws IllegalStateException if it is an ORM transaction that does not expose its connection
   */
  public void fenceIfJoined(String method) {
    Map<Object, Object> joined = new HashMap<>(resources);
    joined.entrySet().retainAll(TransactionSynchronizationManager.getResourceMap().entrySet());
    boolean hasConnection = false;
    for (Map.Entry<Object, Object> resource : joined.entrySet()) {
      if (resource.getKey() instanceof DataSource source
          && resource.getValue() instanceof ConnectionHolder holder) {
        hasConnection = true;
        fence(source, holder);
      }
    }
    if (!hasConnection && joined.values().stream().anyMatch(OpenView::isOrmTransaction)) {
      throw new IllegalStateException(
          method
              + " cannot be fenced, because it joins its caller's transaction, whose manager does"
              + " not expose the JDBC connection. Call it outside a transaction, or give it"
              + " @Transactional(propagation = REQUIRES_NEW).");
    }
  }

  /** Fences the connections of this transaction until its commit. */
  public void fence() {
    resources.forEach((key, value) -> {
      if (key instanceof DataSource source && value instanceof ConnectionHolder holder) {
        fence(source, holder);
      }
    });
  }

  private static void fence(DataSource source, ConnectionHolder holder) {
    try {
      if (source.isWrapperFor(FencedDataSource.class)) {
        try (Statement statement = holder.getConnection().createStatement()) {
          statement.execute(ANY_STATEMENT);
        }
      }
    } catch (SQLException e) {
      throw new UncategorizedSQLException("Fencing the caller's transaction", ANY_STATEMENT, e);
    }
  }
}
