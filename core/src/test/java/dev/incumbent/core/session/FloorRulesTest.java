package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.B;
import static dev.incumbent.core.session.ClientRig.CANDIDATE;
import static dev.incumbent.core.session.ClientRig.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** S-1, the floor: what a candidate does whose claim a fence refuses as stale. */
final class FloorRulesTest {
  private static final FencingToken ONE = new FencingToken(1);
  private static final OperationResult DONE = new OperationResult.Done();

  private final ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);

  @Test
  void s1_asksForATokenAboveTheRefusedOneAndKeepsItsPlace() {
    refused();

    assertThat(lastRaise())
        .isEqualTo(
            new Operation.RaiseFloor(
                ELECTION,
                ONE,
                500,
                "token 1 is stale: fence 'db' was last claimed with token 500"));
    assertThat(rig.requests(Operation.Release.class)).isEmpty();
    assertThat(rig.acted(ClientAction.Ended.class))
        .containsExactly(new ClientAction.Ended(1, ONE, EndReason.PROMOTION_FAILED));

    rig.answer(A, rig.lastRequest(Operation.RaiseFloor.class), DONE);
    rig.event(new SessionEvent.Ended(ELECTION, ONE, EndReason.PROMOTION_FAILED));
    rig.grant(501);
    rig.tell(new ClientEvent.Claimed(1, new FencingToken(501)));

    assertThat(rig.acted(ClientAction.Lead.class))
        .containsExactly(new ClientAction.Lead(1, new FencingToken(501)));
    assertThat(rig.requests(Operation.Campaign.class)).as("it never left").hasSize(1);
    assertThat(rig.requests(Operation.Release.class)).isEmpty();
  }

  @Test
  void sendsMetadataThatChangedDuringTheRaise() {
    refused();
    rig.tell(new ClientEvent.UpdateMetadata(7, 1, Bytes.utf8("new")));

    rig.answer(A, rig.lastRequest(Operation.RaiseFloor.class), DONE);

    assertThat(rig.lastRequest(Operation.UpdateMetadata.class).operation())
        .isEqualTo(new Operation.UpdateMetadata(ELECTION, ClientRig.CANDIDATE, Bytes.utf8("new")));
  }

  @Test
  void repeatsThatUpdateIfItsOutcomeIsUnknown() {
    sendsMetadataThatChangedDuringTheRaise();
    var unknown = new OperationResult.Failed(Failure.of(FailureCode.OUTCOME_UNKNOWN, "unknown"));

    rig.answer(A, rig.lastRequest(Operation.UpdateMetadata.class), unknown);
    rig.advance(100);

    assertThat(rig.requests(Operation.UpdateMetadata.class)).hasSize(2);
  }

  @Test
  void s1_takesTheNewGrantWithoutTheAnswer() {
    refused();

    rig.event(new SessionEvent.Ended(ELECTION, ONE, EndReason.PROMOTION_FAILED));
    rig.grant(501);
    rig.answer(A, rig.lastRequest(Operation.RaiseFloor.class), DONE);
    rig.tell(new ClientEvent.Claimed(1, new FencingToken(501)));

    assertThat(rig.acted(ClientAction.Lead.class)).hasSize(1);
    assertThat(rig.requests(Operation.Release.class)).isEmpty();
  }

  @Test
  void s1_takesTheNewGrantFromTheWholeStateAfterAFailover() {
    refused();

    rig.leads(B, 2);
    ServerMessage.Held held =
        new ServerMessage.Held(
            ELECTION,
            CANDIDATE,
            new FencingToken(501),
            new GrantId(501, 9),
            List.of("db"),
            List.of(),
            false,
            Optional.empty(),
            Optional.empty());
    rig.receive(B, new ServerMessage.SessionState(rig.session(), 3, List.of(held), List.of()));
    rig.tell(new ClientEvent.Claimed(1, new FencingToken(501)));

    assertThat(rig.acted(ClientAction.Lead.class)).hasSize(1);
    assertThat(rig.requests(Operation.Release.class)).isEmpty();
  }

  /** This is the only sign of two coordinators with one id. */
  @Test
  void s1_warnsOfEachRaise() {
    refused();

    assertThat(rig.acted(ClientAction.Log.class))
        .filteredOn(it -> it.kind() == ClientAction.Log.Kind.WARNING)
        .singleElement()
        .asString()
        .contains("has seen token 500", "the same coordinator");
  }

  @Test
  void s1_raisesAgainIfTheNewTokenIsRefusedToo() {
    refused();
    rig.answer(A, rig.lastRequest(Operation.RaiseFloor.class), DONE);
    rig.grant(501);

    rig.tell(
        new ClientEvent.ClaimFailed(
            1, new FencingToken(501), Failure.staleToken("fence 'db'", 501, 900)));

    assertThat(lastRaise().token()).isEqualTo(new FencingToken(501));
    assertThat(lastRaise().refused()).isEqualTo(900);
  }

  @Test
  void s1_releasesAsAFailedPromotionWhenTheRaiseIsRefused() {
    refused();

    rig.answer(
        A,
        rig.lastRequest(Operation.RaiseFloor.class),
        new OperationResult.Failed(Failure.rejected("floor", "500", "more is an operator's")));

    assertThat(rig.lastRelease().reason()).isEqualTo(EndReason.PROMOTION_FAILED);
    assertThat(rig.lastRelease().detail()).contains("was last claimed with token 500");
    rig.answer(A, rig.lastRequest(Operation.Release.class), DONE);
    rig.acknowledge(A);
    rig.advance(1_250);
    assertThat(rig.requests(Operation.Campaign.class)).as("after its back-off").hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(
      value = FailureCode.class,
      names = {"STALE_TOKEN"},
      mode = EnumSource.Mode.EXCLUDE)
  void s1_raisesForNoOtherFailure(FailureCode code) {
    rig.grant(1);

    rig.tell(new ClientEvent.ClaimFailed(1, ONE, new Failure(code, "no", "1", "500")));

    assertThat(rig.requests(Operation.RaiseFloor.class)).isEmpty();
    assertThat(rig.lastRelease().reason()).isEqualTo(EndReason.PROMOTION_FAILED);
  }

  @Test
  void s1_raisesNothingForALeadershipThatIsLost() {
    rig.grant(1);
    rig.pause(ClientRig.VALID_MILLIS);

    rig.tell(new ClientEvent.ClaimFailed(1, ONE, Failure.staleToken("fence 'db'", 1, 500)));

    assertThat(rig.requests(Operation.RaiseFloor.class)).isEmpty();
    assertThat(rig.lastRelease().reason()).isEqualTo(EndReason.PROMOTION_FAILED);
  }

  @Test
  void s1_raisesNothingWhenItsUserHasClosedIt() {
    rig.grant(1);
    rig.tell(new ClientEvent.Leave(1));

    rig.tell(new ClientEvent.ClaimFailed(1, ONE, Failure.staleToken("fence 'db'", 1, 500)));

    assertThat(rig.requests(Operation.RaiseFloor.class)).isEmpty();
    assertThat(rig.requests(Operation.Release.class)).hasSize(1);
  }

  @Test
  void s5_givesTheNewGrantBackIfItsUserClosesItMeanwhile() {
    refused();
    rig.tell(new ClientEvent.Leave(1));

    rig.answer(A, rig.lastRequest(Operation.RaiseFloor.class), DONE);
    rig.event(new SessionEvent.Ended(ELECTION, ONE, EndReason.PROMOTION_FAILED));
    rig.grant(501);

    assertThat(rig.lastRelease().token()).isEqualTo(new FencingToken(501));
    rig.answer(A, rig.lastRequest(Operation.Cancel.class), DONE);
    assertThat(rig.acted(ClientAction.Finished.class)).hasSize(1);
    assertThat(rig.acted(ClientAction.Promote.class)).hasSize(1);
  }

  @Test
  void c1_tellsNothingTwiceWhenTheSessionGoesWhileItRaises() {
    refused();

    rig.receive(A, new ServerMessage.SessionGone(rig.session()));

    assertThat(rig.acted(ClientAction.Ended.class)).hasSize(1);
  }

  @Test
  void s1_asksForTheStateAfterTheReplyToAResentRaise() {
    refused();
    rig.leads(B, 2);
    int attachments = rig.sentTo(B, ClientMessage.Attach.class).size();

    rig.answer(B, rig.lastRequest(Operation.RaiseFloor.class), DONE);

    assertThat(rig.sentTo(B, ClientMessage.Attach.class)).hasSize(attachments + 1);
  }

  @Test
  void s1_releasesIfTheRaiseIsRejectedBeforeItIsLogged() {
    refused();
    long sequence = rig.lastRequest(Operation.RaiseFloor.class).sequence();
    Failure tooOften = Failure.rejected("number of raises", "4", "0 to 3");

    rig.receive(A, new ServerMessage.RequestRefused(rig.session(), sequence, tooOften));

    assertThat(rig.lastRelease().reason()).isEqualTo(EndReason.PROMOTION_FAILED);
  }

  private void refused() {
    rig.grant(1);
    rig.tell(new ClientEvent.ClaimFailed(1, ONE, Failure.staleToken("fence 'db'", 1, 500)));
  }

  private Operation.RaiseFloor lastRaise() {
    return (Operation.RaiseFloor) rig.lastRequest(Operation.RaiseFloor.class).operation();
  }
}
