package dev.incumbent.core.machine;

import static dev.incumbent.core.machine.Ops.ANNA;
import static dev.incumbent.core.machine.Ops.BERT;
import static dev.incumbent.core.machine.Ops.BILLING;
import static dev.incumbent.core.machine.Ops.ORDERS;
import static dev.incumbent.core.machine.Ops.campaign;
import static dev.incumbent.core.machine.Ops.delete;
import static dev.incumbent.core.machine.Ops.lockDelayed;
import static dev.incumbent.core.machine.Ops.put;
import static dev.incumbent.core.machine.Ops.release;
import static dev.incumbent.core.machine.Ops.token;
import static dev.incumbent.core.machine.Rig.S1;
import static dev.incumbent.core.machine.Rig.S2;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Delay;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.GrantId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** An operator removes an election: its name is free, and its tokens stay used. */
final class RemovalTest {
  private static final OperationResult DONE = new OperationResult.Done();
  private static final Operation REMOVE = new Operation.Remove(ORDERS);

  private final Rig rig = Rig.open(S1, S2);

  private CoordinatorState state() {
    return rig.machine.state();
  }

  @Test
  void s1_grantsNoTokenOfARemovedElectionAgain() {
    rig.ask(S1, campaign(ORDERS, ANNA));
    rig.ask(S1, release(ORDERS, token(1)));
    assertThat(rig.ask(S2, REMOVE)).isEqualTo(DONE);
    assertThat(state().election(ORDERS)).isEmpty();
    assertThat(state().elections("", "", 10)).isEmpty();
    assertThat(state().electionCount()).as("what counts towards the bound").isZero();
    rig.ask(S1, campaign(ORDERS, ANNA));
    assertThat(rig.lastGrant(S1).token()).isEqualTo(token(2));
  }

  @Test
  void doesNotRemoveAnElectionThatHasACandidate() {
    rig.ask(S1, campaign(ORDERS, ANNA));
    Failure led = rig.failure(S2, REMOVE);
    assertThat(led.code()).isEqualTo(FailureCode.REJECTED);
    assertThat(led.message()).contains("'orders'", "'anna'", "token 1");
    rig.ask(S2, new Operation.Operate(ORDERS, new OperatorAct.Pause()));
    rig.ask(S2, campaign(ORDERS, BERT));
    rig.ask(S1, release(ORDERS, token(1)));
    assertThat(rig.failure(S1, REMOVE).message()).contains("without candidates, but it has 1");
    rig.ask(S2, new Operation.Cancel(ORDERS, BERT));
    assertThat(rig.ask(S2, REMOVE)).isEqualTo(DONE);
    assertThat(rig.failure(S2, REMOVE).code()).isEqualTo(FailureCode.NOT_FOUND);
    assertThat(state().notable(10)).isEmpty();
  }

  /** Removing it would let the next leader begin while the last one's work may still land. */
  @Test
  void removesNothingWhileItsLockDelayRuns() {
    rig.ask(S1, lockDelayed(ORDERS, ANNA, 15_000));
    rig.expire(S1);
    assertThat(rig.failure(S2, REMOVE).message()).contains("lock delay of 15000 ms");
    rig.apply(new Command.Elapsed(Delay.lock(ORDERS, 1), rig.term()));
    assertThat(rig.ask(S2, REMOVE)).isEqualTo(DONE);
  }

  /** A compare-and-set that was meant for a deleted key finds no key that has its version. */
  @Test
  void keyVersionsContinueAfterTheirElectionIsRemoved() throws IOException {
    GrantId first = lead(1);
    rig.ask(S1, put(ORDERS, token(1), first, "kept", "v"));
    for (int i = 0; i < 3; i++) {
      rig.ask(S1, put(ORDERS, token(1), first, "deleted", "v"));
    }
    rig.ask(S1, delete(ORDERS, token(1), first, "deleted"));
    rig.ask(S1, release(ORDERS, token(1)));
    rig.ask(S2, REMOVE);
    assertThat(state().value("kept")).isPresent();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state().writeSnapshot(out);
    rig.goOnFrom(SnapshotCodec.read(new ByteArrayInputStream(out.toByteArray()), state().config()));
    GrantId second = lead(2);
    assertThat(rig.ask(S1, put(ORDERS, token(2), second, "deleted", "v")))
        .isEqualTo(new OperationResult.Written(4));
    assertThat(rig.ask(S1, put(ORDERS, token(2), second, "kept", "w")))
        .isEqualTo(new OperationResult.Written(2));
  }

  private GrantId lead(long token) {
    rig.ask(S1, campaign(ORDERS, ANNA));
    assertThat(rig.lastGrant(S1).token()).isEqualTo(token(token));
    return rig.lastGrant(S1).grant();
  }

  @Test
  void leavesOtherElectionsAlone() {
    rig.ask(S1, campaign(BILLING, ANNA));
    rig.ask(S1, campaign(ORDERS, ANNA));
    rig.ask(S1, release(ORDERS, token(2)));
    rig.ask(S2, REMOVE);
    assertThat(state().election(BILLING).orElseThrow().holder()).isPresent();
  }
}
