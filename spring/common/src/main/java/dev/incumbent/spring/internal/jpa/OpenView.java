package dev.incumbent.spring.internal.jpa;

import dev.incumbent.fencing.internal.MissingHooks;
import dev.incumbent.hibernate.internal.BodySessions;
import dev.incumbent.hibernate.internal.BodySessions.ViewTransactions;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ibatis.session.SqlSessionFactory;
import org.jspecify.annotations.Nullable;
import org.mybatis.spring.SqlSessionHolder;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Shares a caller's sessions with one body (T-1). This class needs only spring-tx.
 *
 * <p>Spring Boot keeps one EntityManager, the <i>view</i>, for each web request. Spring also keeps
 * one, and a MyBatis session, for a <i>scope</i>: a caller with the propagation SUPPORTS,
 * NOT_SUPPORTED or NEVER. A transaction uses the view, unless it begins inside a scope.
 *
 * <p>Threads: an instance belongs to one call. Create and close it under the body's leadership.
 */
public final class OpenView implements AutoCloseable {
  /** Of the holders of EntityManagers and Sessions, whose library may be absent. */
  private static final String ORM = "org.springframework.orm.";

  private static final boolean HAS_JPA = isPresent("jakarta.persistence.EntityManagerFactory");
  private static final boolean HAS_MYBATIS =
      isPresent("org.apache.ibatis.session.SqlSessionFactory");

  /** Null if there is no view, and the body cannot open one. */
  private final @Nullable BodySessions sessions;

  /**
   * Brings the sessions up to date. If this throws, the body must not run.
   *
   * @param beans has the views' transaction managers
   * @param arguments the method's, or null if the body can use any object of its caller
   */
  public OpenView(BeanFactory beans, @Nullable Object @Nullable [] arguments) {
    rejectUnknownView();
    if (!clearMyBatisCaches()) {
      throw MissingHooks.rejection(
          "mybatis-spring",
          "a lock or a @LeaderOnly method could read outdated rows from its caller's session cache");
    }
    if (HAS_JPA && (isInScope() || !views().isEmpty())) {
      // A connection from before the leadership may lead to a read replica.
      releaseConnection();
      try {
        // A lambda, because only an application that has a view needs spring-orm.
        ViewTransactions transactions =
            (view, session, work) -> new ManagerTransactions(beans).run(view, session, work);
        sessions = new BodySessions(OpenView::views, transactions, isInScope(), arguments);
      } catch (RuntimeException e) {
        releaseConnection();
        throw e;
      }
    } else {
      sessions = null;
    }
  }

  /** Notes that the body has returned normally. */
  public <T extends @Nullable Object> T finish(T result) {
    if (sessions != null) {
      sessions.finish();
    }
    return result;
  }

  @Override
  public void close() {
    var _ = clearMyBatisCaches();
    if (sessions != null) {
      sessions.close();
      // The body's connection belongs to its leadership.
      releaseConnection();
    }
  }

  /** False for a view that no transaction uses. */
  public static boolean isOrmTransaction(Object holder) {
    return isOrm(holder)
        && holder instanceof ResourceHolderSupport it
        && it.isSynchronizedWithTransaction();
  }

  private static boolean isOrm(Object holder) {
    return holder.getClass().getName().startsWith(ORM);
  }

  private static boolean isPresent(String type) {
    return ClassUtils.isPresent(type, OpenView.class.getClassLoader());
  }

  private static boolean isInScope() {
    return TransactionSynchronizationManager.isSynchronizationActive()
        && !TransactionSynchronizationManager.isActualTransactionActive();
  }

  /** Excludes the EntityManager of an open transaction, also of another transaction manager. */
  private static List<EntityManager> views() {
    List<EntityManager> views = new ArrayList<>();
    for (Object holder : TransactionSynchronizationManager.getResourceMap().values()) {
      if (isOrm(holder) && holder instanceof ResourceHolderSupport view) {
        findOpen(view)
            .filter(it ->
                !view.isSynchronizedWithTransaction()
                    || (isInScope() && !it.isJoinedToTransaction()))
            .ifPresent(views::add);
      }
    }
    return views;
  }

  static Optional<EntityManager> findOpen(Object ormHolder) {
    try {
      return ormHolder instanceof EntityManagerHolder holder
          ? Optional.of(holder.getEntityManager()).filter(EntityManager::isOpen)
          : Optional.empty();
    } catch (IllegalStateException _) {
      // It holds only a StatelessSession, which has no cache.
      return Optional.empty();
    }
  }

  private static void rejectUnknownView() {
    for (var resource : TransactionSynchronizationManager.getResourceMap().entrySet()) {
      if (HAS_JPA
          && resource.getKey() instanceof EntityManagerFactory
          && !isOrm(resource.getValue())
          && !TransactionSynchronizationManager.isActualTransactionActive()) {
        MissingHooks.report("spring-orm", BodySessions.WITHOUT_HOOK);
        throw BodySessions.rejection();
      }
    }
  }

  /** Returns the views' connections to the pool until their next query. */
  public static void releaseConnection() {
    if (HAS_JPA) {
      views().forEach(BodySessions::releaseConnection);
    }
  }

  /** Does the same for a finished JPA transaction, unless Spring has settings to restore. */
  public static void releaseFinishedConnection() {
    var holders = TransactionSynchronizationManager.getResourceMap().values();
    if (HAS_JPA
        && holders.stream().anyMatch(OpenView::isOrm)
        && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
        && TransactionSynchronizationManager.getCurrentTransactionIsolationLevel() == null
        && holders.stream().noneMatch(it -> it instanceof ConnectionHolder used && used.isOpen())) {
      for (Object holder : holders) {
        if (holder instanceof ConnectionHolder jdbc) {
          // Makes it ask the session for the connection at its next use.
          jdbc.requested();
          jdbc.released();
        } else {
          findOpen(holder).ifPresent(BodySessions::releaseConnection);
        }
      }
    }
  }

  /** MyBatis writes nothing by itself, so its session needs no more. Returns false if it fails. */
  private static boolean clearMyBatisCaches() {
    if (!isInScope()) {
      return true;
    }
    for (var resource : TransactionSynchronizationManager.getResourceMap().entrySet()) {
      Object holder = resource.getValue();
      // By name, because the library may be absent.
      if (holder.getClass().getName().equals("org.mybatis.spring.SqlSessionHolder")) {
        ((SqlSessionHolder) holder).getSqlSession().clearCache();
      } else if (HAS_MYBATIS && resource.getKey() instanceof SqlSessionFactory) {
        return false;
      }
    }
    return true;
  }
}
