package dev.incumbent.kit.fence;

import static dev.incumbent.kit.fence.FaultyFence.that;

import dev.incumbent.error.Failure;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Fences that mishandle a claim. */
final class ClaimFaults {
  private ClaimFaults() {}

  static List<FaultyFence> all() {
    return Stream.of(ofTokens(), ofSpaces(), ofCommits(), ofResponses())
        .flatMap(List::stream)
        .toList();
  }

  /** Faults in comparing a claim's token and grant. */
  private static List<FaultyFence> ofTokens() {
    return List.of(
        that(
            "refuses the claim repeated by the same grant",
            RefusesRepeats::new,
            "s4_reportsNoRejectionWhenAClaimsReplyIsLost",
            "s1_repeatsTheClaimOfTheSameGrant",
            "s3_repeatedClaimDisturbsNobody"),
        that(
            "accepts an equal token of another grant",
            AcceptsEqualTokens::new,
            "s1_refusesTheClaimOfAnEqualTokenByAnotherGrant",
            "s3_equalClaimOfAnotherGrantDisturbsNobody"),
        that(
                "is lowered by an older token",
                IsLowered::new,
                "s4_claimThatWasOvertakenSinceItsGrantAdmitsNoWrite",
                "s3_pausedClaimNeitherBlocksNorDisturbsItsSuccessor",
                "s4_releaseNeitherLowersTheFenceNorDisturbsTheSuccessor",
                "s3_refusesTheClaimOfAnOlderToken",
                "s3_tellsBothTokensOfAStaleClaim",
                "s3_lateClaimDisturbsNobody",
                "s4_claimStandsByItself")
            .andSometimesDetectedBy("s3_largestOfRacingClaimsStands"));
  }

  /** Faults in checking a claim's token space. */
  private static List<FaultyFence> ofSpaces() {
    return List.of(
        that(
            "accepts the tokens of every cluster",
            IgnoresTheCluster::new,
            "s1_refusesTheTokensOfAnotherCluster"),
        that(
            "accepts the tokens of every election",
            IgnoresTheElection::new,
            "s1_refusesTheTokensOfAnotherElection"),
        that(
            "refuses another space after it was raised by it",
            RaisesThenRefuses::new,
            "s1_refusesTheTokensOfAnotherCluster",
            "s1_refusesTheTokensOfAnotherElection"));
  }

  /** Faults in what a claim stores or creates. */
  private static List<FaultyFence> ofCommits() {
    return List.of(
        that(
                "trusts a grant to have made its claim",
                TrustsGrants::new,
                "s3_lateClaimDisturbsNobody",
                "s3_pausedClaimNeitherBlocksNorDisturbsItsSuccessor",
                "s4_claimThatWasOvertakenSinceItsGrantAdmitsNoWrite")
            .andSometimesDetectedBy("s3_largestOfRacingClaimsStands"),
        that(
            "recreates a lost record",
            RecreatesItsRecord::new,
            "s3_refusesEveryClaimWhenItsRecordIsLost"),
        that(
            "commits a claim with its first write",
            CommitsLater::new,
            FaultyFence.LONG_RACE,
            "s3_pausedClaimNeitherBlocksNorDisturbsItsSuccessor",
            "s4_claimStandsByItself",
            "s1_refusesTheClaimOfAnEqualTokenByAnotherGrant",
            "s3_refusesAnOlderToken",
            "s3_refusesAnEqualTokenOfAnotherGrant",
            "s3_refusesTheClaimOfAnOlderToken",
            "s3_tellsBothTokensOfAStaleWrite",
            "s3_tellsBothTokensOfAStaleClaim",
            "s3_nothingOfTheOldLandsAfterTheClaim"));
  }

  /** Faults in a claim's result and timing. */
  private static List<FaultyFence> ofResponses() {
    return List.of(
        that(
            "swaps the tokens of a stale claim",
            SwapsTokens::new,
            "s3_tellsBothTokensOfAStaleClaim",
            "s4_claimStandsByItself"),
        that(
            "lets an expired leadership claim",
            AcceptsExpiredClaims::new,
            "s4_expiredLeadershipClaimsNothing"),
        that(
            "claims during its warm-up",
            ClaimsDuringWarmUp::new,
            "s3_rehearsalDisturbsNobodyAndClaimsNothing"),
        that("never times out", NeverTimesOut::new, "s4_claimGivesUpWhenItsTimeIsOver"));
  }

  private static final class RefusesRepeats extends MemoryFence {
    @Override
    boolean isHeldBy(Claim claim) {
      return false;
    }
  }

  private static final class AcceptsEqualTokens extends MemoryFence {
    @Override
    void requireNewer(Claim claim) {
      if (claim.token().value() != storage.token) {
        super.requireNewer(claim);
      }
    }
  }

  private static final class IsLowered extends MemoryFence {
    @Override
    void requireNewer(Claim claim) {
      if (claim.token().value() == storage.token) {
        super.requireNewer(claim);
      }
    }
  }

  private static final class IgnoresTheCluster extends MemoryFence {
    @Override
    void requireSpace(TokenSpace space) {
      super.requireSpace(new TokenSpace(MemoryStorage.SPACE.cluster(), space.election()));
    }
  }

  private static final class IgnoresTheElection extends MemoryFence {
    @Override
    void requireSpace(TokenSpace space) {
      super.requireSpace(new TokenSpace(space.cluster(), MemoryStorage.SPACE.election()));
    }

    @Override
    void requireSpaceForWrite(TokenSpace space) {
      super.requireSpace(space);
    }
  }

  private static final class RaisesThenRefuses extends MemoryFence {
    @Override
    public void claim(Claim claim) throws InterruptedException {
      synchronized (storage) {
        if (!claim.space().equals(MemoryStorage.SPACE)) {
          raise(claim);
        }
        super.claim(claim);
      }
    }
  }

  private static final class RecreatesItsRecord extends MemoryFence {
    @Override
    void requireRecordForClaim() {
      storage.lost = false;
    }
  }

  private static final class SwapsTokens extends MemoryFence {
    @Override
    Failure staleClaim(Claim claim) {
      return Failure.staleToken("the fence", storage.token, claim.token().value());
    }
  }

  /** Leaves the claim uncommitted in the claimant's open transaction. */
  private static final class CommitsLater extends MemoryFence {
    private Optional<Claim> pending = Optional.empty();

    @Override
    void raise(Claim claim) {
      if (pending.map(p -> p.token().compareTo(claim.token()) < 0).orElse(true)) {
        pending = Optional.of(claim);
      }
    }

    @Override
    boolean admits(Claim writer) {
      pending.filter(claim -> claim.grant().equals(writer.grant())).ifPresent(super::raise);
      return super.admits(writer);
    }
  }

  /** Takes the first claim of an overtaken grant as already made, and then skips its checks. */
  private static final class TrustsGrants extends MemoryFence {
    private final Set<GrantId> seen = new HashSet<>();
    private final Set<GrantId> trusted = new HashSet<>();

    @Override
    boolean isHeldBy(Claim claim) {
      boolean isOvertaken = seen.add(claim.grant()) && claim.token().value() < storage.token;
      return (isOvertaken && trusted.add(claim.grant())) || super.isHeldBy(claim);
    }

    @Override
    boolean admits(Claim writer) {
      return trusted.contains(writer.grant()) || super.admits(writer);
    }
  }

  private static final class AcceptsExpiredClaims extends MemoryFence {
    @Override
    public void claim(Claim claim) throws InterruptedException {
      synchronized (storage) {
        boolean expired = claim.remaining().get().isZero();
        super.claim(expired ? FenceFixture.forged(claim, 0, FenceFixture.LONG_LEASE) : claim);
      }
    }
  }

  private static final class ClaimsDuringWarmUp extends MemoryFence {
    @Override
    public void rehearse() {
      synchronized (storage) {
        storage.token++;
      }
    }
  }

  private static final class NeverTimesOut extends MemoryFence {
    @Override
    void awaitStorage(Claim claim) throws InterruptedException {
      while (storage.obstructed) {
        storage.wait();
      }
    }
  }
}
