package dev.incumbent.fencing.internal;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.AttemptLeadership;
import dev.incumbent.election.internal.lineage.CommitCallbacks;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * Learns from the JDBC fence of each commit that has changed the application's rows.
 *
 * <p>Threads: thread-safe.
 */
public final class FencedCommits {
  private static final Set<Runnable> OBSERVERS = new CopyOnWriteArraySet<>();

  private FencedCommits() {}

  /** From now on, runs this on the thread of each such commit. Idempotent. */
  public static void observe(Runnable observer) {
    OBSERVERS.add(observer);
  }

  /**
   * Records that the calling thread has just committed changed rows. Under Narayana, the call
   * precedes the transaction's ordinary synchronizations, such as Quarkus' observers.
   *
   * @param checked the leaderships that the commit was checked against: those of its leader, lock
   *     or job, and those that its tasks remember. One can occur twice, in different wrappers
   */
  public static void noteWrite(List<Leadership> checked) {
    checked.forEach(it -> SecondConnections.noteCommit(AttemptLeadership.identityOf(it)));
    CommitCallbacks.noteWrite();
    OBSERVERS.forEach(Runnable::run);
  }
}
