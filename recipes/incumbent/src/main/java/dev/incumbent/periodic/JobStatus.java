package dev.incumbent.periodic;

import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.periodic.PeriodicRun.Result;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * What an election knows about its job. Advisory: it compares the wall clocks of different hosts.
 *
 * <p>If a host dies during a run, a store shows the holder as dead or cut off until the next caller
 * takes over. If the first run's host dies and no other calls, the built-in cluster has no schedule
 * and reports a missing leader. A cluster with a history length of 0 keeps only the time of the
 * last success.
 *
 * @param schedule empty if the election is not a scheduled job
 * @param since when the schedule was first seen; a job that has never succeeded is due from then
 * @param failures the latest period's failed runs, if no run has succeeded after them
 */
public record JobStatus(
    Optional<JobSchedule> schedule,
    Optional<Instant> since,
    Optional<PeriodicRun> lastSuccess,
    Optional<PeriodicRun> lastFailure,
    Optional<FailedRuns> failures) {
  /** An election without a job. */
  public static final JobStatus NONE =
      new JobStatus(
          Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /** How many runs failed in the period of the one that was requested at {@code first}. */
  public record FailedRuns(int count, Instant first) {}

  JobStatus afterCompleted(ElectionView.Run run, String host) {
    Instant began = Instant.ofEpochMilli(run.beganAtMillis());
    return after(PeriodicRun.unrecorded(host, began, Result.SUCCEEDED), began);
  }

  JobStatus afterUnrecorded(ElectionView.Past past) {
    Instant ended = Instant.ofEpochMilli(past.endedAtMillis());
    boolean wasDue =
        schedule
            .filter(it -> lastSuccess.filter(run -> it.isSamePeriod(run.start(), ended)).isEmpty())
            .isPresent();
    if (!wasDue || !isCutShort(past.reason())) {
      return this;
    }
    Instant granted = Instant.ofEpochMilli(past.grantedAtMillis());
    Instant start =
        dueAt().filter(due -> due.isAfter(granted) && due.isBefore(ended)).orElse(granted);
    return after(PeriodicRun.unrecorded(past.candidate().value(), start, Result.CUT_SHORT), start);
  }

  /** Whether an end for this reason leaves it unknown how the leadership's run went. */
  public static boolean isCutShort(EndReason reason) {
    return switch (reason) {
      case EXPIRED, CRASHED, SILENT, REVOKED, ABANDONED, LOST, RESTORED, CONFIRMED_DEAD -> true;
      case RESIGNED, HANDED_OVER, CLOSED, PROMOTION_FAILED, UNHEALTHY -> false;
    };
  }

  JobStatus updatedBy(JobStatus newer) {
    boolean hasRuns = newer.lastSuccess.isPresent() || newer.lastFailure.isPresent();
    return new JobStatus(
        newer.schedule.or(() -> schedule),
        since.or(() -> newer.since),
        newest(lastSuccess, newer.lastSuccess),
        newest(lastFailure, newer.lastFailure),
        hasRuns ? newer.failures : failures);
  }

  /** Of two records of one run the first is kept, because a copy may have a shortened host. */
  private static Optional<PeriodicRun> newest(
      Optional<PeriodicRun> known, Optional<PeriodicRun> newer) {
    return known
        .filter(it -> it.duration().isPresent())
        .filter(it -> newer.filter(copy -> copy.start().equals(it.start())).isPresent())
        .or(() -> newer)
        .or(() -> known);
  }

  JobStatus notFailing() {
    return new JobStatus(schedule, since, lastSuccess, lastFailure, Optional.empty());
  }

  JobStatus scheduleOnly() {
    return new JobStatus(schedule, since, Optional.empty(), Optional.empty(), Optional.empty());
  }

  /** This status with the schedule of a host that uses it at {@code now}. */
  public JobStatus scheduled(JobSchedule current, Instant now) {
    return new JobStatus(
        Optional.of(current), since.or(() -> Optional.of(now)), lastSuccess, lastFailure, failures);
  }

  /** This status after one more run, which counts for the period of {@code requested}. */
  public JobStatus after(PeriodicRun run, Instant requested) {
    if (run.result() == Result.SUCCEEDED) {
      return new JobStatus(schedule, since, Optional.of(run), lastFailure, Optional.empty());
    }
    FailedRuns counted =
        failuresAt(requested)
            .map(it -> new FailedRuns(it.count() + 1, it.first()))
            .orElse(new FailedRuns(1, requested));
    return new JobStatus(schedule, since, lastSuccess, Optional.of(run), Optional.of(counted));
  }

  /** The failed runs in the period of {@code now}. */
  public Optional<FailedRuns> failuresAt(Instant now) {
    return failures.filter(
        failed -> schedule.filter(it -> it.isSamePeriod(failed.first(), now)).isPresent());
  }

  /** Whether the latest run did not succeed. */
  public boolean isFailed() {
    return failures.isPresent();
  }

  /** When the next run is or was due; empty without a schedule. */
  public Optional<Instant> dueAt() {
    return schedule.flatMap(it ->
        lastSuccess
            .map(run -> it.nextStart(run.start()))
            .or(() -> it.cron().map(cron -> cron.next(cron.start())))
            .or(() -> since));
  }

  /** When the job becomes or became overdue; empty without a schedule. */
  public Optional<Instant> overdueAt() {
    Duration last = lastSuccess.flatMap(PeriodicRun::duration).orElse(Duration.ZERO);
    return schedule.flatMap(it -> dueAt().map(due -> due.plus(it.allowance(last))));
  }

  /** Whether a run should have succeeded by {@code now}, and has not. */
  public boolean isOverdue(Instant now) {
    return overdueAt().filter(now::isAfter).isPresent();
  }

  /** A time as messages show it. */
  public static String text(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
