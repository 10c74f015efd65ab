package dev.incumbent.jobs.internal.cron;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes expressions that were written for other tools. It changes no expression's meaning. */
public final class CronDialects {
  private static final Pattern ZONE = Pattern.compile("(?i)((?:CRON_)?TZ=)(\\S+) .+");
  private static final Pattern AWS_CALL = Pattern.compile("(?i)cron\\( ?(.*?) ?\\)");
  private static final Pattern YEAR = Pattern.compile("(\\*|\\d{4})[-,/\\d]*");
  private static final Pattern WEEKDAY_NUMBER = Pattern.compile("(?<![#/\\d])[1-7](?!\\d)");
  private static final List<String> WEEKDAYS_FROM_SUNDAY =
      List.of("SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT");

  private CronDialects() {}

  /** The cause and the remedy for a rejected expression, if it has another tool's form. */
  public static Optional<String> explain(String expression) {
    String lower = expression.toLowerCase(Locale.ROOT);
    if (lower.startsWith("@reboot")) {
      return Optional.of(
          "a job has no instant for a host's start. Call runNow at startup, or run the work as a service, with lead or with 'incumbent run' without --cron.");
    }
    if (lower.startsWith("@every") || lower.startsWith("rate(")) {
      return Optional.of(
          "intervals are not supported. Write a step, as in '*/5 * * * *' for every 5 minutes. For a period that no step gives, use 'incumbent run --every', or @LeaderOnly with fixedRate.");
    }
    Matcher zone = ZONE.matcher(expression);
    if (zone.matches()) {
      return Optional.of(
          "the time zone is not part of the expression. Remove %s%s, and set the job's zone, or --zone, to %2$s."
              .formatted(zone.group(1), zone.group(2)));
    }
    Matcher call = AWS_CALL.matcher(expression);
    return explainFields(List.of((call.matches() ? call.group(1) : expression).split(" ", -1)));
  }

  private static Optional<String> explainFields(List<String> fields) {
    String last = fields.getLast();
    boolean endsInYear = YEAR.matcher(last).matches();
    if (fields.size() == 6 && endsInYear && (isUnset(fields, 2) || isUnset(fields, 4))) {
      String weekdays =
          WEEKDAY_NUMBER
              .matcher(fields.get(4))
              .replaceAll(it -> WEEKDAYS_FROM_SUNDAY.get(Integer.parseInt(it.group()) - 1));
      return Optional.of(
          "it has AWS's form, which ends in a year and counts weekdays from Sunday. Write '%s %s', which runs every year, and set the zone, which is UTC by default in AWS."
              .formatted(String.join(" ", fields.subList(0, 4)), weekdays));
    }
    if (endsInYear && (fields.size() == 7 || (fields.size() == 6 && !last.startsWith("*")))) {
      return Optional.of(
          "a year is not supported. Remove the last field, and check the year in the job if it matters. Write weekdays as names, because 1 is Sunday in Quartz and Monday here.");
    }
    return fields.size() == 6 && last.matches("[-*,/\\d]*([89]|[1-5]\\d)[-,/\\d]*")
        ? Optional.of("the last field is the weekday. " + secondFirst(fields))
        : Optional.empty();
  }

  private static boolean isUnset(List<String> fields, int index) {
    return fields.get(index).equals("?");
  }

  /** Describes where another tool would give an accepted expression other instants. */
  public static List<String> findProblems(String expression) {
    List<String> fields = List.of(expression.split(" ", -1));
    List<String> problems = new ArrayList<>();
    if (fields.size() == 6 && hasSecondLast(fields.getFirst(), fields.get(5))) {
      problems.add(
          "The schedule '%s' has the second first and the weekday last, unlike in croniter and Procrastinate. %s If it is the weekday, write names, such as MON-FRI."
              .formatted(expression, secondFirst(fields)));
    }
    if (fields.size() >= 5) {
      String days = fields.get(fields.size() - 3);
      String weekdays = fields.getLast();
      if (!days.matches("[*?]") && !weekdays.matches("[*?]")) {
        String meaning =
            fields.size() == 5 && !days.startsWith("*") && !weekdays.startsWith("*")
                ? "either of them, as in a crontab. To require both, as Celery and Jenkins do, put a field for the second first"
                : "both of them. Some tools run it on days that match either; for that, write five fields, with neither day field starting with *";
        problems.add(
            "The schedule '%s' restricts the day and the weekday, and runs on days that match %s. For a month's first Monday, write the day * and the weekday MON#1."
                .formatted(expression, meaning));
      }
    }
    return problems;
  }

  /** Few jobs run every second of certain weekdays, or every few seconds of every nth weekday. */
  private static boolean hasSecondLast(String first, String last) {
    return first.equals("*")
        ? last.matches("[-*,/\\d]*\\d")
        : first.startsWith("*/") && last.matches("0|[*0]/\\d+");
  }

  private static String secondFirst(List<String> fields) {
    return "If the last field is the second, write '%s %s'."
        .formatted(fields.get(5), String.join(" ", fields.subList(0, 5)));
  }
}
