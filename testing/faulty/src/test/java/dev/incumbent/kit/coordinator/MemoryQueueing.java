package dev.incumbent.kit.coordinator;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.Fence;
import dev.incumbent.kit.coordinator.ElectionState.QueueEntry;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A candidate's place in the queue: its health, its metadata and its preference.
 *
 * <p>Threads: any thread may call {@link #update}; the rest runs on the scheduler's thread.
 */
final class MemoryQueueing {
  private final MemoryCoordinator client;
  private final CampaignConfig config;
  private final MemoryPreference preference;
  private final Optional<MemoryHealth> health;
  private volatile Bytes metadata;

  MemoryQueueing(MemoryCoordinator client, CampaignConfig config) {
    this.client = client;
    this.config = config;
    VirtualScheduler scheduler = client.backend().scheduler;
    preference = new MemoryPreference(config, scheduler);
    health = config.health().map(it -> new MemoryHealth(it, scheduler));
    metadata = config.metadata();
  }

  void poll() {
    health.ifPresent(MemoryHealth::poll);
  }

  boolean isBeingChecked() {
    return health.filter(MemoryHealth::isChecking).isPresent();
  }

  boolean isHealthy() {
    return health.map(MemoryHealth::isHealthy).orElse(true);
  }

  boolean mayCampaign() {
    return isHealthy() || client.defect() == CoordinatorDefect.LETS_UNHEALTHY_CANDIDATES_CAMPAIGN;
  }

  /** Campaigns, and returns whether the candidate has joined the election. */
  boolean enter() {
    preference.begin();
    Set<String> fences = new TreeSet<>(config.fences().stream().map(Fence::name).toList());
    QueueEntry entry =
        new QueueEntry(
            client.session(),
            config.candidate(),
            config.priority(),
            fences,
            metadata,
            config.lockDelay().toNanos(),
            config.revocation());
    return client.backend().campaign(config.election(), entry, config.onlyIfVacant());
  }

  void leave() {
    client.backend().leave(config.election(), client.session(), config.candidate());
  }

  /** Requests a hand-over if the candidate's preference is due. */
  void requestLeadershipIfPreferred() {
    if (preference.asks(client.backend().holder(config.election()))
        && client.defect() != CoordinatorDefect.IGNORES_PREFERENCES) {
      try {
        client.backend().requestHandOver(config.election(), config.candidate());
      } catch (IncumbentException _) {
        // The election is paused or vacant, so keep waiting.
        preference.refused();
      }
    }
  }

  /** Replaces the metadata, whether or not the candidate is in the queue. */
  CompletionStage<Void> update(Bytes other) {
    metadata = other;
    CompletableFuture<Void> stage = new CompletableFuture<>();
    client.callbacks().execute(() -> update(stage, other));
    return stage.minimalCompletionStage();
  }

  private void update(CompletableFuture<Void> stage, Bytes other) {
    try {
      client.connection.run(() ->
          client
              .backend()
              .updateMetadata(config.election(), client.session(), config.candidate(), other));
      stage.complete(null);
    } catch (IncumbentException e) {
      stage.completeExceptionally(e);
    }
  }
}
