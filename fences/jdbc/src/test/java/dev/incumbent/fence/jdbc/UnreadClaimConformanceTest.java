package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.fence.FenceKit;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The claims of a wide group's unread grants, which raise an existing row with an insert. */
@Tag("postgresql")
final class UnreadClaimConformanceTest extends FenceKit {
  private final JointGrants grants = new JointGrants(true);

  @Override
  protected FenceUnderTest fence() throws Exception {
    return grants.fence();
  }

  /** Repeats, because a busy machine can make a hold too long for its record to be plain. */
  @Test
  void theGrantsReplaceTheRecordUnread() {
    Await.until(() -> {
      closeFence();
      openFence();
      grants.grantAgain(() -> Scene.PLENTY);
      grants.grantAgain(() -> Scene.PLENTY);
      return grants.history().size() == 1;
    });
  }
}
