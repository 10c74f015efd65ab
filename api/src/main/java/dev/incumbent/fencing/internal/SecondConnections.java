package dev.incumbent.fencing.internal;

import dev.incumbent.election.Observation;
import dev.incumbent.fencing.GrantId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Tells a job's runner that its attempt has committed changed rows beside its own open transaction,
 * which a retry would repeat (J-1). A transaction that a framework has opened, as for {@code
 * REQUIRES_NEW}, is taken to be separate on purpose. So is that of an id generator.
 *
 * <p>Threads: thread-safe.
 */
public final class SecondConnections {
  private static final String[] ID_GENERATORS = {
    "org.hibernate.id.",
    "org.eclipse.persistence.sequencing.",
    "org.springframework.jdbc.support.incrementer."
  };
  private static final String[] TRANSACTION_MANAGERS = {
    "org.springframework.transaction.", "io.quarkus.narayana.", "io.micronaut.transaction."
  };

  private record Watch(BooleanSupplier isInOwnTransaction, Runnable onCommit) {}

  private static final Map<GrantId, Watch> WATCHES = new ConcurrentHashMap<>();

  private SecondConnections() {}

  /**
   * Watches until the result is closed, which must precede the commit of the job's transaction.
   *
   * @param isInOwnTransaction whether the calling thread's framework has the job's transaction as
   *     its current one, and so cannot be what commits
   */
  public static Observation watch(
      GrantId grant, BooleanSupplier isInOwnTransaction, Runnable onCommit) {
    WATCHES.put(grant, new Watch(isInOwnTransaction, onCommit));
    return () -> WATCHES.remove(grant);
  }

  public static boolean isWatched(GrantId grant) {
    return WATCHES.containsKey(grant);
  }

  /** Records that the calling thread has just committed changed rows under the grant. */
  public static void noteCommit(GrantId grant) {
    Watch watch = WATCHES.get(grant);
    if (watch != null
        && !isCalledBy(ID_GENERATORS)
        && (watch.isInOwnTransaction().getAsBoolean() || !isCalledBy(TRANSACTION_MANAGERS))) {
      watch.onCommit().run();
    }
  }

  private static boolean isCalledBy(String[] packages) {
    return StackWalker.getInstance()
        .walk(
            all -> all.anyMatch(it -> Stream.of(packages).anyMatch(it.getClassName()::startsWith)));
  }
}
