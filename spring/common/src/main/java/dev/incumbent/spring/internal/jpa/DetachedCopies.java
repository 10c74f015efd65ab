package dev.incumbent.spring.internal.jpa;

import java.lang.ref.SoftReference;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.hibernate.SessionEventListener;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.CollectionType;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Detects writes that are undone, lost or doubled, because each transaction of a body has its own
 * copy of an entity. In the request's view, all would have had one managed object (T-1).
 *
 * <p>Threads: an instance belongs to one view, and is used only by the request's thread.
 */
@SuppressWarnings("serial")
final class DetachedCopies implements SessionEventListener {
  /** For the current call, and again for all earlier calls together. */
  private static final int MAX_COPIES = 1000;

  private static final String PROPERTY = "incumbent.copies";
  private static final String LOST =
      "A change to %s was never saved, because an entity that is loaded under a lock or leadership"
          + " is detached after its transaction. To store it, load and change it in one transaction.";
  private static final String LOST_IN_VIEW =
      "A request's change to %s was never saved, because a transaction under a lock or leadership"
          + " does not flush the request's entities. To store it, save it before the call.";
  private static final String UNDONE =
      "A method under a lock or leadership undid its own change to %s, by saving an entity that it"
          + " had loaded before that change. Load and change an entity in one transaction.";
  private static final String UNDONE_LATER =
      "A request undid a change to %s, by saving an entity that a method under a lock or leadership"
          + " had loaded before that change. Find the entity again before you change it.";
  private static final String TWICE =
      "A new %s was inserted twice under a lock or leadership, because two saves each made a copy"
          + " of it. Continue with the entity that save() returns.";

  private static final class Copy {
    /** By attribute index, the values that this copy still has, but another has replaced. */
    final Map<Integer, @Nullable Object> outdated = new HashMap<>();

    /** The values when it was detached or last saved. */
    final Map<EntityAttribute, @Nullable Object> saved = new HashMap<>();

    final Set<EntityAttribute> lost = new LinkedHashSet<>();
    boolean isOfCurrentCall = true;

    /** Null for a new entity that was merged, which no session manages. */
    @Nullable EntityEntry entry;

    @Nullable SessionImplementor mergedInto;
  }

  /** The request's changes from before the latest call, until it saves them. */
  final Set<String> unsavedInView = new LinkedHashSet<>();

  private final SessionImplementor view;
  private final Consumer<String> misuses;
  private final Consumer<String> log;

  /** Soft, so that large rows cannot exhaust the memory. */
  private SoftReference<IdentityHashMap<Object, Copy>> copies = new SoftReference<>(null);

  private @Nullable SessionImplementor followed;
  private int count;

  private DetachedCopies(SessionImplementor view, Consumer<String> misuses, Consumer<String> log) {
    this.view = view;
    this.misuses = misuses;
    this.log = log;
    view.setProperty(PROPERTY, this);
    view.addEventListeners(this);
  }

  static DetachedCopies beginCall(
      SessionImplementor view, Consumer<String> misuses, Consumer<String> log) {
    if (!(view.getProperties().get(PROPERTY) instanceof DetachedCopies known)) {
      return new DetachedCopies(view, misuses, log);
    }
    known.unsavedInView.clear();
    known.count = 0;
    if (known.copies().size() > MAX_COPIES) {
      known.copies.clear();
    }
    known.copies().values().forEach(it -> it.isOfCurrentCall = false);
    return known;
  }

  /** Passes on an event of a view that has had a call. Ignores other sessions. */
  static void inView(SessionImplementor session, Consumer<DetachedCopies> event) {
    if (session.getProperties().get(PROPERTY) instanceof DetachedCopies known) {
      OpenView.quietly(() -> event.accept(known));
    }
  }

  /** After a failure or in a scope, an unsaved change is lost without the annotation too. */
  void endCall(boolean failed) {
    if (failed || CallerScope.isCurrent()) {
      copies().values().removeIf(it -> it.isOfCurrentCall);
    }
    copies().forEach((entity, copy) -> OpenView.quietly(() -> findLost(entity, copy)));
  }

  /** This transaction of the view would have stored the changes to a body's result. */
  @Override
  public void transactionCompletion(boolean successful) {
    // The view outlives its transaction, and its later flushes are not saves of these copies.
    copies().values().stream()
        .filter(it -> it.mergedInto == view)
        .forEach(it -> it.mergedInto = null);
    if (!successful) {
      unsavedInView.clear();
      copies.clear();
    } else if (!TransactionSynchronizationManager.isCurrentTransactionReadOnly()) {
      unsavedInView.clear();
      endCall(false);
    }
  }

  @Override
  public void end() {
    copies().values().forEach(copy -> copy.lost.forEach(it -> log.accept(LOST.formatted(it))));
    unsavedInView.forEach(it -> log.accept(LOST_IN_VIEW.formatted(it)));
  }

  void follow(SessionImplementor session, Object entity) {
    if (count == MAX_COPIES || copies().containsKey(entity) || !Hibernate.isInitialized(entity)) {
      return;
    }
    count++;
    Copy copy = new Copy();
    copy.entry = session.getPersistenceContext().getEntry(entity);
    copies().put(entity, copy);
    if (session != view && session != followed) {
      followed = session;
      session.addEventListeners(
          new SessionEventListener() {
            @Override
            public void transactionCompletion(boolean successful) {
              if (!successful) {
                copies().values().removeIf(it -> it.entry == null && it.mergedInto == session);
              }
            }

            @Override
            public void end() {
              OpenView.quietly(() -> onClose(session));
            }
          });
    }
  }

  private void onClose(SessionImplementor session) {
    for (var managed : session.getPersistenceContextInternal().reentrantSafeEntityEntries()) {
      Copy copy = copies().get(managed.getKey());
      if (copy != null) {
        remember(managed.getKey(), copy);
        // A session without a transaction closes without a flush.
        EntityAttribute.of(copy.mergedInto == null ? copy.entry : null).stream()
            .filter(it -> !it.type().isCollectionType() && EntityAttribute.isFetched(it.known()))
            .forEach(it -> copy.saved.put(it, it.known()));
      }
    }
  }

  void onMerge(SessionImplementor session, Object entity) {
    boolean isNew = isNew(entity);
    if (isNew) {
      follow(session, entity);
    }
    Copy copy = copies().get(entity);
    if (copy != null) {
      if (isNew && copy.entry == null && copy.mergedInto != null && copy.mergedInto != session) {
        log.accept(TWICE.formatted(entity.getClass().getName()));
      }
      copy.mergedInto = session;
      if (!copy.saved.isEmpty()) {
        remember(entity, copy);
      }
    }
  }

  void onMergeIntoView(Object entity) {
    Copy copy = Hibernate.isInitialized(entity) ? copies().get(Hibernate.unproxy(entity)) : null;
    if (copy != null && copy.entry != null) {
      copy.mergedInto = view;
    }
  }

  /** Stays true after a merge, which gives the id only to its own copy. */
  private boolean isNew(Object entity) {
    Object id = view.getFactory().getPersistenceUnitUtil().getIdentifier(entity);
    return id == null || (id instanceof Number number && number.longValue() == 0);
  }

  private static void remember(Object entity, Copy copy) {
    if (copy.entry != null) {
      Object[] values = copy.entry.getPersister().getValues(entity);
      for (int i = 0; i < values.length; i++) {
        var attribute = new EntityAttribute(copy.entry, i);
        if (EntityAttribute.isFetched(values[i])) {
          copy.saved.put(attribute, attribute.snapshot(values[i]));
        }
      }
    }
  }

  private void findLost(Object entity, Copy copy) {
    copy.lost.clear();
    for (var saved : copy.saved.entrySet()) {
      EntityAttribute it = saved.getKey();
      EntityPersister type = it.entry().getPersister();
      Object value = it.snapshot(type.getValue(entity, it.index()));
      if (it.isEqual(saved.getValue(), value) || areChildrenSaved(it, saved.getValue(), value)) {
        continue;
      }
      // The request may have merged the copy into its view.
      Object own = view.getPersistenceContextInternal().getEntity(it.entry().getEntityKey());
      if (own != null
          && (it.type().isCollectionType() || it.isEqual(value, type.getValues(own)[it.index()]))) {
        saved.setValue(value);
      } else {
        copy.lost.add(it);
      }
    }
  }

  /** Saving a child is enough to add it to a {@code mappedBy} collection. */
  private boolean areChildrenSaved(EntityAttribute it, @Nullable Object old, @Nullable Object now) {
    return it.type() instanceof CollectionType type
        && view.getFactory()
            .getMappingMetamodel()
            .getCollectionDescriptor(type.getRole())
            .isInverse()
        && old instanceof Collection<?> before
        && now instanceof Collection<?> after
        && after.size() > before.size()
        && after.stream().noneMatch(this::isNew);
  }

  private IdentityHashMap<Object, Copy> copies() {
    var known = copies.get();
    if (known == null) {
      known = new IdentityHashMap<>();
      copies = new SoftReference<>(known);
    }
    return known;
  }

  /** Ignores versioned entities, because saving an outdated one fails. */
  void onFlush(FlushEntityEvent event) {
    EntityEntry entry = event.getEntityEntry();
    int[] changed = event.getDirtyProperties();
    if (changed == null
        || changed.length == 0
        || entry.getLoadedState() == null
        || entry.getPersister().isVersioned()) {
      return;
    }
    for (Copy copy : copies().values()) {
      if (copy.entry == null || !copy.entry.getEntityKey().equals(entry.getEntityKey())) {
        continue;
      }
      if (copy == copies().get(event.getEntity())) {
        copy.outdated.clear();
      } else if (copy.mergedInto == event.getSession()) {
        copy.outdated.forEach(
            (i, outdated) -> {
              var attribute = new EntityAttribute(entry, i);
              if (isWritten(attribute, changed)
                  && isUndone(attribute, outdated, event.getPropertyValues()[i])) {
                String cause =
                    copy.isOfCurrentCall && copy.mergedInto != view ? UNDONE : UNDONE_LATER;
                misuses.accept(cause.formatted(attribute));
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

  private static boolean isUndone(
      EntityAttribute attribute, @Nullable Object outdated, @Nullable Object saved) {
    // A generated value is replaced later, and comparing an @Any would load its target.
    return attribute.entry().getPersister().getAttributeMapping(attribute.index()).getGenerator()
            == null
        && !attribute.type().isAnyType()
        && !attribute.type().isCollectionType()
        && attribute.isEqual(outdated, saved)
        && !attribute.isEqual(attribute.known(), saved);
  }
}
