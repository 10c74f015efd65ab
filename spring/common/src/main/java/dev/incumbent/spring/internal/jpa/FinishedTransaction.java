package dev.incumbent.spring.internal.jpa;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.function.Predicate;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.ResourceHolderSupport;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionSynchronizationUtils;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * A transaction that has committed or rolled back, and is calling its listeners. Its resources are
 * still bound, and Spring's flags do not distinguish it from an open one, so the stack decides.
 */
public final class FinishedTransaction {
  private static final String CALLBACKS = TransactionSynchronizationUtils.class.getName();
  private static final Set<String> BOUNDARIES =
      Set.of(
          CALLBACKS, TransactionAspectSupport.class.getName(), TransactionTemplate.class.getName());

  private FinishedTransaction() {}

  /** Whether the calling thread's next statement would join one. */
  public static boolean isCurrent() {
    boolean isBound =
        TransactionSynchronizationManager.getResourceMap().values().stream()
            .anyMatch(it ->
                it instanceof ResourceHolderSupport holder
                    && holder.isSynchronizedWithTransaction());
    return isBound && isDirectlyInListener();
  }

  /** Whether the calling thread is in a listener of one, and in no transactional call since. */
  public static boolean isDirectlyInListener() {
    return isInListener(it -> BOUNDARIES.contains(it.getClassName()));
  }

  /** Whether the calling thread is in a listener of one, and in no commit since. */
  public static boolean isInListener() {
    return isInListener(
        it -> isCallback(it, "invokeAfter") || it.getMethodName().equals("doCommit"));
  }

  private static boolean isInListener(Predicate<StackFrame> isBoundary) {
    return StackWalker.getInstance()
        .walk(all -> all.filter(isBoundary).findFirst())
        .filter(it -> isCallback(it, "invokeAfter"))
        .isPresent();
  }

  /** Whether the calling thread is in a listener whose exception Spring only logs. */
  public static boolean swallowsErrors() {
    return StackWalker.getInstance()
        .walk(all -> all.anyMatch(it -> isCallback(it, "invokeAfterCompletion")));
  }

  private static boolean isCallback(StackFrame frame, String prefix) {
    return frame.getClassName().equals(CALLBACKS) && frame.getMethodName().startsWith(prefix);
  }

  public static boolean isSuspendedBy(Method method) {
    TransactionDefinition declared =
        new AnnotationTransactionAttributeSource(false).getTransactionAttribute(method, null);
    int propagation = declared == null ? -1 : declared.getPropagationBehavior();
    return propagation == TransactionDefinition.PROPAGATION_REQUIRES_NEW
        || propagation == TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
  }
}
