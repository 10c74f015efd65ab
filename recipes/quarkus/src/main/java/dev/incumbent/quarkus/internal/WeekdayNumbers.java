package dev.incumbent.quarkus.internal;

import java.util.List;
import java.util.regex.Pattern;

/**
 * Rejects numbered weekdays in a job's six-field expression. Quarkus' {@code @Scheduled} counts
 * from Sunday, and jobs from Monday, so a copied expression would run a day late.
 */
final class WeekdayNumbers {
  private static final Pattern NUMBER = Pattern.compile("(?<![#/\\d])[0-7](?!\\d)");
  private static final List<String> DAYS =
      List.of("SAT", "SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT", "SUN");

  private WeekdayNumbers() {}

  static void requireNames(String cron) {
    String[] fields = cron.split("\\s+", -1);
    // A step counts from the first day too. Quartz has no H, which takes only numbers.
    String days = fields.length == 6 ? fields[5].replace("*/", "1-7/") : "";
    if (NUMBER.matcher(days).find() && !days.matches("(?i).*\\bH\\b.*")) {
      String quartz = days.matches(".*(?<![#/\\d])0.*") ? "invalid" : names(days, 0);
      throw new IllegalArgumentException(
          "The weekdays '%s' of '%s' are %s in a job, but %s in Quarkus' @Scheduled. Write the names that you mean."
              .formatted(fields[5], cron, names(days, 1), quartz));
    }
  }

  private static String names(String days, int shift) {
    return NUMBER.matcher(days).replaceAll(it -> DAYS.get(Integer.parseInt(it.group()) + shift));
  }
}
