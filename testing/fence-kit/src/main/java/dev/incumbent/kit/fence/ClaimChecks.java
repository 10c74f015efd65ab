package dev.incumbent.kit.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.kit.fence.FenceUnderTest.Obstacle;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Which claims a fence accepts, what they change, and when they time out. */
abstract class ClaimChecks extends WriteChecks {
  private static final Duration SHORT = Duration.ofMillis(300);

  private static final Set<FailureCode> OUT_OF_TIME =
      EnumSet.of(FailureCode.LEADERSHIP_LOST, FailureCode.UNAVAILABLE, FailureCode.OUTCOME_UNKNOWN);

  /** A claim is idempotent: the same grant can repeat it and keep writing. */
  @Test
  public final void s1_repeatsTheClaimOfTheSameGrant() throws Exception {
    Claim current = claimed();
    write(current, "before");
    claim(current);
    write(current, "after");
    assertEffects("before", "after");
  }

  @Test
  public final void s1_refusesTheClaimOfAnEqualTokenByAnotherGrant() throws Exception {
    Claim current = claimed();
    assertStale("a claim with the token of another grant", () -> claim(withSameToken(current)));
    write(current, "still mine");
    assertEffects("still mine");
  }

  @Test
  public final void s3_refusesTheClaimOfAnOlderToken() throws Exception {
    Claim old = claimed();
    Claim current = claimed();
    assertStale("a claim with an older token", () -> claim(old));
    write(current, "still mine");
    assertEffects("still mine");
  }

  /** The rejection of a stale claim reports the offered token and the fence's token. */
  @Test
  public final void s3_tellsBothTokensOfAStaleClaim() throws Exception {
    Claim old = claimed();
    Claim current = claimed();
    assertBothTokens(assertStale("a stale claim", () -> claim(old)), old, current);
  }

  @Test
  public final void s1_refusesTheTokensOfAnotherCluster() throws Exception {
    assertOtherSpaceDoesNotRaiseFence(claimed(), "another-cluster", "");
  }

  @Test
  public final void s1_refusesTheTokensOfAnotherElection() throws Exception {
    assertOtherSpaceDoesNotRaiseFence(claimed(), "", "-other");
  }

  private void assertOtherSpaceDoesNotRaiseFence(Claim current, String cluster, String election)
      throws Exception {
    TokenSpace space =
        new TokenSpace(
            cluster.isEmpty() ? current.space().cluster() : cluster,
            new ElectionName(current.space().election() + election));
    Claim above = withHigherToken(current);
    Claim foreign = new Claim(space, above.token(), above.grant(), LONG_LEASE);
    if (scope().isOfEveryElection() && cluster.isEmpty()) {
      claim(foreign);
    } else {
      IncumbentException rejection = assertRejected("a claim of " + space, () -> claim(foreign));
      assertThat(rejection).isInstanceOf(RejectedException.class);
    }
    write(current, "still mine");
    assertEffects("still mine");
  }

  /** A claim takes effect by itself, without a later write or release. */
  @Test
  public final void s4_claimStandsByItself() throws Exception {
    Claim old = claimed();
    Claim current = claimed();
    assertBothTokens(assertStale("a claim after the last", () -> claim(old)), old, current);
    assertStale("a write after the last claim", () -> write(old, "late"));
    assertEffects();
  }

  /** If the grant has made the claim, it can still succeed after a successor's, to no effect. */
  @Test
  public final void s4_claimThatWasOvertakenSinceItsGrantAdmitsNoWrite() throws Exception {
    Claim overtaken = granted();
    Claim current = claimed();
    assertRejected(
        "the claim or the write of an overtaken grant",
        () -> {
          claim(overtaken);
          write(overtaken, "late");
        });
    write(current, "still mine");
    assertEffects("still mine");
  }

  /** A claim whose lease has expired is rejected, and does not raise the fence. */
  @Test
  public final void s4_expiredLeadershipClaimsNothing() throws Exception {
    Claim current = claimed();
    Claim expired = forged(current, 1, () -> Duration.ZERO);
    IncumbentException rejection =
        assertRejected("an expired leadership's claim", () -> claim(expired));
    assertThat(rejection).isInstanceOf(LeadershipLostException.class);
    write(current, "still mine");
    assertEffects("still mine");
  }

  /** A blocked claim fails when its lease expires. */
  @Test
  public final void s4_claimGivesUpWhenItsTimeIsOver() throws Exception {
    Obstacle obstacle = required(scope().obstacle(), "whose claims cannot be blocked");
    Claim current = claimed();
    long end = System.nanoTime() + SHORT.toNanos();
    Claim expiring =
        forged(current, 1, () -> Duration.ofNanos(Math.max(0, end - System.nanoTime())));
    Step unblock = obstacle.raise();
    try {
      await("a claim of " + SHORT.toMillis() + " ms", runAsync(() -> claim(expiring)));
      throw new AssertionError("a blocked claim succeeded");
    } catch (IncumbentException e) {
      assertThat(e.code()).as("the failure code of the blocked claim").isIn(OUT_OF_TIME);
    } finally {
      unblock.run();
    }
  }
}
