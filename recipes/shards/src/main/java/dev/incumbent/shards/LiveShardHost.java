package dev.incumbent.shards;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.HealthConfig;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Observation;
import dev.incumbent.election.Read;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.election.internal.lineage.LeadershipScope;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Runs a member on an {@link Incumbent}, a thread and the system's clock. */
final class LiveShardHost implements ShardHost {
  private final Incumbent incumbent;
  private final ShardConfig config;
  private final LeadOptions options;
  private final ShardLoop loop;
  private volatile List<Fence> fences = List.of();
  private volatile boolean fastFailover;
  private volatile Optional<HealthConfig> health = Optional.empty();

  /**
   * @param options the application's, for the shards' campaigns
   */
  LiveShardHost(Incumbent incumbent, ShardConfig config, LeadOptions options) {
    this.incumbent = incumbent;
    this.config = config;
    this.options = options.candidate(config.member()).campaign(this::forAll);
    loop = new ShardLoop(config.group());
  }

  private CampaignConfig.Builder forAll(CampaignConfig.Builder campaign) {
    CampaignConfig chosen = campaign.build();
    if (!chosen.maxOutage().isZero()) {
      throw new IllegalArgumentException(
          "Shards cannot survive outages, because the coordinator assigns them. Pass options with surviveOutages(Duration.ZERO).");
    }
    fences = chosen.fences();
    fastFailover = chosen.fastFailover();
    health = chosen.health();
    return campaign.withoutHealth().drainBound(config.drainTimeout()).finishAfterLoss();
  }

  /** A slot keeps the shards' revocation policy, so that a crash ends it together with them. */
  private static CampaignConfig.Builder forSlot(CampaignConfig.Builder shard) {
    return shard
        .fencedBy(new NoEffects())
        .fencePredecessors()
        .lockDelay(Duration.ZERO)
        .metadata(Bytes.EMPTY);
  }

  /** With the lowest priority, a preference in the options cannot displace a live holder. */
  private LeadOptions forCleanup(LeadOptions base) {
    return base.candidate(config.cleanupName()).priority(-CampaignConfig.MAX_PRIORITY);
  }

  /** Whether the calling thread is in a transaction of one of the shards' fences. */
  boolean isInTransaction() {
    return fences.stream().anyMatch(Fence::isInTransaction);
  }

  @Override
  public Candidacy campaign(Role role, String election, Bytes metadata, AsyncLeaderTask task) {
    LeadOptions chosen =
        switch (role) {
          case SLOT -> options.campaign(it -> forSlot(it).metadata(metadata).onlyIfVacant());
          case SLOT_CLEANUP -> forCleanup(options.campaign(LiveShardHost::forSlot));
          case SHARD -> options;
          case SHARD_CLEANUP -> forCleanup(options);
        };
    return incumbent.leadAsync(election, chosen, task);
  }

  @Override
  public CompletableFuture<Elections.Page> list(String prefix, String after) {
    return incumbent
        .coordinator()
        .elections()
        .list(prefix, after, ShardRoster.PAGE, Freshness.LINEARIZABLE)
        .thenApply(Read::value);
  }

  @Override
  public CompletableFuture<List<Elections.Listed>> find(List<String> names) {
    Elections elections = incumbent.coordinator().elections();
    var reads =
        names.stream()
            .map(it -> elections.find(new ElectionName(it), Freshness.LINEARIZABLE))
            .toList();
    return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
        .thenApply(_ -> reads.stream().flatMap(it -> it.join().value().stream()).toList());
  }

  @Override
  public Observation observe(List<String> elections, Runnable changed) {
    List<ElectionName> names = elections.stream().map(ElectionName::new).toList();
    return incumbent.coordinator().elections().observe(names, new AnyChange(changed));
  }

  @Override
  public CompletionStage<Void> close(Candidacy candidacy) {
    return loop.close(candidacy);
  }

  /** The application's hooks block, so the action's stage is complete when it returns. */
  @Override
  public void afterLastCall(Leadership leadership, Supplier<CompletionStage<?>> action) {
    // A decorator can wrap the leadership, but the client has put its own on this thread.
    Leadership granted =
        CurrentLeadership.find()
            .filter(it -> it.grant().equals(leadership.grant()))
            .orElse(leadership);
    if (!(granted instanceof FencedLeadership held)) {
      throw new IllegalStateException(
          "This coordinator's client cannot run onClose after the last call. Use a built-in one.");
    }
    held.afterLastCall(() -> {
      var _ = LeadershipScope.run(null, List.of(leadership), action::get);
    });
  }

  /** Options are functions, so they are checked and known only once they have been applied. */
  void applyOptions() {
    var _ = options.fences();
  }

  @Override
  public Optional<HealthConfig> findHealthConfig() {
    return health;
  }

  @Override
  public boolean isClosed() {
    return incumbent.coordinator().health().state() == CoordinatorHealth.State.CLOSED;
  }

  @Override
  public boolean isStore() {
    return !incumbent.coordinator().capabilities().seesClosings();
  }

  @Override
  public boolean hasFastFailover() {
    return fastFailover && isStore();
  }

  @Override
  public long minPollNanos() {
    return CoordinatorWiring.of(incumbent.coordinator()).minPollInterval().toNanos();
  }

  @Override
  public long nanos() {
    return System.nanoTime();
  }

  @Override
  public void onStep(Runnable step) {
    loop.onStep(step);
  }

  @Override
  public void later(long nanos, Runnable task) {
    loop.later(nanos, task);
  }

  @Override
  public void stop() {
    loop.stop();
  }

  @Override
  public void log(Level level, String message) {
    ShardLoop.LOG.log(level, message);
  }

  @Override
  public void log(Level level, String message, Throwable failure) {
    ShardLoop.LOG.log(level, message, failure);
  }

  private record AnyChange(Runnable changed) implements ElectionObserver {
    @Override
    public void resync(ElectionEvent.Position at, List<ElectionView> views) {
      changed.run();
    }

    @Override
    public void event(ElectionEvent event) {
      changed.run();
    }
  }

  /** Nothing is written under a slot, so two holders of one do no harm. */
  private record NoEffects() implements Fence {
    @Override
    public String name() {
      return "member";
    }

    @Override
    public void claim(Claim claim) {}
  }
}
