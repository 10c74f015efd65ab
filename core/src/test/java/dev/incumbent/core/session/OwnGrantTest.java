package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.B;
import static dev.incumbent.core.session.ClientRig.CANDIDATE;
import static dev.incumbent.core.session.ClientRig.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A candidacy leads only with a grant of its own campaign, whatever an earlier one left behind. */
final class OwnGrantTest {
  private static final OperationResult DONE = new OperationResult.Done();

  private static OperationResult duplicate(String candidate) {
    String shown = OperationResult.Failed.shown(candidate);
    return new OperationResult.Failed(Failure.rejected("candidate", shown, "in any wording"));
  }

  /** Candidacy 1 was closed and has finished, and the campaign of candidacy 2 is in flight. */
  private static ClientRig campaigningAgain() {
    ClientRig rig = ClientRig.waiting(Revocation.ON_SUSPICION);
    rig.tell(new ClientEvent.Leave(1));
    answerLast(rig, A, Operation.Cancel.class, DONE);
    rig.campaign(2, Revocation.AFTER_LEASE);
    return rig;
  }

  private static void answerLast(
      ClientRig rig, String node, Class<? extends Operation> kind, OperationResult result) {
    rig.answer(node, rig.lastRequest(kind), result);
  }

  private static ServerMessage.SessionState holding(ClientRig rig, long token) {
    var held =
        new ServerMessage.Held(
            ELECTION,
            CANDIDATE,
            new FencingToken(token),
            new GrantId(token, 9),
            List.of(),
            List.of(),
            false,
            Optional.empty(),
            Optional.empty());
    return new ServerMessage.SessionState(rig.session(), 1, List.of(held), List.of());
  }

  private static List<Long> promotedTokens(ClientRig rig) {
    return rig.acted(ClientAction.Promote.class).stream()
        .map(it -> it.grant().token().value())
        .toList();
  }

  @Test
  void s2_releasesTheClosedCandidacysGrantAndCampaignsAgain() {
    ClientRig rig = campaigningAgain();

    rig.grant(1);
    assertThat(rig.lastRelease().token().value()).isEqualTo(1);
    answerLast(rig, A, Operation.Campaign.class, duplicate("a"));
    answerLast(rig, A, Operation.Release.class, DONE);
    rig.advance(100);
    answerLast(rig, A, Operation.Campaign.class, DONE);
    rig.grant(2);

    assertThat(promotedTokens(rig)).containsExactly(2L);
  }

  @Test
  void s2_aFormerLeadersReplyDoesNotMakeAnEarlierGrantItsOwn() {
    ClientRig rig = campaigningAgain();
    rig.leads(B, 2);

    answerLast(rig, A, Operation.Campaign.class, DONE);
    rig.receive(B, holding(rig, 1));

    assertThat(promotedTokens(rig)).isEmpty();
  }

  @Test
  void l2_campaignsAgainIfTheGrantBeforeTheReplyWasItsOwn() {
    ClientRig rig = campaigningAgain();
    rig.leads(B, 2);
    int campaigns = rig.requests(Operation.Campaign.class).size();

    rig.receive(B, holding(rig, 1));
    answerLast(rig, B, Operation.Campaign.class, DONE);
    rig.receive(B, holding(rig, 1));
    rig.advance(100);

    assertThat(promotedTokens(rig)).isEmpty();
    assertThat(rig.requests(Operation.Campaign.class)).hasSize(campaigns + 1);
  }

  @Test
  void restoresItsMetadataAfterTheClosedCandidacysLateUpdate() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.tell(new ClientEvent.UpdateMetadata(7, 1, Bytes.utf8("old")));
    rig.tell(new ClientEvent.Leave(1));
    answerLast(rig, A, Operation.Cancel.class, DONE);
    rig.campaign(2, Revocation.AFTER_LEASE);
    answerLast(rig, A, Operation.Campaign.class, DONE);

    answerLast(rig, A, Operation.UpdateMetadata.class, DONE);

    assertThat(rig.lastRequest(Operation.UpdateMetadata.class).operation())
        .isEqualTo(new Operation.UpdateMetadata(ELECTION, CANDIDATE, Bytes.EMPTY));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void repeatsItsLatestUpdateOnlyIfAnEarlierOneFollowedIt(boolean isReordered) {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.tell(new ClientEvent.UpdateMetadata(7, 1, Bytes.utf8("first")));
    rig.tell(new ClientEvent.UpdateMetadata(8, 1, Bytes.utf8("second")));
    var updates = rig.requests(Operation.UpdateMetadata.class);

    rig.answer(A, updates.get(isReordered ? 1 : 0), DONE);
    rig.answer(A, updates.get(isReordered ? 0 : 1), DONE);

    assertThat(rig.requests(Operation.UpdateMetadata.class))
        .hasSize(isReordered ? 3 : 2)
        .last()
        .matches(it -> it.operation().equals(updates.get(1).operation()));
  }

  /** A rejection shows only the start of a long name. */
  @ParameterizedTest
  @ValueSource(ints = {1, 100})
  void l2_cancelsALeftoverEntryAndCampaignsAgain(int nameLength) {
    String name = "a".repeat(nameLength);
    ClientRig rig = ClientRig.led();
    var campaign =
        new Operation.Campaign(
            ELECTION,
            new CandidateName(name),
            0,
            Revocation.AFTER_LEASE,
            List.of(),
            "i",
            Bytes.EMPTY,
            false,
            0);
    rig.tell(new ClientEvent.Campaign(1, campaign, OptionalLong.empty(), true));
    rig.open(A);

    answerLast(rig, A, Operation.Campaign.class, duplicate(name));
    answerLast(rig, A, Operation.Cancel.class, DONE);

    assertThat(rig.acted(ClientAction.Finished.class)).isEmpty();
    assertThat(rig.requests(Operation.Campaign.class)).hasSize(2);
  }

  @Test
  void reportsARejectionThatNoCancelCures() {
    ClientRig rig = campaigningAgain();

    for (int leftover = 0; leftover < 3; leftover++) {
      answerLast(rig, A, Operation.Campaign.class, duplicate("a"));
      answerLast(rig, A, Operation.Cancel.class, DONE);
    }
    answerLast(rig, A, Operation.Campaign.class, duplicate("a"));

    assertThat(rig.acted(ClientAction.Finished.class))
        .last()
        .matches(it -> it.candidacy() == 2 && it.failure().isPresent());
  }
}
