package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.testing.Leading;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The label by which a Service finds the leader's pod. */
@Tag("kubernetes")
@Timeout(300)
final class LeaderPodTest {
  private static final String LABEL = "leader.incumbent.dev/orders";
  private static MockCluster cluster;
  private static KubernetesClient client;

  @BeforeAll
  static void begin() throws Exception {
    cluster = MockCluster.begin();
    client = cluster.client();
  }

  @AfterAll
  static void end() {
    if (cluster != null) {
      client.close();
      cluster.stop();
    }
  }

  private static void make(String namespace, String... names) {
    for (String name : names) {
      Pod pod =
          new PodBuilder()
              .withNewMetadata()
              .withName(name)
              .addToLabels("app", "orders")
              .endMetadata()
              .build();
      client.pods().inNamespace(namespace).resource(pod).create();
    }
  }

  private static List<String> labelled(String namespace) {
    return client.pods().inNamespace(namespace).withLabel(LABEL, "true").list().getItems().stream()
        .map(it -> it.getMetadata().getName())
        .toList();
  }

  @Test
  void theLeadersPodHasTheLabelAndTheOthersLoseIt() throws Exception {
    String namespace = cluster.newNamespace();
    make(namespace, "web-0", "web-1", "web-2");
    client
        .pods()
        .inNamespace(namespace)
        .withName("web-2")
        .edit(it ->
            new PodBuilder(it).editMetadata().addToLabels(LABEL, "true").endMetadata().build());
    String url = cluster.url(cluster.port(), namespace);
    Coordinator one = Leading.connect(url + "&pod=web-0");
    try (Coordinator two = Leading.connect(url + "&pod=web-1")) {
      Leadership _ = Leading.next(Leading.leaderships(one, "a"));
      BlockingQueue<Leadership> next = Leading.leaderships(two, "b");
      Leading.awaitThat("only the leader's", () -> labelled(namespace).equals(List.of("web-0")));
      one.close();
      Leadership second = Leading.next(next);
      assertThat(second.token().value()).isEqualTo(2);
      Leading.awaitThat("only the next's", () -> labelled(namespace).equals(List.of("web-1")));
    } finally {
      one.close();
    }
    Leading.awaitThat("nobody's", () -> labelled(namespace).isEmpty());
  }

  /** One thread changes the pod in order, so the last label shows that the others were skipped. */
  @Test
  void locksJobsAndShardsNeverTouchThePod() throws Exception {
    String namespace = cluster.newNamespace();
    make(namespace, "web-0");
    try (Coordinator one = Leading.connect(cluster.url(cluster.port(), namespace) + "&pod=web-0")) {
      for (String names :
          List.of("a/lock/7 a#lock", "named a#lock", "job/mail a", "a/shard/1 a", "a/member/1 a")) {
        String[] pair = names.split(" ", -1);
        CountDownLatch leads = new CountDownLatch(1);
        var _ =
            one.campaign(
                CampaignConfig.of(new ElectionName(pair[0]), new CandidateName(pair[1])).build(),
                leadership -> {
                  leads.countDown();
                  leadership.stopSignal().await();
                });
        leads.await();
      }
      Leadership _ = Leading.next(Leading.leaderships(one, "a"));
      Leading.awaitThat("it is there", () -> labelled(namespace).equals(List.of("web-0")));
      Pod pod = client.pods().inNamespace(namespace).withName("web-0").require();
      assertThat(pod.getMetadata().getLabels()).containsOnlyKeys("app", LABEL);
    }
  }

  /** A leader of before that wakes up within its own look may take the label away. */
  @Test
  void aLabelThatWasTakenAwayComesBack() throws Exception {
    String namespace = cluster.newNamespace();
    make(namespace, "web-0");
    try (Coordinator one = Leading.connect(cluster.url(cluster.port(), namespace) + "&pod=web-0")) {
      Leadership _ = Leading.next(Leading.leaderships(one, "a"));
      Leading.awaitThat("it is there", () -> labelled(namespace).equals(List.of("web-0")));
      client
          .pods()
          .inNamespace(namespace)
          .withName("web-0")
          .edit(it ->
              new PodBuilder(it).editMetadata().removeFromLabels(LABEL).endMetadata().build());
      Leading.awaitThat("it is back", () -> labelled(namespace).equals(List.of("web-0")));
    }
  }
}
