package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Wrapper;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reports the writes of an unwrapped object to the open audits. It fences nothing, because the
 * audit must see what happens in production, where the caller has the driver's object itself.
 */
@SuppressWarnings("ReferenceEquality")
final class AuditedDriver implements InvocationHandler {
  private final Object driver;
  private final String prepared;
  private final ConnectionTransaction transaction;
  private final List<String> batch = new ArrayList<>();

  private AuditedDriver(Object driver, String prepared, ConnectionTransaction transaction) {
    this.driver = driver;
    this.prepared = prepared;
    this.transaction = transaction;
  }

  /** Returns the object itself if no audit is open, or if a proxy cannot have that type. */
  static Object around(
      Object driver, Class<?> type, String prepared, ConnectionTransaction transaction) {
    if (!transaction.isAudited() || !type.isInterface() || !(driver instanceof Wrapper)) {
      return driver;
    }
    Object proxy =
        DriverProxy.before(Object.class, driver, new AuditedDriver(driver, prepared, transaction));
    return type.isInstance(proxy) ? proxy : driver;
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    String name = method.getName();
    Object first = args == null ? null : args[0];
    String sql = first instanceof String text ? text : prepared;
    Object answer;
    try {
      answer = DriverProxy.pass(driver, method, args);
    } finally {
      report(name, first, sql);
    }
    Class<?> type = first instanceof Class<?> wanted ? wanted : method.getReturnType();
    if (answer == driver && type.isInstance(proxy)) {
      return proxy;
    }
    return answer == null ? null : around(answer, type, sql, transaction);
  }

  private void report(String name, @Nullable Object first, String sql) {
    if (name.equals("addBatch") && first != null) {
      batch.add(sql);
    } else if (name.equals("clearBatch")) {
      batch.clear();
    } else if (name.startsWith("execute") && name.endsWith("Batch") && !batch.isEmpty()) {
      transaction.audit(batch);
      batch.clear();
    } else if (name.startsWith("execute") || name.startsWith("execSQL")) {
      transaction.audit(List.of(sql));
    } else if (DriverProxy.WRITES_ROW.contains(name)) {
      transaction.audit(List.of("ResultSet." + name + "()"));
    } else if (name.equals("commit")
        || (name.equals("setAutoCommit") && Boolean.TRUE.equals(first))) {
      transaction.auditEndOnDriver(true);
    } else if (name.equals("rollback") && first == null) {
      transaction.auditEndOnDriver(false);
    }
  }
}
