package dev.incumbent.spring.internal.jpa;

import dev.incumbent.fencing.internal.MissingHooks;
import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.Optional;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionHolder;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * A caller with the propagation SUPPORTS, NOT_SUPPORTED or NEVER. It has no transaction, but Spring
 * keeps one EntityManager and one MyBatis session until it returns, even without open-in-view. Both
 * would answer a body's queries with what they loaded before the lock.
 */
final class CallerScope {
  private static final boolean HAS_MYBATIS =
      ClassUtils.isPresent(
          "org.apache.ibatis.session.SqlSessionFactory", CallerScope.class.getClassLoader());

  private CallerScope() {}

  static boolean isCurrent() {
    return TransactionSynchronizationManager.isSynchronizationActive()
        && !TransactionSynchronizationManager.isActualTransactionActive();
  }

  /** Excludes the EntityManager of another transaction manager's open transaction. */
  static boolean uses(Object ormHolder) {
    return isCurrent()
        && findOpen(ormHolder).filter(EntityManager::isJoinedToTransaction).isEmpty();
  }

  static Optional<EntityManager> findOpen(Object ormHolder) {
    try {
      return ormHolder instanceof EntityManagerHolder holder
          ? Optional.of(holder.getEntityManager()).filter(EntityManager::isOpen)
          : Optional.empty();
    } catch (IllegalStateException e) {
      // It holds only a StatelessSession, which has no cache.
      return Optional.empty();
    }
  }

  /** Returns the previous callbacks, which rebind their EntityManager around each transaction. */
  static List<TransactionSynchronization> replaceOrmCallbacks(List<TransactionSynchronization> by) {
    var all = TransactionSynchronizationManager.getSynchronizations();
    TransactionSynchronizationManager.clearSynchronization();
    TransactionSynchronizationManager.initSynchronization();
    by.forEach(TransactionSynchronizationManager::registerSynchronization);
    all.stream()
        .filter(it -> !OpenView.isOrm(it))
        .forEach(TransactionSynchronizationManager::registerSynchronization);
    return all.stream().filter(OpenView::isOrm).toList();
  }

  /** A body can share these sessions, because MyBatis writes nothing by itself. */
  static void clearMyBatisCaches() {
    for (var resource : TransactionSynchronizationManager.getResourceMap().entrySet()) {
      Object holder = resource.getValue();
      // By name, because the library may be absent.
      if (holder.getClass().getName().equals("org.mybatis.spring.SqlSessionHolder")) {
        ((SqlSessionHolder) holder).getSqlSession().clearCache();
      } else if (HAS_MYBATIS && resource.getKey() instanceof SqlSessionFactory) {
        MissingHooks.report(
            "mybatis-spring",
            "a lock or a @LeaderOnly method can read outdated rows from its caller's session cache");
      }
    }
  }
}
