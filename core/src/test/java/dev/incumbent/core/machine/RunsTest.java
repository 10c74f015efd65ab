package dev.incumbent.core.machine;

import static dev.incumbent.core.machine.Ops.ANNA;
import static dev.incumbent.core.machine.Ops.BERT;
import static dev.incumbent.core.machine.Ops.ORDERS;
import static dev.incumbent.core.machine.Ops.campaign;
import static dev.incumbent.core.machine.Ops.release;
import static dev.incumbent.core.machine.Ops.token;
import static dev.incumbent.core.machine.Rig.S1;
import static dev.incumbent.core.machine.Rig.S2;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.ElectionView;
import dev.incumbent.error.FailureCode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An election keeps when its last completed run began, and whose it was. */
final class RunsTest {
  private static final OperationResult DONE = new OperationResult.Done();

  private final Rig rig = Rig.open(S1, S2);

  RunsTest() {
    rig.ask(S1, campaign(ORDERS, ANNA));
    rig.ask(S2, campaign(ORDERS, BERT));
  }

  private static Operation run(long token, long began) {
    return new Operation.RecordRun(ORDERS, token(token), began);
  }

  private Optional<ElectionView.Run> lastRun() {
    return rig.machine.state().election(ORDERS).orElseThrow().lastRun();
  }

  @Test
  void showsTheStartTimeOfTheLastCompletedRun() {
    assertThat(lastRun()).isEmpty();
    assertThat(rig.ask(S1, run(1, 5_000))).isEqualTo(DONE);
    assertThat(lastRun()).contains(new ElectionView.Run(token(1), 5_000));
    rig.ask(S1, release(ORDERS, token(1)));
    assertThat(rig.ask(S2, run(2, 6_000))).isEqualTo(DONE);
    assertThat(lastRun()).contains(new ElectionView.Run(token(2), 6_000));
  }

  /** Clocks of replicas differ: what is due later must not come earlier for that. */
  @Test
  void neverRevertsToAnEarlierRun() {
    rig.ask(S1, run(1, 5_000));
    assertThat(rig.ask(S1, run(1, 4_000))).isEqualTo(DONE);
    assertThat(lastRun()).contains(new ElectionView.Run(token(1), 5_000));
  }

  @Test
  void s5_takesNoRunOfAStaleLeader() {
    rig.ask(S1, release(ORDERS, token(1)));

    assertThat(rig.failure(S1, run(1, 5_000)).code()).isEqualTo(FailureCode.LEADERSHIP_LOST);
    assertThat(rig.failure(S1, run(2, 5_000)).code()).isEqualTo(FailureCode.REJECTED);
    assertThat(rig.failure(S2, run(2, -1)).code()).isEqualTo(FailureCode.REJECTED);
    assertThat(lastRun()).isEmpty();
  }

  @Test
  void snapshotsKeepIt() throws IOException {
    rig.ask(S1, run(1, 5_000));
    CoordinatorState state = rig.machine.state();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.writeSnapshot(out);
    CoordinatorState read =
        SnapshotCodec.read(new ByteArrayInputStream(out.toByteArray()), state.config());
    assertThat(read.election(ORDERS)).isEqualTo(state.election(ORDERS));
  }
}
