package dev.incumbent.quarkus.internal;

import dev.incumbent.election.Leadership;
import dev.incumbent.hibernate.internal.BodySessions;
import dev.incumbent.hibernate.internal.BodySessions.ViewTransactions;
import dev.incumbent.locks.LockAdvice;
import dev.incumbent.locks.LockBody;
import io.quarkus.arc.Arc;
import jakarta.enterprise.inject.Any;
import jakarta.persistence.EntityManager;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the request's entities again before and after a body (T-1). Outside a transaction, Quarkus
 * uses one Hibernate session for the whole request. Each transaction has its own.
 *
 * <p>Threads: thread-safe.
 */
final class RequestSessions implements LockAdvice {
  private static final String HOLDER =
      "io.quarkus.hibernate.orm.runtime.RequestScopedSessionHolder";

  private final boolean hasJpa = QuarkusSettings.isPresent("jakarta.persistence.EntityManager");
  private final boolean hasHolder = QuarkusSettings.isPresent(HOLDER);

  @Override
  public <T extends @Nullable Object, E extends Exception> T run(
      LockBody<T, E> body, Leadership leadership) throws E {
    if (!hasJpa || !Arc.container().requestContext().isActive()) {
      return body.run(leadership);
    }
    Object[] arguments = body instanceof InterceptedBody method ? method.arguments() : null;
    try (var sessions = new BodySessions(this::findOpen, ViewTransactions.NONE, true, arguments)) {
      T result = body.run(leadership);
      sessions.finish();
      return result;
    }
  }

  private List<EntityManager> findOpen() {
    List<EntityManager> sessions = new ArrayList<>();
    // Asking for a session opens it, which would fix its tenant before the body has chosen one.
    if (hasHolder
        && Arc.container().requestContext().getState().getContextualInstances().values().stream()
            .noneMatch(it -> it.getClass().getName().startsWith(HOLDER))) {
      return sessions;
    }
    for (var bean : Arc.container().listAll(EntityManager.class, Any.Literal.INSTANCE)) {
      try {
        if (bean.get().getDelegate() instanceof EntityManager session) {
          sessions.add(session);
        }
      } catch (RuntimeException e) {
        // Its persistence unit is inactive, or has no sessions outside a transaction.
        System.getLogger(getClass().getName()).log(Level.DEBUG, "No request-scoped session", e);
      }
    }
    return sessions;
  }
}
