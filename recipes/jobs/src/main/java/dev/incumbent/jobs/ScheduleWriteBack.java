package dev.incumbent.jobs;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Decides when a replica replaces a stored schedule that differs from its own, so that the table
 * does not keep one that no replica has (J-4).
 *
 * <p>Only the schedule's text changes. Each replica already applies its own schedule to the time
 * since the last deployment, so no instant becomes due or is dropped for any of them, and skips
 * stay. A replica that starts afterwards deploys its schedule again, and so can drop a waiting
 * instant that the written one lacks.
 */
final class ScheduleWriteBack {
  /** Bounds the writes while replicas disagree, however many they are. */
  static final Duration DELAY = Duration.ofSeconds(10);

  private final String own;
  private OptionalLong differsSinceNanos = OptionalLong.empty();

  ScheduleWriteBack(JobDefinition job) {
    own = JobRow.text(job.schedule());
  }

  /** Notes a poll, and returns the row to write, if any. */
  Optional<JobRow> polled(JobRow row, long nanos) {
    if (own.equals(row.schedule())) {
      reset();
      return Optional.empty();
    }
    differsSinceNanos = OptionalLong.of(differsSinceNanos.orElse(nanos));
    return nanos - differsSinceNanos.getAsLong() < DELAY.toNanos()
        ? Optional.empty()
        : Optional.of(row.withSchedule(own, row.cursor(), row.changes()));
  }

  /** Notes that the table has this replica's schedule. */
  void reset() {
    differsSinceNanos = OptionalLong.empty();
  }
}
