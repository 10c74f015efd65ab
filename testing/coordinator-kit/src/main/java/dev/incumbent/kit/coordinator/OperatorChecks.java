package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fencing.FencingToken;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.opentest4j.TestAbortedException;

/** Operator actions on an election; skipped for a coordinator that does not support them. */
abstract class OperatorChecks extends ReadChecks {
  private static final long FAR_ABOVE = 1_000_000;

  @Test
  public final void operators_pauseAndResumeAnElection() throws Exception {
    Coordinator operator = client("operator");
    Contender first = contender("first");
    Candidacy candidacy = campaign(client("one"), first);
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    enqueue(client("two"), next);
    operate(operator, new OperatorAct.Pause());
    assertThat(view(operator).orElseThrow().conditions().paused()).isTrue();
    assertThatThrownBy(() -> request("a hand-over", () -> candidacy.handOver(next.name())))
        .isInstanceOf(IncumbentException.class);
    assertThat(held.stopSignal().cause()).as("the leader's stop signal").isEmpty();
    await("the call to close()", runAsync(candidacy::close));
    watchFor(() -> !next.led().isEmpty());
    assertThat(next.led()).as("leaderships granted in a paused election").isEmpty();
    operate(operator, new OperatorAct.Resume());
    awaitLead(next, 1);
  }

  @Test
  public final void operators_aPreferenceWaitsWhileTheElectionIsPaused() throws Exception {
    Coordinator operator = client("operator");
    Leadership held = lead(client("one"), contender("low"));
    operate(operator, new OperatorAct.Pause());
    Contender high = contender("high");
    Duration interval = Duration.ofSeconds(1);
    campaign(client("two"), high, config -> config.priority(1).preferred(Duration.ZERO, interval));
    awaitQueued(operator, high);
    watchFor(interval.multipliedBy(2), () -> held.stopSignal().cause().isPresent());
    assertThat(held.stopSignal().cause()).as("the stop signal in a paused election").isEmpty();
    operate(operator, new OperatorAct.Resume());
    awaitLead(high, 1);
  }

  /**
   * Confirming a leader's death ends its leadership. Expiry cannot explain that, because the lease
   * is far longer than the check.
   */
  @Test
  public final void operators_confirmADeathThatEndsTheLeadership() throws Exception {
    Coordinator operator = client("operator");
    Contender dead = contender("dead");
    Coordinator crashing = client("crashing");
    campaign(crashing, dead, config -> config.finishAfterLoss());
    Leadership held = awaitLead(dead, 1);
    Contender next = contender("next");
    enqueue(client("next"), next);
    cut(crashing);
    operate(operator, new OperatorAct.ConfirmDead(held.token()));
    awaitLead(next, 1);
    assertThat(view(operator).orElseThrow().history().getFirst().reason())
        .isEqualTo(EndReason.CONFIRMED_DEAD);
  }

  @Test
  public final void operators_raiseTheFloor() throws Exception {
    Coordinator operator = client("operator");
    Contender first = contender("first");
    Candidacy candidacy = campaign(client("one"), first);
    Leadership held = awaitLead(first, 1);
    long above = held.token().value() + FAR_ABOVE;
    operate(operator, new OperatorAct.RaiseFloor(above));
    held.requireValid();
    Contender next = contender("next");
    enqueue(operator, next);
    await("the call to close()", runAsync(candidacy::close));
    assertThat(awaitLead(next, 1).token().value()).as("the next token").isGreaterThan(above);
  }

  /**
   * A floor near the largest token is rejected unless it is forced. Otherwise one mistyped number
   * could prevent all further grants.
   */
  @Test
  public final void operators_useUpTheTokensByForceOnly() throws Exception {
    Coordinator operator = client("operator");
    Contender first = contender("first");
    Candidacy candidacy = campaign(client("one"), first);
    long held = awaitLead(first, 1).token().value();
    operate(operator, new OperatorAct.RaiseFloor(held + 1));
    OperatorAct mistyped = new OperatorAct.RaiseFloor(FencingToken.MAX_VALUE - 1);
    assertThatThrownBy(() ->
            request("a mistyped floor", () -> operator.elections().operate(election(), mistyped)))
        .isInstanceOf(RejectedException.class);
    Contender next = contender("next");
    enqueue(operator, next);
    await("the call to close()", runAsync(candidacy::close));
    assertThat(awaitLead(next, 1).token().value())
        .as("the next token")
        .isLessThanOrEqualTo(FencingToken.highestFloor(held + 1));
  }

  @Test
  public final void operators_retireTheFenceOfAPredecessor() throws Exception {
    Coordinator operator = client("operator");
    Contender unfenced = contender("unfenced");
    crashAFencedLeaderBefore(operator, unfenced);
    operate(operator, new OperatorAct.RetireFence("crashed leader's fence"));
    awaitLead(unfenced, 1);
  }

  @Test
  public final void operators_forgetAPredecessor() throws Exception {
    Coordinator operator = client("operator");
    Contender unfenced = contender("unfenced");
    Leadership crashed = crashAFencedLeaderBefore(operator, unfenced);
    operate(operator, new OperatorAct.ForgetPredecessor(crashed.token()));
    awaitLead(unfenced, 1);
  }

  /** Each operator action is recorded in the election's notes, with the client that made it. */
  @Test
  public final void operators_actsAreNoted() throws Exception {
    Coordinator operator = client("the operator");
    lead(client("one"), contender("holder"));
    operate(operator, new OperatorAct.Pause());
    operate(operator, new OperatorAct.Resume());
    List<Conditions.Note> notes = view(operator).orElseThrow().conditions().notes();
    assertThat(notes)
        .extracting(Conditions.Note::by)
        .containsExactly("the operator", "the operator");
    assertThat(notes).extracting(Conditions.Note::what).doesNotHaveDuplicates();
  }

  /**
   * Only an election without candidates can be removed, and its tokens keep increasing afterwards.
   * Skipped for a coordinator that cannot remove elections.
   */
  @Test
  public final void operators_removeAnElectionInWhichNobodyStands() throws Exception {
    Coordinator operator = client("operator");
    Contender first = contender("first");
    Candidacy candidacy = campaign(client("one"), first);
    long last = awaitLead(first, 1).token().value();
    assertThatThrownBy(() -> remove(operator))
        .as("the removal of an election that has a leader")
        .isInstanceOf(RejectedException.class);
    await("the call to close()", runAsync(candidacy::close));
    try {
      remove(operator);
    } catch (RejectedException e) {
      throw new TestAbortedException("skipped for a coordinator that cannot remove elections", e);
    }
    assertThat(view(operator)).as("a removed election").isEmpty();
    Contender next = contender("next");
    campaign(operator, next);
    assertThat(awaitLead(next, 1).token().value())
        .as("the next token of that name")
        .isGreaterThan(last);
  }

  private void remove(Coordinator operator) {
    request("a removal", () -> operator.elections().remove(election()));
  }

  final void operate(Coordinator operator, OperatorAct act) {
    try {
      request("an operator action", () -> operator.elections().operate(election(), act));
    } catch (RejectedException e) {
      throw new TestAbortedException(
          "skipped for a coordinator that does not support operator actions", e);
    }
  }

  /** Crashes a fenced leader, and waits until its unfenced successor has failed to be promoted. */
  private Leadership crashAFencedLeaderBefore(Coordinator other, Contender unfenced)
      throws Exception {
    RecordingFence fence = fence("crashed leader's fence");
    Coordinator crashing = shortLeaseClient("crashing");
    Contender crashed = contender("crashed");
    campaign(crashing, crashed, config -> config.fencedBy(fence));
    Leadership old = awaitLead(crashed, 1);
    until("the promotion is recorded", () -> isPromoted(other, old));
    enqueue(other, unfenced);
    cut(crashing);
    until("a promotion failed", () -> hasEnded(other, unfenced, EndReason.PROMOTION_FAILED));
    assertThat(unfenced.led())
        .as("leaderships that started without claiming a predecessor's fence")
        .isEmpty();
    return old;
  }
}
