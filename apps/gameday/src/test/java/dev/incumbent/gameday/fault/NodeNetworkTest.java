package dev.incumbent.gameday.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.gameday.config.GameDayRefusedException;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks which packets a partition selects. Nothing is sent, and no rule is added. */
class NodeNetworkTest {
  @Test
  void recognizesAnotherAddressOfTheSameNode() {
    assertThat(NodeNetwork.isAlias("127.0.0.1:7480", "127.0.1.1:7480")).isTrue();
    assertThat(NodeNetwork.isAlias("127.0.0.1:7481", "127.0.0.1:7480")).isFalse();
    assertThat(NodeNetwork.isAlias("127.0.0.1:7480", "192.0.2.1:7480")).isFalse();
    assertThat(NodeNetwork.isAlias("7480", "127.0.0.1:7480")).isFalse();
  }

  @Test
  void selectsOnlyTheRaftPorts() {
    Map<String, String> raft = Map.of("a:7480", "198.51.100.1:7580", "b:7480", "198.51.100.2:9000");

    assertThat(NodeNetwork.raftTraffic("a:7480", raft))
        .containsExactly(
            "--dst 198.51.100.1 -p tcp --dport 7580",
            "--src 198.51.100.1 -p tcp --sport 7580",
            "--dst 198.51.100.2 -p tcp --dport 9000",
            "--src 198.51.100.2 -p tcp --sport 9000");
  }

  @Test
  void refusesAMemberWithoutARaftAddress() {
    Map<String, String> raft = Map.of("a:7480", "198.51.100.1:7580", "b:7480", "");

    assertThatThrownBy(() -> NodeNetwork.raftTraffic("a:7480", raft))
        .isInstanceOf(GameDayRefusedException.class)
        .hasMessageContaining("node b:7480 has no Raft address");
  }

  @Test
  void refusesAPeerThatIsReachedOverLoopback() {
    Map<String, String> raft = Map.of("a:7480", "198.51.100.1:7580", "b:7480", "127.0.0.1:7580");

    assertThatThrownBy(() -> NodeNetwork.raftTraffic("a:7480", raft))
        .isInstanceOf(GameDayRefusedException.class)
        .hasMessageContaining("node b:7480 is on this machine too");
  }
}
