package dev.incumbent.hibernate.internal;

import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.internal.MissingHooks;
import dev.incumbent.hibernate.internal.Leftovers.Reason;
import dev.incumbent.hibernate.internal.SharedSession.SessionCall;
import jakarta.persistence.EntityManager;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets one body share its caller's {@code EntityManager}s, the <i>views</i>, as it does without the
 * annotation (T-1). This class needs only the JPA API.
 *
 * <p>A view that cannot be read again, such as another provider's, is shared only while it is
 * empty, and is cleared afterwards.
 *
 * <p>Threads: an instance belongs to one call. Create and close it under the body's leadership.
 */
public final class BodySessions implements AutoCloseable {
  /** What follows from a missing hook. */
  public static final String WITHOUT_HOOK =
      "a lock or a @LeaderOnly method is rejected if its caller has loaded entities";

  private static final Logger LOG = System.getLogger(BodySessions.class.getName());
  private static final boolean HAS_HIBERNATE =
      MissingHooks.isPresent("org.hibernate.Session", BodySessions.class.getClassLoader());

  /** Begins the transactions of a view's own manager, whose hooks may choose the tenant. */
  public interface ViewTransactions {
    /** For views that are never in a transaction. */
    ViewTransactions NONE = (_, _, work) -> work.run();

    /** Runs {@code work} in a transaction that uses {@code session} instead of the view. */
    void run(EntityManager view, EntityManager session, Runnable work);
  }

  private final Supplier<List<EntityManager>> views;
  private final ViewTransactions transactions;
  private final boolean hasOwnSessions;
  private final BodyEntities entities = BodyEntities.begin();

  /** Null for a view that cannot be read again. */
  private final IdentityHashMap<EntityManager, @Nullable SessionCall> calls =
      new IdentityHashMap<>();

  private boolean hasBegun;
  private boolean hasReturned;

  /**
   * Brings the views up to date. If this throws, the body must not run.
   *
   * @param views finds those that are open. The body may open more
   * @param hasOwnSessions whether the body's transactions use other sessions than the views
   * @param arguments the method's, or null if the body can use any object of its caller
   */
  public BodySessions(
      Supplier<List<EntityManager>> views,
      ViewTransactions transactions,
      boolean hasOwnSessions,
      @Nullable Object @Nullable [] arguments) {
    this.views = views;
    this.transactions = transactions;
    this.hasOwnSessions = hasOwnSessions;
    try {
      for (EntityManager view : views.get()) {
        calls.put(view, enter(view, arguments != null && PlainValues.areAll(arguments)));
      }
      hasBegun = true;
    } finally {
      if (!hasBegun) {
        close();
      }
    }
  }

  private @Nullable SessionCall enter(EntityManager view, boolean hasPlainValues) {
    try {
      SharedSession shared = HAS_HIBERNATE ? SharedSession.of(view) : null;
      if (shared != null) {
        return shared.enter(entities, hasPlainValues, transactions);
      }
    } catch (LinkageError e) {
      reportChangedHibernate(e);
    }
    if (mayHaveEntities(view)) {
      throw rejection();
    }
    return null;
  }

  /** For a view whose entities cannot be read again. */
  public static RuntimeException rejection() {
    return Failure.of(
            FailureCode.REJECTED,
            "The method did not run, because its caller's entities may be outdated, and Incumbent"
                + " cannot read them again with this JPA provider. Call it before you load an"
                + " entity, or call EntityManager.clear() first.")
        .toException();
  }

  /** JPA has no such method, so this knows those of Hibernate and EclipseLink. */
  private static boolean mayHaveEntities(EntityManager view) {
    for (String path : List.of("getStatistics.getEntityKeys", "getUnitOfWork.hasCloneMapping")) {
      try {
        Object result = view.getDelegate();
        for (String method : path.split("\\.", -1)) {
          result = result.getClass().getMethod(method).invoke(result);
        }
        return result instanceof Collection<?> all ? !all.isEmpty() : !result.equals(false);
      } catch (ReflectiveOperationException | LinkageError e) {
        LOG.log(Level.TRACE, "The provider has no " + path, e);
      }
    }
    return true;
  }

  /** Notes that the body has returned normally. */
  public void finish() {
    hasReturned = true;
  }

  /** Does not throw, because the body may have committed. */
  @Override
  public void close() {
    entities.end();
    boolean isLost = LeadershipFrame.all().anyMatch(it -> it.leadership().remaining().isZero());
    if (hasBegun) {
      attempt(() -> views.get().forEach(this::addIfOpenedByBody));
    }
    List<SessionCall> left = new ArrayList<>();
    calls.forEach((view, call) -> {
      if (call != null && hasOwnSessions && hasBegun && !isLost) {
        // Rule 2 covers the entities that this leaves outdated.
        attempt(() -> call.catchUp(transactions));
      }
      Reason reason = isLost ? Reason.LOST : Reason.UNSAVED;
      if (call != null && attempt(() -> call.leave(reason))) {
        left.add(call);
      } else if (call != null) {
        call.rejectFlushes();
      } else if (view.isOpen()) {
        view.clear();
      }
      if (call != null && (isLost || !hasReturned || !left.contains(call))) {
        attempt(call::closeStatements);
      }
    });
    if (hasBegun && (isLost || !hasReturned || left.stream().anyMatch(it -> it.hasRolledBack))) {
      attempt(() -> entities.markOthers(isLost ? Reason.LOST : Reason.FAILED));
    }
  }

  private void addIfOpenedByBody(EntityManager view) {
    if (!calls.containsKey(view)) {
      calls.put(view, null);
      SharedSession shared = HAS_HIBERNATE ? SharedSession.of(view) : null;
      calls.put(view, shared == null ? null : shared.openedBy(entities));
    }
  }

  /**
   * Returns a view's connection to the pool until its next query. Hibernate would keep it for the
   * whole request, so waiting requests could leave none for the holder.
   */
  public static void releaseConnection(EntityManager view) {
    if (HAS_HIBERNATE) {
      attempt(() -> SharedSession.disconnect(view));
    }
  }

  private static boolean attempt(Runnable step) {
    try {
      step.run();
      return true;
    } catch (RuntimeException e) {
      LOG.log(
          Level.WARNING,
          "Could not update the caller's JPA session around a lock or leadership",
          e);
    } catch (LinkageError e) {
      reportChangedHibernate(e);
    }
    return false;
  }

  private static void reportChangedHibernate(LinkageError e) {
    LOG.log(Level.DEBUG, "Hibernate has changed", e);
    MissingHooks.report("hibernate-core", WITHOUT_HOOK);
  }
}
