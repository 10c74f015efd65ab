package dev.incumbent.lab.bench.checks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.history.HistoryEvent;
import dev.incumbent.lab.CandidateProcess;
import dev.incumbent.lab.bench.candidate.BenchCandidate;
import dev.incumbent.lab.bench.candidate.PausedLeaderWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class BenchmarkCheckTest {
  private static final String ELECTION = "bench";
  private final List<HistoryEvent> events = new ArrayList<>();

  @Test
  void acceptsARequestedHandover() {
    disturbed();
    granted(1, 3);
    handoverRequested();
    ended(2, 3, "handed-over", 250);
    granted(3, 4);

    assertThat(BenchmarkCheck.violations(leaderships(3, 4), events)).isEmpty();
  }

  @Test
  void detectsAnUnrequestedHandover() {
    disturbed();
    granted(1, 3);
    ended(2, 3, "handed-over", 250);
    granted(3, 4);

    assertThat(BenchmarkCheck.violations(leaderships(3, 4), events))
        .singleElement()
        .asString()
        .startsWith("I12 token 3 of bench");
  }

  @Test
  void acceptsAReportedPauseAsTheCauseOfAnEnd() {
    disturbed();
    granted(1, 3);
    ended(2, 3, "silent", 250);
    granted(3, 4);
    assertThat(BenchmarkCheck.violations(leaderships(3, 4), events)).hasSize(1);

    printed("c3.1", "silent 120 240");

    assertThat(BenchmarkCheck.violations(leaderships(3, 4), events)).isEmpty();
  }

  @Test
  void detectsAnAcceptedStaleWrite() {
    granted(1, 3);
    ended(2, 3, "silent", 250);
    granted(3, 4);
    printed("c3.1", "elected 3 100", "late 3 400 450 REFUSED 0 late-3-0", "ended 3 460 silent");
    printed("c4.1", "elected 4 300", "ended 4 500 closed");
    assertThat(BenchmarkCheck.violations(leaderships(3, 4), events)).isEmpty();

    printed("c3.1", "late 3 410 450 OK 1 late-3-1");
    events.add(new HistoryEvent.Committed(PausedLeaderWrite.STORAGE, ELECTION, 1, 3, "late-3-1"));

    assertThat(BenchmarkCheck.violations(leaderships(3, 4), events))
        .singleElement()
        .asString()
        .startsWith("S-3 key-value took late-3-1 with token 3");
  }

  private void printed(String process, String... lines) {
    CandidateProcess candidate = new CandidateProcess(process);
    List.of(lines).forEach(candidate::addLine);
    candidate
        .lines()
        .forEach(line -> BenchmarkCheck.addEvents(events, process, BenchCandidate.ELECTION, line));
  }

  @Test
  void detectsAGrantWhoseTokenDidNotIncrease() {
    granted(1, 4);
    ended(2, 4, "handed-over", 250);
    granted(3, 3);

    assertThat(BenchmarkCheck.violations(leaderships(4, 3), events))
        .anySatisfy(line -> assertThat(line).startsWith("S-1 token 3"))
        .anySatisfy(line -> assertThat(line).endsWith("tokens only grow"));
  }

  @Test
  void detectsALeadershipWithoutAnObservedGrant() {
    granted(1, 3);

    assertThat(BenchmarkCheck.violations(leaderships(3, 4), events))
        .containsExactly("nobody saw the grant of c4's leadership with token 4");
  }

  /** Two consecutive leaderships. */
  private static List<LeadershipRecord> leaderships(long first, long second) {
    return List.of(
        new LeadershipRecord("c" + first, first, 100, Optional.of(200L)),
        new LeadershipRecord("c" + second, second, 300, Optional.empty()));
  }

  private void granted(long position, long token) {
    events.add(new HistoryEvent.Granted(ELECTION, position, token, "g" + token, "c" + token));
  }

  private void ended(long position, long token, String reason, long seenNanos) {
    events.add(new HistoryEvent.Ended(ELECTION, position, token, "g" + token, reason, seenNanos));
  }

  private void handoverRequested() {
    events.add(new HistoryEvent.HandoverAsked(ELECTION, 150));
  }

  /**
   * Adds an unrelated, later disturbance. The checker requires causes only in a history that has
   * one.
   */
  private void disturbed() {
    events.add(new HistoryEvent.Disturbed("end", List.of("*"), 1_000, 2_000));
  }
}
