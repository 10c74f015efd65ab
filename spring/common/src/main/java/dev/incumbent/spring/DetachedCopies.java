package dev.incumbent.spring;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a body undoes its own update, by saving a copy of an entity from an earlier
 * transaction. In the request's view, both transactions would have had one object (T-1).
 *
 * <p>Threads: used only by the request's thread.
 */
final class DetachedCopies {
  private static final int MAX_COPIES = 1000;

  /** Weak, so that a body that reads many rows needs no more memory than without a lock. */
  private static final class Copy extends WeakReference<Object> {
    /** By attribute index, the values that this copy still has, but another has replaced. */
    final Map<Integer, @Nullable Object> outdated = new HashMap<>();

    WeakReference<SessionImplementor> mergedInto = new WeakReference<>(null);

    Copy(Object entity) {
      super(entity);
    }
  }

  /** The attributes that a save has set back, such as {@code Order.paid}. */
  final Set<String> undone = new LinkedHashSet<>();

  private final Map<EntityKey, List<Copy>> copiesByRow = new HashMap<>();
  private int count;

  /** Ignores versioned entities, because saving an outdated one fails. */
  void follow(EntityKey row, EntityPersister type, Object entity) {
    if (count < MAX_COPIES && !type.isVersioned()) {
      List<Copy> copies = copiesByRow.computeIfAbsent(row, it -> new ArrayList<>());
      if (copies.stream().noneMatch(it -> it.refersTo(entity))) {
        copies.add(new Copy(entity));
        count++;
      }
    }
  }

  void onMerge(SessionImplementor session, Object entity) {
    copiesByRow.values().stream()
        .flatMap(List::stream)
        .filter(it -> it.refersTo(entity))
        .forEach(it -> it.mergedInto = new WeakReference<>(session));
  }

  void onFlush(FlushEntityEvent event) {
    EntityEntry entry = event.getEntityEntry();
    // A new entity has not been loaded.
    follow(entry.getEntityKey(), entry.getPersister(), event.getEntity());
    int[] changed = event.getDirtyProperties();
    if (changed == null || changed.length == 0 || entry.getLoadedState() == null) {
      return;
    }
    for (Copy copy : copiesByRow.getOrDefault(entry.getEntityKey(), List.of())) {
      if (copy.refersTo(null) || copy.refersTo(event.getEntity())) {
        copy.outdated.clear();
      } else if (copy.mergedInto.refersTo(event.getSession())) {
        copy.outdated.forEach(
            (i, outdated) -> {
              var attribute = new EntityAttribute(entry, i);
              if (isWritten(attribute, changed)) {
                check(attribute, outdated, event.getPropertyValues()[i]);
              }
            });
        copy.outdated.clear();
      } else {
        for (int i : changed) {
          if (!copy.outdated.containsKey(i)) {
            copy.outdated.put(i, entry.getLoadedState()[i]);
          }
        }
      }
    }
  }

  /** An enhanced copy reports only its own changes as dirty, but the update sets every column. */
  private static boolean isWritten(EntityAttribute attribute, int[] changed) {
    EntityPersister type = attribute.entry().getPersister();
    return type.getMappedClass().isAnnotationPresent(DynamicUpdate.class)
        ? Arrays.stream(changed).anyMatch(i -> i == attribute.index())
        : type.getPropertyUpdateability()[attribute.index()];
  }

  private void check(EntityAttribute attribute, @Nullable Object outdated, @Nullable Object saved) {
    // A generated value is replaced later, and comparing an @Any would load its target.
    if (attribute.entry().getPersister().getAttributeMapping(attribute.index()).getGenerator()
            == null
        && !attribute.type().isAnyType()
        && !attribute.type().isCollectionType()
        && attribute.isEqual(outdated, saved)
        && !attribute.isEqual(attribute.known(), saved)) {
      undone.add(attribute.toString());
    }
  }
}
