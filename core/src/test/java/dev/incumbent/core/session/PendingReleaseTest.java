package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.CANDIDATE;
import static dev.incumbent.core.session.ClientRig.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A new candidacy campaigns while its session is releasing token 1. */
final class PendingReleaseTest {
  private static final FencingToken ONE = new FencingToken(1);
  private static final long NEW = 9;
  private static final OperationResult DONE = new OperationResult.Done();
  private static final OperationResult REJECTED =
      new OperationResult.Failed(Failure.rejected("candidate", "a", "one campaign"));

  /** How the release came about. */
  enum Origin {
    WORK_RETURNED,
    WORK_RETURNED_AND_SUCCESSOR_CLOSED,
    GRANTED_WHILE_CLOSING,
    GRANTED_AFTER_CLOSING
  }

  private static ClientRig campaigning(Origin origin) {
    ClientRig rig =
        switch (origin) {
          case WORK_RETURNED -> returned();
          case WORK_RETURNED_AND_SUCCESSOR_CLOSED -> {
            ClientRig returned = returned();
            returned.campaign(2, Revocation.AFTER_LEASE);
            returned.tell(new ClientEvent.Leave(2));
            answerLast(returned, Operation.Campaign.class, REJECTED);
            yield returned;
          }
          case GRANTED_WHILE_CLOSING -> {
            ClientRig closing = closing();
            closing.grant(1);
            answerLast(closing, Operation.Cancel.class, DONE);
            yield closing;
          }
          case GRANTED_AFTER_CLOSING -> {
            ClientRig closed = closing();
            answerLast(closed, Operation.Cancel.class, DONE);
            closed.grant(1);
            yield closed;
          }
        };
    rig.campaign(NEW, Revocation.AFTER_LEASE);
    return rig;
  }

  private static ClientRig returned() {
    ClientRig rig = ClientRig.leading();
    rig.tell(new ClientEvent.WorkReturned(1, ONE));
    return rig;
  }

  private static ClientRig closing() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.tell(new ClientEvent.Leave(1));
    return rig;
  }

  private static void answerLast(
      ClientRig rig, Class<? extends Operation> kind, OperationResult result) {
    rig.answer(A, rig.lastRequest(kind), result);
  }

  private static void reportHeld(ClientRig rig, List<ServerMessage.Held> held) {
    rig.receive(A, new ServerMessage.SessionState(rig.session(), 2, held, List.of()));
  }

  private static ServerMessage.Held held(ElectionName election, long token) {
    return new ServerMessage.Held(
        election,
        CANDIDATE,
        new FencingToken(token),
        new GrantId(token, 9),
        List.of("db"),
        List.of(),
        false,
        Optional.empty(),
        Optional.empty());
  }

  private static List<Long> promotedTokens(ClientRig rig) {
    return rig.acted(ClientAction.Promote.class).stream()
        .filter(it -> it.candidacy() == NEW)
        .map(it -> it.grant().token().value())
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void s2_neverLeadsWithTheTokenThatIsBeingReleased(Origin origin) {
    ClientRig rig = campaigning(origin);

    reportHeld(rig, List.of(held(ELECTION, 1)));

    assertThat(promotedTokens(rig)).isEmpty();
  }

  /** A Raft follower can reply before the new leader's older state arrives. */
  @Test
  void s2_neverLeadsWithTheTokenAfterTheReplyToItsRelease() {
    ClientRig rig = returned();
    answerLast(rig, Operation.Release.class, DONE);
    rig.campaign(NEW, Revocation.AFTER_LEASE);

    reportHeld(rig, List.of(held(ELECTION, 1)));

    assertThat(promotedTokens(rig)).isEmpty();
  }

  /** Elections that were stored under two Unicode forms of a name stay separate. */
  @Test
  void s2_aGrantUnderAnotherUnicodeFormDoesNotHideTheRelease() {
    var composed = new ElectionName("caf\u00e9");
    var decomposed = new ElectionName("cafe\u0301");
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.event(held(composed, 1).granted());
    rig.event(held(decomposed, 2).granted());
    Operation.Campaign campaign = ClientRig.operation(Revocation.AFTER_LEASE).in(composed);
    rig.tell(new ClientEvent.Campaign(NEW, campaign, OptionalLong.empty(), true));

    reportHeld(rig, List.of(held(composed, 1)));

    assertThat(promotedTokens(rig)).isEmpty();
  }

  @Test
  void aReleaseUnderAnotherUnicodeFormDoesNotEndALeadership() {
    var composed = new ElectionName("caf\u00e9");
    var decomposed = new ElectionName("cafe\u0301");
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.event(held(decomposed, 1).granted());
    Operation.Campaign campaign = ClientRig.operation(Revocation.AFTER_LEASE).in(composed);
    rig.tell(new ClientEvent.Campaign(NEW, campaign, OptionalLong.empty(), true));
    long lookup = rig.last(ClientMessage.Read.class).id();
    var none = new Answer.Elections(List.of(), List.of(), false);
    rig.receive(A, new ServerMessage.ReadAnswer(lookup, none, 1, true, OptionalLong.empty()));
    lookup = rig.last(ClientMessage.Read.class).id();
    rig.receive(A, new ServerMessage.ReadAnswer(lookup, none, 1, true, OptionalLong.empty()));
    answerLast(rig, Operation.Campaign.class, DONE);
    rig.event(held(composed, 2).granted());
    assertThat(promotedTokens(rig)).containsExactly(2L);

    reportHeld(rig, List.of(held(composed, 2), held(decomposed, 1)));

    assertThat(rig.acted(ClientAction.Stop.class)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void l2_campaignsAgainEachTimeThatItOvertakesTheRelease(Origin origin) {
    ClientRig rig = campaigning(origin);

    for (int overtaken = 0; overtaken < 2; overtaken++) {
      int campaigns = rig.requests(Operation.Campaign.class).size();
      answerLast(rig, Operation.Campaign.class, REJECTED);
      rig.advance(300);
      assertThat(rig.requests(Operation.Campaign.class)).hasSize(campaigns + 1);
    }
    answerLast(rig, Operation.Release.class, DONE);
    answerLast(rig, Operation.Campaign.class, DONE);
    rig.grant(2);

    assertThat(promotedTokens(rig)).containsExactly(2L);
  }

  @ParameterizedTest
  @EnumSource
  void reportsARejectionThatOutlastsTheRelease(Origin origin) {
    ClientRig rig = campaigning(origin);
    rig.event(new SessionEvent.Ended(ELECTION, ONE, EndReason.RESIGNED));
    answerLast(rig, Operation.Release.class, DONE);
    answerLast(rig, Operation.Campaign.class, REJECTED);
    rig.advance(300);

    Failure full = Failure.rejected("number of candidates", "257", "0 to 256");
    answerLast(rig, Operation.Campaign.class, new OperationResult.Failed(full));

    assertThat(rig.acted(ClientAction.Finished.class))
        .filteredOn(it -> it.candidacy() == NEW)
        .singleElement()
        .matches(it -> it.failure().isPresent());
  }
}
