package dev.incumbent.jobs;

import dev.incumbent.jobs.internal.schedule.JobCodec;
import java.time.Instant;
import java.util.Optional;

/**
 * One entry of a job's history: a run with all its attempts, or a series of missed instants. Times
 * are by the database's clock.
 *
 * @param number counts the job's entries from 1
 * @param scheduledFor the scheduled instant; the first one of a missed series
 * @param requestedAt present if the run was requested instead of scheduled
 * @param attempts how many attempts have started
 * @param failures how many attempts failed; interrupted ones are not counted
 * @param startedAt when the latest attempt started
 * @param finishedAt when the latest attempt ended
 * @param retryAt when the next attempt is due
 * @param runner the candidate that started the latest attempt
 * @param token the fencing token of the latest attempt
 * @param detail the latest error, or which instants were missed; may be empty
 */
public record RunRecord(
    String job,
    long number,
    Instant scheduledFor,
    Optional<Instant> requestedAt,
    RunState state,
    int attempts,
    int failures,
    Instant startedAt,
    Optional<Instant> finishedAt,
    Optional<Instant> retryAt,
    String runner,
    long token,
    String detail) {
  /** Whether the run was requested instead of scheduled. */
  public boolean isManual() {
    return requestedAt.isPresent();
  }

  /** Whether the run is {@link RunState#FAILED} because of {@link JobStore#cancel}. */
  public boolean isCancelled() {
    return JobCodec.isCancellation(state, detail);
  }
}
