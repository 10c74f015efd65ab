package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.spi.ClientConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(120)
final class LongerLeaseOnClusterTest {
  private static final ElectionName JOB = new ElectionName("job");

  @Test
  void aLongerLeaseStaysWithinMaxTtl(@TempDir Path directory) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1)) {
      Node node =
          cluster.start(
              0, cluster.config(0).maxTtl(Duration.ofSeconds(12)).bootstrap(true).build());
      assertThat(node.awaitReady(TestCluster.BOUND)).isTrue();
      try (Coordinator client = node.connect(ClientConfig.of("test"))) {
        CompletableFuture<Void> led = new CompletableFuture<>();
        client.campaign(
            CampaignConfig.of(JOB, new CandidateName("a"))
                .fencedBy(client.store().asFence())
                .build(),
            leadership -> {
              led.complete(null);
              leadership.stopSignal().await();
            },
            Duration.ofSeconds(15));
        led.get();

        ElectionView view =
            client.elections().find(JOB, Freshness.LINEARIZABLE).get().value().orElseThrow().view();
        assertThat(view.holder().orElseThrow().ttlMillis()).isEqualTo(12_000);
      }
    }
  }
}
