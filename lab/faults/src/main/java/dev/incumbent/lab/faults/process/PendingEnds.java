package dev.incumbent.lab.faults.process;

import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.GrantId;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The leaderships whose {@code ended} has not returned yet. Closing a coordinator does not always
 * wait for that callback, and C-1 promises it only while the process lives.
 *
 * <p>Thread-safe.
 */
final class PendingEnds {
  private final Set<GrantId> grants = ConcurrentHashMap.newKeySet();

  LeaderTask track(LeaderTask task) {
    return new LeaderTask() {
      @Override
      public void lead(Leadership leadership) throws Exception {
        grants.add(leadership.grant());
        task.lead(leadership);
      }

      @Override
      public void ended(Leadership leadership, EndReason reason) {
        task.ended(leadership, reason);
        grants.remove(leadership.grant());
      }
    };
  }

  /** The checker reports an end that is still missing after the timeout. */
  void await(Duration timeout) throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!grants.isEmpty() && System.nanoTime() < deadline) {
      Thread.sleep(20);
    }
  }
}
