package dev.incumbent.jobs.internal.table;

import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobCursor;
import dev.incumbent.jobs.internal.schedule.ScheduleChanges;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Parses a job's encoded columns only when they have changed, because every poll reads all jobs. It
 * compares their text: after a restore or a removal, a revision can recur with other values.
 *
 * <p>Threads: safe for use by any thread.
 */
final class ProgressCache {
  /** The columns {@code closed} and {@code detail} of row 0, and what they encode. */
  record Parsed(String closed, String detail, JobCursor cursor, ScheduleChanges changes) {}

  private final Map<String, Parsed> byJob = new ConcurrentHashMap<>();

  Parsed parse(String job, String closed, String detail) {
    Parsed parsed = byJob.get(job);
    if (parsed == null || !parsed.closed.equals(closed) || !parsed.detail.equals(detail)) {
      JobCursor cursor = JobCursor.parse(closed, JobCodec.skips(detail));
      parsed = new Parsed(closed, detail, cursor, ScheduleChanges.parse(JobCodec.changes(detail)));
      byJob.put(job, parsed);
    }
    return parsed;
  }

  /** Forgets the jobs that the table no longer has. */
  void retain(Set<String> jobs) {
    byJob.keySet().retainAll(jobs);
  }
}
