package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Listings of a store that has entries which cannot be read, in virtual time. */
final class StoreListingsTest {
  private static final Query ALL = new Query.Elections("", "", 1_000);

  private final StoreWorld world = new StoreWorld();
  private final StoreClient reader = world.client("reader");

  @BeforeEach
  void lead() {
    StoreClient leader = world.client("leader");
    leader.open();
    List.of("b", "e", "f").forEach(leader::campaignIn);
    reader.greet();
    world.run(100);
  }

  static StoreEvent denial(StoreAction.Read read) {
    Failure failure = Failure.of(FailureCode.UNAVAILABLE, "no access to " + read.election());
    return new StoreEvent.Failed(read.call(), failure, true, Duration.ZERO);
  }

  private static Function<StoreAction.Read, StoreEvent> failure(FailureCode code) {
    return it -> new StoreEvent.Failed(it.call(), Failure.of(code, "the cause"));
  }

  private void damage(String name) {
    world.put(new ElectionName(name), Optional.of(new StoredRecord(1, 0, "", Bytes.EMPTY)));
  }

  private void reject(String names, Function<StoreAction.Read, StoreEvent> reply) {
    reader
        .wire()
        .rejects(call ->
            call instanceof StoreAction.Read it && it.election().value().matches(names)
                ? Optional.of(reply.apply(it))
                : Optional.empty());
  }

  private void ask(Query query) {
    reader.told.clear();
    reader.send(new ClientMessage.Read(1, query, false));
    world.run(100);
  }

  private Answer.Elections list(Query query) {
    ask(query);
    return (Answer.Elections) reader.last(ServerMessage.ReadAnswer.class).answer();
  }

  private Failure failureOf(Query query) {
    ask(query);
    return reader.last(ServerMessage.ReadFailed.class).failure();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 1_000})
  void pagesNameEachUnreadableEntryOnce(int limit) {
    List.of("a", "c", "d", "g").forEach(this::damage);
    List<String> shown = new ArrayList<>(List.of(""));
    List<String> named = new ArrayList<>();
    Answer.Elections page;
    do {
      page = list(new Query.Elections("", shown.getLast(), limit));
      page.views().forEach(it -> shown.add(it.election().value()));
      page.unreadable().keySet().forEach(it -> named.add(it.value()));
    } while (page.more());

    assertThat(shown).containsExactly("", "b", "e", "f");
    assertThat(named).containsExactly("a", "c", "d", "g");
  }

  @Test
  void aDeniedEntryIsNamedAndLeavesTheClientHealthy() {
    reject("e", StoreListingsTest::denial);
    Answer.Elections page = list(ALL);

    assertThat(page.views()).hasSize(2);
    assertThat(page.unreadable().values()).containsExactly("no access to e");
    assertThat(reader.denials).isEmpty();
  }

  @Test
  void aRecordOfAnotherClusterIsNamedUnlessAllAre() {
    reject("e", failure(FailureCode.LEADERSHIP_LOST));
    assertThat(list(ALL).unreadable()).containsOnlyKeys(new ElectionName("e"));

    reject(".*", failure(FailureCode.LEADERSHIP_LOST));
    assertThat(failureOf(ALL).message()).isEqualTo("the cause");
  }

  @Test
  void aReadWithoutAnAnswerFailsTheListing() {
    reject("e", failure(FailureCode.UNAVAILABLE));

    assertThat(failureOf(ALL).code()).isEqualTo(FailureCode.UNAVAILABLE);
  }

  @Test
  void aDamagedElectionIsNotReportedAsAbsent() {
    damage("a");
    Failure failure = failureOf(new Query.Election(new ElectionName("a")));

    assertThat(failure.code()).as("which is not retried").isEqualTo(FailureCode.NO_QUORUM);
    assertThat(failure.message()).startsWith("record 'a' is unreadable: ");
  }

  @Test
  void aListingFailsAtItsLimitOfUnreadableEntries() {
    world.checksInvariantsEvery(10_000);
    IntStream.rangeClosed(0, 10_000).forEach(it -> damage("a" + it));
    ask(ALL);
    world.run(5_000);

    assertThat(reader.last(ServerMessage.ReadFailed.class).failure().message())
        .contains("is unreadable");
  }
}
