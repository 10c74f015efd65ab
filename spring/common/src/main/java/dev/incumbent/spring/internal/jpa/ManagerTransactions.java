package dev.incumbent.spring.internal.jpa;

import jakarta.persistence.EntityManager;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Begins the transactions in which a view is read again. They are not read-only, because a router
 * would send them to a read replica. They roll back, so that what a hook writes is not stored.
 */
@SuppressWarnings("ReferenceEquality")
record ManagerTransactions(BeanFactory beans) {
  void run(EntityManager view, EntityManager session, Runnable work) {
    var managers = beans.getBeanProvider(JpaTransactionManager.class);
    // The primary one comes first.
    JpaTransactionManager manager =
        Stream.concat(Stream.ofNullable(managers.getIfUnique()), managers.stream())
            .filter(it -> manages(it, view))
            .findFirst()
            .orElse(null);
    if (manager == null) {
      work.run();
      return;
    }
    ThreadResources ofCaller = ThreadResources.unbind();
    try {
      var holder = new EntityManagerHolder(session);
      TransactionSynchronizationManager.bindResource(manager.getResourceFactory(), holder);
      new TransactionTemplate(manager)
          .executeWithoutResult(transaction -> {
            transaction.setRollbackOnly();
            work.run();
          });
    } finally {
      var _ = ThreadResources.unbind();
      ofCaller.bind();
      // Spring leaves the transaction open if a listener throws as it begins.
      if (session.getTransaction().isActive()) {
        session.getTransaction().rollback();
      }
    }
  }

  private static boolean manages(JpaTransactionManager manager, EntityManager view) {
    Object holder = TransactionSynchronizationManager.getResource(manager.getResourceFactory());
    return holder != null
        && OpenView.findOpen(holder)
            .filter(it -> it.getDelegate() == view.getDelegate())
            .isPresent();
  }

  /** What Spring has bound to a thread. It cannot suspend a view that is in no transaction. */
  private record ThreadResources(
      Map<Object, Object> holders,
      @Nullable List<TransactionSynchronization> callbacks,
      @Nullable String name,
      @Nullable Integer isolation,
      boolean isReadOnly,
      boolean isActive) {
    /** Leaves other resources, among which a hook may look for the tenant. */
    static ThreadResources unbind() {
      var bound =
          new ThreadResources(
              new HashMap<>(TransactionSynchronizationManager.getResourceMap()),
              TransactionSynchronizationManager.isSynchronizationActive()
                  ? TransactionSynchronizationManager.getSynchronizations()
                  : null,
              TransactionSynchronizationManager.getCurrentTransactionName(),
              TransactionSynchronizationManager.getCurrentTransactionIsolationLevel(),
              TransactionSynchronizationManager.isCurrentTransactionReadOnly(),
              TransactionSynchronizationManager.isActualTransactionActive());
      bound.holders.values().removeIf(it -> !(it instanceof ResourceHolderSupport));
      bound.holders.keySet().forEach(TransactionSynchronizationManager::unbindResource);
      TransactionSynchronizationManager.clear();
      return bound;
    }

    void bind() {
      holders.forEach(TransactionSynchronizationManager::bindResource);
      if (callbacks != null) {
        TransactionSynchronizationManager.initSynchronization();
        callbacks.forEach(TransactionSynchronizationManager::registerSynchronization);
      }
      TransactionSynchronizationManager.setCurrentTransactionName(name);
      TransactionSynchronizationManager.setCurrentTransactionIsolationLevel(isolation);
      TransactionSynchronizationManager.setCurrentTransactionReadOnly(isReadOnly);
      TransactionSynchronizationManager.setActualTransactionActive(isActive);
    }
  }
}
