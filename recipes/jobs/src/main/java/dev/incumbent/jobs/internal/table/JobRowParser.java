package dev.incumbent.jobs.internal.table;

import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobCursor;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.JobRow.Request;
import dev.incumbent.jobs.internal.schedule.ScheduleChanges;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Converts the results of {@link JobTable}'s queries. Every poll reads all jobs, so it parses a
 * job's encoded columns only when they have changed. It compares their text: after a restore or a
 * removal, a revision can recur with other values.
 *
 * <p>Threads: safe for use by any thread.
 */
final class JobRowParser {
  /** The columns {@code closed} and {@code detail} of row 0, and what they encode. */
  private record Progress(
      String closed, String detail, JobCursor cursor, ScheduleChanges changes) {}

  private final Map<String, Progress> byJob = new ConcurrentHashMap<>();

  /** Forgets the jobs that the table no longer has. */
  void retain(Set<String> jobs) {
    byJob.keySet().retainAll(jobs);
  }

  private Progress progress(String job, String closed, String detail) {
    Progress known = byJob.get(job);
    if (known == null || !known.closed.equals(closed) || !known.detail.equals(detail)) {
      JobCursor cursor = JobCursor.parse(closed, JobCodec.skips(detail));
      known = new Progress(closed, detail, cursor, ScheduleChanges.parse(JobCodec.changes(detail)));
      byJob.put(job, known);
    }
    return known;
  }

  JobRow jobRow(String job, ResultSet row) throws SQLException {
    Progress parsed = progress(job, row.getString("closed"), text(row, "job_detail"));
    Optional<Instant> requestedFor = instant(row, "job_scheduled_for");
    return new JobRow(
        job,
        row.getLong("revision"),
        JobCodec.schedule(text(row, "schedule"), row.getInt("job_attempts")),
        parsed.cursor(),
        parsed.changes(),
        row.getInt("paused") != 0,
        instant(row, "job_requested_at").map(at -> new Request(at, requestedFor)),
        row.getLong("last_run"),
        instant(row, "succeeded_at"),
        JobCodec.wasFailing(row.getInt("job_failures")),
        row.getString("job") == null ? Optional.empty() : Optional.of(run(row)));
  }

  static RunRecord run(ResultSet row) throws SQLException {
    return new RunRecord(
        row.getString("job"),
        row.getLong("run"),
        Instant.ofEpochMilli(row.getLong("scheduled_for")),
        instant(row, "requested_at"),
        RunState.valueOf(row.getString("state").toUpperCase(Locale.ROOT)),
        row.getInt("attempts"),
        row.getInt("failures"),
        Instant.ofEpochMilli(row.getLong("started_at")),
        instant(row, "finished_at"),
        instant(row, "retry_at"),
        text(row, "runner"),
        row.getLong("token"),
        text(row, "detail"));
  }

  private static Optional<Instant> instant(ResultSet row, String column) throws SQLException {
    long millis = row.getLong(column);
    return row.wasNull() ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
  }

  static String text(ResultSet row, String column) throws SQLException {
    return Optional.ofNullable(row.getString(column)).orElse("");
  }
}
