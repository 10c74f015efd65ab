package dev.incumbent.lab.simulation.election;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.Findings.Period;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.List;
import org.junit.jupiter.api.Test;

class TraceCheckerTest {
  @Test
  void findsNothingInACleanHandOver() {
    Findings findings =
        check(
            event(100, Kind.ELECTED, 0, 1),
            event(200, Kind.WRITE_ACCEPTED, 0, 1),
            event(300, Kind.STEPPED_DOWN, 0, 1),
            event(300, Kind.ELECTED, 1, 2),
            event(350, Kind.MESSAGE, 1, 0),
            event(400, Kind.WRITE_ACCEPTED, 1, 2));

    assertThat(findings).isEqualTo(new Findings(List.of(), List.of(), List.of(), 0, 0, 0, 0, 2, 1));
  }

  @Test
  void measuresOverlapsAndGapsAmongRunningNodes() {
    Findings findings =
        check(
            event(100, Kind.ELECTED, 0, 1),
            event(200, Kind.PAUSED, 0, 0),
            event(250, Kind.MESSAGE, 1, 0),
            event(500, Kind.ELECTED, 1, 2),
            event(600, Kind.RESUMED, 0, 0),
            event(640, Kind.STEPPED_DOWN, 0, 1),
            event(900, Kind.CRASHED, 1, 0));

    assertThat(findings.overlaps()).containsExactly(new Period(600, 640));
    assertThat(findings.gaps())
        .containsExactly(new Period(200, 500), new Period(900, ElectionTrace.END_MILLIS));
    assertThat(findings.endsWithoutLeader()).isTrue();
  }

  @Test
  void findsAStaleWriteEvenIfItsTokenIsLarger() {
    Event late = event(500, Kind.WRITE_ACCEPTED, 0, 9);
    Findings findings =
        check(
            event(100, Kind.ELECTED, 0, 9),
            event(200, Kind.ELECTED, 1, 2),
            event(300, Kind.WRITE_ACCEPTED, 0, 9),
            event(400, Kind.CLAIM_ACCEPTED, 1, 2),
            late,
            event(600, Kind.WRITE_REJECTED, 0, 9));

    assertThat(findings.staleLandings()).containsExactly(late);
    assertThat(findings.staleAccepted()).isEqualTo(1);
    assertThat(findings.staleRejected()).isEqualTo(1);
  }

  @Test
  void findsThatALateClaimDefeatsOnlyATokenThatDoesNotGrow() {
    assertThat(afterALateClaim(ModelStore.Check.EQUALITY).staleAccepted()).isEqualTo(1);
    assertThat(afterALateClaim(ModelStore.Check.ORDER).staleAccepted()).isZero();
  }

  @Test
  void detectsAProductionRunWhoseRejectedWriteIsChangedToAccepted() {
    LabRun run = LabRun.play(Algorithm.INCUMBENT, true, FailureMode.PAUSE, 1);
    List<Event> forged =
        run.events().stream()
            .map(it ->
                it.kind() == Kind.WRITE_REJECTED
                    ? event(it.atMillis(), Kind.WRITE_ACCEPTED, it.node(), it.token())
                    : it)
            .toList();

    assertThat(run.findings().staleAccepted()).isZero();
    assertThat(TraceChecker.check(forged, Quorums.SINGLE).staleAccepted()).isEqualTo(1);
  }

  private static Findings afterALateClaim(ModelStore.Check check) {
    ElectionTrace trace = new ElectionTrace(new Scheduler());
    ModelStore store = new ModelStore(trace, check, 0);
    trace.add(Kind.ELECTED, 0, 1);
    trace.add(Kind.ELECTED, 1, 2);
    store.claim(1, 2);
    store.claim(0, 1);
    store.write(0, 1, 1);
    return TraceChecker.check(trace.events(), Quorums.SINGLE);
  }

  private static Findings check(Event... events) {
    return TraceChecker.check(List.of(events), Quorums.SINGLE);
  }

  private static Event event(long atMillis, Kind kind, int node, long token) {
    return new Event(atMillis, kind, node, token, 0, /* write= */ atMillis);
  }
}
