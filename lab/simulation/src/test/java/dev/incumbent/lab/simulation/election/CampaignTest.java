package dev.incumbent.lab.simulation.election;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.simulation.election.ElectionTrace.Event;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The recorded candidacies, votes and reasons agree with what the algorithms did. */
class CampaignTest {
  private static final int MODEL_SEEDS = Integer.getInteger("lab.seeds", 10);

  @ParameterizedTest
  @EnumSource(names = {"REDLOCK", "PAXOS", "ZAB", "RAFT"})
  void everyLeaderWonACandidacyWithAMajority(Algorithm algorithm) {
    for (LabRun run : runs(algorithm)) {
      assertThat(Campaign.in(run.events()))
          .filteredOn(Campaign::won)
          .hasSize(run.findings().elections())
          .allSatisfy(won -> assertThat(won.votes()).isGreaterThanOrEqualTo(Campaign.MAJORITY));
    }
  }

  @ParameterizedTest
  @EnumSource(Algorithm.class)
  @Tag("simulation")
  @Tag("ci")
  void everyLeadershipEndsForAReason(Algorithm algorithm) {
    for (LabRun run : runs(algorithm)) {
      assertThat(Campaign.in(run.events())).anyMatch(Campaign::won);
      assertThat(run.eventsOf(Kind.STEPPED_DOWN, Kind.REVOKED, Kind.MESSAGE_REJECTED))
          .extracting(Event::reason)
          .doesNotContain(Reason.NONE);
    }
  }

  @Test
  void aRaftNodeVotesOncePerTerm() {
    for (LabRun run : runs(Algorithm.RAFT)) {
      assertThat(run.eventsOf(Kind.VOTED))
          .extracting(vote -> vote.peer() + " in " + vote.token())
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void aVoteThatArrivesAfterAPauseDoesNotCount() {
    LabRun run = LabRun.play(Algorithm.RAFT, true, FailureMode.PAUSE, 7);
    int paused = run.eventsOf(Kind.PAUSED).getFirst().node();
    Campaign successor = Campaign.in(run.events()).get(1);

    assertThat(run.eventsOf(Kind.VOTED))
        .anyMatch(vote -> vote.peer() == paused && vote.token() == successor.start().token());
    assertThat(successor.answers()).hasSize(4).doesNotContainKey(paused);
  }

  private static List<LabRun> runs(Algorithm algorithm) {
    List<LabRun> runs = new ArrayList<>();
    int seeds = algorithm.isProduction() ? Math.max(1, MODEL_SEEDS / 10) : MODEL_SEEDS;
    for (FailureMode failure : FailureMode.values()) {
      for (int seed = 0; seed < seeds && algorithm.whyNot(failure).isEmpty(); seed++) {
        runs.add(LabRun.play(algorithm, true, failure, seed));
      }
    }
    return runs;
  }
}
