package dev.incumbent.kit.store;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.Fence;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * A candidate that rejoins the election whenever its work returns, until the check ends. It resigns
 * on request.
 *
 * <p>Threads: called by the coordinator's threads and the check's thread.
 */
final class KitCandidate implements LeaderTask {
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(5);

  private final Coordinator client;
  private final LeadershipTimeline timeline;
  private final CampaignConfig config;
  private volatile Optional<SampledLeadership> current = Optional.empty();
  private volatile long resignCutoffNanos;
  private volatile boolean closed;

  KitCandidate(
      String name,
      ElectionName election,
      Coordinator client,
      Fence fence,
      LeadershipTimeline timeline) {
    this.client = client;
    this.timeline = timeline;
    this.resignCutoffNanos = System.nanoTime();
    this.config = CampaignConfig.of(election, new CandidateName(name)).fencedBy(fence).build();
  }

  void campaign() {
    if (!closed) {
      Candidacy candidacy = client.campaign(config, this);
      CompletionStage<?> _ = candidacy.finished().whenCompleteAsync((_, _) -> campaign());
    }
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    SampledLeadership sampled =
        new SampledLeadership(
            config.candidate().value(),
            leadership.token().value(),
            System::nanoTime,
            () -> !leadership.remaining().isZero());
    timeline.add(sampled);
    current = Optional.of(sampled);
    while (sampled.startedAfter(resignCutoffNanos)
        && !leadership.stopSignal().await(SAMPLE_INTERVAL)) {
      sampled.isValid();
    }
  }

  /**
   * Makes the work return unless it started after the given time. The cutoff only moves forward, so
   * no call undoes another.
   */
  synchronized void resignIfStartedBy(long startNanos) {
    if (startNanos - resignCutoffNanos > 0) {
      resignCutoffNanos = startNanos;
    }
  }

  boolean leads(SampledLeadership which) {
    return current.filter(which::equals).isPresent();
  }

  /** Returns whether this client's latest read shows a leader with the same token. */
  boolean knows(SampledLeadership leader) {
    try {
      return client
          .elections()
          .find(config.election(), Freshness.STALE)
          .orTimeout(1, TimeUnit.SECONDS)
          .join()
          .value()
          .flatMap(found -> found.view().holder())
          .filter(holder -> holder.token().value() == leader.token())
          .isPresent();
    } catch (CompletionException _) {
      return false;
    }
  }

  Coordinator client() {
    return client;
  }

  void leave() {
    closed = true;
    client.close();
  }
}
