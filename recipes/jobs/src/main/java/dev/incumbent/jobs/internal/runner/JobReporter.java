package dev.incumbent.jobs.internal.runner;

import dev.incumbent.jobs.JobListener;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.ShutdownSafeLog;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.RepeatRule;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import dev.incumbent.spi.Secrets;
import dev.incumbent.spi.internal.Causes;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Reports a job's attempts and results to the log and the listener.
 *
 * <p>Threads: {@link #noteFullSlots} on the polling thread, the rest on the leader's.
 */
public final class JobReporter {
  public static final String LEFT_BEHIND =
      "The thread of %s ignores its interrupt and is left behind. The fence rejects its writes.";

  private final JobPlan plan;
  private final JobSettings settings;
  private final JobListener listener;
  private final ShutdownSafeLog log = new ShutdownSafeLog();

  /** Never a running run. Volatile, because each leadership can have another thread. */
  private volatile Optional<RunRecord> reported = Optional.empty();

  /** The last instant that was due while all slots were full. It only adds a hint to a warning. */
  private volatile Instant instantWithoutSlot = Instant.MIN;

  JobReporter(JobPlan plan, JobSettings settings, JobListener listener) {
    this.plan = plan;
    this.settings = settings;
    this.listener = listener;
  }

  /** The last run that was reported, which can be of an earlier leadership. */
  Optional<RunRecord> findLatest() {
    return reported;
  }

  /** Remembers the instant that could start now if the replica had a free slot. */
  public void noteFullSlots(Reading reading) {
    Instant now = reading.now();
    reading
        .row(plan.job().name())
        .filter(it -> !it.isRunning() && !plan.dueAt(it, now).orElse(now).isAfter(now))
        .flatMap(it -> plan.nextInstant(it, now))
        .filter(it -> !it.isAfter(now) && plan.toleratesDelay(it, Duration.between(it, now)))
        .ifPresent(it -> instantWithoutSlot = it);
  }

  void starting(AttemptState run) {
    log.log(Level.DEBUG, "Starting " + run + " with token " + run.leadership().token(), null);
  }

  void leftBehind(AttemptState run) {
    log.log(Level.WARNING, LEFT_BEHIND.formatted(run), null);
  }

  /**
   * @param cause why the write failed
   * @param suffix appended to the message
   * @param error what the job threw
   */
  void notRecorded(AttemptState run, Exception cause, String suffix, @Nullable Throwable error) {
    log.log(
        Level.WARNING,
        "The result of %s could not be recorded, so the next leader decides: %s%s"
            .formatted(run, describe(cause), suffix),
        error);
  }

  /** Reports a result that the table has. */
  void report(RunRecord run, @Nullable Throwable error) {
    if (run.state() == RunState.MISSED) {
      log.log(Level.WARNING, describeMissed(run), null);
    } else {
      log(log, "Job '" + run.job() + "'", run, plan.repeats(), command(run), error);
    }
    reported = Optional.of(run);
    listener.recorded(run, error);
  }

  /**
   * Logs how an attempt has ended.
   *
   * @param job starts the sentence
   * @param command how an operator repeats the run
   */
  public static void log(
      ShutdownSafeLog log,
      String job,
      RunRecord run,
      RepeatRule rule,
      String command,
      @Nullable Throwable error) {
    String which = job + " for " + run.scheduledFor();
    switch (run.state()) {
      case SUCCEEDED ->
          log.log(
              error == null ? Level.DEBUG : Level.WARNING,
              which
                  + (error == null ? " succeeded." : " committed, although it reported an error."),
              error);
      case RETRYING ->
          log.log(
              Level.WARNING,
              "%s runs again at %s or later, after attempt %s: %s"
                  .formatted(which, run.retryAt().orElseThrow(), run.attempts(), run.detail()),
              error);
      case FAILED -> {
        if (run.isCancelled()) {
          log.log(Level.WARNING, which + " was cancelled, and its attempt has ended.", null);
        } else {
          boolean isDefault =
              rule.maxAttempts().isEmpty() && rule.maxFailures() == 1 && !run.isManual();
          String remedy = isDefault ? " (if the job is safe to repeat, set its maxAttempts)" : "";
          log.log(
              Level.ERROR,
              which + " failed and is not retried: " + run.detail() + remedy + command,
              error);
        }
      }
      case UNKNOWN ->
          log.log(Level.ERROR, which + " has an unknown outcome: " + run.detail() + command, error);
      case MISSED, RUNNING -> throw new IllegalArgumentException("No attempt has ended.");
    }
  }

  private static String command(RunRecord run) {
    return " (to repeat this run: incumbent jobs run %s --for %s)"
        .formatted(run.job(), run.scheduledFor());
  }

  private String describeMissed(RunRecord run) {
    String missed = "Job '" + plan.job().name() + "': " + run.detail();
    return run.scheduledFor().equals(instantWithoutSlot)
        ? "%s This replica's slots were full (max-concurrent-runs is %s). Raise that limit, or the job's skipAfter or catchUp."
            .formatted(missed, settings.maxConcurrentRuns())
        : missed;
  }

  /** The error and its root cause, without passwords. */
  public static String describe(@Nullable Throwable error) {
    return describe(error, it -> it);
  }

  /** Like {@link #describe(Throwable)}. The filter sees each text before it is masked or cut. */
  public static String describe(@Nullable Throwable error, UnaryOperator<String> filter) {
    Throwable root = error == null ? null : Causes.root(error);
    String text = Secrets.mask(filter.apply(textOf(error)));
    String cause = Secrets.mask(filter.apply(textOf(root)));
    // A long statement in the message must leave room for the cause in the run's row.
    String start = text.replaceFirst("(?s)^(.{600}).+", "$1…");
    return text.equals(cause) || start.contains(cause) ? text : start + "; caused by " + cause;
  }

  /** A message that is computed can fail, and the failure must still be recorded. */
  private static String textOf(@Nullable Throwable error) {
    try {
      return "" + RemoteWorker.withoutWrapper(error);
    } catch (RuntimeException _) {
      return Objects.requireNonNull(error).getClass().getName();
    }
  }
}
