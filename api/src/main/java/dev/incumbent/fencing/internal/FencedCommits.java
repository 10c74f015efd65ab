package dev.incumbent.fencing.internal;

import dev.incumbent.election.Leadership;
import java.util.List;

/**
 * Learns from the JDBC fence of each commit that has changed the application's rows.
 *
 * <p>Threads: thread-safe.
 */
public final class FencedCommits {
  private FencedCommits() {}

  /**
   * Records that the calling thread has just committed changed rows. Under Narayana, the call
   * precedes the transaction's ordinary synchronizations, such as Quarkus' observers.
   *
   * @param checked the leaderships that the commit was checked against: those of its leader, lock
   *     or job, and those that its tasks remember. One can occur twice, in different wrappers
   */
  public static void noteWrite(List<Leadership> checked) {
    checked.forEach(it -> SecondConnections.noteCommit(it.grant()));
  }
}
