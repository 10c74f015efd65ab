package dev.incumbent.spring.internal.leader;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.StringUtils;
import org.springframework.util.StringValueResolver;

/**
 * The instants of one method's cron ticks since this replica started. Spring's scheduler does not
 * pass them, so a call stands for the latest one.
 *
 * <p>Threads: thread-safe.
 */
public final class CronTicks {
  /** The scheduler waits by the monotonic clock, and so can fire before the wall clock's tick. */
  private static final Duration EARLY = Duration.ofSeconds(2);

  record Trigger(CronExpression cron, ZoneId zone) {
    Optional<Instant> next(Instant after) {
      return Optional.ofNullable(cron.next(after.atZone(zone))).map(ZonedDateTime::toInstant);
    }

    boolean firesTwiceInAMinute() {
      Optional<Instant> first = next(Instant.now().truncatedTo(ChronoUnit.MINUTES).minusNanos(1));
      return first.flatMap(it -> next(it).filter(it.plusSeconds(60)::isAfter)).isPresent();
    }
  }

  private final List<Trigger> triggers;
  private Optional<Instant> latest = Optional.empty();
  private Optional<Instant> next;

  public CronTicks(List<Trigger> triggers) {
    this.triggers = triggers;
    next = after(Instant.now());
  }

  /** Leaves an invalid expression to Spring, which rejects it. */
  static List<Trigger> triggersOf(List<Scheduled> schedules, StringValueResolver values) {
    List<Trigger> all = new ArrayList<>();
    for (Scheduled schedule : schedules) {
      String cron = values.resolveStringValue(schedule.cron());
      String zone = values.resolveStringValue(schedule.zone());
      if (cron != null && CronExpression.isValidExpression(cron)) {
        all.add(
            new Trigger(
                CronExpression.parse(cron),
                zone == null || zone.isBlank()
                    ? ZoneId.systemDefault()
                    : StringUtils.parseTimeZoneString(zone).toZoneId()));
      }
    }
    return all.stream().anyMatch(Trigger::firesTwiceInAMinute) ? List.of() : List.copyOf(all);
  }

  public synchronized Optional<Instant> findLatest(Instant now) {
    while (next.isPresent() && !next.get().isAfter(now.plus(EARLY))) {
      latest = next;
      next = after(next.get());
    }
    return latest;
  }

  private Optional<Instant> after(Instant instant) {
    return triggers.stream()
        .flatMap(it -> it.next(instant).stream())
        .min(Comparator.naturalOrder());
  }
}
