package dev.incumbent.core.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How quiescent records and heartbeat records are stored. */
final class QuiescentFormatTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static final ElectionName SLOT = Heartbeat.name(3);
  private static final SessionId HOLDER = new SessionId(1, 1);
  private static final SessionId OTHER = new SessionId(1, 2);
  private static final long TTL_MILLIS = 2_000;

  private RecordState record = RecordState.none(ORDERS);
  private long number;

  @BeforeEach
  void lead() {
    write(HOLDER, Map.of(), Ops.campaign(ORDERS, new CandidateName("anna")));
  }

  private void write(SessionId by, Map<String, String> hints, Operation... asked) {
    var writer = new RecordEntry.Writer(by, TTL_MILLIS, "client", 0, hints);
    List<Command> commands =
        Stream.of(asked).<Command>map(it -> new Command.Sequenced(by, ++number, 0, it)).toList();
    var entry = new RecordEntry(writer, 1, ++number, 0, true, List.of(), List.of(), commands);
    record = RecordState.decode(record.name(), record.apply(entry).after().encode());
    record.checkInvariants();
  }

  private void hint(String text) {
    write(HOLDER, Map.of(QuiescentHint.NAME, text));
  }

  /** The TTL that earlier releases use. */
  private long storedTtlMillis() {
    return record.state().summary(HOLDER).orElseThrow().ttlMillis();
  }

  @Test
  void storesTenMinutesInTheFirstFormatAndShowsTheRealTtl() {
    hint(new QuiescentHint(3, -2, TTL_MILLIS).text());

    assertThat(record.holderHint("heartbeat")).contains("3 fffffffffffffffe 2000");
    assertThat(record.encode().toArray()[0]).isEqualTo((byte) 1);
    assertThat(storedTtlMillis()).isEqualTo(600_000);
    assertThat(record.quiescentHint()).contains(new QuiescentHint(3, -2, TTL_MILLIS));
    assertThat(record.lease().orElseThrow().ttlMillis()).isEqualTo(TTL_MILLIS);
    assertThat(record.view().orElseThrow().holder().orElseThrow().ttlMillis())
        .isEqualTo(TTL_MILLIS);
  }

  @Test
  void anotherWriterPreservesTheHintAndTheStoredTtl() {
    hint("3 a 2000");
    write(OTHER, Map.of(), new Operation.Revoke(ORDERS, new FencingToken(1)));

    assertThat(storedTtlMillis()).isEqualTo(600_000);
    assertThat(record.quiescentHint()).isPresent();
    assertThat(record.withdrawn().orElseThrow().ttlMillis()).isEqualTo(TTL_MILLIS);
  }

  @Test
  void aWriteWithoutTheHintStoresTheRealTtlAgain() {
    hint("3 a 2000");
    write(HOLDER, Map.of());

    assertThat(storedTtlMillis()).isEqualTo(TTL_MILLIS);
  }

  @Test
  void ignoresFurtherWordsOfAHint() {
    hint("3 a 2000 later words");

    assertThat(record.quiescentHint()).contains(new QuiescentHint(3, 10, TTL_MILLIS));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "3 a", "-3 a 2000", "3 x 2000", "3 a 0", "3 a 600001", "3 a 2000x"})
  void aMalformedHintLeavesTheStoredTtlInForce(String text) {
    hint(text);

    assertThat(record.quiescentHint()).isEmpty();
    assertThat(record.lease().orElseThrow().ttlMillis()).isEqualTo(600_000);
  }

  @Test
  void aHeartbeatRecordIsADeletedElection() {
    Heartbeat heartbeat = new Heartbeat(-2, 7, 1, 1_700_000_000_000L, true);
    RecordState read = RecordState.decode(SLOT, heartbeat.encode(SLOT));

    assertThat(SLOT.value()).isEqualTo("incumbent-heartbeat/3");
    assertThat(read.view()).isEmpty();
    assertThat(read.lastToken()).isZero();
    assertThat(read.state().sessions())
        .extracting(StateView.SessionView::client)
        .containsExactly("heartbeat fffffffffffffffe 7 1 1700000000000 ended");
    assertThat(Heartbeat.of(read)).contains(heartbeat);
  }

  private static Optional<Heartbeat> parse(String text) {
    SessionRecord session = SessionRecord.opened(new SessionId(0, 0), 1_000, text, 0);
    return Heartbeat.of(RecordState.none(SLOT).with(StateTables.empty().with(session)));
  }

  @Test
  void ignoresFurtherWordsOfAHeartbeatButNoOtherDifference() {
    assertThat(parse("heartbeat a 7 1 5 running later"))
        .contains(new Heartbeat(10, 7, 1, 5, false));
    assertThat(parse("heartbeat a 7 1 5 paused")).isEmpty();
    assertThat(parse("heartbeat a 7 1 running")).isEmpty();
  }

  @Test
  void aHeartbeatRecordThatBecomesAnElectionHasNoHeartbeat() {
    record = RecordState.decode(SLOT, new Heartbeat(1, 7, 0, 0, false).encode(SLOT));
    write(HOLDER, Map.of(), Ops.campaign(SLOT, new CandidateName("anna")));

    assertThat(record.lastToken()).isOne();
    assertThat(Heartbeat.of(record)).isEmpty();
  }
}
