package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.CANDIDATE;
import static dev.incumbent.core.session.ClientRig.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A candidate whose work has returned stands anew while its release is under way. */
final class CampaignAgainTest {
  private static final FencingToken ONE = new FencingToken(1);

  /** A rig whose work has returned and whose candidate stands again, nothing being answered. */
  private static ClientRig again() {
    ClientRig rig = ClientRig.leading();
    rig.tell(new ClientEvent.WorkReturned(1, ONE));
    rig.campaign(2, Revocation.AFTER_LEASE);
    return rig;
  }

  private static Failure standsAlready() {
    return Failure.rejected("candidate", "a", "once");
  }

  @Test
  void s5_isFinishedOnceItsWorkHasReturnedAndIsReleasedBeforeItCampaigns() {
    ClientRig rig = again();

    assertThat(rig.acted(ClientAction.Finished.class))
        .singleElement()
        .matches(finished -> finished.candidacy() == 1);
    assertThat(rig.lastRequest(Operation.Campaign.class).sequence())
        .isGreaterThan(rig.lastRequest(Operation.Release.class).sequence());
  }

  /** A candidate that was closed during an outage, and campaigns again before the reply. */
  private static ClientRig againWhileLeaving() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.tell(new ClientEvent.Leave(1));
    rig.campaign(2, Revocation.AFTER_LEASE);
    return rig;
  }

  @Test
  void campaignsOnlyAfterItsClosedCandidacyHasLeftTheQueue() {
    ClientRig rig = againWhileLeaving();
    assertThat(rig.requests(Operation.Campaign.class)).hasSize(1);

    rig.answer(A, rig.lastRequest(Operation.Cancel.class), new OperationResult.Done());
    rig.advance(1);
    rig.answer(A, rig.lastRequest(Operation.Campaign.class), new OperationResult.Done());
    rig.grant(1);

    assertThat(rig.acted(ClientAction.Promote.class))
        .extracting(ClientAction.Promote::candidacy)
        .containsExactly(2L);
  }

  @Test
  void neverCampaignsIfItIsClosedWhileItWaitsForItsPlace() {
    ClientRig rig = againWhileLeaving();
    rig.tell(new ClientEvent.Leave(2));

    rig.answer(A, rig.lastRequest(Operation.Cancel.class), new OperationResult.Done());
    rig.advance(1);

    assertThat(rig.requests(Operation.Campaign.class)).hasSize(1);
    assertThat(rig.acted(ClientAction.Finished.class))
        .extracting(ClientAction.Finished::candidacy)
        .containsExactly(2L, 1L);
  }

  @Test
  void s5_waitsForTheWorkOfItsClosedCandidacy() {
    ClientRig rig = ClientRig.leading();
    rig.tell(new ClientEvent.Leave(1));
    rig.campaign(2, Revocation.AFTER_LEASE);
    rig.keepAlive(1_000);
    assertThat(rig.requests(Operation.Campaign.class)).hasSize(1);

    rig.tell(new ClientEvent.WorkReturned(1, ONE));
    rig.answer(A, rig.lastRequest(Operation.Release.class), new OperationResult.Done());
    rig.advance(1);

    assertThat(rig.requests(Operation.Campaign.class)).hasSize(2);
  }

  @Test
  void s5_doesNotTakeWhatItHasReleasedForANewGrant() {
    ClientRig rig = again();
    ServerMessage.Held old =
        new ServerMessage.Held(
            ELECTION,
            CANDIDATE,
            ONE,
            new GrantId(1, 9),
            List.of("db"),
            List.of(),
            true,
            Optional.empty(),
            Optional.empty());

    rig.receive(A, new ServerMessage.SessionState(rig.session(), 1, List.of(old), List.of()));

    assertThat(rig.acted(ClientAction.Promote.class)).hasSize(1);
    assertThat(rig.requests(Operation.Release.class)).as("released once").hasSize(1);
    rig.answer(A, rig.lastRequest(Operation.Release.class), new OperationResult.Done());
    rig.answer(A, rig.lastRequest(Operation.Campaign.class), new OperationResult.Done());
    rig.grant(2);
    assertThat(rig.acted(ClientAction.Promote.class)).hasSize(2);
  }

  /** A node may refuse the release, its queue being full, and take the campaign after it. */
  @Test
  void l2_campaignsAgainIfItsCampaignCameBeforeItsRelease() {
    ClientRig rig = again();
    ClientMessage.Request first = rig.lastRequest(Operation.Campaign.class);

    rig.answer(A, first, new OperationResult.Failed(standsAlready()));
    rig.answer(A, rig.lastRequest(Operation.Release.class), new OperationResult.Done());
    rig.advance(200);

    assertThat(rig.acted(ClientAction.Finished.class)).hasSize(1);
    ClientMessage.Request second = rig.lastRequest(Operation.Campaign.class);
    assertThat(second).isNotEqualTo(first);
    rig.answer(A, second, new OperationResult.Done());
    rig.grant(2);
    assertThat(rig.acted(ClientAction.Promote.class)).hasSize(2);
  }

  @Test
  void s5_theSessionIsNotClosedBeforeTheReleaseIsAnswered() {
    ClientRig rig = ClientRig.leading();
    rig.tell(new ClientEvent.WorkReturned(1, ONE));

    rig.tell(new ClientEvent.Close());
    assertThat(rig.sent(ClientMessage.Close.class)).isEmpty();
    rig.answer(A, rig.lastRequest(Operation.Release.class), new OperationResult.Done());

    assertThat(rig.sent(ClientMessage.Close.class)).hasSize(1);
  }
}
