package dev.incumbent.spring.internal.jpa;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import org.hibernate.SessionEventListener;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.resource.jdbc.internal.LogicalConnectionProvidedImpl;
import org.springframework.orm.jpa.EntityManagerFactoryUtils;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the sessions of a {@link CallerScope}'s bodies open until it ends, so that their results
 * can load lazily. Each would keep its connection, so one that needs it first returns the others'.
 *
 * <p>Threads: used only by the caller's thread.
 */
final class ScopeSessions implements TransactionSynchronization {
  /** Weak, so that a long loop keeps only the sessions whose entities it still refers to. */
  private final Map<SessionImplementor, Boolean> belongsToBody = new WeakHashMap<>();

  private final Set<SessionImplementor> connected = new HashSet<>();

  static Optional<ScopeSessions> find() {
    return TransactionSynchronizationManager.getSynchronizations().stream()
        .filter(ScopeSessions.class::isInstance)
        .map(ScopeSessions.class::cast)
        .findAny();
  }

  @SuppressWarnings("serial")
  static void add(SessionImplementor session, boolean ofBody) {
    ScopeSessions scope = find().orElseGet(ScopeSessions::new);
    TransactionSynchronizationManager.registerSynchronization(scope);
    if (scope.belongsToBody.put(session, ofBody) == null) {
      scope.connected.add(session);
      session.addEventListeners(
          new SessionEventListener() {
            @Override
            public void jdbcConnectionAcquisitionStart() {
              scope.suspend();
              scope.connected.add(session);
            }
          });
    }
  }

  /** Returns the idle connections. Spring calls this before it begins a transaction. */
  @Override
  public void suspend() {
    OpenView.quietly(() -> connected.removeIf(ScopeSessions::disconnect));
  }

  @Override
  public void afterCompletion(int status) {
    belongsToBody.values().removeIf(it -> !it);
    belongsToBody.keySet().forEach(EntityManagerFactoryUtils::closeEntityManager);
  }

  /** Returns false if the connection is in use, as by an open result. */
  static boolean disconnect(SessionImplementor session) {
    if (session.isOpen()) {
      var connection = session.getJdbcCoordinator().getLogicalConnection();
      if (session.isTransactionInProgress()
          || connection.getResourceRegistry().hasRegisteredResources()) {
        return false;
      }
      // A session that was given its connection cannot get another.
      if (connection.isPhysicallyConnected()
          && !(connection instanceof LogicalConnectionProvidedImpl)) {
        connection.manualDisconnect();
      }
    }
    return true;
  }
}
