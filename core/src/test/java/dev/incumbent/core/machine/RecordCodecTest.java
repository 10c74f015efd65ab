package dev.incumbent.core.machine;

import static dev.incumbent.core.machine.Ops.ANNA;
import static dev.incumbent.core.machine.Ops.BERT;
import static dev.incumbent.core.machine.Ops.CARL;
import static dev.incumbent.core.machine.Ops.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.codec.Golden;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The bytes of version 1 of a record, as rows of SQL tables have them. */
final class RecordCodecTest {
  private static final SessionId ONE = new SessionId(1, 1);
  private static final SessionId TWO = new SessionId(2, 2);
  private static final SessionId THREE = new SessionId(3, 3);

  private RecordState record = RecordState.none(ORDERS);
  private long number;

  @Test
  void keepsTheBytesOfAHeldElection() {
    handOver();
    write(THREE);
    write(TWO, new Operation.Operate(ORDERS, new OperatorAct.Pause()));
    RecordState.Extras extras = record.extras();
    RecordState held =
        new RecordState(
            ORDERS,
            record.state(),
            new RecordState.Extras(
                extras.reserved(),
                extras.marks().subList(2, 7),
                extras.events().subList(2, extras.events().size()),
                2));

    assertThat(held.lease()).isPresent();
    assertGolden("record/held.hex", held);
  }

  @Test
  void keepsTheBytesOfAnElectionThatIsReserved() {
    handOver();

    assertThat(record.extras().reserved()).isPresent();
    assertGolden("record/reserved.hex", record);
  }

  /** Anna led and named Carl as her successor; Bert waits, too. */
  private void handOver() {
    write(ONE, Ops.fenced(ORDERS, ANNA, "ledger", "mail"));
    write(TWO, Ops.campaign(ORDERS, BERT, 7));
    write(THREE, Ops.lockDelayed(ORDERS, CARL, 15_000));
    FencingToken token = new FencingToken(record.lastToken());
    write(ONE, new Operation.ReportPromoted(ORDERS, token));
    write(
        ONE,
        new Operation.Release(
            ORDERS,
            token,
            EndReason.HANDED_OVER,
            Optional.of(new Operation.Successor(THREE, CARL)),
            "maintenance"));
  }

  private void write(SessionId by, Operation... asked) {
    number++;
    record =
        record
            .apply(
                new RecordEntry(
                    new RecordEntry.Writer(
                        by, 2_000, "client " + by.low(), 1_700_000_000_000L, Map.of()),
                    number,
                    -number,
                    40,
                    true,
                    List.of(),
                    List.of(),
                    List.of(asked).stream()
                        .map(it -> (Command) new Command.Sequenced(by, number, 0, it))
                        .toList()))
            .after();
  }

  private static void assertGolden(String file, RecordState record) {
    Golden.assertBytes(file, record.encode().toArray());
    RecordState read = RecordState.decode(ORDERS, Bytes.copyOf(Golden.readBytes(file)));
    assertThat(read.extras()).isEqualTo(record.extras());
    assertThat(read.view()).isEqualTo(record.view());
    assertThat(read.lease()).isEqualTo(record.lease());
    assertThat(read.turns()).isEqualTo(record.turns());
    assertThat(read.lastToken()).isEqualTo(record.lastToken());
    assertThat(read.answerTo(THREE, 3)).isEqualTo(record.answerTo(THREE, 3));
    assertThat(read.encode()).isEqualTo(record.encode());
  }
}
