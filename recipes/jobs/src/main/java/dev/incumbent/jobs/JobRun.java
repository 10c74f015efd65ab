package dev.incumbent.jobs;

import dev.incumbent.election.Leadership;
import dev.incumbent.jobs.internal.runner.AttemptState;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.jetbrains.annotations.ApiStatus;

/**
 * One attempt of a job, as the job's code sees it.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class JobRun {
  private final AttemptState state;
  private final AttemptState.Subject subject;

  private JobRun(AttemptState state, AttemptState.Subject subject) {
    this.state = state;
    this.subject = subject;
  }

  /** For the scheduler. */
  @ApiStatus.Internal
  public static JobRun of(AttemptState state) {
    return new JobRun(state, state.subjects().getFirst());
  }

  /** For frameworks: all runs of this attempt, of which this is the first. */
  @ApiStatus.Internal
  public List<JobRun> batch() {
    return state.subjects().stream().map(it -> new JobRun(state, it)).toList();
  }

  /** The job's name. */
  public String job() {
    return subject.record().job();
  }

  /** The key of a queued job's row. Empty for a scheduled job. */
  public String key() {
    return subject.key();
  }

  /** The payload of a queued job's row. Empty if it has none. */
  public String payload() {
    return subject.payload();
  }

  /**
   * The instant that this run is for, or the time for which it was enqueued. It is the same in
   * every attempt, however late.
   */
  public Instant scheduledFor() {
    return subject.record().scheduledFor();
  }

  /** Counts from 1, including attempts that were interrupted. */
  public int attempt() {
    return subject.record().attempts();
  }

  /** Whether the run was requested with {@link Jobs#runNow} instead of scheduled. */
  public boolean isManual() {
    return subject.record().isManual();
  }

  /**
   * A key for outside systems that is the same in every attempt and every run for this instant, so
   * also when you make up for a failed one. {@link Jobs#runNow(String)} gets a key of its own, and
   * so does each run of a queued job.
   */
  public String idempotencyKey() {
    return subject.idempotencyKey();
  }

  /** The leadership of this attempt, which has its fencing token. */
  public Leadership leadership() {
    return state.leadership();
  }

  /**
   * Ends the attempt early if the replica is shutting down, the run was cancelled, the timeout has
   * passed or the leadership is ending. Call it between the steps of a long job. By default, the
   * run is then repeated from the top, so the job must skip the steps that it has committed (J-3).
   *
   * @throws InterruptedException in these cases; let it propagate
   */
  public void throwIfStopping() throws InterruptedException {
    state.throwIfStopping();
  }

  /**
   * Whether the job's code has read a set stop signal, or {@link #throwIfStopping} has thrown. A
   * framework then rolls back instead of calling {@link #complete} (J-3).
   */
  @ApiStatus.Internal
  public boolean hasSeenStop() {
    return state.hasSeenStop();
  }

  /**
   * Writes the completion record in the transaction of {@code connection}. Only a job that was
   * added with {@link Jobs#scheduleWithOwnTransaction} or {@link Jobs#handleWithOwnTransaction}
   * calls this.
   *
   * @param connection from the jobs' fenced data source, and not in autocommit mode
   * @throws dev.incumbent.error.IncumbentException if this attempt may no longer complete. Roll the
   *     transaction back
   */
  public void complete(Connection connection) throws SQLException {
    state.complete(connection);
  }

  /** For the scheduler. */
  @ApiStatus.Internal
  public AttemptState state() {
    return state;
  }

  @Override
  public String toString() {
    return subject.toString();
  }
}
