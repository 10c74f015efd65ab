package dev.incumbent.fence.jdbc.internal.connections;

import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** Calls pools and transaction managers that may be absent. Each failure yields null. */
final class OptionalMethods {
  private OptionalMethods() {}

  static @Nullable Method find(String type, String method) {
    try {
      return Class.forName(type, false, OptionalMethods.class.getClassLoader()).getMethod(method);
    } catch (ReflectiveOperationException | LinkageError _) {
      return null;
    }
  }

  static @Nullable Object call(@Nullable Object owner, String method) {
    try {
      return owner == null ? null : call(owner, owner.getClass().getMethod(method));
    } catch (NoSuchMethodException _) {
      return null;
    }
  }

  static @Nullable Object call(@Nullable Object owner, Method method) {
    try {
      return method.invoke(owner);
    } catch (ReflectiveOperationException | LinkageError _) {
      return null;
    }
  }
}
