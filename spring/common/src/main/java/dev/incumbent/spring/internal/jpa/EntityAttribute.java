package dev.incumbent.spring.internal.jpa;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.hibernate.Hibernate;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.type.BasicType;
import org.hibernate.type.CollectionType;
import org.hibernate.type.ComponentType;
import org.hibernate.type.Type;
import org.hibernate.type.descriptor.java.spi.FormatMapperBasedJavaType;
import org.jspecify.annotations.Nullable;

/** One attribute of an entity that Hibernate manages. No method runs a statement. */
record EntityAttribute(EntityEntry entry, int index) {
  /** Empty for an entity that a flush would not update. */
  static List<EntityAttribute> of(@Nullable EntityEntry entry) {
    return entry == null || entry.getStatus() != Status.MANAGED || entry.getLoadedState() == null
        ? List.of()
        : IntStream.range(0, entry.getLoadedState().length)
            .mapToObj(index -> new EntityAttribute(entry, index))
            .toList();
  }

  /** False for a lazy attribute of an enhanced class, until it is used. */
  static boolean isFetched(@Nullable Object value) {
    return value != LazyPropertyInitializer.UNFETCHED_PROPERTY;
  }

  String name() {
    return entry.getPersister().getPropertyNames()[index];
  }

  Type type() {
    return entry.getPersister().getPropertyTypes()[index];
  }

  boolean isVersion() {
    return entry.getPersister().isVersioned()
        && name()
            .equals(
                entry.getPersister().getVersionMapping().getVersionAttribute().getAttributeName());
  }

  /** The value that the session believes to be stored. */
  @Nullable Object known() {
    return entry.getLoadedState()[index];
  }

  /** Sets a value as if it had been loaded, so that a flush does not write it. */
  void load(Object entity, @Nullable Object value) {
    entry.getPersister().setValue(entity, index, value);
    entry.getLoadedState()[index] = type().deepCopy(value, factory());
  }

  /** Whether another session's values differ from the known one. Ignores collections. */
  boolean isOutdated(Object[] stored) {
    return isFetched(known()) && !isEqual(type(), known(), stored[index]);
  }

  /** Whether this value of the entity has a change that is not stored. */
  boolean isUnsaved(@Nullable Object value) {
    if (value instanceof PersistentCollection<?> collection && collection.getRole() != null) {
      var persister = factory().getMappingMetamodel().getCollectionDescriptor(collection.getRole());
      return collection.isDirty()
          || (collection.wasInitialized()
              && persister.isMutable()
              && !collection.equalsSnapshot(persister)
              && !isUnchangedSet(collection));
    }
    return isFetched(value)
        && value != known()
        && (type().isCollectionType() ? !type().isSame(known(), value) : !isEqual(known(), value));
  }

  /** Hibernate sees a change in a set whose elements lack a stable {@code hashCode}. */
  private boolean isUnchangedSet(PersistentCollection<?> collection) {
    if (!(collection instanceof Set<?> elements)
        || !(collection.getStoredSnapshot() instanceof Map<?, ?> snapshot)) {
      return false;
    }
    Type type = ((CollectionType) type()).getElementType(factory());
    Set<Object> unmatched = Collections.newSetFromMap(new IdentityHashMap<>());
    unmatched.addAll(snapshot.values());
    for (Object element : elements) {
      if (!unmatched.remove(element)) {
        var copy = unmatched.stream().filter(it -> isEqual(type, it, element)).findAny();
        if (copy.isEmpty()) {
          return false;
        }
        unmatched.remove(copy.get());
      }
    }
    return unmatched.isEmpty();
  }

  /** Returns a copy for {@link #isEqual}, which later changes to the value do not affect. */
  @Nullable Object snapshot(@Nullable Object value) {
    if (!type().isCollectionType()) {
      return type().deepCopy(value, factory());
    }
    if (!Hibernate.isInitialized(value) && value instanceof PersistentCollection<?> lazy) {
      List<Object> added = new ArrayList<>();
      lazy.queuedAdditionIterator().forEachRemaining(added::add);
      return added;
    }
    if (value instanceof Map<?, ?> map) {
      return new HashMap<>(map);
    }
    return value instanceof Collection<?> elements ? new ArrayList<>(elements) : value;
  }

  boolean isEqual(@Nullable Object a, @Nullable Object b) {
    return type().isCollectionType() ? Objects.equals(a, b) : isEqual(type(), a, b);
  }

  private boolean isEqual(Type type, @Nullable Object a, @Nullable Object b) {
    if (a == b || type.isCollectionType()) {
      return true;
    }
    if (!isFetched(a) || !isFetched(b)) {
      return false;
    }
    if (a != null && b != null && type instanceof ComponentType embedded) {
      Object[] first = embedded.getPropertyValues(a);
      Object[] second = embedded.getPropertyValues(b);
      return a.getClass() == b.getClass()
          && IntStream.range(0, embedded.getSubtypes().length)
              .allMatch(i -> isEqual(embedded.getSubtypes()[i], first[i], second[i]));
    }
    return type.isEqual(a, b, factory())
        || (a != null
            && b != null
            && type instanceof BasicType<?> basic
            && Objects.deepEquals(toColumn(basic, a), toColumn(basic, b)));
  }

  /** The class of a JSON or converted attribute often has no {@code equals}. */
  @SuppressWarnings("unchecked")
  private static <T> Object toColumn(BasicType<T> type, Object value) {
    return type.getJavaTypeDescriptor() instanceof FormatMapperBasedJavaType<T> json
        ? json.toString((T) value)
        : type.convertToRelationalValue(value);
  }

  private SessionFactoryImplementor factory() {
    return entry.getPersister().getFactory();
  }

  @Override
  public String toString() {
    return entry.getEntityName() + "." + name();
  }
}
