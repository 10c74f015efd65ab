package dev.incumbent.jobs;

import dev.incumbent.error.IncumbentException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Stores how an attempt ended, unless the job's own transaction has. It blocks, and has no state.
 *
 * @param mayRetry asked after each failed write
 */
record JobResultWriter(
    String job, JobSettings settings, RemoteWorker worker, BooleanSupplier mayRetry) {
  /** How often the result of a job that is not transactional is written, a second apart. */
  private static final int RESULT_WRITES = 30;

  /**
   * Writes the result if the run is still running, and returns what the table then has. This also
   * settles a commit whose outcome is unknown: the update waits for that transaction, and changes
   * nothing if it committed. A run that an operator has cancelled is failed already.
   */
  RunRecord store(JobRun run, RunRecord result) throws SQLException, InterruptedException {
    JobStore.TableWork<Optional<RunRecord>> read =
        (table, connection) -> table.findRun(connection, job, result.number());
    for (int tries = 1; ; tries++) {
      try {
        Optional<RunRecord> stored = settings.store().autoCommit(read);
        if (stored.filter(it -> it.state() == RunState.RUNNING).isPresent()) {
          stored = write(run, result) ? Optional.of(result) : settings.store().autoCommit(read);
        }
        return stored
            .filter(it -> it.token() == result.token())
            .filter(it ->
                it.state() == result.state()
                    || it.state() == RunState.SUCCEEDED
                    || it.isCancelled())
            .orElseThrow(() -> new SQLException("The run was taken over or removed."));
      } catch (SQLException | IncumbentException e) {
        if (!mayRetry.getAsBoolean()
            || tries == RESULT_WRITES
            || run.leadership().stopSignal().await(Duration.ofSeconds(1))) {
          throw e;
        }
      }
    }
  }

  /** An error whose text the database's encoding cannot hold is stored in ASCII. */
  private boolean write(JobRun run, RunRecord result) throws SQLException {
    try {
      return update(run, result);
    } catch (SQLException e) {
      if (!JobTable.isRejectedText(e)) {
        throw e;
      }
      return update(run, result.withDetail(JobTable.toAscii(result.detail())));
    }
  }

  private boolean update(JobRun run, RunRecord result) throws SQLException {
    JobStore.TableWork<Boolean> update =
        (table, connection) -> table.updateRun(connection, run.record(), result);
    // Only this runner knows the cause of a loss. Like a cancellation, that write needs no fence:
    // it ends only its own attempt, and only while that is running.
    return (result.state() != RunState.SUCCEEDED && worker.findLoss().isPresent())
        ? settings.store().autoCommit(update)
        : settings.store().transaction(settings.database(), update);
  }
}
