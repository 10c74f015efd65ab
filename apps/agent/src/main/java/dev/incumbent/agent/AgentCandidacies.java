package dev.incumbent.agent;

import dev.incumbent.agent.RemoteCandidacy.State;
import dev.incumbent.election.internal.CoordinatorWiring;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The candidacies of an agent, by id.
 *
 * <p>Thread-safe. Only {@link #shutDown} blocks.
 *
 * <p>A lost candidacy is forgotten three timeouts after its last call, or sooner if the room is
 * needed. That of an application that has left is closed without waiting for the coordinator (L-8).
 * Each has a unique candidate name, so a new one never confirms that an earlier one's work has
 * stopped.
 */
final class AgentCandidacies {
  private static final long SHUTDOWN_POLL_MILLIS = 10;

  private final AgentContext agent;
  private final AgentFences fences;
  private final Map<String, AgentJobs> jobsByDatabase = new HashMap<>();
  private final int max;
  private final Map<String, AgentCandidacy> byId = new ConcurrentHashMap<>();
  private volatile boolean isShuttingDown;

  AgentCandidacies(AgentContext agent, AgentFences fences, int max) {
    this.agent = agent;
    this.fences = fences;
    this.max = max;
    var _ =
        CoordinatorWiring.of(agent.coordinator())
            .reportProblems(() -> all().stream().flatMap(it -> it.findStall().stream()).toList());
  }

  /**
   * Starts a candidacy, or finds that of a repeated request. It does not wait for the fences'
   * stores, because a caller that timed out would repeat the request and add to their load.
   */
  synchronized AgentCandidacy campaign(CampaignRequest request) {
    Optional<AgentCandidacy> earlier = findRepeated(request);
    if (earlier.isPresent()) {
      return earlier.get();
    }
    if (isShuttingDown) {
      throw new ApiException(503, "unavailable", "the agent is shutting down; try again later");
    }
    if (byId.size() >= max && !byId.values().removeIf(AgentCandidacy::isSettled)) {
      throw ApiException.tooMany("candidacies exist", max);
    }
    AgentCandidacy candidacy =
        request.job().isPresent()
            ? new JobWorker(agent, request, jobs(request.job().get()))
            : new ServiceCandidacy(agent, request, fences);
    byId.put(candidacy.id(), candidacy);
    candidacy.start();
    return candidacy;
  }

  private AgentJobs jobs(JobRequest job) {
    String database = job.database();
    jobsByDatabase.forEach((other, jobs) -> {
      if (!other.equals(database) && jobs.has(job.name())) {
        throw new ApiException(
            409,
            "conflict",
            "database '%s' has a job of this name, which would share its election; rename one"
                .formatted(other));
      }
    });
    return jobsByDatabase.computeIfAbsent(
        database, it -> new AgentJobs(agent, fences.openJobs(it, agent.coordinator())));
  }

  AgentFences fences() {
    return fences;
  }

  private Optional<AgentCandidacy> findRepeated(CampaignRequest request) {
    Optional<AgentCandidacy> earlier =
        all().stream()
            .filter(_ -> request.requestId().isPresent())
            .filter(it -> it.request().requestId().equals(request.requestId()))
            .findAny();
    if (earlier.filter(it -> !it.request().equals(request)).isPresent()) {
      throw new ApiException(
          409, "conflict", "this requestId belongs to a different campaign; generate a new one");
    }
    return earlier;
  }

  AgentCandidacy get(String id) {
    AgentCandidacy candidacy = byId.get(id);
    if (candidacy == null) {
      throw new ApiException(
          404,
          "unknown-candidacy",
          "the agent does not know this candidacy: it has ended, or the agent has restarted."
              + " Stop its work, and campaign again");
    }
    return candidacy;
  }

  Collection<AgentCandidacy> all() {
    return byId.values();
  }

  boolean isShuttingDown() {
    return isShuttingDown;
  }

  void sweep() {
    byId.values().removeIf(AgentCandidacy::sweep);
  }

  /** Asks all leaders to stop, and abandons those that have not confirmed within the grace. */
  void shutDown(Duration grace) throws InterruptedException {
    synchronized (this) {
      isShuttingDown = true;
    }
    long startNanos = System.nanoTime();
    all().forEach(it -> it.update(RemoteCandidacy::shutDown));
    while (all().stream().anyMatch(it -> it.refresh() != State.LOST)
        && System.nanoTime() - startNanos < grace.toNanos()) {
      TimeUnit.MILLISECONDS.sleep(SHUTDOWN_POLL_MILLIS);
    }
    all().forEach(it -> it.update(remote -> remote.end(RemoteCandidacy.Reason.SHUTDOWN)));
    for (AgentJobs jobs : jobsByDatabase.values()) {
      jobs.shutDown();
    }
  }
}
