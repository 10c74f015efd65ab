package dev.incumbent.jobs;

/**
 * The code of a job. Its thread has the run's leadership. Each attempt of a scheduled job has a new
 * thread, and queued ones share a pool.
 */
@FunctionalInterface
public interface JobTask {
  /**
   * Runs one attempt. Returning means success, so throw if the work is not complete.
   *
   * @throws Exception to fail the attempt
   */
  void run(JobRun run) throws Exception;
}
