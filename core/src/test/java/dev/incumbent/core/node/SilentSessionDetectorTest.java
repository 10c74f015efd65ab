package dev.incumbent.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.node.SilentSessionDetector.RenewalArrivals;
import dev.incumbent.core.protocol.PeerMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Revocation on suspicion, by silence. */
class SilentSessionDetectorTest extends SilencesScene {
  @Test
  void l1_endsTheLeadershipOfASilentSessionLongBeforeItsTtl() {
    SessionEvent.Granted grant = leading();
    renewBoth(MANY);

    holderSilent(FUSE - 1);
    assertStillLeading();
    node.advance(2);

    assertThat(node.submittedCommands()).containsExactly(silent(grant, 1));
    node.commitAll(1);
    assertThat(ends()).containsExactly(EndReason.SILENT);
    assertThat(leader()).contains(other.session);
    assertThat(node.machine().state().session(holder.session)).as("never the session").isPresent();
    assertThat(node.count("suspicions.silent")).isEqualTo(1);
    assertThat(node.count("ends.silent")).isEqualTo(1);
  }

  @Test
  void givesAClientFiveSecondsToReconnectWithAnotherCertificate() {
    node.lead(1);
    holder = TestClient.open(node, 1, 7, 1, 4 * TTL);
    holder.campaign(node, 1, 1, Revocation.ON_SUSPICION);
    other = TestClient.open(node, 1, 8, 2, TTL);
    renewBoth(MANY);
    node.on(new HostEvent.StreamClosed(1, false, true));

    holderSilent(4_900);
    assertStillLeading();
    holderSilent(300);

    assertThat(ends()).containsExactly(EndReason.SILENT);
  }

  @Test
  void suspectsAClientAsUsualOnceItHasReconnected() {
    leading();
    renewBoth(MANY);
    node.on(new HostEvent.StreamClosed(1, false, true));
    holderSilent(500);
    holder.attach(node, 3);
    node.commitAll(1);
    node.receive(3, holder.renew());
    assertStillLeading();

    holderSilent(2_000);

    assertThat(ends()).containsExactly(EndReason.SILENT);
  }

  @Test
  void logsTheReasonForASuspicion() {
    leading();
    renewBoth(MANY);

    holderSilent(400);

    assertThat(node.warnings())
        .singleElement()
        .asString()
        .contains(
            holder.session.toString(), "phi 8.0", "292 ms", "interval of 100 ms", "to revoke: 1");
  }

  @Test
  void neverEndsALeadershipWhoseHolderChoseItsWholeLease() {
    leading(Revocation.AFTER_LEASE);
    renewBoth(MANY);

    holderSilent(TTL - FAST);

    assertStillLeading();
  }

  @Test
  void endsEachThatIsOnSuspicionAndNoOther() {
    leading();
    ElectionName second = new ElectionName("mail");
    ElectionName whole = new ElectionName("bills");
    node.receive(1, holder.request(TestClient.campaign(second, Revocation.ON_SUSPICION)));
    node.receive(1, holder.request(TestClient.campaign(whole, Revocation.AFTER_LEASE)));
    node.commitAll(1);
    renewBoth(MANY);

    holderSilent(500);

    assertThat(node.count("ends.silent")).isEqualTo(2);
    assertThat(node.machine().state().election(second).orElseThrow().holder()).isEmpty();
    assertThat(node.machine().state().election(whole).orElseThrow().holder()).isPresent();
  }

  @Test
  void l1_leavesAJobToItsLeaseButNotAShardOfAGroupNamedJob() {
    leading();
    ElectionName job = new ElectionName("job/report");
    ElectionName shard = new ElectionName("job/shard/0");
    node.receive(1, holder.request(TestClient.campaign(job, Revocation.ON_SUSPICION)));
    node.receive(1, holder.request(TestClient.campaign(shard, Revocation.ON_SUSPICION)));
    node.commitAll(1);
    renewBoth(MANY);

    holderSilent(TTL - FAST);

    assertThat(node.machine().state().election(job).orElseThrow().holder()).isPresent();
    assertThat(node.machine().state().election(shard).orElseThrow().holder()).isEmpty();
  }

  @Test
  void doesNotWatchASessionThatHoldsOnlyAJob() {
    leading(Revocation.AFTER_LEASE);
    ElectionName job = new ElectionName("job/report");
    node.receive(1, holder.request(TestClient.campaign(job, Revocation.ON_SUSPICION)));
    node.commitAll(1);
    renewBoth(MANY);

    holderSilent(TTL - FAST);

    assertThat(node.warnings()).isEmpty();
    assertStillLeading();
  }

  @Test
  void countsARenewalWhenItArrivesAndNotWhenItIsAcknowledged() {
    leading();
    renewBoth(MANY);

    for (int i = 0; i < 20; i++) {
      node.advance(FAST);
      node.receive(1, holder.renew());
      node.receive(2, other.renew());
    }

    assertStillLeading();
  }

  @Test
  void suspectsNoSessionBeforeEnoughRenewalsHaveArrived() {
    leading();
    renewBoth(RenewalArrivals.ENOUGH);

    holderSilent(TTL - FAST);

    assertStillLeading();
  }

  @Test
  void aNewLeaderSuspectsNoSessionBeforeItHasReceivedEnoughRenewals() {
    leading();
    renewBoth(MANY);
    node.on(new HostEvent.LostLeadership());
    term = 2;
    node.lead(2);
    holder.attach(node, 1);
    other.attach(node, 2);
    renewBoth(RenewalArrivals.ENOUGH);
    holderSilent(1_000);
    assertStillLeading();

    renewBoth(MANY);
    holderSilent(600);

    assertThat(ends()).containsExactly(EndReason.SILENT);
  }

  @ParameterizedTest
  @CsvSource({"3000, 2000", "5000, 2500", "20000, 4000"})
  void aNewLeaderSuspectsAClientThatWasLostWithTheOldOne(long ttl, long wait) {
    failOver(ttl, () -> {});

    holderSilent(wait - FAST);
    assertStillLeading();
    holderSilent(3 * FAST);

    assertThat(ends()).containsExactly(EndReason.SILENT);
    assertThat(node.warnings()).singleElement().asString().contains("has not renewed");
  }

  @Test
  void l3_aNewLeaderKeepsAClientThatFirstHadToReplaceItsStream() {
    failOver(TTL, () -> {});
    holderSilent(TTL / 4 + 1_000);

    holder.attach(node, 3);
    node.receive(3, holder.renew());
    holderSilent(2_000);

    assertStillLeading();
  }

  @Test
  void l3_aNewLeaderLeavesAClientThatItCouldNotNotifyToItsLease() {
    failOver(TTL, () -> node.on(new HostEvent.StreamClosed(1, false)));

    holderSilent(TTL - FAST);

    assertStillLeading();
  }

  @Test
  void l3_aNewLeaderWaitsForAClientThatChangesItsCertificate() {
    failOver(TTL, () -> {});
    node.on(new HostEvent.StreamClosed(1, false, true));

    holderSilent(TTL - FAST);

    assertStillLeading();
  }

  @Test
  void l3_aMoveOfTheLeaderLeavesASilentClientToItsLease() {
    failOver(TTL, () -> {});
    node.on(new HostEvent.PeerConnected("b", true));
    node.on(new HostEvent.PeerReceived("b", new PeerMessage.Probe(1)));

    holderSilent(TTL - FAST);

    assertStillLeading();
  }

  @Test
  void l3_aNewLeaderWaitsForAClientWhoseStreamWasReset() {
    failOver(TTL, () -> {});
    node.on(new HostEvent.StreamClosed(1, false));

    holderSilent(TTL - FAST);

    assertStillLeading();
  }

  @Test
  void l3_aNewLeaderWaitsForAClientThatHasAttachedAgain() {
    failOver(TTL, () -> {});
    holder.attach(node, 3);

    holderSilent(TTL - FAST);

    assertStillLeading();
  }

  /** Takes over from node b in term 3, in which only the other client has attached so far. */
  private void failOver(long ttl, Runnable meanwhile) {
    node.on(
        new HostEvent.Members(
            Stream.of("a", "b", "c")
                .map(it -> new HostEvent.Member(it, HostHarness.address(it)))
                .toList()));
    node.lead(1);
    holder = TestClient.open(node, 1, 7, 1, ttl);
    holder.campaign(node, 1, 1, Revocation.ON_SUSPICION);
    other = TestClient.open(node, 1, 8, 2, TTL);
    node.on(new HostEvent.LostLeadership());
    node.follow("b", 2);
    meanwhile.run();
    term = 3;
    node.lead(3);
    other.attach(node, 2);
  }

  @Test
  void allowsADistantClientFourRoundTripsMore() {
    leading();
    renewBoth(MANY);
    node.on(new HostEvent.RoundTrip(1, 150_000_000));

    holderSilent(FUSE + 600 - 1);
    assertStillLeading();
    advance(2);

    assertThat(ends()).containsExactly(EndReason.SILENT);
  }

  @Test
  void aDeposedLeaderSuspectsNoSession() {
    leading();
    renewBoth(MANY);

    node.on(new HostEvent.LostLeadership());
    node.advance(2_000);

    assertThat(node.submitted()).isEmpty();
    assertThat(node.count("suspicions.silent")).isZero();
  }

  @Test
  void aJitteryClientGetsALongerFuse() {
    leading();
    for (int i = 0; i < 2 * RenewalArrivals.HALF; i++) {
      advance(i % 2 == 0 ? 30 : 170);
      node.receive(1, holder.renew());
      node.receive(2, other.renew());
    }

    holderSilent(500);
    assertStillLeading();
    holderSilent(500);

    assertThat(ends()).containsExactly(EndReason.SILENT);
  }

  @Test
  void aReturningClientCampaignsInTheSameSessionAndCanBeSuspectedAgain() {
    leading();
    renewBoth(MANY);
    holderSilent(600);
    assertThat(leader()).contains(other.session);
    assertThat(node.take(1, ServerMessage.Event.class))
        .as("told, though it does not read")
        .hasSize(1);

    node.receive(1, holder.request(TestClient.campaign(Revocation.ON_SUSPICION)));
    renewBoth(5);
    for (int i = 0; i < 5; i++) {
      advance(FAST);
      node.receive(1, holder.renew());
    }

    assertThat(leader()).as("the other was silent").contains(holder.session);
    holderSilent(600);
    assertThat(ends()).containsExactly(EndReason.SILENT, EndReason.SILENT, EndReason.SILENT);
  }

  @Test
  void aGrantToASilentSessionEndsImmediately() {
    leading();
    renewBoth(MANY);
    holderSilent(600);
    ElectionName second = new ElectionName("mail");

    node.receive(1, holder.request(TestClient.campaign(second, Revocation.ON_SUSPICION)));
    node.commitAll(1);

    assertThat(node.machine().state().election(second).orElseThrow().holder()).isEmpty();
    assertThat(node.count("ends.silent")).isEqualTo(2);
  }

  @Test
  void anEndThatWasNotAppliedIsProposedAgainWhileTheSilenceLasts() {
    SessionEvent.Granted grant = leading();
    renewBoth(MANY);
    holderSilent(200);
    node.advance(100);
    assertThat(node.submittedCommands()).containsExactly(silent(grant, 1));
    node.fail(false);
    node.advance(ProposalQueue.PAUSE_MILLIS);
    assertThat(node.submittedCommands()).containsExactly(silent(grant, 1));

    node.receive(1, holder.renew());
    node.fail(true);
    node.advance(ProposalQueue.PAUSE_MILLIS);

    assertThat(node.submittedCommands()).doesNotContain(silent(grant, 1));
  }
}
