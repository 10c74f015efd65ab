package dev.incumbent.lab.bench.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.CandidateProcess;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LeadershipRecordTest {
  @Test
  void parsesLeadershipsFromACandidatesOutput() {
    CandidateProcess candidate = new CandidateProcess("c1.1");
    List.of("elected 3 100", "stop 3 200", "ended 3 210 handed-over", "elected 7 300")
        .forEach(candidate::addLine);

    assertThat(LeadershipRecord.of(candidate, Optional.empty()))
        .containsExactly(
            new LeadershipRecord("c1.1", 3, 100, Optional.of(200L)),
            new LeadershipRecord("c1.1", 7, 300, Optional.empty()));
  }

  @Test
  void endsTheLastLeadershipWhenTheProcessIsKilled() {
    CandidateProcess candidate = new CandidateProcess("c1.1");
    List.of("elected 3 100", "stop 3 200", "elected 7 300").forEach(candidate::addLine);

    assertThat(LeadershipRecord.of(candidate, Optional.of(400L)))
        .containsExactly(
            new LeadershipRecord("c1.1", 3, 100, Optional.of(200L)),
            new LeadershipRecord("c1.1", 7, 300, Optional.of(400L)));
  }

  @Test
  void endsALeadershipNoLaterThanItsPause() {
    assertThat(leadership(3, 100).endedNoLaterThan(Optional.of(150L)))
        .isEqualTo(leadership(3, 100, 150));
    assertThat(leadership(3, 100, 200).endedNoLaterThan(Optional.of(150L)))
        .isEqualTo(leadership(3, 100, 150));
    assertThat(leadership(3, 100, 120).endedNoLaterThan(Optional.of(150L)))
        .isEqualTo(leadership(3, 100, 120));
    assertThat(leadership(3, 100, 120).endedNoLaterThan(Optional.empty()))
        .isEqualTo(leadership(3, 100, 120));
  }

  @Test
  void acceptsConsecutiveLeaderships() {
    assertThat(
            LeadershipRecord.violations(
                List.of(leadership(9, 250), leadership(3, 100, 200), leadership(5, 210, 240))))
        .isEmpty();
  }

  @Test
  void detectsATokenThatDidNotIncrease() {
    assertThat(
            LeadershipRecord.violations(
                List.of(leadership(5, 100, 200), leadership(5, 300, 400), leadership(4, 500))))
        .containsExactly(
            "c1's leadership with token 5 followed c1's leadership with token 5: tokens only grow",
            "c1's leadership with token 4 followed c1's leadership with token 5: tokens only grow");
  }

  @Test
  void detectsOverlappingLeaderships() {
    assertThat(
            LeadershipRecord.violations(
                List.of(leadership(3, 100, 200), leadership(4, 199, 300), leadership(5, 400))))
        .containsExactly(
            "c1's leadership with token 4 began before the end of c1's leadership with token 3:"
                + " leaderships do not overlap");
  }

  @Test
  void detectsASuccessorOfALeadershipThatNeverEnded() {
    assertThat(LeadershipRecord.violations(List.of(leadership(3, 100), leadership(4, 300))))
        .singleElement()
        .asString()
        .endsWith("leaderships do not overlap");
  }

  private static LeadershipRecord leadership(long token, long electedNanos) {
    return new LeadershipRecord("c1", token, electedNanos, Optional.empty());
  }

  private static LeadershipRecord leadership(long token, long electedNanos, long endNanos) {
    return new LeadershipRecord("c1", token, electedNanos, Optional.of(endNanos));
  }
}
