package dev.incumbent.jobs;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jetbrains.annotations.ApiStatus;

/**
 * The status of a job, in the same terms for every kind of job. Use it for monitoring, as the
 * meters and the dashboard do; for a job's exact schedule and last run, use {@link JobInfo}.
 * Advisory: it compares the clocks of different hosts.
 *
 * @param schedule for people to read, such as {@code cron '0 2 * * *' UTC} or {@code on request}
 * @param nextRun the next start in the future, if it is known: that of a waiting retry, which holds
 *     back the schedule, or else the next scheduled one
 * @param dueSince since when the oldest unfinished run has been due
 * @param runningOn the candidate that is running the job
 * @param lastResult the newest run, which may be unfinished
 * @param lastSuccess the time of the last successful run
 * @param failed whether a run has failed, and none has succeeded since
 * @param overdue whether a run is so late that an operator should act
 */
@ApiStatus.Internal
public record JobSummary(
    String schedule,
    Optional<Instant> nextRun,
    Optional<Instant> dueSince,
    Optional<String> runningOn,
    Optional<Outcome> lastResult,
    Optional<Instant> lastSuccess,
    boolean failed,
    boolean overdue,
    boolean paused) {
  /** Much longer than a poll, an election or a failover. */
  private static final Duration GRACE = Duration.ofMinutes(1);

  /** How long a run may hold up the next one. */
  private static final Duration MAX_BACKLOG = Duration.ofHours(1);

  /**
   * One run.
   *
   * @param result such as {@code succeeded}, {@code failed}, {@code running} or {@code cancelled}
   * @param host empty if the run did not start, or its host is unknown
   * @param error the recorded error or exit code; may be empty
   */
  public record Outcome(
      String result, String host, Instant start, Optional<Duration> duration, String error) {
    /** An entry of a job's history. */
    public static Outcome of(RunRecord run) {
      boolean started = run.attempts() > 0;
      return new Outcome(
          run.isCancelled() ? "cancelled" : run.state().label(),
          started ? run.runner() : "",
          run.startedAt(),
          run.finishedAt().filter(_ -> started).map(it -> Duration.between(run.startedAt(), it)),
          run.state() == RunState.SUCCEEDED || run.isCancelled() ? "" : run.detail());
    }
  }

  /**
   * The status of a job in the table. It is overdue if a run has been due for a minute in which no
   * replica has worked on the job, or if a run is an hour late and holds up the next one.
   *
   * @param now when {@code job} was read
   * @param leaderless for how long the job's election is known to have had no live leader; zero if
   *     it has one, or if that is unknown
   */
  public static JobSummary of(JobInfo job, Instant now, Duration leaderless) {
    boolean isIdle = job.lastRun().map(it -> isIdleAfter(it, now, leaderless)).orElse(true);
    return new JobSummary(
        job.schedule()
            .map(JobSummary::text)
            .or(() ->
                job.unreadableSchedule().map(it -> "unreadable: " + it.replaceAll("\\p{Cc}", " ")))
            .orElse("on request"),
        job.lastRun()
            .filter(it -> !job.paused() || it.isManual())
            .flatMap(RunRecord::retryAt)
            .filter(now::isBefore)
            .or(job::nextRun),
        Optional.of(now.minus(job.overdue())).filter(now::isAfter),
        job.lastRun()
            .filter(it -> it.state() == RunState.RUNNING && !isIdle)
            .map(RunRecord::runner),
        job.lastRun().map(Outcome::of),
        job.lastSuccess(),
        job.failed(),
        job.overdue().compareTo(GRACE) > 0 && (isIdle || holdsUpNextRun(job, now)),
        job.paused());
  }

  private static String text(CronSchedule cron) {
    return "cron '%s' %s%s"
        .formatted(
            cron.expression(), cron.zone(), cron.isAdjustedForDst() ? " adjusted for DST" : "");
  }

  /** Whether nothing has happened for {@link #GRACE}, although something should have. */
  private static boolean isIdleAfter(RunRecord run, Instant now, Duration leaderless) {
    Instant last = run.retryAt().or(run::finishedAt).orElse(run.startedAt());
    return last.plus(GRACE).isBefore(now)
        && (run.state() != RunState.RUNNING || leaderless.compareTo(GRACE) > 0);
  }

  private static boolean holdsUpNextRun(JobInfo job, Instant now) {
    // The margin covers the difference between this clock and the database's.
    Instant oldest = now.minus(job.overdue()).plus(GRACE);
    return !job.paused()
        && job.overdue().compareTo(MAX_BACKLOG) > 0
        && job.schedule().flatMap(it -> it.next(oldest)).filter(now::isAfter).isPresent();
  }
}
