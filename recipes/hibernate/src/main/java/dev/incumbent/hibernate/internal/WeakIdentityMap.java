package dev.incumbent.hibernate.internal;

import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Attaches values to entities, whatever their {@code equals}, without keeping them alive. A value
 * must not refer to an entity.
 *
 * <p>Threads: thread-safe.
 */
final class WeakIdentityMap<V> {
  private final Map<Identity, V> values = new ConcurrentHashMap<>();
  private final ReferenceQueue<Object> collected = new ReferenceQueue<>();

  @Nullable V get(Object entity) {
    return values.isEmpty() ? null : values.get(new Identity(entity, null));
  }

  void put(Object entity, V value) {
    for (Reference<?> gone = collected.poll(); gone != null; gone = collected.poll()) {
      values.remove(gone);
    }
    values.put(new Identity(entity, collected), value);
  }

  void remove(Object entity) {
    if (!values.isEmpty()) {
      values.remove(new Identity(entity, null));
    }
  }

  void forEach(BiConsumer<Object, V> action) {
    values.forEach((key, value) -> {
      Object entity = key.get();
      if (entity != null) {
        action.accept(entity, value);
      }
    });
  }

  private static final class Identity extends WeakReference<Object> {
    private final int hash;

    Identity(Object entity, @Nullable ReferenceQueue<Object> queue) {
      super(entity, queue);
      hash = System.identityHashCode(entity);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      Object entity = get();
      return this == other
          || (entity != null && other instanceof Identity it && it.refersTo(entity));
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
