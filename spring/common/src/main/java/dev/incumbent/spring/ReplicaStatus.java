package dev.incumbent.spring;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.internal.leader.ElectionCandidate;
import dev.incumbent.spring.internal.IncumbentProperties;
import dev.incumbent.spring.internal.locks.LockCounts;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * This replica's status in its elections, as shown by the health and info endpoints.
 *
 * <p>Threads: thread-safe. Methods that query the coordinator block for at most one second.
 */
public final class ReplicaStatus {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Well below the second after which a Kubernetes probe fails by default. */
  private static final long HEALTH_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Incumbent incumbent;
  private final LeaderElections elections;
  private final CampaignSwitch campaign;
  private final IncumbentProperties properties;
  private final LockCounts locks;

  ReplicaStatus(
      Incumbent incumbent,
      LeaderElections elections,
      CampaignSwitch campaign,
      IncumbentProperties properties,
      LockCounts locks) {
    this.locks = locks;
    this.campaign = campaign;
    this.properties = properties;
    this.incumbent = incumbent;
    this.elections = elections;
  }

  /**
   * Returns whether the coordinator is reachable. A replica that does not lead is a working standby
   * only if it is.
   */
  public boolean isConnected() {
    return incumbent.coordinator().health().state() == CoordinatorHealth.State.AVAILABLE;
  }

  /**
   * Returns whether this replica is able to lead: the coordinator is reachable, and there is no
   * other problem, such as a missing fence table.
   */
  public boolean isFit() {
    return incumbent.coordinator().health().canLead();
  }

  /**
   * Returns the status for the health endpoint: {@code UP}, {@code DOWN}, or {@code UNKNOWN} while
   * an external coordinator is unavailable. {@code UNKNOWN} does not affect the application's
   * overall status.
   */
  public String healthStatus() {
    CoordinatorHealth health = incumbent.coordinator().health();
    if (health.state() == CoordinatorHealth.State.AVAILABLE) {
      // An overdue job shows in the details only: it would take all replicas out of service.
      return health.canLead() ? "UP" : "DOWN";
    }
    return properties.isInDataSource() || properties.downOnOutage() ? "DOWN" : "UNKNOWN";
  }

  /**
   * Returns the health details: this replica's role in each election ({@code leading}, {@code
   * standby}, {@code cut off}, {@code denied} or {@code not campaigning}), each leader that is
   * known, the reason if this replica cannot lead, whether its campaign is {@code draining} or
   * {@code off}, its use of locks, and its {@link WorkProblem}s.
   */
  public Map<String, Object> details() {
    CoordinatorHealth health = incumbent.coordinator().health();
    boolean connected = health.state() == CoordinatorHealth.State.AVAILABLE;
    Map<String, String> leaders = connected ? leaders(HEALTH_PATIENCE_NANOS) : Map.of();
    Map<String, Object> roles = new TreeMap<>();
    for (String election : elections.names()) {
      Map<String, String> its = new LinkedHashMap<>();
      Optional<String> own = own(election);
      its.put("role", elections.candidate(election).role(connected));
      own.or(() -> Optional.ofNullable(leaders.get(election)))
          .ifPresent(it -> its.put("leader", it));
      roles.put(election, its);
    }
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("coordinator", health.state().name().toLowerCase(Locale.ROOT));
    if (!health.why().isEmpty()) {
      details.put("why", health.why());
    }
    Optional.of(campaign.state())
        .filter(it -> !it.equals("on"))
        .ifPresent(it -> details.put("campaign", it));
    details.put("elections", roles);
    locks.addTo(details);
    List<WorkProblem> problems = LockNames.fold(incumbent.coordinator().problems());
    if (!problems.isEmpty()) {
      details.put("problems", problems.stream().map(ReplicaStatus::fields).toList());
    }
    return details;
  }

  private static Map<String, String> fields(WorkProblem it) {
    return new TreeMap<>(
        Map.of("problem", it.kind().label(), "name", it.name(), "cause", it.cause()));
  }

  /** This replica's candidate, if that leads. */
  private Optional<String> own(String election) {
    return elections
        .findLeadership(election)
        .filter(it -> !it.remaining().isZero())
        .map(it -> it.candidate().value());
  }

  /**
   * Returns the leader of each election. Elections for which the coordinator does not respond in
   * time are omitted.
   */
  public Map<String, String> leaders() {
    return leaders(PATIENCE_NANOS);
  }

  private Map<String, String> leaders(long patienceNanos) {
    Map<String, CompletableFuture<Read<Optional<Listed>>>> asked = new TreeMap<>();
    for (String election : elections.names()) {
      // The client keeps its copy of an election up to date only while it is a candidate.
      ElectionCandidate candidate = elections.candidate(election);
      Freshness freshness =
          candidate.campaigns() && !candidate.isDenied() ? Freshness.STALE : Freshness.LINEARIZABLE;
      asked.put(
          election,
          incumbent.coordinator().elections().find(new ElectionName(election), freshness));
    }
    long end = System.nanoTime() + patienceNanos;
    Map<String, String> leaders = new TreeMap<>();
    asked.forEach((election, answer) ->
        answered(answer, end - System.nanoTime())
            .flatMap(it -> it.view().holder())
            .map(ElectionView.Holder::candidate)
            .ifPresent(it -> leaders.put(election, it.value())));
    return leaders;
  }

  private static Optional<Listed> answered(
      CompletableFuture<Read<Optional<Listed>>> answer, long waitNanos) {
    try {
      return answer.get(Math.max(0, waitNanos), TimeUnit.NANOSECONDS).value();
    } catch (ExecutionException | TimeoutException _) {
      return Optional.empty();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
