package dev.incumbent.coordinators.jdbc.internal;

import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Reflective access to drivers and pools, on which this module does not depend. */
final class OptionalTypes {
  private static final Map<String, Optional<Class<?>>> TYPES = new ConcurrentHashMap<>();

  private OptionalTypes() {}

  /** Does not call {@code isWrapperFor}, which Tomcat's pool implements incorrectly. */
  static Optional<Object> unwrap(Wrapper wrapper, String className) {
    Class<?> type = TYPES.computeIfAbsent(className, OptionalTypes::load).orElse(null);
    try {
      return type == null
          ? Optional.empty()
          : Optional.<Object>ofNullable(type.isInstance(wrapper) ? wrapper : wrapper.unwrap(type))
              .filter(type::isInstance);
    } catch (SQLException | RuntimeException _) {
      return Optional.empty();
    }
  }

  static Object constant(String enumName, String name) throws SQLException {
    return invoke(load(enumName).orElseThrow().getEnumConstants()[0], "valueOf", name);
  }

  private static Optional<Class<?>> load(String className) {
    try {
      return Optional.of(Class.forName(className, false, OptionalTypes.class.getClassLoader()));
    } catch (ClassNotFoundException | LinkageError _) {
      return Optional.empty();
    }
  }

  /** Empty if the field is missing, null, or in a module that is not open. */
  static Optional<Object> read(Object owner, String name) {
    for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (field.getName().equals(name) && field.trySetAccessible()) {
          try {
            return Optional.ofNullable(field.get(owner));
          } catch (IllegalAccessException _) {
            return Optional.empty();
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Calls a chain of methods without parameters, such as {@code getHandler.setFlushOnly}. */
  static Object call(Object owner, String chain) throws SQLException {
    Object result = owner;
    for (String name : chain.split("\\.", -1)) {
      result = invoke(result, name);
    }
    return result;
  }

  /** Returns the method's result, or the owner if there is none. */
  static Object invoke(Object owner, String name, Object... arguments) throws SQLException {
    for (Class<?> type = owner.getClass(); type != null; type = type.getSuperclass()) {
      for (Method method : type.getDeclaredMethods()) {
        if (method.getName().equals(name)
            && method.getParameterCount() == arguments.length
            && method.trySetAccessible()) {
          try {
            Object result = method.invoke(owner, arguments);
            return result == null ? owner : result;
          } catch (IllegalAccessException | InvocationTargetException e) {
            throw e.getCause() instanceof SQLException cause ? cause : new SQLException(e);
          }
        }
      }
    }
    throw new SQLException(owner.getClass().getName() + " has no accessible method " + name);
  }
}
