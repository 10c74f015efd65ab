package dev.incumbent.core.session;

import static dev.incumbent.core.session.ClientRig.A;
import static dev.incumbent.core.session.ClientRig.CANDIDATE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionEvent.Position;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One election, whose name the user writes in another form than the coordinator has it in. */
class ElectionFormsTest {
  private static final ElectionName COMPOSED = new ElectionName("Caf\u00e9");
  private static final ElectionName DECOMPOSED = new ElectionName("Cafe\u0301");

  @Test
  void campaignsImmediatelyUnderAnAsciiName() {
    ClientRig rig = ClientRig.waiting(Revocation.AFTER_LEASE);

    assertThat(rig.sent(ClientMessage.Read.class)).isEmpty();
    assertThat(rig.requests(Operation.Campaign.class)).hasSize(1);
  }

  @Test
  void anElectionIsEnteredUnderItsStoredName() {
    ClientRig rig = campaigning(COMPOSED);
    assertThat(rig.requests(Operation.Campaign.class)).isEmpty();

    answerRead(rig, COMPOSED);
    answerRead(rig, DECOMPOSED, DECOMPOSED);

    assertThat(entered(rig)).containsExactly(DECOMPOSED);
  }

  @Test
  void aNewElectionIsEnteredUnderItsComposedName() {
    ClientRig rig = campaigning(DECOMPOSED);

    answerRead(rig, DECOMPOSED);
    answerRead(rig, COMPOSED);

    assertThat(entered(rig)).containsExactly(COMPOSED);
  }

  @Test
  void ofTwoElectionsTheOneThatWasWrittenIsEntered() {
    ClientRig rig = campaigning(DECOMPOSED);

    answerRead(rig, DECOMPOSED, DECOMPOSED);

    assertThat(entered(rig)).containsExactly(DECOMPOSED);
  }

  @Test
  void itLeadsAndReleasesUnderTheStoredName() {
    ClientRig rig = standing();

    rig.event(granted(1));
    rig.tell(new ClientEvent.Claimed(1, new FencingToken(1)));
    rig.event(
        new SessionEvent.HandoverRequested(
            COMPOSED,
            new FencingToken(1),
            new Operation.Successor(new SessionId(5, 5), CANDIDATE)));
    rig.tell(new ClientEvent.WorkReturned(1, new FencingToken(1)));

    assertThat(rig.acted(ClientAction.Lead.class)).hasSize(1);
    assertThat(rig.acted(ClientAction.Stop.class)).hasSize(1);
    assertThat(rig.lastRelease().election()).isEqualTo(COMPOSED);
  }

  @Test
  void releasesAGrantThatArrivesDuringTheLookupOfTheName() {
    ClientRig rig = standing();
    rig.event(granted(1));
    rig.tell(
        new ClientEvent.ClaimFailed(
            1, new FencingToken(1), Failure.of(FailureCode.UNAVAILABLE, "the fence is away")));
    rig.answer(A, rig.lastRequest(Operation.Release.class), new OperationResult.Done());
    rig.keepAlive(2_000);
    assertThat(rig.last(ClientMessage.Read.class).query()).isEqualTo(new Query.Election(COMPOSED));

    rig.event(granted(2));
    answerRead(rig, COMPOSED, COMPOSED);

    assertThat(rig.acted(ClientAction.Promote.class)).hasSize(1);
    assertThat(rig.lastRelease().token()).isEqualTo(new FencingToken(2));
    assertThat(entered(rig)).hasSize(2);
  }

  @Test
  void withoutAQuorumItAsksAgain() {
    ClientRig rig = campaigning(DECOMPOSED);
    rig.receive(
        A,
        new ServerMessage.ReadFailed(
            rig.last(ClientMessage.Read.class).id(),
            Failure.of(FailureCode.NO_QUORUM, "no quorum")));

    rig.keepAlive(500);
    answerRead(rig, DECOMPOSED, DECOMPOSED);

    assertThat(entered(rig)).containsExactly(DECOMPOSED);
  }

  @Test
  void aCandidateThatLeavesBeforeTheNameIsResolvedNeverCampaigns() {
    ClientRig rig = campaigning(DECOMPOSED);

    rig.tell(new ClientEvent.Leave(1));
    answerRead(rig, DECOMPOSED, DECOMPOSED);

    assertThat(rig.acted(ClientAction.Finished.class)).hasSize(1);
    assertThat(rig.sent(ClientMessage.Request.class)).isEmpty();
  }

  @Test
  void anObserverSeesOnlyTheElectionThatItsNameResolvesTo() {
    ClientRig rig = ClientRig.led();
    rig.tell(new ClientEvent.Observe(1, List.of(COMPOSED)));
    ClientMessage.Observe asked = rig.last(ClientMessage.Observe.class);
    assertThat(asked.elections()).containsExactly(COMPOSED, DECOMPOSED);

    rig.receive(A, new ServerMessage.Resync(asked.id(), at(1), views(COMPOSED, DECOMPOSED), true));
    rig.receive(
        A,
        new ServerMessage.Events(asked.id(), List.of(joined(DECOMPOSED, 2), joined(COMPOSED, 3))));

    assertThat(rig.acted(ClientAction.Resync.class).getFirst().views())
        .extracting(ElectionView::election)
        .containsExactly(COMPOSED);
    assertThat(rig.acted(ClientAction.ObservedEvents.class).getFirst().events())
        .containsExactly(joined(COMPOSED, 3));
  }

  @Test
  void anObserverSeesAnElectionStoredUnderAnotherUnicodeForm() {
    ClientRig rig = ClientRig.led();
    rig.tell(new ClientEvent.Observe(1, List.of(COMPOSED)));
    long id = rig.last(ClientMessage.Observe.class).id();

    rig.receive(A, new ServerMessage.Resync(id, at(1), views(DECOMPOSED), true));
    rig.receive(A, new ServerMessage.Events(id, List.of(joined(DECOMPOSED, 2))));

    assertThat(rig.acted(ClientAction.Resync.class).getFirst().views()).hasSize(1);
    assertThat(rig.acted(ClientAction.ObservedEvents.class)).hasSize(1);
  }

  private static ClientRig campaigning(ElectionName written) {
    ClientRig rig = ClientRig.led();
    rig.tell(
        new ClientEvent.Campaign(
            1,
            ClientRig.operation(Revocation.AFTER_LEASE).in(written),
            OptionalLong.empty(),
            true));
    rig.open(A);
    return rig;
  }

  /** It wrote the decomposed form of what is stored composed. */
  private static ClientRig standing() {
    ClientRig rig = campaigning(DECOMPOSED);
    answerRead(rig, DECOMPOSED);
    answerRead(rig, COMPOSED, COMPOSED);
    rig.answer(A, rig.lastRequest(Operation.Campaign.class), new OperationResult.Done());
    return rig;
  }

  /** The node answers the newest read, which must ask for that name. */
  private static void answerRead(ClientRig rig, ElectionName asked, ElectionName... found) {
    ClientMessage.Read read = rig.last(ClientMessage.Read.class);
    assertThat(read.query()).isEqualTo(new Query.Election(asked));
    List<Long> leases = Stream.of(found).map(_ -> -1L).toList();
    Answer answer = new Answer.Elections(views(found), leases, false);
    rig.receive(A, new ServerMessage.ReadAnswer(read.id(), answer, 1, true, OptionalLong.empty()));
  }

  private static List<ElectionName> entered(ClientRig rig) {
    return rig.requests(Operation.Campaign.class).stream()
        .map(it -> it.operation().election())
        .toList();
  }

  private static SessionEvent.Granted granted(long token) {
    return new SessionEvent.Granted(
        COMPOSED, CANDIDATE, new FencingToken(token), new GrantId(token, 9), List.of(), List.of());
  }

  private static List<ElectionView> views(ElectionName... names) {
    return Stream.of(names)
        .map(it -> new ElectionView(it, Optional.empty(), List.of(), List.of()))
        .toList();
  }

  private static Position at(long index) {
    return new Position(index, 0);
  }

  private static ElectionEvent joined(ElectionName election, long index) {
    return new ElectionEvent(
        at(index),
        election,
        ElectionEvent.Kind.JOINED,
        CANDIDATE,
        new SessionId(1, 1),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Bytes.EMPTY);
  }
}
