package dev.incumbent.jobs;

import java.sql.Connection;

/** The code of a job whose writes commit together with its completion record (J-1). */
@FunctionalInterface
public interface TransactionalJobTask {
  /**
   * Runs one attempt.
   *
   * @param connection has an open, fenced transaction. Do not commit, roll back or close it
   * @throws Exception to roll back and fail the attempt
   */
  void run(JobRun run, Connection connection) throws Exception;
}
