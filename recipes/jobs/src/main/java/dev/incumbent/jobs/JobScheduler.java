package dev.incumbent.jobs;

import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.jobs.JobTable.Reading;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One replica's polling thread. It reads all jobs with one query, campaigns for those that are due
 * or running elsewhere, and withdraws from those that are done. Safety does not depend on it: the
 * leader reads the row again under the fence.
 */
final class JobScheduler {
  private static final Logger LOG = System.getLogger(Jobs.class.getName());

  /** Replicas campaign at slightly different times, so most never contend for a short run. */
  private static final int JITTER_MILLIS = 50;

  /** A busy replica campaigns later by this much per running job, so that work spreads. */
  private static final int BUSY_MILLIS = 50;

  private static final int MAX_BUSY_MILLIS = 500;
  private static final Duration MIN_POLL_GAP = Duration.ofMillis(20);

  /** A campaign reserves a slot for this long; after that it is probably behind a dead leader. */
  private static final Duration RESERVATION = Duration.ofSeconds(1);

  private static final Duration CONTENDED_POLL = Duration.ofMillis(100);
  private static final Duration WARN_AFTER = Duration.ofMinutes(1);
  private static final int MAX_ERROR_DELAY_SECONDS = 16;

  private record Poll(Reading reading, long nanos) {
    Instant now() {
      return reading.now().plusNanos(System.nanoTime() - nanos);
    }
  }

  /** Only the polling thread changes it. */
  private static final class Entry {
    final JobRunner runner;
    volatile @Nullable JobCandidate candidate;
    long notBeforeNanos = System.nanoTime();
    int errors;
    Instant warnedOf = Instant.MIN;

    Entry(JobRunner runner) {
      this.runner = runner;
    }
  }

  private record DueJob(Entry entry, Instant at, boolean isRunning) {}

  private final JobSettings settings;
  private final Map<String, Entry> entries = new ConcurrentHashMap<>();
  private final Semaphore slots;
  private final Semaphore wakeUps = new Semaphore(0);
  private final Thread thread = new Thread(this::loop, "incumbent-jobs");
  private volatile Optional<Poll> lastPoll = Optional.empty();
  private volatile boolean stopped;
  private boolean pollFails;
  private int jitterMillis;

  JobScheduler(JobSettings settings) {
    this.settings = settings;
    slots = new Semaphore(settings.maxConcurrentRuns());
  }

  void start() {
    // A process whose only work is its jobs must not exit.
    thread.setDaemon(false);
    thread.start();
  }

  /** Records the job's deployment in the table, and polls for it from now on. */
  void add(JobRunner runner) throws SQLException {
    Instant now =
        settings.store().autoCommit((table, connection) -> deploy(table, connection, runner));
    runner
        .plan()
        .job()
        .schedule()
        .flatMap(it -> it.findDaylightSavingProblem(now))
        .ifPresent(it -> LOG.log(Level.WARNING, "Job '" + runner.name() + "': " + it));
    entries.put(runner.name(), new Entry(runner));
    wake();
  }

  /** Tries again if another replica or an operator wrote the row at the same time. */
  private Instant deploy(JobTable table, Connection connection, JobRunner runner)
      throws SQLException {
    SQLException conflict = new SQLException("The job's row keeps changing.");
    for (int tries = 0; tries < 10; tries++) {
      Reading reading = table.read(connection, runner.name());
      JobRow row = reading.rows().get(runner.name());
      try {
        if (row == null) {
          long lastRun =
              table.history(connection, runner.name(), 1).stream()
                  .mapToLong(RunRecord::number)
                  .sum();
          table.insertJob(connection, runner.plan().created(lastRun, reading.now()));
          return reading.now();
        }
        Optional<JobRow> changed = runner.plan().deployed(row, reading.now());
        if (changed.isEmpty() || !settings.cronEnabled()) {
          return reading.now();
        }
        if (table.updateJob(connection, changed.get())) {
          LOG.log(
              Level.WARNING,
              "The schedule of job '%s' changes from '%s' to '%s'. Replicas that still have the old one follow it until they stop."
                  .formatted(runner.name(), row.schedule(), changed.get().schedule()));
          return reading.now();
        }
      } catch (SQLException e) {
        conflict = e;
      }
    }
    throw conflict;
  }

  void wake() {
    wakeUps.release();
  }

  /** The job as of the last poll, at the present time. Never blocks. */
  Optional<JobInfo> findInfo(JobDefinition job) {
    return lastPoll.flatMap(
        poll ->
            Optional.ofNullable(poll.reading().rows().get(job.name()))
                .map(row -> JobPlan.info(job.schedule(), row, poll.now())));
  }

  private void loop() {
    try {
      while (!stopped) {
        if (settings.coordinator().health().state() == CoordinatorHealth.State.CLOSED) {
          LOG.log(Level.WARNING, "No job runs here any more, because the Incumbent was closed.");
          return;
        }
        wakeUps.drainPermits();
        Duration sleep = tick().minus(MIN_POLL_GAP);
        TimeUnit.NANOSECONDS.sleep(MIN_POLL_GAP.toNanos());
        boolean unused = wakeUps.tryAcquire(sleep.toNanos(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      LOG.log(Level.WARNING, "No job runs here any more, because the thread was interrupted.");
    }
  }

  /** Returns how long to sleep. */
  private Duration tick() {
    try {
      // Before the poll, so that it shows what these candidates wrote.
      List<Entry> polled = List.copyOf(entries.values());
      polled.forEach(JobScheduler::collect);
      Reading reading = settings.store().autoCommit(JobTable::readAll);
      Poll poll = new Poll(reading, System.nanoTime());
      lastPoll = Optional.of(poll);
      Duration sleep = dispatch(polled, poll);
      repair(polled, reading);
      if (pollFails) {
        pollFails = false;
        LOG.log(Level.INFO, "The job table is available again.");
      }
      return sleep;
    } catch (SQLException | RuntimeException | Error e) {
      if (!pollFails && !stopped) {
        LOG.log(
            Level.WARNING,
            "No job starts here until the job table is available: " + JobRunner.describe(e));
      }
      pollFails = true;
      return settings.pollInterval();
    }
  }

  /** Restores a row that was removed, or created while the clock was ahead. */
  private void repair(List<Entry> polled, Reading reading) throws SQLException {
    for (Entry entry : polled) {
      JobRow row = reading.rows().get(entry.runner.name());
      Optional<JobRow> rewound =
          Optional.ofNullable(row).flatMap(it -> JobPlan.rewound(it, reading.now()));
      if (row == null || rewound.isPresent()) {
        Object unused =
            settings
                .store()
                .<Object>autoCommit(
                    (table, connection) ->
                        rewound.isPresent()
                            ? table.updateJob(connection, rewound.get())
                            : deploy(table, connection, entry.runner));
      }
    }
  }

  private static void collect(Entry entry) {
    JobCandidate candidate = entry.candidate;
    if (candidate != null && candidate.finished().isDone()) {
      entry.candidate = null;
      Throwable error = candidate.error();
      if (error == null) {
        entry.errors = 0;
      } else {
        backOff(entry, error);
      }
    }
  }

  private static void backOff(Entry entry, Throwable error) {
    LOG.log(
        entry.errors == 0 ? Level.WARNING : Level.DEBUG,
        "Job '%s' could not be started, and is tried again: %s"
            .formatted(entry.runner.name(), JobRunner.describe(error)));
    long seconds = Math.min(1L << Math.min(entry.errors++, 30), MAX_ERROR_DELAY_SECONDS);
    entry.notBeforeNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
  }

  private synchronized Duration dispatch(List<Entry> polled, Poll poll) {
    Instant now = poll.reading().now();
    Instant wakeAt = now.plus(settings.pollInterval());
    List<DueJob> due = new ArrayList<>();
    int reserved = 0;
    for (Entry entry : polled) {
      JobRow row = poll.reading().rows().get(entry.runner.name());
      Optional<Instant> at =
          Optional.ofNullable(row).flatMap(it -> entry.runner.plan().dueAt(it, now));
      JobCandidate candidate = entry.candidate;
      if (row == null || at.isEmpty() || at.get().isAfter(now)) {
        Optional.ofNullable(candidate).ifPresent(JobCandidate::withdraw);
        wakeAt = earlier(wakeAt, at.orElse(wakeAt).plusMillis(jitterMillis));
        continue;
      }
      warnIfLate(entry, row, at.get(), now);
      if (candidate == null) {
        due.add(new DueJob(entry, at.get(), row.isRunning()));
      } else if (candidate.isWaiting()
          && !row.isRunning()
          && candidate.ageNanos() < RESERVATION.toNanos()) {
        reserved++;
      }
    }
    wakeAt = earlier(wakeAt, campaignForDue(due, reserved, now));
    return Duration.between(poll.now(), wakeAt);
  }

  /** Campaigns oldest first, and returns when to look again. */
  private Instant campaignForDue(List<DueJob> due, int alreadyReserved, Instant now) {
    Collections.shuffle(due, ThreadLocalRandom.current());
    due.sort(Comparator.comparing(DueJob::at));
    Instant wakeAt = Instant.MAX;
    int reserved = alreadyReserved;
    for (DueJob job : due) {
      int free = slots.availablePermits();
      if (stopped
          || free == 0
          || System.nanoTime() - job.entry().notBeforeNanos < 0
          || job.entry().runner.hasTooManyHungThreads()) {
        continue;
      }
      int busy = settings.maxConcurrentRuns() - free + reserved;
      Instant turn =
          job.at().plusMillis(jitterMillis + Math.min(busy * BUSY_MILLIS, MAX_BUSY_MILLIS));
      if (job.isRunning()) {
        // A standby must see the leader alive before fast failover can replace it.
        campaign(job.entry());
      } else if (turn.isAfter(now)) {
        wakeAt = earlier(wakeAt, turn);
      } else if (reserved >= free) {
        wakeAt = earlier(wakeAt, now.plus(CONTENDED_POLL));
      } else {
        campaign(job.entry());
        reserved++;
      }
    }
    if (due.isEmpty()) {
      jitterMillis = ThreadLocalRandom.current().nextInt(JITTER_MILLIS);
    }
    return wakeAt;
  }

  private void campaign(Entry entry) {
    try {
      JobCandidate candidate = new JobCandidate(entry.runner, settings, slots);
      entry.candidate = candidate;
      var unused = candidate.finished().thenRun(this::wake);
    } catch (RuntimeException e) {
      backOff(entry, e);
    }
  }

  /** Once per instant that has not started, and once per run that is in the next one's way. */
  private void warnIfLate(Entry entry, JobRow row, Instant dueAt, Instant now) {
    Instant since = row.isRunning() ? entry.runner.plan().nextInstant(row, now).orElse(now) : dueAt;
    if (since.plus(WARN_AFTER).isAfter(now)
        || dueAt.plus(WARN_AFTER).isAfter(now)
        || since.equals(entry.warnedOf)) {
      return;
    }
    String why;
    if (row.isRunning()) {
      why = "its previous run on " + row.latest().orElseThrow().runner() + " has not ended";
    } else if (slots.availablePermits() == 0) {
      why = "this replica runs its maximum of " + settings.maxConcurrentRuns() + " jobs";
    } else if (entry.runner.hasTooManyHungThreads()) {
      why = "earlier attempts still hang on this replica, which needs a restart";
    } else if (entry.errors > 0 || isStuck(entry.candidate)) {
      why =
          "no replica could lead it; the coordinator is " + settings.coordinator().health().state();
    } else {
      return;
    }
    entry.warnedOf = since;
    LOG.log(
        Level.WARNING,
        "Job '%s' has been due since %s, but %s.".formatted(entry.runner.name(), since, why));
  }

  private static boolean isStuck(@Nullable JobCandidate candidate) {
    return candidate != null && candidate.ageNanos() > WARN_AFTER.toNanos();
  }

  private static Instant earlier(Instant one, Instant other) {
    return one.isBefore(other) ? one : other;
  }

  /** Lets running attempts finish within the shutdown timeout, and then cancels them. */
  void stop() throws InterruptedException {
    synchronized (this) {
      stopped = true;
    }
    wake();
    entries.values().forEach(it -> it.runner.shutDown());
    try {
      awaitCandidates(settings.shutdownTimeout());
    } finally {
      entries.values().forEach(it -> it.runner.cancel());
    }
    awaitCandidates(JobAttempt.CANCEL_GRACE.plusSeconds(2));
  }

  private void awaitCandidates(Duration limit) throws InterruptedException {
    long endNanos = System.nanoTime() + limit.toNanos();
    while (true) {
      List<JobCandidate> open =
          entries.values().stream()
              .flatMap(it -> Optional.ofNullable(it.candidate).stream())
              .filter(it -> !it.finished().isDone())
              .toList();
      open.forEach(JobCandidate::withdraw);
      if (open.isEmpty() || System.nanoTime() - endNanos >= 0) {
        return;
      }
      TimeUnit.NANOSECONDS.sleep(MIN_POLL_GAP.toNanos());
    }
  }
}
