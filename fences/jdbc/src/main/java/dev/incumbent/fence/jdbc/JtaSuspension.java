package dev.incumbent.fence.jdbc;

import java.lang.reflect.Method;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jetbrains.annotations.ApiStatus;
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
@ApiStatus.Internal
public final class JtaSuspension implements AutoCloseable {
  private static final @Nullable Method DBCP_MANAGER =
      JtaEnlistment.find(
          "org.apache.commons.dbcp2.managed.BasicManagedDataSource", "getTransactionManager");

  private @Nullable Object manager;
  private @Nullable Object transaction;

  /** Close it on the same thread, after the connections that were borrowed in the meantime. */
  public JtaSuspension(DataSource pool) {
    suspend(null, ConnectionLoan.NARAYANA);
    suspend(null, JtaEnlistment.ATOMIKOS_MANAGER);
    try {
      if (DBCP_MANAGER != null && pool.isWrapperFor(DBCP_MANAGER.getDeclaringClass())) {
        suspend(pool.unwrap(DBCP_MANAGER.getDeclaringClass()), DBCP_MANAGER);
      }
    } catch (SQLException | RuntimeException e) {
      // A wrapper that hides its pool, or a routing data source without a target.
    }
  }

  private void suspend(@Nullable Object owner, @Nullable Method getManager) {
    if (transaction == null && getManager != null) {
      manager = ConnectionLoan.call(owner, getManager);
      transaction = ConnectionLoan.call(manager, "suspend");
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
