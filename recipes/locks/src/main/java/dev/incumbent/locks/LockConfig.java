package dev.incumbent.locks;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.Fence;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The settings of a group or a named lock. */
record LockConfig(
    Coordinator coordinator,
    String name,
    CandidateName candidate,
    List<Fence> fences,
    Optional<Duration> maxHold,
    BooleanSupplier inTransaction,
    List<LockListener> listeners) {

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

  boolean isInTransaction() {
    return inTransaction.getAsBoolean() || fences.stream().anyMatch(Fence::isInTransaction);
  }
}
