package dev.incumbent.periodic;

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
 * start at fixed wall-clock times, whenever the job ran. With a cron expression, they start at its
 * instants, and {@code period} is only an estimate of the shortest.
 *
 * @param overdueAfter how long after it became due a run must have completed; empty for the default
 */
public record JobSchedule(
    Duration period,
    Optional<Anchor> anchor,
    Optional<Duration> overdueAfter,
    Optional<Cron> cron) {
  private static final Duration MIN_PERIOD = Duration.ofSeconds(1);
  private static final Duration MAX_TIME = Duration.ofDays(365);
  private static final Duration MAX_EARLY = Duration.ofMinutes(5);
  private static final Duration MIN_LATE = Duration.ofSeconds(10);
  private static final int SAMPLED_INTERVALS = 8;

  /** The instants of a cron expression. This module has no parser, so its users provide one. */
  public interface Cron {
    String expression();

    ZoneId zone();

    /** Whether a fixed time of day occurs as {@link JobSchedule#resolve} gives it. */
    boolean isAdjustedForDst();

    /** When the schedule was introduced. No instant up to this time is owed. */
    Instant start();

    /** The first instant after both {@code time} and {@link #start}. */
    Instant next(Instant time);
  }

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

  /** A schedule without a cron expression. */
  public JobSchedule(Duration period, Optional<Anchor> anchor, Optional<Duration> overdueAfter) {
    this(period, anchor, overdueAfter, Optional.empty());
  }

  /** A schedule whose periods start at the instants of a cron expression. */
  public static JobSchedule of(Cron cron, Optional<Duration> overdueAfter) {
    Duration shortest = MAX_TIME;
    Instant instant = cron.next(cron.start());
    for (int i = 0; i < SAMPLED_INTERVALS; i++) {
      Instant next = cron.next(instant);
      shortest = min(shortest, Duration.between(instant, next));
      instant = next;
    }
    return new JobSchedule(shortest, Optional.empty(), overdueAfter, Optional.of(cron));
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
    return new JobSchedule(period, anchor, Optional.of(late), cron);
  }

  /** The start of the period that follows a run which was requested at {@code began}. */
  public Instant nextStart(Instant began) {
    return anchor
        .map(it -> startAfter(it, began.plus(tolerance())))
        .or(() -> cron.map(it -> it.next(began)))
        .orElseGet(() -> began.plus(period));
  }

  /** The earliest time at which a caller counts for that next period: schedulers can be early. */
  public Instant dueAt(Instant began) {
    return nextStart(began).minus(tolerance());
  }

  /** Whether a caller at {@code now} is still in the period of a run requested at {@code began}. */
  public boolean isSamePeriod(Instant began, Instant now) {
    // What a host recorded while its clock was far ahead must not block a cron job until then.
    boolean isAhead =
        cron.isPresent() && began.isAfter(now) && began.isAfter(nextStart(now).plus(MAX_EARLY));
    return !isAhead && now.isBefore(dueAt(began));
  }

  /** How long after it became due a run must have completed, given the last run's duration. */
  Duration allowance(Duration lastDuration) {
    Duration tenth = period.dividedBy(10);
    Duration late = tenth.compareTo(MIN_LATE) > 0 ? tenth : MIN_LATE;
    return overdueAfter.orElseGet(() -> min(period, late.plus(lastDuration.multipliedBy(2))));
  }

  /** Cron instants have none, because no external scheduler calls for them. */
  private Duration tolerance() {
    if (cron.isPresent()) {
      return Duration.ZERO;
    }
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

  /**
   * When a fixed time of day occurs. As in Debian's cron, a time that daylight saving time skips
   * occurs at the change, and a repeated time occurs only the first time.
   */
  public static Instant resolve(LocalDateTime time, ZoneId zone) {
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
    if (cron.isPresent()) {
      return "cron '"
          + cron.get().expression()
          + "' "
          + name(cron.get().zone())
          + (cron.get().isAdjustedForDst() ? " adjusted for DST" : "");
    }
    return "every "
        + text(period)
        + anchor.map(it -> " at " + it.time() + " " + name(it.zone())).orElse("");
  }

  private static String name(ZoneId zone) {
    return zone.equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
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
