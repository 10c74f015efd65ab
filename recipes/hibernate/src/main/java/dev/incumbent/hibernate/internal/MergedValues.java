package dev.incumbent.hibernate.internal;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what another session has merged from an entity, until that is read again. A caller
 * without a transaction saves its entities that way, so they would still look unsaved, and their
 * rows would look changed by another writer.
 *
 * <p>Threads: thread-safe.
 */
final class MergedValues {
  /** Merged before a body shared its session. Every merge of a detached entity adds one. */
  private static final WeakIdentityMap<Boolean> UNKNOWN = new WeakIdentityMap<>();

  /** The fingerprints of the committed collections, by attribute. */
  private static final WeakIdentityMap<Map<Integer, @Nullable Object>> COLLECTIONS =
      new WeakIdentityMap<>();

  private MergedValues() {}

  static void recordUnknown(Object entity) {
    UNKNOWN.put(entity, true);
  }

  /** Returns what to run if the merge commits. It makes the present values the known ones. */
  static Runnable prepare(EntityState state) {
    Map<Integer, @Nullable Object> collections = state.unsaved();
    collections.keySet().removeIf(i -> !state.types[i].isCollectionType());
    Map<Integer, @Nullable Object> values = new HashMap<>();
    for (int i : state.newValues()) {
      values.put(i, state.types[i].deepCopy(state.current[i], state.persister.getFactory()));
    }
    return () -> {
      values.forEach((i, value) -> state.known[i] = value);
      COLLECTIONS.put(state.entity, collections);
    };
  }

  static boolean mayBeSaved(Object entity) {
    return UNKNOWN.get(entity) != null;
  }

  static boolean hasCollection(Object entity, int i, @Nullable Object fingerprint) {
    Map<Integer, @Nullable Object> collections = COLLECTIONS.get(entity);
    return collections != null && fingerprint != null && fingerprint.equals(collections.get(i));
  }

  static void forget(Object entity) {
    UNKNOWN.remove(entity);
    COLLECTIONS.remove(entity);
  }
}
