package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Leading;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What one election's record does to the other elections of a client: nothing. */
@Tag("kubernetes")
@Timeout(300)
final class OtherRecordsTest {
  private static final ElectionName SPOILT = new ElectionName("spoilt");

  private MockCluster cluster;

  @BeforeEach
  void begin() throws Exception {
    cluster = MockCluster.begin();
  }

  @AfterEach
  void end() {
    cluster.stop();
  }

  @Test
  void l1_aCrashedLeaderIsReplacedThoughAnotherRecordCannotBeRead() throws Exception {
    String url = cluster.url(cluster.port());
    crashAsLeader(url);
    spoilARecord(url);
    // To close waits for an answer about the spoilt one, as long as a call may take.
    ClientConfig impatient =
        new ClientConfig(
            LeaseTimings.ofTtl(Duration.ofSeconds(Leading.TTL_SECONDS)),
            "waiting",
            Optional.of(Duration.ofSeconds(2)));
    try (Coordinator waiting = Coordinators.connect(url, impatient)) {
      Candidacy _ =
          waiting.campaign(
              CampaignConfig.of(SPOILT, new CandidateName("waiting")).build(), _ -> {});

      Leadership next =
          Leading.leaderships(waiting, "waiting").poll(10 * Leading.TTL_SECONDS, TimeUnit.SECONDS);

      assertThat(next).as("a leader within ten times its lease").isNotNull();
    }
  }

  /** The record says that it leads, and nobody renews it. */
  private void crashAsLeader(String url) throws Exception {
    Step leads;
    try (Coordinator crashing = Leading.connect(url)) {
      Leadership _ = Leading.next(Leading.leaderships(crashing, "crashing"));
      leads = cluster.backup(Leading.ORDERS);
    }
    leads.run();
  }

  private void spoilARecord(String url) throws Exception {
    try (KubernetesLeaseStore store =
        KubernetesLeaseStore.open(KubernetesAddress.of(URI.create(url)), Duration.ofSeconds(30))) {
      StoredRecord record = new StoredRecord(7, 7, "", Bytes.utf8("any"));
      assertThat(store.compareAndSet(SPOILT, 0, record)).isTrue();
    }
    cluster.rewrite(
        MockCluster.NAMESPACE,
        SPOILT.value(),
        it -> it.replace("incumbent.dev/version\":\"7\"", "incumbent.dev/version\":\"x\""));
  }
}
