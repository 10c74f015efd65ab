package dev.incumbent.lab.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.report.Conclusions.Conclusion;
import dev.incumbent.lab.report.Conclusions.Position;
import dev.incumbent.lab.simulation.election.Algorithm;
import dev.incumbent.lab.simulation.election.FailureMode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConclusionsTest {
  private static final Map<Position, Cell> MATRIX = new LabReport(7).matrix();
  private static final Cell UNEVENTFUL = fenced(Algorithm.LEASE, FailureMode.CRASH);
  private static final Cell TWO_LEADERS = fenced(Algorithm.BULLY, FailureMode.PARTITION);
  private static final Cell NO_SUCCESSOR = fenced(Algorithm.RAFT, FailureMode.SPLIT_VOTE);

  @Test
  void eachLinksToARunThatShowsItAndToOneThatDoesNot() {
    List<Conclusion> all = new Conclusions(MATRIX).all();

    assertThat(all.get(0).shown().run().findings().staleAccepted()).isPositive();
    assertThat(all.get(0).contrast().run().findings().staleAccepted()).isZero();
    assertThat(all.get(1).shown().run().findings().overlaps()).isNotEmpty();
    assertThat(all.get(1).contrast().run().findings().overlaps()).isEmpty();
    assertThat(all.get(2).shown().run().findings().endsWithoutLeader()).isTrue();
    assertThat(all.get(2).contrast().run().findings().endsWithoutLeader()).isFalse();
  }

  @Test
  void otherRunsGiveOtherConclusions() {
    Map<Position, Cell> changed = new HashMap<>(MATRIX);
    changed.put(new Position(Algorithm.ZAB, false, FailureMode.PAUSE), UNEVENTFUL);
    changed.put(new Position(Algorithm.BULLY, true, FailureMode.PARTITION), UNEVENTFUL);
    changed.put(new Position(Algorithm.REDLOCK, true, FailureMode.SPLIT_VOTE), UNEVENTFUL);

    assertThat(headlines(MATRIX)).containsSubsequence("7 of 7", "3 of 8", "2 of 3");
    assertThat(headlines(changed)).containsSubsequence("6 of 7", "2 of 8", "1 of 3");
    assertThat(new Conclusions(changed).all().get(1).shown().id())
        .isEqualTo("paxos-fenced-partition");
  }

  @Test
  void namesTheAlgorithmsWithTwoLeadersAsSuch() {
    assertThat(new Conclusions(MATRIX).all().get(1).text())
        .containsPattern("Two nodes led at once with Bully \\(")
        .containsPattern("At most one node led with [^.]*Raft")
        .doesNotContainPattern("At most one node led with [^.]*Bully")
        .containsPattern("40% slow, \\d of these 5 had two leaders\\.$");
  }

  @Test
  void describesPartitionsInWhichAllOrNoneHaveTwoLeaders() {
    Map<Position, Cell> matrix = new HashMap<>(MATRIX);

    replaceColumn(matrix, FailureMode.PARTITION, TWO_LEADERS);
    assertThat(conclusion(matrix, 1).text())
        .contains("Two nodes led at once with")
        .doesNotContain("At most one", "clock");

    replaceColumn(matrix, FailureMode.PARTITION, UNEVENTFUL);
    replaceColumn(matrix, FailureMode.SLOW_CLOCK_OUTSIDE, UNEVENTFUL);
    assertThat(conclusion(matrix, 1).text())
        .doesNotContain("Two nodes", "had two leaders")
        .endsWith("This held even when the leader's clock ran 40% slow.");
  }

  @Test
  void namesTheOnlyAlgorithmThatASlowClockCanAffect() {
    Map<Position, Cell> matrix = new HashMap<>(MATRIX);
    replaceColumn(matrix, FailureMode.PARTITION, TWO_LEADERS);
    replaceColumn(matrix, FailureMode.SLOW_CLOCK_OUTSIDE, TWO_LEADERS);
    matrix.put(new Position(Algorithm.RAFT, true, FailureMode.PARTITION), UNEVENTFUL);

    assertThat(conclusion(matrix, 1).text())
        .contains("At most one node led with Raft.")
        .endsWith("40% slow, Raft had two leaders.");
  }

  @Test
  void describesSplitVotesFromWhichAllOrNoneRecover() {
    Map<Position, Cell> matrix = new HashMap<>(MATRIX);

    replaceColumn(matrix, FailureMode.SPLIT_VOTE, UNEVENTFUL);
    assertThat(conclusion(matrix, 2).text())
        .doesNotContain("the vote splits")
        .endsWith("a rule breaks the tie.");

    replaceColumn(matrix, FailureMode.SPLIT_VOTE, NO_SUCCESSOR);
    assertThat(conclusion(matrix, 2).text())
        .contains("the vote splits", "a successor took over after")
        .doesNotContain("a rule", "elected no successor");

    replaceColumn(matrix, FailureMode.CRASH, NO_SUCCESSOR);
    assertThat(conclusion(matrix, 2).text())
        .doesNotContain("took over")
        .endsWith("elected no successor.");
  }

  @Test
  void showsAnotherAlgorithmIfTheUsualOneLacksTheOutcome() {
    Map<Position, Cell> matrix = new HashMap<>(MATRIX);
    matrix.put(new Position(Algorithm.INCUMBENT, false, FailureMode.PAUSE), UNEVENTFUL);
    matrix.put(new Position(Algorithm.RAFT, true, FailureMode.SPLIT_VOTE), UNEVENTFUL);

    assertThat(conclusion(matrix, 0).shown().run().findings().staleAccepted()).isPositive();
    assertThat(conclusion(matrix, 2).shown().id()).isEqualTo("redlock-fenced-split-vote");
    assertThat(conclusion(matrix, 2).contrast().id()).isEqualTo("redlock-fenced-crash");
    assertThat(conclusion(matrix, 2).headline()).endsWith("1 of 3 algorithms elects no successor");
  }

  private static Cell fenced(Algorithm algorithm, FailureMode failure) {
    return MATRIX.get(new Position(algorithm, true, failure));
  }

  private static void replaceColumn(Map<Position, Cell> matrix, FailureMode failure, Cell cell) {
    matrix.replaceAll((position, old) -> position.failure() == failure ? cell : old);
  }

  private static Conclusion conclusion(Map<Position, Cell> matrix, int index) {
    return new Conclusions(matrix).all().get(index);
  }

  private static String headlines(Map<Position, Cell> matrix) {
    return new Conclusions(matrix).all().stream().map(Conclusion::headline).toList().toString();
  }
}
