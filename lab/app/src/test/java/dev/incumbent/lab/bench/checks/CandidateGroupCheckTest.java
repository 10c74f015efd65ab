package dev.incumbent.lab.bench.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.lab.CandidateProcess;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CandidateGroupCheckTest {
  private final CandidateGroup candidates = new CandidateGroup("m-");
  private final List<HistoryEvent> observed = new ArrayList<>();
  private final List<HistoryEvent> nodes = new ArrayList<>();

  @Test
  void acceptsASuccessorAfterALeaderHasLeft() {
    printed("first.1", "led 3 100 m-0", "led 4 110 m-1", "left 3 200 m-0", "over 3 210 m-0");
    printed("first.1", "left 4 201 m-1", "over 4 211 m-1");
    printed("second.1", "led 5 220 m-0", "left 5 300 m-0", "over 5 310 m-0");
    granted("m-0", 1, 3);
    granted("m-1", 2, 4);
    ended("m-0", 3, 3);
    granted("m-0", 4, 5);

    assertThat(CandidateGroupCheck.of(candidates, observed, nodes)).isEmpty();
  }

  @Test
  void ignoresEventsOfOtherElections() {
    printed("first.1", "led 3 100 other-0", "all 1 100 other-", "did 5 100");

    assertThat(CandidateGroupCheck.of(candidates, observed, nodes)).isEmpty();
  }

  @Test
  void detectsTwoLeadersOfOneElection() {
    printed("first.1", "led 3 100 m-0", "left 3 200 m-0");
    printed("second.1", "led 5 150 m-0", "left 5 300 m-0");

    assertThat(CandidateGroupCheck.ofReports(candidates))
        .singleElement()
        .asString()
        .startsWith("m-0: second.1's leadership with token 5 began before")
        .endsWith("leaderships do not overlap");
  }

  @Test
  void detectsADecreasingTokenInOneOfManyElections() {
    for (int i = 0; i < 250; i++) {
      granted("m-" + i, 2L * i + 1, 1_000 + i);
    }
    granted("m-249", 1_000, 7);

    assertThat(CandidateGroupCheck.of(candidates, observed, nodes))
        .anySatisfy(line -> assertThat(line).startsWith("S-1 token 7"));
  }

  @Test
  void detectsALeadershipWithoutAnObservedGrant() {
    printed("first.1", "led 3 100 m-0", "left 3 200 m-0", "over 3 210 m-0");

    assertThat(CandidateGroupCheck.of(candidates, observed, nodes))
        .containsExactly("nobody saw the grant of first.1's leadership with token 3");
  }

  @Test
  void detectsALeadershipWithoutAnEnd() {
    printed("first.1", "led 3 100 m-0", "left 3 200 m-0");
    granted("m-0", 1, 3);

    assertThat(CandidateGroupCheck.of(candidates, observed, nodes))
        .singleElement()
        .asString()
        .startsWith("C-1 first.1 in m-0 with token 3");
  }

  @Test
  void detectsAnEndWithoutACause() {
    loseOneOfTwo();

    assertThat(CandidateGroupCheck.of(candidates, observed, nodes))
        .containsExactly("I12 token 3 of m-0, held by c, ended (silent) without a cause");
  }

  @Test
  void acceptsAProcessPauseAsACause() {
    loseOneOfTwo("silent 150 220");

    assertThat(CandidateGroupCheck.of(candidates, observed, nodes)).isEmpty();
  }

  @Test
  void acceptsANodePauseAsACause() {
    loseOneOfTwo();
    nodes.add(new HistoryEvent.RaftTerm("127.0.0.1:1", 2, true));
    nodes.add(new HistoryEvent.Silent("127.0.0.1:1", 150, 220));

    assertThat(CandidateGroupCheck.of(candidates, observed, nodes)).isEmpty();
  }

  /** One of two leaderships is lost before the candidate leaves all elections. */
  private void loseOneOfTwo(String... extraLines) {
    printed("c.1", "led 3 100 m-0", "led 4 100 m-1", "left 3 205 m-0", "over 3 210 m-0");
    candidates.left(300);
    printed("c.1", "left 4 310 m-1", "over 4 320 m-1");
    printed("c.1", extraLines);
    granted("m-0", 1, 3);
    granted("m-1", 2, 4);
    observed.add(new HistoryEvent.Ended("m-0", 3, 3, "g3", "silent", 208));
  }

  private void printed(String process, String... lines) {
    CandidateProcess candidate = new CandidateProcess(process);
    List.of(lines).forEach(candidate::addLine);
    candidates.add(candidate);
  }

  private void granted(String election, long position, long token) {
    observed.add(new HistoryEvent.Granted(election, position, token, "g" + token, "c"));
  }

  private void ended(String election, long position, long token) {
    observed.add(
        new HistoryEvent.Ended(election, position, token, "g" + token, "resigned", 205 + position));
  }
}
