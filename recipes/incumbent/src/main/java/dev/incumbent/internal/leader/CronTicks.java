package dev.incumbent.internal.leader;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The instants of one method's cron ticks since this replica started. A framework's scheduler need
 * not pass them, so a call stands for the latest one.
 *
 * <p>Threads: thread-safe.
 */
public final class CronTicks {
  /** The scheduler waits by the monotonic clock, and so can fire before the wall clock's tick. */
  private static final Duration EARLY = Duration.ofSeconds(2);

  /** One cron expression in its time zone, as the framework reads it. */
  public interface Trigger {
    Optional<Instant> next(Instant after);

    private boolean firesTwiceInAMinute() {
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

  /** Returns those whose ticks are recorded: none if one of them fires more than once a minute. */
  public static List<Trigger> recorded(List<? extends Trigger> all) {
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
