package dev.incumbent.jobs.internal.schedule;

import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.JobDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when a replica replaces a stored schedule that differs from its own, so that the table
 * does not keep one that no replica has (J-4).
 *
 * <p>It cannot wait until nothing is due, which is never for a job that is paused or always behind.
 * {@link ScheduleConflict} keeps the due instants instead.
 */
public final class ScheduleWriteBack {
  /** Bounds the writes while replicas disagree, apart from one for each waiting instant. */
  public static final Duration DELAY = Duration.ofSeconds(10);

  private final JobDefinition job;
  private OptionalLong differsSinceNanos = OptionalLong.empty();

  public ScheduleWriteBack(JobDefinition job) {
    this.job = job;
  }

  /** Notes a poll, and returns the row to write, if any. */
  public Optional<JobRow> polled(JobRow row, Instant now, long nanos) {
    Optional<CronSchedule> own = job.scheduleGiven(row.schedule());
    if (JobCodec.text(own).equals(row.schedule())) {
      reset();
      return Optional.empty();
    }
    differsSinceNanos = OptionalLong.of(differsSinceNanos.orElse(nanos));
    ScheduleConflict conflict = new ScheduleConflict(own, row, now);
    // A replica that starts keeps only the due instants that the table has.
    return nanos - differsSinceNanos.getAsLong() >= DELAY.toNanos() || conflict.lacksOwnInstant()
        ? Optional.of(conflict.resolved())
        : Optional.empty();
  }

  /** Notes that the table has this replica's schedule. */
  public void reset() {
    differsSinceNanos = OptionalLong.empty();
  }
}
