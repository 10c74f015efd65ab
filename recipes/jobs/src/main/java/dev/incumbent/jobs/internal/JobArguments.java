package dev.incumbent.jobs.internal;

import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import java.util.Set;

/** The instant for which an operator requests a run, on the command line or in the actuator. */
public final class JobArguments {
  /** How far the database's clock may be ahead of this one. */
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

  private static final Set<RunState> UNSUCCESSFUL =
      Set.of(RunState.FAILED, RunState.UNKNOWN, RunState.MISSED);

  private JobArguments() {}

  /** Rejects the future, because that instant would run now and again when it is due. */
  public static Instant parseInstant(String text) {
    Instant instant;
    try {
      instant = OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException(
          "The instant is not valid. Give a date, a time and an offset, such as 2026-01-31T03:00:00Z.",
          e);
    }
    if (instant.isBefore(Instant.EPOCH) || instant.isAfter(Instant.now().plus(CLOCK_TOLERANCE))) {
      throw new IllegalArgumentException(
          "The instant "
              + instant
              + " is in the future or before 1970. Use one from the job's history.");
    }
    return instant;
  }

  /** The instant to advise, if the newest run did not succeed; the first of a missed series. */
  public static Optional<Instant> failedInstant(JobInfo job) {
    return job.lastRun()
        .filter(it -> UNSUCCESSFUL.contains(it.state()) && !it.isCancelled())
        .map(RunRecord::scheduledFor);
  }
}
