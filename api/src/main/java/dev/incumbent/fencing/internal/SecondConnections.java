package dev.incumbent.fencing.internal;

import dev.incumbent.election.Observation;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells a job's runner that its attempt has committed changed rows. Unless that commit has
 * completed the run, a retry would repeat them (J-1). An id generator's transaction is safe to
 * repeat.
 *
 * <p>Threads: thread-safe.
 */
public final class SecondConnections {
  private static final String[] ID_GENERATORS = {
    "org.hibernate.id.",
    "org.eclipse.persistence.sequencing.",
    "org.springframework.jdbc.support.incrementer."
  };

  private static final StackWalker STACK =
      StackWalker.getInstance(StackWalker.Option.DROP_METHOD_INFO);

  private static final Map<Object, Runnable> WATCHES = new ConcurrentHashMap<>();

  private SecondConnections() {}

  /**
   * Watches until the result is closed.
   *
   * @param work from {@code AttemptLeadership.identityOf}
   */
  public static Observation watch(Object work, Runnable onCommit) {
    WATCHES.put(work, onCommit);
    return () -> WATCHES.remove(work);
  }

  /** Records that the calling thread has just committed changed rows for that work. */
  public static void noteCommit(Object work) {
    Runnable onCommit = WATCHES.get(work);
    if (onCommit != null && !STACK.walk(all -> all.anyMatch(SecondConnections::generatesId))) {
      onCommit.run();
    }
  }

  private static boolean generatesId(StackWalker.StackFrame frame) {
    for (String generators : ID_GENERATORS) {
      if (frame.getClassName().startsWith(generators)) {
        return true;
      }
    }
    return false;
  }
}
