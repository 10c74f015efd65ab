package dev.incumbent.jobs.internal.queue;

import dev.incumbent.jobs.JobListener;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.ShutdownSafeLog;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Claimed;
import dev.incumbent.jobs.internal.queue.QueuePlan.Outcome;
import dev.incumbent.jobs.internal.queue.QueueRow.Run;
import dev.incumbent.jobs.internal.runner.AttemptState;
import dev.incumbent.jobs.internal.runner.JobReporter;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports the attempts of queued jobs to the log and the listener. It never shows a payload.
 *
 * <p>Threads: thread-safe.
 */
record QueueReporter(String runner, JobListener listener, ShutdownSafeLog log) {
  /** A shorter payload, such as a number, can occur in an error by chance. */
  private static final int MIN_HIDDEN_LENGTH = 8;

  /** The row as the handler sees it. */
  AttemptState.Subject subjectOf(QueueRow row) {
    Run run = row.run();
    RunRecord record = record(row, RunState.RUNNING, run, run.attempts() + 1, Duration.ZERO, 0);
    String idempotencyKey =
        row.id().job() + "@" + record.scheduledFor() + "#" + Long.toHexString(run.id());
    return new AttemptState.Subject(record, idempotencyKey, row.id().key(), run.payload());
  }

  private RunRecord record(
      QueueRow row, RunState state, Run run, int attempts, Duration took, long delayMillis) {
    Instant start = Instant.ofEpochMilli(row.changedAt());
    Optional<Instant> end =
        Optional.of(start.plusMillis(took.toMillis())).filter(_ -> state != RunState.RUNNING);
    return new RunRecord(
        row.id().job(),
        0,
        Instant.ofEpochMilli(row.run().scheduledFor()),
        Optional.empty(),
        state,
        attempts,
        run.failures(),
        start,
        end,
        end.map(it -> it.plusMillis(delayMillis)).filter(_ -> state == RunState.RETRYING),
        runner,
        Objects.requireNonNull(row.claim()).token(),
        state == RunState.MISSED
            ? "Missed the instants before " + Instant.ofEpochMilli(run.scheduledFor()) + "."
            : run.detail());
  }

  /**
   * Reports a result that the table has.
   *
   * @param shown the error as the log may have it
   */
  void report(
      QueueHandler handler,
      QueueRow row,
      Outcome outcome,
      Duration took,
      @Nullable Throwable error,
      @Nullable Throwable shown) {
    Run run = outcome.run();
    boolean isCounted = run.attempts() > row.run().attempts() || outcome.state() == RunState.MISSED;
    RunRecord record =
        record(
            row,
            outcome.state(),
            run,
            run.attempts() + (isCounted ? 0 : 1),
            took,
            outcome.delayMillis());
    if (outcome.state() == RunState.MISSED) {
      log.log(Level.WARNING, "Queued job " + row.id() + ": " + record.detail(), null);
    } else if (outcome.state() != RunState.SUCCEEDED || error != null) {
      String command =
          " (to repeat this run: incumbent jobs run %s --key=%s)"
              .formatted(row.id().job(), quoted(row.id().key()));
      JobReporter.log(
          log, "Queued job " + row.id(), record, handler.plan.options().repeats(), command, shown);
    }
    listener.recorded(record, error);
  }

  /** For a POSIX shell. */
  private static String quoted(String key) {
    return "'" + key.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?").replace("'", "'\\''") + "'";
  }

  /** Only the rows' single attempts can show which of them is at fault. */
  void split(QueueHandler handler, int rows, String why, @Nullable Throwable shown) {
    String message = "A batch of queued job '%s' has rolled back, so its %s rows run singly: %s";
    log.log(Level.WARNING, message.formatted(handler.name(), rows, why), shown);
  }

  void gone(QueueRow row) {
    String message =
        "Queued job %s was cancelled or has lost its claim, and its attempt has ended.";
    log.log(Level.INFO, message.formatted(row.id()), null);
  }

  void leftBehind(QueueRow row) {
    log.log(Level.WARNING, JobReporter.LEFT_BEHIND.formatted("queued job " + row.id()), null);
  }

  void notRecorded(List<Claimed> claimed, Exception cause, @Nullable Throwable error) {
    List<QueueRow> rows = claimed.stream().map(Claimed::row).toList();
    log.log(
        Level.WARNING,
        "The result of queued job %s could not be recorded, so its next claimant decides: %s"
            .formatted(rows.getFirst().id(), describe(cause, rows)),
        shown(error, rows));
  }

  /** A parser's error often quotes its input. */
  static String describe(@Nullable Throwable error, Collection<QueueRow> rows) {
    return JobReporter.describe(error, it -> withoutPayloads(it, rows));
  }

  private static String withoutPayloads(String text, Collection<QueueRow> rows) {
    for (QueueRow row : rows) {
      String payload = row.run().payload();
      text = payload.length() < MIN_HIDDEN_LENGTH ? text : text.replace(payload, "[payload]");
    }
    return text;
  }

  /** Leaves out a stack trace that would show a payload. */
  static @Nullable Throwable shown(@Nullable Throwable error, Collection<QueueRow> rows) {
    boolean showsPayload =
        Stream.iterate(error, Objects::nonNull, Throwable::getCause)
            .limit(20)
            .map(it -> it + Arrays.toString(it.getSuppressed()))
            .anyMatch(it -> !withoutPayloads(it, rows).equals(it));
    return showsPayload ? null : error;
  }
}
