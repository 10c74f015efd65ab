package dev.incumbent.jobs;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.jobs.internal.schedule.JobCursor;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.JobTimeline;
import dev.incumbent.jobs.internal.schedule.Runs;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * The changes that an operator makes to a job (J-5). Each write is one compare-and-set statement,
 * so it needs neither the fence nor a transaction.
 */
record JobControl(JobTable table, Connection connection, String job) {
  private static final int MAX_CONFLICTS = 100;

  /** Returns false if an earlier request is waiting, or the job does not exist. */
  boolean request(Optional<Instant> scheduledFor) throws SQLException {
    return change((row, now) -> JobPlan.requested(row, scheduledFor, now));
  }

  /** Returns false if the job is not paused. */
  boolean resumeWithoutCatchUp() throws SQLException {
    return change(
        (row, now) -> row.paused() ? Optional.of(caughtUp(row, now).resumed()) : Optional.empty());
  }

  private static JobRow caughtUp(JobRow stored, Instant now) {
    JobRow row = JobPlan.rewound(stored, now).orElse(stored);
    JobCursor cursor = row.cursor().close(now, now);
    return row.withSchedule(row.schedule(), cursor, row.changes().passed(cursor.position(), now));
  }

  /** Returns the skipped instant; empty if the job has none ahead. */
  Optional<Instant> skipNext() throws SQLException {
    for (int tries = 0; tries < MAX_CONFLICTS; tries++) {
      Reading reading = table.read(connection, job);
      Instant now = reading.now();
      Optional<JobRow> row = reading.row(job).map(it -> JobPlan.rewound(it, now).orElse(it));
      Optional<Instant> next = row.flatMap(it -> timeline(it, now).next(now));
      if (next.isEmpty()
          || row.get().cursor().isClosed(next.get())
          || table.updateJob(connection, skipped(row.get(), next.get(), now))) {
        return next;
      }
    }
    throw JobTable.keepsChanging();
  }

  /** A full cursor closes one of its gaps, and the gap between two skips can hold due instants. */
  private JobRow skipped(JobRow row, Instant instant, Instant now) {
    Instant position = row.positionAt(now).orElseThrow();
    Optional<Instant> due =
        row.cursor().next(timeline(row, now), position).filter(instant::isAfter);
    if (due.filter(it -> row.cursor().hasRangeBetween(it, instant)).isPresent()) {
      throw Failure.of(
              FailureCode.REJECTED,
              "Job '%s' still owes its run for %s, from before the last skipped one. Let it catch up, or resume it without catching up."
                  .formatted(job, due.get()))
          .toException();
    }
    return row.withSchedule(row.schedule(), row.cursor().skip(instant), row.changes());
  }

  private static JobTimeline timeline(JobRow row, Instant now) {
    return row.changes().timeline(row.parseSchedule(), now);
  }

  /**
   * Ends the open run, or else drops the waiting request. Returns false if there is neither, or the
   * run has ended by itself: its successor is not what the caller meant.
   */
  boolean cancel() throws SQLException {
    long target = 0;
    for (int tries = 0; tries < MAX_CONFLICTS; tries++) {
      Reading reading = table.read(connection, job);
      JobRow row = reading.rows().get(job);
      if (row == null || (row.openRun().isEmpty() && row.request().isEmpty())) {
        return false;
      }
      Optional<RunRecord> open = row.openRun();
      long number = open.map(RunRecord::number).orElse(row.lastRun() + 1);
      if (tries > 0 && number != target) {
        return false;
      }
      target = number;
      if (open.isEmpty() || JobPlan.requestsRetry(row)) {
        // A request for the retry would otherwise start a new run.
        if (table.updateJob(connection, row.withRequest(Optional.empty())) && open.isEmpty()) {
          return true;
        }
      } else if (table.updateRun(
          connection, open.get(), Runs.cancelled(open.get(), reading.now()))) {
        return true;
      }
    }
    throw JobTable.keepsChanging();
  }

  private boolean change(BiFunction<JobRow, Instant, Optional<JobRow>> change) throws SQLException {
    for (int tries = 0; tries < MAX_CONFLICTS; tries++) {
      Reading reading = table.read(connection, job);
      Optional<JobRow> changed = reading.row(job).flatMap(it -> change.apply(it, reading.now()));
      if (changed.isEmpty() || table.updateJob(connection, changed.get())) {
        return changed.isPresent();
      }
    }
    throw JobTable.keepsChanging();
  }
}
