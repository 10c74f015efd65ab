package dev.incumbent.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.internal.leader.CandidateProtocol.Action;
import dev.incumbent.internal.leader.CandidateProtocol.Event;
import dev.incumbent.internal.leader.CandidateProtocol.State;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class CandidateProtocolTest {
  /** The events that lead to each state. */
  private static final Map<State, String> PATHS =
      Map.of(
          State.NEW, "",
          State.IDLE, "START",
          State.CAMPAIGNING, "START JOINED",
          State.SUSPENDED, "START JOINED SUSPEND",
          State.STOPPED, "START JOINED STOP",
          State.REJOINING, "START JOINED STOP START");

  /** Every other cell keeps the state, and has no action. */
  private static final Map<String, String> CELLS =
      Map.ofEntries(
          Map.entry("NEW START", "IDLE [OPEN, JOIN]"),
          Map.entry("NEW STOP", "STOPPED [ANSWER]"),
          Map.entry("IDLE CALL", "IDLE [JOIN]"),
          Map.entry("IDLE JOINED", "CAMPAIGNING []"),
          Map.entry("IDLE SUSPEND", "SUSPENDED [ANSWER]"),
          Map.entry("IDLE STOP", "STOPPED [ANSWER]"),
          Map.entry("REJOINING LEFT", "REJOINING [REJOIN]"),
          Map.entry("REJOINING JOINED", "CAMPAIGNING []"),
          Map.entry("REJOINING SUSPEND", "SUSPENDED [ANSWER]"),
          Map.entry("REJOINING STOP", "STOPPED [ANSWER]"),
          Map.entry("CAMPAIGNING DENIED", "CAMPAIGNING [JOIN]"),
          Map.entry("CAMPAIGNING SUSPEND", "SUSPENDED [LEAVE, ANSWER]"),
          Map.entry("CAMPAIGNING STOP", "STOPPED [LEAVE, ANSWER]"),
          Map.entry("SUSPENDED RESUME", "REJOINING [OPEN, AWAIT_LEFT]"),
          Map.entry("SUSPENDED STOP", "STOPPED [ANSWER]"),
          Map.entry("STOPPED START", "REJOINING [OPEN, AWAIT_LEFT]"),
          Map.entry("STOPPED STOP", "STOPPED [ANSWER]"));

  @ParameterizedTest
  @EnumSource
  void followsTheTable(State state) {
    for (Event event : Event.values()) {
      CandidateProtocol protocol = after(PATHS.get(state), false);
      assertThat(protocol.state()).isEqualTo(state);
      String cell = state + " " + event;

      List<Action> actions = protocol.on(event, true, false);

      assertThat(protocol.state() + " " + actions)
          .as(cell)
          .isEqualTo(CELLS.getOrDefault(cell, state + " []"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # earlier events             | event  | may   | guest | outcome
          ''                           | START  | false | false | STOPPED []
          STOP                         | START  | false | false | STOPPED []
          START JOINED SUSPEND         | RESUME | false | false | STOPPED []
          ''                           | START  | true  | true  | IDLE [OPEN]
          START SUSPEND                | RESUME | true  | true  | IDLE [OPEN]
          START                        | CALL   | true  | true  | IDLE [JOIN]
          CALL                         | START  | true  | true  | IDLE [OPEN, JOIN]
          STOP CALL                    | START  | true  | true  | IDLE [OPEN, JOIN]
          START CALL JOINED STOP       | START  | true  | true  | REJOINING [OPEN, AWAIT_LEFT]
          START STOP                   | START  | true  | false | IDLE [OPEN, JOIN]
          START JOINED STOP START STOP | START  | true  | false | REJOINING [OPEN, AWAIT_LEFT]
          """)
  void choosesWhetherAndHowToJoin(
      String earlier, Event event, boolean mayCampaign, boolean isGuest, String outcome) {
    CandidateProtocol protocol = after(earlier, isGuest);

    List<Action> actions = protocol.on(event, mayCampaign, isGuest);

    assertThat(protocol.state() + " " + actions).isEqualTo(outcome);
  }

  @Test
  void aReplicaThatHasBecomeAGuestStillWaitsForItsFormerCampaign() {
    CandidateProtocol protocol = after("START JOINED STOP", false);

    assertThat(protocol.on(Event.START, true, true)).containsExactly(Action.OPEN);
    assertThat(protocol.on(Event.CALL, true, true)).containsExactly(Action.AWAIT_LEFT);
  }

  @Test
  void aReplicaThatIsSwitchedOffStartsAsStopped() {
    assertThat(new CandidateProtocol(false).state()).isEqualTo(State.STOPPED);
  }

  private static CandidateProtocol after(String events, boolean isGuest) {
    CandidateProtocol protocol = new CandidateProtocol(true);
    Stream.of(events.split(" "))
        .filter(it -> !it.isEmpty())
        .forEach(it -> protocol.on(Event.valueOf(it), true, isGuest));
    return protocol;
  }
}
