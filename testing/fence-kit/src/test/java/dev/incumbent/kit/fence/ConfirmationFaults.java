package dev.incumbent.kit.fence;

import static dev.incumbent.kit.fence.FaultyFence.that;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FenceRule;
import dev.incumbent.fencing.FenceState;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Fences that confirm the wrong claim. */
final class ConfirmationFaults {
  private static final String GRANT = "l11_confirmsOnlyTheGrantThatClaimed";
  private static final String FRESH = "l11_confirmationReflectsAClaimThroughAnotherHandle";
  private static final String STANDBY = "l11_takesNoAnswerFromAStandby";

  private ConfirmationFaults() {}

  static List<FaultyFence> all() {
    return List.of(
        that("confirms from another grant's row", AcceptsAnyRow::new, GRANT, FRESH),
        that("confirms another grant with the same token", ComparesTokens::new, GRANT),
        that("confirms a grant of another cluster", IgnoresTheSpace::new, GRANT),
        that("confirms from a cache", RemembersAnswers::new, FRESH),
        that("confirms from the snapshot of its first read", KeepsItsSnapshot::new, FRESH),
        that("confirms from a standby", ReadsAStandby::new, STANDBY),
        that("denies every claim on a standby", DeniesOnAStandby::new, STANDBY));
  }

  private static final class AcceptsAnyRow extends ConfirmingMemoryFence {
    @Override
    boolean isLatest(FenceState state, Claim claim) {
      return state.token() > 0;
    }
  }

  private static final class ComparesTokens extends ConfirmingMemoryFence {
    @Override
    boolean isLatest(FenceState state, Claim claim) {
      return state.space().equals(claim.space()) && state.token() == claim.token().value();
    }
  }

  private static final class IgnoresTheSpace extends ConfirmingMemoryFence {
    @Override
    boolean isLatest(FenceState state, Claim claim) {
      return FenceRule.admits(state.token(), state.grant(), claim.token(), claim.grant());
    }
  }

  private static final class RemembersAnswers extends ConfirmingMemoryFence {
    private final Set<Claim> confirmed = new HashSet<>();

    @Override
    public boolean confirms(Claim claim) {
      if (super.confirms(claim)) {
        confirmed.add(claim);
      }
      return confirmed.contains(claim);
    }
  }

  private static final class KeepsItsSnapshot extends ConfirmingMemoryFence {
    private Optional<FenceState> snapshot = Optional.empty();

    @Override
    FenceState read() {
      snapshot = snapshot.or(() -> Optional.of(current()));
      return snapshot.orElseThrow();
    }
  }

  private static final class ReadsAStandby extends ConfirmingMemoryFence {
    @Override
    boolean confirmsOnStandby(FenceState replicated, Claim claim) {
      return isLatest(replicated, claim);
    }
  }

  private static final class DeniesOnAStandby extends ConfirmingMemoryFence {
    @Override
    boolean confirmsOnStandby(FenceState replicated, Claim claim) {
      return false;
    }
  }
}
