package dev.incumbent.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.node.HostConfig.HostLimits;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Who is heard is worked out anew whenever it may have changed, though it is asked for always. */
class PeerLivenessTest {
  private final HostState state =
      new HostState(
          new HostConfig("a", "c1", 1, HostLimits.defaults()),
          CoordinatorState.empty(StateConfig.defaults()));
  private final PeerLiveness liveness = new PeerLiveness(state);

  PeerLivenessTest() {
    members("a", "b", "c");
    liveness.connected("b", true);
    liveness.connected("c", true);
    liveness.probe("c");
    assertThat(liveness.heard()).containsExactly("a", "c");
  }

  private void members(String... nodes) {
    state.members(Stream.of(nodes).map(one -> new HostEvent.Member(one, one + ":1")).toList());
  }

  @Test
  void aHeartbeatMarksANodeAsLive() {
    liveness.probe("b");

    assertThat(liveness.heard()).containsExactly("a", "b", "c");
  }

  @Test
  void aHeartbeatPostponesTheSilenceDeadline() {
    assertThat(liveness.next()).isEqualTo(OptionalLong.of(PeerLiveness.SILENCE_NANOS));
    state.time(5);

    liveness.attachments("c");

    assertThat(liveness.next()).isEqualTo(OptionalLong.of(5 + PeerLiveness.SILENCE_NANOS));
  }

  @Test
  void aNodeFallsSilentThoughNothingHappens() {
    state.time(PeerLiveness.SILENCE_NANOS - 1);
    assertThat(liveness.heard()).containsExactly("a", "c");

    state.time(PeerLiveness.SILENCE_NANOS);

    assertThat(liveness.heard()).containsExactly("a");
    assertThat(liveness.next()).isEmpty();
  }

  @Test
  void aReconnectedOrDisconnectedNodeDoesNotCountAsLive() {
    liveness.connected("c", true);
    assertThat(liveness.heard()).isEqualTo(List.of("a"));
    liveness.probe("c");
    assertThat(liveness.heard()).containsExactly("a", "c");

    liveness.connected("c", false);

    assertThat(liveness.heard()).containsExactly("a");
  }

  @Test
  void aRemovedMemberDoesNotCountAsLive() {
    members("a", "b");

    assertThat(liveness.heard()).containsExactly("a");
  }
}
