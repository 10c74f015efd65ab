package dev.incumbent.quarkus.internal;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Rejects numbered weekdays in a job's six-field expression. Quarkus' {@code @Scheduled} counts
 * from Sunday, and jobs from Monday, so a copied expression would run a day late.
 */
final class WeekdayNumbers {
  private static final Pattern NUMBER = Pattern.compile("(?<![#/\\d])[0-7](?!\\d)");
  private static final Pattern STEP = Pattern.compile("(?<![-#\\d])([0-7])(?:-([0-7]))?/([1-7])");
  private static final List<String> DAYS =
      List.of("SAT", "SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT", "SUN");

  private WeekdayNumbers() {}

  static void requireNames(String cron) {
    String[] fields = cron.split("\\s+", -1);
    // A step counts from the first day too. Quartz has no H, which takes only numbers.
    String days = fields.length == 6 ? fields[5].replaceAll("\\*/(?=[2-7])", "1/") : "";
    if (NUMBER.matcher(days).find() && !days.matches("(?i).*\\bH\\b.*")) {
      String quartz = days.matches(".*(?<![#/\\d])0.*") ? "invalid" : names(days, 0);
      throw new IllegalArgumentException(
          "The weekdays '%s' of '%s' are %s in a job, but %s in Quarkus' @Scheduled. Write the names that you mean."
              .formatted(fields[5], cron, names(days, 1), quartz));
    }
  }

  private static String names(String days, int shift) {
    return NUMBER
        .matcher(STEP.matcher(days).replaceAll(WeekdayNumbers::list))
        .replaceAll(it -> DAYS.get(Integer.parseInt(it.group()) + shift));
  }

  /** A job accepts no step in a range that starts with SUN. */
  private static String list(MatchResult step) {
    int first = Integer.parseInt(step.group(1));
    int last = step.group(2) == null ? 7 : Integer.parseInt(step.group(2));
    return first > last
        ? step.group()
        : IntStream.iterate(first, it -> it <= last, it -> it + Integer.parseInt(step.group(3)))
            .mapToObj(String::valueOf)
            .collect(Collectors.joining(","));
  }
}
