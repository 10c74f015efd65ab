package dev.incumbent.kit.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.kit.fence.FenceUnderTest.Handles;
import dev.incumbent.kit.fence.FenceUnderTest.LostReplies;
import dev.incumbent.kit.fence.FenceUnderTest.SteppedClaim;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Lost replies, claims that pause halfway, and the end of a leadership. */
abstract class InterruptionChecks extends ClaimChecks {
  private static final int MAX_STEPS = 50;

  @Test
  public final void s3_appliesAWriteOnceWhenItsReplyIsLost() throws Exception {
    LostReplies lossy = required(scope().lostWriteReplies(), "that cannot lose a write's reply");
    Claim current = claimed();
    try {
      lossy.write().write(current, "unconfirmed");
    } catch (IncumbentException e) {
      assertThat(e.code().surelyNotApplied())
          .as("an applied write was reported as %s, which means that it was not applied", e.code())
          .isFalse();
    } catch (Exception _) {
      // The store's own error makes no statement about the outcome.
    }
    assertThat(lossy.applied().count("unconfirmed")).as("times the write was applied").isOne();
    write(current, "afterwards");
  }

  @Test
  public final void s4_reportsNoRejectionWhenAClaimsReplyIsLost() throws Exception {
    Handles lossy = required(scope().lostClaimReplies(), "that cannot lose a claim's reply");
    Claim old = claimed();
    Claim current = granted();
    try {
      await("a claim whose reply is lost", runAsync(() -> lossy.open().claim(current)));
    } catch (IncumbentException e) {
      assertThat(e.code())
          .as("the failure of a committed claim whose reply was lost")
          .isEqualTo(FailureCode.OUTCOME_UNKNOWN);
      claim(current);
    }
    write(current, "current");
    assertStale("the predecessor's write", () -> write(old, "late"));
    assertEffects("current");
  }

  /** Pauses a claim at each of its steps in turn, until one claim finishes without pausing. */
  @Test
  public final void s3_pausedClaimNeitherBlocksNorDisturbsItsSuccessor() throws Exception {
    SteppedClaim stepped = required(scope().steppedClaim(), "whose claim is one atomic step");
    int step = 1;
    while (step <= MAX_STEPS && overtakeAt(step, stepped)) {
      step++;
    }
    assertThat(step - 1).as("steps at which the claim paused").isPositive();
  }

  /**
   * Lets a successor overtake a claim that is paused at this step. Returns false if it has fewer
   * steps.
   */
  private boolean overtakeAt(int step, SteppedClaim stepped) throws Exception {
    Claim old = claimed();
    Claim slow = granted();
    AtomicInteger steps = new AtomicInteger();
    CompletableFuture<Void> paused = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    Runnable betweenSteps =
        () -> {
          if (steps.incrementAndGet() == step) {
            paused.complete(null);
            resumed.join();
          }
        };
    CompletableFuture<Void> claiming = runAsync(() -> stepped.claim(slow, betweenSteps));
    String where = "a claim that paused at step " + step;
    Claim current;
    try {
      await(where, CompletableFuture.anyOf(paused, claiming));
      if (!paused.isDone()) {
        return false;
      }
      current = granted();
      await("the successor of " + where, runAsync(() -> claim(current)));
      assertStale("the predecessor of " + where, () -> write(old, "old " + step));
      write(current, "during " + step);
    } finally {
      resumed.complete(null);
    }
    try {
      await(where, claiming);
    } catch (IncumbentException e) {
      assertThat(e.code()).as(where).isIn(FailureCode.STALE_TOKEN, FailureCode.OUTCOME_UNKNOWN);
    }
    write(current, "after " + step);
    assertStale("the writer of " + where, () -> write(slow, "slow " + step));
    assertThat(scope().effects())
        .contains("during " + step, "after " + step)
        .doesNotContain("old " + step, "slow " + step);
    return true;
  }

  @Test
  public final void s4_releaseNeitherLowersTheFenceNorDisturbsTheSuccessor() throws Exception {
    Fence handle = scope().open();
    Claim old = granted();
    handle.claim(old);
    Claim current = granted();
    handle.claim(current);
    handle.release(old.grant());
    write(current, "still mine");
    handle.release(current.grant());
    assertStale("an older claim after the release", () -> claim(old));
    assertEffects("still mine");
  }
}
