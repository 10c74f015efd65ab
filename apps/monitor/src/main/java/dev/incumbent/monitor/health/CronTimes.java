package dev.incumbent.monitor.health;

import dev.incumbent.election.ElectionView;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.JobStatus;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The instants of {@code run --cron} after {@code start}, which is a whole second. */
public record CronTimes(CronSchedule schedule, Instant start) implements JobSchedule.Cron {
  /** How far away the next instant is assumed to be if the expression has no more. */
  private static final Duration NEVER = Duration.ofDays(100 * 365);

  private static final Pattern ZONED =
      Pattern.compile("\\[job[^\\]]* ((?:cron|at)=[^,]+,([^, \\]]+)[^ \\]]*)");

  public CronTimes {
    start = start.truncatedTo(ChronoUnit.SECONDS);
  }

  /** The status of an election's job, whichever kind of schedule it has. */
  public static JobStatus statusOf(ElectionView view) {
    return JobRecord.statusOf(view, CronTimes::parse, JobStatus.NONE);
  }

  /** The newest recorded schedule with a time zone, if its zone or expression is unknown here. */
  static Optional<String> findUnreadable(ElectionView view, JobStatus status) {
    return Stream.concat(
            view.holder().stream().map(it -> it.metadata().toUtf8()),
            view.history().stream().map(ElectionView.Past::detail))
        .filter(it -> it.contains("[job "))
        .findFirst()
        .flatMap(it -> ZONED.matcher(it).results().findFirst())
        .filter(it -> !isZone(it.group(2)) || status.schedule().isEmpty())
        .map(it -> it.group(1));
  }

  private static boolean isZone(String id) {
    try {
      var _ = ZoneId.of(id);
      return true;
    } catch (DateTimeException _) {
      return false;
    }
  }

  static Optional<JobSchedule.Cron> parse(
      String expression, ZoneId zone, boolean adjustedForDst, Instant start) {
    try {
      CronSchedule schedule = CronSchedule.parseStored(expression, zone);
      return Optional.of(new CronTimes(adjustedForDst ? schedule.adjustForDst() : schedule, start));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  @Override
  public String expression() {
    return schedule.expression();
  }

  @Override
  public ZoneId zone() {
    return schedule.zone();
  }

  @Override
  public boolean isAdjustedForDst() {
    return schedule.isAdjustedForDst();
  }

  @Override
  public Instant next(Instant time) {
    Instant after = time.isAfter(start) ? time : start;
    return schedule.next(after).orElseGet(() -> after.plus(NEVER));
  }

  /** The last instant that is not after {@code time}; empty before the first. */
  public Optional<Instant> latest(Instant time) {
    return schedule.latest(start, time);
  }
}
