package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.B;
import static dev.incumbent.core.session.ClientRig.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.session.SessionId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SessionRulesTest {
  private static final FencingToken ONE = new FencingToken(1);

  @Test
  void readsNeedNoSession() {
    ClientRig rig = ClientRig.led();

    rig.tell(new ClientEvent.Ask(1, new Query.Key("k"), false, Optional.empty()));

    assertThat(rig.sent(ClientMessage.Read.class)).hasSize(1);
    assertThat(rig.sent(ClientMessage.Attach.class)).isEmpty();
  }

  @Test
  void theFirstCampaignOpensTheSessionAtTheLeaderAndAttachesEverywhere() {
    ClientRig rig = ClientRig.led();

    rig.campaign(1, Revocation.AFTER_LEASE);

    assertThat(rig.sentTo(A, ClientMessage.Open.class)).hasSize(1);
    assertThat(rig.sentTo(B, ClientMessage.Open.class)).isEmpty();
    assertThat(rig.sentTo(A, ClientMessage.Attach.class)).hasSize(1);
    assertThat(rig.sentTo(B, ClientMessage.Attach.class)).hasSize(1);
  }

  @Test
  void numbersAttachmentsUpwardsAcrossAllNodes() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.leads(B, 2);
    rig.disconnect(A);
    rig.advance(100);
    rig.welcome(A);

    List<Long> numbers =
        rig.sent(ClientMessage.Attach.class).stream()
            .map(ClientMessage.Attach::attachment)
            .toList();

    assertThat(numbers).hasSizeGreaterThanOrEqualTo(4).startsWith(1L).isSorted();
    assertThat(numbers).doesNotHaveDuplicates();
  }

  @Test
  void renewsImmediatelyOnEachAttachToTheLeader() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.advance(300);

    rig.leads(B, 2);

    assertThat(rig.sentTo(B, ClientMessage.Attach.class)).hasSize(2);
    assertThat(rig.sentTo(B, ClientMessage.Renew.class)).hasSize(1);
  }

  @Test
  void renewsEachFifthOfTheTtl() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);

    assertThat(renewalsWithin(rig, 5_000)).isEqualTo(5);
  }

  @Test
  void renewsTenTimesASecondWhileACandidacyCanBeSuspected() {
    ClientRig rig = ClientRig.waiting(Revocation.ON_SUSPICION);

    assertThat(renewalsWithin(rig, 5_000)).isEqualTo(50);
  }

  @Test
  void renewsAtTheNormalRateForAJob() {
    ClientRig rig = ClientRig.led();
    var job =
        new Operation.Campaign(
            new ElectionName("job/invoices"),
            ClientRig.CANDIDATE,
            0,
            Revocation.ON_SUSPICION,
            List.of("db"),
            "i",
            Bytes.EMPTY,
            false,
            0);
    rig.tell(new ClientEvent.Campaign(1, job, OptionalLong.empty(), true));
    rig.open(A);

    assertThat(renewalsWithin(rig, 5_000)).isEqualTo(5);
  }

  @Test
  void renewsAtTheNormalRateWhereTheCoordinatorSuspectsNoClient() {
    OptionalLong none = OptionalLong.empty();
    ClientRig rig =
        new ClientRig(
            new ClientSettings(LeaseTimings.defaults(), "rig", List.of(A), none, none, false), 7);
    rig.welcome(A);
    rig.leads(A, 1);
    rig.campaign(1, Revocation.ON_SUSPICION);
    rig.open(A);

    assertThat(renewalsWithin(rig, 5_000)).isEqualTo(5);
  }

  /** The last TTL is above a store's maximum, to which the session would fall back. */
  @ParameterizedTest
  @CsvSource({"5, 10, 2", "5, 20, 4", "15, 20, 4", "30, 45, 6", "5, 600, 4"})
  void aLongerLeaseOnAStoreIsRenewedAfterAFifthOfItsTtlOrSooner(int usual, int ttl, int seconds) {
    OptionalLong none = OptionalLong.empty();
    LeaseTimings timings = LeaseTimings.ofTtl(Duration.ofSeconds(usual));
    ClientSettings settings = new ClientSettings(timings, "rig", List.of(A), none, none, false);
    ClientRig rig = new ClientRig(settings.withLongerTtl(Duration.ofSeconds(ttl)), 7);
    rig.welcome(A);
    rig.leads(A, 1);
    rig.campaign(1, Revocation.AFTER_LEASE);
    rig.open(A);

    assertThat(renewalsWithin(rig, 24_000)).isEqualTo(24 / seconds);
  }

  @Test
  void aLongerLeaseOnAStoreAcceptsTheLargestMargin() {
    OptionalLong none = OptionalLong.empty();
    LeaseTimings timings =
        new LeaseTimings(
            Duration.ofSeconds(5), Duration.ofMillis(500), Duration.ofMillis(2_499), 0.1);
    ClientSettings settings = new ClientSettings(timings, "rig", List.of(A), none, none, false);

    assertThat(settings.withLongerTtl(Duration.ofSeconds(6)).timings().renewal()).hasMillis(600);
  }

  @Test
  void s7_aLongerLeaseShrinksToTheCoordinatorsMaximum() {
    ClientRig rig = askingForLongerLease(8_500);
    rig.open(A);

    assertThat(rig.last(ClientMessage.Open.class).ttlMillis()).isEqualTo(8_000);
    assertThat(rig.acted(ClientAction.Finished.class)).isEmpty();
    assertThat(rig.acted(ClientAction.CannotLead.class)).isEmpty();
    assertThat(rig.lease().remainingNanos(rig.now())).isBetween(7_000 * MILLI, 7_420 * MILLI);
    assertThat(renewalsWithin(rig, 5_000)).isEqualTo(5);
  }

  @Test
  void aLongerLeaseShrinksNoFurtherThanTheOrdinaryTtl() {
    ClientRig rig = askingForLongerLease(2_000);

    assertThat(rig.last(ClientMessage.Open.class).ttlMillis()).isEqualTo(5_000);
    assertThat(rig.acted(ClientAction.Finished.class)).hasSize(1);
  }

  /** Asks for 15 s instead of 5 s, and has had each TTL above the maximum rejected. */
  private static ClientRig askingForLongerLease(long maxTtlMillis) {
    OptionalLong none = OptionalLong.empty();
    ClientSettings settings =
        new ClientSettings(LeaseTimings.defaults(), "rig", List.of(A), none, none);
    ClientRig rig = new ClientRig(settings.withLongerTtl(Duration.ofSeconds(15)), 7);
    rig.welcome(A);
    rig.leads(A, 1);
    rig.campaign(1, Revocation.AFTER_LEASE);
    for (int i = 0; i < rig.sent(ClientMessage.Open.class).size(); i++) {
      long ttlMillis = rig.sent(ClientMessage.Open.class).get(i).ttlMillis();
      if (ttlMillis > maxTtlMillis) {
        Failure tooLong = Failure.rejected("ttl in ms", Long.toString(ttlMillis), "less");
        rig.receive(A, new ServerMessage.OpenRefused(rig.session(), tooLong));
      }
    }
    return rig;
  }

  private static int renewalsWithin(ClientRig rig, long millis) {
    int before = rig.sent(ClientMessage.Renew.class).size();
    for (long i = 0; i < millis; i += 50) {
      rig.advance(50);
      rig.acknowledge(A);
    }
    return rig.sent(ClientMessage.Renew.class).size() - before;
  }

  @Test
  void ignoresALeaderOfAnOlderTerm() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.leads(B, 5);
    int renewals = rig.sentTo(A, ClientMessage.Renew.class).size();

    rig.leads(A, 4);
    rig.advance(1_000);

    assertThat(rig.sentTo(A, ClientMessage.Renew.class)).hasSize(renewals);
  }

  @Test
  void aFollowersHintDoesNotSelectTheMainNode() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    int attaches = rig.sentTo(B, ClientMessage.Attach.class).size();

    rig.receive(A, new ServerMessage.Leader(2, false, Optional.of(B)));

    assertThat(rig.sentTo(B, ClientMessage.Attach.class)).hasSize(attaches);
  }

  @Test
  void discoversNodesThatWereNotConfigured() {
    ClientRig rig = ClientRig.led();

    rig.receive(A, new ServerMessage.Leader(2, false, Optional.of("127.0.0.1:3")));

    assertThat(rig.acted(ClientAction.Connect.class))
        .extracting(ClientAction.Connect::address)
        .contains("127.0.0.1:3");
  }

  @Test
  void reconnectsImmediatelyThenBacksOffByAtMostAQuarterOfTheTimeLeft() {
    ClientRig rig = ClientRig.leading();
    rig.advance(2_000);
    rig.disconnect(A);
    long before = rig.nowMillis();
    rig.advance(1);
    assertThat(rig.nowMillis() - before).isEqualTo(1);
    int connects = rig.acted(ClientAction.Connect.class).size();
    assertThat(connects).isEqualTo(3);

    while (rig.nowMillis() < rig.deadlineMillis() - 10) {
      rig.disconnect(A);
      long left = rig.deadlineMillis() - rig.nowMillis();
      long wait = rig.protocol.wakeAtNanos().orElseThrow() / MILLI - rig.nowMillis();
      assertThat(wait).isLessThanOrEqualTo(left / 4 + 1);
      rig.advance(left / 4 + 1);
    }
  }

  @Test
  void replacesAStreamThatStaysSilent() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    long connection = rig.connection(A);

    rig.advance(4_100);

    assertThat(rig.acted(ClientAction.Disconnect.class))
        .contains(new ClientAction.Disconnect(connection));
  }

  @Test
  void doesNotTakeItsOwnPauseForTheNodesSilence() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);
    rig.advance(1_000);
    rig.pause(3_000);

    rig.tell(new ClientEvent.Woken());
    rig.acknowledge(A);
    rig.advance(900);

    assertThat(rig.acted(ClientAction.Disconnect.class)).isEmpty();
  }

  @Test
  void opensANewSessionWhenItsOwnIsGone() {
    ClientRig rig = ClientRig.leading();
    SessionId old = rig.session();

    rig.receive(A, new ServerMessage.SessionGone(old));

    assertThat(rig.acted(ClientAction.Stop.class))
        .contains(new ClientAction.Stop(1, ONE, Cause.LOST));
    assertThat(rig.acted(ClientAction.Disconnect.class)).hasSize(2);
    rig.advance(1);
    rig.welcome(A);
    rig.leads(A, 1);
    assertThat(rig.last(ClientMessage.Open.class).session()).isNotEqualTo(old);
    rig.tell(new ClientEvent.WorkReturned(1, ONE));
    assertThat(rig.requests(Operation.Release.class)).isEmpty();
    rig.open(A);
    assertThat(rig.lastRequest(Operation.Campaign.class).sequence()).isEqualTo(1);
  }

  @Test
  void believesOnlyTheLeaderThatItsSessionIsGone() {
    ClientRig rig = ClientRig.leading();

    rig.receive(B, new ServerMessage.SessionGone(rig.session()));

    assertThat(rig.acted(ClientAction.Stop.class)).isEmpty();
  }

  @Test
  void refusesANodeOfAnotherCluster() {
    ClientRig rig = new ClientRig();
    rig.welcome(A);
    long connection = rig.connection(B);

    rig.receive(B, new ServerMessage.Welcome(1, "other", "n2", List.of(B)));

    assertThat(rig.acted(ClientAction.Disconnect.class))
        .containsExactly(new ClientAction.Disconnect(connection));
  }

  @Test
  void closesTheSessionOnceEveryCandidacyIsOver() {
    ClientRig rig = ClientRig.leading();

    rig.tell(new ClientEvent.Close());
    assertThat(rig.sent(ClientMessage.Close.class)).isEmpty();
    rig.tell(new ClientEvent.WorkReturned(1, ONE));
    rig.answer(A, rig.lastRequest(Operation.Release.class), new OperationResult.Done());
    assertThat(rig.sentTo(A, ClientMessage.Close.class)).hasSize(1);
    assertThat(rig.acted(ClientAction.Closed.class)).isEmpty();
    rig.receive(A, new ServerMessage.SessionGone(rig.session()));

    assertThat(rig.acted(ClientAction.Closed.class)).hasSize(1);
  }

  @Test
  void finishesACandidacyThatWasOnItsWayWhenTheClientWasClosed() {
    ClientRig rig = ClientRig.leading();
    rig.tell(new ClientEvent.Close());
    rig.tell(new ClientEvent.WorkReturned(1, ONE));
    rig.answer(A, rig.lastRequest(Operation.Release.class), new OperationResult.Done());
    rig.receive(A, new ServerMessage.SessionGone(rig.session()));

    rig.campaign(2, Revocation.AFTER_LEASE);

    assertThat(rig.acted(ClientAction.Finished.class))
        .extracting(ClientAction.Finished::candidacy)
        .containsExactly(1L, 2L);
  }

  @Test
  void leavesTheSessionToItsLeaseWhenWorkDoesNotReturn() {
    ClientRig rig = ClientRig.leading();
    rig.tell(new ClientEvent.Close());

    rig.advance(ClientRig.VALID_MILLIS + 600);

    assertThat(rig.acted(ClientAction.LeaveReturns.class)).isNotEmpty();
    assertThat(rig.acted(ClientAction.Closed.class)).hasSize(1);
    assertThat(rig.sent(ClientMessage.Close.class)).isEmpty();
    rig.tell(new ClientEvent.WorkReturned(1, ONE));
    assertThat(rig.acted(ClientAction.Ended.class)).hasSize(1);
    assertThat(rig.acted(ClientAction.Finished.class)).hasSize(1);
  }

  @Test
  void opensAgainAfterARefusal() {
    ClientRig rig = ClientRig.led();
    rig.campaign(1, Revocation.AFTER_LEASE);

    rig.receive(
        A,
        new ServerMessage.OpenRefused(
            rig.session(), Failure.of(FailureCode.NO_QUORUM, "no majority answers")));
    rig.advance(1_000);

    assertThat(rig.sentTo(A, ClientMessage.Open.class)).hasSizeGreaterThan(1);
  }

  @Test
  void comesBackToANodeThatWasStoppedAtATimeOfItsOwn() {
    TreeSet<Long> waits = new TreeSet<>();
    for (long seed = 1; seed <= 20; seed++) {
      ClientRig rig = new ClientRig(LeaseTimings.defaults(), OptionalLong.empty(), seed);
      rig.welcome(A);
      rig.receive(A, new ServerMessage.Moving());
      long before = rig.connection(A);
      long from = rig.nowMillis();
      while (rig.connection(A) == before) {
        rig.advance(1);
      }
      waits.add(rig.nowMillis() - from);
    }
    assertThat(waits).hasSizeGreaterThan(10);
  }
}
