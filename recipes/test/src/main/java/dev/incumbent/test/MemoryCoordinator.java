package dev.incumbent.test;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorCapabilities;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.NodeReport;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A client of in-memory elections that tracks its candidacies, so that a test can find the leader
 * of an election by name.
 *
 * <p>Threads: thread-safe.
 */
final class MemoryCoordinator implements Coordinator, CoordinatorWiring {
  private final Coordinator client;
  private final InMemoryLeaseStore way;
  private final Consumer<MemoryCoordinator> left;
  private final Map<Candidacy, CampaignConfig> candidacies = new ConcurrentHashMap<>();
  private volatile boolean cut;

  MemoryCoordinator(Coordinator client, InMemoryLeaseStore way, Consumer<MemoryCoordinator> left) {
    this.client = client;
    this.way = way;
    this.left = left;
  }

  /** This client's leadership of the election, if its work is running without a stop signal. */
  Optional<Leadership> findLeadership(ElectionName election) {
    return candidacies.keySet().stream()
        .flatMap(candidacy -> candidacy.findLeadership().stream())
        .filter(leadership -> leadership.election().composed().equals(election.composed()))
        .filter(leadership -> leadership.stopSignal().cause().isEmpty())
        .findFirst();
  }

  /** How its candidates campaign in that election. */
  List<CampaignConfig> campaigns(ElectionName election) {
    return candidacies.values().stream()
        .filter(it -> it.election().composed().equals(election.composed()))
        .toList();
  }

  boolean isCut() {
    return cut;
  }

  /** Disconnects this client, and returns the action that reconnects it. */
  Runnable cut() {
    cut = true;
    way.cut();
    return () -> {
      way.mend();
      cut = false;
    };
  }

  @Override
  public Candidacy campaign(CampaignConfig config, LeaderTask task) {
    Candidacy candidacy = client.campaign(config, task);
    candidacies.put(candidacy, config);
    var _ = candidacy.finished().whenComplete((_, _) -> candidacies.remove(candidacy));
    return candidacy;
  }

  /** The test chooses the TTL, whichever lease the code under test asks for. */
  @Override
  public Candidacy campaign(CampaignConfig config, LeaderTask task, Duration longerTtl) {
    return campaign(config, task);
  }

  @Override
  public void requireTtl(Duration longerTtl) {}

  @Override
  public Elections electionsWithTtl(Duration longerTtl) {
    return elections();
  }

  @Override
  public Elections elections() {
    return client.elections();
  }

  @Override
  public FencedStore store() {
    return client.store();
  }

  @Override
  public CoordinatorCapabilities capabilities() {
    return client.capabilities();
  }

  @Override
  public boolean supportsWideLocks() {
    return CoordinatorWiring.of(client).supportsWideLocks();
  }

  @Override
  public void sweepLocks() {
    CoordinatorWiring.of(client).sweepLocks();
  }

  @Override
  public CoordinatorHealth health() {
    return client.health();
  }

  @Override
  public void reportOverdue(ElectionName election, Optional<String> why) {
    CoordinatorWiring.of(client).reportOverdue(election, why);
  }

  @Override
  public List<WorkProblem> problems() {
    return client.problems();
  }

  @Override
  public Observation reportProblems(Supplier<List<WorkProblem>> source) {
    return CoordinatorWiring.of(client).reportProblems(source);
  }

  @Override
  public Observation observeHealth(Consumer<CoordinatorHealth> observer) {
    return client.observeHealth(observer);
  }

  @Override
  public List<NodeReport> nodes() {
    return client.nodes();
  }

  @Override
  public <T> Optional<T> unwrap(Class<T> type) {
    Objects.requireNonNull(type, "type");
    return Optional.of(this).filter(type::isInstance).map(type::cast);
  }

  @Override
  public void close() {
    client.close();
    left.accept(this);
  }
}
