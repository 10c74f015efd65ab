package dev.incumbent.hibernate.internal;

import dev.incumbent.hibernate.internal.Leftovers.Reason;
import java.lang.reflect.AnnotatedElement;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import org.hibernate.metamodel.mapping.AttributeMapping;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * The entities that one body has had, in any session. When it ends, its uncommitted changes to them
 * become {@link Leftovers}.
 *
 * <p>Threads: an instance sees only the thread that created it.
 */
@SuppressWarnings("ReferenceEquality")
final class BodyEntities {
  private static final ThreadLocal<@Nullable BodyEntities> INNERMOST = new ThreadLocal<>();

  private final @Nullable BodyEntities outer = INNERMOST.get();

  /** Weak, so that a batch can still clear its session to save memory. */
  private final WeakIdentityMap<EntityPersister> seen = new WeakIdentityMap<>();

  /** The detached entities that it has merged. Their values may be the caller's or its own. */
  private final WeakIdentityMap<EntityPersister> merged = new WeakIdentityMap<>();

  /** The fingerprints of the caller's own unsaved changes, which it may still save. */
  private final IdentityHashMap<Object, Map<Integer, @Nullable Object>> ofCaller =
      new IdentityHashMap<>();

  private BodyEntities() {}

  static BodyEntities begin() {
    var body = new BodyEntities();
    INNERMOST.set(body);
    return body;
  }

  void end() {
    INNERMOST.set(outer);
  }

  static boolean isInBody() {
    return INNERMOST.get() != null;
  }

  /** Adds an entity to all bodies that the thread is in. */
  static void see(Object entity, EntityPersister type) {
    for (BodyEntities body = INNERMOST.get(); body != null; body = body.outer) {
      body.seen.put(entity, type);
    }
  }

  static void seeMerge(Object entity, EntityPersister type) {
    for (BodyEntities body = INNERMOST.get(); body != null; body = body.outer) {
      body.merged.put(entity, type);
    }
  }

  void addOfCaller(EntityState state) {
    seen.put(state.entity, state.persister);
    Map<Integer, @Nullable Object> unsaved = state.unsaved();
    if (!unsaved.isEmpty()) {
      ofCaller.put(state.entity, unsaved);
    }
  }

  /** Returns whether a flush would write a change of the body to this managed entity. */
  boolean markManaged(EntityState state, Reason reason) {
    if (state.isReadOnly()) {
      return false;
    }
    seen.remove(state.entity);
    Map<Integer, @Nullable Object> changes =
        withoutCallers(state.entity, state.persister, reason, state.unsaved());
    if (!changes.isEmpty()) {
      Leftovers.mark(state.entity, state.persister, reason, changes);
    }
    return !changes.isEmpty();
  }

  /** No session knows which values of the other entities have changed, so this marks them all. */
  void markOthers(Reason reason) {
    mark(seen, reason);
    if (reason == Reason.LOST) {
      mark(merged, Reason.MERGED);
    }
  }

  private void mark(WeakIdentityMap<EntityPersister> entities, Reason reason) {
    entities.forEach((entity, type) -> {
      var fingerprints = new Fingerprints(type.getFactory());
      Map<Integer, @Nullable Object> all = new HashMap<>();
      Object[] values = EntityState.values(type, entity);
      for (int i = 0; i < values.length; i++) {
        if (type.getPropertyUpdateability()[i] || type.getPropertyTypes()[i].isAssociationType()) {
          all.put(i, fingerprints.of(type.getPropertyTypes()[i], values[i]));
        }
      }
      all.values().removeIf(it -> it == Fingerprints.UNLOADED);
      all.keySet().removeIf(i -> EntityState.isVersion(type, i));
      if (reason == Reason.FAILED) {
        // The flush that was rolled back has set the audit columns.
        all.keySet().removeIf(i -> isAudit(type.getAttributeMapping(i)));
      }
      Leftovers.mark(entity, type, reason, withoutCallers(entity, type, reason, all));
    });
  }

  /** Spring Data's annotations are found by name, because the library may be absent. */
  private static boolean isAudit(AttributeMapping attribute) {
    return (attribute.getGenerator() != null && attribute.getGenerator().generatesOnUpdate())
        || (attribute.getPropertyAccess().getGetter().getMember() instanceof AnnotatedElement member
            && Arrays.stream(member.getAnnotations())
                .anyMatch(it -> it.annotationType().getSimpleName().startsWith("LastModified")));
  }

  private Map<Integer, @Nullable Object> withoutCallers(
      Object entity, EntityPersister type, Reason reason, Map<Integer, @Nullable Object> values) {
    ofCaller
        .getOrDefault(entity, Map.of())
        .forEach((i, before) -> {
          // A fingerprint does not show a change to the caller's new child.
          boolean mayHide = reason == Reason.LOST && type.getPropertyTypes()[i].isAssociationType();
          if (!mayHide && Objects.equals(before, values.get(i))) {
            values.remove(i);
          }
        });
    return values;
  }
}
