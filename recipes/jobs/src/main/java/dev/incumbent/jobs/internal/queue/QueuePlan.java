package dev.incumbent.jobs.internal.queue;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.queue.QueueRow.Mark;
import dev.incumbent.jobs.internal.queue.QueueRow.Repeat;
import dev.incumbent.jobs.internal.queue.QueueRow.RowId;
import dev.incumbent.jobs.internal.queue.QueueRow.Run;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobOptions;
import dev.incumbent.jobs.internal.schedule.RepeatRule;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Verdict;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Every decision about a queued row, as a function of the row and the database's time. A caller
 * that stores a result has locked the row and read it again. It has no clock, thread or I/O.
 *
 * @param options the handler's. The static methods need none, so that any process can call them
 */
public record QueuePlan(JobOptions options) {
  /** A row that waits for another attempt is tried again after one to three times this. */
  private static final long YIELD_MILLIS = 1_000;

  /** How long a replica leaves a schedule that it cannot read to the others. */
  private static final long UNREADABLE_MILLIS = 60_000;

  /**
   * What to write.
   *
   * @param row null to delete it
   * @param aside a failed run to insert
   */
  public record Change(@Nullable QueueRow row, @Nullable QueueRow aside) {
    public static final Change DELETE = new Change(null, null);

    public static Change to(QueueRow row) {
      return new Change(row, null);
    }
  }

  /**
   * How an attempt has ended for one row.
   *
   * @param run with its new counters
   * @param delayMillis until the next attempt, if the state is {@code RETRYING}
   */
  public record Outcome(RunState state, Run run, long delayMillis) {
    public static Outcome success(QueueRow row) {
      return new Outcome(RunState.SUCCEEDED, row.run(), 0);
    }

    /** The row is given back, and no attempt is counted. */
    public static Outcome unstarted(QueueRow row, long delayMillis) {
      return new Outcome(RunState.RETRYING, row.run(), delayMillis);
    }

    /** Like {@link #unstarted}, with a jitter that separates rows that wait for each other. */
    public static Outcome yielded(QueueRow row) {
      return unstarted(row, YIELD_MILLIS + random(row).nextLong(2 * YIELD_MILLIS));
    }
  }

  /** The row that a call inserts if its key is new. A time in the past does not jump the queue. */
  public static QueueRow enqueued(RowId id, long runId, String payload, long at, long now) {
    return new QueueRow(id, Run.fresh(runId, payload, at), null, Math.max(at, now), null, now);
  }

  /** Like {@link #enqueued}, for a schedule. */
  public static QueueRow repeating(RowId id, long runId, String schedule, long now) {
    Repeat repeat = new Repeat(schedule, now);
    long at =
        next(repeat, now)
            .orElseThrow(() -> new IllegalArgumentException("The schedule has no next instant."));
    return new QueueRow(id, Run.fresh(runId, "", at), repeat, at, null, now);
  }

  /**
   * What a call does if its key exists.
   *
   * @param fresh from {@link #enqueued} or {@link #repeating}
   */
  public static Change replaced(QueueRow stored, QueueRow fresh) {
    Repeat repeat = stored.repeat();
    if ((repeat == null) != (fresh.repeat() == null)) {
      throw Failure.of(
              FailureCode.REJECTED,
              "Queued job %s %s. Cancel it first, or use another key."
                  .formatted(
                      stored.id(),
                      repeat == null
                          ? "is enqueued or has failed, so it cannot repeat"
                          : "repeats, so it cannot be enqueued"))
          .toException();
    }
    long now = fresh.changedAt();
    Long due = stored.due();
    Run run = stored.run();
    if (repeat != null) {
      boolean isOwed = due == null || due <= now || run.attempts() > 0;
      QueueRow kept = new QueueRow(stored.id(), run, fresh.repeat(), due, stored.claim(), now);
      return Change.to(hasSchedule(stored, fresh) ? stored : isOwed ? kept : fresh);
    } else if (stored.claim() != null) {
      return Change.to(
          new QueueRow(
              stored.id(), fresh.run(), null, fresh.due(), stored.claim(), stored.changedAt()));
    } else if (due == null) {
      return new Change(fresh, aside(stored.id(), run, fresh.run().id(), stored.changedAt()));
    }
    long at = Objects.requireNonNull(fresh.due());
    if (run.attempts() > 0 && run.payload().equals(fresh.run().payload())) {
      // This call asks for another attempt, whatever the last one has done.
      Run kept = run.marked(Mark.SINGLE, run.detail());
      return Change.to(stored.freed(kept, at > now ? Math.max(due, at) : due, now));
    }
    return Change.to(fresh.freed(fresh.run(), at > now ? at : Math.min(due, at), now));
  }

  public static boolean hasSchedule(QueueRow stored, QueueRow fresh) {
    Repeat one = stored.repeat();
    Repeat other = fresh.repeat();
    return one != null && other != null && one.schedule().equals(other.schedule());
  }

  /** A handler that cancels its own key must still commit, so its run becomes the last one. */
  public static Change cancelledByItself(QueueRow stored) {
    return Change.to(
        new QueueRow(stored.id(), stored.run(), null, null, stored.claim(), stored.changedAt()));
  }

  /** Frees a row that has no live attempt. It is due from the time of its claim. */
  public static Change rescued(QueueRow stored, boolean mayHaveStarted, long now) {
    Long again = stored.due();
    Run run =
        again == null && mayHaveStarted
            ? stored.run().marked(Mark.INTERRUPTED, "An attempt ended without recording a result.")
            : stored.run();
    return Change.to(
        stored.freed(run, again == null ? Math.min(stored.changedAt(), now) : again, now));
  }

  /**
   * What the claimant must store instead of starting the row as it is. After an outcome that is
   * {@code MISSED}, or {@code RETRYING} without a delay, it {@linkplain #admitted keeps the row}.
   */
  public Optional<Outcome> admit(QueueRow row, long now) {
    Run run = row.run();
    Repeat repeat = row.repeat();
    if (repeat != null && JobCodec.parse(repeat.schedule()).isEmpty()) {
      String why = "This JDK cannot read the schedule '" + repeat.schedule() + "'. Update it.";
      return Optional.of(
          new Outcome(RunState.RETRYING, run.marked(run.mark(), why), UNREADABLE_MILLIS));
    } else if (run.mark() == Mark.INTERRUPTED) {
      return Optional.of(outcome(row, End.CUT_SHORT, Commits.NONE, run.detail()));
    } else if (repeat == null || run.attempts() > 0) {
      return Optional.empty();
    }
    long chosen = catchUp(repeat, run.scheduledFor(), now);
    return Optional.of(new Outcome(RunState.MISSED, Run.fresh(run.id(), "", chosen), 0))
        .filter(_ -> chosen != run.scheduledFor());
  }

  /** The oldest instant that the policy for missed instants still runs. It can be in the future. */
  private long catchUp(Repeat repeat, long owed, long now) {
    CronSchedule schedule = JobCodec.parse(repeat.schedule()).orElseThrow();
    Instant after = Instant.ofEpochMilli(Math.max(owed, repeat.since()));
    Optional<Instant> oldest = Optional.of(Instant.ofEpochMilli(now + 1));
    for (int i = 0; i < options.catchUp() && oldest.isPresent(); i++) {
      oldest = schedule.latest(after, oldest.get().minusMillis(1));
    }
    long chosen = oldest.map(Instant::toEpochMilli).orElse(owed);
    long limit = options.skipAfter().map(it -> now - it.toMillis()).orElse(chosen);
    return chosen < limit ? next(repeat, limit).orElse(chosen) : chosen;
  }

  /** Stores a result of {@link #admit}. The attempt starts if the row keeps its claim. */
  public static Change admitted(QueueRow claimed, QueueRow stored, Outcome outcome, long now) {
    boolean starts =
        outcome.state() == RunState.MISSED
            ? outcome.run().scheduledFor() <= now
            : outcome.state() == RunState.RETRYING && outcome.delayMillis() == 0;
    return starts && stored.due() == null
        ? Change.to(stored.with(outcome.run()))
        : ended(claimed, stored, outcome, now);
  }

  /** Applies the rule of scheduled jobs to an attempt that has not succeeded (J-1, J-3). */
  public Outcome outcome(QueueRow row, End end, Commits commits, String why) {
    Run run = row.run();
    if (end == End.NOT_STARTED) {
      return Outcome.unstarted(row, 0);
    }
    RepeatRule rule = options.repeats();
    Verdict verdict = rule.decide(end, commits, run.attempts() + 1, run.failures(), true);
    int interruptions = run.attempts() + 1 - verdict.failures();
    // Three immediate repeats of a row that kills its process could kill every replica.
    long delay =
        verdict.failures() == run.failures() && interruptions > 1
            ? rule.delayAfter(interruptions - 1).toMillis()
            : verdict.delay().toMillis();
    Mark mark =
        verdict.state() == RunState.RETRYING ? Mark.SINGLE : Mark.valueOf(verdict.state().name());
    Run counted =
        new Run(
            run.id(),
            run.payload(),
            run.scheduledFor(),
            verdict.failures(),
            interruptions,
            mark,
            verdict.reason() + why);
    return new Outcome(verdict.state(), counted, delay + random(row).nextLong(delay / 4 + 1));
  }

  /**
   * The rows of a batch that has rolled back run singly, and nothing is counted, if that is safe.
   */
  public Outcome outcomeInBatch(QueueRow row, End end, Commits commits, String why) {
    Outcome again = outcome(row, End.STOPPED_AT_SIGNAL, commits, why);
    return end != End.NOT_STARTED && again.state() == RunState.RETRYING
        ? new Outcome(RunState.RETRYING, row.run().marked(Mark.SINGLE, why), 0)
        : outcome(row, end, commits, why);
  }

  /**
   * Ends a claim.
   *
   * @param claimed the row as the attempt has seen it
   * @param stored the row now, which still has that claim
   */
  public static Change ended(QueueRow claimed, QueueRow stored, Outcome outcome, long now) {
    Run run = outcome.run();
    boolean isGivenUp = outcome.state() == RunState.FAILED || outcome.state() == RunState.UNKNOWN;
    QueueRow aside =
        isGivenUp
            ? aside(stored.id(), run, Objects.requireNonNull(claimed.claim()).id(), now)
            : null;
    Repeat repeat = stored.repeat();
    if (stored.due() != null) {
      return new Change(stored.freed(stored.run(), stored.due(), now), aside);
    } else if (outcome.state() == RunState.RETRYING) {
      return Change.to(stored.freed(run, now + outcome.delayMillis(), now));
    } else if (outcome.state() == RunState.MISSED) {
      return Change.to(stored.freed(run, run.scheduledFor(), now));
    } else if (repeat == null) {
      return isGivenUp ? Change.to(stored.freed(run, null, now)) : Change.DELETE;
    }
    return new Change(
        next(repeat, run.scheduledFor())
            .map(at -> stored.freed(Run.fresh(run.id(), "", at), at, now))
            .orElse(null),
        aside);
  }

  private static QueueRow aside(RowId id, Run failed, long number, long now) {
    return new QueueRow(new RowId(id.job(), id.key(), number), failed, null, null, null, now);
  }

  private static SplittableRandom random(QueueRow row) {
    long claim = Objects.requireNonNull(row.claim()).id();
    return new SplittableRandom(claim + row.id().key().hashCode() + row.id().aside());
  }

  private static Optional<Long> next(Repeat repeat, long after) {
    return JobCodec.parse(repeat.schedule())
        .orElseThrow(() -> new IllegalStateException("Unreadable schedule: " + repeat.schedule()))
        .next(Instant.ofEpochMilli(Math.max(after, repeat.since())))
        .map(Instant::toEpochMilli);
  }
}
