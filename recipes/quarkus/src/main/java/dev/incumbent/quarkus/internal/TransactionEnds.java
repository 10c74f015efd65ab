package dev.incumbent.quarkus.internal;

import dev.incumbent.election.internal.lineage.CommitCallbacks;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.context.Destroyed;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import jakarta.transaction.TransactionScoped;

/**
 * Marks the end of each transaction as {@link CommitCallbacks}, so that the tasks of {@code
 * AFTER_SUCCESS} observers follow from its commit. Quarkus fires these events around the commit or
 * rollback. The priorities keep another observer's exception from separating them.
 */
@Singleton
final class TransactionEnds {
  void begin(
      @Observes @Priority(Integer.MAX_VALUE) @BeforeDestroyed(TransactionScoped.class)
          Object event) {
    CommitCallbacks.begin();
  }

  void end(
      @Observes @Priority(Integer.MIN_VALUE) @Destroyed(TransactionScoped.class) Object event) {
    CommitCallbacks.end();
  }
}
