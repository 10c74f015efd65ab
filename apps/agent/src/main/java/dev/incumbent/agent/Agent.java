package dev.incumbent.agent;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.output.Output;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Campaigns and runs jobs on behalf of the applications that call its HTTP API. */
public final class Agent {
  private static final int SWEEPS_PER_TIMEOUT = 20;
  private static final Duration NOTABLE_OUTAGE = Duration.ofSeconds(2);
  private static final long OUTAGE_REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final AgentContext agent;
  private final AgentCandidacies candidacies;
  private OptionalLong outageLoggedNanos = OptionalLong.empty();

  /**
   * The caller closes the coordinator.
   *
   * @param grace how long work that the agent stops has to confirm
   */
  public Agent(
      Coordinator coordinator,
      LeaseTimings timings,
      Duration grace,
      Output output,
      AgentFences fences,
      int maxCandidacies) {
    agent = AgentContext.of(coordinator, timings, grace, output);
    candidacies = new AgentCandidacies(agent, fences, maxCandidacies);
  }

  /** Two connections for each candidacy, because a call can overlap its long poll. */
  public static int maxConnections(int maxCandidacies) {
    return 2 * maxCandidacies + 2 * LeaderLookups.MAX_REQUESTS;
  }

  /** Starts answering requests. The caller closes the server. */
  public void start(ApiServer server) {
    LeaderLookups leaders = new LeaderLookups(agent);
    Runnable sweep =
        () -> {
          agent.overload().swept();
          candidacies.sweep();
          leaders.sweep();
          logOutage();
        };
    long period = agent.timeoutNanos() / SWEEPS_PER_TIMEOUT;
    var _ =
        agent
            .timer()
            .scheduleWithFixedDelay(Daemon.lasting(sweep), period, period, TimeUnit.NANOSECONDS);
    server.start(
        new AgentRoutes(agent, candidacies, leaders).endpoints(),
        agent.output()::redact,
        agent::reject);
  }

  /** Asks all leaders to stop, and abandons those that have not confirmed within the grace. */
  public void shutDown() throws InterruptedException {
    candidacies.shutDown(agent.grace());
  }

  /** Logs an outage's start, its current cause at intervals, and its end. */
  private void logOutage() {
    CoordinatorHealth health = agent.coordinator().health();
    long nowNanos = System.nanoTime();
    if (health.state() == CoordinatorHealth.State.AVAILABLE) {
      outageLoggedNanos.ifPresent(_ -> agent.output().warn("the coordinator is available again"));
      outageLoggedNanos = OptionalLong.empty();
    } else if (health.state() != CoordinatorHealth.State.CLOSED
        && health.since().compareTo(NOTABLE_OUTAGE) > 0
        && outageLoggedNanos.stream().allMatch(it -> nowNanos - it > OUTAGE_REPEAT_NANOS)) {
      outageLoggedNanos = OptionalLong.of(nowNanos);
      String why = health.why().replaceAll("[\\p{Cc}\\s]+", " ");
      agent.output().warn("the coordinator is unavailable: " + why);
    }
  }
}
