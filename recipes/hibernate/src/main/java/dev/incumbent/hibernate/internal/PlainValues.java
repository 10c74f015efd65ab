package dev.incumbent.hibernate.internal;

import java.lang.reflect.RecordComponent;
import java.net.URI;
import java.time.ZoneId;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalAmount;
import java.util.Arrays;
import java.util.Collection;
import java.util.Currency;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Recognizes arguments that cannot contain an entity. */
final class PlainValues {
  /** Also ends a cycle. */
  private static final int MAX_DEPTH = 8;

  private static final List<Class<?>> TYPES =
      List.of(
          Boolean.class,
          Character.class,
          CharSequence.class,
          Currency.class,
          Date.class,
          Enum.class,
          Locale.class,
          Number.class,
          TemporalAccessor.class,
          TemporalAmount.class,
          URI.class,
          UUID.class,
          ZoneId.class);

  private PlainValues() {}

  static boolean areAll(@Nullable Object[] arguments) {
    return isPlain(arguments, MAX_DEPTH);
  }

  private static boolean isPlain(@Nullable Object value, int depth) {
    if (value == null || TYPES.stream().anyMatch(it -> it.isInstance(value))) {
      return true;
    }
    return depth > 0
        && findParts(value)
            .filter(parts -> parts.stream().allMatch(it -> isPlain(it, depth - 1)))
            .isPresent();
  }

  /** Opens only the JDK's containers, because iterating over a lazy collection would load it. */
  private static Optional<Collection<?>> findParts(Object value) {
    Class<?> type = value.getClass();
    boolean isOfJdk = type.getClassLoader() == null;
    if (type.isArray()) {
      return Optional.of(value instanceof Object[] parts ? Arrays.asList(parts) : List.of());
    } else if (type.isRecord()) {
      return Optional.of(
          Arrays.stream(type.getRecordComponents()).map(it -> read(it, value)).toList());
    } else if (isOfJdk && value instanceof Map<?, ?> map) {
      return Optional.of(List.of(map.keySet(), map.values()));
    } else if (value instanceof Optional<?> optional) {
      return Optional.of(optional.stream().toList());
    }
    return isOfJdk && value instanceof Collection<?> parts ? Optional.of(parts) : Optional.empty();
  }

  /** A component that cannot be read counts as an unknown object. */
  private static @Nullable Object read(RecordComponent component, Object owner) {
    try {
      var accessor = component.getAccessor();
      return accessor.trySetAccessible() ? accessor.invoke(owner) : component;
    } catch (ReflectiveOperationException _) {
      return component;
    }
  }
}
