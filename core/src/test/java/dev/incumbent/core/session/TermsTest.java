package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.B;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.Revocation;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a client makes of a term that is lower than one that it has heard of. */
class TermsTest {
  /** As when B's machine died with a stream open, and the cluster was restored from a backup. */
  @Test
  void l2_followsARestoredClusterWhoseTermsRestart() {
    ClientRig rig = new ClientRig();
    rig.welcome(A);
    rig.welcome(B);
    rig.leads(A, 5);
    rig.receive(B, new ServerMessage.Leader(5, false, Optional.of(A)));
    rig.campaign(1, Revocation.AFTER_LEASE);
    rig.open(A);
    rig.disconnect(A);
    rig.advance(100);
    rig.welcome(A);
    assertThat(rig.sentTo(A, ClientMessage.Renew.class)).isEmpty();

    rig.leads(A, 1);

    assertThat(rig.sentTo(A, ClientMessage.Renew.class)).isNotEmpty();
  }

  @Test
  void l2_returnsToARestoredClusterAfterALateReportOfTheOldOne() {
    ClientRig rig = new ClientRig();
    rig.welcome(A);
    rig.welcome(B);
    rig.leads(A, 5);
    rig.campaign(1, Revocation.AFTER_LEASE);
    rig.open(A);
    rig.disconnect(A);
    rig.advance(100);
    rig.welcome(A);
    rig.leads(A, 1);
    rig.receive(B, new ServerMessage.Leader(5, false, Optional.empty()));
    rig.disconnect(B);
    rig.advance(100);
    rig.welcome(B);
    int renewals = rig.sentTo(A, ClientMessage.Renew.class).size();

    rig.receive(B, new ServerMessage.Leader(1, false, Optional.of(A)));

    assertThat(rig.sentTo(A, ClientMessage.Renew.class)).hasSizeGreaterThan(renewals);
  }

  @Test
  void l3_renewsOnWhenANodeStartsAgainThatKnowsNoTermYet() {
    ClientRig rig = new ClientRig();
    rig.welcome(A);
    rig.welcome(B);
    rig.leads(A, 5);
    rig.receive(B, new ServerMessage.Leader(5, false, Optional.of(A)));
    rig.campaign(1, Revocation.AFTER_LEASE);
    rig.open(A);
    rig.disconnect(B);
    rig.advance(100);
    rig.welcome(B);
    rig.receive(B, new ServerMessage.Leader(0, false, Optional.empty()));
    int before = rig.sentTo(A, ClientMessage.Renew.class).size();

    rig.advance(1_000);

    assertThat(rig.sentTo(A, ClientMessage.Renew.class)).hasSizeGreaterThan(before);
  }
}
