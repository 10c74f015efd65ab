package dev.incumbent.client.job;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.zone.ZoneOffsetTransition;
import java.util.Optional;

/**
 * When a job is due. Without an anchor, a period starts with each completed run. With one, periods
 * start at fixed wall-clock times, whenever the job ran.
 *
 * @param overdueAfter how long after it became due a run must have completed; empty for the default
 */
public record JobSchedule(
    Duration period, Optional<Anchor> anchor, Optional<Duration> overdueAfter) {
  private static final Duration MIN_PERIOD = Duration.ofSeconds(1);
  private static final Duration MAX_TIME = Duration.ofDays(365);
  private static final Duration MAX_EARLY = Duration.ofMinutes(5);
  private static final Duration MIN_LATE = Duration.ofSeconds(10);

  /** A wall-clock time at which a period starts. */
  public record Anchor(LocalTime time, ZoneId zone) {}

  public JobSchedule {
    if (period.compareTo(MIN_PERIOD) < 0 || period.compareTo(MAX_TIME) > 0) {
      throw new IllegalArgumentException(
          "period '" + text(period) + "' is out of range: allowed 1s to 365d");
    }
    if (overdueAfter.filter(it -> it.isNegative() || it.compareTo(MAX_TIME) > 0).isPresent()) {
      throw new IllegalArgumentException(
          "overdue time " + overdueAfter.get() + " is out of range: allowed 0 to 365d");
    }
    if (anchor.isPresent() && !divides(period, Duration.ofDays(1))) {
      throw new IllegalArgumentException(
          "period '"
              + text(period)
              + "' does not divide a day, so it cannot start at a fixed time of day: allowed"
              + " periods such as 1d, 6h or 15m");
    }
  }

  /** A schedule without an anchor. */
  public static JobSchedule every(Duration period) {
    return new JobSchedule(period, Optional.empty(), Optional.empty());
  }

  /** This schedule, anchored to the wall clock. */
  public JobSchedule at(LocalTime time, ZoneId zone) {
    return new JobSchedule(period, Optional.of(new Anchor(time.withNano(0), zone)), overdueAfter);
  }

  /** This schedule, overdue after the given time. */
  public JobSchedule overdueAfter(Duration late) {
    return new JobSchedule(period, anchor, Optional.of(late));
  }

  /** The start of the period that follows a run which was requested at {@code began}. */
  public Instant nextStart(Instant began) {
    return anchor
        .map(it -> startAfter(it, began.plus(tolerance())))
        .orElseGet(() -> began.plus(period));
  }

  /** The earliest time at which a caller counts for that next period: schedulers can be early. */
  public Instant dueAt(Instant began) {
    return nextStart(began).minus(tolerance());
  }

  /** Whether a caller at {@code now} is still in the period of a run requested at {@code began}. */
  public boolean isSamePeriod(Instant began, Instant now) {
    return now.isBefore(dueAt(began));
  }

  /** How long after it became due a run must have completed, given the last run's duration. */
  Duration allowance(Duration lastDuration) {
    Duration tenth = period.dividedBy(10);
    Duration late = tenth.compareTo(MIN_LATE) > 0 ? tenth : MIN_LATE;
    return overdueAfter.orElseGet(() -> min(period, late.plus(lastDuration.multipliedBy(2))));
  }

  private Duration tolerance() {
    Duration tenth = period.dividedBy(10);
    return anchor.isPresent() ? min(tenth, MAX_EARLY) : tenth;
  }

  /**
   * The first start after {@code time}. Like cron, a period of an hour or less keeps its pace
   * through a change of daylight saving time, and a longer one keeps its time of day.
   */
  private Instant startAfter(Anchor at, Instant time) {
    ZoneId zone =
        divides(period, Duration.ofHours(1))
            ? at.zone().getRules().getStandardOffset(time)
            : at.zone();
    LocalDateTime now = LocalDateTime.ofInstant(time, zone);
    LocalDateTime first = LocalDate.from(now).minusDays(1).atTime(at.time());
    LocalDateTime start =
        first.plus(period.multipliedBy(Duration.between(first, now).dividedBy(period)));
    while (!resolve(start, zone).isAfter(time)) {
      start = start.plus(period);
    }
    return resolve(start, zone);
  }

  /** As in cron, a skipped time occurs at the change, and a repeated time occurs only once. */
  private static Instant resolve(LocalDateTime time, ZoneId zone) {
    ZoneOffsetTransition change = zone.getRules().getTransition(time);
    return change != null && change.isGap() ? change.getInstant() : time.atZone(zone).toInstant();
  }

  private static boolean divides(Duration part, Duration whole) {
    return whole.toNanos() % part.toNanos() == 0;
  }

  private static Duration min(Duration a, Duration b) {
    return a.compareTo(b) < 0 ? a : b;
  }

  /** For example {@code every 1d at 02:00 Europe/Berlin}. */
  @Override
  public String toString() {
    return "every "
        + text(period)
        + anchor
            .map(
                it ->
                    " at "
                        + it.time()
                        + " "
                        + (it.zone().equals(ZoneOffset.UTC) ? "UTC" : it.zone()))
            .orElse("");
  }

  /** A duration as the command line accepts it: {@code 1d}, {@code 1h30m}, {@code 2s500ms}. */
  public static String text(Duration time) {
    long[] amounts = {
      time.toDays(),
      time.toHoursPart(),
      time.toMinutesPart(),
      time.toSecondsPart(),
      time.toMillisPart()
    };
    String[] units = {"d", "h", "m", "s", "ms"};
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < amounts.length; i++) {
      text.append(amounts[i] == 0 ? "" : amounts[i] + units[i]);
    }
    return text.isEmpty() ? "0ms" : text.toString();
  }
}
