package dev.incumbent.jobs.internal.schedule;

import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.RunRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How long a secondary replica leaves a job's runs to the others (J-6). The delay never adds up: it
 * counts from when a run could start, and not again after the replica's own attempt.
 *
 * <p>It applies to scheduled and requested runs, to retries and to takeovers. A secondary also
 * takes the runs that the others do not start in time because their slots are full, or because
 * their {@code pollInterval} is too long to see a request.
 */
public record SecondaryDelay(Duration delay) {
  /** Longer than another replica's poll interval and election, at their defaults. */
  private static final Duration MAX = Duration.ofSeconds(2);

  /** Only the seconds field makes intervals short, and it has at most 60 values. */
  private static final int SAMPLED_INTERVALS = 60;

  /** At most half of the job's shortest interval, and half of its {@code skipAfter}. */
  public static SecondaryDelay of(JobDefinition job) {
    Duration room = job.options().skipAfter().orElse(MAX.multipliedBy(2));
    Optional<Instant> instant = job.schedule().flatMap(it -> it.next(Instant.EPOCH));
    for (int i = 0; i < SAMPLED_INTERVALS && instant.isPresent(); i++) {
      Instant previous = instant.get();
      instant = job.schedule().flatMap(it -> it.next(previous));
      room = shorter(room, instant.map(it -> Duration.between(previous, it)).orElse(room));
    }
    return new SecondaryDelay(shorter(MAX, room.dividedBy(2)));
  }

  /** When {@code replica} may start what the others may start at {@code due}. */
  public Instant apply(String replica, Instant due, JobRow row, Instant now) {
    Optional<RunRecord> latest = row.latest();
    // After the clock has gone back, a run is due "now" at every poll, and a delay would never end.
    boolean isRowAhead =
        Stream.of(
                row.request().map(JobRow.Request::at),
                latest.map(RunRecord::startedAt),
                latest.flatMap(RunRecord::finishedAt))
            .flatMap(Optional::stream)
            .anyMatch(now::isBefore);
    if (isRowAhead || row.isRunning()) {
      return due;
    }
    if (latest.filter(it -> it.runner().equals(replica)).isPresent()) {
      return row.openRun().isPresent() ? due : due.plus(delay);
    }
    return latest.flatMap(RunRecord::finishedAt).filter(due::isBefore).orElse(due).plus(delay);
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
