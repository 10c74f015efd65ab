package dev.incumbent.jobs.internal.problems;

import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobRow;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.zone.ZoneRulesProvider;
import java.util.NavigableMap;
import java.util.Optional;

/**
 * Finds a run at an instant that the stored schedule lacks by this JVM's time zone data. Its runner
 * had other data, so each of the two can run the same local time at its own instant (J-1).
 *
 * <p>A replica that did not see a run start checks only the newest run, for a day, and not in the
 * week after a change of the schedule.
 *
 * @param before the previous poll's row; empty at the first poll
 * @param own this replica's schedule, which usually saves parsing and searching the stored one
 */
record ZoneMismatch(Optional<JobRow> before, JobRow after, Optional<CronSchedule> own) {
  /** How old a run can be if this replica did not see it start. An older one is not repeated. */
  private static final Duration MAX_AGE = Duration.ofDays(1);

  /** How long after a deployment some replicas are assumed to have another schedule. */
  private static final Duration ROLLOUT = Duration.ofDays(7);

  /** Empty unless the row has a new run of that kind. */
  Optional<String> describe(Instant now) {
    return after
        .latest()
        .filter(run -> before.filter(it -> it.lastRun() == run.number()).isEmpty())
        .filter(run -> !run.isManual() && run.state() != RunState.MISSED)
        .filter(run -> isOfStoredSchedule(run.scheduledFor(), now))
        .filter(run ->
            !JobCodec.text(own).equals(after.schedule())
                || own.filter(it -> lacks(it, run)).isPresent())
        .flatMap(run ->
            JobCodec.parse(JobCodec.scheduleColumn(after.schedule()))
                .filter(it -> !it.zone().getRules().isFixedOffset())
                // Replicas can differ in this option, and a stored row may lack it.
                .filter(it -> lacks(it, run) && lacks(it.adjustForDst(), run))
                .map(it -> describe(run, it)));
  }

  /**
   * A runner stores its schedule with the start of a run. After any further write, the row may have
   * that of another replica, without a record of the change.
   */
  private boolean isOfStoredSchedule(Instant instant, Instant now) {
    boolean sawStart = before.filter(it -> it.revision() + 1 == after.revision()).isPresent();
    long settled = (sawStart ? instant : instant.minus(ROLLOUT)).getEpochSecond();
    boolean isRecent = !instant.isAfter(now) && instant.plus(MAX_AGE).isAfter(now);
    return (sawStart || isRecent)
        && after.changes().changes().stream().allMatch(it -> it.at() < settled);
  }

  private static boolean lacks(CronSchedule schedule, RunRecord run) {
    Instant instant = run.scheduledFor();
    return !schedule.next(instant.minusSeconds(1)).equals(Optional.of(instant));
  }

  private static String describe(RunRecord run, CronSchedule schedule) {
    return "Job '%s' ran on %s for %s, which is not an instant of '%s' by this replica's time zone data (%s). Replicas with different data can each run the same local time. Check for a repeated run, and give all replicas the same JDK update."
        .formatted(
            run.job(),
            run.runner(),
            run.scheduledFor().atZone(schedule.zone()).toOffsetDateTime(),
            schedule,
            version(schedule.zone()));
  }

  private static String version(ZoneId zone) {
    NavigableMap<String, ?> versions = ZoneRulesProvider.getVersions(zone.getId());
    return versions.isEmpty() ? "unknown version" : "version " + versions.lastKey();
  }
}
