package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.B;
import static dev.incumbent.core.session.ClientRig.CANDIDATE;
import static dev.incumbent.core.session.ClientRig.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.access.SessionOwner;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lease.LeaseTimings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

/** Events that arrive after what they concern is over, or that end it early. */
final class LateEventsTest {
  private static final FencingToken ONE = new FencingToken(1);

  @Test
  void givingUpAgainChangesNothing() {
    ClientRig rig = ClientRig.leading();

    assertThat(rig.tell(new ClientEvent.GaveUp(1, ONE, "first", false))).isNotEmpty();
    assertThat(rig.tell(new ClientEvent.GaveUp(1, ONE, "second", true))).isEmpty();
    rig.tell(new ClientEvent.WorkReturned(1, ONE));

    assertThat(rig.lastRelease().detail()).isEqualTo("first");
  }

  @Test
  void c1_workThatReturnsTwiceEndsOnce() {
    ClientRig rig = ClientRig.leading();
    rig.tell(new ClientEvent.WorkReturned(1, ONE));

    assertThat(rig.tell(new ClientEvent.WorkReturned(1, ONE))).isEmpty();
  }

  @Test
  void ignoresALeaderThatHasNotWelcomedIt() {
    ClientRig rig = new ClientRig();
    rig.campaign(1, Revocation.AFTER_LEASE);

    assertThat(rig.receive(A, new ServerMessage.Leader(1, true, Optional.of(A)))).isEmpty();
  }

  @Test
  void keepsOpeningASessionThatTheLeaderDoesNotKnowYet() {
    ClientRig rig = ClientRig.led();
    rig.campaign(1, Revocation.AFTER_LEASE);

    assertThat(rig.receive(A, new ServerMessage.SessionGone(rig.session()))).isEmpty();
  }

  @Test
  void ignoresTheDenialOfAConnectionThatItHasReplaced() {
    ClientRig rig = ClientRig.led();
    long replaced = rig.connection(B);
    rig.disconnect(B);

    assertThat(rig.tell(new ClientEvent.Disconnected(replaced, "expired", true))).isEmpty();
  }

  @Test
  void remembersOnlyTheLast64UnansweredRenewals() {
    var timings = LeaseTimings.ofTtl(Duration.ofMinutes(1)).withRenewal(Duration.ofMillis(100));
    ClientRig rig = new ClientRig(timings, OptionalLong.empty(), 7);
    rig.welcome(A);
    rig.leads(A, 1);
    rig.campaign(1, Revocation.AFTER_LEASE);
    rig.open(A);
    rig.advance(7_000);
    List<ClientMessage.Renew> sent = rig.sent(ClientMessage.Renew.class);
    long deadlineMillis = rig.deadlineMillis();

    long forgotten = sent.get(sent.size() - 65).renewal();
    rig.receive(A, new ServerMessage.Renewed(rig.session(), forgotten, 0));
    assertThat(rig.deadlineMillis()).isEqualTo(deadlineMillis);

    rig.receive(A, new ServerMessage.Renewed(rig.session(), forgotten + 1, 0));
    assertThat(rig.deadlineMillis()).isGreaterThan(deadlineMillis);
  }

  @Test
  void s9_resendsARequestWhoseReplySaysThatTheNodeIsNotTheLeader() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.tell(new ClientEvent.Change(5, new Operation.Remove(ELECTION)));
    ClientMessage.Request request = rig.lastRequest(Operation.Remove.class);

    rig.answer(A, request, new OperationResult.Failed(Failure.of(FailureCode.NOT_LEADER, "B is")));
    rig.advance(100);

    assertThat(rig.acted(ClientAction.Fail.class)).isEmpty();
    assertThat(rig.requests(Operation.Remove.class)).containsExactly(request, request);
  }

  @Test
  void aChangeThatTimesOutDuringItsBackoffReportsWhyItWasPostponed() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.tell(new ClientEvent.Change(5, new Operation.Remove(ELECTION)));
    rig.keepAlive(2_500);
    rig.advance(499);

    rig.answer(A, rig.lastRequest(Operation.Remove.class), OperationResult.Failed.CONTENDED);
    rig.advance(1);

    assertThat(rig.acted(ClientAction.Fail.class))
        .containsExactly(new ClientAction.Fail(5, OperationResult.Failed.CONTENDED.failure()));
  }

  @Test
  void anAttemptThatDoesNotWaitFinishesWithTheFailureOfItsPromotion() {
    ClientRig rig = ClientRig.led();
    var once =
        new Operation.Campaign(
            ELECTION,
            CANDIDATE,
            0,
            Revocation.AFTER_LEASE,
            List.of("db"),
            "i",
            Bytes.EMPTY,
            true,
            0);
    rig.tell(new ClientEvent.Campaign(1, once, CandidacySettings.defaults()));
    rig.open(A);
    rig.answer(A, rig.lastRequest(Operation.Campaign.class), new OperationResult.Done());
    rig.grant(1);
    Failure failure = Failure.of(FailureCode.UNAVAILABLE, "the fence is down");

    rig.tell(new ClientEvent.ClaimFailed(1, ONE, failure));
    rig.answer(A, rig.lastRequest(Operation.Release.class), new OperationResult.Done());

    assertThat(rig.acted(ClientAction.Finished.class))
        .extracting(ClientAction.Finished::failure)
        .containsExactly(Optional.of(failure));
  }

  @Test
  void s13_stopsWaitingForItsCloseOnceItsCredentialHasAnotherName() {
    var owner = new AtomicReference<>(new SessionOwner("before"));
    var settings =
        new ClientSettings(
            LeaseTimings.defaults(),
            "rig",
            List.of(A, B),
            OptionalLong.empty(),
            OptionalLong.empty());
    ClientRig rig = new ClientRig(settings.withOwner(owner::get), 7);
    rig.welcome(A);
    rig.leads(A, 1);
    rig.tell(new ClientEvent.Change(5, new Operation.Remove(ELECTION)));
    rig.open(A);
    rig.tell(new ClientEvent.Close());
    assertThat(rig.acted(ClientAction.Closed.class)).isEmpty();

    owner.set(new SessionOwner("after"));
    rig.welcome(B);

    assertThat(rig.acted(ClientAction.Closed.class)).hasSize(1);
  }
}
