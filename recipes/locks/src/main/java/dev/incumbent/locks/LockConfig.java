package dev.incumbent.locks;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.election.internal.WatchedLeadership;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.fencing.Fence;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * The settings of a group or a named lock.
 *
 * @param timeouts those that no release has reported to the coordinator yet
 */
record LockConfig(
    Coordinator coordinator,
    String name,
    CandidateName candidate,
    List<Fence> fences,
    Optional<Duration> maxHold,
    Duration lease,
    LockWidth width,
    BooleanSupplier inTransaction,
    List<LockListener> listeners,
    AtomicLong timeouts) {

  /** Each generation has its own name, because a stuck body keeps the previous one in use. */
  CampaignConfig campaign(LockTarget target, boolean onlyIfVacant, int generation) {
    CandidateName holder = candidate;
    if (generation > 0) {
      // Keeps at most 230 bytes, so that the longest name stays valid.
      String stem =
          candidate.value().replaceFirst("(?s)^(\\p{ASCII}{58,230}|.{0,57}).*#lock$", "$1");
      holder = new CandidateName(stem + "~" + generation + LockNames.CANDIDATE_SUFFIX);
    }
    CampaignConfig.Builder campaign =
        CampaignConfig.of(target.election(), holder)
            .fencedBy(fences.toArray(Fence[]::new))
            .metadata(target.metadata())
            .finishAfterLoss();
    maxHold.ifPresent(campaign::maxTenure);
    return (onlyIfVacant ? campaign.onlyIfVacant() : campaign).build();
  }

  /** On a store, a stale read of an election in which a lock has campaigned makes no request. */
  CompletableFuture<Read<Optional<Elections.Listed>>> find(
      ElectionName election, Freshness freshness) {
    return CompletableFuture.completedFuture(lease)
        .thenCompose(
            it -> CoordinatorWiring.of(coordinator).electionsWithTtl(it).find(election, freshness));
  }

  boolean isClosed() {
    return coordinator.health().state() == CoordinatorHealth.State.CLOSED;
  }

  /** Also asks the fences of the thread's leaderships, such as a transactional job's. */
  boolean isInTransaction() {
    return inTransaction.getAsBoolean()
        || fences.stream().anyMatch(Fence::isInTransaction)
        || LeadershipFrame.all()
            .map(it -> WatchedLeadership.unwatched(it.leadership()))
            .anyMatch(it -> it instanceof FencedLeadership outer && outer.isInTransaction());
  }
}
