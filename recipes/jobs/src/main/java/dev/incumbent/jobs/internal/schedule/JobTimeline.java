package dev.incumbent.jobs.internal.schedule;

import dev.incumbent.jobs.CronSchedule;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A job's instants across the changes of its schedule.
 *
 * @param periods in order and without gaps; the last one is that of the current schedule
 */
public record JobTimeline(List<Period> periods) {
  /** The schedule that applies after {@code start} and up to {@code end}. */
  record Period(Instant start, Instant end, Optional<CronSchedule> schedule) {
    private boolean isUpToEnd(Instant instant) {
      return !instant.isAfter(end);
    }

    private Instant clamp(Instant instant) {
      return instant.isBefore(start) ? start : instant.isAfter(end) ? end : instant;
    }
  }

  /** See {@link CronSchedule#next}. */
  public Optional<Instant> next(Instant after) {
    for (Period period : periods) {
      Optional<Instant> next =
          period.schedule.flatMap(it -> it.next(period.clamp(after))).filter(period::isUpToEnd);
      if (next.isPresent()) {
        return next;
      }
    }
    return Optional.empty();
  }

  /** See {@link CronSchedule#latest}. */
  Optional<Instant> latest(Instant after, Instant upTo) {
    for (int i = periods.size() - 1; i >= 0; i--) {
      Period period = periods.get(i);
      Optional<Instant> latest =
          period.schedule.flatMap(it -> it.latest(period.clamp(after), period.clamp(upTo)));
      if (latest.isPresent()) {
        return latest;
      }
    }
    return Optional.empty();
  }

  /** The later of {@code after} and the start of the period that has {@code instant}. */
  public Instant startOfPeriod(Instant instant, Instant after) {
    return periods.stream()
        .filter(it -> it.isUpToEnd(instant))
        .findFirst()
        .orElseThrow()
        .clamp(after);
  }

  /** The later of {@code instant} and the start of the current schedule's period. */
  Instant clampToCurrent(Instant instant) {
    return periods.getLast().clamp(instant);
  }
}
