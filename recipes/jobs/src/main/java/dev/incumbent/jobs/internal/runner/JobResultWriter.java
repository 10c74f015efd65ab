package dev.incumbent.jobs.internal.runner;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.jobs.internal.table.JobTableAccess.TableWork;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Stores how an attempt ended, unless the job's own transaction has. It blocks, and has no state.
 */
public record JobResultWriter(String job, JobSettings settings, RemoteWorker worker) {
  /** How often a result is written at most, a second apart. */
  private static final int RESULT_WRITES = 30;

  /**
   * Writes the result if the run is still running, and returns what the table then has. This also
   * settles a commit whose outcome is unknown: the update waits for that transaction, and changes
   * nothing if it committed. A run that an operator has cancelled is failed already.
   *
   * @param mayRetry asked after each failed write
   */
  public RunRecord store(
      RunRecord started, RunRecord result, Leadership leadership, BooleanSupplier mayRetry)
      throws SQLException, InterruptedException {
    TableWork<Optional<RunRecord>> read =
        (table, connection) -> table.findRun(connection, job, result.number());
    for (int tries = 1; ; tries++) {
      try {
        Optional<RunRecord> stored = settings.access().autoCommit(read);
        if (stored.filter(it -> it.state() == RunState.RUNNING).isPresent()) {
          stored =
              write(started, result) ? Optional.of(result) : settings.access().autoCommit(read);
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
            || leadership.stopSignal().await(Duration.ofSeconds(1))) {
          throw e;
        }
      }
    }
  }

  /** An error whose text the database's encoding cannot hold is stored in ASCII. */
  private boolean write(RunRecord started, RunRecord result) throws SQLException {
    try {
      return update(started, result);
    } catch (SQLException e) {
      if (!SqlStates.isRejectedText(e)) {
        throw e;
      }
      return update(started, inAscii(result));
    }
  }

  private static RunRecord inAscii(RunRecord run) {
    return new RunRecord(
        run.job(),
        run.number(),
        run.scheduledFor(),
        run.requestedAt(),
        run.state(),
        run.attempts(),
        run.failures(),
        run.startedAt(),
        run.finishedAt(),
        run.retryAt(),
        run.runner(),
        run.token(),
        JobTable.toAscii(run.detail()));
  }

  private boolean update(RunRecord started, RunRecord result) throws SQLException {
    TableWork<Boolean> update = (table, connection) -> table.updateRun(connection, started, result);
    // Only this runner knows the cause of a loss. Like a cancellation, that write needs no fence:
    // it ends only its own attempt, and only while that is running.
    return (result.state() != RunState.SUCCEEDED && worker.findLoss().isPresent())
        ? settings.access().autoCommit(update)
        : settings.access().transaction(settings.database(), update);
  }
}
