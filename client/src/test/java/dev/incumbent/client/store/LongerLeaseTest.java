package dev.incumbent.client.store;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Candidacies with a longer lease, in a second session on the same store. */
@Tag("client")
@Timeout(60)
final class LongerLeaseTest {
  private static final Duration LONGER = ofSeconds(40);
  private static final ClientConfig DEFAULTS = ClientConfig.of("test");

  private final MemoryRecords records = new MemoryRecords();
  private final InMemoryLeaseStore store = new InMemoryLeaseStore(records, true);
  private final List<Coordinator> clients = new ArrayList<>();

  @AfterEach
  void close() {
    store.mend();
    clients.forEach(Coordinator::close);
  }

  private Coordinator connect(InMemoryLeaseStore to, ClientConfig config) {
    clients.add(StoreCoordinators.connect(to, config, "memory", false));
    return clients.getLast();
  }

  private static CampaignConfig.Builder campaign(String election) {
    return CampaignConfig.of(new ElectionName(election), new CandidateName("a"));
  }

  private static Leadership lead(Coordinator client, String election, Duration ttl)
      throws Exception {
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    LeaderTask task =
        leadership -> {
          led.complete(leadership);
          leadership.stopSignal().await();
        };
    client.campaign(campaign(election).build(), task, ttl);
    return led.get();
  }

  private static Optional<ElectionView.Holder> holder(Coordinator client, String election) {
    return client
        .elections()
        .find(new ElectionName(election), Freshness.LINEARIZABLE)
        .join()
        .value()
        .flatMap(it -> it.view().holder());
  }

  @Test
  void survivesAnOutageThatEndsTheOrdinaryLease() throws Exception {
    Coordinator client = connect(store, DEFAULTS.withDefaultTtl(ofSeconds(2)));
    Leadership job = lead(client, "job", LONGER);
    Leadership ordinary = lead(client, "ordinary", ofSeconds(1));
    assertThat(holder(client, "job").orElseThrow().ttlMillis()).isEqualTo(40_000);
    assertThat(holder(client, "ordinary").orElseThrow().ttlMillis()).isEqualTo(2_000);

    store.cut();
    ordinary.stopSignal().await();
    store.mend();
    while (!client.health().canLead()) {
      Thread.sleep(10);
    }

    assertThat(job.stopSignal().cause()).isEmpty();
  }

  @Test
  void aTtlThatTheApplicationChoseAppliesToEveryElection() throws Exception {
    Coordinator client = connect(store, DEFAULTS.withTtl(ofSeconds(5)));
    lead(client, "job", LONGER);
    assertThat(holder(client, "job").orElseThrow().ttlMillis()).isEqualTo(5_000);
  }

  @Test
  void recordsARunInTheSessionThatLeads() throws Exception {
    Coordinator client = connect(store, DEFAULTS);
    Leadership job = lead(client, "job", LONGER);
    assertThat(client.elections().recordRun(job, Instant.EPOCH)).succeedsWithin(ofSeconds(30));
  }

  @Test
  void closeReleasesTheLeadershipsOfEverySession() throws Exception {
    Coordinator client = connect(store, DEFAULTS);
    lead(client, "job", LONGER);

    client.close();

    Coordinator other = connect(new InMemoryLeaseStore(records, true), DEFAULTS);
    assertThat(holder(other, "job")).isEmpty();
    assertThatThrownBy(() -> lead(client, "late", ofSeconds(41)))
        .isInstanceOf(UnavailableException.class);
  }

  @Test
  void aFenceThatCannotBeClaimedShowsInTheClientsHealth() throws Exception {
    lead(connect(new InMemoryLeaseStore(records, true), DEFAULTS), "job", LONGER);
    Fence broken =
        new Fence() {
          @Override
          public String name() {
            return "database";
          }

          @Override
          public void claim(Claim claim) {}

          @Override
          public void rehearse() {
            throw new IllegalStateException("the table is missing");
          }
        };
    Coordinator client = connect(store, DEFAULTS);
    client.campaign(campaign("job").fencedBy(broken).build(), _ -> {}, LONGER);
    while (!client.health().why().contains("the table is missing")) {
      Thread.sleep(10);
    }
    assertThat(client.health().canLead()).isFalse();
  }

  @Test
  void rejectsAFifthDifferentTtl() throws Exception {
    Coordinator client = connect(store, DEFAULTS);
    for (int i = 0; i < 4; i++) {
      lead(client, "job" + i, LONGER.plusSeconds(i));
    }
    lead(client, "same", LONGER);
    assertThatThrownBy(() -> lead(client, "fifth", LONGER.plusSeconds(4)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("up to 4 different longer TTLs");
  }
}
