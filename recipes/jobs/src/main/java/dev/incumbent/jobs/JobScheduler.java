package dev.incumbent.jobs;

import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.jobs.JobCandidate.Kind;
import dev.incumbent.jobs.JobTable.Reading;
import dev.incumbent.threads.internal.ThreadStarts;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One replica's polling thread. It reads all jobs with one query, campaigns for those that are
 * about to be due, due or running elsewhere, and withdraws from those that are done. Safety does
 * not depend on it: the leader reads the row again under the fence.
 */
final class JobScheduler {
  private static final Logger LOG = System.getLogger(Jobs.class.getName());

  /** Replicas campaign at slightly different times, so most never contend for a short run. */
  private static final int JITTER_MILLIS = 30;

  /** A busy replica campaigns later by this much per running job, so that work spreads. */
  private static final int BUSY_MILLIS = 10;

  private static final int MAX_BUSY_MILLIS = 100;
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);

  /** A replica campaigns this long before an instant, at a random point so that work spreads. */
  private static final Duration MIN_LEAD = Duration.ofSeconds(1);

  private static final Duration MAX_LEAD = JobPlan.MAX_LEAD;

  /** More campaigns at a time would only queue for the connections of the claims. */
  private static final int MAX_CAMPAIGNS_AHEAD = 8;

  /** After so many tries the leader is probably dead, and only a standby is sure to replace it. */
  private static final int MAX_OCCUPIED = 3;

  private static final Duration WARN_AFTER = Duration.ofMinutes(1);
  private static final int MAX_ERROR_DELAY_SECONDS = 16;
  private static final Duration MAX_TICK = Duration.ofSeconds(30);
  private static final String NO_TABLE = "No job starts here until the job table is available: ";

  private record Poll(Reading reading, long nanos) {
    Instant now() {
      return reading.now().plusNanos(System.nanoTime() - nanos);
    }

    /** Never early, because the database read its clock before it replied. */
    long nanosAt(Instant instant) {
      return instant.isAfter(reading.now())
          ? nanos + Duration.between(reading.now(), instant).toNanos()
          : nanos;
    }
  }

  /** Only the polling thread changes it, except for the runner. */
  private static final class Entry {
    final JobWatch watch;
    volatile JobRunner runner;
    volatile @Nullable JobCandidate candidate;
    long notBeforeNanos = System.nanoTime();
    int errors;

    /** Set when a drain ends. The job is then deployed again before any campaign (J-4). */
    volatile boolean mustDeploy;

    /** Why the latest campaign failed, unless {@link #latest} has changed since. */
    Optional<String> error = Optional.empty();

    Instant warnedOf = Instant.MIN;

    /** The random part of the next lead, from 0 to 1. */
    double leadShare = ThreadLocalRandom.current().nextDouble();

    /** Each instant gets one campaign ahead. */
    Instant campaignedAheadFor = Instant.MIN;

    /** How many campaigns found the election occupied since {@link #latest} last changed. */
    int occupied;

    long occupiedNanos;
    Optional<RunRecord> latest = Optional.empty();

    Entry(JobRunner runner) {
      this.runner = runner;
      watch = new JobWatch(runner.name());
    }
  }

  private record DueJob(Entry entry, Instant at, JobRow row) {}

  private record UpcomingJob(Entry entry, Instant at, long dueNanos, long campaignNanos) {}

  private final JobSettings settings;
  private final Map<String, Entry> entries = new ConcurrentHashMap<>();
  private final JobLoad load;
  private final Semaphore wakeUps = new Semaphore(0);
  private final Thread thread = new Thread(this::loop, "incumbent-jobs");
  private volatile Optional<Poll> lastPoll = Optional.empty();
  private volatile boolean stopped;
  private volatile boolean drained;
  private final List<UpcomingJob> upcoming = new ArrayList<>();
  private volatile Optional<String> pollError = Optional.empty();
  private volatile OptionalLong tickStartNanos = OptionalLong.empty();
  private int jitterMillis;

  JobScheduler(JobSettings settings) {
    this.settings = settings;
    load = new JobLoad(settings.maxConcurrentRuns());
  }

  void start() {
    // A process whose only work is its jobs must not exit.
    thread.setDaemon(false);
    ThreadStarts.soon(thread::start);
  }

  /**
   * Records the job's deployment in the table, and polls for it from now on. A running attempt of
   * an earlier runner stays the entry's candidate, so the two never campaign side by side.
   */
  void add(JobRunner runner) throws SQLException {
    runner.deployment().start();
    remove(runner.name());
    synchronized (this) {
      entries.computeIfAbsent(runner.name(), name -> new Entry(runner)).runner = runner;
    }
    wake();
  }

  /** Starts no further attempt of the job. Its entry stays until its candidate has ended. */
  void remove(String job) {
    Optional.ofNullable(entries.get(job)).ifPresent(it -> it.runner.retire());
    synchronized (this) {
      Optional.ofNullable(entries.get(job))
          .map(it -> it.candidate)
          .ifPresent(JobCandidate::withdraw);
    }
  }

  /** Drops the entries of unscheduled jobs that have no candidate, and returns the others. */
  private synchronized List<Entry> collectAll() {
    entries.values().forEach(JobScheduler::collect);
    entries.values().removeIf(it -> it.candidate == null && it.runner.isRetired());
    return List.copyOf(entries.values());
  }

  /** Keeps polling while it is drained. The result completes when the present campaigns have. */
  synchronized CompletableFuture<Void> setDrained(boolean value) {
    if (drained && !value) {
      entries.values().forEach(it -> it.mustDeploy = true);
    }
    drained = value;
    wake();
    return CompletableFuture.allOf(
        candidates()
            .filter(it -> value)
            .map(JobCandidate::drain)
            .toArray(CompletableFuture<?>[]::new));
  }

  void wake() {
    wakeUps.release();
  }

  /** The job as of the last poll, at the present time. Never blocks. */
  Optional<JobInfo> findInfo(String job) {
    Entry entry = entries.get(job);
    return entry == null
        ? Optional.empty()
        : lastPoll.flatMap(
            poll ->
                poll.reading()
                    .row(job)
                    .map(
                        row ->
                            JobPlan.info(entry.runner.plan().job().schedule(), row, poll.now())));
  }

  /** Never blocks, so it also reports a poll that does (L-6). */
  private List<WorkProblem> problems() {
    boolean isBlocked =
        tickStartNanos.stream().anyMatch(it -> System.nanoTime() - it > MAX_TICK.toNanos());
    Optional<String> table =
        pollError.or(
            () -> Optional.of(NO_TABLE + "the database does not answer.").filter(it -> isBlocked));
    return Stream.concat(
            table.map(it -> new WorkProblem(WorkProblem.Kind.CANNOT_START, "jobs", it)).stream(),
            entries.values().stream().flatMap(it -> it.watch.problems().stream()))
        .toList();
  }

  private void loop() {
    Observation reporting = settings.coordinator().reportProblems(this::problems);
    try (reporting) {
      while (!stopped) {
        if (settings.coordinator().health().state() == CoordinatorHealth.State.CLOSED) {
          LOG.log(Level.WARNING, "No job runs here any more, because the Incumbent was closed.");
          return;
        }
        wakeUps.drainPermits();
        tickStartNanos = OptionalLong.of(System.nanoTime());
        Duration untilNext = tick();
        tickStartNanos = OptionalLong.empty();
        sleep(untilNext);
      }
    } catch (InterruptedException e) {
      LOG.log(Level.WARNING, "No job runs here any more, because the thread was interrupted.");
    }
  }

  /** Waits until the next poll. Campaigns ahead start meanwhile, and need no poll of their own. */
  private void sleep(Duration duration) throws InterruptedException {
    long startNanos = System.nanoTime();
    long gapNanos = load.pollGap().toNanos();
    long totalNanos = duration.toNanos();
    while (!stopped) {
      long aheadNanos = campaignAhead();
      long leftNanos = Math.max(totalNanos, gapNanos) - (System.nanoTime() - startNanos);
      if (leftNanos <= 0) {
        return;
      }
      if (wakeUps.tryAcquire(Math.min(leftNanos, aheadNanos), TimeUnit.NANOSECONDS)) {
        totalNanos = 0;
      }
    }
  }

  /** Returns how long to sleep. */
  private Duration tick() {
    try {
      // Before the poll, so that it shows what these candidates wrote.
      List<Entry> polled = collectAll();
      upcoming.clear();
      long startNanos = System.nanoTime();
      Reading reading = settings.store().autoCommit(JobTable::readAll);
      Poll poll = new Poll(reading, System.nanoTime());
      load.polledIn(poll.nanos() - startNanos);
      lastPoll = Optional.of(poll);
      polled.forEach(it -> it.watch.checkRollback(reading, poll.nanos()));
      Duration sleep = dispatch(polled, poll);
      for (Entry entry : polled) {
        // Otherwise the old version of a blue/green deployment would store its schedule again.
        if (!drained && !entry.mustDeploy) {
          entry.runner.checkRow(reading);
        } else if (!drained && System.nanoTime() - entry.notBeforeNanos >= 0) {
          rejoin(entry, reading);
        }
        entry.watch.checkSlow(reading, settings.store(), entry.candidate);
        entry.watch.checkAbandoned(entry.runner.hungThreads());
      }
      if (pollError.isPresent()) {
        pollError = Optional.empty();
        LOG.log(Level.INFO, "The job table is available again.");
      }
      return sleep;
    } catch (SQLException | RuntimeException | Error e) {
      String detail = NO_TABLE + JobRunner.describe(e);
      if (pollError.isEmpty() && !stopped) {
        LOG.log(Level.WARNING, detail);
      }
      pollError = Optional.of(detail);
      return settings.pollInterval();
    }
  }

  private void rejoin(Entry entry, Reading reading) {
    // Cleared first, so that another drain and join in the meantime are not lost.
    entry.mustDeploy = false;
    try {
      entry.runner.rejoin(reading);
      wake();
    } catch (SQLException | RuntimeException | Error e) {
      entry.mustDeploy = true;
      backOff(entry, e);
    }
  }

  private static void collect(Entry entry) {
    JobCandidate candidate = entry.candidate;
    if (candidate != null && candidate.finished().isDone()) {
      entry.candidate = null;
      Throwable error = candidate.error();
      if (candidate.foundOccupied()) {
        long now = System.nanoTime();
        entry.occupied++;
        entry.occupiedNanos = now + Math.max(0, candidate.dueNanos() - now);
      } else if (error == null) {
        entry.errors = 0;
        entry.error = Optional.empty();
      } else {
        backOff(entry, error);
      }
    }
  }

  private static void backOff(Entry entry, Throwable error) {
    String detail =
        "Job '%s' could not be started, and is tried again: %s"
            .formatted(entry.runner.name(), JobRunner.describe(error));
    LOG.log(entry.errors == 0 ? Level.WARNING : Level.DEBUG, detail);
    entry.error = Optional.of(detail);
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
      if (candidate != null && row != null) {
        row.latest().ifPresent(candidate.runner()::stopIfCancelled);
      }
      if (row == null || at.isEmpty() || entry.runner.isRetired()) {
        Optional.ofNullable(candidate).ifPresent(JobCandidate::withdraw);
        entry.watch.clear(WorkProblem.Kind.CANNOT_START);
        continue;
      }
      if (!row.latest().equals(entry.latest)) {
        entry.latest = row.latest();
        entry.occupied = 0;
        entry.error = Optional.empty();
      }
      reportObstacle(entry, row, at.get(), now);
      if (at.get().isAfter(now)) {
        wakeAt = earlier(wakeAt, prepare(entry, row, at.get(), poll));
        continue;
      }
      if (candidate == null) {
        due.add(new DueJob(entry, at.get(), row));
        continue;
      }
      candidate.dueBy(poll.nanos());
      boolean expectsGrant =
          candidate.isCampaigning() && candidate.ageNanos() < load.patience().toNanos();
      if (!row.isRunning() && (expectsGrant || candidate.isElected())) {
        reserved++;
      }
    }
    wakeAt = earlier(wakeAt, campaignForDue(due, reserved, now));
    upcoming.sort(Comparator.comparingLong(it -> it.campaignNanos() - poll.nanos()));
    return Duration.between(poll.now(), wakeAt);
  }

  /** Plans or updates the campaign ahead of a run that is not due yet, and returns when to poll. */
  private Instant prepare(Entry entry, JobRow row, Instant at, Poll poll) {
    Instant now = poll.reading().now();
    JobCandidate candidate = entry.candidate;
    if (candidate != null) {
      if (candidate.isAhead() && at.isBefore(now.plus(MAX_LEAD).plus(MIN_LEAD))) {
        candidate.dueBy(poll.nanosAt(at));
      } else {
        candidate.withdraw();
      }
    } else if (at.isBefore(now.plus(MAX_LEAD).plus(settings.pollInterval()))
        && !at.equals(entry.campaignedAheadFor)
        && entry.runner.plan().mayLeadAhead(row, at)) {
      double idleShare = (double) load.freeSlots() / settings.maxConcurrentRuns();
      long spreadNanos = (long) (MAX_LEAD.minus(MIN_LEAD).toNanos() * entry.leadShare * idleShare);
      long dueNanos = poll.nanosAt(at);
      upcoming.add(
          new UpcomingJob(entry, at, dueNanos, dueNanos - MIN_LEAD.toNanos() - spreadNanos));
    }
    boolean hasRunner = entry.occupied > 0 || (candidate != null && candidate.isElected());
    return hasRunner ? at.plus(load.shortRun()) : at.plusMillis(jitterMillis);
  }

  /** Starts the campaigns whose time has come, and returns the nanoseconds until the next. */
  private synchronized long campaignAhead() {
    if (upcoming.isEmpty()) {
      return Long.MAX_VALUE;
    }
    List<JobCandidate> ahead = candidates().filter(JobCandidate::isAhead).toList();
    long elected = ahead.stream().filter(JobCandidate::isElected).count();
    long campaigning = ahead.size() - elected;
    while (!stopped && !upcoming.isEmpty() && elected < settings.maxElectedAhead()) {
      UpcomingJob job = upcoming.get(0);
      long now = System.nanoTime();
      if (job.campaignNanos() - now > 0) {
        return job.campaignNanos() - now;
      }
      if (campaigning >= Math.min(MAX_CAMPAIGNS_AHEAD, settings.maxElectedAhead() - elected)) {
        return CHECK_INTERVAL.toNanos();
      }
      upcoming.remove(0);
      if (job.dueNanos() - now > 0 && mayCampaign(job.entry())) {
        job.entry().campaignedAheadFor = job.at();
        job.entry().leadShare = ThreadLocalRandom.current().nextDouble();
        campaign(job.entry(), Kind.AHEAD, job.dueNanos());
        campaigning++;
      }
    }
    return Long.MAX_VALUE;
  }

  private boolean mayCampaign(Entry entry) {
    return !stopped
        && !drained
        && !entry.mustDeploy
        && !entry.runner.isRetired()
        && load.freeSlots() > 0
        && System.nanoTime() - entry.notBeforeNanos >= 0
        && !entry.runner.hasTooManyHungThreads();
  }

  /** Campaigns oldest first, and returns when to look again. */
  private Instant campaignForDue(List<DueJob> due, int alreadyReserved, Instant now) {
    Collections.shuffle(due, ThreadLocalRandom.current());
    due.sort(Comparator.comparing(DueJob::at));
    Instant wakeAt = Instant.MAX;
    int reserved = alreadyReserved;
    for (DueJob job : due) {
      if (!mayCampaign(job.entry())) {
        continue;
      }
      int free = load.freeSlots();
      Instant turn = turn(job, settings.maxConcurrentRuns() - free + reserved, now);
      if (turn.isAfter(now)) {
        // The leader's run needs a standby soon after it has started.
        boolean expectsStart = job.entry().occupied == 1;
        wakeAt = earlier(wakeAt, expectsStart ? earlier(turn, now.plus(load.shortRun())) : turn);
      } else if (job.row().isRunning()) {
        // A standby must see the leader alive before fast failover can replace it.
        campaign(job.entry(), Kind.STANDBY, System.nanoTime());
      } else if (reserved >= free) {
        wakeAt = earlier(wakeAt, now.plus(load.shortRun()));
      } else {
        Kind kind = job.entry().occupied < MAX_OCCUPIED ? Kind.IF_VACANT : Kind.STANDBY;
        campaign(job.entry(), kind, System.nanoTime());
        reserved++;
      }
    }
    if (reserved >= load.freeSlots()) {
      // Runs that are elected ahead would overtake those that already wait for a slot.
      upcoming.clear();
    }
    if (due.isEmpty()) {
      jitterMillis = ThreadLocalRandom.current().nextInt(JITTER_MILLIS);
    }
    return wakeAt;
  }

  /** When this replica may campaign for a job that is due. */
  private Instant turn(DueJob job, int busy, Instant now) {
    if (job.row().isRunning()) {
      Instant startedAt = job.row().latest().orElseThrow().startedAt();
      return startedAt.isAfter(now) ? now : startedAt.plus(load.shortRun());
    }
    Entry entry = job.entry();
    if (entry.occupied > 0) {
      // Long enough for a leader that finds no slot to resign.
      long waitNanos = load.patience().toNanos() * 3 / 2 * Math.min(entry.occupied, MAX_OCCUPIED);
      return now.plusNanos(entry.occupiedNanos + waitNanos - System.nanoTime());
    }
    return job.at().plusMillis(jitterMillis + Math.min(busy * BUSY_MILLIS, MAX_BUSY_MILLIS));
  }

  private void campaign(Entry entry, Kind kind, long dueNanos) {
    try {
      JobCandidate candidate = new JobCandidate(entry.runner, settings, load, kind, dueNanos);
      entry.candidate = candidate;
      var unused =
          candidate
              .finished()
              .thenRun(
                  () -> {
                    if (!candidate.foundOccupied()
                        || candidate.dueNanos() - System.nanoTime() < 0) {
                      wake();
                    }
                  });
    } catch (RuntimeException | OutOfMemoryError e) {
      backOff(entry, e);
    }
  }

  private Stream<JobCandidate> candidates() {
    return entries.values().stream().flatMap(it -> Stream.ofNullable(it.candidate));
  }

  /** An error counts as soon as a run is due, and any other obstacle once the run is late. */
  private void reportObstacle(Entry entry, JobRow row, Instant dueAt, Instant now) {
    Optional<String> late = warnIfLate(entry, row, dueAt, now).filter(it -> !row.isRunning());
    // A standby that has rejoined is not affected by its earlier error.
    boolean isStandingBy = row.isRunning() && isStuck(entry.candidate);
    entry.watch.set(
        WorkProblem.Kind.CANNOT_START,
        entry.error.filter(it -> !dueAt.isAfter(now) && !isStandingBy).or(() -> late));
  }

  /**
   * Returns why the job is late. Logs that once per instant that has not started, and once per run
   * that is in the next one's way.
   */
  private Optional<String> warnIfLate(Entry entry, JobRow row, Instant dueAt, Instant now) {
    Instant since = row.isRunning() ? entry.runner.plan().nextInstant(row, now).orElse(now) : dueAt;
    if (since.plus(WARN_AFTER).isAfter(now) || dueAt.plus(WARN_AFTER).isAfter(now)) {
      return Optional.empty();
    }
    String why;
    if (row.isRunning()) {
      why = "its previous run on " + row.latest().orElseThrow().runner() + " has not ended";
    } else if (drained) {
      why = "this replica is out of service, and no other has started it";
    } else if (load.freeSlots() == 0) {
      why = "this replica runs its maximum of " + settings.maxConcurrentRuns() + " jobs";
    } else if (entry.runner.hasTooManyHungThreads()) {
      why = "earlier attempts still hang on this replica, which needs a restart";
    } else if (entry.errors > 0 || isStuck(entry.candidate)) {
      why =
          "no replica could lead it; the coordinator is " + settings.coordinator().health().state();
    } else {
      return Optional.empty();
    }
    String detail =
        "Job '%s' has been due since %s, but %s.".formatted(entry.runner.name(), since, why);
    if (!since.equals(entry.warnedOf)) {
      entry.warnedOf = since;
      LOG.log(Level.WARNING, detail);
    }
    return Optional.of(detail);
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
    candidates().forEach(it -> it.runner().shutDown());
    try {
      awaitCandidates(settings.shutdownTimeout());
    } finally {
      candidates().forEach(it -> it.runner().cancel());
    }
    awaitCandidates(JobAttempt.CANCEL_GRACE.plusSeconds(2));
  }

  private void awaitCandidates(Duration limit) throws InterruptedException {
    long endNanos = System.nanoTime() + limit.toNanos();
    while (true) {
      List<JobCandidate> open = candidates().filter(it -> !it.finished().isDone()).toList();
      open.forEach(JobCandidate::withdraw);
      if (open.isEmpty() || System.nanoTime() - endNanos >= 0) {
        return;
      }
      TimeUnit.NANOSECONDS.sleep(CHECK_INTERVAL.toNanos());
    }
  }
}
