package dev.incumbent.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.history.HistoryEvent.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Checks that a valid history passes, and that each seeded violation is reported by its own rule.
 */
class CheckerTest {
  private static final String E = "ledger";

  /** Two leaderships in two processes with a crash between them, and writes to both stores. */
  private static List<HistoryEvent> good() {
    List<HistoryEvent> events = new ArrayList<>();
    events.add(new HistoryEvent.Granted(E, 10, 1, "g1", "a"));
    events.add(new HistoryEvent.Claimed("a", "key-value", E, 1, 100));
    events.add(new HistoryEvent.Claimed("a", "sql", E, 1, 100));
    events.add(new HistoryEvent.Elected("a", E, 1, 110));
    events.add(write("a", "key-value", 1, "a-1", 120, Outcome.OK, Optional.of(1L)));
    events.add(write("a", "sql", 1, "a-2", 121, Outcome.OK, Optional.empty()));
    events.add(new HistoryEvent.Fault("kill", "a", "exit code 137"));
    events.add(new HistoryEvent.Killed("a", 200));
    events.add(new HistoryEvent.Ended(E, 11, 1, "g1", "crashed", 210));
    events.add(new HistoryEvent.Granted(E, 12, 2, "g2", "b"));
    events.add(new HistoryEvent.Claimed("b", "key-value", E, 2, 220));
    events.add(new HistoryEvent.Claimed("b", "sql", E, 2, 220));
    events.add(new HistoryEvent.Elected("b", E, 2, 230));
    events.add(write("b", "key-value", 2, "b-1", 240, Outcome.OK, Optional.of(2L)));
    events.add(write("b", "sql", 2, "b-2", 241, Outcome.OK, Optional.empty()));
    events.add(new HistoryEvent.StopSeen("b", E, 2, 300));
    events.add(new HistoryEvent.WorkReturned("b", E, 2, 310));
    events.add(new HistoryEvent.EndTold("b", E, 2, 320));
    events.add(new HistoryEvent.Ended(E, 13, 2, "g2", "handed-over", 321));
    events.add(new HistoryEvent.Committed("key-value", E, 2, 2, "b-1"));
    events.add(new HistoryEvent.Committed("sql", E, 1, 1, "a-2"));
    events.add(new HistoryEvent.Committed("sql", E, 2, 2, "b-2"));
    return events;
  }

  private static HistoryEvent.Write write(
      String process,
      String storage,
      long token,
      String value,
      long at,
      Outcome outcome,
      Optional<Long> position) {
    return new HistoryEvent.Write(process, storage, E, token, value, at, at + 5, outcome, position);
  }

  private static Verdict check(List<HistoryEvent> events) {
    return Checker.judge(new History(events));
  }

  private static Verdict checkWith(HistoryEvent... more) {
    List<HistoryEvent> events = good();
    events.addAll(List.of(more));
    return check(events);
  }

  @Test
  void acceptsValidHistory() {
    Verdict verdict = check(good());

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.tokens()).containsExactly(1L, 2L);
    assertThat(verdict.staleWritesAttempted()).isZero();
  }

  @Test
  void s2_detectsOldLeadershipValidAfterNewerOne() {
    HistoryEvent newer = new HistoryEvent.Valid("b", "lease", 2, true, 400, 410);

    assertThat(checkWith(newer, new HistoryEvent.Valid("a", "lease", 1, true, 411, 412)).rules())
        .containsExactly("S-2");
    assertThat(checkWith(newer, new HistoryEvent.Valid("a", "lease", 1, true, 409, 500)).clean())
        .as("asked before the newer one had answered")
        .isTrue();
    assertThat(checkWith(newer, new HistoryEvent.Valid("a", "lease", 1, false, 411, 412)).clean())
        .as("a leadership that may overlap")
        .isTrue();
  }

  @Test
  void detectsTwoRaftLeadersOfOneTerm() {
    HistoryEvent first = new HistoryEvent.RaftTerm("n1", 7, true);

    assertThat(checkWith(first, new HistoryEvent.RaftTerm("n2", 7, true)).rules())
        .containsExactly("S-8");
    assertThat(checkWith(first, new HistoryEvent.RaftTerm("n2", 7, false)).clean()).isTrue();
    assertThat(checkWith(first, new HistoryEvent.RaftTerm("n2", 8, true)).clean()).isTrue();
  }

  @Test
  void detectsDecreasingTerm() {
    HistoryEvent first = new HistoryEvent.RaftTerm("n1", 7, false);

    assertThat(checkWith(first, new HistoryEvent.RaftTerm("n1", 6, false)).rules())
        .containsExactly("S-8");
  }

  @Test
  void l2_detectsMissingWriteAfterHealing() {
    assertThat(checkWith(new HistoryEvent.Healed(230, 20)).clean()).isTrue();
    assertThat(checkWith(new HistoryEvent.Healed(230, 10)).rules()).containsExactly("L-2");
    assertThat(checkWith(new HistoryEvent.Healed(250, 1_000)).rules()).containsExactly("L-2");
  }

  @Test
  void s10_detectsAStaleReadThatIsPresentedAsLinearizable() {
    assertThat(checkWith(read(250, 260, true, 1)).rules()).containsExactly("S-10");
    assertThat(checkWith(read(250, 260, false, 1)).clean()).isTrue();
    assertThat(checkWith(read(244, 260, true, 1)).clean())
        .as("called before the write returned")
        .isTrue();
    assertThat(checkWith(read(241, 250, true, 2), read(251, 252, true, 1)).rules())
        .containsExactly("S-10");
  }

  private static HistoryEvent read(long call, long returned, boolean linearizable, long position) {
    return new HistoryEvent.Read("c", "key-value", call, returned, linearizable, position);
  }

  @Test
  void s1_detectsATokenThatIsGrantedAgain() {
    Verdict verdict = checkWith(new HistoryEvent.Granted(E, 14, 1, "g3", "c"));

    assertThat(verdict.rules()).containsExactly("S-1");
    assertThat(verdict.tokens()).containsExactly(1L, 2L, 1L);
  }

  @Test
  void s3_countsRejectedStaleWriteWithoutViolation() {
    Verdict verdict =
        checkWith(write("a", "sql", 1, "late", 250, Outcome.REFUSED, Optional.empty()));

    assertThat(verdict.clean()).isTrue();
    assertThat(verdict.staleWritesAttempted()).isEqualTo(1);
    assertThat(verdict.staleWritesAccepted()).isZero();
  }

  @Test
  void s3_detectsAStaleWriteThatWasAcknowledged() {
    Verdict verdict =
        checkWith(
            write("a", "key-value", 1, "late", 250, Outcome.OK, Optional.of(3L)),
            new HistoryEvent.Claimed("b", "key-value", E, 2, 225),
            new HistoryEvent.Claimed("a", "key-value", E, 1, 105),
            new HistoryEvent.Committed("key-value", E, 3, 1, "late"));

    assertThat(verdict.rules()).containsExactly("S-3");
    assertThat(verdict.staleWritesAccepted()).isEqualTo(1);
    assertThat(verdict.overlaps()).isEqualTo(1);
  }

  @Test
  void s3_detectsUnacknowledgedStaleCommit() {
    Verdict verdict =
        checkWith(
            write("a", "sql", 1, "late", 190, Outcome.UNKNOWN, Optional.empty()),
            new HistoryEvent.Committed("sql", E, 3, 1, "late"));

    assertThat(verdict.rules()).containsExactly("S-3");
    assertThat(verdict.overlaps()).isEqualTo(1);
  }

  @Test
  void s4_detectsWorkStartedBeforeClaim() {
    Verdict verdict =
        checkWith(
            new HistoryEvent.Granted(E, 14, 3, "g3", "c"),
            new HistoryEvent.Elected("c", E, 3, 400),
            new HistoryEvent.Claimed("c", "key-value", E, 3, 410),
            new HistoryEvent.Claimed("c", "sql", E, 3, 410),
            new HistoryEvent.EndTold("c", E, 3, 420));

    assertThat(verdict.rules()).containsExactly("S-4");
  }

  @Test
  void s4_detectsWorkOnUnclaimedStore() {
    List<HistoryEvent> events = good();
    events.removeIf(
        it -> it instanceof HistoryEvent.Claimed claim && claim.storage().equals("sql"));

    assertThat(check(events).violations())
        .containsExactly(
            new Violation("S-4", "a began its work with token 1 before it had claimed sql"),
            new Violation("S-4", "b began its work with token 2 before it had claimed sql"));
  }

  @Test
  void s5_detectsAReleaseBeforeTheWorkReturned() {
    Verdict verdict =
        checkWith(
            new HistoryEvent.Granted(E, 14, 3, "g3", "c"),
            new HistoryEvent.Claimed("c", "key-value", E, 3, 304),
            new HistoryEvent.Claimed("c", "sql", E, 3, 304),
            new HistoryEvent.Elected("c", E, 3, 305),
            new HistoryEvent.EndTold("c", E, 3, 420));

    assertThat(verdict.rules()).containsExactly("S-5");
  }

  @Test
  void s5_detectsAnEndThatWasSeenBeforeTheWorkReturned() {
    List<HistoryEvent> events = good();
    events.removeIf(e -> e instanceof HistoryEvent.WorkReturned);
    events.add(new HistoryEvent.WorkReturned("b", E, 2, 330));

    assertThat(check(events).rules()).containsExactly("S-5");
  }

  @Test
  void s7_detectsLeaderThatContinuesWithoutQuorum() {
    Verdict verdict = checkWith(new HistoryEvent.NoQuorum(235, 600, 40));

    assertThat(verdict.rules()).contains("S-7");
  }

  @Test
  void s7_acceptsALeaderThatStopsWithinItsLease() {
    Verdict verdict = checkWith(new HistoryEvent.NoQuorum(246, 600, 60));

    assertThat(verdict.clean()).isTrue();
  }

  @Test
  void s8_detectsAnAcknowledgedWriteThatTheCommitOrderLacks() {
    Verdict verdict = checkWith(write("b", "sql", 2, "b-3", 260, Outcome.OK, Optional.empty()));

    assertThat(verdict.rules()).containsExactly("S-8");
    assertThat(verdict.acknowledgedLost()).isEqualTo(1);
  }

  @Test
  void s8_detectsAnAcknowledgedPositionBeyondTheLastOne() {
    Verdict verdict =
        checkWith(write("b", "key-value", 2, "b-3", 260, Outcome.OK, Optional.of(3L)));

    assertThat(verdict.rules()).containsExactly("S-8");
  }

  @Test
  void s8_detectsTwoWritesAcknowledgedWithOnePosition() {
    Verdict verdict =
        checkWith(write("b", "key-value", 2, "b-3", 260, Outcome.OK, Optional.of(2L)));

    assertThat(verdict.rules()).contains("S-8");
  }

  @Test
  void s9_detectsAValueThatTookEffectTwice() {
    Verdict verdict = checkWith(new HistoryEvent.Committed("sql", E, 3, 2, "b-2"));

    assertThat(verdict.rules()).containsExactly("S-9");
  }

  @Test
  void s9_detectsARefusedWriteThatTookEffect() {
    Verdict verdict =
        checkWith(
            write("b", "sql", 2, "b-3", 260, Outcome.REFUSED, Optional.empty()),
            new HistoryEvent.Committed("sql", E, 3, 2, "b-3"));

    assertThat(verdict.rules()).containsExactly("S-9");
  }

  @Test
  void s10_detectsAWriteAcknowledgedWithoutAQuorum() {
    Verdict verdict = checkWith(new HistoryEvent.NoQuorum(235, 246, 1_000));

    assertThat(verdict.rules()).containsExactly("S-10");
  }

  @Test
  void s10_detectsALinearizableReadWithoutAQuorum() {
    Verdict verdict =
        checkWith(
            new HistoryEvent.NoQuorum(400, 600, 1_000),
            new HistoryEvent.Read("d", "key-value", 410, 420, true, 2),
            new HistoryEvent.Read("d", "key-value", 430, 440, false, 2));

    assertThat(verdict.rules()).containsExactly("S-10");
    assertThat(verdict.violations()).hasSize(1);
  }

  @Test
  void c1_detectsMissingEndNotificationInSurvivingProcess() {
    List<HistoryEvent> events = good();
    events.removeIf(e -> e instanceof HistoryEvent.EndTold);

    assertThat(check(events).rules()).containsExactly("C-1");
  }

  @Test
  void c1_detectsTwoEndsOfOneGrant() {
    Verdict verdict = checkWith(new HistoryEvent.Ended(E, 15, 2, "g2", "expired", 500));

    assertThat(verdict.rules()).containsExactly("C-1");
  }

  @Test
  void detectsAFaultWithoutEvidence() {
    Verdict verdict = checkWith(new HistoryEvent.Fault("pause", "a", ""));

    assertThat(verdict.rules()).containsExactly("EVIDENCE");
  }
}
