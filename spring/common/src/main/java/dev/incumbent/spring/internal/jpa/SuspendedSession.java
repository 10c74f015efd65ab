package dev.incumbent.spring.internal.jpa;

import jakarta.persistence.EntityManager;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.hibernate.SessionEventListener;
import org.hibernate.SessionFactory;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CascadingActions;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Merges what a body has stored into the request's Hibernate session (the view), which the body ran
 * without. The view's next flush would otherwise write the old values back (T-1).
 *
 * <p>The merge is three-way. Each attribute has the value that the view loaded (<i>known</i>), the
 * one in the request's entity (<i>current</i>), and the one in the row, which is read again after
 * the body (<i>stored</i>). If stored differs from known, it replaces both others. For example, a
 * request edits an order's note and total, and then calls a locked method that pays the order:
 *
 * <pre>
 *          known   current   stored   result
 * status   NEW     NEW       PAID     PAID, as if it had been loaded
 * note     ""      "gift"    ""       "gift", which the request can still save
 * total    10      12        9        9, with a warning that a change was discarded
 * </pre>
 *
 * <p>A version advances only if the body was the sole writer. A collection is reloaded as a whole,
 * unless it has changes that the body did not save. Where merging is impossible, as for a deleted
 * row, {@link #rejectFlush} fails a later flush that would undo the body's write.
 *
 * <p>A body that throws or outlives its lease has <i>failed</i>. What it committed is still merged.
 * But if it changed the request's own entities, the view is cleared instead, so that nothing writes
 * those changes without the fence. The same happens if the body rolled back a merge while the view
 * has unsaved changes. In both cases, a {@link CallerScope}'s view is merged, and cleared only at
 * the scope's end.
 *
 * <p>This does not use {@code refresh}, which cascades, and discards the request's unsaved changes.
 *
 * <p>Threads: used only by the request's thread.
 */
final class SuspendedSession {
  /** How many rows a request reads again for bodies that clear their session. */
  private static final int MAX_REREADS = 1000;

  private static final String REREADS = "incumbent.rereads";
  private static final String UNSAVED =
      "%s was changed under a lock or leadership, but not saved there, because the request loaded"
          + " the entity earlier. Pass its id, and load it in the method.";
  private static final String DISCARDED =
      "A request's unsaved change to %s was discarded, because a newer value was stored after a"
          + " lock or a @LeaderOnly method. Save the change before the call.";
  private static final String UNFILTERED =
      "The request's Hibernate filter '%s' does not apply under a lock or leadership, where each"
          + " transaction has its own session. Enable it there, or declare it as autoEnabled.";
  private static final String WOULD_UNDO =
      "The request cannot save %s, because it was loaded before a lock or a @LeaderOnly method"
          + " that changed it. Make the change in that method.";

  private final SessionImplementor session;
  private final PersistenceContext context;
  private final Consumer<String> misuses;
  private final Consumer<String> warnings;
  private final BodyActivity body;

  /** Whether a {@link CallerScope} uses the session. While it does, no transaction flushes it. */
  private final boolean isInScope;

  /** The current values that differed from the known ones when the body began. Never changes. */
  private final Map<EntityAttribute, @Nullable Object> unsavedBefore;

  /** The values that the body set on the request's own entities. Empty until {@link #resume}. */
  private final Map<EntityAttribute, @Nullable Object> changedByBody = new HashMap<>();

  SuspendedSession(
      SessionImplementor session,
      boolean isInScope,
      Consumer<String> misuses,
      Consumer<String> log) {
    this.session = session;
    this.isInScope = isInScope;
    this.misuses = misuses;
    // In a scope, an entity still looks unsaved after save(), so these warnings can be false.
    warnings = isInScope ? log : misuses;
    context = session.getPersistenceContext();
    unsavedBefore = findUnsaved();
    body = new BodyActivity(session, DetachedCopies.beginCall(session, misuses, log));
  }

  void resume(boolean failed) {
    body.stop();
    body.detached.endCall(failed);
    body.missingFilters.forEach(it -> misuses.accept(UNFILTERED.formatted(it)));
    Map<EntityAttribute, @Nullable Object> unsaved = findUnsaved();
    unsaved.forEach(
        (it, value) -> {
          if (!unsavedBefore.containsKey(it) || !it.isEqual(unsavedBefore.get(it), value)) {
            changedByBody.put(it, value);
          }
        });
    if ((failed && !changedByBody.isEmpty()) || (body.hasRolledBackMerge && !unsaved.isEmpty())) {
      // As Spring does at a rollback. A later transaction would write them without the fence.
      if (!isInScope) {
        session.clear();
        return;
      }
      TransactionSynchronizationManager.registerSynchronization(new ClearAfterScope(session));
    }
    try {
      findAffected().forEach(this::mergeStoredRow);
    } catch (RuntimeException e) {
      rejectFlush("an entity", this::wouldOverwrite);
      throw e;
    } finally {
      body.writtenCollections.forEach(this::protect);
    }
    if (failed || unsaved.isEmpty()) {
      return;
    }
    for (EntityAttribute it : findUnsaved().keySet()) {
      if (changedByBody.containsKey(it)) {
        warnings.accept(UNSAVED.formatted(it));
      } else if (!isInScope) {
        body.detached.unsavedInView.add(it.toString());
      }
    }
  }

  /** Until then, the caller can still load lazily. */
  private record ClearAfterScope(EntityManager view) implements TransactionSynchronization {
    @Override
    public void afterCompletion(int status) {
      if (view.isOpen()) {
        view.clear();
      }
    }
  }

  private Set<Object> findAffected() {
    Set<Object> affected = body.written;
    affected.addAll(body.merged);
    affected.addAll(body.deleted);
    body.writtenCollections.forEach(it -> affected.add(it.getOwner()));
    changedByBody
        .keySet()
        .forEach(it -> affected.add(context.getEntity(it.entry().getEntityKey())));
    body.copies.forEach(
        (entity, copy) -> {
          EntityEntry entry = context.getEntry(entity);
          if (entry != null && isOutdated(entry, entry.getPersister().getValues(copy))) {
            affected.add(entity);
          }
        });
    // A clear usually follows a bulk update, whose rows are unknown.
    if (body.hasCleared && mayRereadAll()) {
      List.of(context.reentrantSafeEntityEntries()).forEach(it -> affected.add(it.getKey()));
    }
    return affected;
  }

  private boolean mayRereadAll() {
    int rereads = (int) session.getProperties().getOrDefault(REREADS, 0);
    if (rereads <= MAX_REREADS) {
      rereads += context.getNumberOfManagedEntities();
      session.setProperty(REREADS, rereads);
      if (rereads > MAX_REREADS) {
        rejectFlush("an entity", this::wouldOverwrite);
      }
    }
    return rereads <= MAX_REREADS;
  }

  private boolean wouldOverwrite() {
    return findUnsaved().keySet().stream().anyMatch(it -> isOutdated(it.entry(), read(it.entry())));
  }

  private static boolean isOutdated(EntityEntry entry, Object @Nullable [] stored) {
    return stored != null
        && EntityAttribute.of(entry).stream().anyMatch(it -> it.isOutdated(stored));
  }

  /** Uses the view's connection, because waiting for a second one could exhaust the pool. */
  private Object @Nullable [] read(EntityEntry entry) {
    SessionFactory factory = session.getFactory();
    var options = factory.withOptions().tenantIdentifier(session.getTenantIdentifierValue());
    return session.doReturningWork(
        connection -> {
          // PostgreSQL reads a @Lob only in a transaction.
          boolean autoCommit = connection.getAutoCommit();
          connection.setAutoCommit(false);
          try (EntityManager reader = options.connection(connection).openSession()) {
            Object row = reader.find(entry.getPersister().getMappedClass(), entry.getId());
            return row == null ? null : fetch(entry, Hibernate.unproxy(row), reader);
          } finally {
            connection.setAutoCommit(autoCommit);
          }
        });
  }

  /** Returns the row's values, including the lazy ones that the view has used. */
  private Object[] fetch(EntityEntry entry, Object row, EntityManager reader) {
    Object[] values = entry.getPersister().getValues(row);
    for (EntityAttribute attribute : EntityAttribute.of(entry)) {
      int i = attribute.index();
      boolean isChanged = changedByBody.containsKey(attribute);
      if (!EntityAttribute.isFetched(values[i])
          && (isChanged || EntityAttribute.isFetched(attribute.known()))
          && entry.getPersister() instanceof LazyPropertyInitializer lazy) {
        values[i] = lazy.initializeLazyProperty(attribute.name(), row, (SessionImplementor) reader);
      }
      if (isChanged && attribute.type().isCollectionType()) {
        Hibernate.initialize(values[i]);
      }
    }
    return values;
  }

  private void mergeStoredRow(Object entity) {
    EntityEntry entry = context.getEntry(entity);
    List<EntityAttribute> attributes = EntityAttribute.of(entry);
    if (attributes.isEmpty()) {
      return;
    }
    Object[] stored = read(entry);
    if (stored == null) {
      keepDeleted(entity, entry);
      return;
    }
    Object[] values = entry.getPersister().getValues(entity);
    for (EntityAttribute attribute : attributes) {
      int i = attribute.index();
      if (attribute.isVersion()) {
        // Otherwise there was another writer, which the request's next update must still detect.
        if (body.explainsVersion(entry.getPersister(), entity, stored[i])) {
          var lockMode = entry.getLockMode();
          entry.forceLocked(entity, stored[i]);
          entry.setLockMode(lockMode);
        }
      } else if (attribute.known() instanceof PersistentCollection<?> old) {
        if (attribute.isUnsaved(values[i])
            ? isSaved(entity, attribute, old, stored[i])
            : old.wasInitialized() && (body.hasCleared || body.writtenCollections.contains(old))) {
          replaceCollection(entity, attribute, old);
        }
      } else if (attribute.isOutdated(stored)) {
        if (attribute.isUnsaved(values[i])
            && !attribute.isEqual(values[i], stored[i])
            && !body.merged.contains(entity)) {
          warnings.accept(DISCARDED.formatted(attribute));
        }
        // An embedded value is updated in place, because the request may have a reference to it.
        Object target = attribute.type().isComponentType() ? values[i] : null;
        var type = attribute.type();
        attribute.load(
            entity, type.replace(stored[i], target, session, entity, new IdentityHashMap<>()));
      }
    }
    resetDirtyTracking(entity);
  }

  /** The entity stays managed, because a cascade could insert a detached one again. */
  private void keepDeleted(Object entity, EntityEntry entry) {
    // The body's changes, such as a child's cleared reference to its parent, have no row to go to.
    for (EntityAttribute attribute : EntityAttribute.of(entry)) {
      if (changedByBody.containsKey(attribute) && !attribute.type().isCollectionType()) {
        attribute.load(entity, entry.getPersister().getValue(entity, attribute.index()));
      }
    }
    resetDirtyTracking(entity);
    // A soft delete only hides the row, so an update with the old values would restore it.
    if (body.deleted.contains(entity) || !body.merged.contains(entity)) {
      rejectFlush(
          entry.getEntityName(),
          () -> unsavedAttributes(entity).anyMatch(it -> !it.type().isCollectionType()));
    }
  }

  /** An enhanced entity would otherwise be written again, after the release. */
  private void resetDirtyTracking(Object entity) {
    if (entity instanceof SelfDirtinessTracker tracker
        && unsavedAttributes(entity).findAny().isEmpty()) {
      tracker.$$_hibernate_clearDirtyAttributes();
    }
  }

  private Stream<EntityAttribute> unsavedAttributes(Object entity) {
    return EntityAttribute.of(context.getEntry(entity)).stream()
        .filter(it -> it.isUnsaved(it.entry().getPersister().getValues(entity)[it.index()]));
  }

  /** Whether the body has stored a collection's changes, which the request would repeat. */
  private boolean isSaved(
      Object entity, EntityAttribute attribute, PersistentCollection<?> old, Object stored) {
    EntityPersister owner = attribute.entry().getPersister();
    if (body.merged.contains(entity)
        && (owner.getPropertyCascadeStyles()[attribute.index()].doCascade(CascadingActions.MERGE)
            || body.writtenCollections.contains(old))) {
      return true;
    }
    // The body may have saved or deleted the children themselves.
    return context.getCollectionEntry(old).getLoadedPersister().isInverse()
        && changedByBody.get(attribute) instanceof Collection<?> children
        && stored instanceof Collection<?> rows
        && ids(rows).containsAll(ids(children))
        && (!old.wasInitialized() || rows.size() == children.size());
  }

  private Set<Object> ids(Collection<?> entities) {
    Set<Object> ids = new HashSet<>();
    entities.forEach(
        it -> ids.add(session.getFactory().getPersistenceUnitUtil().getIdentifier(it)));
    return ids;
  }

  /** Not in place, because the request may be iterating over it. */
  private void replaceCollection(
      Object entity, EntityAttribute attribute, PersistentCollection<?> old) {
    CollectionEntry removed = context.removeCollectionEntry(old);
    Object key = removed.getLoadedKey();
    context.removeCollectionByKey(new CollectionKey(removed.getLoadedPersister(), key));
    old.unsetSession(session);
    old.clearDirty();
    rejectFlush(attribute.toString(), () -> old.isDirty() && context.isEntryFor(entity));
    Object current = ((CollectionType) attribute.type()).getCollection(key, session, entity, false);
    attribute.load(entity, current);
    if (old.wasInitialized()) {
      Hibernate.initialize(current);
    }
  }

  /** Hibernate writes a list as a whole or by position, which would undo the body's elements. */
  private void protect(PersistentCollection<?> outdated) {
    CollectionEntry entry = context.getCollectionEntry(outdated);
    if (entry != null
        && outdated.wasInitialized()
        && !entry.getLoadedPersister().isInverse()
        && !(outdated instanceof Set || outdated instanceof Map)) {
      rejectFlush(
          outdated.getRole(),
          () ->
              context.getCollectionEntry(outdated) != null
                  && (outdated.isDirty() || !outdated.equalsSnapshot(entry.getLoadedPersister())));
    }
  }

  @SuppressWarnings("serial")
  private void rejectFlush(String what, BooleanSupplier wouldLoseWrite) {
    session.addEventListeners(
        new SessionEventListener() {
          @Override
          public void flushStart() {
            if (wouldLoseWrite.getAsBoolean()) {
              throw new IllegalStateException(WOULD_UNDO.formatted(what));
            }
          }

          @Override
          public void partialFlushStart() {
            flushStart();
          }
        });
  }

  /** Copies the values that the next flush would write. Runs no statement. */
  private Map<EntityAttribute, @Nullable Object> findUnsaved() {
    Map<EntityAttribute, @Nullable Object> unsaved = new HashMap<>();
    for (Map.Entry<Object, EntityEntry> managed : context.reentrantSafeEntityEntries()) {
      List<EntityAttribute> attributes = EntityAttribute.of(managed.getValue());
      if (!attributes.isEmpty()) {
        Object[] values = managed.getValue().getPersister().getValues(managed.getKey());
        attributes.stream()
            .filter(it -> it.isUnsaved(values[it.index()]))
            .forEach(it -> unsaved.put(it, it.snapshot(values[it.index()])));
      }
    }
    return unsaved;
  }
}
