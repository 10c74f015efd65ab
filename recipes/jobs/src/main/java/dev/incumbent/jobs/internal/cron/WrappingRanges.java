package dev.incumbent.jobs.internal.cron;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Splits ranges of days and months that wrap, such as {@code NOV-FEB}, of which the cron library
 * reads only the first value. It reads wrapping weekdays correctly.
 *
 * <p>A step in such a range continues across the end, as if every month had 31 days.
 */
public final class WrappingRanges {
  private static final Pattern RANGE =
      Pattern.compile("(\\d{1,9}|[A-Z]{3})-(\\d{1,9}|[A-Z]{3})(?:/(\\d{1,9}))?");
  private static final List<String> MONTHS =
      List.of("JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC");

  private WrappingRanges() {}

  /** Leaves everything else as it is, including what is malformed. */
  public static String split(String expression) {
    String[] fields = expression.split(" ", -1);
    if (fields.length >= 5) {
      fields[fields.length - 3] = splitField(fields[fields.length - 3], 31, List.of());
      fields[fields.length - 2] = splitField(fields[fields.length - 2], 12, MONTHS);
    }
    return String.join(" ", fields);
  }

  private static String splitField(String field, int max, List<String> names) {
    return Arrays.stream(field.split(",", -1))
        .map(item -> splitItem(item, max, names))
        .collect(Collectors.joining(","));
  }

  /** A step continues across the end, as if every month had 31 days. */
  private static String splitItem(String item, int max, List<String> names) {
    Matcher range = RANGE.matcher(item.toUpperCase(Locale.ROOT));
    if (!range.matches()) {
      return item;
    }
    int from = value(range.group(1), names);
    int to = value(range.group(2), names);
    int step = range.group(3) == null ? 1 : Integer.parseInt(range.group(3));
    if (from <= to || from > max || to < 1 || step < 1 || step > max) {
      return item;
    }
    int restart = step - (max - from) % step;
    return range(from, max, step) + (restart > to ? "" : "," + range(restart, to, step));
  }

  private static int value(String text, List<String> names) {
    return Character.isDigit(text.charAt(0)) ? Integer.parseInt(text) : names.indexOf(text) + 1;
  }

  /** A single value if the step gives no other. */
  static String range(int from, int to, int step) {
    return from + step > to ? "" + from : from + "-" + to + (step == 1 ? "" : "/" + step);
  }
}
