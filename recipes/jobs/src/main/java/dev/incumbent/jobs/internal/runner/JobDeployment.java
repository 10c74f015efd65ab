package dev.incumbent.jobs.internal.runner;

import static dev.incumbent.jobs.internal.JobLog.LOG;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.JobSummary;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.ScheduleConflict;
import dev.incumbent.jobs.internal.schedule.ScheduleWriteBack;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import dev.incumbent.periodic.JobSchedule;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Stores one replica's definition of a job in the job's row, and reports what it finds there. */
public final class JobDeployment {
  private static final int MAX_TRIES = 10;

  private final JobPlan plan;
  private final JobSettings settings;
  private final Duration longerTtl;
  private final String name;
  private final Set<String> otherApplications = ConcurrentHashMap.newKeySet();
  private final ScheduleWriteBack writeBack;
  private boolean hasRestored;
  private @Nullable ZoneId loggedZone;

  JobDeployment(JobPlan plan, JobSettings settings, Duration longerTtl) {
    this.longerTtl = longerTtl;
    this.plan = plan;
    this.settings = settings;
    name = plan.job().name();
    writeBack = new ScheduleWriteBack(plan.job());
  }

  /**
   * Stores the job, and logs its lease and its next run.
   *
   * @param isDrained if true, the replica runs nothing, so it neither needs nor takes the job
   */
  public void start(boolean isDrained) throws SQLException {
    Reading reading = settings.access().autoCommit((table, it) -> store(table, it, isDrained));
    JobRow row = reading.row(name).orElseThrow();
    Optional<CronSchedule> schedule = plan.schedule(row);
    JobInfo info = JobPlan.info(schedule, row, reading.now());
    Optional<Duration> lease = CoordinatorWiring.of(settings.coordinator()).findTtl(longerTtl);
    String next =
        JobSummary.of(info, reading.now(), Duration.ZERO)
            .nextRun()
            .flatMap(at -> schedule.map(it -> at.atZone(it.zone()).toOffsetDateTime()))
            .map(it -> "; the next run is at " + it)
            .orElse("");
    LOG.log(
        Level.INFO,
        "Job '%s' runs %s%s%s%s."
            .formatted(
                name,
                schedule.map(it -> "on '" + it + "'").orElse("on request"),
                lease.map(it -> " with a lease of " + JobSchedule.text(it)).orElse(""),
                info.overdue().isZero() ? "" : "; a run is due or in progress",
                info.paused() ? "; it is paused" : next));
    logStoredZone(row);
    schedule.stream()
        .flatMap(it -> it.findProblems(reading.now()).stream())
        .forEach(it -> LOG.log(Level.WARNING, "Job '" + name + "': " + it));
  }

  private void logStoredZone(JobRow row) {
    ZoneId jvm = plan.job().schedule().map(CronSchedule::zone).orElse(null);
    ZoneId used = plan.schedule(row).map(CronSchedule::zone).orElse(null);
    if (jvm != null
        && used != null
        && !used.getRules().equals(jvm.getRules())
        && !used.equals(loggedZone)) {
      loggedZone = used;
      LOG.log(
          Level.INFO,
          "Job '%s' names no zone, and keeps its stored one, %s, although this JVM's is %s. To move it, set its zone."
              .formatted(name, used, jvm));
    }
  }

  /** Stores the job again after a drain, during which another schedule may have replaced it. */
  void rejoin(Reading reading) throws SQLException {
    start(false);
    writeBack.reset();
    reading
        .row(name)
        .flatMap(it -> new ScheduleConflict(plan.schedule(it), it, reading.now()).findOwnInstant())
        .map(it ->
            "Job '%s' does not run for %s, because another schedule applied while this replica was out of service. Its own schedule applies from now on. If you need that run, request it."
                .formatted(name, it))
        .ifPresent(it -> LOG.log(Level.WARNING, it));
  }

  /**
   * Restores a row that was removed, was created while the clock was ahead, or has another
   * schedule.
   */
  void check(Reading reading) throws SQLException {
    warnOfOtherApplication(reading);
    Optional<JobRow> row = reading.row(name);
    row.ifPresent(this::logStoredZone);
    Optional<JobRow> rewound = row.flatMap(it -> JobPlan.rewound(it, reading.now()));
    if (row.isEmpty()) {
      Reading _ = settings.access().autoCommit((table, it) -> store(table, it, false));
    } else if (rewound.isPresent()) {
      var _ = update(rewound.get());
    } else if (settings.cronEnabled()) {
      restoreSchedule(row.get(), reading.now());
    }
  }

  private void restoreSchedule(JobRow row, Instant now) throws SQLException {
    Optional<JobRow> restored = writeBack.polled(row, now, System.nanoTime());
    if (restored.isPresent() && update(restored.get())) {
      writeBack.reset();
      LOG.log(
          hasRestored ? Level.DEBUG : Level.WARNING,
          "Job '%s' had the schedule '%s' in the table, so this replica stored its own again: '%s'. Unless a deployment is under way or was withdrawn, give all replicas the same schedule."
              .formatted(name, row.schedule(), restored.get().schedule()));
      hasRestored = true;
    }
  }

  private boolean update(JobRow row) throws SQLException {
    return settings.access().autoCommit((table, connection) -> table.updateJob(connection, row));
  }

  /** Returns the job's row as it then is. Tries again if it was written at the same time. */
  private Reading store(JobTable table, Connection connection, boolean isDrained)
      throws SQLException {
    boolean isFirst = !isDrained && !settings.admitted().contains(name);
    SQLException conflict = JobTable.keepsChanging();
    for (int tries = 0; tries < MAX_TRIES; tries++) {
      Reading reading = table.read(connection, name);
      if (isFirst) {
        requireUsable(reading);
      }
      try {
        // An existing row is claimed first, so that an application that is refused changes nothing.
        boolean exists = reading.row(name).isPresent();
        if (exists && !claim(table, connection, reading, isFirst)) {
          continue;
        }
        Optional<JobRow> stored = write(table, connection, reading.row(name), reading.now());
        if (stored.isPresent() && (exists || claim(table, connection, reading, isFirst))) {
          if (isFirst) {
            settings.admitted().add(name);
          }
          return reading.with(stored.get());
        }
      } catch (SQLException e) {
        conflict = e;
      }
    }
    throw conflict;
  }

  /** The refusal of J-9. */
  public static IllegalStateException belongsToAnother(String job, String other, String own) {
    return new IllegalStateException(
        "Job '%s' belongs to application '%s', so application '%s' would take some of its runs. Give this job another name, and first stop all replicas that run it under this one. If the application was renamed or the job has moved, set incumbent.jobs.takes-over-from=%2$s (Jobs.Builder.takesOverFrom, or the agent's --takes-over-from)."
            .formatted(job, other, own));
  }

  private void requireUsable(Reading reading) {
    Optional<String> other = findOtherApplication(reading);
    if (other.isPresent()) {
      throw belongsToAnother(name, other.get(), settings.application());
    }
    String stored = reading.row(name).map(JobRow::schedule).orElse("");
    if (plan.job().options().takesStoredZone()
        && !stored.isEmpty()
        && JobCodec.zone(stored).isEmpty()) {
      throw new IllegalStateException(
          "Job '%s' names no zone, and this JDK does not know that of its stored schedule '%s'. Update the JDK, or set the job's zone."
              .formatted(name, stored));
    }
  }

  /** Empty after a conflict. */
  private Optional<JobRow> write(
      JobTable table, Connection connection, Optional<JobRow> row, Instant now)
      throws SQLException {
    if (row.isEmpty()) {
      long lastRun = table.history(connection, name, 1).stream().mapToLong(RunRecord::number).sum();
      JobRow created = plan.created(lastRun, now);
      return table.insertJob(connection, created) ? Optional.of(created) : Optional.empty();
    }
    Optional<JobRow> changed = plan.deployed(row.get(), now);
    if (changed.isEmpty() || !settings.cronEnabled()) {
      return row;
    }
    if (!table.updateJob(connection, changed.get())) {
      return Optional.empty();
    }
    LOG.log(
        Level.WARNING,
        "The schedule of job '%s' changes from '%s' to '%s'. Replicas that still have the old one follow it until they stop or reschedule the job."
            .formatted(name, row.get().schedule(), changed.get().schedule()));
    return changed;
  }

  /**
   * Stores the application's name, and returns false if another has just stored its own. A replica
   * that is already running does not take a job back from the application that has taken it over.
   */
  private boolean claim(JobTable table, Connection connection, Reading reading, boolean isFirst)
      throws SQLException {
    String own = settings.application();
    String stored = reading.application(name);
    boolean mayTake = isFirst || (stored.isEmpty() && settings.admitted().contains(name));
    if (own.isEmpty() || own.equals(stored) || !mayTake) {
      return true;
    }
    try {
      return table.replaceApplication(connection, name, stored, own);
    } catch (SQLException e) {
      if (!SqlStates.isRejectedText(e)) {
        throw e;
      }
      LOG.log(Level.WARNING, "The job table cannot hold the application name '" + own + "'.");
      return true;
    }
  }

  private Optional<String> findOtherApplication(Reading reading) {
    String own = settings.application();
    return Optional.of(reading.application(name))
        .filter(it -> !own.isEmpty() && !it.isEmpty() && !it.equals(own))
        .filter(it -> !settings.predecessors().contains(it));
  }

  private void warnOfOtherApplication(Reading reading) {
    Optional<String> other = findOtherApplication(reading).filter(otherApplications::add);
    if (other.isPresent()) {
      LOG.log(
          Level.WARNING,
          "Job '%s' of application '%s' is also scheduled by application '%s', so each instant runs in only one of them. Unless that application is taking the job over, rename one of the jobs."
              .formatted(name, settings.application(), other.get()));
    }
  }
}
