package dev.incumbent.kit.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.ConfirmingFence;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.TokenSpace;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Which claims a {@link ConfirmingFence} confirms. */
abstract class ConfirmationChecks extends InterruptionChecks {
  @Test
  public final void l11_confirmsOnlyTheGrantThatClaimed() throws Exception {
    ConfirmingFence fence = confirming(scope().open());
    Claim own = claimed();
    TokenSpace other = new TokenSpace("another-cluster", own.space().election());
    Claim foreign = new Claim(other, own.token(), own.grant(), LONG_LEASE);
    assertThat(fence.confirms(withSameToken(own))).as("confirms another grant").isFalse();
    assertThat(fence.confirms(withHigherToken(own))).as("confirms a higher token").isFalse();
    assertThat(fence.confirms(foreign)).as("confirms another cluster's grant").isFalse();
  }

  /** The answer comes neither from a cache nor from the snapshot of an earlier question. */
  @Test
  public final void l11_confirmationReflectsAClaimThroughAnotherHandle() throws Exception {
    ConfirmingFence fence = confirming(scope().open());
    Claim old = granted();
    fence.claim(old);
    assertThat(fence.confirms(old)).as("confirms the latest claim").isTrue();
    claimed();
    assertThat(fence.confirms(old)).as("confirms a claim that was replaced").isFalse();
  }

  /** A standby's answer could be wrong either way, so the fence throws or asks the primary. */
  @Test
  public final void l11_takesNoAnswerFromAStandby() throws Exception {
    Claim old = claimed();
    ConfirmingFence fence = confirming(required(scope().standby(), "without a standby").open());
    Claim current = claimed();
    assertThat(findAnswer(fence, old).orElse(false)).as("confirms a replaced claim").isFalse();
    assertThat(findAnswer(fence, current).orElse(true)).as("confirms the latest claim").isTrue();
  }

  private static Optional<Boolean> findAnswer(ConfirmingFence fence, Claim claim) {
    try {
      return Optional.of(fence.confirms(claim));
    } catch (Exception _) {
      return Optional.empty();
    }
  }

  private static ConfirmingFence confirming(Fence fence) {
    Optional<Fence> able = Optional.of(fence).filter(ConfirmingFence.class::isInstance);
    return (ConfirmingFence) required(able, "that is not a ConfirmingFence");
  }
}
