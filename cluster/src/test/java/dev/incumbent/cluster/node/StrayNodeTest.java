package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.client.ClusterProvider;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(180)
final class StrayNodeTest {
  @Test
  void s11_aClientStopsLeadingOnANodeThatWasBootstrappedAlone(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.startAll(true);
      String real = cluster.node(0).cluster().orElseThrow();
      URI uri = URI.create(cluster.node(0).uri());
      List.of(0, 1, 2).forEach(cluster::stop);
      cluster.start(
          0,
          NodeConfig.of(cluster.address(0), directory.resolve("empty"))
              .raftPort(cluster.config(0).build().raft().port())
              .bootstrap(true)
              .build());
      CountDownLatch began = new CountDownLatch(1);
      CountDownLatch ended = new CountDownLatch(1);
      try (Coordinator client = new ClusterProvider().connect(uri, ClientConfig.of("app"))) {
        client.campaign(
            CampaignConfig.of(new ElectionName("work"), new CandidateName("a")).build(),
            leadership -> {
              began.countDown();
              leadership.stopSignal().await();
              ended.countDown();
            });
        Await.until(began);
        cluster.start(1, false);
        cluster.start(2, false);
        Await.until(ended);
        Await.until(() -> client.health().why().contains("addresses belong to cluster " + real));
        assertThat(client.health().canLead()).isFalse();
      }
    }
  }
}
