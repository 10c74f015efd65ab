package dev.incumbent.spring;

import java.util.HashMap;
import java.util.Map;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.resource.jdbc.spi.LogicalConnectionImplementor;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The EntityManager that Spring Boot opens for each web request. This class needs only spring-tx.
 *
 * <p>Threads: each method affects only the calling thread's view.
 */
final class OpenView {
  /** Of the holders of EntityManagers and Sessions, whose library may be absent. */
  private static final String ORM = "org.springframework.orm.";

  private static final boolean HAS_HIBERNATE =
      ClassUtils.isPresent(
          "org.hibernate.engine.spi.SessionImplementor", OpenView.class.getClassLoader());

  private OpenView() {}

  /**
   * Unbinds the view. Changes to its entities would be written by a later transaction of the
   * request, outside the leadership or lock.
   *
   * @return binds it again
   */
  static Runnable suspend() {
    releaseConnection();
    Map<Object, Object> views = find();
    views.keySet().forEach(TransactionSynchronizationManager::unbindResource);
    return () -> views.forEach(TransactionSynchronizationManager::bindResource);
  }

  /**
   * Returns the view's connection to the pool until its next query. Hibernate would keep it for the
   * whole request, so concurrent requests could leave none for the method that they call.
   */
  static void releaseConnection() {
    if (HAS_HIBERNATE) {
      find().values().forEach(HibernateView::releaseConnection);
    }
  }

  static boolean isOrm(Object holder) {
    return holder.getClass().getName().startsWith(ORM);
  }

  private static Map<Object, Object> find() {
    Map<Object, Object> views = new HashMap<>();
    TransactionSynchronizationManager.getResourceMap()
        .forEach(
            (factory, holder) -> {
              if (holder instanceof ResourceHolderSupport view
                  && isOrm(view)
                  && !view.isSynchronizedWithTransaction()) {
                views.put(factory, view);
              }
            });
    return views;
  }

  /** Loaded only if Hibernate is present. */
  private static final class HibernateView {
    static void releaseConnection(Object holder) {
      if (holder instanceof EntityManagerHolder view
          && view.getEntityManager().isOpen()
          && view.getEntityManager().getDelegate() instanceof SessionImplementor session
          && !session.isTransactionInProgress()) {
        LogicalConnectionImplementor connection =
            session.getJdbcCoordinator().getLogicalConnection();
        // The request may be iterating over an open result.
        if (connection.isPhysicallyConnected()
            && !connection.getResourceRegistry().hasRegisteredResources()) {
          connection.manualDisconnect();
        }
      }
    }
  }
}
