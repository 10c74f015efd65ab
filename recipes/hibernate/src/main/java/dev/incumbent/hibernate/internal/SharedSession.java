package dev.incumbent.hibernate.internal;

import dev.incumbent.hibernate.internal.Leftovers.Reason;
import dev.incumbent.hibernate.internal.SessionRefresh.FlushGuard;
import dev.incumbent.hibernate.internal.SessionRefresh.Occasion;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.hibernate.FlushMode;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.Status;
import org.hibernate.resource.jdbc.internal.LogicalConnectionProvidedImpl;
import org.jspecify.annotations.Nullable;

/**
 * A caller's Hibernate session, which its bodies share. It keeps the three rules of T-1:
 *
 * <ol>
 *   <li>Before a body, the entities are read again, so that it sees the previous holder's work.
 *   <li>After it, an entity is locked and read again before it is updated, so that the next
 *       holder's work stays.
 *   <li>What a body has left unsaved, or has changed under a lost lease, is never written.
 * </ol>
 *
 * <p>Where a rule cannot be kept, the call, the flush or the merge fails.
 *
 * <p>A version protects values that were decided on before another writer's change. A body that was
 * given only plain values has none, so it gets the new version. Other code may have some, so its
 * update of that entity still fails, as it does without the annotation.
 *
 * <p>Threads: used by one thread at a time, like the session.
 */
@SuppressWarnings("serial")
final class SharedSession implements SessionEventListener {
  private static final String PROPERTY = "incumbent.shared";

  /** For events of other sessions. A transaction of a caller that has none gets its own. */
  private static final ThreadLocal<Set<SharedSession>> OF_THREAD = new ThreadLocal<>();

  private final SessionImplementor session;
  private final PersistenceContext context;

  /** They last until a rollback, which discards what they protect. */
  private final List<FlushGuard> guards = new ArrayList<>();

  /** The entities from before the latest release, for rule 2. Empty during a body. */
  private final Set<Object> released = identitySet();

  /** The managed entities with {@link Leftovers}, for rule 3. */
  private final Set<Object> marked = identitySet();

  /** The entities whose version we have advanced past another writer's change. */
  private final Set<Object> advanced = identitySet();

  /** The entities that an open transaction of another session has locked and merged. */
  private final Set<Object> merging = identitySet();

  /** Asking the session would make it join another session's JTA transaction. */
  private volatile boolean hasEnded;

  /** The innermost running body's. */
  private @Nullable SessionCall call;

  private SharedSession(SessionImplementor session) {
    this.session = session;
    context = session.getPersistenceContext();
    session.setProperty(PROPERTY, this);
    session.addEventListeners(this);
  }

  /** Returns null for another provider's session, and if Hibernate has not loaded our listeners. */
  static @Nullable SharedSession of(EntityManager view) {
    if (!(view.getDelegate() instanceof SessionImplementor session)) {
      return null;
    }
    var shared = (SharedSession) session.getProperties().get(PROPERTY);
    if (shared == null && SessionListeners.areInstalled(session.getFactory())) {
      shared = new SharedSession(session);
    }
    if (shared != null) {
      if (OF_THREAD.get() == null) {
        OF_THREAD.set(Collections.newSetFromMap(new WeakHashMap<>()));
      }
      OF_THREAD.get().add(shared);
    }
    return shared;
  }

  /** Finds a session that a body has shared on this thread. */
  static Optional<SharedSession> find(SessionImplementor session) {
    return ofThread().filter(it -> it.session == session).findAny();
  }

  /** The same, by one of its entities. */
  static Optional<SharedSession> findManager(Object entity) {
    return ofThread().filter(it -> !it.hasEnded && it.context.isEntryFor(entity)).findAny();
  }

  private static Stream<SharedSession> ofThread() {
    return Stream.ofNullable(OF_THREAD.get()).flatMap(Set::stream);
  }

  @Override
  public void end() {
    hasEnded = true;
    if (OF_THREAD.get() != null) {
      OF_THREAD.get().remove(this);
    }
  }

  /** Applies rule 1. */
  SessionCall enter(BodyEntities body, boolean hasPlainValues) {
    var entered = new SessionCall(body, hasPlainValues);
    // The body would take a stale holder's values for stored ones.
    requireNoLeftovers(Reason.LOST);
    List<EntityState> states = EntityState.all(session);
    // If this fails, rule 2 protects the rows that have changed.
    states.forEach(it -> released.add(it.entity));
    var refresh = new SessionRefresh(session, Occasion.BEFORE_BODY, it -> hasPlainValues, guards);
    try {
      refresh.run(states, session);
    } finally {
      advanced.addAll(refresh.advanced);
    }
    entered.outdated.addAll(refresh.outdated);
    released.clear();
    EntityState.all(session).forEach(body::addOfCaller);
    if (!refresh.needsConnection) {
      disconnect(session);
    }
    call = entered;
    return entered;
  }

  /** For a session that the body's first query has opened. */
  SessionCall openedBy(BodyEntities body) {
    var opened = new SessionCall(body, true);
    opened.pending.clear();
    return opened;
  }

  /** One body's use of the session. */
  final class SessionCall {
    private final @Nullable SessionCall outer = call;
    private final BodyEntities body;
    private final boolean hasPlainValues;
    private final Set<Object> outdated = identitySet();

    /** What the caller has persisted or removed, but not flushed. */
    private final Set<Object> pending = findPending();

    private final boolean hadActions = session.getActionQueue().hasAnyQueuedActions();
    private final boolean hadStatements = hasStatements(session);
    boolean hasRolledBack;

    private SessionCall(BodyEntities body, boolean hasPlainValues) {
      this.body = body;
      this.hasPlainValues = hasPlainValues;
    }

    /** Gives the entities what the body has committed in other sessions. */
    void catchUp() {
      if (session.isOpen()) {
        Predicate<Object> mayAdvance = it -> !outdated.contains(it);
        new SessionRefresh(session, Occasion.AFTER_BODY, mayAdvance, guards)
            .run(EntityState.all(session), session);
      }
    }

    /** Prepares rules 2 and 3. */
    void leave(Reason reason, boolean hasFailed) {
      call = outer;
      if (!session.isOpen()) {
        return;
      }
      released.clear();
      for (EntityState state : EntityState.all(session)) {
        released.add(state.entity);
        if (body.markManaged(state, reason)) {
          marked.add(state.entity);
        }
      }
      advanced.removeIf(it -> !context.isEntryFor(it));
      rejectPending();
      if (hasFailed && !hadStatements) {
        // A lazy load that the fence rejects leaves its statement open, which keeps the connection.
        session
            .getJdbcCoordinator()
            .getLogicalConnection()
            .getResourceRegistry()
            .releaseResources();
      }
    }

    /** A read-only transaction leaves its inserts and deletes in the session's queue. */
    private void rejectPending() {
      String message = Reason.UNSAVED.explain("a new or removed entity");
      Set<Object> ofBody = findPending();
      ofBody.removeIf(pending::contains);
      var queue = session.getActionQueue();
      if (!ofBody.isEmpty()) {
        guards.add(new FlushGuard(() -> ofBody.stream().anyMatch(context::isEntryFor), message));
      } else if (!hadActions && queue.hasAnyQueuedActions()) {
        guards.add(new FlushGuard(queue::hasAnyQueuedActions, message));
      }
    }
  }

  private Set<Object> findPending() {
    Set<Object> pending = identitySet();
    for (Map.Entry<Object, EntityEntry> it : context.reentrantSafeEntityEntries()) {
      if (!EntityState.isStored(it.getValue()) && it.getValue().getStatus() != Status.GONE) {
        pending.add(it.getKey());
      }
    }
    return pending;
  }

  @Override
  public void transactionCompletion(boolean successful) {
    if (!successful) {
      guards.clear();
      for (SessionCall it = call; it != null; it = it.outer) {
        it.hasRolledBack = true;
      }
    }
  }

  /** Runs before the cascade of a flush, merge or persist, which can already insert rows. */
  @Override
  public void prePartialFlushStart() {
    if (flushesAutomatically()) {
      requireNoLeftovers(Reason.FAILED);
    }
  }

  @Override
  public void partialFlushStart() {
    if (flushesAutomatically()) {
      flushStart();
    }
  }

  private boolean flushesAutomatically() {
    return !session.getHibernateFlushMode().lessThan(FlushMode.AUTO);
  }

  @Override
  public void flushStart() {
    requireNoLeftovers(Reason.FAILED);
    requireGuards();
    advanced.forEach(it -> requireVersion(it, false));
    if (!released.isEmpty()) {
      List<EntityState> changed =
          EntityState.all(session).stream()
              .filter(it -> released.contains(it.entity) && it.mayBeWritten())
              .toList();
      // Otherwise the next holder could commit between this read and the update.
      changed.forEach(it -> lock(it.entity));
      new SessionRefresh(session, Occasion.BEFORE_FLUSH, it -> false, guards).run(changed, session);
    }
  }

  private void lock(Object entity) {
    EntityManager manager = session;
    manager.lock(entity, LockModeType.PESSIMISTIC_WRITE);
  }

  /** Applies rule 2 to an entity of this session that another session is about to copy. */
  void beforeMerge(Object entity, SessionImplementor other) {
    requireVersion(entity, true);
    EntityState state = EntityState.find(session, entity);
    if (state == null || !other.isTransactionInProgress()) {
      return;
    }
    // Not twice in one transaction, whose own update would look like another writer's.
    if (released.contains(entity) && merging.add(entity)) {
      EntityManager manager = other;
      manager.find(
          state.persister.getMappedClass(), state.entry.getId(), LockModeType.PESSIMISTIC_WRITE);
      new SessionRefresh(session, Occasion.BEFORE_MERGE, it -> false, guards)
          .run(List.of(state), other);
    }
    Runnable onCommit = MergedValues.prepare(state);
    other.addEventListeners(
        new SessionEventListener() {
          private boolean isDone;

          @Override
          public void transactionCompletion(boolean successful) {
            merging.remove(entity);
            if (successful && !isDone) {
              onCommit.run();
            }
            isDone = true;
          }
        });
  }

  /** For an entity that the application has refreshed. */
  void afterLoad(Object entity) {
    advanced.remove(entity);
  }

  private void requireVersion(Object entity, boolean isCopied) {
    EntityEntry entry = context.getEntry(entity);
    if (entry != null && advanced.contains(entity) && (call == null || !call.hasPlainValues)) {
      EntityState state = EntityState.find(session, entity);
      if (state == null ? entry.getStatus() == Status.DELETED : isCopied || state.isUnsaved()) {
        throw SessionRefresh.conflict(entry.getEntityName());
      }
    }
  }

  private void requireNoLeftovers(Reason mildest) {
    marked.removeIf(it -> !context.isEntryFor(it));
    for (Object entity : marked) {
      EntityState state = EntityState.find(session, entity);
      if (state != null) {
        Leftovers.requireNone(state, mildest);
      }
    }
  }

  void requireGuards() {
    for (FlushGuard guard : guards) {
      if (guard.isViolated().getAsBoolean()) {
        throw new IllegalStateException(guard.message());
      }
    }
  }

  private static Set<Object> identitySet() {
    return Collections.newSetFromMap(new IdentityHashMap<>());
  }

  private static boolean hasStatements(SessionImplementor session) {
    var connection = session.getJdbcCoordinator().getLogicalConnection();
    return connection.getResourceRegistry().hasRegisteredResources();
  }

  /** Leaves a connection that is in use, as by an open result. */
  static void disconnect(EntityManager view) {
    if (view.getDelegate() instanceof SessionImplementor session) {
      var connection = session.getJdbcCoordinator().getLogicalConnection();
      // A session that was given its connection cannot get another.
      if (connection.isPhysicallyConnected()
          && !session.isTransactionInProgress()
          && !hasStatements(session)
          && !(connection instanceof LogicalConnectionProvidedImpl)) {
        connection.manualDisconnect();
      }
    }
  }
}
