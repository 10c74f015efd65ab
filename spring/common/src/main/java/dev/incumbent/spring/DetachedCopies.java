package dev.incumbent.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.spi.PreUpdateEvent;
import org.hibernate.persister.entity.EntityPersister;

/**
 * Detects that a body undoes its own update, by saving a copy that it loaded in an earlier
 * transaction. In the request's view, both would have been one object (T-1).
 *
 * <p>Threads: used only by the request's thread.
 */
final class DetachedCopies {
  /** The most loads and updates that are followed, because each keeps an entity in memory. */
  private static final int MAX_EVENTS = 1000;

  /** A copy that includes the first {@code updates} of its row. */
  private record Copy(EntityKey row, int updates) {}

  private record Merge(SessionImplementor session, Object copy) {}

  /** The attributes that a save has set back, such as {@code Order.paid}. */
  final Set<String> undone = new LinkedHashSet<>();

  private final IdentityHashMap<Object, Copy> copies = new IdentityHashMap<>();
  private final Map<EntityKey, List<Object[]>> statesBeforeUpdates = new HashMap<>();
  private final Map<EntityKey, Merge> merges = new HashMap<>();
  private long events;

  void loaded(EntityKey row, Object entity) {
    if (++events <= MAX_EVENTS) {
      markCurrent(row, entity);
    }
  }

  void merged(SessionImplementor session, Object entity) {
    Copy copy = copies.get(entity);
    if (copy != null) {
      merges.put(copy.row(), new Merge(session, entity));
    }
  }

  void updating(EntityKey row, PreUpdateEvent event) {
    // An outdated version fails by itself.
    if (event.getOldState() == null
        || event.getPersister().isVersioned()
        || ++events > MAX_EVENTS) {
      return;
    }
    List<Object[]> states = statesBeforeUpdates.computeIfAbsent(row, it -> new ArrayList<>());
    states.add(event.getOldState());
    Merge merge = merges.remove(row);
    // The type of the event's session differs between Hibernate's versions.
    EntityEntry entry =
        merge == null || !merge.session().isOpen()
            ? null
            : merge.session().getPersistenceContext().getEntry(event.getEntity());
    if (merge != null && entry != null) {
      Copy copy = copies.get(merge.copy());
      if (copy != null && copy.updates() < states.size() - 1) {
        findUndone(entry, states.get(copy.updates()), event.getState());
      }
      markCurrent(row, merge.copy());
    }
    markCurrent(row, event.getEntity());
  }

  /** {@code known} is the row before the first update that the saved copy lacks. */
  private void findUndone(EntityEntry entry, Object[] known, Object[] saved) {
    EntityPersister type = entry.getPersister();
    EntityAttribute.of(entry).stream()
        .filter(it -> type.getPropertyUpdateability()[it.index()])
        .filter(it -> type.getAttributeMapping(it.index()).getGenerator() == null)
        .filter(it -> it.isOutdated(saved) && it.isEqual(known[it.index()], saved[it.index()]))
        .forEach(it -> undone.add(it.toString()));
  }

  private void markCurrent(EntityKey row, Object entity) {
    copies.put(entity, new Copy(row, statesBeforeUpdates.getOrDefault(row, List.of()).size()));
  }
}
