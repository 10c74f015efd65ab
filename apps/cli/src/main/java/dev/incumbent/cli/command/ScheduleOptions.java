package dev.incumbent.cli.command;

import dev.incumbent.cli.DurationConverter;
import dev.incumbent.cli.run.RunConfig;
import dev.incumbent.client.job.JobSchedule;
import java.time.DateTimeException;
import java.time.Duration;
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

  /** What to do when a run was cut short, so that nobody knows whether it did its work. */
  enum OnUnknown {
    RUN,
    SKIP
  }

  @Option(
      names = "--once",
      description =
          "Run nothing, and exit with 0, if another completed the command (exit code 0) while this one waited.")
  private boolean once;

  @Option(
      names = "--every",
      paramLabel = "D",
      converter = DurationConverter.class,
      description = {
        "Run at most once in D, however many hosts start it: nothing, and exit with 0, if a run that",
        "completed (exit code 0) began less than nine tenths of D ago, or in this period with --at."
      })
  private @Nullable Duration every;

  @Option(
      names = "--on-unknown",
      paramLabel = "run|skip",
      description = {
        "With --every, if the last run was cut short (a host that died, say), so that nobody knows whether",
        "it did its work: run again (default), or skip the period."
      })
  private OnUnknown onUnknown = OnUnknown.RUN;

  @Option(
      names = "--at",
      paramLabel = "HH:MM[:SS]",
      description =
          "Start the periods at this time of day, so that a late or manual run does not move them. Implies --every 1d unless that is given.")
  private @Nullable String at;

  @Option(
      names = "--zone",
      paramLabel = "ZONE",
      description = "The time zone of --at, such as Europe/Berlin or UTC. Default: this host's.")
  private @Nullable String zone;

  @Option(
      names = "--force",
      description =
          "Run even if this period's run has completed. It still waits for another holder.")
  private boolean force;

  @Option(
      names = "--max-attempts",
      paramLabel = "N",
      description =
          "Run nothing, and exit with 1, once N runs have failed in this period on all hosts together. Default: no limit.")
  private @Nullable Integer maxAttempts;

  @Option(
      names = "--overdue-after",
      paramLabel = "D",
      converter = DurationConverter.class,
      description =
          "Report the job as overdue if no run has succeeded D after it became due. Default: a tenth of the period plus twice the last run's duration.")
  private @Nullable Duration overdueAfter;

  RunConfig.Repetition repetition() {
    return new RunConfig.Repetition(
        once,
        schedule(),
        onUnknown == OnUnknown.SKIP,
        maxAttempts == null ? OptionalInt.empty() : OptionalInt.of(maxAttempts),
        force);
  }

  private Optional<JobSchedule> schedule() {
    if (zone != null && at == null) {
      throw new IllegalArgumentException(
          "--zone is refused without --at: allowed with a time of day");
    }
    if (every == null && at == null) {
      if (overdueAfter != null) {
        throw new IllegalArgumentException(
            "--overdue-after is refused without --every: allowed with a period");
      }
      return Optional.empty();
    }
    if (at != null && every != null && every.compareTo(DAY) > 0) {
      throw new IllegalArgumentException(
          "--at is refused with a period of more than a day. Let cron choose the day, and use"
              + " --every 1d --overdue-after "
              + JobSchedule.text(every));
    }
    return Optional.of(
        new JobSchedule(
            every == null ? DAY : every,
            Optional.ofNullable(at).map(it -> new JobSchedule.Anchor(time(it), zone())),
            Optional.ofNullable(overdueAfter)));
  }

  private static LocalTime time(String text) {
    try {
      return LocalTime.parse(
          text,
          DateTimeFormatter.ofPattern("H:mm[:ss]", Locale.ROOT)
              .withResolverStyle(ResolverStyle.STRICT));
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "--at '" + text + "' is not a time of day: allowed 00:00 to 23:59:59, such as 02:30", e);
    }
  }

  private ZoneId zone() {
    try {
      return zone == null ? ZoneId.systemDefault() : ZoneId.of(zone);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException(
          "--zone '"
              + zone
              + "' is not a known time zone: allowed names such as Europe/Berlin or UTC",
          e);
    }
  }
}
