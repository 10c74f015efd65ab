package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.ELECTION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.ClientMessage.Renew;
import dev.incumbent.core.protocol.ClientMessage.Request;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.lease.LeaseTimings;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a session sends, drops and reports while more requests wait than it may send. */
class RequestBacklogTest {
  private static final OperationResult DONE = new OperationResult.Done();
  private static final OperationResult CONTENDED = OperationResult.Failed.CONTENDED;
  private static final FencingToken TOKEN = new FencingToken(1);

  private ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
  private long lastId = 1;

  private Request campaign(boolean onlyIfVacant) {
    var campaign =
        new Operation.Campaign(
            new ElectionName("key-" + ++lastId),
            ClientRig.CANDIDATE,
            0,
            Revocation.AFTER_LEASE,
            List.of(),
            "i",
            Bytes.EMPTY,
            onlyIfVacant,
            0);
    rig.tell(new ClientEvent.Campaign(lastId, campaign, OptionalLong.empty(), true));
    return last();
  }

  private void fillWindow() {
    for (int i = 0; i < 200; i++) {
      campaign(false);
    }
  }

  private void put() {
    var put =
        new Operation.Put(
            ELECTION, TOKEN, new GrantId(1, 9), "k", Bytes.EMPTY, OptionalLong.empty());
    rig.tell(new ClientEvent.Change(++lastId, put));
  }

  private void lead() {
    rig.grant(1);
    rig.tell(new ClientEvent.Claimed(1, TOKEN));
  }

  private List<Request> release() {
    return ClientRig.sent(rig.tell(new ClientEvent.WorkReturned(1, TOKEN)), Request.class);
  }

  private void refuse(Request request) {
    Failure failure = Failure.of(FailureCode.UNAVAILABLE, "busy");
    rig.receive(
        A, new ServerMessage.RequestRefused(request.session(), request.sequence(), failure));
  }

  private Request last() {
    return rig.last(Request.class);
  }

  private static String kind(Request request) {
    return request.operation().getClass().getSimpleName();
  }

  @Test
  void releaseBypassesTheWindowBehindTheRequestsOfItsElection() {
    fillWindow();
    lead();
    put();

    assertThat(release())
        .allMatch(it -> it.acknowledged() == 1)
        .map(RequestBacklogTest::kind)
        .containsExactly("ReportPromoted", "Put", "Release");
  }

  @Test
  void withdrawalBypassesTheWindowAndTheOvertakenRequestsFollow() {
    fillWindow();
    rig.tell(new ClientEvent.Leave(1));
    assertThat(kind(last())).isEqualTo("Cancel");

    for (int i = 1; i <= 200; i++) {
      Request next = rig.requests(Operation.Campaign.class).get(i);
      assertThat(next.operation().election().value()).isEqualTo("key-" + (i + 1));
      rig.answer(A, next, DONE);
    }
  }

  @Test
  void releaseDoesNotOvertakeARejectedRequestOfItsElection() {
    lead();
    put();
    refuse(last());
    fillWindow();

    assertThat(release()).map(RequestBacklogTest::kind).containsExactly("Put", "Release");
  }

  @Test
  void releaseTakesNoFloodOfWritesPastTheWindow() {
    lead();
    for (int i = 0; i < 200; i++) {
      put();
    }
    assertThat(release()).isEmpty();

    for (int i = 0; i < 200; i++) {
      rig.answer(A, rig.requests(Operation.Put.class).get(i), DONE);
    }
    assertThat(kind(last())).isEqualTo("Release");
  }

  @Test
  void releaseWaitsAtTheLimitUntilAStarvedCampaignFreesItsNumber() {
    Request starved = campaign(false);
    for (int i = 1; i < RequestWindow.MAX; i++) {
      rig.answer(A, campaign(false), DONE);
    }
    lead();
    assertThat(release()).isEmpty();
    assertThat(last().acknowledged()).isLessThan(starved.sequence());

    rig.answer(A, starved, CONTENDED);

    assertThat(kind(last())).isEqualTo("Release");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void starvedCampaignBacksOffAndIsNotTakenForOccupied(boolean onlyIfVacant) {
    Request starved = campaign(onlyIfVacant);

    rig.answer(A, starved, CONTENDED);
    assertThat(last()).isEqualTo(starved);
    rig.advance(50);

    assertThat(last().operation()).isEqualTo(starved.operation());
    assertThat(last().acknowledged()).isEqualTo(starved.sequence());
    assertThat(rig.acted(ClientAction.Finished.class)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void campaignThatWasClosedInFlightIsNotRetried(boolean starved) {
    Request campaign = campaign(false);
    rig.tell(new ClientEvent.Leave(lastId));
    assertThat(rig.acted(ClientAction.Finished.class)).isEmpty();
    rig.done.clear();

    if (starved) {
      rig.answer(A, campaign, CONTENDED);
    } else {
      refuse(campaign);
    }
    rig.advance(2_000);

    assertThat(rig.sent(Request.class)).isEmpty();
    assertThat(rig.acted(ClientAction.Finished.class)).hasSize(1);
  }

  @Test
  void l8_rejectedRequestIsRetriedSoonAlthoughAnEarlierAttemptHasNoReply() {
    Request campaign = campaign(false);
    rig.leads(A, 2);
    for (int i = 0;
        i < 100 && rig.sent(Request.class).stream().filter(campaign::equals).count() < 2;
        i++) {
      rig.advance(100);
    }
    assertThat(rig.sent(Request.class)).filteredOn(campaign::equals).hasSize(2);
    rig.done.clear();

    refuse(campaign);
    rig.advance(300);

    assertThat(rig.sent(Request.class)).containsExactly(campaign);
  }

  @Test
  void starvedWithdrawalIsSentAgain() {
    rig.tell(new ClientEvent.Leave(1));

    rig.answer(A, last(), CONTENDED);
    rig.advance(50);

    assertThat(rig.requests(Operation.Cancel.class)).map(Request::sequence).containsExactly(2L, 3L);
    assertThat(rig.acted(ClientAction.Finished.class)).isEmpty();
  }

  @Test
  void backlogCountsAReleaseUntilItsReply() {
    long startNanos = rig.now().nanos();
    lead();
    Request report = last();
    release();
    rig.advance(100);
    assertThat(rig.protocol.backlog()).contains(new RequestBacklog(2, 1, ELECTION, startNanos));

    rig.answer(A, last(), DONE);
    assertThat(rig.protocol.backlog().orElseThrow().releases()).isZero();
    rig.answer(A, report, DONE);
    assertThat(rig.protocol.backlog()).isEmpty();
  }

  private void useStore() {
    OptionalLong none = OptionalLong.empty();
    rig =
        new ClientRig(
            new ClientSettings(LeaseTimings.defaults(), "rig", List.of(A), none, none, false), 7);
    rig.welcome(A);
    rig.leads(A, 1);
    put();
    rig.open(A);
    rig.answer(A, last(), DONE);
  }

  /** As for a locked row or an unreadable record. */
  @Test
  void electionThatTheStoreKeepsRejectingFreesItsNumbersAndKeepsItsOrder() {
    useStore();
    Request first = campaign(false);
    var cancel = new Operation.Cancel(first.operation().election(), ClientRig.CANDIDATE);
    rig.tell(new ClientEvent.Change(++lastId, cancel));
    Request second = last();
    for (int i = 2; i < RequestWindow.MAX; i++) {
      rig.answer(A, campaign(false), DONE);
    }
    campaign(false);

    for (int i = 0; i < 3; i++) {
      rig.done.clear();
      refuse(first);
      refuse(second);
      rig.advance(300);
    }

    assertThat(rig.sent(Request.class))
        .allMatch(it -> it.acknowledged() > second.sequence())
        .map(it -> kind(it) + " " + it.operation().election())
        .containsExactly("Campaign key-" + lastId, "Campaign key-3", "Cancel key-3");
  }

  @Test
  void rejectedRequestsLeaveAFullWindowUnlessTheirElectionHasOneInFlight() {
    useStore();
    Request followed = campaign(false);
    var cancel = new Operation.Cancel(followed.operation().election(), ClientRig.CANDIDATE);
    rig.tell(new ClientEvent.Change(++lastId, cancel));
    Request alone = campaign(false);
    fillWindow();

    for (int i = 0; i < 3; i++) {
      rig.done.clear();
      refuse(followed);
      refuse(alone);
      rig.advance(300);
    }

    assertThat(rig.sent(Request.class)).hasSize(2).startsWith(followed);
    assertThat(last().operation()).isNotEqualTo(alone.operation());
  }

  @Test
  void backlogOmitsACampaignThatMayWatchADeadHolderUntilItFails() {
    useStore();
    long startNanos = rig.now().nanos();
    Request watching = campaign(true);
    assertThat(rig.protocol.backlog()).isEmpty();

    rig.answer(A, watching, CONTENDED);
    rig.advance(50);

    assertThat(rig.protocol.backlog().orElseThrow().sinceNanos()).isEqualTo(startNanos);
  }

  @Test
  void l8_campaignThatAwaitsAWatchIsRenumberedWithin100MsAndBlocksNoOtherElection() {
    useStore();
    Request watching = campaign(true);
    for (int round = 0; round < 10; round++) {
      rig.answer(A, watching, OperationResult.Failed.WATCHING);
      assertThat(rig.protocol.backlog()).isEmpty();
      for (int i = 0; i < RequestWindow.MAX / 4; i++) {
        Request other = campaign(false);
        assertThat(other.acknowledged()).isEqualTo(other.sequence() - 1);
        rig.answer(A, other, DONE);
      }

      rig.advance(100);

      assertThat(last().operation()).isEqualTo(watching.operation());
      assertThat(last().sequence()).isGreaterThan(watching.sequence());
      watching = last();
    }
  }

  /** The node applies one write per 10 ms, in order. Only the last 10 of 30 s are counted. */
  @ParameterizedTest
  @ValueSource(ints = {3, 30})
  void putsSucceedWhileTheyArriveFasterThanTheClusterAppliesThem(int overload) {
    var session = rig.session();
    ArrayDeque<Request> atNode = new ArrayDeque<>();
    int succeeded = 0;
    for (int tick = 0; tick < 3_000; tick++) {
      rig.done.clear();
      for (int i = 0; i < overload; i++) {
        put();
      }
      rig.advance(10);
      Optional.ofNullable(atNode.poll()).ifPresent(it -> rig.answer(A, it, DONE));
      for (var renew : rig.sent(Renew.class)) {
        rig.receive(A, new ServerMessage.Renewed(session, renew.renewal(), 0));
      }
      atNode.addAll(rig.sent(Request.class));
      succeeded += tick < 2_000 ? 0 : rig.acted(ClientAction.Answer.class).size();
    }

    assertThat(succeeded).isGreaterThan(950);
    assertThat(atNode.size()).isLessThan(100);
  }
}
