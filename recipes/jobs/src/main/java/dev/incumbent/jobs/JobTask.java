package dev.incumbent.jobs;

/** The code of a job. Each attempt runs on a new thread, which has the run's leadership. */
@FunctionalInterface
public interface JobTask {
  /**
   * Runs one attempt. Returning means success, so throw if the work is not complete.
   *
   * @throws Exception to fail the attempt
   */
  void run(JobRun run) throws Exception;
}
