package dev.incumbent.quarkus.internal;

import io.quarkus.narayana.jta.runtime.test.TestTransactionCallback;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Singleton;
import jakarta.transaction.TransactionSynchronizationRegistry;

/** Decides whether a lock or a leader-only method may start in its caller's transaction. */
@Singleton
final class CallerTransactions {
  private static final String OF_TEST = "incumbent.test-transaction";

  private final Instance<TransactionSynchronizationRegistry> transactions;
  private final boolean isTest;

  CallerTransactions(
      Instance<TransactionSynchronizationRegistry> transactions, QuarkusSettings settings) {
    this.transactions = transactions;
    isTest = settings.isUnfencedTest();
  }

  /** The transaction of {@code @TestTransaction} does not exist in production. */
  boolean wouldCommitUnfenced() {
    return AnnotatedMethods.isInTransaction(transactions)
        && !(isTest && transactions.get().getResource(OF_TEST) != null);
  }

  /** Marks each transaction that {@code @TestTransaction} begins. Quarkus loads it as a service. */
  public static final class TestMark implements TestTransactionCallback {
    @Override
    public void postBegin() {
      CDI.current()
          .select(TransactionSynchronizationRegistry.class)
          .get()
          .putResource(OF_TEST, true);
    }

    @Override
    public void preRollback() {}
  }
}
