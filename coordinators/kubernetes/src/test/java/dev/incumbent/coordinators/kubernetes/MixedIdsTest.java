package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.testing.Leading;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A backup tool restores an election's Lease after the application has created a new id. */
@Tag("kubernetes")
@Timeout(300)
final class MixedIdsTest {
  private static final ElectionName NEWER = new ElectionName("newer");

  @Test
  void theHealthNamesTheRepairAfterWhichAllElectionsContinue() throws Exception {
    RealCluster cluster = RealCluster.begin();
    try (KubernetesClient client = cluster.client()) {
      String old = cluster.newNamespace();
      String rebuilt = cluster.newNamespace();
      String url = cluster.url(cluster.port(), rebuilt);
      long oldToken = leadOnce(cluster.url(cluster.port(), old), Leading.ORDERS);
      long newerToken = leadOnce(url, NEWER);
      Lease backup = client.leases().inNamespace(old).withName("orders").require();
      String oldId = LeaseFormat.annotation(backup, LeaseFormat.CLUSTER).orElseThrow();
      backup.getMetadata().setNamespace(rebuilt);
      backup.getMetadata().setResourceVersion(null);
      client.resource(backup).create();

      try (Coordinator ours = Leading.connect(url)) {
        CompletableFuture<Leadership> first = Leading.lead(ours, "ours");
        Leading.awaitThat("it is reported", () -> ours.health().toString().contains(oldId));
        assertThat(ours.health().toString()).contains("kubectl annotate");
        assertThat(first).isNotDone();
      }

      for (Lease lease : client.leases().inNamespace(rebuilt).list().getItems()) {
        lease.getMetadata().getAnnotations().put(LeaseFormat.CLUSTER, oldId);
        client.resource(lease).update();
      }
      assertThat(leadOnce(url, Leading.ORDERS)).isGreaterThan(oldToken);
      assertThat(leadOnce(url, NEWER)).isGreaterThan(newerToken);
    } finally {
      cluster.stop();
    }
  }

  private static long leadOnce(String url, ElectionName election) throws Exception {
    CompletableFuture<Leadership> first = new CompletableFuture<>();
    try (Coordinator ours = Leading.connect(url)) {
      var _ =
          ours.campaign(
              CampaignConfig.of(election, new CandidateName("ours")).build(),
              leadership -> {
                first.complete(leadership);
                leadership.stopSignal().await();
              });
      return Leading.within(first).token().value();
    }
  }
}
