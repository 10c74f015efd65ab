package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import io.fabric8.kubernetes.client.Config;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A developer's machine, whose default kubeconfig has a current context. */
@Tag("kubernetes")
@Isolated
final class CurrentContextTest {
  private static final CampaignConfig PRICES =
      CampaignConfig.of(new ElectionName("prices"), new CandidateName("laptop")).build();

  private MockCluster cluster;
  private String file;

  @BeforeEach
  void setUp() throws Exception {
    cluster = MockCluster.begin();
    file = cluster.url(cluster.port(), "").replaceFirst(".*kubeconfig=", "");
    System.setProperty(Config.KUBERNETES_KUBECONFIG_FILE, file);
  }

  @AfterEach
  void tearDown() throws Exception {
    System.clearProperty(Config.KUBERNETES_KUBECONFIG_FILE);
    System.clearProperty(Config.KUBERNETES_SERVICE_HOST_PROPERTY);
    cluster.stop();
  }

  @ParameterizedTest
  @ValueSource(strings = {"kubernetes:/", "kubernetes:/?pod=web-0"})
  void readsButDoesNotCampaignWhereOnlyThatContextLeads(String uri) throws Exception {
    try (Coordinator client = Coordinators.connect(uri, ClientConfig.of("laptop"))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> client.campaign(PRICES, _ -> {}))
          .withMessageContainingAll("outside a pod", "kubernetes://NAMESPACE");
      assertThatIllegalArgumentException()
          .isThrownBy(() -> client.campaign(PRICES, _ -> {}, Duration.ofSeconds(20)));

      var page = Await.answer(client.elections().list("", "", 1, Freshness.LINEARIZABLE));
      assertThat(page.value().elections()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kubernetes://dev",
        "kubernetes:/?context=CONTEXT",
        "kubernetes:/?kubeconfig=FILE"
      })
  void campaignsWhereTheUriNames(String uri) throws Exception {
    String context = Config.autoConfigure(null).getCurrentContext().getName();
    awaitLeadership(uri.replace("CONTEXT", context).replace("FILE", file));
  }

  @Test
  void campaignsInAPodThatHasAKubeconfig() throws Exception {
    System.setProperty(Config.KUBERNETES_SERVICE_HOST_PROPERTY, "127.0.0.1");
    awaitLeadership("kubernetes:/");
  }

  private static void awaitLeadership(String uri) throws InterruptedException {
    CountDownLatch leads = new CountDownLatch(1);
    try (Coordinator client = Coordinators.connect(uri, ClientConfig.of("laptop"))) {
      client.campaign(PRICES, _ -> leads.countDown());
      Await.until(leads);
    }
  }
}
