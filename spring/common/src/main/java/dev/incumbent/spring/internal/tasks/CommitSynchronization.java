package dev.incumbent.spring.internal.tasks;

import dev.incumbent.election.internal.lineage.CommitCallbacks;
import dev.incumbent.fencing.internal.FencedCommits;
import org.jspecify.annotations.Nullable;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks the callbacks of a transaction that has committed a fenced write, as {@link
 * CommitCallbacks}. It registers during the commit, because Spring lists the callbacks only
 * afterwards. It comes first among them, and its {@link Last} comes last.
 */
final class CommitSynchronization implements TransactionSynchronization, PriorityOrdered {
  private static final Runnable REGISTER = CommitSynchronization::register;

  private boolean hasBegun;

  private CommitSynchronization() {}

  static void install() {
    FencedCommits.observe(REGISTER);
  }

  private static void register() {
    if (TransactionSynchronizationManager.isSynchronizationActive()
        && TransactionSynchronizationManager.isActualTransactionActive()) {
      CommitSynchronization first = new CommitSynchronization();
      TransactionSynchronizationManager.registerSynchronization(first);
      TransactionSynchronizationManager.registerSynchronization(new Last(first));
    }
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void afterCommit() {
    hasBegun = true;
    CommitCallbacks.begin();
    CommitCallbacks.noteWrite();
  }

  /** All are equal, so that Spring keeps one however often a transaction's work commits. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof CommitSynchronization;
  }

  @Override
  public int hashCode() {
    return 0;
  }

  private record Last(CommitSynchronization first) implements TransactionSynchronization {
    @Override
    public void afterCompletion(int status) {
      if (first.hasBegun) {
        CommitCallbacks.end();
      }
    }
  }
}
