package dev.incumbent.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.node.HostConfig.HostLimits;
import dev.incumbent.core.protocol.ServerMessage;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Who leads is worked out anew with each thing that it depends on. */
class HostStateTest {
  private static final HostEvent.Member SELF = new HostEvent.Member("a", "a:1");
  private static final HostEvent.Member OTHER = new HostEvent.Member("b", "b:1");

  private final HostState state =
      new HostState(
          new HostConfig("a", "c1", 1, HostLimits.defaults()),
          CoordinatorState.empty(StateConfig.defaults()));

  private void assertLeader(String other, long term, boolean ready, String address) {
    assertThat(state.otherLeader().orElse("")).isEqualTo(other);
    assertThat(state.leaderMessage())
        .isEqualTo(
            new ServerMessage.Leader(
                term, ready, Optional.of(address).filter(one -> !one.isEmpty())));
  }

  @Test
  void knowsTheLeadingNodeOnceItsAddressIsAMembers() {
    assertLeader("", 0, false, "");
    state.leader(3, Optional.of("b:1"));
    assertLeader("", 3, false, "b:1");

    state.members(List.of(SELF, OTHER));

    assertLeader("b", 3, false, "b:1");
  }

  @Test
  void noOtherNodeLeadsWhileThisOneDoes() {
    state.members(List.of(SELF, OTHER));
    state.leader(3, Optional.of("b:1"));

    state.ready(4);
    assertLeader("", 4, true, "a:1");

    state.deposed();
    assertLeader("", 4, false, "");
    state.leader(5, Optional.of("b:1"));
    assertLeader("b", 5, false, "b:1");
  }
}
