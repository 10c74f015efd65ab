package dev.incumbent.spring.internal.jpa;

import dev.incumbent.fencing.internal.MissingHooks;
import dev.incumbent.spring.internal.Misuses;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.hibernate.Version;
import org.hibernate.engine.spi.SessionImplementor;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The EntityManager that Spring Boot opens for each web request, or Spring for a {@code
 * CallerScope}. This class needs only spring-tx.
 *
 * <p>It is the entry point of this package, which has all uses of Hibernate. It reports a misuse
 * for a version outside {@code TESTED_HIBERNATE}. Extend that pattern only after the tests pass on
 * the new version.
 *
 * <p>Threads: an instance belongs to one call, on the request's thread.
 */
public final class OpenView {
  /** Of the holders of EntityManagers and Sessions, whose library may be absent. */
  private static final String ORM = "org.springframework.orm.";

  private static final System.Logger LOG = System.getLogger("dev.incumbent.spring.OpenView");
  private static final Pattern TESTED_HIBERNATE = Pattern.compile("(6\\.6|7\\.[0-4])\\..*");
  private static final boolean HAS_JPA =
      ClassUtils.isPresent(
          "jakarta.persistence.EntityManagerFactory", OpenView.class.getClassLoader());
  private static final boolean HAS_HIBERNATE =
      ClassUtils.isPresent(
          "org.hibernate.engine.spi.SessionImplementor", OpenView.class.getClassLoader());

  private final Map<Object, Object> views = new HashMap<>();
  private final List<Runnable> updates = new ArrayList<>();
  private final Misuses misuses;
  private final boolean isInScope = CallerScope.isCurrent();
  private List<TransactionSynchronization> callbacks = List.of();
  private boolean failed;

  /** Finds the calling thread's view. Without one, the other methods do nothing. */
  public OpenView(Misuses misuses) {
    this.misuses = misuses;
    TransactionSynchronizationManager.getResourceMap()
        .forEach(
            (factory, holder) -> {
              if (holder instanceof ResourceHolderSupport view && isOrm(view)) {
                if (!view.isSynchronizedWithTransaction() || CallerScope.uses(view)) {
                  views.put(factory, view);
                }
              } else if (HAS_JPA && factory instanceof EntityManagerFactory) {
                MissingHooks.report(
                    "spring-orm",
                    "a lock or a @LeaderOnly method can read its caller's outdated entities, whose"
                        + " changes are later flushed without the fence");
              }
            });
  }

  public static boolean isOrm(Object holder) {
    return holder.getClass().getName().startsWith(ORM);
  }

  /**
   * Unbinds the view. It would answer from what it has loaded earlier, and a later transaction of
   * the request would write the changes to its entities, outside the leadership or lock.
   */
  public OpenView suspend() {
    releaseConnection();
    views.values().forEach(holder -> attempt(() -> watch(holder)));
    views.keySet().forEach(TransactionSynchronizationManager::unbindResource);
    if (isInScope) {
      callbacks = CallerScope.replaceOrmCallbacks(List.of());
      CallerScope.clearMyBatisCaches();
    }
    return this;
  }

  private void watch(Object holder) {
    if (!HAS_HIBERNATE || !new HibernateView().watch(holder)) {
      warnOfUnsupported("the JPA provider is not Hibernate");
    }
  }

  /** Notes that the body has thrown, or has outlived its leadership. */
  public void markFailed() {
    failed = true;
  }

  /** Binds the view again, with what the body has committed. */
  public void resume() {
    if (isInScope) {
      CallerScope.clearMyBatisCaches();
      var unused = CallerScope.replaceOrmCallbacks(callbacks);
      for (Object factory : new OpenView(misuses).views.keySet()) {
        Object ofBody = TransactionSynchronizationManager.unbindResource(factory);
        attempt(() -> retire(ofBody));
      }
    }
    views.forEach(TransactionSynchronizationManager::bindResource);
    // A connection that a lazy load has taken during the body belongs to the body's leadership.
    releaseConnection();
    updates.forEach(this::attempt);
    releaseConnection();
  }

  private void retire(Object ofBody) {
    if (!HAS_HIBERNATE || !new HibernateView().keepInScope(ofBody)) {
      CallerScope.findOpen(ofBody).ifPresent(EntityManager::close);
    }
  }

  /**
   * Returns the view's connection to the pool until its next query. Hibernate would keep it for the
   * whole request, so concurrent requests could leave none for the method that they call.
   */
  public void releaseConnection() {
    if (HAS_HIBERNATE) {
      views.values().forEach(holder -> attempt(() -> new HibernateView().release(holder)));
      if (isInScope) {
        ScopeSessions.find().ifPresent(ScopeSessions::suspend);
      }
    }
  }

  /** Does the same for a finished JPA transaction, unless Spring has settings to restore. */
  public void releaseFinishedConnection() {
    var holders = TransactionSynchronizationManager.getResourceMap().values();
    if (HAS_HIBERNATE
        && holders.stream().anyMatch(OpenView::isOrm)
        && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
        && TransactionSynchronizationManager.getCurrentTransactionIsolationLevel() == null
        && holders.stream().noneMatch(it -> it instanceof ConnectionHolder used && used.isOpen())) {
      holders.forEach(holder -> attempt(() -> new HibernateView().release(holder)));
    }
  }

  /** The call's result must not depend on Hibernate's SPI, because the body may have committed. */
  private void attempt(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | LinkageError e) {
      LOG.log(System.Logger.Level.DEBUG, "In the view", e);
      warnOfUnsupported("updating them failed with " + e.getClass().getName());
    }
  }

  /** For warnings and early releases, whose failure must not affect a transaction or the view. */
  static void quietly(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException | LinkageError e) {
      LOG.log(System.Logger.Level.DEBUG, "Ignored", e);
    }
  }

  private void warnOfUnsupported(String why) {
    warn(
        ("A request's entities may be outdated after a lock or a @LeaderOnly method, because %s."
                + " Saving one can undo the method's writes. Set spring.jpa.open-in-view=false%s.")
            .formatted(why, isInScope ? ", and remove the caller's @Transactional" : ""));
  }

  private void warn(String cause) {
    misuses.report("open-in-view", cause);
  }

  /** Loaded only if Hibernate is present. */
  private final class HibernateView {
    /** Returns false for another provider's view. */
    boolean watch(Object holder) {
      if (!(holder instanceof EntityManagerHolder view) || CallerScope.findOpen(view).isEmpty()) {
        return true;
      }
      if (!(view.getEntityManager().getDelegate() instanceof SessionImplementor session)) {
        return false;
      }
      if (!TESTED_HIBERNATE.matcher(Version.getVersionString()).matches()) {
        warnOfUnsupported("Hibernate " + Version.getVersionString() + " is not supported");
      }
      var statements = session.getJdbcCoordinator().getLogicalConnection().getResourceRegistry();
      if (!statements.hasRegisteredResources()) {
        // A lazy load that the fence rejects leaves its statement open, which keeps the connection.
        updates.add(statements::releaseResources);
        updates.add(() -> release(holder));
      }
      var suspended =
          new SuspendedSession(
              session,
              view.isSynchronizedWithTransaction(),
              OpenView.this::warn,
              misuses::warnOnce);
      updates.add(() -> suspended.resume(failed));
      return true;
    }

    boolean keepInScope(Object ofBody) {
      views.values().forEach(view -> find(view).ifPresent(it -> ScopeSessions.add(it, false)));
      find(ofBody).ifPresent(it -> ScopeSessions.add(it, true));
      return find(ofBody).isPresent();
    }

    private Optional<SessionImplementor> find(Object holder) {
      return CallerScope.findOpen(holder)
          .map(it -> it.getDelegate() instanceof SessionImplementor session ? session : null);
    }

    void release(Object holder) {
      if (holder instanceof ConnectionHolder jdbc) {
        // Makes it ask the session for the connection at its next use.
        jdbc.requested();
        jdbc.released();
      } else {
        find(holder).ifPresent(ScopeSessions::disconnect);
      }
    }
  }
}
