package dev.incumbent.jobs;

import dev.incumbent.jobs.internal.JobHold;
import dev.incumbent.jobs.internal.problems.JobRollback;
import dev.incumbent.jobs.internal.schedule.JobCursor;
import dev.incumbent.jobs.internal.schedule.JobPlan.Step;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.RepeatRule;
import dev.incumbent.jobs.internal.schedule.Runs;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Checks J-1 to J-6 and J-8 in a {@link JobSimulation}. It knows the true time and what was
 * deployed when, and works out from those which instants may run and which must.
 */
final class JobInvariants {
  private static final Pattern INSTANT = Pattern.compile("\\d{4}-[-\\dT:]+Z");
  private static final int TRACE_LINES = Integer.getInteger("jobs.trace", 60);

  /** Both ends are inclusive. */
  private record Span(Instant from, Instant to) {
    boolean contains(Instant instant) {
      return !instant.isBefore(from) && !instant.isAfter(to);
    }
  }

  /**
   * How many instants the operator's schedules had while faults lasted, and how many were owed.
   *
   * @param ahead how many leaders waited for an instant
   */
  record Coverage(long instants, long checked, long ahead) {
    Coverage plus(Coverage other) {
      return new Coverage(instants + other.instants, checked + other.checked, ahead + other.ahead);
    }

    double percent() {
      return 100.0 * checked / instants;
    }
  }

  private final List<String> trace = new ArrayList<>();
  private final ReplicaSchedules schedules = new ReplicaSchedules();
  private final NavigableMap<Instant, Set<String>> intended = new TreeMap<>();
  private final Map<Instant, RunRecord> scheduledRuns = new HashMap<>();
  private final Set<Instant> completed = new HashSet<>();
  private final List<Span> missed = new ArrayList<>();

  /** What the clock showed while it was behind: these instants came due, as far as a job knows. */
  private final List<Span> shownWhileBehind = new ArrayList<>();

  /** What the limits of J-4 exempt. */
  private final List<Span> exempt = new ArrayList<>();

  private final Set<Long> cancelledRuns = new HashSet<>();
  private final Set<Instant> skipped = new HashSet<>();

  /** When the job was last resumed without catching up. */
  private Instant droppedUpTo = Instant.MIN;

  /** When the clock last returned from behind, unless a replica has polled since. */
  private Optional<Instant> unnoticedReturn = Optional.empty();

  private boolean hasClockStepped;
  private Optional<RunRecord> latest = Optional.empty();
  private Instant endOfShortJumps = Instant.MIN;
  private Duration skew = Duration.ZERO;
  private boolean wasDeployedOnWrongClock;
  private boolean isRetryRequested;
  private boolean hasLatestFailed;
  private int openRequests;
  private long electionsAhead;

  void note(Instant time, String event) {
    trace.add(time + " " + event);
  }

  String trace() {
    return String.join("\n", trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size()));
  }

  private static void check(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise);
    }
  }

  void deploying(JobDefinition job, Instant time) {
    note(time, "deploying " + job.schedule() + " with catchUp " + job.options().catchUp());
    intended.put(time, Set.of(JobSimulation.intended(job)));
  }

  void running(Instant time, Set<String> replicaSchedules) {
    note(time, "the replicas have " + replicaSchedules);
    if (schedules.running(time, replicaSchedules)) {
      // A schedule that is deployed in the wake of a short jump can lose what the jump has covered.
      exempt.add(new Span(time, endOfShortJumps));
      wasDeployedOnWrongClock |= !skew.isZero();
    }
  }

  boolean isSettled() {
    return schedules.isSettled();
  }

  void replicaStarted(Instant readAt, Instant time) {
    schedules.started(time);
    decided(readAt, time);
    schedules.couldStore(readAt, time);
  }

  /** A replica that has this schedule has finished a poll, and nothing was written meanwhile. */
  void sawDue(String schedule, Instant readAt) {
    schedules.sawDue(schedule, readAt);
  }

  /** A replica has started, stored its schedule or led the job, on what it read earlier. */
  void decided(Instant readAt, Instant time) {
    schedules.decided(readAt, time);
  }

  /** A replica has finished a poll that was at least 10 s after its poll at {@code earlier}. */
  void polledAgain(Instant earlier, Instant time) {
    schedules.couldStore(earlier, time);
  }

  void polled(JobRow before, JobRow row, Instant now) {
    check(schedules.mayBeStored(row.schedule()), "J-4: no replica has the table's schedule");
    Optional<String> lost = new JobRollback(before, row).describe(now);
    check(lost.isEmpty(), "L-6: no commit was lost, but a replica reports " + lost);
  }

  void clockStepped(Instant time, Duration newSkew) {
    note(time, "the clock is off by " + newSkew);
    if (skew.isNegative()) {
      Span open = shownWhileBehind.remove(shownWhileBehind.size() - 1);
      shownWhileBehind.add(new Span(open.from(), time.plus(skew)));
      unnoticedReturn = Optional.of(time);
    }
    skew = newSkew;
    hasClockStepped |= !skew.isZero();
    if (skew.isNegative()) {
      // To the job, two jumps without a poll between them are one, in which time has passed.
      Instant from =
          unnoticedReturn
              .map(_ -> shownWhileBehind.getLast().from())
              .filter(time.plus(skew)::isAfter)
              .orElse(time.plus(skew));
      shownWhileBehind.add(new Span(from, Instant.MAX));
    }
    wasDeployedOnWrongClock |= !skew.isZero() && !isSettled();
  }

  /** A replica has stored what the clock showed at {@code readAt}, if that was necessary. */
  void noticedClock(Instant readAt) {
    unnoticedReturn = unnoticedReturn.filter(readAt::isBefore);
  }

  void requested(Instant time, Optional<Instant> instant) {
    note(time, "requested " + instant);
    if (instant.isEmpty() && latest.filter(it -> it.state() == RunState.RETRYING).isPresent()) {
      isRetryRequested = true;
    } else {
      openRequests++;
    }
  }

  void cancelled(Instant time) {
    note(time, "cancelled");
    isRetryRequested = false;
    Optional<RunRecord> open = latest.filter(JobRow::isOpen);
    if (open.isPresent()) {
      cancelledRuns.add(open.get().number());
      remember(Runs.cancelled(open.get(), time));
    } else {
      check(--openRequests >= 0, "J-5: a cancellation found neither a run nor a request");
    }
  }

  void skipped(Instant time, Instant instant) {
    note(time, "skipped " + instant);
    skipped.add(instant);
  }

  void resumedWithoutCatchUp(Instant time) {
    note(time, "resumed without catching up");
    droppedUpTo = time;
    // What a short jump has covered is dropped too.
    boolean isShortJump = !skew.isNegative() && skew.toDays() == 0;
    Instant from =
        scheduledRuns.keySet().stream()
            .filter(time::isAfter)
            .max(Instant::compareTo)
            .orElse(Instant.MIN);
    exempt.add(
        new Span(hasClockStepped ? Instant.MIN : from, isShortJump ? time.plus(skew) : time));
  }

  void wrote(Instant time, Duration skewAtRead, JobRow before, Step step) {
    for (RunRecord run : step.runs()) {
      if (run.state() == RunState.RUNNING) {
        started(time, before, run);
      } else if (run.state() == RunState.MISSED) {
        missed(time, skewAtRead, run);
      } else {
        ended(time, run);
      }
    }
    JobCursor cursor = step.row().cursor();
    if (cursor.equals(before.cursor())) {
      return;
    }
    note(time, "cursor " + cursor.format() + ", changes " + step.row().changes().format());
    Instant position = Instant.ofEpochSecond(cursor.position());
    if (position.isAfter(time)) {
      if (skewAtRead.toDays() == 0 && position.isAfter(endOfShortJumps)) {
        endOfShortJumps = position;
      }
      // Time that was worked off during a jump is used up, also for a later schedule.
      cursor.closed().stream()
          .filter(it -> it.contains(cursor.position()))
          .map(it -> Instant.ofEpochSecond(Math.max(it.from(), time.getEpochSecond())))
          .forEach(from -> exempt.add(new Span(from, position)));
    }
  }

  void campaigns(boolean isDrained, JobHold hold, boolean hasEndedLastCampaign) {
    check(
        hold == JobHold.NONE || hold == JobHold.EXCEPT_REQUEST,
        "J-8: a replica campaigned during the hold " + hold);
    check(!isDrained, "Drain: a replica campaigned while it was out of service");
    check(hasEndedLastCampaign, "Campaign: a replica has two for one job");
  }

  void steps(JobHold hold, JobRow before, JobRow after) {
    boolean takesRequest = before.request().isPresent() && after.request().isEmpty();
    check(
        hold == JobHold.NONE || (hold == JobHold.EXCEPT_REQUEST && takesRequest),
        "J-8: a replica started an attempt during the hold " + hold);
  }

  void electedAhead(Instant time, Instant due) {
    note(time, "elected ahead until " + due);
    electionsAhead++;
  }

  /** Called before {@link #wrote}. */
  void secondaryWrote(Duration delay, JobDefinition job, Step step) {
    if (hasClockStepped) {
      return;
    }
    for (RunRecord run : step.runs()) {
      Instant asOf = run.startedAt().minus(delay);
      if (run.state() == RunState.RUNNING && run.attempts() == 1) {
        Instant due = run.requestedAt().orElse(run.scheduledFor());
        check(!due.isAfter(asOf), "J-6: a secondary did not wait for " + describe(run));
      } else if (run.state() == RunState.MISSED) {
        // Either a later instant displaces it, and then runs, or it is too late.
        check(
            step.runs().size() > 1
                || !run.scheduledFor().plus(job.options().skipAfter().orElseThrow()).isAfter(asOf),
            "J-6: a secondary's delay made " + run.scheduledFor() + " missed");
      }
    }
  }

  /** Called before {@link #wrote}. Only for a job that no delay of seconds can cost an instant. */
  void checkRetryYield(JobDefinition job, Step step) {
    RunRecord run = step.runs().getFirst();
    if (hasClockStepped
        || isRetryRequested
        || job.options().catchUp() < 1_000
        || job.options().skipAfter().isPresent()) {
      return;
    }
    latest
        .filter(it -> hasLatestFailed && it.failures() >= 2 && it.runner().equals(run.runner()))
        .flatMap(RunRecord::retryAt)
        .ifPresent(at ->
            check(
                !run.startedAt().isBefore(at.plusSeconds(3)),
                "J-6: the failing replica did not wait for " + describe(run)));
  }

  private boolean wasShownWhileBehind(Instant instant) {
    return shownWhileBehind.stream().anyMatch(it -> it.contains(instant));
  }

  private void started(Instant time, JobRow before, RunRecord run) {
    note(time, "started " + describe(run));
    boolean isRetry = run.attempts() > 1;
    check(!cancelledRuns.contains(run.number()), "J-5: a cancelled run was retried");
    check(
        latest
            .filter(JobRow::isOpen)
            .map(RunRecord::number)
            .equals(Optional.of(run.number()).filter(_ -> isRetry)),
        "J-2: a run started while another was open, or an ended run started again");
    check(
        run.attempts() - run.failures() <= RepeatRule.MAX_INTERRUPTIONS,
        "J-3: a run was repeated more than nine times");
    check(
        !before.paused() || run.isManual() || (isRetry && isRetryRequested),
        "Pause: an attempt started that no operator requested");
    if (isRetry) {
      isRetryRequested = false;
      check(latest.orElseThrow().scheduledFor().equals(run.scheduledFor()), "J-3: another instant");
    } else if (run.isManual()) {
      check(--openRequests >= 0, "Request: a run started that was not requested");
    } else {
      checkNewInstant(run);
    }
    remember(run);
  }

  private void checkNewInstant(RunRecord run) {
    Instant instant = run.scheduledFor();
    check(!scheduledRuns.containsKey(instant), "J-1: " + instant + " started as two runs");
    check(!instant.isAfter(run.startedAt()), "J-4: " + instant + " started early");
    check(!skipped.contains(instant), "J-5: " + instant + " started although it was skipped");
    check(hasClockStepped || instant.isAfter(droppedUpTo), "J-5: " + instant + " was caught up");
    check(
        schedules.allows(instant) || wasShownWhileBehind(instant) || wasDeployedOnWrongClock,
        "J-4: " + instant + " ran, but no schedule that was deployed then has it");
  }

  private void missed(Instant time, Duration skewAtRead, RunRecord run) {
    note(time, run.detail());
    List<Instant> ends =
        INSTANT
            .matcher(run.detail())
            .results()
            .map(MatchResult::group)
            .map(Instant::parse)
            .toList();
    // What a long jump records as missed is owed again when the clock returns.
    Instant last = ends.getLast();
    missed.add(new Span(ends.getFirst(), skewAtRead.toDays() > 0 ? time : last));
  }

  void ended(Instant time, RunRecord run) {
    note(time, "recorded " + describe(run));
    check(!cancelledRuns.contains(run.number()), "J-5: a cancelled run recorded a result");
    check(
        latest
            .filter(it -> it.state() == RunState.RUNNING && it.token() == run.token())
            .isPresent(),
        "J-2: a result was accepted from an attempt that had been replaced");
    if (run.state() == RunState.SUCCEEDED && !run.isManual()) {
      check(completed.add(run.scheduledFor()), "J-1: an instant completed twice");
    }
    remember(run);
  }

  private void remember(RunRecord run) {
    hasLatestFailed = run.failures() > latest.map(RunRecord::failures).orElse(0);
    latest = Optional.of(run);
    if (!run.isManual()) {
      scheduledRuns.put(run.scheduledFor(), run);
    }
  }

  private static String describe(RunRecord run) {
    return "run %s for %s, attempt %s, token %s: %s"
        .formatted(run.number(), run.scheduledFor(), run.attempts(), run.token(), run.state());
  }

  long countRunsBefore(Instant instant) {
    return scheduledRuns.keySet().stream().filter(instant::isAfter).count();
  }

  /** From {@code calm} on, no fault has an effect any more, so every instant must succeed. */
  Coverage finish(JobRow row, Instant healed, Instant calm, Instant end) {
    check(openRequests == 0 && row.request().isEmpty(), "Request: a requested run never started");
    check(schedules.settledAt().isBefore(calm), "J-4: the last deployment never settled");
    List<Instant> owed = schedules.owedBefore(end.minus(Duration.ofMinutes(3)));
    owed.forEach(it -> checkAccountedFor(it, calm));
    List<Instant> all = ReplicaSchedules.instants(intended, healed).toList();
    return new Coverage(
        all.size(),
        all.stream().filter(it -> owed.contains(it) && !isExempt(it)).count(),
        electionsAhead);
  }

  private boolean isExempt(Instant instant) {
    return wasDeployedOnWrongClock
        || skipped.contains(instant)
        || exempt.stream().anyMatch(it -> it.contains(instant));
  }

  private void checkAccountedFor(Instant instant, Instant calm) {
    RunRecord run = scheduledRuns.get(instant);
    if (skipped.contains(instant)) {
      return;
    }
    if (instant.isAfter(calm)) {
      check(completed.contains(instant), "J-4: " + instant + " did not succeed without faults");
    } else if (run != null) {
      check(!JobRow.isOpen(run), "J-4: the run for " + instant + " never ended");
    } else {
      check(
          isExempt(instant) || missed.stream().anyMatch(it -> it.contains(instant)),
          "J-4: " + instant + " was due, and was neither run nor recorded");
    }
  }
}
