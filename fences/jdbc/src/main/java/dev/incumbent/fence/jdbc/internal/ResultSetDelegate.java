package dev.incumbent.fence.jdbc.internal;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.UndeclaredThrowableException;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a proxy for a result set, so that reading rows needs no reflection.
 *
 * <p>{@code next}, {@code wasNull}, {@code findColumn} and the column getters that do not return an
 * interface call the driver directly. All other methods go to the proxy's handler. The build
 * generates them with {@code src/main/generator/ResultSetGenerator.java}. The generated class is
 * public, because libraries call a result set through its own class by reflection.
 */
public abstract class ResultSetDelegate implements ResultSet {
  /** Whether a caller could cast a class to an interface that only a proxy can implement. */
  private static final ClassValue<Boolean> NEEDS_PROXY =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          for (Class<?> each : type.getInterfaces()) {
            boolean isDbcpInternal = each.getName().endsWith(".pool2.TrackedUse");
            if (!isDbcpInternal
                && Modifier.isPublic(each.getModifiers())
                && !each.isAssignableFrom(ResultSet.class)) {
              return true;
            }
          }
          return type.getSuperclass() != null && get(type.getSuperclass());
        }
      };

  private static final Method NEXT = method("next");

  /** Returns what to throw for the error of a direct call. */
  public interface ErrorMapper {
    Exception map(SQLException error, boolean ranSql);
  }

  /** Wraps a result of {@code getObject}, which can be a cursor or a large object. */
  public interface ValueWrapper {
    @Nullable Object wrap(Object value) throws SQLException;
  }

  final ResultSet target;
  private final ErrorMapper errors;
  private final ValueWrapper values;
  private final InvocationHandler calls;
  private boolean interceptsNext;

  ResultSetDelegate(
      ResultSet target, ErrorMapper errors, ValueWrapper values, InvocationHandler calls) {
    this.target = target;
    this.errors = errors;
    this.values = values;
    this.calls = calls;
  }

  /** False if the target has interfaces beyond JDBC's. */
  public static boolean canReplace(ResultSet target) {
    return !NEEDS_PROXY.get(target.getClass());
  }

  /** Sends {@code next} to the handler too, for a result whose rows may still be on the server. */
  public final ResultSet interceptingNext(boolean value) {
    interceptsNext = value;
    return this;
  }

  @Override
  public final boolean next() throws SQLException {
    if (interceptsNext) {
      return Boolean.TRUE.equals(intercept(NEXT, null));
    }
    try {
      return target.next();
    } catch (SQLException e) {
      throw failure(e, true);
    }
  }

  static Method method(String name, Class<?>... parameters) {
    try {
      return ResultSet.class.getMethod(name, parameters);
    } catch (NoSuchMethodException e) {
      throw new LinkageError("ResultSet has no method " + name, e);
    }
  }

  final @Nullable Object intercept(Method method, @Nullable Object @Nullable [] args)
      throws SQLException {
    try {
      return calls.invoke(this, method, args);
    } catch (SQLException | RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new UndeclaredThrowableException(e);
    }
  }

  /** Skips the most common values, because a test for an interface is slow when it fails. */
  final @Nullable Object wrap(@Nullable Object value) throws SQLException {
    return value == null || value instanceof String || value instanceof Number
        ? value
        : values.wrap(value);
  }

  final SQLException failure(SQLException error, boolean ranSql) {
    Exception mapped = errors.map(error, ranSql);
    if (mapped instanceof SQLException checked) {
      return checked;
    }
    throw mapped instanceof RuntimeException e ? e : new UndeclaredThrowableException(mapped);
  }

  @Override
  public String toString() {
    return target.toString();
  }
}
