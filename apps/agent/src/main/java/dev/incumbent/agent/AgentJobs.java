package dev.incumbent.agent;

import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.election.internal.ElectionKind;
import dev.incumbent.fencing.Fence;
import dev.incumbent.threads.internal.Daemon;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Keeps exactly those jobs of one database scheduled that have a live worker, each as its newest
 * worker describes it.
 *
 * <p>Thread-safe. One thread applies the changes, so that no call waits for the database.
 *
 * <p>An agent's jobs share one candidate name, which is why its next campaign can mark an abandoned
 * attempt as clean. While a job cannot be stored, {@code problem} gives the cause and the
 * agent retries.
 */
final class AgentJobs {
  private static final long RETRY_SECONDS = 2;
  private static final long SHUTDOWN_MILLIS = 3_000;
  private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** A busy process needs several turns of its event loop to register again. */
  private static final long MISS_KEPT_MINUTES = 2;

  private final AgentContext agent;
  private final AgentFences.Database database;
  private final ScheduledExecutorService thread =
      Daemon.readyTimer(it -> Daemon.thread("incumbent-agent-jobs", it));
  private final List<JobWorker> workers = new CopyOnWriteArrayList<>();
  private final Map<String, JobRequest> scheduled = new ConcurrentHashMap<>();
  private final List<JobWorker> missed = new CopyOnWriteArrayList<>();
  private final AtomicBoolean isQueued = new AtomicBoolean();
  private final AtomicLong warnedNanos = new AtomicLong(System.nanoTime() - WARNING_NANOS);
  private volatile Optional<String> problem = Optional.empty();
  private volatile Set<String> contested = Set.of();

  AgentJobs(AgentContext agent, AgentFences.Database database) {
    this.agent = agent;
    this.database = database;
    var _ = CoordinatorWiring.of(agent.coordinator()).reportProblems(this::problems);
    // Also if no attempt fails, because only the agent's own claims find no connection.
    var unusedCheck =
        thread.scheduleWithFixedDelay(
            Daemon.lasting(() -> checkConnections(0)), 1, 1, TimeUnit.SECONDS);
  }

  private List<WorkProblem> problems() {
    return Stream.concat(
            problem.stream().map(it -> new WorkProblem(Kind.CANNOT_START, "jobs", it)),
            contested.stream()
                .map(it ->
                    new WorkProblem(Kind.CANNOT_START, ElectionKind.JOB_PREFIX + it, conflict(it))))
        .toList();
  }

  private static String conflict(String job) {
    return "workers describe the job '%s' differently, and only those like the newest get runs. Unless this is a rolling deployment, give each application's job its own name"
        .formatted(job);
  }

  /**
   * Returns a warning if the runs exhaust the database's connections, and logs it at intervals.
   *
   * @param ended further runs, which have just ended
   */
  Optional<String> checkConnections(int ended) {
    int runs = ended + (int) workers.stream().filter(JobWorker::isRunning).count();
    if (!database.isExhaustedBy().test(runs)) {
      return Optional.empty();
    }
    String warning =
        "The database is running out of connections during %s concurrent runs. Lower the agent's --max-concurrent-runs."
            .formatted(runs);
    long lastNanos = warnedNanos.get();
    long nowNanos = System.nanoTime();
    if (nowNanos - lastNanos >= WARNING_NANOS && warnedNanos.compareAndSet(lastNanos, nowNanos)) {
      agent.output().warn(warning);
    }
    return Optional.of(warning);
  }

  void add(JobWorker worker) {
    workers.add(worker);
    reconcileIn(0);
  }

  void remove(JobWorker worker) {
    workers.remove(worker);
    reconcileIn(0);
  }

  /** Remembers for a while that this worker did not fetch an offer. */
  void addMiss(JobWorker worker) {
    missed.add(worker);
    var _ =
        agent.timer().schedule(() -> missed.remove(worker), MISS_KEPT_MINUTES, TimeUnit.MINUTES);
  }

  /**
   * A registration does not identify its process, so the worker's name and job stand for it. A dead
   * worker does not count, or a process in a crash loop would keep runs from the healthy ones.
   */
  boolean hasMissed(CampaignRequest worker) {
    return missed.stream()
        .filter(JobWorker::hasCalledLate)
        .map(JobWorker::request)
        .anyMatch(it -> it.name().equals(worker.name()) && it.job().equals(worker.job()));
  }

  List<JobWorker> workersOf(JobRequest job) {
    return workers.stream().filter(it -> it.job().equals(job)).toList();
  }

  boolean has(String job) {
    return workers.stream().anyMatch(it -> it.job().name().equals(job));
  }

  Fence fence() {
    return database.fence();
  }

  /** Why workers of this job get no runs. */
  Optional<String> findProblem(JobRequest job) {
    return problem
        .filter(_ -> !scheduled.containsKey(job.name()))
        .or(() -> Optional.of(job.name()).filter(contested::contains).map(AgentJobs::conflict));
  }

  private void reconcileIn(long seconds) {
    if (isQueued.compareAndSet(false, true)) {
      var _ = thread.schedule(this::reconcile, seconds, TimeUnit.SECONDS);
    }
  }

  private void reconcile() {
    isQueued.set(false);
    Map<String, JobRequest> wanted = new HashMap<>();
    Set<String> differing = new HashSet<>();
    for (JobWorker worker : workers) {
      JobRequest older = wanted.put(worker.job().name(), worker.job());
      boolean isNew = older != null && !older.equals(worker.job()) && differing.add(older.name());
      if (isNew && !contested.contains(worker.job().name())) {
        agent.output().warn(conflict(worker.job().name()));
      }
    }
    contested = differing;
    for (JobRequest job : List.copyOf(scheduled.values())) {
      if (!wanted.remove(job.name(), job)) {
        database.jobs().unschedule(job.name());
        scheduled.remove(job.name());
      }
    }
    // A failure ends the round. In a fixed order, one job could keep the others from starting.
    List<JobRequest> missing = new ArrayList<>(wanted.values());
    Collections.shuffle(missing);
    try {
      missing.forEach(this::schedule);
      problem = Optional.empty();
    } catch (RuntimeException e) {
      String why = database.redactor().apply("jobs cannot be scheduled: " + e.getMessage());
      if (problem.isEmpty()) {
        agent.output().warn(why);
      }
      problem = Optional.of(why);
      reconcileIn(RETRY_SECONDS);
    }
  }

  private void schedule(JobRequest job) {
    WorkerTask task = new WorkerTask(() -> workersOf(job));
    if (job.transactional()) {
      database.jobs().scheduleWithOwnTransaction(job.definition(), task);
    } else {
      database.jobs().schedule(job.definition(), task);
    }
    scheduled.put(job.name(), job);
  }

  /**
   * Lets the last results be recorded. The wait is bounded, because an abandoned attempt has none.
   */
  void shutDown() throws InterruptedException {
    Thread closing = Daemon.thread("incumbent-agent-jobs-close", database.jobs()::close);
    closing.start();
    closing.join(SHUTDOWN_MILLIS);
  }
}
