package dev.incumbent.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ServerMessage;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** S-12: what a node sends its clients when the members change. */
class MemberNewsTest {
  private static final HostEvent GROWN =
      new HostEvent.Members(
          Stream.of("a", "b", "c", "d")
              .map(it -> new HostEvent.Member(it, HostHarness.address(it)))
              .toList());

  private final HostHarness node = HostHarness.ofThree("a");

  @Test
  void s12_sendsTheNewAddressesAndTheLeader() {
    node.follow("b", 3);
    node.connect(1);

    node.on(GROWN);

    List<ServerMessage> sent = node.take(1);
    assertThat(((ServerMessage.Welcome) sent.getFirst()).addresses()).contains("d:7480");
    assertThat(sent.subList(1, sent.size()))
        .containsExactly(new ServerMessage.Leader(3, false, Optional.of("b:7480")));
  }
}
