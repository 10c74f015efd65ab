package dev.incumbent.jobs.internal;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Shares a replica's only thread between the queue and the scheduled jobs. A job campaigns only if
 * its poll finds the thread free, which never happens during a backlog. So while a job is due, the
 * queue pauses half of the time. It does not simply wait, because the job may be unable to start.
 *
 * <p>Threads: the scheduler's calls {@link #notePoll}, and the queue's {@link #isQueuesTurn}.
 */
public final class RunTurns {
  private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Long enough for the scheduler's next poll, and for its campaign. */
  private final long turnNanos;

  private volatile boolean isJobWaiting;
  private boolean isPausing;
  private long turnStartNanos;

  public RunTurns(Duration pollInterval) {
    turnNanos = pollInterval.toNanos() + ELECTION_NANOS;
    turnStartNanos = System.nanoTime() - turnNanos;
  }

  /** A job waits from the poll that finds no thread for it, until none is due. */
  public void notePoll(boolean isJobDue, boolean isThreadFree) {
    isJobWaiting = isJobDue && (isJobWaiting || !isThreadFree);
  }

  /**
   * Call it while the thread is free, so that each side gets its turn after a run of any length.
   */
  public boolean isQueuesTurn() {
    long now = System.nanoTime();
    boolean isOver = now - turnStartNanos >= turnNanos;
    if (isPausing ? isOver || !isJobWaiting : isOver && isJobWaiting) {
      isPausing = !isPausing;
      turnStartNanos = now;
    }
    return !isPausing;
  }
}
