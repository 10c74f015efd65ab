package dev.incumbent.spring.internal.tasks;

import dev.incumbent.election.internal.lineage.CommitCallbacks;
import dev.incumbent.fencing.internal.FencedCommits;
import org.springframework.core.PriorityOrdered;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks the callbacks of a transaction that has committed a fenced write, as {@link
 * CommitCallbacks}. It can register during the commit, because Spring lists the callbacks again for
 * each phase. It comes first among them, and its {@link Last} comes last.
 */
final class CommitSynchronization implements TransactionSynchronization, PriorityOrdered {
  /** The only one, so that Spring keeps one however often a transaction's work commits. */
  private static final CommitSynchronization FIRST = new CommitSynchronization();

  private static final Runnable REGISTER = CommitSynchronization::register;

  private CommitSynchronization() {}

  static void install() {
    FencedCommits.observe(REGISTER);
  }

  private static void register() {
    if (TransactionSynchronizationManager.isSynchronizationActive()
        && TransactionSynchronizationManager.isActualTransactionActive()) {
      TransactionSynchronizationManager.registerSynchronization(FIRST);
      TransactionSynchronizationManager.registerSynchronization(Extension.INSTANCE);
    }
  }

  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void afterCommit() {
    // Only now, because callbacks of the same order run in the order of their registration.
    TransactionSynchronizationManager.registerSynchronization(new Last());
    CommitCallbacks.begin();
    CommitCallbacks.noteWrite();
  }

  /**
   * Moves the end behind the listeners of events that the other {@code afterCommit} callbacks have
   * published. If one of those throws, this is not called, and the first end applies.
   */
  private enum Extension implements TransactionSynchronization {
    INSTANCE;

    @Override
    public void afterCommit() {
      for (var callback : TransactionSynchronizationManager.getSynchronizations()) {
        if (callback instanceof Last last) {
          last.isReplaced = true;
        }
      }
      TransactionSynchronizationManager.registerSynchronization(new Last());
    }
  }

  private static final class Last implements TransactionSynchronization {
    private boolean isReplaced;

    @Override
    public void afterCompletion(int status) {
      if (!isReplaced) {
        CommitCallbacks.end();
      }
    }
  }
}
