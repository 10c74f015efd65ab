package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.kit.fence.FenceKit;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("postgresql")
final class JointClaimConformanceTest extends FenceKit {
  private final JointGrants grants = new JointGrants();

  @Override
  protected FenceUnderTest fence() throws Exception {
    return grants.fence();
  }

  /** Repeats, because a busy machine can exceed the timeout of a joint claim. */
  @Test
  void detectsAStatementThatReportsASkippedRowAsClaimed() {
    grants.isFaulty = true;
    Await.until(
        "the kit detects the defect",
        () -> {
          closeFence();
          openFence();
          return catchThrowable(this::s4_claimStandsByItself) instanceof AssertionError;
        });
  }
}
