package dev.incumbent.lab.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.simulation.election.Algorithm;
import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.FailureMode;
import dev.incumbent.lab.simulation.election.Findings;
import dev.incumbent.lab.simulation.election.LabRun;
import dev.incumbent.lab.simulation.election.Quorums;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExplanationTest {
  @ParameterizedTest
  @CsvSource({
    "BULLY, false, PARTITION, when it heard from a node that outranks it, The store checks no token",
    "PAXOS, true, PARTITION, when it learned of a higher ballot, The fence rejected",
    "RAFT, true, PARTITION, it had not heard from a majority, No stale write arrived",
    "LEASE, false, PARTITION, because its lease had expired, No stale write arrived",
    "LEASE, true, SLOW_CLOCK_OUTSIDE, expired by its own slow clock, The fence rejected",
    "LEASE, true, PAUSE, after the old lock had expired, the fence rejected 1 stale write",
    "INCUMBENT, false, DELAYED_WRITE, waited for the lease to expire, arrived late; the store",
    "INCUMBENT_ON_SUSPICION, true, CRASH, missed the leader's heartbeats, nothing to reject",
    "RAFT, false, SPLIT_VOTE, no candidate got more than 1 of the 3 votes, nothing in the store",
    "PAXOS, true, SPLIT_VOTE, beat 3 rivals with a higher ballot, nothing to reject",
    "ZAB, true, CRASH, by its rank, the fence had nothing to reject",
  })
  void givesTheCauseOfEachOutcome(
      Algorithm algorithm, boolean fenced, FailureMode failure, String leaders, String store) {
    assertThat(Explanation.of(LabRun.play(algorithm, fenced, failure, 1)))
        .containsSubsequence(leaders, store);
  }

  @Test
  void distinguishesALeaderThatGetsAStopSignalFromOneWhoseLeaseExpires() {
    Algorithm algorithm = Algorithm.INCUMBENT_ON_SUSPICION;

    assertThat(Explanation.of(LabRun.play(algorithm, true, FailureMode.FLAPPING_LINK, 7)))
        .contains("when the coordinator told it to stop");
    assertThat(Explanation.of(LabRun.play(algorithm, true, FailureMode.PARTITION, 7)))
        .contains("when its lease had expired");
  }

  @Test
  void namesEveryNodeWhoseStaleWriteWasAccepted() {
    List<Event> stale =
        List.of(
            new Event(100, Kind.WRITE_ACCEPTED, 4, 1, 0, 1),
            new Event(200, Kind.WRITE_ACCEPTED, 3, 2, 0, 2));
    Findings findings = new Findings(List.of(), List.of(), stale, 2, 0, 0, 0, 3, 0);

    assertThat(Explanation.of(new LabRun("token", 5, Quorums.SINGLE, stale, findings)))
        .endsWith("2 stale writes from n5 and n4.");
  }

  @Test
  void reportsWhatALateClaimDid() {
    assertThat(Explanation.of(LabRun.claimLate(Algorithm.LEASE, 1))).contains("rejected a claim");
    assertThat(Explanation.of(LabRun.claimLate(Algorithm.REDLOCK, 1)))
        .contains("late claim", "from the current leader");
  }

  @Test
  void distinguishesPartialWritesFromAQuorum() {
    assertThat(Explanation.of(LabRun.promoteByQuorum(Quorums.INTERSECTING, 1)))
        .contains("No stale write reached a write quorum", "partial writes landed");
    assertThat(Explanation.of(LabRun.promoteByQuorum(Quorums.DISJOINT, 1)))
        .contains("Despite the fence");
  }
}
