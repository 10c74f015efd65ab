package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.Revocation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** L-2 if A and B are two addresses of one node. */
final class SecondRouteTest {
  private static ClientRig leadingThroughB() {
    ClientRig rig = ClientRig.leading();
    rig.leads(B, 1);
    rig.acknowledge(B);
    return rig;
  }

  private static List<ClientMessage> sentAfterClosingB(ClientRig rig) {
    rig.done.clear();
    rig.disconnect(B);
    return rig.sentTo(A, ClientMessage.class);
  }

  @Test
  void l2_attachesAndRenewsOnTheOtherRouteWhenOneCloses() {
    assertThat(sentAfterClosingB(leadingThroughB()).subList(0, 2))
        .hasExactlyElementsOfTypes(ClientMessage.Attach.class, ClientMessage.Renew.class);
  }

  @Test
  void l2_leavesASilentRouteBeforeTheDeadline() {
    ClientRig rig = leadingThroughB();
    rig.done.clear();

    rig.advance(ClientRig.VALID_MILLIS - 1);

    assertThat(rig.sentTo(A, ClientMessage.Renew.class)).isNotEmpty();
  }

  @Test
  void usesNoRouteThatHasClosed() {
    ClientRig rig = leadingThroughB();
    rig.disconnect(A);
    assertThat(sentAfterClosingB(rig)).isEmpty();
  }

  @Test
  void usesNoRouteOnWhichTheNodeHasSteppedDown() {
    ClientRig rig = leadingThroughB();
    rig.receive(A, new ServerMessage.Leader(1, false, Optional.empty()));
    assertThat(sentAfterClosingB(rig)).isEmpty();
  }

  @Test
  void usesNoRouteOfAnEarlierTerm() {
    ClientRig rig = leadingThroughB();
    rig.leads(B, 2);
    assertThat(sentAfterClosingB(rig)).isEmpty();
  }

  @Test
  void opensItsSessionOnTheNewestAttachment() {
    ClientRig rig = ClientRig.led();
    rig.leads(B, 1);
    rig.leads(A, 1);

    rig.campaign(1, Revocation.AFTER_LEASE);

    assertThat(rig.sentTo(A, ClientMessage.class))
        .endsWith(rig.last(ClientMessage.Attach.class), rig.last(ClientMessage.Open.class));
  }
}
