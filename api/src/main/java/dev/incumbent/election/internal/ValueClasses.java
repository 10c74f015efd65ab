package dev.incumbent.election.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Kotlin's value classes, as lock keys. The compiler passes one as its underlying value where it
 * can, and otherwise boxes it. Both forms must give the same key.
 */
public final class ValueClasses {
  private ValueClasses() {}

  public static boolean isValueClass(Class<?> type) {
    return Stream.of(type.getDeclaredAnnotations())
        .anyMatch(it -> it.annotationType().getName().equals("kotlin.jvm.JvmInline"));
  }

  /** Returns the underlying value of a boxed value class, or else the argument. */
  public static @Nullable Object unbox(@Nullable Object value) {
    if (value == null || !isValueClass(value.getClass())) {
      return value;
    }
    for (Field field : value.getClass().getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers()) && field.trySetAccessible()) {
        try {
          return unbox(field.get(value));
        } catch (IllegalAccessException e) {
          throw new IllegalStateException(e);
        }
      }
    }
    return value;
  }
}
