package dev.incumbent.jobs.internal.runner;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.election.internal.WatchedLeadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.Fence;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobListener;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTask;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.UnknownOutcome;
import dev.incumbent.jobs.internal.JobSettings;
import dev.incumbent.jobs.internal.runner.JobAttempt.Cause;
import dev.incumbent.jobs.internal.runner.JobAttempt.Ending;
import dev.incumbent.jobs.internal.schedule.JobPlan;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import dev.incumbent.jobs.internal.schedule.Runs;
import dev.incumbent.jobs.internal.schedule.SecondaryDelay;
import dev.incumbent.jobs.internal.table.JobTable.Reading;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the leader of a job's election does after it has claimed the fence: it reads the job's row,
 * records the start (J-3), runs one attempt and records how that ended. So every attempt has its
 * own token, and every write is fenced, except the record of a remote attempt's lost lease. {@link
 * JobStepWriter} and {@link JobResultWriter} do the writing, and {@link JobReporter} the reporting.
 *
 * <p>Threads: {@link #lead} and {@link #outlastStandbys} on the leader's thread, for one leadership
 * at a time; the rest on any thread.
 */
public final class JobRunner {
  /** This replica stops campaigning for a job that has left so many threads behind. */
  public static final int MAX_HUNG_THREADS = 3;

  /** Enough for a takeover and for conflicts with operators. The next poll continues. */
  private static final int MAX_STEPS = 5;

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
  private final JobDeployment deployment;
  private final JobReporter reporter;
  private final JobResultWriter results;

  /** The attempts whose threads were left behind. Shared with the job's earlier runners. */
  private final List<JobAttempt> hung;

  /** Written only by the leader's thread: set before an attempt starts, cleared at its ending. */
  private volatile Optional<JobAttempt> current = Optional.empty();

  /** The job was removed or redefined. Set under this lock, and never cleared. */
  private volatile boolean retired;

  /** A shutdown waits for the running attempt, and no other may start. Never cleared. */
  private volatile boolean shuttingDown;

  /**
   * The shutdown has stopped waiting. Set after {@link #shuttingDown}, and never cleared. {@link
   * #cancel} sets it and then reads {@link #current}, and {@link #attempt} does the reverse, so at
   * least one of them stops an attempt that is just starting.
   */
  private volatile boolean cancelled;

  public JobRunner(
      JobDefinition job,
      boolean transactional,
      JobTask task,
      JobSettings settings,
      JobListener listener,
      @Nullable JobRunner earlier) {
    requireConsistent(job);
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
    this.reporter = new JobReporter(plan, settings, listener);
    this.results = new JobResultWriter(job.name(), settings, worker);
    this.campaign = campaign(job, transactional, settings).build();
    this.campaignIfVacant = campaign(job, transactional, settings).onlyIfVacant().build();
  }

  /**
   * Rejects options that contradict each other.
   *
   * @param job the runner's copy, which knows whether it is transactional
   */
  public static void requireConsistent(JobDefinition job) {
    if (job.options().repeats().transactional()
        && job.options().repeats().onUnknownOutcome() == UnknownOutcome.SKIP) {
      throw new IllegalArgumentException(
          "Job '%s' is transactional, so its outcome is never unknown. Remove onUnknownOutcome(SKIP)."
              .formatted(job.name()));
    }
  }

  /** A runner of the same code for another definition. */
  public JobRunner redefined(JobDefinition job) {
    return new JobRunner(job, transactional, task, settings, listener, this);
  }

  /** Built once, so that invalid fences are rejected when the job is added. */
  private static CampaignConfig.Builder campaign(
      JobDefinition job, boolean transactional, JobSettings settings) {
    Stream<Fence> fences =
        Stream.concat(settings.fences().stream(), job.options().fences().stream());
    CampaignConfig.Builder config =
        CampaignConfig.of(
                new ElectionName(ElectionKind.JOB_PREFIX + job.name()), settings.candidate())
            .fencedBy(fences.distinct().toArray(Fence[]::new))
            .finishAfterLoss();
    return transactional && job.options().fastFailover() ? config.fastFailover() : config;
  }

  public CampaignConfig campaign() {
    return campaign;
  }

  public CampaignConfig campaignIfVacant() {
    return campaignIfVacant;
  }

  public boolean isTransactional() {
    return transactional;
  }

  public JobPlan plan() {
    return plan;
  }

  public JobDeployment deployment() {
    return deployment;
  }

  public JobReporter reporter() {
    return reporter;
  }

  public String name() {
    return plan.job().name();
  }

  /** Zero if the job needs the client's ordinary TTL. */
  public Duration longerTtl() {
    return longerTtl(Instant.now());
  }

  public Duration longerTtl(Instant now) {
    Duration takeover = TTL.multipliedBy(worker.leasesToTakeOver());
    return plan.needsShorterLease(now, takeover) ? Duration.ZERO : TTL;
  }

  public boolean hasTooManyHungThreads() {
    return hungThreads() >= MAX_HUNG_THREADS;
  }

  public int hungThreads() {
    hung.removeIf(it -> !it.isAlive());
    return hung.size();
  }

  /** Starts no further attempt, and lets a running one finish. Waits for {@link #checkRow}. */
  public synchronized void retire() {
    retired = true;
  }

  public boolean isRetired() {
    return retired;
  }

  /** Never after {@link #retire}, so that a job that is then removed stays removed. */
  public synchronized void checkRow(Reading reading) throws SQLException {
    if (!retired) {
      deployment.check(reading);
    }
  }

  /** Like {@link #checkRow}, never after {@link #retire}. */
  public synchronized void rejoin(Reading reading) throws SQLException {
    if (!retired) {
      deployment.rejoin(reading);
    }
  }

  public boolean isRunning(RunRecord run) {
    return current.filter(it -> it.isOf(run)).isPresent();
  }

  /** Stops the running attempt if an operator has cancelled its run (J-5). */
  public void stopIfCancelled(RunRecord latest) {
    current.filter(it -> latest.isCancelled() && it.isOf(latest)).ifPresent(JobAttempt::stop);
  }

  /** Starts no further attempt, and lets {@link JobRun#throwIfStopping} throw. */
  public void shutDown() {
    shuttingDown = true;
  }

  /** Cancels the running attempt. */
  public void cancel() {
    cancelled = true;
    current.ifPresent(JobAttempt::stop);
  }

  public void lead(Leadership leadership) throws SQLException, InterruptedException {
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
  public void outlastStandbys(Leadership leadership, Duration shortRun)
      throws InterruptedException {
    Duration time = settings.pollInterval().plus(shortRun);
    Optional<RunRecord> run =
        reporter
            .findLatest()
            .filter(it -> it.token() == leadership.token().value())
            .filter(it -> it.startedAt().plus(shortRun).isBefore(it.finishedAt().orElseThrow()))
            .filter(it -> plan.mayLinger(it, time));
    if (run.isPresent() && time.compareTo(MAX_LINGER) <= 0 && !shuttingDown && !retired) {
      var _ = leadership.stopSignal().await(time);
    }
  }

  private void runIfDue(Leadership leadership) throws SQLException, InterruptedException {
    for (int i = 0; i < MAX_STEPS && !shuttingDown && !retired; i++) {
      Optional<List<RunRecord>> written = step(new JobStepWriter(plan, settings, leadership));
      if (written.isEmpty()) {
        return;
      }
      for (RunRecord run : written.get()) {
        if (run.state() == RunState.RUNNING) {
          attempt(stateOf(run, leadership));
          return;
        }
        reporter.report(run, null);
      }
    }
  }

  /** A start that has failed can still be recorded, and would then look like a crash (J-3). */
  private Optional<List<RunRecord>> step(JobStepWriter writer) throws SQLException {
    try {
      return writer.write();
    } catch (SQLException | IncumbentException e) {
      try {
        writer.retractStart().ifPresent(it -> reporter.report(it, e));
      } catch (SQLException | IncumbentException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
  }

  private AttemptState stateOf(RunRecord run, Leadership leadership) throws SQLException {
    String key = run.job() + "@" + run.scheduledFor() + (hasOwnKey(run) ? "#" + run.number() : "");
    return new AttemptState(
        List.of(new AttemptState.Subject(run, key, "", "")),
        leadership,
        (connection, succeeded) ->
            settings.access().table(connection).complete(connection, run, succeeded),
        () -> shuttingDown);
  }

  /** A request without an instant sees its own time as that. */
  private boolean hasOwnKey(RunRecord run) throws SQLException {
    return run.requestedAt().equals(Optional.of(run.scheduledFor()))
        || (run.isManual()
            && run.attempts() > 1
            && settings.access().autoCommit((table, it) -> table.lacksRevision(it, run)));
  }

  private void attempt(AttemptState run) throws SQLException, InterruptedException {
    reporter.starting(run);
    JobAttempt attempt = new JobAttempt(run, task, classLoader);
    current = Optional.of(attempt);
    if (cancelled) {
      attempt.stop();
    }
    worker.start(JobRun.of(run), run.record(), transactional, settings.database().schema());
    Ending ending;
    Cause cause;
    Commits found;
    boolean mayHaveSucceeded;
    try (var commits =
        new AttemptCommits(WatchedLeadership.unwatched(run.leadership()), transactional)) {
      ending = attempt.run(plan.job().options().timeout());
      worker.cancel(ending == Ending.TIMED_OUT);
      current = Optional.empty();
      if (attempt.isAlive()) {
        hung.add(attempt);
        reporter.leftBehind(run);
      }
      cause = attempt.explain(worker, plan.job().options(), shuttingDown);
      // A success must not wait for its tasks. Only the table knows whether it has committed.
      mayHaveSucceeded = run.hasWrittenCompletion() && attempt.error() == null;
      found =
          commits.find(dependsOnCommits(run, cause.end()), () -> !cancelled && !mayHaveSucceeded);
    }
    settings.commitTasks().add(plan.job().name(), run.leadership());
    RunRecord result =
        ending == Ending.RETURNED && !transactional
            ? Runs.succeeded(run.record(), run.now())
            : plan.ended(run.record(), run.now(), cause.end(), found, cause.why());
    // What has rolled back can be left to the next leader, whose claim also ends an open session.
    boolean mustRecord = !transactional || (found != Commits.NONE && !mayHaveSucceeded);
    try {
      Optional<RunRecord> committed = run.findCommitted();
      RunRecord stored =
          committed.isPresent()
              ? committed.get()
              : results.store(
                  run.record(), result, run.leadership(), () -> mustRecord && !cancelled);
      if (isFinal(stored, ending)) {
        Lineage.detach(run.leadership());
      }
      reporter.report(stored, attempt.error());
    } catch (SQLException | IncumbentException e) {
      reporter.notRecorded(
          run, e, ending == Ending.STOPPED ? " " + result.detail() : "", attempt.error());
    }
  }

  /** Whether the run has come to its own end, and nothing will repeat it (S-3). */
  private static boolean isFinal(RunRecord stored, Ending ending) {
    return stored.state() == RunState.SUCCEEDED
        || (stored.state() == RunState.FAILED
            && !stored.isCancelled()
            && (ending == Ending.THREW || ending == Ending.RETURNED));
  }

  private boolean dependsOnCommits(AttemptState run, End end) {
    return transactional
        && !plan.repeats().asksForRetries()
        && plan.ended(run.record(), run.now(), end, Commits.NONE, "").state() == RunState.RETRYING;
  }
}
