package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingStep;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** S-4 and S-1: fencing of predecessors, and a coordinator that was rolled back. */
abstract class PredecessorChecks extends OperatorChecks {
  private static final long FAR_ABOVE = 1_000_000;

  @Test
  public final void s4_fencesPredecessorsBeforeTheWork() throws Exception {
    RecordingAction action = new RecordingAction(journal, _ -> {});
    Leadership crashed = crash(FencingStep.must(action, underTest().patience()), contender("next"));
    assertThat(action.targets()).hasSize(1);
    assertThat(action.targets().getFirst().predecessor().token()).isEqualTo(crashed.token());
    assertThat(action.targets().getFirst().predecessor().grant()).isEqualTo(crashed.grant());
    assertThat(journal.subList(journal.size() - 2, journal.size()).getFirst())
        .as("before the work")
        .isEqualTo("fences " + crashed.token());
  }

  /** The work does not start until a required fencing action has succeeded. */
  @Test
  public final void s4_noWorkBeginsBeforeAPredecessorIsFenced() throws Exception {
    AtomicInteger failures = new AtomicInteger();
    RecordingAction action =
        new RecordingAction(
            journal,
            _ -> {
              if (failures.incrementAndGet() <= 2) {
                throw new IllegalStateException("the predecessor is still running");
              }
            });
    crash(FencingStep.must(action, underTest().patience()), contender("next"));
    assertThat(failures).hasValue(3);
  }

  /**
   * If a fence is ahead of the coordinator, as after an undeclared restore from a backup, the next
   * token is above the fence's.
   */
  @Test
  public final void s1_floorIsRaisedAboveARefusingFence() throws Exception {
    long highWater = FAR_ABOVE;
    RecordingFence fence =
        new RecordingFence(
            "ahead",
            journal,
            claim -> {
              long offered = claim.token().value();
              if (offered <= highWater) {
                throw Failure.staleToken("the fence", offered, highWater).toException();
              }
            });
    Contender contender = contender("fenced");
    campaign(client("one"), contender, config -> config.fencedBy(fence));
    assertThat(awaitLead(contender, 1).token().value()).isGreaterThan(highWater);
  }

  /**
   * Crashes a leader whose work is not known to have stopped, waits until {@code next} leads, and
   * returns the crashed leadership.
   */
  private Leadership crash(FencingStep step, Contender next) throws Exception {
    Coordinator crashing = shortLeaseClient("crashing");
    WorkGate gate = gate();
    Leadership crashed = lead(crashing, contender("crashed", _ -> gate.passUninterruptibly()));
    Coordinator other = client("next");
    until("the promotion is recorded", () -> isPromoted(other, crashed));
    enqueue(other, next, config -> config.fencePredecessors(step));
    cut(crashing);
    awaitLead(next, 1);
    return crashed;
  }
}
