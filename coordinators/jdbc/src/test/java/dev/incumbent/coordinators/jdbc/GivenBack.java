package dev.incumbent.coordinators.jdbc;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;

/**
 * How often each connection of a data source was given back. A pool may have lent it to somebody
 * else by the second time.
 */
final class GivenBack {
  private final Map<Connection, AtomicInteger> times = new ConcurrentHashMap<>();

  /** The same data source, counted. */
  DataSource counted(DataSource source) {
    return proxy(
        DataSource.class,
        (_, method, arguments) -> {
          Object result = call(method, source, arguments);
          return result instanceof Connection connection ? counted(connection) : result;
        });
  }

  private Connection counted(Connection connection) {
    AtomicInteger closed = new AtomicInteger();
    times.put(connection, closed);
    return proxy(
        Connection.class,
        (_, method, arguments) -> {
          if (method.getName().equals("close")) {
            closed.incrementAndGet();
          }
          return call(method, connection, arguments);
        });
  }

  private static Object call(Method method, Object target, Object... arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(GivenBack.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  List<Integer> times() {
    return times.values().stream().map(AtomicInteger::get).toList();
  }
}
