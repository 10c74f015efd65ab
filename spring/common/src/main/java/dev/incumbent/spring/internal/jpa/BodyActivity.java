package dev.incumbent.spring.internal.jpa;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.hibernate.SessionEventListener;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEntityEvent;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PreUpdateEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Records which rows of a suspended view a body uses in its own sessions. The fields contain the
 * view's entities and collections, not the body's copies.
 *
 * <p>Threads: an instance sees only the thread that created it.
 */
final class BodyActivity {
  private static final ThreadLocal<List<BodyActivity>> WATCHING =
      ThreadLocal.withInitial(ArrayList::new);
  private static final Map<SessionFactoryImplementor, Boolean> FACTORIES =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** The body's latest copy of each entity. */
  final IdentityHashMap<Object, Object> copies = new IdentityHashMap<>();

  /** Entities whose row the body has flushed. It may have rolled back since. */
  final Set<Object> written = identitySet();

  final Set<Object> deleted = identitySet();
  final Set<PersistentCollection<?>> writtenCollections = identitySet();

  /** Entities that the body has passed to {@code merge}, in a transaction that committed. */
  final Set<Object> merged = identitySet();

  /** The view's filters that a session of the body did not have. */
  final Set<String> missingFilters = new HashSet<>();

  final DetachedCopies detached;

  boolean hasRolledBackMerge;
  boolean hasCleared;

  /** Each entity's version in the view, and those that the body has derived from it. */
  private final IdentityHashMap<Object, List<Object>> versions = new IdentityHashMap<>();

  private final SessionImplementor view;
  private @Nullable Throwable failure;

  BodyActivity(SessionImplementor view, DetachedCopies detached) {
    this.view = view;
    this.detached = detached;
    FACTORIES.computeIfAbsent(view.getFactory(), BodyActivity::listen);
    WATCHING.get().add(this);
  }

  void stop() {
    WATCHING.get().remove(this);
    if (failure != null) {
      throw new IllegalStateException("Could not follow the body's sessions", failure);
    }
  }

  /** Whether only the body's updates lead from the view's version to this one. */
  boolean explainsVersion(EntityPersister type, Object entity, Object version) {
    List<Object> known = versions.getOrDefault(entity, List.of());
    if (!known.isEmpty()) {
      known.add(type.getVersion(copies.getOrDefault(entity, entity)));
    }
    return known.stream().anyMatch(it -> type.getVersionType().isEqual(it, version));
  }

  private static <T> Set<T> identitySet() {
    return Collections.newSetFromMap(new IdentityHashMap<>());
  }

  private static boolean listen(SessionFactoryImplementor factory) {
    EventListenerRegistry events = factory.getEventEngine().getListenerRegistry();
    events.appendListeners(EventType.POST_LOAD, e -> dispatch(factory, it -> it.onLoad(e)));
    events.appendListeners(EventType.CLEAR, e -> dispatch(factory, it -> it.hasCleared = true));
    events.appendListeners(
        EventType.PRE_UPDATE,
        e -> {
          dispatch(factory, it -> it.onUpdate(e));
          return false;
        });
    events.appendListeners(
        EventType.PRE_COLLECTION_UPDATE,
        e -> dispatch(factory, it -> it.onWrite(e.getCollection())));
    events.appendListeners(
        EventType.PRE_COLLECTION_REMOVE,
        e -> dispatch(factory, it -> it.onWrite(e.getCollection())));
    events.appendListeners(
        EventType.FLUSH_ENTITY,
        e -> {
          dispatch(factory, it -> it.onFlush(e));
          // Finding the view copies the session's properties, so skip unchanged entities.
          if (e.getDirtyProperties() != null) {
            DetachedCopies.inView(e.getSession(), it -> it.onFlush(e));
          }
        });
    // First, because the fence can reject the merge's own query.
    events.prependListeners(
        EventType.MERGE,
        new MergeEventListener() {
          @Override
          public void onMerge(MergeEvent event) {
            dispatch(factory, it -> it.onMerge(event));
            DetachedCopies.inView(
                event.getSession(), it -> it.onMergeIntoView(event.getOriginal()));
          }

          @Override
          public void onMerge(MergeEvent event, MergeContext copies) {
            onMerge(event);
          }
        });
    return true;
  }

  private static void dispatch(SessionFactoryImplementor factory, Consumer<BodyActivity> event) {
    for (BodyActivity activity : WATCHING.get()) {
      try {
        if (activity.view.getFactory().equals(factory)) {
          event.accept(activity);
        }
      } catch (RuntimeException | LinkageError e) {
        activity.failure = e;
      }
    }
  }

  private @Nullable Object findInView(Object id, EntityPersister type) {
    return view.getPersistenceContext().getEntity(view.generateEntityKey(id, type));
  }

  private void onLoad(PostLoadEvent event) {
    for (String filter : view.getLoadQueryInfluencers().getEnabledFilterNames()) {
      if (event.getSession().getLoadQueryInfluencers().getEnabledFilter(filter) == null) {
        missingFilters.add(filter);
      }
    }
    EntityPersister type = event.getPersister();
    OpenView.quietly(() -> detached.follow(event.getSession(), event.getEntity()));
    Object entity = findInView(event.getId(), type);
    if (entity == null || entity == event.getEntity()) {
      return;
    }
    if (type.isVersioned()) {
      versions.putIfAbsent(entity, new ArrayList<>(Collections.singleton(type.getVersion(entity))));
      if (!explainsVersion(type, entity, type.getVersion(event.getEntity()))) {
        versions.put(entity, List.of());
      }
    }
    copies.put(entity, event.getEntity());
  }

  private void onUpdate(PreUpdateEvent event) {
    Object entity = findInView(event.getId(), event.getPersister());
    if (entity != null) {
      written.add(entity);
    }
  }

  private void onFlush(FlushEntityEvent event) {
    EntityPersister type = event.getEntityEntry().getPersister();
    // A delete listener would make Hibernate load every proxy that the application removes.
    if (event.getEntityEntry().getStatus() == Status.DELETED) {
      Optional.ofNullable(findInView(event.getEntityEntry().getId(), type)).ifPresent(deleted::add);
    }
    // With enhancement, adding to a collection without loading it causes no collection event.
    if (type.isInstrumented() && type.hasCollections()) {
      for (Object value : type.getValues(event.getEntity())) {
        if (value instanceof PersistentCollection<?> copy && copy.hasQueuedOperations()) {
          onWrite(copy);
        }
      }
    }
    // A new entity has not been loaded.
    OpenView.quietly(() -> detached.follow(event.getSession(), event.getEntity()));
    OpenView.quietly(() -> detached.onFlush(event));
  }

  private void onWrite(@Nullable PersistentCollection<?> copy) {
    if (copy != null && copy.getRole() != null && copy.getKey() != null) {
      var type = view.getFactory().getMappingMetamodel().getCollectionDescriptor(copy.getRole());
      PersistentCollection<?> own =
          view.getPersistenceContext().getCollection(new CollectionKey(type, copy.getKey()));
      if (own != null) {
        writtenCollections.add(own);
      }
    }
  }

  @SuppressWarnings("serial")
  private void onMerge(MergeEvent event) {
    Object original = event.getOriginal();
    if (!Hibernate.isInitialized(original)) {
      return;
    }
    OpenView.quietly(() -> detached.onMerge(event.getSession(), Hibernate.unproxy(original)));
    if (view.getPersistenceContext().isEntryFor(Hibernate.unproxy(original))) {
      SessionImplementor session = event.getSession();
      session.addEventListeners(
          new SessionEventListener() {
            @Override
            public void transactionCompletion(boolean successful) {
              hasRolledBackMerge |= !successful;
              if (successful) {
                merged.add(Hibernate.unproxy(original));
              }
            }
          });
    }
  }
}
