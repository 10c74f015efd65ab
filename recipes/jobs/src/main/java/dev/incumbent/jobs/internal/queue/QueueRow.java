package dev.incumbent.jobs.internal.queue;

import org.jspecify.annotations.Nullable;

/**
 * One row of {@code incumbent_queue}. Times are the database's epoch milliseconds.
 *
 * <pre>
 * state                    claim  due
 * waiting                  null   set
 * running                  set    null
 * running, enqueued again  set    set    run is the next one; only the worker knows the running one
 * failed or unknown        null   null
 * </pre>
 *
 * @param repeat present if the key has a schedule
 * @param changedAt when it was last claimed, freed or written by a caller
 */
public record QueueRow(
    RowId id,
    Run run,
    @Nullable Repeat repeat,
    @Nullable Long due,
    @Nullable Claim claim,
    long changedAt) {

  /**
   * The primary key.
   *
   * @param aside 0, or a random number for a failed run that was copied out of its key's way
   */
  public record RowId(String job, String key, long aside) {
    public RowId(String job, String key) {
      this(job, key, 0);
    }

    /** A key is a user's text, which must not start a line of its own in a log. */
    @Override
    public String toString() {
      return "'%s' with key '%s'".formatted(job, key.replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", "?"));
    }
  }

  /**
   * What the row is to run.
   *
   * @param id random; with {@code scheduledFor}, it identifies the run in all its attempts
   * @param interruptions how many attempts have ended without failing
   * @param detail the latest error
   */
  public record Run(
      long id,
      String payload,
      long scheduledFor,
      int failures,
      int interruptions,
      Mark mark,
      String detail) {
    public static Run fresh(long id, String payload, long scheduledFor) {
      return new Run(id, payload, scheduledFor, 0, 0, Mark.NONE, "");
    }

    /** How many attempts have a recorded end. */
    public int attempts() {
      return failures + interruptions;
    }

    public Run marked(Mark value, String why) {
      return new Run(id, payload, scheduledFor, failures, interruptions, value, why);
    }

    @Override
    public String toString() {
      return "run " + id + " for " + scheduledFor + " after " + attempts() + " attempts, " + mark;
    }
  }

  /** The column {@code state}, in lower case. */
  public enum Mark {
    NONE,
    /** It joins no batch. */
    SINGLE,
    /** An attempt left no result. Its rescuer may lack the definition, so the claimant decides. */
    INTERRUPTED,
    FAILED,
    UNKNOWN
  }

  /**
   * A schedule.
   *
   * @param since when it was stored; it owes nothing from before
   */
  public record Repeat(String schedule, long since) {}

  /**
   * Who runs the row.
   *
   * @param slot the election whose leader has claimed it
   * @param id random, and shared by the rows of one statement. Every result compares it
   */
  public record Claim(String slot, long token, long id) {}

  public boolean isFailed() {
    return claim == null && due == null;
  }

  /** The same row without a claim. */
  public QueueRow freed(Run next, @Nullable Long at, long now) {
    return new QueueRow(id, next, repeat, at, null, now);
  }

  public QueueRow with(Run next) {
    return new QueueRow(id, next, repeat, due, claim, changedAt);
  }
}
