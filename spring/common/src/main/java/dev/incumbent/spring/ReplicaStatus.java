package dev.incumbent.spring;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * What this replica is in its elections, for health and info.
 *
 * <p>Threads: safe for use by any thread; asks the coordinator, and waits for at most a second.
 */
public final class ReplicaStatus {
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Well below the second after which a Kubernetes probe fails by default. */
  private static final long HEALTH_PATIENCE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  private final Incumbent incumbent;
  private final LeaderElections elections;
  private final IncumbentProperties properties;

  ReplicaStatus(Incumbent incumbent, LeaderElections elections, IncumbentProperties properties) {
    this.properties = properties;
    this.incumbent = incumbent;
    this.elections = elections;
  }

  /** Whether the coordinator answers: a replica that does not lead is on standby only then. */
  public boolean isConnected() {
    return incumbent.coordinator().health().state() == CoordinatorHealth.State.AVAILABLE;
  }

  /**
   * Whether this replica leads, or could: the coordinator answers, and nothing else is in the way,
   * such as a fence whose table is missing.
   */
  public boolean isFit() {
    return isConnected() && incumbent.coordinator().health().why().isEmpty();
  }

  /**
   * The status for the health endpoint: {@code UP}, {@code DOWN}, or {@code UNKNOWN} while an
   * external coordinator is unavailable, which does not change the application's overall status.
   */
  public String healthStatus() {
    CoordinatorHealth health = incumbent.coordinator().health();
    if (health.state() == CoordinatorHealth.State.AVAILABLE) {
      return health.why().isEmpty() ? "UP" : "DOWN";
    }
    return properties.isInDataSource() || properties.downOnOutage() ? "DOWN" : "UNKNOWN";
  }

  /**
   * Each election with this replica's role in it ({@code leading}, {@code standby}, {@code cut off}
   * or {@code not campaigning}) and, where it is known, the candidate that leads; and why this replica cannot lead.
   */
  public Map<String, Object> details() {
    CoordinatorHealth health = incumbent.coordinator().health();
    boolean connected = health.state() == CoordinatorHealth.State.AVAILABLE;
    Map<String, String> leaders = connected ? leaders(HEALTH_PATIENCE_NANOS) : Map.of();
    Map<String, Object> roles = new TreeMap<>();
    for (String election : elections.names()) {
      Map<String, String> its = new LinkedHashMap<>();
      Optional<String> own = own(election);
      its.put("role", own.isPresent() ? "leading" : otherRole(election, connected));
      own.or(() -> Optional.ofNullable(leaders.get(election)))
          .ifPresent(it -> its.put("leader", it));
      roles.put(election, its);
    }
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("coordinator", health.state().name().toLowerCase(Locale.ROOT));
    if (!health.why().isEmpty()) {
      details.put("why", health.why());
    }
    details.put("elections", roles);
    return details;
  }

  private String otherRole(String election, boolean connected) {
    if (!elections.candidate(election).campaigns()) {
      return "not campaigning";
    }
    return connected ? "standby" : "cut off";
  }

  /** This replica's candidate, if that leads. */
  private Optional<String> own(String election) {
    return elections
        .findLeadership(election)
        .filter(it -> !it.remaining().isZero())
        .map(it -> it.candidate().value());
  }

  /** Who leads each election, as far as the coordinator says so in time. */
  public Map<String, String> leaders() {
    return leaders(PATIENCE_NANOS);
  }

  private Map<String, String> leaders(long patienceNanos) {
    Map<String, CompletableFuture<Read<Optional<Listed>>>> asked = new TreeMap<>();
    for (String election : elections.names()) {
      asked.put(
          election,
          incumbent.coordinator().elections().find(new ElectionName(election), Freshness.STALE));
    }
    long end = System.nanoTime() + patienceNanos;
    Map<String, String> leaders = new TreeMap<>();
    asked.forEach(
        (election, answer) ->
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
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
