package dev.incumbent.jobs.internal.schedule;

import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.schedule.JobRow.Request;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Verdict;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Every decision about one job, as a function of its row and the database's time: what is due, what
 * is missed, and what follows a failure. It has no clock, thread or I/O.
 *
 * @param replica the name under which this replica records its attempts
 * @param secondary present on a secondary replica
 */
public record JobPlan(JobDefinition job, String replica, Optional<SecondaryDelay> secondary) {
  /** Longer than a secondary's delay and its election. */
  public static final Duration RETRY_YIELD = Duration.ofSeconds(3);

  /** How long other replicas can take, beyond the lease, to replace a dead leader. */
  private static final Duration TAKEOVER = Duration.ofSeconds(10);

  /** The longest time by which a replica is elected before an instant. */
  public static final Duration MAX_LEAD = Duration.ofSeconds(4);

  /** How late a run can be if a replica crashes while it holds the election without running. */
  private static final Duration CRASH_DELAY = Duration.ofMinutes(1);

  /** Who writes a step. */
  public record Leader(String name, long token) {}

  /**
   * What a leader writes in one transaction, before it runs anything.
   *
   * @param runs the new or changed runs, in order; the leader runs the last if that is running
   */
  public record Step(JobRow row, List<RunRecord> runs) {}

  public JobPlan(JobDefinition job) {
    this(job, "", Optional.empty());
  }

  /** This replica's schedule, which can depend on the stored one. */
  public Optional<CronSchedule> schedule(JobRow row) {
    return job.scheduleGiven(row.schedule());
  }

  /** The row of a new job, which owes nothing from before now. */
  public JobRow created(long lastRun, Instant now) {
    return new JobRow(
        job.name(),
        0,
        JobCodec.text(job.scheduleGiven("")),
        JobCursor.startingAt(now),
        ScheduleChanges.NONE,
        false,
        Optional.empty(),
        lastRun,
        Optional.empty(),
        false,
        Optional.empty());
  }

  /**
   * The row after a deployment of this definition; empty if it stays as it is. The new schedule
   * owes nothing from before now, and the old one still owes what is due.
   */
  public Optional<JobRow> deployed(JobRow stored, Instant now) {
    String schedule = JobCodec.text(schedule(stored));
    if (schedule.equals(stored.schedule())) {
      return Optional.empty();
    }
    JobRow row = rewound(stored, now).orElse(stored);
    JobTimeline old = row.changes().timeline(row.parseSchedule(), now);
    boolean isBehind = firstOpen(old, row, now).filter(it -> isDue(it, now)).isPresent();
    return Optional.of(
        row.withSchedule(
            schedule,
            isBehind ? row.cursorAt(now) : row.cursor().close(now, now),
            row.changes().deployed(isBehind ? row.schedule() : "", now)));
  }

  /**
   * The row after the clock went back to before a deployment, or returned from there; otherwise
   * empty. The job must run in the meantime, because the clock may have been ahead back then.
   */
  public static Optional<JobRow> rewound(JobRow row, Instant now) {
    JobCursor cursor = row.cursor();
    ScheduleChanges changes = row.changes().settled(now);
    if (cursor.positionAt(now).isEmpty()) {
      changes = changes.rewound(cursor.start(), now);
      cursor = cursor.close(now, now);
    }
    return Optional.of(row.withSchedule(row.schedule(), cursor, changes))
        .filter(it -> !it.equals(row));
  }

  /**
   * The row with a request to run now; empty if an earlier one is waiting. Only a request that
   * finds a retry waiting stands for that retry, so a later failure cannot consume it.
   */
  public static Optional<JobRow> requested(
      JobRow row, Optional<Instant> scheduledFor, Instant now) {
    boolean awaitsRetry = row.openRun().isPresent() && !row.isRunning();
    Optional<Instant> instant = awaitsRetry ? scheduledFor : Optional.of(scheduledFor.orElse(now));
    return row.request().isPresent()
        ? Optional.empty()
        : Optional.of(row.withRequest(Optional.of(new Request(now, instant))));
  }

  /** From when on the job needs this replica as its leader, or as its attempt's standby. */
  public Optional<Instant> dueAt(JobRow row, Instant now) {
    return owedAt(row, now)
        .map(due -> secondary.map(it -> it.apply(replica, due, row, now)).orElse(due));
  }

  private Optional<Instant> owedAt(JobRow row, Instant now) {
    if (row.openRun().isEmpty()) {
      return startsRequest(row, now)
          ? row.request().map(it -> earlier(it.at(), now))
          : nextInstant(row, now);
    }
    RunRecord run = row.openRun().get();
    if (row.isRunning()) {
      return Optional.of(earlier(run.startedAt(), now));
    }
    if (requestsRetry(row)) {
      return row.request().map(it -> earlier(it.at(), now));
    }
    if (row.paused() && !run.isManual()) {
      return Optional.empty();
    }
    // A retry that was planned while the clock was ahead must not wait for that time.
    Instant planned = run.finishedAt().orElse(now).minusSeconds(JobCursor.TOLERANCE_SECONDS);
    return now.isBefore(run.startedAt()) || now.isBefore(planned)
        ? Optional.of(now)
        : run.retryAt().map(it -> yieldsRetry(row, run, now) ? it.plus(RETRY_YIELD) : it);
  }

  /**
   * Whether this replica first leaves a retry to the others, because it may be broken (J-6). It
   * does not if the remaining attempts, each as long as the last, could make an instant missed.
   */
  private boolean yieldsRetry(JobRow row, RunRecord run, Instant now) {
    boolean isTakeover = run.retryAt().equals(run.finishedAt());
    if (run.failures() < 2 || !run.runner().equals(replica) || isTakeover) {
      return false;
    }
    Duration attempt =
        Duration.between(run.startedAt(), run.finishedAt().orElseThrow()).plus(RETRY_YIELD);
    Instant end = run.retryAt().orElseThrow().plus(attempt);
    for (int failures = run.failures() + 1; failures < repeats().maxFailures(); failures++) {
      end = end.plus(repeats().delayAfter(failures).multipliedBy(5).dividedBy(4)).plus(attempt);
    }
    Optional<Instant> next = nextInstant(row, now);
    return next.isEmpty() || toleratesDelay(next.get(), Duration.between(next.get(), end));
  }

  /** Whether the next step starts what a waiting request has asked for. */
  public boolean answersRequest(JobRow row, Instant now) {
    return row.openRun().isEmpty()
        ? startsRequest(row, now)
        : !row.isRunning() && requestsRetry(row);
  }

  /** A request goes first, unless only a secondary's delay has kept an instant waiting (J-6). */
  private boolean startsRequest(JobRow row, Instant now) {
    if (row.request().isEmpty() || secondary.isEmpty()) {
      return row.request().isPresent();
    }
    Instant at = row.request().get().at();
    return nextInstant(row, now)
        .filter(it -> isDue(it, earlier(at, now)) && it.plus(secondary.get().delay()).isAfter(at))
        .isEmpty();
  }

  /** The oldest scheduled instant that has not started; empty while the job is paused. */
  public Optional<Instant> nextInstant(JobRow row, Instant now) {
    return row.paused() ? Optional.empty() : firstOpen(timeline(schedule(row), row, now), row, now);
  }

  /** Whether this replica may be elected before {@code at}: a crash could not make it missed. */
  public boolean mayLeadAhead(JobRow row, Instant at) {
    return mayLeadAhead(row, at, CRASH_DELAY);
  }

  public boolean mayLeadAhead(JobRow row, Instant at, Duration crashDelay) {
    return secondary.isEmpty() && row.openRun().isEmpty() && toleratesDelay(at, crashDelay);
  }

  /**
   * Whether the runner may keep the election for {@code time} after this result: no retry follows,
   * no campaign for the next instant starts meanwhile, and a crash could not make that one missed.
   */
  public boolean mayLinger(RunRecord run, Duration time) {
    Instant end = run.finishedAt().orElseThrow();
    return run.state() == RunState.SUCCEEDED
        && !run.isManual()
        && job.schedule()
            .flatMap(it -> it.next(run.scheduledFor()))
            .filter(it -> it.isAfter(end.plus(time).plus(MAX_LEAD)))
            .filter(it -> toleratesDelay(it, CRASH_DELAY))
            .isPresent();
  }

  /** Whether the run for {@code instant} still starts if it is late by less than {@code delay}. */
  public boolean toleratesDelay(Instant instant, Duration delay) {
    return !isDisplaced(instant, delay) && !isSkipped(delay);
  }

  /** Whether a dead or paused leader with that lease would make the next run missed. */
  public boolean needsShorterLease(Instant now, Duration lease) {
    return isSkipped(lease)
        || job.schedule()
            .flatMap(it -> it.next(now))
            .filter(it -> isDisplaced(it, lease.plus(TAKEOVER)))
            .isPresent();
  }

  private boolean isSkipped(Duration delay) {
    return job.options().skipAfter().filter(it -> it.compareTo(delay) < 0).isPresent();
  }

  /** Whether later instants use up the job's {@code catchUp} within {@code delay}. */
  private boolean isDisplaced(Instant instant, Duration delay) {
    Instant limit = instant.plus(delay);
    Optional<Instant> displacing = Optional.of(instant);
    for (int i = 0; i < job.options().catchUp() && displacing.isPresent(); i++) {
      Instant previous = displacing.get();
      displacing = job.schedule().flatMap(it -> it.next(previous)).filter(limit::isAfter);
    }
    return displacing.isPresent();
  }

  /** A replica that has schedules turned off also leaves the earlier ones to the others. */
  private static JobTimeline timeline(Optional<CronSchedule> own, JobRow row, Instant now) {
    boolean isOff = own.isEmpty() && !row.schedule().isEmpty();
    return (isOff ? ScheduleChanges.NONE : row.changes()).timeline(own, now);
  }

  /** While a run waits for its next attempt, "run now" means that attempt. */
  public static boolean requestsRetry(JobRow row) {
    return row.request().filter(it -> it.scheduledFor().isEmpty()).isPresent();
  }

  /** What a new leader does; empty if nothing is due. */
  public Optional<Step> step(JobRow row, Instant now, Leader leader) {
    if (dueAt(row, now).filter(it -> isDue(it, now)).isEmpty()) {
      return Optional.empty();
    }
    if (row.openRun().isPresent()) {
      RunRecord run = row.openRun().get();
      if (row.isRunning()) {
        // The fence is claimed, so that attempt can no longer commit (J-2).
        String why = "The attempt on " + run.runner() + " ended without recording a result.";
        return Optional.of(append(row, List.of(ended(run, now, End.CUT_SHORT, Commits.NONE, why))));
      }
      JobRow answered = requestsRetry(row) ? row.withRequest(Optional.empty()) : row;
      return Optional.of(
          append(answered, List.of(Runs.restarted(run, now, leader.name(), leader.token()))));
    }
    if (startsRequest(row, now)) {
      Request request = row.request().orElseThrow();
      Instant instant = request.scheduledFor().orElse(request.at());
      RunRecord run =
          Runs.restarted(
              unstarted(row.lastRun() + 1, instant, Optional.of(request.at()), now, leader),
              now,
              leader.name(),
              leader.token());
      return Optional.of(append(row.withRequest(Optional.empty()), List.of(run)));
    }
    return Optional.of(
        scheduled(new ScheduleConflict(schedule(row), row, now).resolved(), now, leader));
  }

  private Step scheduled(JobRow row, Instant now, Leader leader) {
    JobTimeline timeline = timeline(schedule(row), row, now);
    JobCursor cursor = row.cursor();
    Instant position = row.positionAt(now).orElseThrow();
    Instant first = cursor.next(timeline, position).orElseThrow();
    // A secondary's own delay must not make an instant missed (J-6).
    Instant asOf = secondary.map(it -> later(first, now.minus(it.delay()))).orElse(now);
    Optional<Instant> chosen = choose(timeline, cursor, position, asOf);
    List<RunRecord> runs = new ArrayList<>();
    if (chosen.equals(Optional.of(first))) {
      // The time before a change stays open: the clock may be ahead, and return there.
      cursor = cursor.close(timeline.startOfPeriod(first, position), first);
    } else {
      Instant last =
          cursor
              .latest(timeline, position, chosen.map(it -> it.minusSeconds(1)).orElse(asOf))
              .orElseThrow();
      runs.add(missed(row.lastRun() + 1, first, last, ".", now, leader));
      cursor = cursor.close(chosen.orElse(asOf), chosen.orElse(asOf));
    }
    JobTimeline forgotten =
        row.changes().passedEarly(cursor.position(), now).timeline(Optional.empty(), now);
    Optional<Instant> dropped = row.cursor().next(forgotten, position);
    if (dropped.isPresent()) {
      Instant last = row.cursor().latest(forgotten, position, Instant.MAX).orElseThrow();
      String why = " of a replaced schedule, because the database's clock went back.";
      runs.add(missed(row.lastRun() + runs.size() + 1, dropped.get(), last, why, now, leader));
    }
    if (chosen.isPresent()) {
      runs.add(
          Runs.restarted(
              unstarted(
                  row.lastRun() + runs.size() + 1, chosen.get(), Optional.empty(), now, leader),
              now,
              leader.name(),
              leader.token()));
    }
    return append(
        row.withSchedule(row.schedule(), cursor, row.changes().passed(cursor.position(), now)),
        runs);
  }

  private RunRecord missed(
      long number, Instant first, Instant last, String ending, Instant now, Leader leader) {
    return Runs.ended(
        unstarted(number, first, Optional.empty(), now, leader),
        RunState.MISSED,
        0,
        now,
        Optional.empty(),
        JobCodec.missed(first, last) + ending);
  }

  /** The oldest due instant that the policy for missed instants still runs. */
  private Optional<Instant> choose(
      JobTimeline timeline, JobCursor cursor, Instant position, Instant now) {
    Instant after =
        job.options().skipAfter().map(now::minus).filter(position::isBefore).orElse(position);
    Optional<Instant> oldest = cursor.next(timeline, after).filter(it -> isDue(it, now));
    Optional<Instant> beyondLimit = oldest;
    for (int i = 0; i < job.options().catchUp() && beyondLimit.isPresent(); i++) {
      beyondLimit = cursor.next(timeline, beyondLimit.get()).filter(it -> isDue(it, now));
    }
    if (beyondLimit.isEmpty()) {
      return oldest;
    }
    Instant chosen = now.plusSeconds(1);
    for (int i = 0; i < job.options().catchUp(); i++) {
      chosen = cursor.latest(timeline, after, chosen.minusSeconds(1)).orElseThrow();
    }
    return Optional.of(chosen);
  }

  private RunRecord unstarted(
      long number, Instant instant, Optional<Instant> requestedAt, Instant now, Leader leader) {
    return new RunRecord(
        job.name(),
        number,
        instant,
        requestedAt,
        RunState.RETRYING,
        0,
        0,
        now,
        Optional.empty(),
        Optional.empty(),
        leader.name(),
        leader.token(),
        "");
  }

  private static Step append(JobRow row, List<RunRecord> runs) {
    return new Step(row.withLatest(runs.getLast()), List.copyOf(runs));
  }

  /**
   * The run after an attempt that has not succeeded. A requested run is not retried if it fails.
   */
  public RunRecord ended(RunRecord run, Instant now, End end, Commits commits, String why) {
    Verdict verdict =
        repeats().decide(end, commits, run.attempts(), run.failures(), !run.isManual());
    Optional<Instant> retryAt =
        Optional.of(now.plus(withJitter(run, verdict.delay())))
            .filter(_ -> verdict.state() == RunState.RETRYING);
    return Runs.ended(
        run, verdict.state(), verdict.failures(), now, retryAt, verdict.reason() + why);
  }

  public RepeatRule repeats() {
    return job.options().repeats();
  }

  /** Adds up to a quarter, so that jobs that failed on each other do not meet again. */
  private static Duration withJitter(RunRecord run, Duration delay) {
    SplittableRandom random =
        new SplittableRandom(((long) run.job().hashCode() << 32) + run.token());
    return delay.plusMillis(random.nextLong(delay.toMillis() / 4 + 1));
  }

  public static JobInfo info(Optional<CronSchedule> schedule, JobRow row, Instant now) {
    Optional<JobTimeline> active =
        row.paused() ? Optional.empty() : Optional.of(timeline(schedule, row, now));
    Optional<Instant> firstOpen = active.flatMap(it -> firstOpen(it, row, now));
    Optional<Instant> unfinished =
        row.openRun()
            .filter(it -> !row.paused() || row.isRunning() || it.isManual())
            .map(it -> it.requestedAt().orElse(it.scheduledFor()));
    Instant oldest =
        Stream.of(firstOpen, unfinished, row.request().map(Request::at), Optional.of(now))
            .flatMap(Optional::stream)
            .min(Comparator.naturalOrder())
            .orElseThrow();
    return new JobInfo(
        row.job(),
        schedule,
        row.paused(),
        row.request().isPresent(),
        firstOpen.filter(now::isBefore).or(() -> active.flatMap(it -> row.cursor().next(it, now))),
        Duration.between(oldest, now),
        row.lastSuccess(),
        row.isFailing() || row.latest().filter(it -> it.state() == RunState.MISSED).isPresent(),
        row.latest(),
        false,
        Optional.empty());
  }

  private static Optional<Instant> firstOpen(JobTimeline timeline, JobRow row, Instant now) {
    return row.positionAt(now).flatMap(after -> row.cursor().next(timeline, after));
  }

  private static boolean isDue(Instant instant, Instant now) {
    return !instant.isAfter(now);
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  private static Instant later(Instant one, Instant other) {
    return one.isAfter(other) ? one : other;
  }
}
