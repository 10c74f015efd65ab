package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ServerMessage;
import java.util.List;
import org.junit.jupiter.api.Test;

/** S-12, the client's part: it follows the member list. */
class FollowingMembersTest {
  private static final String C = "127.0.0.1:3";

  private final ClientRig rig = ClientRig.leading();

  private void list(String node, String... members) {
    rig.receive(node, new ServerMessage.Welcome(1, "c1", "n-" + node, List.of(members)));
  }

  private boolean reconnectsTo(String address) {
    long before = rig.connection(address);
    rig.disconnect(address);
    rig.keepAlive(2_000);
    return rig.connection(address) > before;
  }

  @Test
  void s12_connectsToANewMemberAndDropsItOnlyWhenTheLeaderOmitsIt() {
    list(A, A, B, C);
    assertThat(rig.acted(ClientAction.Disconnect.class)).isEmpty();

    list(B, A, B);
    assertThat(reconnectsTo(C)).isTrue();

    list(A, A, B);
    assertThat(reconnectsTo(C)).isFalse();
  }

  @Test
  void s12_keepsTheAddressesOfItsUri() {
    list(A, A, C);

    assertThat(reconnectsTo(B)).isTrue();
  }
}
