package dev.incumbent.fence.jdbc.internal.connections;

import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Suspends the calling thread's JTA transaction until {@link #close}, as {@code NOT_SUPPORTED}
 * does. A JTA pool otherwise lends that transaction's connection, on which Incumbent's own
 * statements cannot commit. The work stays on the caller's thread, so it keeps its interrupts, its
 * leadership and a data source's routing. The transaction's timeout keeps running.
 *
 * <p>It knows the managers of the pools that the fence supports: Narayana with Agroal, Atomikos,
 * and that of DBCP's managed pool. It does nothing on a thread without a transaction.
 */
public final class JtaSuspension implements AutoCloseable {
  private static final int STATUS_MARKED_ROLLBACK = 1;
  private static final @Nullable Method DBCP_MANAGER =
      OptionalMethods.find(
          "org.apache.commons.dbcp2.managed.BasicManagedDataSource", "getTransactionManager");

  private @Nullable Object manager;
  private @Nullable Object transaction;

  /** Close it on the same thread, after the connections that were borrowed in the meantime. */
  public JtaSuspension(DataSource pool) {
    for (Object each : managers(pool)) {
      if (transaction == null) {
        manager = each;
        transaction = OptionalMethods.call(each, "suspend");
      }
    }
  }

  /** Returns the calling thread's transaction, or null if it has none. */
  public static @Nullable Object findTransaction(DataSource pool) {
    return managers(pool).stream()
        .flatMap(each ->
            Stream.of("getTransaction", "getCompositeTransaction")
                .flatMap(it -> Stream.ofNullable(OptionalMethods.call(each, it))))
        .findFirst()
        .orElse(null);
  }

  /**
   * Whether the calling thread has a transaction, and is not one of its listeners after its end. A
   * transaction that has timed out counts, because its work must not commit.
   */
  public static boolean hasOpenTransaction(DataSource pool) {
    Object transaction = findTransaction(pool);
    return transaction != null
        && !(OptionalMethods.call(transaction, "getStatus") instanceof Integer status
            && status > STATUS_MARKED_ROLLBACK
            && StackWalker.getInstance()
                .walk(all -> all.anyMatch(it -> it.getMethodName().equals("afterCompletion"))));
  }

  private static List<Object> managers(DataSource pool) {
    List<Object> found = new ArrayList<>();
    addManager(found, null, ConnectionLoan.NARAYANA);
    addManager(found, null, JtaEnlistment.ATOMIKOS_MANAGER);
    try {
      if (DBCP_MANAGER != null && pool.isWrapperFor(DBCP_MANAGER.getDeclaringClass())) {
        addManager(found, pool.unwrap(DBCP_MANAGER.getDeclaringClass()), DBCP_MANAGER);
      }
    } catch (SQLException | RuntimeException _) {
      // A wrapper that hides its pool, or a routing data source without a target.
    }
    return found;
  }

  private static void addManager(
      List<Object> found, @Nullable Object owner, @Nullable Method getManager) {
    if (getManager != null) {
      Optional.ofNullable(OptionalMethods.call(owner, getManager)).ifPresent(found::add);
    }
  }

  /** Resumes the transaction, even if it has timed out, so that its owner learns of that. */
  @Override
  public void close() {
    if (manager == null || transaction == null) {
      return;
    }
    try {
      // The parameter is a javax, a jakarta or an Atomikos transaction.
      for (Method method : manager.getClass().getMethods()) {
        if (method.getName().equals("resume") && method.getParameterCount() == 1) {
          method.invoke(manager, transaction);
          return;
        }
      }
      throw new NoSuchMethodException("resume");
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("The caller's JTA transaction could not be resumed.", e);
    }
  }
}
