package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.node.NodeWarmUp.HostRehearsal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
final class HostRehearsalTest {
  /** Each leader writes as it is elected and, but for the last, in the next term. */
  @Test
  void itsLeadersDieAndFollowEachOther() {
    assertThat(HostRehearsal.run().value("rehearsal").orElseThrow().version())
        .isEqualTo(2 * HostRehearsal.TERMS - 1);
  }
}
