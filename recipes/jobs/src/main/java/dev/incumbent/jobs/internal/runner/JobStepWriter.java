package dev.incumbent.jobs.internal.runner;

import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.internal.SqlFence;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.JobHold;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobPlan.Step;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import dev.incumbent.jobs.internal.table.JobTable.StartOutcome;
import dev.incumbent.jobs.internal.table.JobTableAccess;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Reads a job's row as its leader, and commits the next step under the fence. On PostgreSQL and
 * MariaDB, the start of a new run takes two round trips, and finding nothing to do takes one.
 */
final class JobStepWriter {
  private final JobPlan plan;
  private final JobSettings settings;
  private final Leadership leader;
  private boolean mayHaveStarted;

  JobStepWriter(JobPlan plan, JobSettings settings, Leadership leader) {
    this.plan = plan;
    this.settings = settings;
    this.leader = leader;
  }

  /** Returns the runs that it wrote: none after a conflict, and empty if nothing is due. */
  Optional<List<RunRecord>> write() throws SQLException {
    Optional<String> lock = ((SqlFence) settings.database().fence()).findLockQuery();
    if (lock.isPresent()) {
      // The claim has ended every earlier writer (S-4), so this read needs no lock.
      Optional<Step> step =
          decide(settings.access().autoCommit((table, it) -> table.read(it, plan.job().name())));
      if (step.isEmpty() || (isNewRun(step.get()) && start(lock.get(), step.get()))) {
        return step.map(Step::runs);
      }
    }
    return settings.access().transaction(settings.database(), this::writeInTransaction);
  }

  /**
   * After a failed {@link #write}: if it has recorded a start, records that the code did not run.
   */
  Optional<RunRecord> retractStart() throws SQLException {
    if (!mayHaveStarted || plan.repeats().repeatsCutShort()) {
      return Optional.empty();
    }
    return settings
        .access()
        .transaction(
            settings.database(),
            (table, connection) -> {
              Reading reading = table.read(connection, plan.job().name());
              RunRecord run =
                  reading
                      .row(plan.job().name())
                      .filter(JobRow::isRunning)
                      .flatMap(JobRow::latest)
                      .orElse(null);
              if (run == null || run.token() != leader.token().value()) {
                return Optional.empty();
              }
              String why = "The attempt on " + run.runner() + " did not start.";
              RunRecord result = plan.ended(run, reading.now(), End.NOT_STARTED, Commits.NONE, why);
              return table.updateRun(connection, run, result)
                  ? Optional.of(result)
                  : Optional.empty();
            });
  }

  private Optional<Step> decide(Reading reading) {
    JobPlan.Leader self = new JobPlan.Leader(leader.candidate().value(), leader.token().value());
    JobHold hold = settings.hold(plan.job().name());
    Optional<Step> step =
        reading
            .row(plan.job().name())
            .filter(it -> !hold.isClosed(plan.answersRequest(it, reading.now())))
            .flatMap(it -> plan.step(it, reading.now(), self));
    mayHaveStarted |= step.filter(it -> it.row().isRunning()).isPresent();
    return step;
  }

  private static boolean isNewRun(Step step) {
    RunRecord first = step.runs().getFirst();
    return first.state() == RunState.RUNNING && first.attempts() == 1;
  }

  /** Returns false if it has written nothing. A transaction then finds out why. */
  private boolean start(String lock, Step step) throws SQLException {
    JobTableAccess access = settings.access();
    StartOutcome outcome =
        access.autoCommit((table, connection) ->
            leader.remaining().toMillis() < 1
                ? StartOutcome.NOT_WRITTEN
                : table.start(connection, lock, leader, step, settings.historySize()));
    RunRecord run = step.runs().getFirst();
    // A standby that confirms this fenced transaction also has the start that it has read (J-3).
    if (outcome == StartOutcome.UNCONFIRMED
        && !access
            .transaction(
                settings.database(), (table, it) -> table.findRun(it, run.job(), run.number()))
            .equals(Optional.of(run))) {
      throw new SQLException("The recorded start was lost or cancelled before it was confirmed.");
    }
    return outcome != StartOutcome.NOT_WRITTEN;
  }

  private Optional<List<RunRecord>> writeInTransaction(JobTable table, Connection connection)
      throws SQLException {
    Reading reading = table.read(connection, plan.job().name());
    Optional<Step> step = decide(reading);
    if (step.isEmpty()) {
      return Optional.empty();
    }
    JobRow row = reading.row(plan.job().name()).orElseThrow();
    boolean written = table.write(connection, row, step.get(), settings.historySize());
    return Optional.of(written ? step.get().runs() : List.of());
  }
}
