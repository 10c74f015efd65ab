package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The session of the locks starts at their first call, which can follow a failover. */
@Timeout(60)
final class LateSessionFailoverTest {
  @ParameterizedTest
  @CsvSource({"A, A, true", "A, B, false", "A B, B, false", "A B A, A, false"})
  void s2_wideKeyWaitsIfAnySessionOfTheClientReadFromAnotherServer(
      String earlierServers, String server, boolean isGranted) throws Exception {
    NamedStore store = new NamedStore();
    try (Coordinator client =
        StoreCoordinators.connect(store, ClientConfig.of("test"), "memory", false)) {
      for (String earlier : earlierServers.split(" ", -1)) {
        store.server = earlier;
        client.elections().find(new ElectionName("service"), Freshness.LINEARIZABLE).get();
      }
      store.server = server;

      ElectionName key = new ElectionName("payments/lock/000007");
      client.campaign(
          CampaignConfig.of(key, new CandidateName("a#lock")).build(),
          leadership -> leadership.stopSignal().await(),
          Duration.ofSeconds(60));

      assertThat(store.firstWrite.get().holder()).isEqualTo(isGranted ? "a#lock" : "");
    }
  }

  private static final class NamedStore implements LeaseStore {
    private final LeaseStore store = new InMemoryLeaseStore(new MemoryRecords(), true);
    final CompletableFuture<StoredRecord> firstWrite = new CompletableFuture<>();
    volatile String server = "A";

    @Override
    public Sighting sight(ElectionName election) {
      return new Sighting(read(election), Optional.of(server));
    }

    @Override
    public boolean compareAndSet(ElectionName election, long ifVersion, StoredRecord next) {
      firstWrite.complete(next);
      return store.compareAndSet(election, ifVersion, next);
    }

    @Override
    public StoreCapabilities capabilities() {
      return store.capabilities();
    }

    @Override
    public String clusterId() {
      return store.clusterId();
    }

    @Override
    public Optional<StoredRecord> read(ElectionName election) {
      return store.read(election);
    }

    @Override
    public List<ElectionName> list(String prefix, String after, int limit) {
      return store.list(prefix, after, limit);
    }

    @Override
    public void onChange(Consumer<ElectionName> changed) {
      store.onChange(changed);
    }

    @Override
    public void close() {
      store.close();
    }
  }
}
