package dev.incumbent.fence.jdbc.internal.connections;

import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import dev.incumbent.fencing.internal.MissingHooks;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tells one JTA transaction of a connection from the next, without a round trip. A transaction
 * manager ends them unseen by the fence. Agroal needs nothing here: it closes its connections then.
 *
 * <p>Threads: not thread-safe, except for {@link #hasEnded}.
 */
public final class JtaEnlistment {
  private static final @Nullable Method DBCP_CONTEXT =
      OptionalMethods.find(
          "org.apache.commons.dbcp2.managed.ManagedConnection", "getTransactionContext");

  private static final MethodByClass CONTEXTS = new MethodByClass("getTransactionContext");
  private static final MethodByClass COMPLETIONS = new MethodByClass("isTransactionComplete");

  static final @Nullable Method ATOMIKOS_MANAGER =
      OptionalMethods.find(
          "com.atomikos.icatch.config.Configuration", "getCompositeTransactionManager");
  private static final @Nullable Method ATOMIKOS_TRANSACTION =
      OptionalMethods.find(
          "com.atomikos.icatch.CompositeTransactionManager", "getCompositeTransaction");

  private static final @Nullable Method ATOMIKOS_ROLLBACK =
      OptionalMethods.find("com.atomikos.icatch.CompositeTransaction", "setRollbackOnly");

  private static final String UNCHECKED =
      "a connection that serves several JTA transactions could write without the fence's check";

  private final Connection pooled;
  private final boolean isDbcp;
  private volatile @Nullable Object transaction;

  JtaEnlistment(Connection pooled) {
    this.pooled = pooled;
    // By parts of the name, to include a later major version and Tomcat's repackaged copy.
    String type = pooled.getClass().getName();
    isDbcp = type.contains(".dbcp") && type.contains(".managed.");
  }

  /** Remembers the connection's current JTA transaction, or that it has none. */
  public void remember() throws SQLException {
    transaction = current();
  }

  /** Throws if the pool no longer shows its transactions. */
  public void requireHooks() {
    if ((ATOMIKOS_MANAGER == null || ATOMIKOS_TRANSACTION == null || ATOMIKOS_ROLLBACK == null)
        && DriverProxy.isOf("com.atomikos.", pooled)) {
      throw MissingHooks.rejection(
          "atomikos", UNCHECKED + ", or report a rejected commit as successful");
    }
    if (isDbcp && CONTEXTS.get(pooled.getClass()).isEmpty()) {
      throw MissingHooks.rejection("commons-dbcp", UNCHECKED);
    }
  }

  public boolean isActive() throws SQLException {
    return current() != null;
  }

  public boolean hasChanged() throws SQLException {
    return !Objects.equals(current(), transaction);
  }

  /** Whether DBCP has completed the remembered transaction, and may have lent its session again. */
  boolean hasEnded() {
    Object last = transaction;
    return last != null
        && COMPLETIONS
            .get(last.getClass())
            .filter(it -> Boolean.TRUE.equals(OptionalMethods.call(last, it)))
            .isPresent();
  }

  /** By default, Atomikos reports success for the commit of a session that has ended. */
  public void forbidCommit(Exception reason) {
    try {
      if (ATOMIKOS_ROLLBACK != null
          && ATOMIKOS_ROLLBACK.getDeclaringClass().isInstance(transaction)) {
        ATOMIKOS_ROLLBACK.invoke(transaction);
      }
    } catch (ReflectiveOperationException e) {
      reason.addSuppressed(e);
    }
  }

  private @Nullable Object current() throws SQLException {
    try {
      if (ATOMIKOS_MANAGER != null
          && ATOMIKOS_TRANSACTION != null
          && DriverProxy.isOf("com.atomikos.", pooled)) {
        Object manager = ATOMIKOS_MANAGER.invoke(null);
        return manager == null ? null : ATOMIKOS_TRANSACTION.invoke(manager);
      }
      Method context = isDbcp ? CONTEXTS.get(pooled.getClass()).orElse(null) : DBCP_CONTEXT;
      Object managed =
          context == null ? null : DriverProxy.unwrap(pooled, context.getDeclaringClass());
      if (context == null || managed == null) {
        return null;
      }
      // The pool enlists a connection when it is used.
      var _ = pooled.getAutoCommit();
      return context.invoke(managed);
    } catch (ReflectiveOperationException e) {
      throw new SQLException("The fence cannot identify the connection's JTA transaction.", e);
    }
  }

  private static final class MethodByClass extends ClassValue<Optional<Method>> {
    private final String name;

    MethodByClass(String name) {
      this.name = name;
    }

    @Override
    protected Optional<Method> computeValue(Class<?> type) {
      try {
        return Optional.of(type.getMethod(name));
      } catch (NoSuchMethodException | LinkageError _) {
        return Optional.empty();
      }
    }
  }
}
