package dev.incumbent.quarkus.internal;

import jakarta.enterprise.inject.Instance;
import jakarta.inject.Singleton;
import jakarta.transaction.TransactionSynchronizationRegistry;

/** Decides whether a lock or a leader-only method may start in its caller's transaction. */
@Singleton
final class CallerTransactions {
  private final Instance<TransactionSynchronizationRegistry> transactions;
  private final boolean isTest;

  CallerTransactions(
      Instance<TransactionSynchronizationRegistry> transactions, QuarkusSettings settings) {
    this.transactions = transactions;
    isTest = settings.isUnfencedTest();
  }

  /** A test with {@code @TestTransaction} has one transaction around all calls, and no fence. */
  boolean wouldCommitUnfenced() {
    return !isTest && AnnotatedMethods.isInTransaction(transactions);
  }
}
