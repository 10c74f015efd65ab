package dev.incumbent.jobs.internal;

import dev.incumbent.election.Leadership;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTask;
import java.util.List;
import java.util.Optional;

/**
 * A job whose code runs in a worker in another process. Each leadership calls {@link #reserve},
 * then {@link #start} at most once, and then {@link #release}. {@link #run} only waits for the
 * worker's result. Leaderships of one task do not overlap.
 */
public interface RemoteTask extends JobTask {
  /** Waits for a worker to prove that it is alive. After false, nothing else is called. */
  boolean reserve(Leadership leadership);

  /**
   * Gives the reserved worker an attempt whose start is recorded.
   *
   * @param completion the SQL that completes a transactional job on PostgreSQL
   */
  void start(JobRun run, List<String> completion);

  /** Asks the worker to stop, without waiting. */
  void cancel(boolean timedOut);

  /** Whether the attempt has ended, and its code is known not to have started. */
  boolean isDeclined();

  /** Whether the attempt has ended, because its code read its stop signal (J-3). */
  boolean hasStoppedAtSignal();

  /** Why the attempt has lost its lease, if it has, as a sentence for the history. */
  Optional<String> findLoss();

  /** Returns once the leadership can be released. */
  void release();

  /** What {@link #run} throws if the worker's code did not return normally. */
  final class WorkerException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isInterruption;

    /**
     * @param isInterruption whether the attempt was cut short (J-3), and so is no failure
     */
    public WorkerException(String message, boolean isInterruption) {
      super(message, null, false, false);
      this.isInterruption = isInterruption;
    }

    public boolean isInterruption() {
      return isInterruption;
    }
  }
}
