package dev.incumbent.spring.internal;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The transaction that Spring's test framework opens around a {@code @Transactional} test. It does
 * not exist in production, so locks and shards may start in it.
 */
public final class TestTransactions {
  private static final String TYPE = "org.springframework.test.context.transaction.TestTransaction";
  private static final boolean IS_PRESENT = Libraries.isPresent(TYPE);

  private TestTransactions() {}

  /** Whether the calling thread has one, even if it is suspended. */
  public static boolean isActive() {
    try {
      return IS_PRESENT && (Boolean) Class.forName(TYPE).getMethod("isActive").invoke(null);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(TYPE, e);
    }
  }

  /** Whether the calling thread has one, and would have no transaction in production. */
  public static boolean isOnlyTransaction() {
    return isActive() && !ApplicationTransaction.isDeclared();
  }

  /** A subclass, because the innermost {@code @Transactional} method is visible only to those. */
  private static final class ApplicationTransaction extends TransactionAspectSupport {
    static boolean isDeclared() {
      TransactionInfo method = currentTransactionInfo();
      TransactionAttribute declared = method == null ? null : method.getTransactionAttribute();
      String template = TransactionTemplate.class.getName();
      return (declared != null
              && declared.getPropagationBehavior() != TransactionDefinition.PROPAGATION_SUPPORTS)
          || StackWalker.getInstance()
              .walk(all -> all.anyMatch(it -> it.getClassName().equals(template)));
    }
  }
}
