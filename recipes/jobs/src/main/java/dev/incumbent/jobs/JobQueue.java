package dev.incumbent.jobs;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.internal.queue.QueueCalls;
import dev.incumbent.jobs.internal.queue.QueueDatabase;
import dev.incumbent.jobs.internal.queue.QueueRow.RowId;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobOptions;
import dev.incumbent.jobs.internal.table.JobTableAccess;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;
import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.Nullable;

/**
 * Adds and cancels queued jobs. Each is a row, which any replica that {@linkplain Jobs#handle
 * handles} its name runs. A process that only enqueues needs neither {@link Jobs} nor a
 * coordinator.
 *
 * <pre>{@code
 * queue.enqueue("receipt", json);
 * queue.enqueueOrReplace("payment-retry", "42", payload, tomorrowAtTen);
 * queue.repeat("invoices", tenant, "0 0 2 * * *", zone);
 * queue.cancel("invoices", tenant);
 * }</pre>
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#Q-1">Q-1 to Q-4</a>. Each call joins the
 * thread's transaction of Spring, JTA or a transactional job, so a rollback leaves nothing. For a
 * transaction that you manage yourself, use {@link #in}. Without a transaction, or after its end, a
 * call commits by itself. On a {@link FencedDataSource}, a leader's call is fenced.
 *
 * <p>NOT guaranteed: any order among rows.
 *
 * <p>A key has 1 to 200 characters, which compare exactly. A payload has at most 64 KiB of UTF-8.
 * Neither may have a NUL character or half of a surrogate pair.
 *
 * <p>Errors: {@link IllegalArgumentException} for a name, key, payload, time or schedule that is
 * not valid. An {@link IncumbentException} has the code {@code REJECTED} if the connection leads to
 * another database or schema than the queue's, or if you enqueue a key that repeats, or the
 * reverse. After an error of the database, which is its cause, it has {@code UNAVAILABLE}, or
 * {@code OUTCOME_UNKNOWN} if the call's own commit was not confirmed. Like any update, a call with
 * a key can wait for another transaction, or fail with the state {@code 40001}.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class JobQueue {
  private static final int MAX_KEY_CHARACTERS = 200;
  private static final int MAX_PAYLOAD_BYTES = 64 * 1024;
  private static final int MAX_SCHEDULE_CHARACTERS = 400;
  private static final Instant MAX_TIME = Instant.parse("9999-12-31T00:00:00Z");

  private final QueueCalls calls;

  private JobQueue(QueueCalls calls) {
    this.calls = calls;
  }

  /**
   * The queue in the connection's current schema, or in that of a {@link FencedDataSource}. It
   * creates the table {@code incumbent_queue} if that is missing.
   *
   * @throws IllegalStateException if the table is missing and cannot be created
   * @throws IncumbentException if the database cannot be reached
   */
  public static JobQueue of(DataSource database) {
    QueueDatabase queue = new QueueDatabase(JobTableAccess.of(database), true);
    queue.requireUsable();
    return of(queue);
  }

  /** For frameworks. */
  @ApiStatus.Internal
  public static JobQueue of(QueueDatabase database) {
    return new JobQueue(new QueueCalls(database, database.transactions()));
  }

  /**
   * Returns this queue for the transaction of that connection, which you commit and close. In
   * autocommit mode, each call commits by itself.
   */
  public JobQueue in(Connection connection) {
    Objects.requireNonNull(connection, "connection");
    return new JobQueue(new QueueCalls(calls.database(), () -> Optional.of(() -> connection)));
  }

  /** Adds a run with an empty payload that is due now, and returns its random key. */
  public String enqueue(String job) {
    return enqueue(job, "");
  }

  /** Adds a run that is due now, and returns its random key. */
  public String enqueue(String job, String payload) {
    return add(job, payload, null);
  }

  /**
   * Adds a run, which is never merged with another, and returns its random key.
   *
   * @param at when it is due, by the database's clock
   */
  public String enqueue(String job, String payload, Instant at) {
    return add(job, payload, millis(at));
  }

  private String add(String job, String payload, @Nullable Long at) {
    String key = UUID.randomUUID().toString();
    calls.enqueue(id(job, key), requirePayload(payload), at, true);
    return key;
  }

  /** Like {@link #enqueueOrReplace(String, String, String, Instant)}: no payload, and due now. */
  public void enqueueOrReplace(String job, String key) {
    enqueueOrReplace(job, key, "");
  }

  /** Like {@link #enqueueOrReplace(String, String, String, Instant)}, and due now. */
  public void enqueueOrReplace(String job, String key, String payload) {
    calls.enqueue(id(job, key), requirePayload(payload), null, false);
  }

  /** Like {@link #enqueueOrReplace(String, String, String, Instant)}, with an empty payload. */
  public void enqueueOrReplace(String job, String key, Instant at) {
    enqueueOrReplace(job, key, "", at);
  }

  /**
   * Adds a run, or replaces the payload and the time of the waiting one with that key. A due row
   * keeps its place, unless the new time is in the future. If the payload is the same, a row that
   * waits for a retry keeps its attempts and its backoff.
   *
   * <p>If the key is running, it runs again afterwards. If it has failed, that run is kept for an
   * operator, and this one starts afresh.
   */
  public void enqueueOrReplace(String job, String key, String payload, Instant at) {
    calls.enqueue(id(job, key), requirePayload(payload), millis(at), false);
  }

  /**
   * Runs the key at each instant of a {@linkplain CronSchedule cron expression}, from now until it
   * is cancelled. An {@code H} stands for a value that depends on the key. A fixed time of day runs
   * once on the days when the clocks change. Missed instants follow the handler's {@link
   * JobDefinition#catchUp} and {@link JobDefinition#skipAfter}.
   *
   * <p>The same schedule again changes and locks nothing. Another replaces it, and keeps a run that
   * is already due.
   */
  public void repeat(String job, String key, String cron, ZoneId zone) {
    RowId id = id(job, key);
    String schedule =
        JobCodec.text(Optional.of(CronSchedule.parse(cron, zone, key).adjustForDst()));
    JobOptions.requireRange("The schedule's length", schedule.length(), 1, MAX_SCHEDULE_CHARACTERS);
    calls.repeat(id, schedule);
  }

  /**
   * Deletes the key's run or schedule, and its failed runs. Once that has committed, a running
   * transactional attempt cannot commit, and any attempt is interrupted at its replica's next poll.
   * A handler that cancels its own key finishes its run.
   *
   * @return false if the key has no row
   */
  public boolean cancel(String job, String key) {
    return calls.cancel(id(job, key));
  }

  /** The key's current run. Empty if it was never enqueued, has succeeded or was cancelled. */
  public Optional<QueuedRun> find(String job, String key) {
    return calls.find(id(job, key)).map(QueuedRun::of);
  }

  static RowId id(String job, String key) {
    int length = Objects.requireNonNull(key, "key").codePointCount(0, key.length());
    JobOptions.requireRange("The key's length", length, 1, MAX_KEY_CHARACTERS);
    return new RowId(JobDefinition.requireName(job), requireText("key", key));
  }

  private static String requirePayload(String payload) {
    int bytes = Objects.requireNonNull(payload, "payload").getBytes(StandardCharsets.UTF_8).length;
    if (bytes > MAX_PAYLOAD_BYTES) {
      throw new IllegalArgumentException(
          "The payload has %s bytes, and the limit is %s. Store the data in your own table, and enqueue its id."
              .formatted(bytes, MAX_PAYLOAD_BYTES));
    }
    return requireText("payload", payload);
  }

  private static String requireText(String what, String text) {
    if (text.codePoints().anyMatch(it -> it == 0 || Character.getType(it) == Character.SURROGATE)) {
      throw new IllegalArgumentException(
          "The %s has a NUL character or half of a surrogate pair, which a database cannot store. Encode it, for example as Base64."
              .formatted(what));
    }
    return text;
  }

  private static long millis(Instant at) {
    JobOptions.requireRange("at", at, Instant.EPOCH, MAX_TIME);
    return at.toEpochMilli();
  }
}
