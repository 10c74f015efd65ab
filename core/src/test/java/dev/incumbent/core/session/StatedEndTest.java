package dev.incumbent.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.core.session.ClientEvent.StatedEnd;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.CoordinatorHealth.State;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What only the client's side knows: why its work stopped, and why it will never stand. */
class StatedEndTest {
  private static final FencingToken ONE = new FencingToken(1);

  @Test
  void campaignsAgainAfterTheWorkReportsItsLeadershipLost() {
    ClientRig rig = ClientRig.leading();

    returned(rig, EndReason.LOST, "nobody answers");

    assertThat(rig.lastRelease().reason()).isEqualTo(EndReason.LOST);
    assertThat(rig.lastRelease().detail()).isEqualTo("nobody answers");
    assertThat(rig.acted(ClientAction.Ended.class))
        .containsExactly(new ClientAction.Ended(1, ONE, EndReason.LOST));
    rig.answer(ClientRig.A, rig.lastRequest(Operation.Release.class), new OperationResult.Done());
    assertThat(rig.acted(ClientAction.Finished.class)).isEmpty();
    assertThat(rig.requests(Operation.Campaign.class)).hasSize(2);
  }

  @Test
  void s5_givingUpReleasesOnlyAfterTheWorkAndCampaignsAfterABackoff() {
    ClientRig rig = ClientRig.leading();

    rig.tell(new ClientEvent.GaveUp(1, ONE, "the fence was rolled back", false));

    assertThat(rig.acted(ClientAction.Stop.class))
        .containsExactly(new ClientAction.Stop(1, ONE, StopSignal.Cause.LOST));
    assertThat(rig.requests(Operation.Release.class)).isEmpty();
    rig.tell(new ClientEvent.WorkReturned(1, ONE));
    assertThat(rig.lastRelease().reason()).isEqualTo(EndReason.LOST);
    assertThat(rig.lastRelease().detail()).isEqualTo("the fence was rolled back");
    rig.answer(ClientRig.A, rig.lastRequest(Operation.Release.class), new OperationResult.Done());
    assertThat(rig.requests(Operation.Campaign.class)).hasSize(1);
    rig.keepAlive(2_000);
    assertThat(rig.requests(Operation.Campaign.class)).hasSize(2);
  }

  @Test
  void staleEndsBackOffUpToAMinuteUntilALeadershipLasts() {
    ClientRig rig = ClientRig.leading();
    assertThat(millisUntilRejoining(rig, 1)).isLessThanOrEqualTo(500);
    for (int token = 2; token < 13; token++) {
      assertThat(millisUntilRejoining(rig, token)).isLessThanOrEqualTo(60_000);
    }
    assertThat(millisUntilRejoining(rig, 13)).isBetween(30_000L, 60_000L);

    rig.keepAlive(61_000);

    assertThat(millisUntilRejoining(rig, 14)).isLessThanOrEqualTo(500);
  }

  /** Ends the leadership as stale, and grants the next one. */
  private static long millisUntilRejoining(ClientRig rig, long token) {
    rig.tell(new ClientEvent.GaveUp(1, new FencingToken(token), "stale", true));
    rig.tell(new ClientEvent.WorkReturned(1, new FencingToken(token)));
    rig.answer(ClientRig.A, rig.lastRequest(Operation.Release.class), new OperationResult.Done());
    int campaigns = rig.requests(Operation.Campaign.class).size();
    long startMillis = rig.nowMillis();
    for (int i = 0; i < 200 && rig.requests(Operation.Campaign.class).size() == campaigns; i++) {
      rig.keepAlive(500);
    }
    rig.answer(ClientRig.A, rig.lastRequest(Operation.Campaign.class), new OperationResult.Done());
    rig.grant(token + 1);
    rig.tell(new ClientEvent.Claimed(1, new FencingToken(token + 1)));
    rig.answer(
        ClientRig.A, rig.lastRequest(Operation.ReportPromoted.class), new OperationResult.Done());
    return rig.nowMillis() - startMillis;
  }

  @Test
  void s5_workThatContinuesAfterGivingUpIsAbandoned() {
    ClientRig rig = ClientRig.leading();

    rig.tell(new ClientEvent.GaveUp(1, ONE, "the fence was rolled back", false));
    rig.keepAlive(2_000);

    assertThat(rig.requests(Operation.Abandon.class)).hasSize(1);
    assertThat(rig.requests(Operation.Release.class)).isEmpty();
  }

  @Test
  void workThatWasClosedFromOutsideFinishesTheCandidacy() {
    ClientRig rig = ClientRig.leading();

    returned(rig, EndReason.CLOSED, "SIGTERM");

    assertThat(rig.lastRelease().reason()).isEqualTo(EndReason.CLOSED);
    assertThat(rig.acted(ClientAction.Finished.class))
        .containsExactly(
            new ClientAction.Finished(1, Optional.of(EndReason.CLOSED), Optional.empty()));
  }

  @Test
  void aNoteIsKeptWholeAfterAsMuchOfTheDetailAsFits() {
    ClientRig rig = ClientRig.leading();
    StatedEnd end = new StatedEnd(EndReason.LOST, "x".repeat(300), "[note]");

    rig.tell(new ClientEvent.WorkReturned(1, ONE, Optional.of(end)));

    assertThat(rig.lastRelease().detail()).isEqualTo("x".repeat(245) + "… [note]");
  }

  @Test
  void aHandOverOverridesTheEndReasonThatTheWorkReports() {
    ClientRig rig = ClientRig.leading();
    Operation.Successor next = new Operation.Successor(new SessionId(1, 2), new CandidateName("b"));
    rig.event(new SessionEvent.HandoverRequested(ClientRig.ELECTION, ONE, next));

    returned(rig, EndReason.LOST, "");

    assertThat(rig.lastRelease().reason()).isEqualTo(EndReason.HANDED_OVER);
  }

  @Test
  void notifiesACandidateWhoseTtlIsRejected() {
    ClientRig rig = ClientRig.led();
    rig.campaign(1, Revocation.AFTER_LEASE);
    Failure full = Failure.rejected("sessions", "100001", "up to 100000");
    rig.receive(ClientRig.A, new ServerMessage.OpenRefused(rig.session(), full));
    assertThat(rig.acted(ClientAction.Finished.class)).isEmpty();

    Failure tooLong = Failure.rejected("ttl in ms", "5000", "500 to 1000");
    rig.receive(ClientRig.A, new ServerMessage.OpenRefused(rig.session(), tooLong));

    assertThat(rig.acted(ClientAction.Finished.class))
        .containsExactly(new ClientAction.Finished(1, Optional.empty(), Optional.of(tooLong)));
  }

  @Test
  void refusalOfTheTimeToLiveIsRecognisedByItsValueAndNotItsText() {
    ClientRig rig = ClientRig.led();
    rig.campaign(1, Revocation.AFTER_LEASE);
    Failure full = Failure.rejected("ttl slots", "100001", "0 to 100000");
    rig.receive(ClientRig.A, new ServerMessage.OpenRefused(rig.session(), full));
    assertThat(rig.acted(ClientAction.Finished.class)).isEmpty();

    Failure reworded = Failure.rejected("lease duration", "5000", "500 to 1000");
    rig.receive(ClientRig.A, new ServerMessage.OpenRefused(rig.session(), reworded));
    assertThat(rig.acted(ClientAction.Finished.class)).hasSize(1);
  }

  @Test
  void namesTheSilentNodesAfterALongTimeWithoutAResponse() {
    ClientRig rig = new ClientRig();
    rig.advance(29_000);
    assertThat(rig.acted(ClientAction.Availability.class)).isEmpty();

    rig.advance(3_000);

    assertThat(rig.acted(ClientAction.Availability.class))
        .singleElement()
        .extracting(ClientAction.Availability::why)
        .asString()
        .contains(ClientRig.A + ": no response", ClientRig.B + ": no response");
  }

  @Test
  void reportsTheReasonOnceEveryNodeHasRejectedIt() {
    ClientRig rig = new ClientRig();
    rig.disconnect(ClientRig.A);
    assertThat(rig.acted(ClientAction.Availability.class)).isEmpty();

    rig.disconnect(ClientRig.B);
    rig.advance(2_000);

    assertThat(rig.acted(ClientAction.Availability.class))
        .singleElement()
        .satisfies(told -> {
          assertThat(told.state()).isEqualTo(State.UNREACHABLE);
          assertThat(told.why()).contains(ClientRig.A, ClientRig.B);
        });
  }

  private static void returned(ClientRig rig, EndReason reason, String why) {
    StatedEnd end = new StatedEnd(reason, why);
    rig.tell(new ClientEvent.WorkReturned(1, ONE, Optional.of(end)));
  }
}
