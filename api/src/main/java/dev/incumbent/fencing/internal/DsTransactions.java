package dev.incumbent.fencing.internal;

import java.lang.reflect.Method;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The calling thread's {@code @DSTransactional} transaction. That annotation's library,
 * dynamic-datasource, defers every commit to the method's end, and does not notify Spring.
 */
public final class DsTransactions {
  private static final @Nullable Method CURRENT_ID = findGetter();

  /** The library references an id until its transaction ends. */
  private static final Set<Object> AROUND_LOCKS =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  private DsTransactions() {}

  public static boolean isActive() {
    return findId().isPresent();
  }

  /** Records that the thread is about to acquire a lock. */
  public static void noteLock() {
    findId().ifPresent(AROUND_LOCKS::add);
  }

  /** Whether it began before a lock, whose next holder would terminate it before its commit. */
  public static boolean enclosesLock() {
    return findId().filter(AROUND_LOCKS::contains).isPresent();
  }

  private static Optional<Object> findId() {
    try {
      return Optional.ofNullable(CURRENT_ID == null ? null : CURRENT_ID.invoke(null));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot read the transaction of dynamic-datasource.", e);
    }
  }

  private static @Nullable Method findGetter() {
    try {
      return Class.forName("com.baomidou.dynamic.datasource.tx.TransactionContext")
          .getMethod("getXID");
    } catch (ReflectiveOperationException | LinkageError e) {
      String annotation = "com.baomidou.dynamic.datasource.annotation.DSTransactional";
      if (MissingHooks.isPresent(annotation, DsTransactions.class.getClassLoader())) {
        MissingHooks.report(
            "dynamic-datasource",
            "a @DSTransactional method's writes can commit in parts, or after a lock's release");
      }
      return null;
    }
  }
}
