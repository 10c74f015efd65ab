package dev.incumbent.core.records;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/**
 * Gives each field of a node a wrong value, one at a time, and collects the beliefs that then fail.
 * The node is left as it was. An optional or a collection is emptied, or gets the contents of one
 * from another place or time.
 */
final class FieldCorruption {
  private static final String PREFIX = "broken invariant: ";
  private static final Object PLACEHOLDER = new Object();

  private final Set<String> broken = new TreeSet<>();

  /** The first value of each type that was not empty. */
  private final Map<Type, Object> donors = new HashMap<>();

  Set<String> broken() {
    return broken;
  }

  void damage(RecordCoordinator node) {
    try {
      visit(node, node, Collections.newSetFromMap(new IdentityHashMap<>()));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
    node.checkInvariants();
  }

  private void visit(RecordCoordinator node, Object owner, Set<Object> visited)
      throws ReflectiveOperationException {
    Class<?> type = owner.getClass();
    if (!type.getName().startsWith(getClass().getPackageName())
        || type.isRecord()
        || type.isEnum()
        || type.isSynthetic()
        || !visited.add(owner)) {
      return;
    }
    for (Field field : type.getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())) {
        field.setAccessible(true);
        Object value = field.get(owner);
        for (Object wrong : wrongValues(field.getGenericType(), value)) {
          field.set(owner, wrong);
          check(node);
          field.set(owner, value);
        }
        for (Object part : partsOf(value)) {
          visit(node, part, visited);
        }
      }
    }
  }

  private void check(RecordCoordinator node) {
    try {
      node.checkInvariants();
    } catch (IllegalStateException e) {
      broken.add(e.getMessage().substring(PREFIX.length()));
    } catch (ClassCastException _) {
      // A belief has looked inside the placeholder, which shows nothing.
    }
  }

  private static List<?> partsOf(Object value) {
    if (value instanceof Optional<?> it) {
      return it.stream().toList();
    } else if (value instanceof Map<?, ?> it) {
      return List.copyOf(it.values());
    }
    return value instanceof Collection<?> it ? List.copyOf(it) : List.of(value);
  }

  private List<?> wrongValues(Type type, Object value) throws ReflectiveOperationException {
    if (value instanceof Boolean it) {
      return List.of(!it);
    } else if (value instanceof Long) {
      return List.of(0L, -1L, Long.MAX_VALUE);
    } else if (value instanceof Integer) {
      return List.of(0, -1, Integer.MAX_VALUE);
    } else if (value instanceof OptionalLong) {
      return List.of(OptionalLong.empty(), OptionalLong.of(1));
    } else if (value instanceof Enum<?> it) {
      return List.of(it.getDeclaringClass().getEnumConstants());
    } else if (!(value instanceof Optional
        || value instanceof Map
        || value instanceof Collection)) {
      return List.of();
    }
    return wrongContents(type, value);
  }

  private List<?> wrongContents(Type type, Object value) throws ReflectiveOperationException {
    boolean isOptional = value instanceof Optional;
    List<Object> wrong = new ArrayList<>();
    wrong.add(isOptional ? Optional.empty() : union(value, List.of()));
    Object donor = donors.get(type);
    if (donor != null) {
      wrong.add(isOptional ? donor : union(value, List.of(value, donor)));
    } else if (isOptional || value instanceof Deque) {
      // For a field that is empty between events, or in all these states.
      wrong.add(isOptional ? Optional.of(PLACEHOLDER) : new ArrayDeque<>(List.of(PLACEHOLDER)));
    }
    if (donor == null && !partsOf(value).isEmpty()) {
      donors.put(type, isOptional ? value : union(value, List.of(value)));
    }
    return wrong;
  }

  /** A new map or collection of the same class as {@code like}. */
  @SuppressWarnings("unchecked")
  private static Object union(Object like, List<Object> parts) throws ReflectiveOperationException {
    Object union = like.getClass().getConstructor().newInstance();
    for (Object part : parts) {
      if (part instanceof Map<?, ?> it) {
        ((Map<Object, Object>) union).putAll(it);
      } else {
        ((Collection<Object>) union).addAll((Collection<?>) part);
      }
    }
    return union;
  }
}
