package dev.incumbent.cli.command;

import dev.incumbent.cli.run.RunConfig;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.monitor.health.CronTimes;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.periodic.JobSchedule;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code run} that decide whether a run is due. */
public final class ScheduleOptions {
  private static final Duration DAY = Duration.ofDays(1);

  /** What to do when the last run was cut short and its outcome is unknown. */
  enum OnUnknown {
    RUN,
    SKIP
  }

  @Option(
      names = "--once",
      description =
          "Skip the command and exit with 0 if another candidate completed it (exit "
              + "code 0) while this one was waiting.")
  private boolean once;

  @Option(
      names = "--every",
      paramLabel = "D",
      description = "Run at most once per period D across all hosts.")
  private @Nullable Duration every;

  @Option(
      names = "--on-unknown",
      paramLabel = "run|skip",
      description =
          "Whether to repeat a scheduled run whose outcome is unknown, as when its host died. "
              + "Default: run. Even with skip, a 'run' that survives a lost lease or its tenure "
              + "repeats its own command, and the successor runs after a hand-over or a failed "
              + "health check.")
  private OnUnknown onUnknown = OnUnknown.RUN;

  @Option(
      names = "--at",
      paramLabel = "HH:MM[:SS]",
      description = "Run once a day, or once per --every, in periods that start at this time.")
  private @Nullable String at;

  @Option(
      names = "--cron",
      paramLabel = "EXPRESSION",
      description =
          "Keep running, and start the command on one host at each instant of this cron "
              + "expression.")
  private @Nullable String cron;

  @Option(
      names = "--adjust-for-dst",
      description =
          "The default for --cron: run a fixed time of day exactly once when daylight saving time "
              + "skips or repeats it, as --at does.")
  private boolean adjustForDst;

  @Option(
      names = "--secondary",
      description =
          "With --cron, start the command only if no other host has after a delay of up to 2s.")
  private boolean secondary;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description =
          "The time zone of --at or --cron, such as Europe/Berlin or UTC. "
              + "Default: the one that the election has stored, or else this host's.")
  private @Nullable String zone;

  @Option(
      names = "--force",
      description =
          "Run even if this period's run has completed. It still waits for another "
              + "leader to finish.")
  private boolean force;

  @Option(
      names = "--max-attempts",
      paramLabel = "N",
      description =
          "Skip the command and exit with 1 once N runs have failed in this period "
              + "across all hosts. Default: no limit.")
  private @Nullable Integer maxAttempts;

  @Option(
      names = "--overdue-after",
      paramLabel = "D",
      description =
          "Report the job as overdue if no run has succeeded D after it became due. Default: a tenth of the period (at least 10s) plus twice the duration of the last success, and at most one period.")
  private @Nullable Duration overdueAfter;

  RunConfig.Repetition repetition(Optional<JobSchedule> schedule) {
    return new RunConfig.Repetition(
        once,
        schedule,
        onUnknown == OnUnknown.SKIP,
        maxAttempts == null ? OptionalInt.empty() : OptionalInt.of(maxAttempts),
        force);
  }

  /**
   * @param election picks the values of {@code H}
   * @param started when this process started
   */
  Optional<JobSchedule> schedule(String election, Instant started) {
    if (cron != null) {
      return Optional.of(cronSchedule(cron, election, started));
    }
    if (adjustForDst) {
      throw new IllegalArgumentException(
          "--adjust-for-dst requires --cron. Remove it: --at always adjusts for daylight saving time");
    }
    if (secondary) {
      throw new IllegalArgumentException(
          "--secondary requires --cron. Remove it, and have the system's cron start this host later");
    }
    if (zone != null && at == null) {
      throw new IllegalArgumentException(
          "--zone requires --at or --cron: expected a time of day, such as --at 02:30");
    }
    if (every == null && at == null) {
      if (overdueAfter != null) {
        throw new IllegalArgumentException(
            "--overdue-after requires --every or --cron: expected a period, such as --every 1d");
      }
      return Optional.empty();
    }
    if (at != null && every != null && every.compareTo(DAY) > 0) {
      throw new IllegalArgumentException(
          "--at cannot be used with a period of more than a day. Use --cron, or let cron "
              + "choose the day and use --every 1d --overdue-after "
              + JobSchedule.text(every));
    }
    return Optional.of(
        new JobSchedule(
            every == null ? DAY : every,
            Optional.ofNullable(at).map(it -> new JobSchedule.Anchor(time(it), zone())),
            Optional.ofNullable(overdueAfter)));
  }

  boolean hasZone() {
    return zone != null;
  }

  boolean isSecondary() {
    return secondary;
  }

  /** Rejects an option that was given together with {@code --cron}. */
  void rejectWithCron(boolean given, String option, String reason) {
    if (given && cron != null) {
      throw new IllegalArgumentException(
          "--cron cannot be used with %s, because %s. Remove one of them"
              .formatted(option, reason));
    }
  }

  private JobSchedule cronSchedule(String expression, String election, Instant started) {
    rejectWithCron(every != null, "--every", "both set the schedule");
    rejectWithCron(at != null, "--at", "both set the schedule");
    rejectWithCron(once, "--once", "it keeps running");
    rejectWithCron(force, "--force", "every host would run every instant");
    CronSchedule parsed = CronSchedule.parse(expression, zone(), election);
    CronTimes times = new CronTimes(adjustForDst ? parsed.adjustForDst() : parsed, started);
    int room =
        JobRecord.MAX_CRON_LENGTH
            - times.zone().getId().length()
            - (times.isAdjustedForDst() ? JobRecord.DST_FIELD.length() : 0);
    // The few characters that a split range adds come out of the room for host names.
    if (times.expression().length() > room
        && (expression.matches("(?is).*\\bH\\b.*")
            || CronSchedule.parseStored(expression, times.zone()).expression().length() > room)) {
      throw new IllegalArgumentException(
          ("--cron '%s' is too long to be stored: allowed %s characters in this zone; use ranges"
                  + " and steps, such as 1-5 or */10")
              .formatted(times.expression(), room));
    }
    // So does the default's flag.
    return JobSchedule.of(
        new CronTimes(times.schedule().adjustForDstIfAffected(), started),
        Optional.ofNullable(overdueAfter));
  }

  private static LocalTime time(String text) {
    try {
      return LocalTime.parse(
          text,
          DateTimeFormatter.ofPattern("H:mm[:ss]", Locale.ROOT)
              .withResolverStyle(ResolverStyle.STRICT));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "--at '" + text + "' is not a time of day: expected 00:00 to 23:59:59, such as 02:30", e);
    }
  }

  private ZoneId zone() {
    try {
      return zone == null ? ZoneId.systemDefault() : ZoneId.of(zone);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "--zone '"
              + zone
              + "' is not a known time zone: expected a name such as Europe/Berlin or UTC",
          e);
    }
  }
}
