package dev.incumbent.jobs.internal.problems;

import dev.incumbent.jobs.JobStore;
import dev.incumbent.jobs.internal.schedule.JobRow;
import java.util.Map;
import java.util.Optional;

/**
 * Finds a pause that was lost because the job table was emptied, and the job was created again.
 *
 * <p>{@link JobStore#remove} leaves no record, but it spares the other jobs. If the table has no
 * other job, the two cannot be told apart, and a replica that still has the job reports both.
 *
 * @param before the rows of the last poll that had the job
 * @param after the rows of the present poll
 * @param wasMissing whether a poll between them lacked the job
 */
record LostPause(
    String job, Map<String, JobRow> before, Map<String, JobRow> after, boolean wasMissing) {
  Optional<String> describe() {
    JobRow was = before.get(job);
    JobRow is = after.get(job);
    if (was == null || is == null || !was.paused() || is.paused()) {
      return Optional.empty();
    }
    boolean wasEmptied =
        before.values().stream()
            .filter(it -> !(wasMissing && it.job().equals(job)))
            .noneMatch(this::remains);
    String detail =
        "Job '%s' was paused, but the job table was emptied, so it runs again as a new job. Pause it again if it must not run.";
    return wasEmptied ? Optional.of(detail.formatted(job)) : Optional.empty();
  }

  /** A job that is created again starts later. */
  private boolean remains(JobRow row) {
    JobRow now = after.get(row.job());
    return now != null && now.cursor().start() <= row.cursor().start();
  }
}
