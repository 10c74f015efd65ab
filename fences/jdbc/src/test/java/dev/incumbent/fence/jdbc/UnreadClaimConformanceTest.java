package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.fence.FenceKit;
import dev.incumbent.kit.fence.FenceUnderTest;
import org.junit.jupiter.api.Tag;

/** The claims of a wide group's unread grants, which raise an existing row with an insert. */
@Tag("postgresql")
final class UnreadClaimConformanceTest extends FenceKit {
  @Override
  protected FenceUnderTest fence() throws Exception {
    return new JointGrants(true).fence();
  }
}
