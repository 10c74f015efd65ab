package dev.incumbent.core.machine;

import static dev.incumbent.core.machine.Ops.ANNA;
import static dev.incumbent.core.machine.Ops.BERT;
import static dev.incumbent.core.machine.Ops.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.codec.Golden;
import dev.incumbent.core.machine.RecordEntry.RecordWrite;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.ElectionView;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The stored formats of a record, which replicas of 0.12.0 also read. */
final class RecordFormatTest {
  private static final SessionId NEW = new SessionId(1, 1);
  private static final SessionId OLD = new SessionId(2, 2);

  private RecordState record = RecordState.none(ORDERS);
  private long number;

  private OperationResult write(SessionId by, int reads, Operation operation) {
    number++;
    RecordWrite write =
        record.apply(
            new RecordEntry(
                new RecordEntry.Writer(
                    by, 2_000, "web-" + by.low(), 1_000 + number, reads, Map.of()),
                number,
                -number,
                0,
                true,
                List.of(),
                List.of(),
                List.of(new Command.Sequenced(by, number, number - 1, operation))));
    record = RecordState.decode(ORDERS, write.after().encode());
    write.after().checkInvariants();
    assertThat(record.encode()).isEqualTo(write.after().encode());
    return write.results().getFirst();
  }

  private static Operation run(long began) {
    return new Operation.RecordRun(ORDERS, new FencingToken(1), began);
  }

  private int format() {
    return record.encode().toArray()[0];
  }

  /** Without the declaration, a replica of 0.12.0 would reject its own completed runs. */
  @Test
  void storesTheLevelThatEachSessionDeclares() {
    write(NEW, RecordState.LEVEL, Ops.campaign(ORDERS, ANNA));
    assertThat(record.state().tables().session(NEW).orElseThrow().reads()).isEqualTo(3);
  }

  @Test
  void recordsARunBesideASessionThatDeclaresNoLevel() {
    write(NEW, RecordState.FORMAT, Ops.campaign(ORDERS, ANNA));
    write(OLD, 1, Ops.campaign(ORDERS, BERT));
    assertThat(write(NEW, RecordState.FORMAT, run(5_000))).isEqualTo(new OperationResult.Done());
    assertThat(record.view().orElseThrow().lastRun())
        .contains(new ElectionView.Run(new FencingToken(1), 5_000));
  }

  @Test
  void usesNoLaterFormatThanItNeeds() {
    write(NEW, RecordState.FORMAT, Ops.campaign(ORDERS, ANNA));
    assertThat(format()).isEqualTo(1);
  }

  @Test
  void keepsTheBytesOfTheSecondFormat() {
    write(NEW, RecordState.FORMAT, Ops.campaign(ORDERS, ANNA));
    write(NEW, RecordState.FORMAT, run(1_700_000_000_000L));
    Golden.assertBytes("record/run.hex", record.encode().toArray());
  }

  /** The tokens continue after a removal. */
  @Test
  void s1_keepsTheBytesOfARemovedElection() {
    write(NEW, RecordState.FORMAT, Ops.campaign(ORDERS, ANNA));
    write(NEW, RecordState.FORMAT, Ops.release(ORDERS, new FencingToken(1)));
    write(NEW, RecordState.FORMAT, new Operation.Remove(ORDERS));
    Golden.assertBytes("record/removed.hex", record.encode().toArray());
    assertThat(format()).isEqualTo(1);
    write(OLD, 1, Ops.campaign(ORDERS, BERT));
    assertThat(record.lease().orElseThrow().token()).isEqualTo(new FencingToken(2));
  }
}
