package dev.incumbent.jobs.internal;

import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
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

  /** Whether the run is over, and did not succeed. */
  public static boolean isUnsuccessful(RunRecord run) {
    return UNSUCCESSFUL.contains(run.state());
  }

  /** Why no run should be advised now: the job has one that is "active" or "requested". */
  public static Optional<String> pendingRun(JobInfo job) {
    return job.lastRun()
        .filter(it -> it.state() == RunState.RUNNING || it.state() == RunState.RETRYING)
        .map(_ -> "active")
        .or(() -> Optional.of("requested").filter(_ -> job.runRequested()));
  }

  /**
   * The first of these runs that another run of the instant would duplicate, because it is active
   * or has succeeded. Compares whole seconds, as {@code jobs history} prints them.
   */
  public static Optional<RunRecord> findDuplicate(List<RunRecord> runs, Instant instant) {
    return runs.stream()
        .filter(it -> it.scheduledFor().getEpochSecond() == instant.getEpochSecond())
        .filter(it -> !isUnsuccessful(it))
        .findFirst();
  }

  /** The instant to advise, if the newest run did not succeed; the first of a missed series. */
  public static Optional<Instant> failedInstant(JobInfo job) {
    return job.lastRun()
        .filter(it -> isUnsuccessful(it) && !it.isCancelled())
        .map(RunRecord::scheduledFor);
  }
}
