package dev.incumbent.jobs;

import java.sql.Connection;
import java.util.List;

/** The code of a queued job that runs several rows in one transaction. */
@FunctionalInterface
public interface BatchJobTask {
  /**
   * Runs one attempt.
   *
   * @param runs at least one, each with another key. They share one leadership
   * @param connection has an open, fenced transaction. Do not commit, roll back or close it
   * @throws Exception to roll back. The rows of a batch then run singly
   */
  void run(List<JobRun> runs, Connection connection) throws Exception;
}
