package dev.incumbent.hibernate.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Compares two values whose class has no {@code equals} by their fields. */
@SuppressWarnings("ReferenceEquality")
final class FieldEquality {
  /** The pairs whose comparison is in progress, which end a cycle. */
  private final IdentityHashMap<Object, Object> open = new IdentityHashMap<>();

  /** The modifiers of the fields that are left out. */
  private final int ignored;

  private FieldEquality(int ignored) {
    this.ignored = ignored;
  }

  /**
   * A secret is often transient, so such fields count, unless they differ in every copy.
   *
   * @param twin another copy of the value {@code a}
   */
  static boolean holds(Object a, Object twin, Object b) {
    var strict = new FieldEquality(Modifier.STATIC);
    return strict.areEqual(a, b)
        || (!strict.areEqual(a, twin)
            && new FieldEquality(Modifier.STATIC | Modifier.TRANSIENT).areEqual(a, b));
  }

  private boolean areEqual(@Nullable Object a, @Nullable Object b) {
    if (a == b || a == null || b == null) {
      return a == b;
    } else if (open.containsKey(a)) {
      return open.get(a) == b;
    }
    open.put(a, b);
    boolean isEqual = haveEqualParts(a, b);
    open.remove(a);
    return isEqual;
  }

  private boolean haveEqualParts(Object a, Object b) {
    return switch (a) {
      case Object[] x when b instanceof Object[] y ->
          x.length == y.length && IntStream.range(0, x.length).allMatch(i -> areEqual(x[i], y[i]));
      case Set<?> x when !(x instanceof SequencedSet<?>) && b instanceof Set<?> y -> pairOff(x, y);
      case Collection<?> x when b instanceof Collection<?> y -> areEqual(x.toArray(), y.toArray());
      case Map<?, ?> x when b instanceof Map<?, ?> y -> areEqual(x.entrySet(), y.entrySet());
      case Map.Entry<?, ?> x when b instanceof Map.Entry<?, ?> y ->
          areEqual(x.getKey(), y.getKey()) && areEqual(x.getValue(), y.getValue());
      case Optional<?> x when b instanceof Optional<?> y ->
          areEqual(x.orElse(null), y.orElse(null));
      default -> a.getClass() == b.getClass() && haveEqualFields(a, b);
    };
  }

  private boolean pairOff(Collection<?> a, Collection<?> b) {
    List<?> left = new ArrayList<>(b);
    for (Object element : a) {
      var partner = IntStream.range(0, left.size()).filter(i -> areEqual(element, left.get(i)));
      int index = partner.findFirst().orElse(-1);
      if (index < 0) {
        return false;
      }
      left.remove(index);
    }
    return left.isEmpty();
  }

  private boolean haveEqualFields(Object a, Object b) {
    if (a.getClass().getClassLoader() == null || a instanceof Enum<?>) {
      return Objects.deepEquals(a, b);
    }
    try {
      for (Class<?> type = a.getClass(); type != null; type = type.getSuperclass()) {
        for (Field field : type.getDeclaredFields()) {
          if ((field.getModifiers() & ignored) == 0) {
            var _ = field.trySetAccessible();
            if (!areEqual(field.get(a), field.get(b))) {
              return false;
            }
          }
        }
      }
      return true;
    } catch (IllegalAccessException _) {
      return a.equals(b);
    }
  }
}
