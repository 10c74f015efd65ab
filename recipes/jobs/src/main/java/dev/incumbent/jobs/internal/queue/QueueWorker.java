package dev.incumbent.jobs.internal.queue;

import static dev.incumbent.jobs.internal.JobLog.LOG;

import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.fencing.internal.SqlFence;
import dev.incumbent.jobs.JobListener;
import dev.incumbent.jobs.QueueInfo;
import dev.incumbent.jobs.internal.CommitTasks;
import dev.incumbent.jobs.internal.JobHold;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.ShutdownSafeLog;
import dev.incumbent.jobs.internal.queue.LocalWorkers.WakeUp;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Claimed;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Dispatch;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Findings;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Held;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Request;
import dev.incumbent.jobs.internal.queue.QueueNames.Survey;
import dev.incumbent.jobs.internal.queue.QueueSlots.Tenure;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.Interrupts;
import dev.incumbent.threads.internal.ThreadStarts;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One replica's thread for queued jobs. It holds a slot, polls, claims what {@link QueueDispatcher}
 * decides, and gives each attempt a thread. Other threads reach the dispatcher through {@link
 * #events}. Safety depends on none of this, but on the slot's fence and on each row's claim.
 */
public final class QueueWorker {
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long CHECK_MILLIS = 20;

  /** A secondary replica leaves a row to the others for this long (J-6). */
  private static final long SECONDARY_MILLIS = 2_000;

  /** A test that runs a name's rows up to a time. */
  private record Trial(String job, long upTo, CompletableFuture<Boolean> done) {}

  private final JobSettings settings;
  private final QueueDatabase database;
  private final QueueReporter reporter;
  private final QueueSlots slots;
  private final Map<String, QueueHandler> handlers = new ConcurrentHashMap<>();
  private final Set<QueueAttempt> attempts = ConcurrentHashMap.newKeySet();
  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private final ExecutorService threads = Daemon.cachedPool("incumbent-queue-attempt");
  private final Consumer<WakeUp> wakeUps = this::wake;
  private final QueueWatch watch = new QueueWatch(handlers, attempts);

  /** A process whose only work is its queue must not exit. */
  private final Thread thread = Daemon.keepingAlive("incumbent-queue", this::loop);

  /** The names that are being removed, whose attempts are asked to stop. */
  private final Set<String> leaving = ConcurrentHashMap.newKeySet();

  /** Wake-ups that are in {@link #events}, so that a burst of calls adds only one. */
  private final Set<WakeUp> pending = ConcurrentHashMap.newKeySet();

  private volatile boolean isDrained;
  private volatile boolean isStopped;
  private volatile @Nullable Trial trial;

  /** The database's time less this process's monotonic one, as of the last poll. */
  private volatile long clockOffsetMillis = System.currentTimeMillis() - monotonicMillis();

  // Only the worker's thread uses the rest.
  private @Nullable Shift shift;
  private long pollNanos = System.nanoTime();
  private long refreshNanos = System.nanoTime();
  private final long startNanos = System.nanoTime();

  public QueueWorker(JobSettings settings, QueueDatabase database, JobListener listener) {
    this.settings = settings;
    this.database = database;
    reporter = new QueueReporter(settings.candidate().value(), listener, new ShutdownSafeLog());
    slots = new QueueSlots(settings, this::rescueAll, this::wake);
  }

  /**
   * Stores the name, and runs its rows from now on.
   *
   * @param drained if true, the replica neither needs nor takes the name yet
   */
  public void add(QueueHandler handler, boolean drained) throws SQLException {
    if (!drained) {
      var _ = database.onNames(it -> handler.admit(it, settings));
    }
    isDrained = drained;
    leaving.remove(handler.name());
    handlers.put(handler.name(), handler);
    if (thread.getState() == Thread.State.NEW) {
      thread.start();
    }
    pollNow();
  }

  /** Starts no further attempt of the name. */
  public void remove(String job) {
    handlers.remove(job);
    wake();
  }

  /** The result completes when the attempts that are running or just starting have ended. */
  public CompletableFuture<Void> setDrained(boolean value) {
    isDrained = value;
    pollNow();
    CompletableFuture<Void> idle = new CompletableFuture<>();
    if (value) {
      Daemon.start(
          "incumbent-queue-drain",
          () -> {
            var _ = awaitAttempts(_ -> true, ChronoUnit.DECADES.getDuration());
            idle.complete(null);
          });
    }
    return value ? idle : CompletableFuture.completedFuture(null);
  }

  public void pollNow() {
    events.add(() -> refreshNanos = pollNanos = System.nanoTime());
  }

  private void wake() {
    events.add(() -> {});
  }

  private void wake(WakeUp wakeUp) {
    if (handlers.containsKey(wakeUp.job()) && pending.add(wakeUp)) {
      events.add(() -> {
        pending.remove(wakeUp);
        Optional.ofNullable(shift)
            .ifPresent(it -> it.dispatcher.wake(wakeUp.job(), wakeUp.due(), horizon()));
      });
    }
  }

  /** The name's counts, which are at most 10 s old. Never blocks. */
  public Optional<QueueInfo> findInfo(String job) {
    return watch.findInfo(job);
  }

  /**
   * Runs a name's rows that are due by that time, until {@code done} completes, as it does when
   * none is left.
   */
  public void runUpTo(String job, Instant time, CompletableFuture<Boolean> done) {
    Trial started = new Trial(job, time.toEpochMilli(), done);
    events.add(() -> {
      trial = started;
      pollNanos = System.nanoTime();
    });
  }

  private Optional<Trial> findTrial() {
    return Optional.ofNullable(trial).filter(it -> !it.done().isDone());
  }

  private static long monotonicMillis() {
    return System.nanoTime() / 1_000_000;
  }

  /** Never ahead of the database's clock, unless that has gone back since the last poll. */
  private long now() {
    return monotonicMillis() + clockOffsetMillis;
  }

  /** Up to when rows are due. */
  private long horizon() {
    return findTrial()
        .map(Trial::upTo)
        .orElse(now() - (settings.secondary() ? SECONDARY_MILLIS : 0));
  }

  private void loop() {
    LocalWorkers.ALL.add(wakeUps);
    try (var _ =
        CoordinatorWiring.of(settings.coordinator())
            .reportProblems(() -> watch.problems(slots.findProblem()))) {
      Daemon.lasting(this::workUntilStopped).run();
    } finally {
      LocalWorkers.ALL.remove(wakeUps);
      slots.close();
      threads.shutdown();
    }
  }

  private void workUntilStopped() {
    try {
      while (!isStopped) {
        CoordinatorHealth health = settings.coordinator().health();
        if (health.state() == CoordinatorHealth.State.CLOSED && attempts.isEmpty()) {
          LOG.log(Level.WARNING, "No queued job runs here any more, because " + health.why() + ".");
          return;
        }
        long waitNanos = step();
        for (var it = events.poll(waitNanos, TimeUnit.NANOSECONDS);
            it != null;
            it = events.poll()) {
          it.run();
        }
      }
    } catch (InterruptedException _) {
      LOG.log(
          Level.WARNING, "No queued job runs here any more, because the thread was interrupted.");
    }
  }

  /** Sends at most one poll and one claim, and returns how long to wait for an event. */
  private long step() {
    Map<String, Integer> startable = startable();
    boolean isFast = isFast();
    boolean wantsSlot = handlers.keySet().stream().anyMatch(this::isInService);
    Tenure tenure = slots.tenure();
    if (shift == null && tenure != null) {
      shift = new Shift(tenure);
      refreshNanos = pollNanos = System.nanoTime();
    }
    Shift own = shift;
    // A slot with fast failover must not run a handler that was added later and forbids it.
    boolean mayClaim =
        own != null
            && wantsSlot
            && !own.slot().stopSignal().isSet()
            && (isFast || !own.tenure.isFast());
    if (own != null && !mayClaim && attempts.isEmpty()) {
      slots.release(own.tenure);
      shift = null;
    }
    slots.seek(wantsSlot, isFast);
    long before = horizon();
    try {
      if (System.nanoTime() - pollNanos >= 0) {
        try {
          poll(wantsSlot, isFast);
        } finally {
          // From its end, or polls that outlast the interval would leave no time for a claim.
          pollNanos = System.nanoTime() + settings.pollInterval().toNanos();
        }
        return 0;
      } else if (own != null && mayClaim && own.claim(startable, !isFast)) {
        return 0;
      }
    } catch (SQLException | RuntimeException e) {
      watch.failed(e, isStopped);
    }
    long dueMillis = own == null ? Long.MAX_VALUE : own.dispatcher.nextTime(before) - horizon();
    if (own != null && mayClaim && own.lacksThread) {
      dueMillis = Math.min(dueMillis, CHECK_MILLIS);
    }
    return Math.min(pollNanos - System.nanoTime(), TimeUnit.MILLISECONDS.toNanos(dueMillis));
  }

  /** Leaves a thread to the scheduled jobs, or shares the only one with them. */
  private int spareThreads() {
    int free = settings.runSlots().availablePermits();
    if (settings.maxConcurrentRuns() > 1) {
      return free - 1;
    }
    return free > 0 && !settings.runSlots().hasQueuedThreads() && settings.turns().isQueuesTurn()
        ? 1
        : 0;
  }

  private boolean isInService(String job) {
    JobHold hold = settings.hold(job);
    boolean isHeld =
        hold == JobHold.STARTING
            ? System.nanoTime() - startNanos < JobHold.MAX_STARTING.toNanos()
            : hold != JobHold.NONE;
    return !isDrained
        && !leaving.contains(job)
        && !isHeld
        && (settings.cronEnabled() || trial != null);
  }

  /** The batch sizes of the names that may start now. */
  private Map<String, Integer> startable() {
    // In this order: an attempt reports its failure, which ends a test, before it is removed.
    List<QueueHandler> busy =
        trial == null ? List.of() : attempts.stream().map(it -> it.handler).toList();
    Optional<Trial> testing = findTrial();
    Map<String, Integer> sizes = new HashMap<>();
    for (QueueHandler it : handlers.values()) {
      if (it.isAdmitted
          && isInService(it.name())
          && it.hungThreads() < QueueHandler.MAX_HUNG_THREADS
          && testing
              .map(test -> test.job().equals(it.name()) && !busy.contains(it))
              .orElse(settings.cronEnabled())) {
        sizes.put(it.name(), it.batchSize);
      }
    }
    return sizes;
  }

  /** On the built-in cluster, a short pause would abort every attempt. */
  private boolean isFast() {
    return !settings.coordinator().capabilities().suspects()
        && handlers.values().stream().allMatch(QueueHandler::allowsFastFailover);
  }

  private void poll(boolean wantsSlot, boolean isFast) throws SQLException {
    Survey survey = database.onNames(QueueNames::poll);
    clockOffsetMillis = survey.now() - monotonicMillis() - 1;
    for (QueueHandler handler : handlers.values()) {
      if (!isDrained && (!handler.isAdmitted || !survey.names().containsKey(handler.name()))) {
        watch.admit(handler, () -> database.onNames(it -> handler.admit(it, settings)));
      }
    }
    Shift own = shift;
    if (own != null) {
      Findings found = own.dispatcher.polled(survey.toPoll(), handlers.keySet());
      own.hasPolled = findTrial().orElse(null);
      attempts.forEach(it -> it.stopIfGone(found.gone()));
      slots.standBy(wantsSlot ? found.stalled() : Set.of(), wantsSlot && isFast);
      if (!own.slot().remaining().isZero()) {
        own.results.rescue(found.orphans());
      }
    }
    if (System.nanoTime() - refreshNanos >= 0) {
      refreshNanos = System.nanoTime() + REFRESH_NANOS;
      watch.counted(database.onNames(it -> it.describe(survey, handlers.keySet())));
      if (own != null && isFast) {
        slots.refresh();
      }
    }
    if (own == null || !own.isClaimFailing || survey.toPoll().earliest().isEmpty()) {
      watch.recovered();
    }
  }

  /** Runs on that slot's leader thread. What it leaves, the next poll finds again. */
  private void rescueAll(Leadership slot) {
    try {
      Map<Held, Boolean> orphans = new HashMap<>();
      database.onNames(QueueNames::poll).held().stream()
          .filter(it -> it.claim().slot().equals(slot.election().value()))
          .forEach(it -> orphans.put(it, true));
      new QueueResults(database, settings.database(), slot).rescue(orphans);
    } catch (SQLException | IncumbentException e) {
      LOG.log(Level.DEBUG, "The rows of " + slot.election() + " were not freed.", e);
    }
  }

  /** The work under one leadership of the replica's own slot. */
  private final class Shift implements QueueAttempt.Host {
    final Tenure tenure;
    final QueueResults results;
    final QueueDispatcher dispatcher;

    /** The last claim has failed, so a poll that succeeds is no recovery. */
    boolean isClaimFailing;

    /** The scheduled jobs have all threads. No event reports the end of that. */
    boolean lacksThread;

    /** When a claim last showed that the fence has this grant. */
    long grantedNanos = System.nanoTime();

    /** The test that was running at the last poll. */
    @Nullable Trial hasPolled;

    Shift(Tenure tenure) {
      this.tenure = tenure;
      results = new QueueResults(database, settings.database(), tenure.leadership());
      // The fences of H2 and SQLite serialize the transactions of one election.
      boolean isSerial = Set.of(SqlDialect.H2, SqlDialect.SQLITE).contains(database.dialect());
      int limit = isSerial ? 1 : Math.max(1, settings.maxConcurrentRuns() - 1);
      dispatcher = new QueueDispatcher(slot().election().value(), slot().token().value(), limit);
      var _ =
          slot()
              .stopSignal()
              .asStage()
              .thenAccept(cause -> {
                attempts.stream()
                    .filter(it -> it.leadership.grant().equals(slot().grant()))
                    .forEach(it -> it.leadership.signalStop(cause));
                wake();
              });
    }

    Leadership slot() {
      return tenure.leadership();
    }

    /** Returns whether it has sent a claim. */
    boolean claim(Map<String, Integer> startable, boolean flushes) throws SQLException {
      Semaphore shared = settings.runSlots();
      long upTo = horizon();
      Optional<Trial> testing = findTrial();
      int spare = spareThreads();
      lacksThread = spare <= 0 && attempts.isEmpty();
      int free = testing.isPresent() ? Math.min(spare, 1) : spare;
      Optional<Request> request =
          dispatcher.nextClaim(startable, handlers.size(), free, QueueCalls.randomId(), upTo);
      if (request.isEmpty()) {
        testing
            .filter(it -> it.equals(hasPolled) && dispatcher.isIdle(it.job(), upTo))
            .ifPresent(it -> it.done().complete(true));
        return false;
      }
      QueueHandler handler = handlers.get(request.get().job());
      if (handler != null && shared.tryAcquire(request.get().threads())) {
        int started = 0;
        try {
          isClaimFailing = true;
          List<Claimed> rows =
              send(
                  request.get(),
                  testing.isPresent() || settings.secondary() ? upTo : null,
                  flushes);
          isClaimFailing = false;
          Dispatch dispatch = dispatcher.claimed(request.get(), rows, upTo);
          started = dispatch.attempts().size();
          dispatch.attempts().forEach(it -> start(new QueueAttempt(handler, it, this)));
          giveBack(request.get(), dispatch);
        } finally {
          shared.release(request.get().threads() - started);
        }
      }
      return true;
    }

    private List<Claimed> send(Request request, @Nullable Long upTo, boolean flushes)
        throws SQLException {
      String lock = ((SqlFence) settings.database().fence()).findLockQuery().orElse("");
      boolean isOneStatement = database.dialect() == SqlDialect.POSTGRESQL && !lock.isEmpty();
      QueueDatabase.Work<QueueTable, List<Claimed>> claim =
          it ->
              isOneStatement
                  ? it.claimIfGranted(request, upTo, lock, slot())
                  : it.claim(request, upTo);
      try {
        // A stale grant finds no row in autocommit mode. Only a transaction reports it.
        if (isOneStatement && !flushes && System.nanoTime() - grantedNanos < REFRESH_NANOS) {
          List<Claimed> rows = database.onRows(claim);
          grantedNanos = rows.isEmpty() ? grantedNanos : System.nanoTime();
          return rows;
        }
        List<Claimed> rows = database.fenced(settings.database(), slot(), claim);
        grantedNanos = System.nanoTime();
        return rows;
      } catch (SQLException | RuntimeException | Error e) {
        dispatcher.claimLost(request);
        throw e;
      }
    }

    private void start(QueueAttempt attempt) {
      attempts.add(attempt);
      ThreadStarts.soon(() -> threads.execute(attempt::run));
    }

    private void giveBack(Request request, Dispatch dispatch) throws SQLException {
      Map<QueueRow.RowId, QueueRow> rows = new HashMap<>();
      dispatch.surplus().keySet().forEach(it -> rows.put(it.id(), it));
      if (!rows.isEmpty()) {
        var _ =
            results.tryStore(
                rows.keySet(),
                request.claim(),
                (stored, now) -> {
                  QueueRow row = Objects.requireNonNull(rows.get(stored.id()));
                  var outcome = Objects.requireNonNull(dispatch.surplus().get(row));
                  return QueuePlan.ended(row, stored, outcome, now);
                });
      }
    }

    @Override
    public QueueResults results() {
      return results;
    }

    @Override
    public QueueReporter reporter() {
      return reporter;
    }

    @Override
    public CommitTasks commitTasks() {
      return settings.commitTasks();
    }

    @Override
    public long now(Claimed row) {
      return findTrial().isPresent() ? row.wasDue() : row.row().changedAt();
    }

    @Override
    public boolean isShuttingDown(String job) {
      return leaving.contains(job);
    }

    @Override
    public void ended(QueueAttempt attempt) {
      settings.runSlots().release();
      events.add(() -> {
        dispatcher.ended(attempt.claimed);
        hasPolled = null;
        pollNanos = findTrial().isPresent() ? System.nanoTime() : pollNanos;
      });
      attempts.remove(attempt);
      wake();
    }
  }

  /**
   * Starts no further attempt of these names, and lets {@code throwIfStopping} throw. Attempts are
   * cancelled after the shutdown timeout. The result waits for them.
   */
  public Runnable shutDown(Predicate<String> jobs) {
    Stream.concat(handlers.keySet().stream(), attempts.stream().map(it -> it.handler.name()))
        .filter(jobs)
        .forEach(leaving::add);
    Predicate<QueueAttempt> chosen = it -> jobs.test(it.handler.name());
    long endNanos = System.nanoTime() + settings.shutdownTimeout().toNanos();
    Runnable finish =
        () -> {
          if (!awaitAttempts(chosen, Duration.ofNanos(endNanos - System.nanoTime()))) {
            attempts.stream().filter(chosen).forEach(QueueAttempt::cancel);
            var _ = awaitAttempts(chosen, JobSettings.CANCEL_GRACE.plusSeconds(2));
            attempts.stream().filter(chosen).forEach(QueueAttempt::abandon);
          }
        };
    wake();
    return () -> Interrupts.deferDuring(finish);
  }

  /** After {@link #shutDown}: resigns, and ends the thread. */
  public void stop() {
    isStopped = true;
    wake();
    try {
      var _ = thread.getState() == Thread.State.NEW || thread.join(JobSettings.CANCEL_GRACE);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** The event passes the worker's thread, so a claim that was under way has its attempts. */
  private boolean awaitAttempts(Predicate<QueueAttempt> chosen, Duration limit) {
    AtomicBoolean hasPassed = new AtomicBoolean();
    events.add(() -> hasPassed.set(true));
    long endNanos = System.nanoTime() + limit.toNanos();
    try {
      while ((!hasPassed.get() && thread.isAlive()) || attempts.stream().anyMatch(chosen)) {
        if (System.nanoTime() - endNanos >= 0) {
          return false;
        }
        Thread.sleep(CHECK_MILLIS);
      }
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
