package dev.incumbent.jobs.internal.schedule;

import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.UnknownOutcome;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What follows an attempt that has not succeeded. It is repeated only if its writes have rolled
 * back, or if the job says that repeating is safe (J-1, J-3). This is a pure function, which knows
 * nothing of schedules or tables.
 *
 * @param maxAttempts present if the job has set it
 * @param backoff present if the job has set it
 */
public record RepeatRule(
    boolean transactional,
    OptionalInt maxAttempts,
    Optional<Duration> backoff,
    UnknownOutcome onUnknownOutcome) {
  /** Bounds a run that kills its process. */
  public static final int MAX_INTERRUPTIONS = 10;

  /** After this many interruptions of one run, further ones are followed by the backoff. */
  private static final int IMMEDIATE_TAKEOVERS = 3;

  private static final Duration MAX_BACKOFF = Duration.ofHours(1);

  /** How an attempt ended. Only its own runner can know any but {@link #CUT_SHORT}. */
  public enum End {
    NOT_STARTED,
    /** The code read its stop signal and ended, so it expects to be run again. */
    STOPPED_AT_SIGNAL,
    /** By a crash, a lost lease or a shutdown, at a point that the code did not choose. */
    CUT_SHORT,
    FAILED,
    /** It may still have its effect. */
    TIMED_OUT
  }

  /** What the runner knows to be beyond the rollback of the job's transaction. */
  public enum Commits {
    /** Also after a crash or a lost lease, when the main work must not be dropped. */
    NONE,
    /** Changed rows were committed apart from the completion. */
    SEPARATE,
    /** A task of the attempt is still running, and can commit. */
    PENDING,
    /** A transaction ended before its commit, unfenced. */
    EARLY_END
  }

  /**
   * The run's next state.
   *
   * @param delay the least time until the next attempt, if there is one
   * @param reason why there is none, as a prefix of the attempt's error; often empty
   */
  public record Verdict(RunState state, int failures, Duration delay, String reason) {}

  /**
   * Decides on a run's newest attempt.
   *
   * @param attempts how many have started, including this one
   * @param failures how many of the earlier ones failed
   * @param retriesFailures false if the run's first failure is final
   */
  public Verdict decide(
      End end, Commits commits, int attempts, int failures, boolean retriesFailures) {
    boolean skips = onUnknownOutcome == UnknownOutcome.SKIP;
    Verdict skipped = unknown(failures, "the job sets onUnknownOutcome to SKIP.");
    Verdict verdict =
        switch (end) {
          case NOT_STARTED -> again(attempts, failures);
          case STOPPED_AT_SIGNAL -> skips ? skipped : again(attempts, failures);
          case CUT_SHORT -> skips ? skipped : cutShort(attempts, failures);
          case TIMED_OUT -> skips ? skipped : failed(failures + 1, retriesFailures);
          case FAILED -> failed(failures + 1, retriesFailures);
        };
    return switch (commits) {
      case NONE -> verdict;
      case SEPARATE ->
          unlessSafe(
              verdict,
              "it committed changes apart from its completion, as on a second connection. Write in the job's transaction");
      case PENDING ->
          unlessSafe(verdict, "a task that it started can still commit. Wait for that task");
      case EARLY_END ->
          verdict.state() == RunState.UNKNOWN
              ? verdict
              : givenUp(
                  failures + 1,
                  "a transaction ended before its commit and may have committed, as in a procedure. Check its effects.");
    };
  }

  /** Whether a crash is followed by another attempt. */
  public boolean repeatsCutShort() {
    return switch (onUnknownOutcome) {
      case RUN_AGAIN -> true;
      case SKIP -> false;
      case RUN_AGAIN_IF_SAFE -> transactional || asksForRetries() || backoff.isPresent();
    };
  }

  private Verdict cutShort(int attempts, int failures) {
    return repeatsCutShort()
        ? again(attempts, failures)
        : unknown(
            failures,
            "it may have had effects. If a repeat is safe, set onUnknownOutcome to RUN_AGAIN.");
  }

  private Verdict unlessSafe(Verdict verdict, String why) {
    return verdict.state() == RunState.RETRYING && !asksForRetries()
        ? givenUp(verdict.failures(), why + ", or set maxAttempts above 1 if a repeat is safe.")
        : verdict;
  }

  /** An attempt that is repeated without having failed. */
  private Verdict again(int attempts, int failures) {
    int interruptions = attempts - failures;
    if (interruptions >= MAX_INTERRUPTIONS) {
      String reason = "The run was interrupted " + interruptions + " times. ";
      return new Verdict(RunState.FAILED, failures, Duration.ZERO, reason);
    }
    int delayed = interruptions - IMMEDIATE_TAKEOVERS;
    Duration delay = delayed > 0 ? delayAfter(delayed) : Duration.ZERO;
    return new Verdict(RunState.RETRYING, failures, delay, "");
  }

  private Verdict failed(int failures, boolean retriesFailures) {
    return retriesFailures && failures < maxFailures()
        ? new Verdict(RunState.RETRYING, failures, delayAfter(failures), "")
        : new Verdict(RunState.FAILED, failures, Duration.ZERO, "");
  }

  private static Verdict unknown(int failures, String why) {
    return new Verdict(RunState.UNKNOWN, failures, Duration.ZERO, notRepeated(why));
  }

  private static Verdict givenUp(int failures, String why) {
    return new Verdict(RunState.FAILED, failures, Duration.ZERO, notRepeated(why));
  }

  private static String notRepeated(String why) {
    return "The run is not repeated, because " + why + " ";
  }

  /** Whether the job itself has set {@code maxAttempts} above 1. */
  public boolean asksForRetries() {
    return maxAttempts.orElse(1) > 1;
  }

  /** After how many failures a run is given up. */
  public int maxFailures() {
    boolean retries = transactional || backoff.isPresent();
    return maxAttempts.orElse(retries && onUnknownOutcome != UnknownOutcome.SKIP ? 5 : 1);
  }

  /** The backoff after that many failures, without jitter. */
  public Duration delayAfter(int failures) {
    Duration first = backoff.orElse(Duration.ofSeconds(10));
    Duration limit = first.compareTo(MAX_BACKOFF) > 0 ? first : MAX_BACKOFF;
    Duration doubled = first.multipliedBy(1L << Math.min(failures - 1, 30));
    return doubled.compareTo(limit) > 0 ? limit : doubled;
  }
}
