package dev.incumbent.hibernate.internal;

import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * The values that a body has left in entities without committing them, which must not be written
 * after its release. A mark follows its entity into every session and thread.
 *
 * <p>The caller may overwrite such a value, as when it sets the status to FAILED. That excludes
 * numbers and mutable values, such as collections, whose new value usually contains the body's
 * change.
 *
 * <p>Threads: thread-safe.
 */
final class Leftovers {
  enum Reason {
    /** A detached entity that a stale holder merged. Only a later body may save it. */
    MERGED("A method lost its lock or leadership while it saved %s. Save it under the lock again."),
    /** The entity is detached. A later body may save it, as a retry does. */
    FAILED(
        "A method under a lock or leadership failed, and left %s different from its row. Find the"
            + " entity again before you change and save it."),
    UNSAVED(
        "A method under a lock or leadership changed %s, but did not save it, and it cannot be"
            + " written after the release. Save it in the method, or detach the entity to discard"
            + " the change."),
    /** The caller may not overwrite the values either. */
    LOST(
        "A method that lost its lock or leadership may have changed %s. Clear the"
            + " EntityManager, and find or create the entity again."),
    DELETED("Another writer has deleted this %s since the request read it. Try the request again.");

    private final String message;

    Reason(String message) {
      this.message = message;
    }

    String explain(String what) {
      return message.formatted(what);
    }
  }

  /** {@code values} has a fingerprint for each attribute index. */
  private record Remnant(
      EntityPersister persister, Reason reason, Map<Integer, @Nullable Object> values) {
    boolean isStillIn(int i, @Nullable Object current) {
      Type type = persister.getPropertyTypes()[i];
      return reason == Reason.LOST
          || type.isCollectionType()
          || type.isComponentType()
          || (type.isMutable() && !(current instanceof Date))
          || current instanceof Number
          || Objects.equals(
              values.get(i), new Fingerprints(persister.getFactory()).of(type, current));
    }
  }

  private static final WeakIdentityMap<Remnant> MARKS = new WeakIdentityMap<>();

  private Leftovers() {}

  static void mark(
      Object entity, EntityPersister type, Reason reason, Map<Integer, @Nullable Object> values) {
    Remnant earlier = MARKS.get(entity);
    Map<Integer, @Nullable Object> all = new HashMap<>(earlier == null ? Map.of() : earlier.values);
    all.putAll(values);
    Reason graver =
        earlier == null || reason.compareTo(earlier.reason) > 0 ? reason : earlier.reason;
    MARKS.put(entity, new Remnant(type, graver, all));
  }

  /** Keeps a merge from inserting the row again. */
  static void markDeleted(Object entity, EntityPersister type) {
    mark(entity, type, Reason.DELETED, Map.of());
  }

  /** For an entity that has been read again. */
  static void unmark(Object entity) {
    MARKS.remove(entity);
  }

  /** Throws if a flush would write a leftover whose reason is {@code mildest} or graver. */
  static void requireNone(EntityState state, Reason mildest) {
    Remnant mark = MARKS.get(state.entity);
    if (mark != null && mark.reason.compareTo(mildest) >= 0) {
      for (int i : mark.values.keySet()) {
        if (state.isUnsaved(i) && mark.isStillIn(i, state.current[i])) {
          throw new IllegalStateException(
              mark.reason.explain(EntityState.name(state.persister, i)));
        }
      }
      unmark(state.entity);
    }
  }

  /** Throws for an entity that was attached without a merge, as by {@code Session.update}. */
  static void requireNone(Object entity) {
    Remnant mark = MARKS.get(entity);
    if (mark != null && mark.reason.compareTo(Reason.UNSAVED) >= 0) {
      throw new IllegalStateException(mark.reason.explain(mark.persister.getEntityName()));
    }
  }

  /**
   * Throws if merging or persisting a detached entity would write a leftover. After a rollback,
   * only the row shows which values are the body's.
   */
  static void requireNone(Object entity, SessionImplementor session, boolean isInBody) {
    Remnant mark = MARKS.get(entity);
    if (mark == null || (isInBody && mark.reason.compareTo(Reason.FAILED) <= 0)) {
      return;
    }
    Object id = session.getFactory().getPersistenceUnitUtil().getIdentifier(entity);
    Optional<String> difference =
        id == null
            ? findIfMissing(mark)
            : StoredRows.read(session, rows -> findDifference(rows, entity, id, mark));
    if (difference.isPresent()) {
      throw new IllegalStateException(mark.reason.explain(difference.get()));
    }
    unmark(entity);
  }

  /** A new entity that a failed body could not insert is usually its caller's. */
  private static Optional<String> findIfMissing(Remnant mark) {
    return Optional.of(mark.persister.getEntityName()).filter(_ -> mark.reason != Reason.FAILED);
  }

  private static Optional<String> findDifference(
      StoredRows rows, Object entity, Object id, Remnant mark) {
    EntityPersister type = mark.persister;
    List<Integer> left =
        mark.values.keySet().stream()
            .filter(i -> mark.isStillIn(i, type.getValue(entity, i)))
            .toList();
    var stored = rows.fingerprints(type, id, left, false);
    return stored.isEmpty()
        ? findIfMissing(mark)
        : left.stream()
            .filter(i -> !OwnWrites.matches(entity, i, mark.values.get(i), stored.get().get(i)))
            .map(i -> EntityState.name(type, i))
            .findFirst();
  }
}
