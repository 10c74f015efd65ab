package dev.incumbent.core.machine;

import static dev.incumbent.core.machine.Ops.ANNA;
import static dev.incumbent.core.machine.Ops.BERT;
import static dev.incumbent.core.machine.Ops.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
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

/** The stored formats of a record, which replicas of 0.13.0 also read. */
final class RecordFormatTest {
  private static final SessionId ONE = new SessionId(1, 1);
  private static final SessionId TWO = new SessionId(2, 2);

  private RecordState record = RecordState.none(ORDERS);
  private long number;

  private OperationResult write(SessionId by, Operation operation) {
    number++;
    RecordWrite write =
        record.apply(
            new RecordEntry(
                new RecordEntry.Writer(by, 2_000, "web-" + by.low(), 1_000 + number, Map.of()),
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

  /** Up to 0.13.0, each session also stored the formats that it reads, which decoding drops. */
  private void assertGolden(String name) {
    Golden.assertBytes("record/" + name + "-undeclared.hex", record.encode().toArray());
    Bytes earlier = Bytes.copyOf(Golden.readBytes("record/" + name + ".hex"));
    assertThat(RecordState.decode(ORDERS, earlier).encode()).isEqualTo(record.encode());
  }

  private int format() {
    return record.encode().toArray()[0];
  }

  @Test
  void recordsARunBesideAnotherSession() {
    write(ONE, Ops.campaign(ORDERS, ANNA));
    write(TWO, Ops.campaign(ORDERS, BERT));
    assertThat(write(ONE, run(5_000))).isEqualTo(new OperationResult.Done());
    assertThat(record.view().orElseThrow().lastRun())
        .contains(new ElectionView.Run(new FencingToken(1), 5_000));
  }

  @Test
  void usesNoLaterFormatThanItNeeds() {
    write(ONE, Ops.campaign(ORDERS, ANNA));
    assertThat(format()).isEqualTo(1);
  }

  @Test
  void keepsTheBytesOfTheSecondFormat() {
    write(ONE, Ops.campaign(ORDERS, ANNA));
    write(ONE, run(1_700_000_000_000L));
    assertGolden("run");
  }

  /** The tokens continue after a removal. */
  @Test
  void s1_keepsTheBytesOfARemovedElection() {
    write(ONE, Ops.campaign(ORDERS, ANNA));
    write(ONE, Ops.release(ORDERS, new FencingToken(1)));
    write(ONE, new Operation.Remove(ORDERS));
    assertGolden("removed");
    assertThat(format()).isEqualTo(1);
    write(TWO, Ops.campaign(ORDERS, BERT));
    assertThat(record.lease().orElseThrow().token()).isEqualTo(new FencingToken(2));
  }
}
