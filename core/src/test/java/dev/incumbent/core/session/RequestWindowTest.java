package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lease.LeaseTimings;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** How much a session has under way. */
class RequestWindowTest {
  private static ClientRig asking(int changes) {
    ClientRig rig = ClientRig.led();
    for (int call = 1; call <= changes; call++) {
      rig.tell(
          new ClientEvent.Change(call, new Operation.Revoke(ELECTION, new FencingToken(call))));
    }
    rig.open(A);
    return rig;
  }

  private static ClientMessage.Request last(ClientRig rig) {
    return rig.last(ClientMessage.Request.class);
  }

  @Test
  void keepsAtMost1024NumbersOpen() {
    ClientRig rig = asking(3 * RequestWindow.MAX);
    ClientMessage.Request first = rig.sent(ClientMessage.Request.class).getFirst();
    assertThat(last(rig).sequence()).isEqualTo(RequestWindow.FIRST);
    answerAllBut(rig, first, RequestWindow.MAX);

    assertThat(last(rig).sequence()).isEqualTo(RequestWindow.MAX);
    assertThat(last(rig).acknowledged()).isZero();
    rig.answer(A, first, new OperationResult.Done());
    assertThat(last(rig).sequence()).isGreaterThan(RequestWindow.MAX);
  }

  private static void answerAllBut(ClientRig rig, ClientMessage.Request first, int upTo) {
    for (int i = 1; i < upTo; i++) {
      ClientMessage.Request next = rig.sent(ClientMessage.Request.class).get(i);
      assertThat(next).isNotEqualTo(first);
      rig.answer(A, next, new OperationResult.Done());
    }
  }

  /** What is under way stands before the renewals. */
  @Test
  void sendsLessWhileAnswersComeLate() {
    ClientRig rig = asking(10 * RequestWindow.FIRST);
    rig.advance(1_000);
    List<ClientMessage.Request> late = List.copyOf(rig.sent(ClientMessage.Request.class));
    assertThat(late).hasSize(RequestWindow.FIRST);

    late.forEach(request -> rig.answer(A, request, new OperationResult.Done()));

    assertThat(rig.sent(ClientMessage.Request.class))
        .hasSize(RequestWindow.FIRST + RequestWindow.FIRST / 2);
  }

  /** Over a store, a campaign can stay unanswered for a lease, or for a lock delay of an hour. */
  @Test
  void requestThatWatchesADeadHolderDoesNotBlockOtherElections() {
    OptionalLong none = OptionalLong.empty();
    ClientRig rig =
        new ClientRig(
            new ClientSettings(LeaseTimings.defaults(), "rig", List.of(A), none, none, false), 7);
    rig.welcome(A);
    rig.leads(A, 1);
    for (int call = 1; call <= 6; call++) {
      rig.tell(
          new ClientEvent.Change(call, new Operation.Revoke(ELECTION, new FencingToken(call))));
      if (call == 1) {
        rig.open(A);
      }
      rig.keepAlive(1_000);
      rig.answer(A, last(rig), new OperationResult.Done());
      rig.advance(1);
    }
    Operation.Campaign ifVacant =
        new Operation.Campaign(
            new ElectionName("stalled"),
            ClientRig.CANDIDATE,
            0,
            Revocation.AFTER_LEASE,
            List.of(),
            "i",
            Bytes.EMPTY,
            true,
            0);
    rig.tell(new ClientEvent.Campaign(1, ifVacant, none, true));
    assertThat(last(rig).operation()).isEqualTo(ifVacant);

    rig.campaign(2, Revocation.AFTER_LEASE);

    assertThat(last(rig).operation().election()).isEqualTo(ELECTION);
  }

  @Test
  void explainsThatAnUnsentRequestWaitedBehindEarlierOnes() {
    ClientRig rig = asking(RequestWindow.FIRST + 1);

    rig.advance(3_000);

    assertThat(rig.acted(ClientAction.Fail.class))
        .contains(
            new ClientAction.Fail(
                RequestWindow.FIRST + 1,
                Failure.of(
                    FailureCode.UNAVAILABLE,
                    "not sent within 3000 ms: earlier changes of this session are still waiting for a reply")));
  }
}
