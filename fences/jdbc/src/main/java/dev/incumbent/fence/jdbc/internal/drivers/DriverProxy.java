package dev.incumbent.fence.jdbc.internal.drivers;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.fencing.internal.DsTransactions;
import dev.incumbent.spi.internal.Causes;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A proxy that forwards calls to a driver's object. */
@SuppressWarnings("ReferenceEquality")
public final class DriverProxy {
  public static final Set<String> WRITES_ROW = Set.of("insertRow", "updateRow", "deleteRow");
  private static final Set<String> FETCHES = Set.of("next", "getMoreResults");

  private static final List<String> TRANSPARENT =
      List.of(
          ApplicationPool.HIKARI_PACKAGE,
          "io.agroal.",
          "org.apache.commons.dbcp2.",
          "org.apache.tomcat.",
          "software.amazon.jdbc.",
          "org.postgresql.",
          "com.mysql.",
          "org.mariadb.",
          "org.h2.",
          "org.sqlite.");

  private static final List<Class<?>> KINDS =
      List.of(Connection.class, Statement.class, ResultSet.class, DatabaseMetaData.class);

  /** A driver class's public interfaces. JDBC's come first, so they win for duplicate methods. */
  private static final ClassValue<Class<?>[]> INTERFACES =
      new ClassValue<>() {
        @Override
        protected Class<?>[] computeValue(Class<?> driver) {
          Set<Class<?>> types = new LinkedHashSet<>();
          KINDS.stream().filter(kind -> kind.isAssignableFrom(driver)).forEach(types::add);
          for (Class<?> type = driver; type != null; type = type.getSuperclass()) {
            for (Class<?> each : type.getInterfaces()) {
              if (Modifier.isPublic(each.getModifiers())) {
                types.add(each);
              }
            }
          }
          return types.toArray(Class<?>[]::new);
        }
      };

  private DriverProxy() {}

  /** A proxy that implements every public interface of the target. */
  public static <T> T before(Class<T> kind, T target, InvocationHandler calls) {
    return proxy(kind, new ProxyCalls(target, calls, false));
  }

  /** Like {@link #before}, for a handler that passes commits and rollbacks straight on. */
  public static Connection transparent(Connection target, InvocationHandler calls) {
    return proxy(Connection.class, new ProxyCalls(target, calls, true));
  }

  private static <T> T proxy(Class<T> kind, ProxyCalls calls) {
    Class<?> driver = calls.target().getClass();
    return kind.cast(
        Proxy.newProxyInstance(driver.getClassLoader(), INTERFACES.get(driver), calls));
  }

  private record ProxyCalls(Object target, InvocationHandler calls, boolean isTransparent)
      implements InvocationHandler {
    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] args) throws Throwable {
      return method.getName().equals("equals")
          ? proxy == args[0]
          : calls.invoke(proxy, method, args);
    }
  }

  /** Whether the connection is known to pass {@code commit} and {@code rollback} straight on. */
  public static boolean isTransparent(Object connection) {
    if (Proxy.isProxyClass(connection.getClass())
        && Proxy.getInvocationHandler(connection) instanceof ProxyCalls own
        && own.isTransparent()) {
      return isTransparent(own.target());
    }
    // P6Spy can be above dynamic-datasource.
    return TRANSPARENT.stream().anyMatch(it -> isOf(it, connection))
        || (isOf("com.p6spy.", connection) && !DsTransactions.isActive());
  }

  /** Whether the object, or its handler if it is a proxy, comes from that package. */
  public static boolean isOf(String prefix, Object object) {
    Object own =
        Proxy.isProxyClass(object.getClass()) ? Proxy.getInvocationHandler(object) : object;
    return own.getClass().getName().startsWith(prefix);
  }

  /** Null if the wrapper has no such object, or is closed. */
  public static <T> @Nullable T unwrap(Wrapper wrapper, Class<T> type) {
    try {
      return wrapper.isWrapperFor(type) ? type.cast(wrapper.unwrap(type)) : null;
    } catch (SQLException | RuntimeException _) {
      return null;
    }
  }

  public static boolean runsSql(Method method) {
    String name = method.getName();
    return name.startsWith("execute") || FETCHES.contains(name) || WRITES_ROW.contains(name);
  }

  /** Whether the method belongs to the driver's own API. */
  public static boolean isBeyondJdbc(Method method) {
    return !method.getDeclaringClass().getName().startsWith("java.");
  }

  /** Like {@link #pass}, but unwraps to a pool's connection itself, so that it can be evicted. */
  public static @Nullable Object passToPool(
      Connection target, Method method, @Nullable Object @Nullable [] args) throws Throwable {
    boolean isTarget =
        method.getName().equals("unwrap")
            && args != null
            && args[0] instanceof Class<?> type
            && !type.isInterface()
            && type.isInstance(target);
    return isTarget ? target : pass(target, method, args);
  }

  /**
   * Like {@link #pass}, but ends the connection after an {@code Error}. That can leave half a reply
   * unread, so that the next call, even a rollback, waits forever or reads the rest as its own.
   * Frameworks provoke a {@code LinkageError} to find out which methods a driver has.
   */
  public static @Nullable Object passOrAbort(
      Connection connection, Object target, Method method, @Nullable Object @Nullable [] args)
      throws Throwable {
    try {
      return pass(target, method, args);
    } catch (SQLException | Error e) {
      abortIfBroken(connection, e);
      throw e;
    }
  }

  /** See {@link #passOrAbort}. MySQL's driver reports some OutOfMemoryErrors as SQL errors. */
  public static void abortIfBroken(Connection connection, Throwable failure) {
    boolean isBroken =
        failure instanceof SQLException e
            ? "HY001".equals(e.getSQLState()) && Causes.root(e) instanceof Error
            : failure instanceof Error && !(failure instanceof LinkageError);
    if (isBroken && !DriverConnections.abort(connection)) {
      DriverConnections.discard(connection);
    }
  }

  /** Calls the driver, and throws what it throws. */
  public static @Nullable Object pass(
      Object target, Method method, @Nullable Object @Nullable [] args) throws Throwable {
    try {
      return method.invoke(target, args);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }
}
