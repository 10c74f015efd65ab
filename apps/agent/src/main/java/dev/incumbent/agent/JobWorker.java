package dev.incumbent.agent;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.incumbent.agent.RemoteCandidacy.Reason;
import dev.incumbent.agent.RemoteCandidacy.State;
import dev.incumbent.agent.RemoteCandidacy.WorkResult;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.internal.SqlFence;
import dev.incumbent.jobs.JobRun;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One process's offer to run a job. Its leaderships are that job's attempts. Thread-safe. */
final class JobWorker extends AgentCandidacy {
  /**
   * A leadership that was announced to a worker.
   *
   * @param fetched whether the worker has called since
   * @param work completes when the leadership can be released
   */
  record Offer(
      JobWorker worker, CompletableFuture<Boolean> fetched, CompletableFuture<WorkResult> work) {}

  private static final String MISSED =
      "a worker of the job '%s' did not fetch a run within 1 s, because its process was blocked or had exited. A blocked worker gets longer once it has registered again. To avoid the delay, move long computations to another thread or process";

  private final AgentJobs jobs;
  private JsonObject run = new JsonObject();
  private long assignedNanos;
  private volatile Optional<String> advice = Optional.empty();

  JobWorker(AgentContext agent, CampaignRequest request, AgentJobs jobs) {
    super(agent, request);
    this.jobs = jobs;
    warning = request.job().orElseThrow().findScheduleProblems(Instant.now());
    if (jobs.hasMissed(request)) {
      remote.assumeBusy();
      warning = Optional.of(MISSED.formatted(job().name()));
    }
  }

  JobRequest job() {
    return request().job().orElseThrow();
  }

  @Override
  synchronized void start() {
    if (refresh() != State.LOST) {
      jobs.add(this);
    }
  }

  @Override
  synchronized void lost() {
    if (remote.findReason().equals(Optional.of(Reason.NOT_FETCHED))) {
      jobs.addMiss(this);
      agent.output().warn(MISSED.formatted(job().name()));
    }
    jobs.remove(this);
  }

  @Override
  Optional<String> findOwnProblem() {
    return jobs.findProblem(job()).or(() -> advice);
  }

  synchronized boolean hasCalledLate() {
    return remote.hasCalledLate();
  }

  @Override
  synchronized JsonElement run() {
    return run;
  }

  synchronized Optional<Offer> offer(Leadership leadership) {
    if (refresh() != State.STANDBY) {
      return Optional.empty();
    }
    CompletableFuture<WorkResult> work = take(leadership);
    Offer offer = new Offer(this, announce(), work);
    refresh();
    return Optional.of(offer);
  }

  /**
   * Whether it still waits for its attempt. The call that fetched the offer may have been a leave.
   */
  boolean isElected() {
    return refresh() == State.ELECTED;
  }

  /** Lets replies carry the leadership, together with its attempt. */
  synchronized void assign(JobRun attempt, List<String> completion) {
    assignedNanos = System.nanoTime();
    advice = Optional.empty();
    warning = Optional.empty();
    run = new JsonObject();
    run.addProperty("job", attempt.job());
    run.addProperty("scheduledFor", attempt.scheduledFor().toString());
    run.addProperty("scheduledForMillis", attempt.scheduledFor().toEpochMilli());
    run.addProperty("attempt", attempt.attempt());
    run.addProperty("idempotencyKey", attempt.idempotencyKey());
    run.addProperty("manual", attempt.isManual());
    addSql(job().database(), jobs.fence(), attempt.leadership(), completion);
    update(RemoteCandidacy::reveal);
  }

  /** Whether it has an attempt. */
  boolean isRunning() {
    return List.of(State.LEADING, State.STOPPING).contains(refresh());
  }

  synchronized Optional<String> findLoss() {
    if (remote.wasSilent()) {
      return Optional.of(
          "The worker %s lost its lease of %s s, because it sent no heartbeat. Either its process has exited, or it was blocked, as by synchronous code on the event loop or a call that holds the GIL."
              .formatted(candidate, Math.round(agent.ttlNanos(remote.timeoutNanos()) / 1e9)));
    }
    String loss = "The agent of %s lost its lease, probably because it or the coordinator stalled.";
    Optional<Reason> reason = remote.findReason();
    return reason.filter(Reason.LEASE_LOST::equals).map(_ -> loss.formatted(candidate));
  }

  /** Adds what the agent knows about the cause of an error. It waits for the database. */
  String explain(String error) {
    Optional<String> found = jobs.checkConnections(1);
    if (found.isEmpty() && mayHaveIdled() && jobs.fence() instanceof SqlFence fence) {
      found = agent.idleLimits().check(job().database(), fence);
    }
    advice = found;
    return found.map(it -> error + " (" + it + ")").orElse(error);
  }

  /** The limit was set at the start, when the lease may have been a renewal shorter. */
  private synchronized boolean mayHaveIdled() {
    return System.nanoTime() - assignedNanos > remote.timeoutNanos() * 3 / 4;
  }

  /** Asks the attempt to stop, and abandons it unless the worker confirms within the grace. */
  synchronized void cancel(Offer offer, Reason reason) {
    if (!offer.work().isDone()) {
      update(it -> it.cancel(reason));
      var _ =
          agent
              .timer()
              .schedule(
                  () -> abandon(offer, reason), agent.grace().toNanos(), TimeUnit.NANOSECONDS);
    }
  }

  private synchronized void abandon(Offer offer, Reason reason) {
    if (!offer.work().isDone()) {
      update(it -> it.end(reason));
    }
  }

  synchronized boolean isShuttingDown() {
    return remote.isShuttingDown();
  }
}
