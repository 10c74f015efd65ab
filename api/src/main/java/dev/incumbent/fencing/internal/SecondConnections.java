package dev.incumbent.fencing.internal;

import dev.incumbent.election.Observation;
import dev.incumbent.fencing.GrantId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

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

  private static final Map<GrantId, Runnable> WATCHES = new ConcurrentHashMap<>();

  private SecondConnections() {}

  /** Watches until the result is closed. */
  public static Observation watch(GrantId grant, Runnable onCommit) {
    WATCHES.put(grant, onCommit);
    return () -> WATCHES.remove(grant);
  }

  /** Records that the calling thread has just committed changed rows under the grant. */
  public static void noteCommit(GrantId grant) {
    Runnable onCommit = WATCHES.get(grant);
    if (onCommit != null && !isCalledBy(ID_GENERATORS)) {
      onCommit.run();
    }
  }

  private static boolean isCalledBy(String[] packages) {
    return StackWalker.getInstance()
        .walk(
            all -> all.anyMatch(it -> Stream.of(packages).anyMatch(it.getClassName()::startsWith)));
  }
}
