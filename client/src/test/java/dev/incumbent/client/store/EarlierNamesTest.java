package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.machine.RecordEntry;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.session.SessionId;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Records of an earlier version, which took each form of a name for another one. */
@Tag("client")
@Timeout(60)
final class EarlierNamesTest {
  private static final ElectionName COMPOSED = new ElectionName("Caf\u00e9");
  private static final ElectionName DECOMPOSED = new ElectionName("Cafe\u0301");

  private final MemoryRecords records = new MemoryRecords();
  private final List<Coordinator> clients = new ArrayList<>();

  /** Somebody led it, and has gone. */
  private void store(ElectionName election) {
    SessionId session = new SessionId(1, 1);
    Operation campaign =
        new Operation.Campaign(
            election,
            new CandidateName("earlier"),
            0,
            Revocation.AFTER_LEASE,
            List.of(),
            "host/1/0",
            Bytes.EMPTY,
            false,
            0);
    RecordState record = RecordState.none(election);
    for (Command command :
        List.of(
            new Command.Sequenced(session, 1, 0, campaign), new Command.CloseSession(session))) {
      RecordEntry.Writer writer = new RecordEntry.Writer(session, 20_000, "earlier", 0, Map.of());
      record =
          record
              .apply(
                  new RecordEntry(
                      writer, 1, record.index(), 0, true, List.of(), List.of(), List.of(command)))
              .after();
    }
    assertThat(record.lastToken()).isEqualTo(1);
    records.put(election, Optional.of(new StoredRecord(1, 1, "", record.encode())));
  }

  @AfterEach
  void close() {
    clients.forEach(Coordinator::close);
    clients.clear();
  }

  @Test
  void anElectionIsFoundWhoseStoredNameIsDecomposed() throws Exception {
    store(DECOMPOSED);

    Leadership held = lead(COMPOSED);

    assertThat(held.election()).isEqualTo(DECOMPOSED);
    assertThat(held.token().value()).isEqualTo(2);
    assertThat(records.read(COMPOSED)).isEmpty();
  }

  @Test
  void twoElectionsStayTwoAndHaveALeaderEach() throws Exception {
    store(COMPOSED);
    store(DECOMPOSED);

    assertThat(lead(COMPOSED).election()).isEqualTo(COMPOSED);
    assertThat(lead(DECOMPOSED).election()).isEqualTo(DECOMPOSED);
  }

  /** Leads it from a client of its own, until the test is over. */
  private Leadership lead(ElectionName election) throws Exception {
    ClientConfig config =
        new ClientConfig(
            LeaseTimings.ofTtl(Duration.ofSeconds(20)), "test", Optional.of(Duration.ofSeconds(5)));
    Coordinator client =
        StoreCoordinators.connect(new InMemoryLeaseStore(records, true), config, "memory", false);
    clients.add(client);
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    client.campaign(
        CampaignConfig.of(election, new CandidateName("a")).build(),
        leadership -> {
          led.complete(leadership);
          leadership.stopSignal().await();
        });
    return led.get(30, TimeUnit.SECONDS);
  }
}
