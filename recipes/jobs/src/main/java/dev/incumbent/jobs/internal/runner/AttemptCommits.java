package dev.incumbent.jobs.internal.runner;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.election.internal.AttemptLeadership;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.fencing.internal.EarlyEnds;
import dev.incumbent.fencing.internal.SecondConnections;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.spi.ForwardingLeadership;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Watches what one attempt commits, which a repeat would commit again (J-1). It also sees the
 * commit of the completion, but then the table has a success, and nothing else is recorded.
 *
 * <p>Threads: the leader's.
 */
public final class AttemptCommits implements AutoCloseable {
  /** As long as the release of a leadership waits for its tasks. */
  private static final Duration TASK_WAIT = Duration.ofSeconds(5);

  private final Leadership leadership;
  private final Observation watch;
  private volatile boolean hasCommitted;

  /**
   * @param leadership the granted one, so that reading its signal does not count for the job
   * @param transactional if false, the job's commits are expected, and are not watched
   */
  public AttemptCommits(Leadership leadership, boolean transactional) {
    this.leadership = leadership;
    EarlyEnds.watch(leadership);
    watch =
        transactional
            ? SecondConnections.watch(
                AttemptLeadership.identityOf(leadership), () -> hasCommitted = true)
            : () -> {};
  }

  /**
   * Waits for the tasks that the attempt has left running, because the release would let them
   * commit after the decision. Returns false if some remain.
   */
  public boolean awaitTasks(BooleanSupplier mayWait) {
    if (!(ForwardingLeadership.unwrap(leadership) instanceof FencedLeadership own)) {
      return true;
    }
    long endNanos = System.nanoTime() + TASK_WAIT.toNanos();
    own.tasks()
        .await(() ->
            !hasCommitted && !isLost() && mayWait.getAsBoolean()
                ? endNanos - System.nanoTime()
                : 0);
    return !own.tasks().isBusy();
  }

  private boolean isLost() {
    return leadership
        .stopSignal()
        .cause()
        .filter(it -> it == Cause.LOST || it == Cause.WITHDRAWN)
        .isPresent();
  }

  /**
   * Call it once, after the attempt has ended.
   *
   * @param isDecisive whether a separate commit would prevent a repeat
   */
  public Commits find(boolean isDecisive, BooleanSupplier mayWait) {
    boolean isSettled = !isDecisive || awaitTasks(mayWait);
    if (EarlyEnds.stopWatching(leadership)) {
      return Commits.EARLY_END;
    } else if (!isDecisive || isLost()) {
      return Commits.NONE;
    }
    return hasCommitted ? Commits.SEPARATE : isSettled ? Commits.NONE : Commits.PENDING;
  }

  @Override
  public void close() {
    watch.close();
    var _ = EarlyEnds.stopWatching(leadership);
  }
}
