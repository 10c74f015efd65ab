package dev.incumbent.locks;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.election.internal.LeadershipFrame;
import dev.incumbent.fencing.Fence;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
    BooleanSupplier inTransaction,
    List<LockListener> listeners,
    AtomicLong timeouts) {

  CampaignConfig campaign(LockTarget target, boolean onlyIfVacant) {
    CampaignConfig.Builder campaign =
        CampaignConfig.of(target.election(), candidate)
            .fencedBy(fences.toArray(Fence[]::new))
            // A lock often guards effects that no fence sees.
            .revocation(Revocation.AFTER_LEASE)
            .metadata(target.metadata())
            .finishAfterLoss();
    maxHold.ifPresent(campaign::maxTenure);
    return (onlyIfVacant ? campaign.onlyIfVacant() : campaign).build();
  }

  /** Also asks the fences of the thread's leaderships, such as a transactional job's. */
  boolean isInTransaction() {
    return inTransaction.getAsBoolean()
        || fences.stream().anyMatch(Fence::isInTransaction)
        || LeadershipFrame.all()
            .anyMatch(
                it -> it.leadership() instanceof FencedLeadership outer && outer.isInTransaction());
  }
}
