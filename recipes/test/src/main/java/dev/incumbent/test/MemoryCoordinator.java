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
import dev.incumbent.kit.store.InMemoryLeaseStore;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * A client of elections in memory that remembers its candidacies, so that a test can name an
 * election and reach who leads it.
 *
 * <p>Threads: safe for use by any thread.
 */
final class MemoryCoordinator implements Coordinator {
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

  /** The leadership of that election whose work it runs now, and has not been told to stop. */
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

  /** From now on it reaches nobody; returns what mends that. */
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
    var unused = candidacy.finished().whenComplete((end, no) -> candidacies.remove(candidacy));
    return candidacy;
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
  public CoordinatorHealth health() {
    return client.health();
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
  public void close() {
    client.close();
    left.accept(this);
  }
}
