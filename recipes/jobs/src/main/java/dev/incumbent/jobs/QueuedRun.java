package dev.incumbent.jobs;

import dev.incumbent.jobs.internal.queue.QueueRow;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import java.time.Instant;
import java.util.Optional;

/**
 * A row of the queue. Times are by the database's clock.
 *
 * @param schedule present if the key repeats
 * @param scheduledFor the time for which it was enqueued, or its instant of the schedule
 * @param dueAt when its next attempt is due. A running row has one if it was enqueued again, and
 *     the other values then describe that next run
 * @param attempts how many attempts have ended
 * @param changedAt when it was last enqueued, started or ended
 * @param detail the latest error; may be empty
 */
public record QueuedRun(
    String job,
    String key,
    State state,
    String payload,
    Optional<CronSchedule> schedule,
    Instant scheduledFor,
    Optional<Instant> dueAt,
    int attempts,
    Instant changedAt,
    String detail) {
  /** A row that has succeeded is deleted, or waits for its schedule's next instant. */
  public enum State {
    /** For its first attempt, or for a retry. */
    WAITING,
    RUNNING,
    /** No attempt succeeded, and none is left or safe. */
    FAILED,
    /** An attempt was cut short, and is not repeated; see {@link UnknownOutcome}. */
    UNKNOWN
  }

  static QueuedRun of(QueueRow row) {
    State state =
        !row.isFailed()
            ? row.claim() == null ? State.WAITING : State.RUNNING
            : row.run().mark() == QueueRow.Mark.UNKNOWN ? State.UNKNOWN : State.FAILED;
    return new QueuedRun(
        row.id().job(),
        row.id().key(),
        state,
        row.run().payload(),
        Optional.ofNullable(row.repeat()).flatMap(it -> JobCodec.parse(it.schedule())),
        Instant.ofEpochMilli(row.run().scheduledFor()),
        Optional.ofNullable(row.due()).map(Instant::ofEpochMilli),
        row.run().attempts(),
        Instant.ofEpochMilli(row.changedAt()),
        row.run().detail());
  }

  /** Leaves out the payload. */
  @Override
  public String toString() {
    return new QueueRow.RowId(job, key) + " for " + scheduledFor + ": " + state;
  }
}
