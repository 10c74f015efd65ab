package dev.incumbent.jobs.internal.schedule;

import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.RunState;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The values that the job table stores in columns meant for something else, so that earlier
 * versions can share it. These forms are released and fixed. Row 0 of a job has:
 *
 * <pre>
 * revision       the version for compare-and-set writes
 * paused         1 while paused
 * last_run       the newest run's number
 * schedule       EXPRESSION ZONE, with Z for UTC; empty for a job that only runs on request
 * attempts       1 if the schedule is adjusted for daylight saving time
 * closed         the {@link JobCursor}, in epoch seconds
 * detail         the skips and the {@link ScheduleChanges}, in epoch seconds
 * succeeded_at   when the last success before the newest run ended
 * failures       1 if the job was failing before the newest run
 * requested_at   the time of a waiting request
 * scheduled_for  that request's instant; without one, it starts the waiting retry
 * runner         the application's name
 * </pre>
 *
 * <p>A run's {@code revision} is 1, or null if 0.12.0 started it. That version gave every requested
 * run its own idempotency key, which its later attempts must keep (J-3).
 */
public final class JobCodec {
  /** The length of the column {@code detail}. */
  public static final int MAX_DETAIL = 1_000;

  /** Starts the {@code detail} of an attempt that timed out, which has no state of its own. */
  public static final String TIMED_OUT = "The attempt exceeded its timeout of ";

  private static final String ADJUSTED = " adjusted for DST";

  /**
   * Starts a cancelled run's {@code detail}, because 0.13.0 shares the table and rejects an unknown
   * state.
   */
  private static final String CANCELLED = "Cancelled by an operator.";

  private static final Pattern MISSED_SERIES =
      Pattern.compile("Missed every instant from \\S+ to (\\S+Z)");

  private static final int MAX_PARSED = 1_000;

  /** Each poll needs the replaced schedules, and many queued keys share one. Parsing is slow. */
  private static final Map<String, Optional<CronSchedule>> PARSED = new ConcurrentHashMap<>();

  private JobCodec() {}

  /** {@code EXPRESSION ZONE[ adjusted for DST]}, or empty for a job without a schedule. */
  public static String text(Optional<CronSchedule> schedule) {
    String suffix = schedule.filter(CronSchedule::isAdjustedForDst).isPresent() ? ADJUSTED : "";
    return schedule.map(it -> it.expression() + " " + it.zone().normalized() + suffix).orElse("");
  }

  /** Empty without a schedule, or if this version or JDK cannot read it. */
  public static Optional<CronSchedule> parse(String schedule) {
    if (PARSED.size() > MAX_PARSED) {
      PARSED.clear();
    }
    return PARSED.computeIfAbsent(schedule, JobCodec::parseText);
  }

  private static Optional<CronSchedule> parseText(String schedule) {
    String column = scheduleColumn(schedule);
    String expression = column.substring(0, Math.max(0, column.lastIndexOf(' ')));
    try {
      return zone(column)
          .map(it -> CronSchedule.parseStored(expression, it))
          .map(it -> schedule.endsWith(ADJUSTED) ? it.adjustForDst() : it);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Empty without a schedule, or if this JDK does not know its zone. */
  public static Optional<ZoneId> zone(String schedule) {
    String column = scheduleColumn(schedule);
    String zone = column.substring(column.lastIndexOf(' ') + 1);
    try {
      return Optional.of(ZoneId.of(zone.equals("Z") ? "UTC" : zone));
    } catch (DateTimeException _) {
      return Optional.empty();
    }
  }

  /** Row 0's {@code schedule}: the text without the part that {@code attempts} stores. */
  public static String scheduleColumn(String schedule) {
    return schedule.replace(ADJUSTED, "");
  }

  /** Row 0's {@code attempts}: 1 if the schedule is adjusted for daylight saving time. */
  public static int attemptsColumn(String schedule) {
    return schedule.endsWith(ADJUSTED) ? 1 : 0;
  }

  public static String schedule(String scheduleColumn, int attemptsColumn) {
    return scheduleColumn + (attemptsColumn == 1 && !scheduleColumn.isEmpty() ? ADJUSTED : "");
  }

  /** Row 0's {@code failures}: 1 if the job was failing before its newest run. */
  public static int failuresColumn(boolean wasFailing) {
    return wasFailing ? 1 : 0;
  }

  public static boolean wasFailing(int failuresColumn) {
    return failuresColumn != 0;
  }

  /** Row 0's {@code detail}: {@code SECOND;} for each skip, then the schedule changes. */
  public static String detailColumn(List<Long> skips, String changes) {
    return skips.stream().map(it -> it + ";").collect(Collectors.joining("", "", changes));
  }

  public static LongPredicate skips(String detail) {
    List<String> entries = List.of(detail.split(";", -1));
    return second -> entries.contains(Long.toString(second));
  }

  public static List<String> changes(String detail) {
    return Arrays.stream(detail.split(";")).filter(it -> it.split(":", 3).length == 3).toList();
  }

  /** Starts the {@code detail} of missed instants. No column has the last one. */
  public static String missed(Instant first, Instant last) {
    return "Missed " + (first.equals(last) ? first : "every instant from " + first + " to " + last);
  }

  /** The last instant in the {@code detail} of missed instants; empty if there is only one. */
  public static Optional<Instant> lastMissed(String detail) {
    Matcher series = MISSED_SERIES.matcher(detail);
    try {
      return series.lookingAt() ? Optional.of(Instant.parse(series.group(1))) : Optional.empty();
    } catch (DateTimeException _) {
      return Optional.empty();
    }
  }

  /** Keeps the start of the run's last error, and leaves room in a column that counts bytes. */
  public static String cancellation(String earlierDetail) {
    int[] error = earlierDetail.codePoints().limit(200).toArray();
    String earlier = error.length == 0 ? "" : " Before that: " + new String(error, 0, error.length);
    return CANCELLED + earlier;
  }

  public static boolean isCancellation(RunState state, String detail) {
    return state == RunState.FAILED && detail.startsWith(CANCELLED);
  }
}
