package dev.incumbent.cli;

import java.math.BigDecimal;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads a duration as people write it: {@code 500ms}, {@code 1.5s}, {@code 30min}, {@code 1h30m},
 * {@code 1d}, {@code PT5S} or {@code 0}. A day has 24 hours.
 */
public final class DurationConverter implements ITypeConverter<Duration> {
  private static final String NUMBER = "[0-9]{1,9}(?:\\.[0-9]{1,9})?";
  private static final Pattern PART = Pattern.compile("\\G(" + NUMBER + ") ?([a-zA-Z]+) ?");
  private static final Pattern ISO = Pattern.compile("(?i)P(?:[0-9]{1,3}D)?(?:T[0-9HMS.]{1,30})?");
  private static final Duration MAX = Duration.ofDays(365);

  @Override
  public Duration convert(String value) {
    if (value.matches(NUMBER)) {
      if (new BigDecimal(value).signum() != 0) {
        throw refused(value, "has no unit");
      }
      return Duration.ZERO;
    }
    Duration duration = ISO.matcher(value).matches() ? iso(value) : parts(value);
    if (duration.compareTo(MAX) > 0) {
      throw new TypeConversionException(
          "duration '" + value + "' is out of range: allowed 0ms to 8760h");
    }
    return duration;
  }

  private static Duration iso(String value) {
    try {
      return Duration.parse(value);
    } catch (DateTimeParseException _) {
      throw refused(value, "is invalid");
    }
  }

  /** Each unit is smaller than the one before it, so that {@code 1m30m} is seen as a typo. */
  private static Duration parts(String value) {
    Matcher part = PART.matcher(value);
    BigDecimal nanos = BigDecimal.ZERO;
    long previousNanos = Long.MAX_VALUE;
    int end = 0;
    while (part.find()) {
      long unitNanos = unit(value, part.group(2)).toNanos();
      if (unitNanos >= previousNanos) {
        throw refused(value, "is invalid");
      }
      nanos = nanos.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitNanos)));
      previousNanos = unitNanos;
      end = part.end();
    }
    if (end == 0 || end < value.length()) {
      throw refused(value, "is invalid");
    }
    return Duration.ofNanos(nanos.min(BigDecimal.valueOf(Long.MAX_VALUE)).longValue());
  }

  private static Duration unit(String value, String unit) {
    if (unit.equals("M")) {
      throw refused(value, "is ambiguous, because M can mean minutes or months");
    }
    return switch (unit.toLowerCase(Locale.ROOT)) {
      case "ms", "msec" -> Duration.ofMillis(1);
      case "s", "sec", "secs", "second", "seconds" -> Duration.ofSeconds(1);
      case "m", "min", "mins", "minute", "minutes" -> Duration.ofMinutes(1);
      case "h", "hr", "hrs", "hour", "hours" -> Duration.ofHours(1);
      case "d", "day", "days" -> Duration.ofDays(1);
      case "w", "week", "weeks" -> Duration.ofDays(7);
      default -> throw refused(value, "has an unknown unit");
    };
  }

  private static TypeConversionException refused(String value, String how) {
    return new TypeConversionException(
        "duration '%s' %s: expected a number and a unit, such as 500ms, 1.5s, 2m, 1h30m or 1d"
            .formatted(value, how));
  }
}
