package dev.incumbent.core.machine;

import static dev.incumbent.core.machine.Ops.ANNA;
import static dev.incumbent.core.machine.Ops.BERT;
import static dev.incumbent.core.machine.Ops.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.machine.RecordEntry.RecordWrite;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What a record forgets first, and what it never does. */
final class RecordLengthTest {
  private static final SessionId ONE = new SessionId(1, 1);
  private static final SessionId TWO = new SessionId(2, 2);
  private static final int CRASHES = 5;

  private RecordState record = RecordState.none(ORDERS);
  private long number;

  /** Bert leads after some that crashed before they were promoted; an operator looked after it. */
  private RecordState eventful() {
    for (int i = 0; i < CRASHES; i++) {
      SessionId crashing = new SessionId(7, i);
      write(crashing, Ops.fenced(ORDERS, new CandidateName("c" + i), "fence " + i));
      write(
          ONE,
          List.of(new Command.ExpireSession(crashing, record.nextTerm())),
          new Operation.Cancel(ORDERS, ANNA));
    }
    write(TWO, Ops.campaign(ORDERS, BERT));
    for (int i = 0; i < 40; i++) {
      SessionId operator = new SessionId(9, i);
      write(
          operator,
          new Operation.Operate(
              ORDERS, i % 2 == 0 ? new OperatorAct.Pause() : new OperatorAct.Resume()));
    }
    write(ONE, Ops.campaign(ORDERS, ANNA));
    return record;
  }

  private void write(SessionId by, Operation... asked) {
    write(by, List.of(), asked);
  }

  private void write(SessionId by, List<Command> decided, Operation... asked) {
    number++;
    record =
        record
            .apply(
                new RecordEntry(
                    new RecordEntry.Writer(
                        by, 2_000, "client " + by.low(), 1_000 + number, Map.of()),
                    number,
                    -number,
                    0,
                    true,
                    decided,
                    List.of(),
                    List.of(asked).stream()
                        .map(it -> (Command) new Command.Sequenced(by, number, 0, it))
                        .toList()))
            .after();
  }

  /** How much of each kind is there, what is missed least first. */
  private static List<Integer> kept(RecordState state) {
    ElectionRecord election = state.state().tables().election(ORDERS).orElseThrow();
    return List.of(
        state.extras().events().size(),
        election.conditions().notes().size(),
        election.history().size(),
        RecordLength.idle(state.state().tables()).size(),
        state.extras().marks().size(),
        election.predecessors().known().size());
  }

  @Test
  void forgetsWhatIsMissedLeastFirstAndNeverWhatDecides() {
    RecordState whole = eventful();
    List<Integer> before = kept(whole);
    assertThat(before).allMatch(it -> it > 1);
    List<Integer> floors = List.of(0, 0, 1, 0, 16, 1);
    for (int bytes = whole.encode().length(); bytes > 0; bytes -= 50) {
      RecordState shorter = whole.within(bytes).record();
      List<Integer> now = kept(shorter);
      for (int kind = 1; kind < now.size(); kind++) {
        if (now.get(kind) < before.get(kind)) {
          assertThat(now.subList(0, kind)).isEqualTo(floors.subList(0, kind));
        }
      }
      assertThat(shorter.lease()).isEqualTo(whole.lease());
      assertThat(shorter.turns()).isEqualTo(whole.turns());
      assertThat(shorter.lastToken()).isEqualTo(whole.lastToken());
      assertThat(shorter.lastMark()).isEqualTo(whole.lastMark());
      assertThat(claimed(shorter)).isEqualTo(claimed(whole)).hasSize(CRASHES);
      assertThat(RecordState.decode(ORDERS, shorter.encode()).encode()).isEqualTo(shorter.encode());
    }
    assertThat(kept(whole.within(1).record())).isEqualTo(floors);
  }

  private static List<String> claimed(RecordState state) {
    return state
        .state()
        .tables()
        .election(ORDERS)
        .orElseThrow()
        .predecessors()
        .fencesWith(List.of());
  }

  @Test
  void theBoundFromTheBodyIsNeverBelowWhatTheRecordNeeds() {
    eventful();
    for (int i = 0; i < 60; i++) {
      String fence = i + "f".repeat(100);
      write(new SessionId(8, i), Ops.fenced(ORDERS, new CandidateName("w" + i), fence));
      for (int limit : List.of(1, 1_000, Integer.MAX_VALUE)) {
        assertThat(record.within(limit).mayNeedMoreThan(record.neededBytes() - 1)).isTrue();
      }
    }
    assertThat(record.turns()).hasSizeGreaterThan(60);
  }

  @Test
  void forgetsNothingThatFits() {
    RecordState whole = eventful();
    assertThat(whole.within(whole.encode().length()).record()).isSameAs(whole);
  }

  @Test
  void i13_saysWhichEventsItForgot() {
    RecordState whole = eventful();
    RecordState shorter = whole.within(whole.encode().length() - 1).record();
    long forgotten = shorter.extras().forgottenUpTo();
    assertThat(forgotten).isGreaterThan(whole.extras().forgottenUpTo());
    assertThat(shorter.eventsAfter(forgotten - 1)).isEmpty();
    assertThat(shorter.eventsAfter(forgotten)).isEqualTo(whole.eventsAfter(forgotten));
  }

  /** A client that asks again for what was forgotten must not have it done again. */
  @Test
  void s9_doesNothingAgainThatItForgotToHaveAnswered() {
    write(ONE, Ops.campaign(ORDERS, ANNA));
    FencingToken token = new FencingToken(record.lastToken());
    Operation release = Ops.release(ORDERS, token, EndReason.RESIGNED);
    long asked = number;
    write(ONE, release);
    write(ONE, Ops.campaign(ORDERS, BERT));
    record = record.within(1).record();
    Command again = new Command.Sequenced(ONE, asked, 0, Ops.campaign(ORDERS, ANNA));
    RecordWrite write =
        record.apply(
            new RecordEntry(
                new RecordEntry.Writer(ONE, 2_000, "one", 9_000, Map.of()),
                99,
                -99,
                0,
                true,
                List.of(),
                List.of(),
                List.of(again)));
    assertThat(write.results().getFirst()).isInstanceOf(OperationResult.Failed.class);
    assertThat(write.after().candidatesOf(ONE)).containsExactly(BERT);
    assertThat(write.after().answerTo(ONE, asked + 2)).isEqualTo(new OperationResult.Done());
  }

  @Test
  void needsRoomForEveryFenceThatTheNextLeaderClaims() {
    write(ONE, Ops.campaign(ORDERS, ANNA));
    int before = record.neededBytes();
    String fence = "f".repeat(200);
    write(TWO, Ops.fenced(ORDERS, BERT, fence));
    assertThat(record.neededBytes() - before).isGreaterThan(2 * fence.length());
  }
}
