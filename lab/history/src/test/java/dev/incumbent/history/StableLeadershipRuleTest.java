package dev.incumbent.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks which events count as a cause for the end of a leadership. */
class StableLeadershipRuleTest {
  private static final long SECOND = 1_000_000_000L;
  private static final long SEEN = 100 * SECOND;
  private static final HistoryEvent UNRELATED_FAULT =
      new HistoryEvent.Disturbed("pause of c2", List.of("c2"), SEEN - SECOND, SEEN + SECOND);

  private static List<String> rules(String reason, HistoryEvent... more) {
    return violations(reason, more).stream().map(Violation::rule).toList();
  }

  private static List<Violation> violations(String reason, HistoryEvent... more) {
    List<HistoryEvent> events = new ArrayList<>(List.of(more));
    events.add(UNRELATED_FAULT);
    events.add(new HistoryEvent.Granted("e", 1, 1, "g1", "c1"));
    events.add(new HistoryEvent.Ended("e", 2, 1, "g1", reason, SEEN));
    return new StableLeadershipRule().check(new History(events));
  }

  @Test
  void i12_detectsAnEndThatNothingExplains() {
    assertThat(rules("silent")).containsExactly("I12");
    assertThat(rules("resigned")).containsExactly("I12");
    assertThat(rules("handed-over")).containsExactly("I12");
  }

  @Test
  void i12_acceptsEndDuringFaultOnHolderOrOnAll() {
    assertThat(rules("silent", disturbed("c1", SEEN - 1, SEEN + 1))).isEmpty();
    assertThat(rules("silent", disturbed("*", SEEN - 1, SEEN + 1))).isEmpty();
  }

  @Test
  void i12_detectsEndBeforeOrAfterFault() {
    assertThat(rules("silent", disturbed("*", SEEN + 1, SEEN + 2))).containsExactly("I12");
    assertThat(rules("silent", disturbed("*", SEEN - 2, SEEN - 1))).containsExactly("I12");
  }

  @Test
  void i12_namesLastFaultThatCouldHaveCausedTheEnd() {
    assertThat(
            violations(
                "expired",
                new HistoryEvent.Disturbed("loss", List.of("*"), 0, SEEN - 9 * SECOND),
                new HistoryEvent.Disturbed("crash of c1", List.of("c1"), 0, SEEN - 2 * SECOND),
                new HistoryEvent.Disturbed("crash of c3", List.of("c3"), 0, SEEN - SECOND),
                new HistoryEvent.Disturbed("the end", List.of("*"), SEEN + 1, Long.MAX_VALUE)))
        .singleElement()
        .asString()
        .contains("without a cause, 2000 ms too late for crash of c1");
  }

  private static HistoryEvent disturbed(String whose, long from, long to) {
    return new HistoryEvent.Disturbed("a fault", List.of(whose), from, to);
  }

  @Test
  void i12_acceptsEndAfterMissedHeartbeatsOfHolderOrNode() {
    HistoryEvent node = new HistoryEvent.RaftTerm("n1:1", 1, true);

    assertThat(rules("expired", silent("c1.2"))).isEmpty();
    assertThat(rules("expired", silent("n1:1"), node)).isEmpty();
    assertThat(rules("expired", silent("c2.1"))).containsExactly("I12");
    assertThat(rules("expired", new HistoryEvent.Silent("c1.2", SECOND, 2 * SECOND)))
        .as("long before")
        .containsExactly("I12");
  }

  private static HistoryEvent silent(String who) {
    return new HistoryEvent.Silent(who, SEEN - 3 * SECOND, SEEN - 2 * SECOND);
  }

  @Test
  void i12_acceptsAnAbandonmentThatEndsATtlAfterTheOtherEnds() {
    HistoryEvent stall = new HistoryEvent.Silent("c1.1", SEEN - 9 * SECOND, SEEN - 8 * SECOND);
    assertThat(rules("abandoned", stall)).isEmpty();
    assertThat(rules("expired", stall)).containsExactly("I12");
    assertThat(rules("abandoned", new HistoryEvent.Silent("c1.1", 0, SEEN - 11 * SECOND)))
        .containsExactly("I12");
  }

  @Test
  void l3_detectsAnEndAfterAFailoverThatIsShorterThanTheLease() {
    assertThat(violations("expired", failover("c1.1", 4, 3)))
        .singleElement()
        .asString()
        .contains("L-3", "during crash of n1", "3000 ms");
  }

  @Test
  void l3_acceptsAnEndAfterAGapThatOutlastsTheLease() {
    assertThat(rules("expired", failover("c1.1", 3, 3))).isEmpty();
  }

  @Test
  void l3_acceptsNoGapDuringAFaultThatMustKeepLeaderships() {
    assertThat(rules("expired", longFailover(true, SEEN - 4 * SECOND))).containsExactly("L-3");
    assertThat(rules("expired", longFailover(false, SEEN - 4 * SECOND))).isEmpty();
    assertThat(rules("expired", longFailover(true, 0))).as("an earlier fault").isEmpty();
  }

  private static HistoryEvent[] longFailover(boolean keepsLeaderships, long from) {
    List<HistoryEvent> events = new ArrayList<>(List.of(failover("c1.1", 3, 3)));
    events.add(
        new HistoryEvent.Sustained(
            "slow disk", List.of(), keepsLeaderships, from, from, from + SECOND));
    return events.toArray(HistoryEvent[]::new);
  }

  @Test
  void l3_acceptsASuspicionOnlyAfterAGapOfTwoSeconds() {
    assertThat(rules("silent", failover("c1.1", 4, 2))).isEmpty();
    assertThat(rules("silent", failover("c1.1", 4, 1))).containsExactly("L-3");
  }

  @Test
  void l3_judgesAHolderThatDoesNotReadByTheGapsOfOthers() {
    assertThat(rules("expired", failover("c3.1", 3, 3))).isEmpty();
    assertThat(rules("expired", failover("c3.1", 4, 3))).containsExactly("L-3");
  }

  /** The Raft leader crashes 5 s before the end is seen, and a process reads ten times a second. */
  private static HistoryEvent[] failover(String reader, int leaseSeconds, int gapSeconds) {
    long crash = SEEN - 5 * SECOND;
    List<HistoryEvent> events = new ArrayList<>();
    events.add(new HistoryEvent.RaftTerm("n1:1", 1, true));
    events.add(new HistoryEvent.Silent("n1:1", crash, SEEN));
    events.add(
        new HistoryEvent.Failover(
            "crash of n1", Map.of("c1", leaseSeconds * SECOND), crash, SEEN + 1));
    for (long at = crash - SECOND; at <= SEEN + SECOND; at += SECOND / 10) {
      boolean served = at <= crash || at >= crash + gapSeconds * SECOND;
      events.add(new HistoryEvent.Read(reader, "kv", at, at, served, 1));
    }
    return events.toArray(HistoryEvent[]::new);
  }

  @Test
  void i12_acceptsOneHandOverForEachRequest() {
    HistoryEvent request = new HistoryEvent.HandoverAsked("e", SEEN - SECOND);

    assertThat(rules("handed-over", request)).isEmpty();
    assertThat(
            rules(
                "handed-over",
                request,
                new HistoryEvent.Ended("e", 0, 0, "g0", "handed-over", SEEN)))
        .containsExactly("I12");
    assertThat(rules("handed-over", new HistoryEvent.HandoverAsked("other", SEEN)))
        .containsExactly("I12");
    assertThat(rules("silent", request)).containsExactly("I12");
  }

  @Test
  void i12_acceptsOperatorAction() {
    assertThat(rules("revoked")).isEmpty();
  }

  @Test
  void i12_detectsAHerd() {
    HistoryEvent.Granted first = new HistoryEvent.Granted("e", 1, 1, "g1", "c1");
    HistoryEvent.Granted second = new HistoryEvent.Granted("e", 3, 2, "g2", "c2");
    HistoryEvent end = new HistoryEvent.Ended("e", 2, 1, "g1", "closed", SEEN);

    assertThat(herdOrLivelock(first, second)).containsExactly("I12");
    assertThat(herdOrLivelock(first, end, second)).isEmpty();
  }

  @Test
  void i12_detectsALivelock() {
    List<HistoryEvent> events = new ArrayList<>();
    events.add(new HistoryEvent.Elected("c1.1", "e", 1, 10));
    events.add(disturbed("*", 1, 2));
    for (int token = 2; token < 5; token++) {
      events.add(endedWithoutWork(token));
    }
    assertThat(herdOrLivelock(events.toArray(HistoryEvent[]::new))).isEmpty();
    events.add(endedWithoutWork(5));
    assertThat(herdOrLivelock(events.toArray(HistoryEvent[]::new))).containsExactly("I12");

    assertThat(
            herdOrLivelock(
                events.stream().filter(e -> !isDisturbance(e)).toArray(HistoryEvent[]::new)))
        .as("no disturbances are recorded")
        .isEmpty();

    events.add(4, new HistoryEvent.Ended("e", 99, 1, "g1", "closed", SEEN));
    assertThat(herdOrLivelock(events.toArray(HistoryEvent[]::new)))
        .as("work began in between")
        .isEmpty();
  }

  private static boolean isDisturbance(HistoryEvent event) {
    return event instanceof HistoryEvent.Disturbed;
  }

  private static HistoryEvent endedWithoutWork(int token) {
    return new HistoryEvent.Ended("e", token, token, "g" + token, "promotion-failed", SEEN);
  }

  private static List<String> herdOrLivelock(HistoryEvent... events) {
    return new HerdAndLivelockRule()
        .check(new History(List.of(events))).stream().map(Violation::rule).toList();
  }
}
