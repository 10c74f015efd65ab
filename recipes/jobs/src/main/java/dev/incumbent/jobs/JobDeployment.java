package dev.incumbent.jobs;

import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.jobs.JobTable.Reading;
import dev.incumbent.periodic.JobSchedule;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Stores one replica's definition of a job in the job's row, and reports what it finds there. */
final class JobDeployment {
  private static final Logger LOG = System.getLogger(Jobs.class.getName());
  private static final int MAX_TRIES = 10;

  private final JobPlan plan;
  private final JobSettings settings;
  private final Duration longerTtl;
  private final String name;
  private final Set<String> otherApplications = ConcurrentHashMap.newKeySet();
  private final ScheduleWriteBack writeBack;
  private boolean hasRestored;

  JobDeployment(JobPlan plan, JobSettings settings, Duration longerTtl) {
    this.longerTtl = longerTtl;
    this.plan = plan;
    this.settings = settings;
    name = plan.job().name();
    writeBack = new ScheduleWriteBack(plan.job());
  }

  /** Stores the job, and logs its lease and its next run. */
  void start() throws SQLException {
    Reading reading = settings.store().autoCommit(this::store);
    Optional<CronSchedule> schedule = plan.job().schedule();
    JobInfo info = JobPlan.info(schedule, reading.row(name).orElseThrow(), reading.now());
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
    schedule.stream()
        .flatMap(it -> it.findProblems(reading.now()).stream())
        .forEach(it -> LOG.log(Level.WARNING, "Job '" + name + "': " + it));
  }

  /** Stores the job again after a drain, during which another schedule may have replaced it. */
  void rejoin(Reading reading) throws SQLException {
    start();
    writeBack.reset();
    reading
        .row(name)
        .flatMap(
            it -> new ScheduleConflict(plan.job().schedule(), it, reading.now()).findOwnInstant())
        .map(
            it ->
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
    Optional<JobRow> rewound = row.flatMap(it -> JobPlan.rewound(it, reading.now()));
    if (row.isEmpty()) {
      Reading unused = settings.store().autoCommit(this::store);
    } else if (rewound.isPresent()) {
      boolean unused = update(rewound.get());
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
    return settings.store().autoCommit((table, connection) -> table.updateJob(connection, row));
  }

  /** Returns the job's row as it then is. Tries again if it was written at the same time. */
  private Reading store(JobTable table, Connection connection) throws SQLException {
    SQLException conflict = JobControl.keepsChanging();
    for (int tries = 0; tries < MAX_TRIES; tries++) {
      Reading reading = table.read(connection, name);
      try {
        Optional<JobRow> stored = write(table, connection, reading.row(name), reading.now());
        if (stored.isPresent()) {
          writeApplication(table, connection, reading);
          return reading.with(stored.get());
        }
      } catch (SQLException e) {
        conflict = e;
      }
    }
    throw conflict;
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

  /** The application that starts last leaves its name, and the other sees it at its next poll. */
  private void writeApplication(JobTable table, Connection connection, Reading reading)
      throws SQLException {
    warnOfOtherApplication(reading);
    String own = settings.application();
    if (own.isEmpty() || own.equals(reading.application(name))) {
      return;
    }
    try {
      table.setApplication(connection, name, own);
    } catch (SQLException e) {
      if (!JobTable.isRejectedText(e)) {
        throw e;
      }
      LOG.log(Level.WARNING, "The job table cannot hold the application name '" + own + "'.");
    }
  }

  private void warnOfOtherApplication(Reading reading) {
    String own = settings.application();
    String other = reading.application(name);
    if (!own.isEmpty() && !other.isEmpty() && !other.equals(own) && otherApplications.add(other)) {
      LOG.log(
          Level.WARNING,
          "Job '%s' of application '%s' is also scheduled by application '%s', so each instant runs in only one of them. Rename one of the jobs. If the application was renamed, ignore this."
              .formatted(name, own, other));
    }
  }
}
