package dev.incumbent.hibernate.internal;

import dev.incumbent.fencing.internal.LocalSettings;
import dev.incumbent.fencing.internal.MissingHooks;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.hibernate.Hibernate;
import org.hibernate.boot.Metadata;
import org.hibernate.boot.spi.BootstrapContext;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.FlushEvent;
import org.hibernate.event.spi.MergeContext;
import org.hibernate.event.spi.MergeEvent;
import org.hibernate.event.spi.MergeEventListener;
import org.hibernate.event.spi.PersistContext;
import org.hibernate.event.spi.PersistEvent;
import org.hibernate.event.spi.PersistEventListener;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PreInsertEvent;
import org.hibernate.integrator.spi.Integrator;
import org.hibernate.service.spi.SessionFactoryServiceRegistry;
import org.jspecify.annotations.Nullable;

/**
 * Passes on the events that a {@link SharedSession} cannot see by itself, mostly those of other
 * sessions. They run no statement and reject nothing until a body has had the entity.
 */
public final class SessionListeners implements Integrator {
  private static volatile boolean isBroken;

  @Override
  public void integrate(Metadata model, BootstrapContext boot, SessionFactoryImplementor factory) {
    // Hibernate Reactive casts each listener to an interface of its own.
    if (factory.getClass().getName().startsWith("org.hibernate.reactive.")) {
      return;
    }
    try {
      EventListenerRegistry events = registry(factory);
      var saves = new SaveListener();
      events.prependListeners(EventType.POST_LOAD, event -> attempt(() -> onLoad(event)));
      events.prependListeners(EventType.FLUSH, event -> attempt(() -> onFlush(event)));
      events.prependListeners(
          EventType.PRE_UPDATE,
          event -> {
            attempt(() -> onUpdate(event.getEntity()));
            return false;
          });
      events.prependListeners(
          EventType.PRE_INSERT,
          event -> {
            attempt(() -> onInsert(event));
            return false;
          });
      events.prependListeners(EventType.PERSIST, saves);
      events.prependListeners(EventType.PERSIST_ONFLUSH, saves);
      events.prependListeners(EventType.MERGE, saves);
    } catch (LinkageError _) {
      reportMissing();
    }
  }

  @Override
  public void disintegrate(SessionFactoryImplementor factory, SessionFactoryServiceRegistry all) {}

  static EventListenerRegistry registry(SessionFactoryImplementor factory) {
    return factory.getEventEngine().getListenerRegistry();
  }

  static boolean areInstalled(SessionFactoryImplementor factory) {
    var isFound = new AtomicBoolean();
    registry(factory)
        .getEventListenerGroup(EventType.MERGE)
        .fireEventOnEachListener(
            isFound,
            (listener, found) -> found.compareAndSet(false, listener instanceof SaveListener));
    if (!isFound.get()) {
      reportMissing();
    }
    return isFound.get() && !isBroken;
  }

  /** An application that shares no session must keep working on a Hibernate that has changed. */
  private static void attempt(Runnable listener) {
    try {
      listener.run();
    } catch (LinkageError e) {
      isBroken = true;
      reportMissing();
      if (SharedSession.isAnyOnThread()) {
        throw e;
      }
    }
  }

  private static void reportMissing() {
    MissingHooks.report("hibernate-core", BodySessions.WITHOUT_HOOK);
  }

  private static void onLoad(PostLoadEvent event) {
    Object entity = event.getEntity();
    Leftovers.unmark(entity);
    LoadSettings.record(entity, event.getSession());
    BodyEntities.see(entity, event.getPersister());
    SharedSession.find(event.getSession()).ifPresent(it -> it.afterLoad(entity));
  }

  private static void onInsert(PreInsertEvent event) {
    boolean isNeeded = LocalSettings.areInUse() || BodyEntities.isInBody();
    SessionImplementor session = isNeeded ? MovedMembers.findSession(event) : null;
    if (session != null) {
      Object entity = event.getEntity();
      LoadSettings.record(entity, session);
      SharedSession.find(session).ifPresent(it -> it.beforeInsert(entity, event.getState().length));
    }
  }

  private static void onUpdate(Object entity) {
    Leftovers.requireNone(entity);
    SharedSession.findManager(entity).ifPresent(it -> it.beforeUpdate(entity));
  }

  /** A session's own listener misses the flush of a session without entities. */
  private static void onFlush(FlushEvent event) {
    SessionImplementor session = event.getSession();
    if (session.getPersistenceContext().getNumberOfManagedEntities() == 0) {
      SharedSession.find(session).ifPresent(SharedSession::requireGuards);
    }
  }

  private static final class SaveListener implements MergeEventListener, PersistEventListener {
    @Override
    public void onMerge(MergeEvent event) {
      attempt(() -> check(event));
    }

    @Override
    public void onMerge(MergeEvent event, MergeContext copies) {
      onMerge(event);
    }

    private static void check(MergeEvent event) {
      SessionImplementor session = event.getSession();
      SharedSession.find(session).ifPresent(SharedSession::prePartialFlushStart);
      Object entity = findForeign(event.getOriginal(), session);
      if (entity != null) {
        Optional<SharedSession> manager = SharedSession.findManager(entity);
        manager.ifPresentOrElse(
            it -> it.beforeMerge(entity, session), () -> MergedValues.recordUnknown(entity));
        Leftovers.requireNone(entity, session, BodyEntities.isInBody());
        if (manager.isEmpty()) {
          SharedSession.beforeDetachedMerge(entity, session);
        }
        if (BodyEntities.isInBody()) {
          BodyEntities.seeMerge(entity, session.getEntityPersister(event.getEntityName(), entity));
        }
      }
    }

    @Override
    public void onPersist(PersistEvent event) {
      attempt(() -> check(event));
    }

    @Override
    public void onPersist(PersistEvent event, PersistContext created) {
      onPersist(event);
    }

    private static void check(PersistEvent event) {
      SessionImplementor session = event.getSession();
      SharedSession.find(session).ifPresent(SharedSession::prePartialFlushStart);
      Object entity = findForeign(event.getObject(), session);
      if (entity != null) {
        Leftovers.requireNone(entity, session, BodyEntities.isInBody());
        if (BodyEntities.isInBody()) {
          BodyEntities.see(entity, session.getEntityPersister(event.getEntityName(), entity));
        }
      }
    }

    /** Returns null if the session manages the entity, or if that has no state. */
    private static @Nullable Object findForeign(Object entityOrProxy, SessionImplementor session) {
      Object entity =
          Hibernate.isInitialized(entityOrProxy) ? Hibernate.unproxy(entityOrProxy) : null;
      return entity == null || session.getPersistenceContext().isEntryFor(entity) ? null : entity;
    }
  }
}
