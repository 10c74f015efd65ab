package dev.incumbent.fencing.internal;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/**
 * The calling thread's {@code @DSTransactional} transaction. That annotation's library,
 * dynamic-datasource, defers every commit to the method's end, and does not notify Spring.
 */
public final class DsTransactions {
  private static final @Nullable Method CURRENT_ID = findGetter();

  private static final boolean LACKS_HOOK =
      CURRENT_ID == null
          && isPresent("com.baomidou.dynamic.datasource.annotation.DSTransactional")
          // The library cannot run without spring-tx, which also hides the hook.
          && isPresent("org.springframework.transaction.support.TransactionSynchronization");

  private DsTransactions() {}

  /** Throws if the library is present, and no longer shows its transactions. */
  public static boolean isActive() {
    if (LACKS_HOOK) {
      throw MissingHooks.rejection(
          "dynamic-datasource",
          "a @DSTransactional method's writes could commit in parts, or after a lock's release");
    }
    try {
      return CURRENT_ID != null && CURRENT_ID.invoke(null) != null;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot read the transaction of dynamic-datasource.", e);
    }
  }

  private static boolean isPresent(String type) {
    return MissingHooks.isPresent(type, DsTransactions.class.getClassLoader());
  }

  private static @Nullable Method findGetter() {
    try {
      return Class.forName("com.baomidou.dynamic.datasource.tx.TransactionContext")
          .getMethod("getXID");
    } catch (ReflectiveOperationException | LinkageError _) {
      return null;
    }
  }
}
