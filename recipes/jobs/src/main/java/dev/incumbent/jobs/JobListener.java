package dev.incumbent.jobs;

import org.jspecify.annotations.Nullable;

/** Is notified of the jobs of one replica. Calls come from the jobs' threads and must not block. */
public interface JobListener {
  /**
   * This replica has the job. Also called after a reschedule, and for existing jobs when the
   * listener is added.
   */
  default void scheduled(JobDefinition job) {}

  /** Like {@link #scheduled}, for the handler of a queued job. */
  default void handled(JobDefinition job) {}

  /** This replica no longer has the job. The end of a running attempt can still be reported. */
  default void unscheduled(JobDefinition job) {}

  /**
   * This replica recorded the end of an attempt, or missed instants. A queued job's record has the
   * number 0.
   *
   * @param error what the job threw on this replica, if anything
   */
  default void recorded(RunRecord run, @Nullable Throwable error) {}
}
