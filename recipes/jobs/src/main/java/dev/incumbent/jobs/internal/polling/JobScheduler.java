package dev.incumbent.jobs.internal.polling;

import static dev.incumbent.jobs.internal.JobLog.LOG;

import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.jobs.CronSchedule;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.internal.JobHold;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.polling.JobDispatcher.Poll;
import dev.incumbent.jobs.internal.polling.JobDispatcher.Upkeep;
import dev.incumbent.jobs.internal.problems.JobWatch;
import dev.incumbent.jobs.internal.runner.JobReporter;
import dev.incumbent.jobs.internal.runner.JobRunner;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.table.JobTable;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.Interrupts;
import dev.incumbent.threads.internal.ThreadStarts;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One replica's polling thread. It reads all jobs with one query, and does what {@link
 * JobDispatcher} decides, which it calls only under its lock. Safety does not depend on either: the
 * leader reads the row again under the fence.
 *
 * <p>It repeats {@code startPoll}, one query, {@code polled}, {@code takeUpkeep} for each job, and
 * {@code endPoll}. It then calls {@code advance} and sleeps for as long as that returns, until it
 * is time to poll.
 */
public final class JobScheduler implements JobDispatcher.Host {
  private static final Duration CHECK_INTERVAL = Duration.ofMillis(20);
  private static final Duration MAX_TICK = Duration.ofSeconds(30);
  private static final String NO_TABLE = "No job starts here until the job table is available: ";

  private final class Entry implements JobDispatcher.Job {
    final JobWatch watch;
    volatile JobRunner runner;

    /** The latest, which may have ended. */
    volatile @Nullable JobCandidate candidate;

    Entry(JobRunner runner) {
      this.runner = runner;
      watch = new JobWatch(runner.name());
    }

    /** A running job needs a thread only until this replica leads it or stands by. */
    boolean isDue(Reading reading) {
      boolean hasCandidate =
          Optional.ofNullable(candidate).filter(it -> !it.isFinished()).isPresent();
      return reading
          .row(runner.name())
          .filter(it -> !it.isRunning() || !hasCandidate)
          .flatMap(it -> plan().dueAt(it, reading.now()))
          .filter(it -> !it.isAfter(reading.now()))
          .isPresent();
    }

    @Override
    public JobPlan plan() {
      return runner.plan();
    }

    @Override
    public Optional<Duration> findLease(Instant at) {
      Optional<Duration> lease =
          CoordinatorWiring.of(settings.coordinator()).findTtl(runner.longerTtl());
      return CoordinatorWiring.of(settings.coordinator())
              .findTtl(runner.longerTtl(at))
              .equals(lease)
          ? lease
          : Optional.empty();
    }

    @Override
    public boolean isRetired() {
      return runner.isRetired();
    }

    @Override
    public JobHold hold() {
      return settings.hold(runner.name());
    }

    @Override
    public boolean hasTooManyHungThreads() {
      return runner.hasTooManyHungThreads();
    }

    @Override
    public JobCampaign campaign(JobCampaign.Kind kind, long dueNanos) {
      JobCandidate started = new JobCandidate(runner, settings, load, slots, kind, dueNanos);
      candidate = started;
      var _ = started.finished().thenRun(() -> ended(started));
      return started;
    }

    @Override
    public void setObstacle(Optional<String> detail) {
      watch.set(WorkProblem.Kind.CANNOT_START, detail);
    }
  }

  private final JobSettings settings;
  private final Map<String, Entry> entries = new ConcurrentHashMap<>();
  private final JobLoad load = new JobLoad();
  private final RunSlots slots;
  private final JobDispatcher dispatcher;
  private final Semaphore wakeUps = new Semaphore(0);

  /** A process whose only work is its jobs must not exit. */
  private final Thread thread = Daemon.keepingAlive("incumbent-jobs", this::loop);

  private volatile Optional<Poll> lastPoll = Optional.empty();
  private volatile boolean stopped;
  private volatile Optional<String> pollError = Optional.empty();
  private volatile OptionalLong tickStartNanos = OptionalLong.empty();

  public JobScheduler(JobSettings settings) {
    this.settings = settings;
    slots = new RunSlots(settings.runSlots(), load);
    dispatcher =
        new JobDispatcher(
            this,
            load,
            new Random(),
            settings.pollInterval(),
            settings.maxConcurrentRuns(),
            settings.maxElectedAhead());
  }

  @Override
  public int freeSlots() {
    return slots.free();
  }

  @Override
  public CoordinatorHealth.State coordinatorState() {
    return settings.coordinator().health().state();
  }

  @Override
  public void warn(String message, boolean isRepeated) {
    LOG.log(isRepeated ? Level.DEBUG : Level.WARNING, message);
  }

  public void start() {
    ThreadStarts.soon(thread::start);
  }

  /**
   * Records the job's deployment in the table, and polls for it from now on. A running attempt of
   * an earlier runner stays the entry's candidate, so the two never campaign side by side.
   */
  public void add(JobRunner runner, boolean isDrained) throws SQLException {
    runner.deployment().start(isDrained);
    remove(runner.name());
    synchronized (this) {
      Entry entry = entries.computeIfAbsent(runner.name(), _ -> new Entry(runner));
      entry.runner = runner;
      dispatcher.add(entry, System.nanoTime());
    }
    wake();
  }

  /** Starts no further attempt of the job. Its entry stays until its candidate has ended. */
  public void remove(String job) {
    Optional.ofNullable(entries.get(job)).ifPresent(it -> it.runner.retire());
    synchronized (this) {
      Optional.ofNullable(entries.get(job))
          .map(it -> it.candidate)
          .filter(it -> !it.isFinished())
          .ifPresent(JobCandidate::withdraw);
    }
  }

  /** Keeps polling while it is drained. The result completes when the present campaigns have. */
  public synchronized CompletableFuture<Void> setDrained(boolean value) {
    dispatcher.setDrained(value);
    wake();
    return CompletableFuture.allOf(
        candidates()
            .filter(_ -> value)
            .map(JobCandidate::finished)
            .toArray(CompletableFuture<?>[]::new));
  }

  private void ended(JobCampaign campaign) {
    if (dispatcher.wakes(campaign, System.nanoTime())) {
      wake();
    }
  }

  public void wake() {
    wakeUps.release();
  }

  /** The job as of the last poll, at the present time. Never blocks. */
  public Optional<JobInfo> findInfo(String job) {
    Entry entry = entries.get(job);
    Poll poll = lastPoll.orElse(null);
    if (entry == null || poll == null) {
      return Optional.empty();
    }
    Instant now = poll.reading().now().plusNanos(System.nanoTime() - poll.nanos());
    return poll.reading().row(job).map(it -> JobPlan.info(entry.plan().schedule(it), it, now));
  }

  /** Never blocks, so it also reports a poll that does (L-6). */
  private List<WorkProblem> problems() {
    boolean isBlocked =
        tickStartNanos.stream().anyMatch(it -> System.nanoTime() - it > MAX_TICK.toNanos());
    Optional<String> table =
        pollError.or(
            () -> Optional.of(NO_TABLE + "the database does not answer.").filter(_ -> isBlocked));
    return Stream.concat(
            table.map(it -> new WorkProblem(WorkProblem.Kind.CANNOT_START, "jobs", it)).stream(),
            entries.values().stream().flatMap(it -> it.watch.problems().stream()))
        .toList();
  }

  private void loop() {
    Observation reporting =
        CoordinatorWiring.of(settings.coordinator()).reportProblems(this::problems);
    try (reporting) {
      Daemon.lasting(this::pollUntilStopped).run();
    }
  }

  private void pollUntilStopped() {
    try {
      while (!stopped) {
        CoordinatorHealth health = settings.coordinator().health();
        if (health.state() == CoordinatorHealth.State.CLOSED) {
          LOG.log(Level.WARNING, "No job runs here any more, because " + health.why() + ".");
          return;
        }
        wakeUps.drainPermits();
        tickStartNanos = OptionalLong.of(System.nanoTime());
        tick();
        tickStartNanos = OptionalLong.empty();
        sleep();
      }
    } catch (InterruptedException _) {
      LOG.log(Level.WARNING, "No job runs here any more, because the thread was interrupted.");
    }
  }

  /** Waits until the next poll. Campaigns ahead start meanwhile, and need no poll of their own. */
  private void sleep() throws InterruptedException {
    long waitNanos = advance(false);
    while (!stopped && waitNanos > 0) {
      waitNanos = advance(wakeUps.tryAcquire(waitNanos, TimeUnit.NANOSECONDS));
    }
  }

  private synchronized long advance(boolean isWoken) {
    long nanos = System.nanoTime();
    long waitNanos = dispatcher.advance(isWoken, nanos);
    // Starting campaigns takes time.
    return waitNanos <= 0 ? 0 : Math.max(1, waitNanos - (System.nanoTime() - nanos));
  }

  private synchronized List<Entry> startPoll() {
    List<Entry> polled =
        dispatcher.startPoll(System.nanoTime()).stream().map(Entry.class::cast).toList();
    entries.values().retainAll(Set.copyOf(polled));
    return polled;
  }

  private void tick() {
    try {
      List<Entry> polled = startPoll();
      Reading reading = settings.access().autoCommit(JobTable::readAll);
      Poll poll = new Poll(reading, System.nanoTime());
      lastPoll = Optional.of(poll);
      for (Entry entry : polled) {
        Optional<CronSchedule> own =
            reading.row(entry.runner.name()).flatMap(entry.plan()::schedule);
        entry.watch.checkRollback(reading, own, poll.nanos());
        JobCandidate candidate = entry.candidate;
        if (candidate != null) {
          reading
              .row(entry.runner.name())
              .flatMap(JobRow::latest)
              .ifPresent(candidate.runner()::stopIfCancelled);
        }
      }
      if (settings.maxConcurrentRuns() == 1) {
        boolean isJobDue = polled.stream().anyMatch(it -> it.isDue(reading));
        settings.turns().notePoll(isJobDue, freeSlots() > 0);
      }
      synchronized (this) {
        dispatcher.polled(polled, poll);
      }
      for (Entry entry : polled) {
        if (slots.free() == 0) {
          entry.runner.reporter().noteFullSlots(reading);
        }
        keepUp(entry, reading);
        JobCandidate candidate = entry.candidate;
        entry.watch.checkSlow(
            reading, settings.access(), candidate == null ? null : candidate.runner());
        entry.watch.checkAbandoned(entry.runner.hungThreads());
      }
      if (pollError.isPresent()) {
        pollError = Optional.empty();
        LOG.log(Level.INFO, "The job table is available again.");
      }
    } catch (SQLException | RuntimeException | Error e) {
      String detail = NO_TABLE + JobReporter.describe(e);
      if (pollError.isEmpty() && !stopped) {
        LOG.log(Level.WARNING, detail);
      }
      pollError = Optional.of(detail);
    }
    synchronized (this) {
      dispatcher.endPoll(pollError.isPresent(), System.nanoTime());
    }
  }

  private void keepUp(Entry entry, Reading reading) throws SQLException {
    Upkeep upkeep;
    synchronized (this) {
      upkeep = dispatcher.takeUpkeep(entry, System.nanoTime());
    }
    if (upkeep == Upkeep.CHECK) {
      entry.runner.checkRow(reading);
    } else if (upkeep == Upkeep.DEPLOY) {
      try {
        entry.runner.rejoin(reading);
        wake();
      } catch (SQLException | RuntimeException | Error e) {
        synchronized (this) {
          dispatcher.deployFailed(entry, e, System.nanoTime());
        }
      }
    }
  }

  private Stream<JobCandidate> candidates() {
    return entries.values().stream().flatMap(it -> Stream.ofNullable(it.candidate));
  }

  public void stop() {
    synchronized (this) {
      stopped = true;
      dispatcher.stop();
    }
    wake();
    finish(_ -> true);
  }

  /** Lets these jobs' attempts finish within the shutdown timeout, and then cancels them. */
  public void finish(Predicate<String> jobs) {
    List<JobCandidate> ending = candidates().filter(it -> jobs.test(it.runner().name())).toList();
    ending.forEach(it -> it.runner().shutDown());
    Interrupts.deferDuring(() -> awaitOrCancel(ending));
  }

  private void awaitOrCancel(List<JobCandidate> ending) {
    try {
      try {
        await(ending, settings.shutdownTimeout());
      } finally {
        ending.forEach(it -> it.runner().cancel());
      }
      await(ending, JobSettings.CANCEL_GRACE.plusSeconds(2));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static void await(List<JobCandidate> ending, Duration limit) throws InterruptedException {
    long endNanos = System.nanoTime() + limit.toNanos();
    while (true) {
      List<JobCandidate> open = ending.stream().filter(it -> !it.isFinished()).toList();
      open.forEach(JobCandidate::withdraw);
      if (open.isEmpty() || System.nanoTime() - endNanos >= 0) {
        return;
      }
      TimeUnit.NANOSECONDS.sleep(CHECK_INTERVAL.toNanos());
    }
  }
}
