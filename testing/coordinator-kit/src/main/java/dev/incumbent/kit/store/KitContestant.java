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
 * A candidate that rejoins the election whenever its work returns, until the contest ends. It
 * resigns on request.
 *
 * <p>Threads: called by the coordinator's threads and the check's thread.
 */
final class KitContestant implements LeaderTask {
  private static final Duration LOOK_EVERY = Duration.ofMillis(5);

  private final Coordinator client;
  private final WitnessedSuccession succession;
  private final CampaignConfig config;
  private volatile Optional<WitnessedLeadership> reign = Optional.empty();
  private volatile long givesUpNanos;
  private volatile boolean over;

  KitContestant(
      String name,
      ElectionName election,
      Coordinator client,
      Fence fence,
      WitnessedSuccession succession) {
    this.client = client;
    this.succession = succession;
    this.givesUpNanos = System.nanoTime();
    this.config = CampaignConfig.of(election, new CandidateName(name)).fencedBy(fence).build();
  }

  void stand() {
    if (!over) {
      Candidacy candidacy = client.campaign(config, this);
      CompletionStage<?> unused =
          candidacy.finished().whenCompleteAsync((reason, failure) -> stand());
    }
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    WitnessedLeadership begun =
        new WitnessedLeadership(
            config.candidate().value(),
            leadership.token().value(),
            System::nanoTime,
            () -> !leadership.remaining().isZero());
    succession.add(begun);
    reign = Optional.of(begun);
    while (begun.beganAfter(givesUpNanos) && !leadership.stopSignal().await(LOOK_EVERY)) {
      begun.isValid();
    }
  }

  /** Has its work return, if that began before then. No call takes back what another has asked. */
  synchronized void giveUp(long begunNanos) {
    if (begunNanos - givesUpNanos > 0) {
      givesUpNanos = begunNanos;
    }
  }

  boolean leads(WitnessedLeadership which) {
    return reign.filter(which::equals).isPresent();
  }

  /** Whether what its own client has read last shows a leader with that token. */
  boolean knows(WitnessedLeadership leader) {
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
    } catch (CompletionException e) {
      return false;
    }
  }

  Coordinator client() {
    return client;
  }

  void leave() {
    over = true;
    client.close();
  }
}
