package dev.incumbent.cli.run;

import dev.incumbent.cli.run.CompletedRuns.Settled;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.monitor.health.CronTimes;
import dev.incumbent.periodic.JobSchedule;
import dev.incumbent.periodic.JobStatus;
import dev.incumbent.periodic.PeriodicRun.Result;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Decides which instant of {@code run --cron} is due, from the clock and the election. Only the
 * newest instant that has passed is ever due, so missed instants cause one run.
 *
 * <p>A completed run is recorded at its instant. The record never moves back, so a run under a
 * clock that was far ahead would block the job until that time. But such a record looks the same to
 * a host whose own clock is behind. It is therefore ignored only after it has not changed for a
 * period, which shows that no other host is running the job.
 *
 * <p>Thread-safe.
 */
final class CronCursor {
  /** A record further ahead than this means that a clock is wrong. */
  private static final Duration MAX_SKEW = Duration.ofMinutes(1);

  private static final Settled SILENTLY = new Settled("", true);

  private final ElectionName election;
  private final boolean takesStoredZone;
  private final InstantSource clock;
  private final LongSupplier nanos;
  private CronTimes times;
  private JobSchedule schedule;
  private boolean joined;
  private boolean joining;
  private boolean stored;
  private boolean electionExisted;
  private Optional<Instant> instant = Optional.empty();
  private Optional<Instant> handled = Optional.empty();
  private Optional<Instant> failedBeforeStart = Optional.empty();
  private Optional<FencingToken> aheadToken = Optional.empty();
  private long aheadSinceNanos;

  /**
   * @param times starts when this process started
   * @param takesStoredZone whether the zone of {@code times} is only this host's default
   */
  CronCursor(
      ElectionName election,
      CronTimes times,
      boolean takesStoredZone,
      Optional<Duration> overdueAfter,
      InstantSource clock,
      LongSupplier nanos) {
    this.election = election;
    this.takesStoredZone = takesStoredZone;
    this.clock = clock;
    this.nanos = nanos;
    this.times = times;
    this.schedule = JobSchedule.of(times, overdueAfter);
  }

  synchronized JobSchedule schedule() {
    return schedule;
  }

  /** The instant of the current turn; empty before the job's first instant. */
  synchronized Optional<Instant> instant() {
    return instant;
  }

  /** Starts a turn for the newest instant. */
  synchronized void startTurn() {
    Instant now = clock.instant();
    joining = !joined || isAhead(times.start());
    instant = times.latest(now);
    handled = instant;
  }

  /** Whether this turn only reads since when the job exists. */
  synchronized boolean isJoining() {
    return joining;
  }

  /** Whether this turn found no election, which the next one creates. */
  synchronized boolean isJoiningNewElection() {
    return joining && !electionExisted;
  }

  /** Whether another turn is needed: an instant has come since the last one started or ran. */
  synchronized boolean needsTurn() {
    return joining || isAhead(times.start()) || !times.latest(clock.instant()).equals(handled);
  }

  /**
   * Takes the schedule's start from the election. A new job owes nothing from before now, and
   * neither does a changed schedule, unless the previous one is behind.
   */
  synchronized void join(Optional<ElectionView> view) {
    if (!joining) {
      return;
    }
    Instant own = isAhead(times.start()) ? clock.instant() : times.start();
    JobStatus status = view.map(CronTimes::statusOf).orElse(JobStatus.NONE);
    times = findInStoredZone(status).map(it -> new CronTimes(it, times.start())).orElse(times);
    boolean isBehind = status.dueAt().filter(own::isBefore).isEmpty();
    Instant start =
        status
            .schedule()
            .flatMap(JobSchedule::cron)
            .filter(it -> it.equals(new CronTimes(times.schedule(), it.start())))
            .map(JobSchedule.Cron::start)
            .or(() -> status.lastSuccess().filter(_ -> isBehind).map(it -> it.start()))
            .filter(it -> !isAhead(it))
            .orElse(own);
    times = new CronTimes(times.schedule(), start);
    schedule = JobSchedule.of(times, schedule.overdueAfter());
    stored = status.schedule().equals(Optional.of(schedule));
    if (!joined) {
      JobStatus current = status.scheduled(schedule, own);
      failedBeforeStart = times.latest(own).filter(it -> hasFailed(current, it));
    }
    electionExisted = view.isPresent();
    joined = true;
  }

  /** This host's schedule in the stored zone, if it has another and has not named that. */
  private Optional<CronSchedule> findInStoredZone(JobStatus status) {
    return status
        .schedule()
        .flatMap(JobSchedule::cron)
        .filter(it -> takesStoredZone && !it.zone().normalized().equals(times.zone().normalized()))
        .map(it ->
            it instanceof CronTimes same && same.expression().equals(times.expression())
                ? same.schedule()
                : times.schedule().inZone(it.zone()))
        .map(CronSchedule::adjustForDstIfAffected);
  }

  /**
   * A run that was cut short is left to {@code --on-unknown}, and one by hand is for no instant.
   */
  private static boolean hasFailed(JobStatus status, Instant instant) {
    return status.lastFailure().filter(it -> it.result() != Result.CUT_SHORT).isPresent()
        && status
            .failuresAt(instant)
            .filter(it -> it.first().equals(instant) || it.count() > 1)
            .isPresent();
  }

  /**
   * Why not to run an instant that had failed before this process started; empty for any other. A
   * restart cannot know whether the attempt was its own host's.
   */
  synchronized Optional<Settled> findFailedBeforeStart() {
    return instant
        .filter(_ -> instant.equals(failedBeforeStart))
        .map(it ->
            ("'%s' was not run again for %s: that run had failed before this process started."
                    + " The next run is due at %s. To retry failed runs, set --max-attempts")
                .formatted(election, it, times.next(it)))
        .map(why -> new Settled(why, false));
  }

  /** Moves to the newest instant, because the wait may have been long. */
  synchronized void lead() {
    instant = times.latest(clock.instant());
  }

  /** The end of this leadership will store the schedule. */
  synchronized void markStored() {
    stored = true;
  }

  /** The command starts for the current instant. */
  synchronized void markHandled() {
    handled = instant;
  }

  /** Why there is nothing to do; empty if the instant is due or the schedule must be stored. */
  synchronized Optional<Settled> findSettled(Optional<ElectionView> view) {
    if (!joining && view.map(CronTimes::statusOf).flatMap(this::findInStoredZone).isPresent()) {
      joining = true; // Another host has stored its zone since this one joined.
      join(view);
    }
    if (joining || (instant.isEmpty() && stored)) {
      return Optional.of(SILENTLY);
    }
    if (instant.isEmpty()) {
      return Optional.empty();
    }
    Optional<Instant> completed = view.flatMap(this::findCompleted);
    if (completed.filter(this::isAhead).isPresent()) {
      return awaitStillness(view.flatMap(ElectionView::lastRun).orElseThrow());
    }
    return completed
        .filter(it -> !it.isBefore(instant.get()))
        .map(it ->
            new Settled(
                "'%s' has already run for %s; the next run is due at %s"
                    .formatted(election, instant.get(), times.next(it)),
                true));
  }

  /** Describes the earlier instants that the current one's run stands in for. */
  synchronized Optional<String> findMissed(Optional<ElectionView> view) {
    Instant first = times.next(view.flatMap(this::findCompleted).orElse(times.start()));
    return instant
        .filter(first::isBefore)
        .map(it ->
            "'%s' has had no successful run since one was due at %s. Running it once, for %s"
                .formatted(election, first, it));
  }

  /** After a record from the future, later runs show only in the job's status. */
  private Optional<Instant> findCompleted(ElectionView view) {
    return view.lastRun()
        .map(run -> Instant.ofEpochMilli(run.beganAtMillis()))
        .map(began ->
            isAhead(began)
                ? CronTimes.statusOf(view).lastSuccess().map(it -> it.start()).orElse(began)
                : began);
  }

  private Optional<Settled> awaitStillness(ElectionView.Run last) {
    if (!aheadToken.equals(Optional.of(last.token()))) {
      aheadToken = Optional.of(last.token());
      aheadSinceNanos = nanos.getAsLong();
    }
    if (nanos.getAsLong() - aheadSinceNanos >= schedule.period().toNanos() / 10 * 9) {
      return Optional.empty();
    }
    String why =
        ("'%s' was not run here for %s: its last run is recorded at %s, ahead of this host's"
                + " clock. Check the hosts' clocks. The job resumes here if no other host runs it"
                + " for a period")
            .formatted(
                election,
                instant.orElseThrow(),
                JobStatus.text(Instant.ofEpochMilli(last.beganAtMillis())));
    return Optional.of(new Settled(why, false));
  }

  private boolean isAhead(Instant time) {
    return time.isAfter(clock.instant().plus(MAX_SKEW));
  }
}
