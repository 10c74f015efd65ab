package dev.incumbent.jobs;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.Fence;
import dev.incumbent.jobs.JobAttempt.Ending;
import dev.incumbent.jobs.JobTable.Reading;
import dev.incumbent.spi.Secrets;
import java.lang.System.Logger.Level;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the leader of a job's election does after it has claimed the fence: it reads the job's row,
 * records the start (J-3), runs one attempt and records how that ended. So every attempt has its
 * own token, and every write here is fenced, except the record of a remote attempt's lost lease.
 */
final class JobRunner {
  /** This replica stops campaigning for a job that has left so many threads behind. */
  static final int MAX_HUNG_THREADS = 3;

  /** Enough for a takeover and for conflicts with operators. The next poll continues. */
  private static final int MAX_STEPS = 5;

  /** How often the result of a job that is not transactional is written, a second apart. */
  private static final int RESULT_WRITES = 30;

  /** A requested run, or a shutdown, can have to wait this long for {@link #outlastStandbys}. */
  private static final Duration MAX_LINGER = Duration.ofSeconds(2);

  /**
   * Rides out a 10 s stall of the coordinator, even if renewals were already late. It applies
   * unless the application chose a TTL, or the job cannot wait that long after a crash.
   */
  private static final Duration TTL = LockNames.JOB_LEASE;

  private final JobPlan plan;
  private final boolean transactional;
  private final JobTask task;
  private final RemoteWorker worker;
  private final JobSettings settings;
  private final JobListener listener;
  private final CampaignConfig campaign;
  private final CampaignConfig campaignIfVacant;
  private final @Nullable ClassLoader classLoader;
  private final List<JobAttempt> hung;
  private final JobDeployment deployment;
  private final ShutdownSafeLog log = new ShutdownSafeLog();
  private volatile Optional<JobAttempt> current = Optional.empty();
  private volatile Optional<RunRecord> reported = Optional.empty();
  private volatile Instant instantWithoutSlot = Instant.MIN;
  private volatile boolean retired;
  private volatile boolean shuttingDown;
  private volatile boolean cancelled;

  JobRunner(
      JobDefinition job,
      boolean transactional,
      JobTask task,
      JobSettings settings,
      JobListener listener,
      @Nullable JobRunner earlier) {
    if (transactional && job.onUnknownOutcome() == UnknownOutcome.SKIP) {
      throw new IllegalArgumentException(
          "Job '%s' is transactional, so its outcome is never unknown. Remove onUnknownOutcome(SKIP)."
              .formatted(job.name()));
    }
    classLoader =
        earlier == null ? Thread.currentThread().getContextClassLoader() : earlier.classLoader;
    hung = earlier == null ? new CopyOnWriteArrayList<>() : earlier.hung;
    Optional<SecondaryDelay> delay =
        settings.secondary() ? Optional.of(SecondaryDelay.of(job)) : Optional.empty();
    this.plan = new JobPlan(job, settings.candidate().value(), delay);
    this.transactional = transactional;
    this.task = task;
    this.worker = RemoteWorker.of(task);
    this.deployment = new JobDeployment(plan, settings, longerTtl());
    this.settings = settings;
    this.listener = listener;
    this.campaign = campaign(job, transactional, settings).build();
    this.campaignIfVacant = campaign(job, transactional, settings).onlyIfVacant().build();
  }

  /** A runner of the same code for another definition. */
  JobRunner redefined(JobDefinition job) {
    return new JobRunner(job, transactional, task, settings, listener, this);
  }

  /** Built once, so that invalid fences are rejected when the job is added. */
  private static CampaignConfig.Builder campaign(
      JobDefinition job, boolean transactional, JobSettings settings) {
    Stream<Fence> fences = Stream.concat(settings.fences().stream(), job.fences().stream());
    CampaignConfig.Builder config =
        CampaignConfig.of(new ElectionName("job/" + job.name()), settings.candidate())
            .fencedBy(fences.distinct().toArray(Fence[]::new))
            .finishAfterLoss();
    return transactional && job.fastFailover()
        ? config.fastFailover()
        : config.revocation(Revocation.AFTER_LEASE);
  }

  CampaignConfig campaign() {
    return campaign;
  }

  CampaignConfig campaignIfVacant() {
    return campaignIfVacant;
  }

  JobPlan plan() {
    return plan;
  }

  JobDeployment deployment() {
    return deployment;
  }

  String name() {
    return plan.job().name();
  }

  /** Zero if the job needs the client's ordinary TTL. */
  Duration longerTtl() {
    return longerTtl(Instant.now());
  }

  Duration longerTtl(Instant now) {
    Duration takeover = TTL.multipliedBy(worker.leasesToTakeOver());
    return plan.needsShorterLease(now, takeover) ? Duration.ZERO : TTL;
  }

  boolean hasTooManyHungThreads() {
    return hungThreads() >= MAX_HUNG_THREADS;
  }

  int hungThreads() {
    hung.removeIf(it -> !it.isAlive());
    return hung.size();
  }

  /** Starts no further attempt, and lets a running one finish. Waits for {@link #checkRow}. */
  synchronized void retire() {
    retired = true;
  }

  boolean isRetired() {
    return retired;
  }

  /** Never after {@link #retire}, so that a job that is then removed stays removed. */
  synchronized void checkRow(Reading reading) throws SQLException {
    if (!retired) {
      deployment.check(reading);
    }
  }

  /** Like {@link #checkRow}, never after {@link #retire}. */
  synchronized void rejoin(Reading reading) throws SQLException {
    if (!retired) {
      deployment.rejoin(reading);
    }
  }

  /** Remembers the instant that could start now if the replica had a free slot. */
  void noteFullSlots(Reading reading) {
    Instant now = reading.now();
    reading
        .row(name())
        .filter(it -> !it.isRunning() && !plan.dueAt(it, now).orElse(now).isAfter(now))
        .flatMap(it -> plan.nextInstant(it, now))
        .filter(it -> !it.isAfter(now) && plan.toleratesDelay(it, Duration.between(it, now)))
        .ifPresent(it -> instantWithoutSlot = it);
  }

  boolean isRunning(RunRecord run) {
    return current.filter(it -> it.isOf(run)).isPresent();
  }

  /** Stops the running attempt if an operator has cancelled its run (J-5). */
  void stopIfCancelled(RunRecord latest) {
    current.filter(it -> latest.isCancelled() && it.isOf(latest)).ifPresent(JobAttempt::stop);
  }

  /** Starts no further attempt, and lets {@link JobRun#throwIfStopping} throw. */
  void shutDown() {
    shuttingDown = true;
  }

  /** Cancels the running attempt. */
  void cancel() {
    cancelled = true;
    current.ifPresent(JobAttempt::stop);
  }

  void lead(Leadership leadership) throws SQLException, InterruptedException {
    if (worker.reserve(leadership)) {
      try {
        runIfDue(leadership);
      } finally {
        worker.release();
      }
    }
  }

  /**
   * After a run that was long enough to get standbys, keeps the election until their next polls
   * have shown them the result. Otherwise each would be elected in turn, and claim the fence.
   */
  void outlastStandbys(Leadership leadership, Duration shortRun) throws InterruptedException {
    Duration time = settings.pollInterval().plus(shortRun);
    Optional<RunRecord> run =
        reported
            .filter(it -> it.token() == leadership.token().value())
            .filter(it -> it.startedAt().plus(shortRun).isBefore(it.finishedAt().orElseThrow()))
            .filter(it -> plan.mayLinger(it, time));
    if (run.isPresent() && time.compareTo(MAX_LINGER) <= 0 && !shuttingDown && !retired) {
      boolean unused = leadership.stopSignal().await(time);
    }
  }

  private void runIfDue(Leadership leadership) throws SQLException, InterruptedException {
    for (int i = 0; i < MAX_STEPS && !shuttingDown && !retired; i++) {
      Optional<List<RunRecord>> written = new JobStepWriter(plan, settings, leadership).write();
      if (written.isEmpty()) {
        return;
      }
      for (RunRecord run : written.get()) {
        if (run.state() == RunState.RUNNING) {
          attempt(new JobRun(run, leadership, settings.store(), () -> shuttingDown));
          return;
        }
        report(run, null);
      }
    }
  }

  private void attempt(JobRun run) throws SQLException, InterruptedException {
    log.log(Level.DEBUG, "Starting " + run + " with token " + run.leadership().token(), null);
    JobAttempt attempt = new JobAttempt(run, task, classLoader);
    current = Optional.of(attempt);
    if (cancelled) {
      attempt.stop();
    }
    worker.start(run, transactional, settings.database().schema());
    Ending ending = attempt.run(plan.job().timeout());
    worker.cancel(ending);
    current = Optional.empty();
    if (attempt.isAlive()) {
      hung.add(attempt);
      log.log(
          Level.WARNING,
          "The thread of %s ignores its interrupt and is left behind. The fence rejects its writes."
              .formatted(run),
          null);
    }
    RunRecord result = result(run, ending, attempt.error());
    try {
      Optional<RunRecord> committed = run.findCommitted();
      report(committed.isPresent() ? committed.get() : record(run, result), attempt.error());
    } catch (SQLException | IncumbentException e) {
      log.log(
          Level.WARNING,
          "The result of %s could not be recorded, so the next leader decides: %s%s"
              .formatted(run, describe(e), ending == Ending.STOPPED ? " " + result.detail() : ""),
          attempt.error());
    }
  }

  /** What to record, unless the job's own transaction has recorded a success. */
  private RunRecord result(JobRun run, Ending ending, @Nullable Throwable error) {
    RunRecord started = run.record();
    Instant now = run.now();
    if (ending != Ending.TIMED_OUT && worker.isDeclined()) {
      String why = "The worker on " + started.runner() + " did not start the attempt.";
      return plan.runAgain(started, now, why);
    }
    return switch (ending) {
      case RETURNED ->
          transactional
              ? plan.failed(started, now, "The job returned, but its transaction did not commit.")
              : started.succeeded(now);
      case THREW ->
          RemoteWorker.isInterruption(error)
              ? plan.interrupted(started, now, describe(error))
              : plan.failed(started, now, describe(error));
      case TIMED_OUT -> plan.timedOut(started, now);
      case STOPPED -> {
        String cause = shuttingDown ? "a shutdown" : "the end of its leadership";
        String why = "The attempt on " + started.runner() + " was stopped by " + cause + ".";
        yield plan.interrupted(started, now, worker.findLoss().orElse(why));
      }
    };
  }

  /**
   * Writes the result if the run is still running, and returns what the table then has. This also
   * settles a commit whose outcome is unknown: the update waits for that transaction, and changes
   * nothing if it committed. A run that an operator has cancelled is failed already.
   */
  private RunRecord record(JobRun run, RunRecord result) throws SQLException, InterruptedException {
    JobStore.TableWork<Optional<RunRecord>> read =
        (table, connection) -> table.findRun(connection, name(), result.number());
    for (int tries = 1; ; tries++) {
      try {
        Optional<RunRecord> stored = settings.store().autoCommit(read);
        if (stored.filter(it -> it.state() == RunState.RUNNING).isPresent()) {
          stored = write(run, result) ? Optional.of(result) : settings.store().autoCommit(read);
        }
        return stored
            .filter(it -> it.token() == result.token())
            .filter(
                it ->
                    it.state() == result.state()
                        || it.state() == RunState.SUCCEEDED
                        || it.isCancelled())
            .orElseThrow(() -> new SQLException("The run was taken over or removed."));
      } catch (SQLException | IncumbentException e) {
        // A transactional job can be repeated safely, and the next claim ends its open session.
        if (transactional
            || cancelled
            || tries == RESULT_WRITES
            || run.leadership().stopSignal().await(Duration.ofSeconds(1))) {
          throw e;
        }
      }
    }
  }

  /** An error whose text the database's encoding cannot hold is stored in ASCII. */
  private boolean write(JobRun run, RunRecord result) throws SQLException {
    try {
      return update(run, result);
    } catch (SQLException e) {
      if (!JobTable.isRejectedText(e)) {
        throw e;
      }
      return update(run, result.withDetail(JobTable.toAscii(result.detail())));
    }
  }

  private boolean update(JobRun run, RunRecord result) throws SQLException {
    JobStore.TableWork<Boolean> update =
        (table, connection) -> table.updateRun(connection, run.record(), result);
    // Only this runner knows the cause of a loss. Like a cancellation, that write needs no fence:
    // it ends only its own attempt, and only while that is running.
    return (result.state() != RunState.SUCCEEDED && worker.findLoss().isPresent())
        ? settings.store().autoCommit(update)
        : settings.store().transaction(settings.database(), update);
  }

  private void report(RunRecord run, @Nullable Throwable error) {
    String which = "Job '%s' for %s".formatted(name(), run.scheduledFor());
    switch (run.state()) {
      case SUCCEEDED ->
          log.log(
              error == null ? Level.DEBUG : Level.WARNING,
              which
                  + (error == null ? " succeeded." : " committed, although it reported an error."),
              error);
      case RETRYING ->
          log.log(
              Level.WARNING,
              "%s runs again at %s or later, after attempt %s: %s"
                  .formatted(which, run.retryAt().orElseThrow(), run.attempts(), run.detail()),
              error);
      case FAILED -> {
        if (run.isCancelled()) {
          log.log(Level.WARNING, which + " was cancelled, and its attempt has ended.", null);
        } else {
          log.log(Level.ERROR, which + " failed and is not retried: " + run.detail(), error);
        }
      }
      case UNKNOWN ->
          log.log(
              Level.ERROR, which + " has an unknown outcome and is skipped: " + run.detail(), null);
      case MISSED -> log.log(Level.WARNING, describeMissed(run), null);
      case RUNNING -> throw new IllegalArgumentException("The run has not ended.");
    }
    reported = Optional.of(run);
    listener.recorded(run, error);
  }

  private String describeMissed(RunRecord run) {
    String missed = "Job '" + name() + "': " + run.detail();
    return run.scheduledFor().equals(instantWithoutSlot)
        ? "%s This replica's slots were full (max-concurrent-runs is %s). Raise that limit, or the job's skipAfter or catchUp."
            .formatted(missed, settings.maxConcurrentRuns())
        : missed;
  }

  /** The error and its root cause, without passwords. */
  static String describe(@Nullable Throwable error) {
    Throwable root = error;
    for (int depth = 0; root != null && root.getCause() != null && depth < 100; depth++) {
      root = root.getCause();
    }
    String text = Secrets.mask(textOf(error));
    String cause = Secrets.mask(textOf(root));
    // A long statement in the message must leave room for the cause in the run's row.
    String start = text.replaceFirst("(?s)^(.{600}).+", "$1...");
    return text.equals(cause) || start.contains(cause) ? text : start + "; caused by " + cause;
  }

  /** A message that is computed can fail, and the failure must still be recorded. */
  private static String textOf(@Nullable Throwable error) {
    try {
      return "" + RemoteWorker.withoutWrapper(error);
    } catch (RuntimeException e) {
      return Objects.requireNonNull(error).getClass().getName();
    }
  }
}
