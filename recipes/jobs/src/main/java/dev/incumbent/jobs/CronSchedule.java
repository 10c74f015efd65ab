package dev.incumbent.jobs;

import com.cronutils.model.CronType;
import com.cronutils.model.definition.CronDefinitionBuilder;
import com.cronutils.model.time.ExecutionTime;
import com.cronutils.parser.CronParser;
import dev.incumbent.internal.DefaultZone;
import dev.incumbent.jobs.internal.cron.CronDialects;
import dev.incumbent.jobs.internal.cron.HashedFields;
import dev.incumbent.jobs.internal.cron.WrappingRanges;
import dev.incumbent.periodic.JobSchedule;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jetbrains.annotations.ApiStatus;

/**
 * A cron expression in a time zone. It needs no database and reads no clock.
 *
 * <p>Six fields (second, minute, hour, day of month, month, day of week) and macros such as {@code
 * "@daily"} give the instants of Spring's {@code @Scheduled}: a day must match both day fields.
 * Five fields, without the second, are read as in a crontab: if neither day field starts with
 * {@code *}, a day must match one of them.
 *
 * <p>Every instant whose local time matches is scheduled. So a time that daylight saving time skips
 * does not occur on that day, and a time that it repeats occurs twice, unless you use {@link
 * #adjustForDst}. Jobs and {@code run --cron} do that by default.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class CronSchedule {
  private static final int MAX_LENGTH = 255;
  private static final Pattern CHARACTERS = Pattern.compile("[-A-Z0-9*?,/#@ ]*");
  private static final Pattern LATE_WEEKDAY = Pattern.compile("(29|30|31)W");
  private static final Pattern STEP = Pattern.compile("(?:\\*|(\\d+)(?:-\\d+)?)/(\\d{1,9})");
  private static final Pattern EVERY_HOUR = Pattern.compile("(?i)@hourly|.*( [*?]){4}");

  /** How many values the second, the minute and the hour have. */
  private static final List<Integer> TIME_RANGES = List.of(60, 60, 24);

  /** Fixed, so that all replicas agree. The calendar repeats within these 28 years. */
  private static final Instant FIRST_CHANGE = Instant.parse("2026-01-01T00:00:00Z");

  private static final Instant LAST_CHANGE = Instant.parse("2054-01-01T00:00:00Z");

  private static final CronParser PARSER =
      new CronParser(CronDefinitionBuilder.instanceDefinitionFor(CronType.SPRING53));

  /** No instant lies between the two, so it also answers for every time between them. */
  private record Lookup(Instant after, Optional<Instant> next) {
    boolean answers(Instant time) {
      return time.equals(after) || (time.isAfter(after) && time.isBefore(next.orElse(after)));
    }
  }

  private final String expression;
  private final ZoneId zone;
  private final boolean adjustedForDst;

  /** The schedule is their union. */
  private final List<ExecutionTime> parts;

  /** A search is slow, and every poll asks for the next instant, or also for the one after it. */
  private volatile Lookup lastLookup = new Lookup(Instant.MAX, Optional.empty());

  private volatile Lookup earlierLookup = lastLookup;

  private CronSchedule(
      String expression, ZoneId zone, boolean adjustedForDst, List<ExecutionTime> parts) {
    this.adjustedForDst = adjustedForDst;
    this.expression = expression;
    this.zone = zone;
    this.parts = parts;
  }

  /**
   * Parses an expression. Ranges of days, months and weekdays may wrap, as in {@code NOV-FEB}. A
   * step in such a range continues across the end, as if every month had 31 days.
   *
   * @throws IllegalArgumentException if it is malformed, matches no date, or has an {@code H} or a
   *     day from {@code 28W} on
   */
  public static CronSchedule parse(String expression, ZoneId zone) {
    return parse(expression, zone, Optional.empty(), true);
  }

  /**
   * Parses a job's expression, which may have Jenkins's {@code H}, {@code H(0-29)}, {@code H/15} or
   * {@code H(0-29)/15} in any field. These stand for values that a hash of the name picks (J-7), so
   * that jobs with the same expression start at different times. Days are picked from 1 to 28. The
   * result has the picked values in its {@link #expression}, and is {@linkplain #adjustForDst
   * adjusted} for daylight saving time.
   *
   * <p>{@code H} is one value, and {@code H(0-29)} one in that range. {@code H/15} is every 15th
   * value, starting at one of the first 15. With five fields, the second is 0.
   *
   * @throws IllegalArgumentException if it is malformed, or matches no date for some name
   */
  public static CronSchedule parse(String expression, ZoneId zone, String name) {
    CronSchedule schedule = parse(expression, zone, Optional.of(name), true);
    if (!HashedFields.occurIn(expression)) {
      return schedule;
    }
    String text = expression.strip().replaceAll("\\s+", " ");
    for (String other : HashedFields.sample(text).toList()) {
      try {
        var _ = parse(other, zone);
      } catch (IllegalArgumentException _) {
        throw rejected(
            text,
            "for some names it matches no date, as in '%s'. Narrow the range of H, or write a number."
                .formatted(other));
      }
    }
    return schedule.adjustForDst();
  }

  /**
   * Parses an {@link #expression} that was stored. A row from before 0.5.0 can have a range of days
   * or months that wraps. It keeps the meaning that it was stored with, so that an upgrade owes no
   * runs from the past.
   *
   * @throws IllegalArgumentException if it is malformed, or matches no date
   */
  public static CronSchedule parseStored(String expression, ZoneId zone) {
    return parse(expression, zone, Optional.empty(), false);
  }

  private static CronSchedule parse(
      String expression, ZoneId zone, Optional<String> name, boolean isNew) {
    Objects.requireNonNull(zone, "zone");
    String text = Objects.requireNonNull(expression, "expression").strip().replaceAll("\\s+", " ");
    String resolved = text.length() <= MAX_LENGTH ? withoutHashes(text, name) : text;
    String upper = resolved.toUpperCase(Locale.ROOT);
    if (resolved.length() > MAX_LENGTH) {
      throw invalid(text.substring(0, 20) + "…", "it has more than 255 characters");
    }
    if (!CHARACTERS.matcher(upper).matches()) {
      throw invalid(text, "it has a character that cron lacks");
    }
    if (LATE_WEEKDAY.matcher(upper).find()) {
      throw invalid(text, "not every month has the day before W (LW is the last weekday)");
    }
    if (isNew && upper.contains("28W")) {
      throw rejected(
          text,
          "28W is a Sunday if February ends on Sunday the 28th. Use 27W, or LW for the last weekday.");
    }
    String plain = withoutFullSteps(resolved);
    plain = isNew ? WrappingRanges.split(plain) : plain;
    if (plain.length() > MAX_LENGTH) {
      throw rejected(
          text.substring(0, 20) + "…",
          "it has more than 255 characters once its wrapping ranges are split in two. Shorten it.");
    }
    CronSchedule schedule;
    boolean matchesDate;
    try {
      List<ExecutionTime> parts =
          split(plain.toUpperCase(Locale.ROOT)).stream()
              .map(it -> ExecutionTime.forCron(PARSER.parse(it)))
              .toList();
      schedule = new CronSchedule(plain, zone, false, parts);
      matchesDate = schedule.nextLocal(LocalDateTime.of(2000, 1, 1, 0, 0)).isPresent();
    } catch (RuntimeException e) {
      String reason = String.valueOf(e.getMessage());
      throw invalid(text, reason.replace("Failed to parse cron expression. ", "").strip());
    }
    if (!matchesDate) {
      throw invalid(text, "it matches no date" + (resolved.equals(text) ? "" : " as " + resolved));
    }
    return schedule;
  }

  private static String withoutHashes(String text, Optional<String> name) {
    if (!HashedFields.occurIn(text)) {
      return text;
    }
    if (name.isEmpty()) {
      throw rejected(
          text,
          "H picks its value by a job's name, and there is none here. Write a number, or pass the name to CronSchedule.parse.");
    }
    try {
      return HashedFields.resolve(text, name.get());
    } catch (IllegalArgumentException e) {
      throw invalid(text, String.valueOf(e.getMessage()));
    }
  }

  private static IllegalArgumentException invalid(String expression, String reason) {
    String usage = ". Use [second] minute hour day month weekday, as in '0 2 * * MON-FRI'.";
    return rejected(expression, CronDialects.explain(expression).orElse(reason + usage));
  }

  private static IllegalArgumentException rejected(String expression, String explanation) {
    String message = "The cron expression '%s' is not valid: %s".formatted(expression, explanation);
    return new IllegalArgumentException(message.replaceAll("\\p{Cc}", "?"));
  }

  /**
   * Replaces a step of 60 seconds, 60 minutes or 24 hours by its start, which the library accepts.
   * A longer step gives the same instants in Spring, which its author hardly meant.
   */
  private static String withoutFullSteps(String text) {
    String[] fields = text.split(" ", -1);
    if (fields.length != 5 && fields.length != 6) {
      return text;
    }
    boolean isTooLong = false;
    for (int i = 0; i < fields.length - 3; i++) {
      int range = TIME_RANGES.get(i + 6 - fields.length);
      String[] items = fields[i].split(",", -1);
      for (int j = 0; j < items.length; j++) {
        Matcher step = STEP.matcher(items[j]);
        if (step.matches() && Integer.parseInt(step.group(2)) >= range) {
          isTooLong |= Integer.parseInt(step.group(2)) > range;
          items[j] = Objects.requireNonNullElse(step.group(1), "0");
        }
      }
      fields[i] = String.join(",", items);
    }
    String plain = String.join(" ", fields);
    if (isTooLong) {
      throw rejected(
          text,
          "a step starts again in each minute, hour or day, so it cannot be longer than that. For the instants that Spring gives it, write '%s'."
              .formatted(plain));
    }
    return plain;
  }

  /** Rewrites an expression into ones that the library reads as Spring or a crontab does. */
  private static List<String> split(String expression) {
    if (expression.startsWith("@")) {
      return List.of(expression.toLowerCase(Locale.ROOT));
    }
    List<String> fields = new ArrayList<>(Arrays.asList(expression.split(" ", -1)));
    boolean isCrontab = fields.size() == 5;
    if (isCrontab) {
      fields.add(0, "0");
    }
    if (fields.size() != 6) {
      throw new IllegalArgumentException("it does not have 5 or 6 fields");
    }
    String days = fields.get(3).replace('?', '*');
    String weekdays = fields.get(5).replace('?', '*');
    boolean eitherDay = isCrontab && !days.startsWith("*") && !weekdays.startsWith("*");
    // The week starts on Sunday in a crontab, and on Monday in Spring.
    weekdays = weekdays.replace("*/", isCrontab ? "0-6/" : "1-7/");
    String template = String.join(" ", fields.subList(0, 3)) + " %s " + fields.get(4) + " %s";
    List<String> parts = new ArrayList<>();
    for (String day : alternatives(days)) {
      for (String weekday : alternatives(weekdays)) {
        if (eitherDay) {
          parts.add(template.formatted(day, "*"));
          parts.add(template.formatted("*", weekday));
        } else {
          parts.add(template.formatted(day, weekday));
        }
      }
    }
    return parts.stream().distinct().toList();
  }

  /** The library ignores L, W and # inside a list. */
  private static List<String> alternatives(String field) {
    return field.matches("[0-9,-]*") ? List.of(field) : Arrays.asList(field.split(",", -1));
  }

  /**
   * The expression as it was given, with single spaces, with values for {@code H}, with 0 for a
   * step such as "every 60", and with two ranges for a range of days or months that wraps.
   */
  public String expression() {
    return expression;
  }

  public ZoneId zone() {
    return zone;
  }

  /**
   * This schedule, with each fixed time of day occurring exactly once on the days when the clocks
   * change, as in Debian's cron. A skipped time occurs at the change, and a repeated one only the
   * first time. Several skipped times, and one at the change itself, are then a single instant.
   *
   * <p>An interval keeps its pace, and is returned as it is: a schedule that has {@code *} or a
   * step in its second, minute or hour, or that has all hours.
   *
   * <p>Write {@code 0 0 2,14 * * *} instead of {@code 0 0 2/12 * * *} to get fixed times. Setting
   * the option counts as a change of the schedule.
   */
  public CronSchedule adjustForDst() {
    return new CronSchedule(expression, zone, hasFixedTimes(), parts);
  }

  /**
   * {@link #adjustForDst} if the clocks skip or repeat one of its times, and otherwise this
   * schedule. The two then have the same instants, and its stored form need not change.
   */
  @ApiStatus.Internal
  public CronSchedule adjustForDstIfAffected() {
    boolean isAffected =
        hasFixedTimes()
            && clockChanges(FIRST_CHANGE, LAST_CHANGE).anyMatch(it -> findTimeIn(it).isPresent());
    return isAffected ? adjustForDst() : this;
  }

  private Stream<ZoneOffsetTransition> clockChanges(Instant from, Instant limit) {
    return Stream.iterate(
        zone.getRules().nextTransition(from),
        it -> it != null && it.getInstant().isBefore(limit),
        it -> zone.getRules().nextTransition(it.getInstant()));
  }

  /** The first of its local times that the change skips or repeats. */
  private Optional<LocalDateTime> findTimeIn(ZoneOffsetTransition change) {
    LocalDateTime start = change.isGap() ? change.getDateTimeBefore() : change.getDateTimeAfter();
    return nextLocal(start.minusSeconds(1)).filter(start.plus(change.getDuration().abs())::isAfter);
  }

  /** The same local times in another zone. */
  @ApiStatus.Internal
  public CronSchedule inZone(ZoneId other) {
    return new CronSchedule(expression, other, adjustedForDst, parts);
  }

  /** Whether {@link #adjustForDst} applies to this schedule's instants. */
  public boolean isAdjustedForDst() {
    return adjustedForDst;
  }

  private boolean hasFixedTimes() {
    List<String> fields = Arrays.asList(expression.split(" ", -1));
    if (fields.size() == 1) {
      return !expression.equalsIgnoreCase("@hourly");
    }
    List<String> time = fields.subList(0, fields.size() - 3);
    return time.stream().noneMatch(it -> it.contains("*") || it.contains("/"))
        && !time.getLast().equals("0-23");
  }

  /** The first scheduled instant strictly after {@code after}. Instants are whole seconds. */
  public Optional<Instant> next(Instant after) {
    Lookup lookup = lastLookup.answers(after) ? lastLookup : earlierLookup;
    if (!lookup.answers(after)) {
      lookup = new Lookup(after, search(after.truncatedTo(ChronoUnit.SECONDS)));
      earlierLookup = lastLookup;
      lastLookup = lookup;
    }
    return lookup.next();
  }

  private Optional<Instant> search(Instant after) {
    return adjustedForDst ? searchAdjusted(after) : searchEachOffset(after);
  }

  private Optional<Instant> searchAdjusted(Instant after) {
    Optional<LocalDateTime> match = nextLocal(LocalDateTime.ofInstant(after, zone));
    while (match.isPresent() && !JobSchedule.resolve(match.get(), zone).isAfter(after)) {
      match = nextLocal(match.get());
    }
    return match.map(it -> JobSchedule.resolve(it, zone));
  }

  /** Searches one UTC offset at a time, because the library drops some repeated times. */
  private Optional<Instant> searchEachOffset(Instant after) {
    Instant from = after;
    Instant limit = after.plus(Duration.ofDays(100 * 365));
    while (from.isBefore(limit)) {
      Instant first = from.plusSeconds(1);
      ZoneOffset offset = zone.getRules().getOffset(first);
      Optional<Instant> match =
          nextLocal(LocalDateTime.ofInstant(from, offset)).map(it -> it.toInstant(offset));
      ZoneOffsetTransition change = zone.getRules().nextTransition(first);
      if (match.isEmpty() || change == null || match.get().isBefore(change.getInstant())) {
        return match;
      }
      from = change.getInstant().minusSeconds(1);
    }
    return Optional.empty();
  }

  private Optional<LocalDateTime> nextLocal(LocalDateTime after) {
    return parts.stream()
        .flatMap(part -> part.nextExecution(after.atZone(ZoneOffset.UTC)).stream())
        .map(ZonedDateTime::toLocalDateTime)
        .min(Comparator.naturalOrder());
  }

  /**
   * The last scheduled instant that is strictly after {@code after} and not after {@code upTo}. Its
   * cost does not depend on how many instants lie between them.
   */
  public Optional<Instant> latest(Instant after, Instant upTo) {
    Optional<Instant> found = next(after).filter(it -> !it.isAfter(upTo));
    // No instant lies after `high` and up to `upTo`.
    long high = upTo.getEpochSecond();
    while (found.isPresent() && found.get().getEpochSecond() < high) {
      long middle = (found.get().getEpochSecond() + high) / 2;
      Optional<Instant> later =
          search(Instant.ofEpochSecond(middle)).filter(it -> !it.isAfter(upTo));
      if (later.isPresent()) {
        found = later;
      } else {
        high = middle;
      }
    }
    return found;
  }

  /**
   * Describes where the instants are probably not the intended ones, for a warning at startup.
   *
   * <p>If the JVM cannot name the host's zone, its default is a fixed offset such as {@code
   * GMT+01:00}, which has no daylight saving time. A schedule in that zone logs a warning. Name the
   * zone. At offset zero, the warning appears only if the host's own zone has daylight saving time,
   * as with {@code TZ=:/usr/share/zoneinfo/Europe/London} in winter. Hosts on UTC get none.
   */
  public List<String> findProblems(Instant from) {
    List<String> problems = new ArrayList<>(CronDialects.findProblems(expression));
    findDaylightSavingProblem(from).ifPresent(problems::add);
    if (!EVERY_HOUR.matcher(expression).matches()) {
      DefaultZone.ofHost().findProblem(zone).ifPresent(problems::add);
    }
    return problems;
  }

  /**
   * Describes how daylight saving time skips or repeats a run in the year after {@code from}, for a
   * warning. Empty if it does not, or if the job runs in the following hour too.
   */
  public Optional<String> findDaylightSavingProblem(Instant from) {
    List<String> effects = new ArrayList<>();
    for (var change : clockChanges(from, from.plus(Duration.ofDays(365))).toList()) {
      LocalDateTime end = change.isGap() ? change.getDateTimeAfter() : change.getDateTimeBefore();
      Optional<LocalDateTime> affected = findTimeIn(change);
      if (affected.isPresent()
          && nextLocal(end.minusSeconds(1)).filter(end.plusHours(1)::isAfter).isEmpty()) {
        effects.add((change.isGap() ? "skips " : "repeats ") + affected.get());
      }
    }
    String option =
        hasFixedTimes() ? " To run it once on those days, leave adjustForDst at its default." : "";
    return effects.isEmpty() || adjustedForDst
        ? Optional.empty()
        : Optional.of(
            "Daylight saving time %s in the schedule '%s'. Choose another hour, or the zone UTC.%s"
                .formatted(String.join(" and ", effects), this, option));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof CronSchedule that
        && expression.equals(that.expression)
        && adjustedForDst == that.adjustedForDst
        && zone.normalized().equals(that.zone.normalized());
  }

  @Override
  public int hashCode() {
    return Objects.hash(expression, zone.normalized(), adjustedForDst);
  }

  @Override
  public String toString() {
    return expression + " " + zone + (adjustedForDst ? " adjusted for DST" : "");
  }
}
