package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FieldValidateable.Validation;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The manifests beside the page, as a real API server takes them, and what they allow there. */
@Tag("kubernetes")
@Timeout(300)
final class RealPermissionsTest {
  private static RealCluster cluster;

  @BeforeAll
  static void begin() throws Exception {
    cluster = RealCluster.begin();
  }

  @AfterAll
  static void end() {
    if (cluster != null) {
      cluster.stop();
    }
  }

  private static String apply(KubernetesClient client) throws Exception {
    String namespace = cluster.newNamespace();
    for (GenericKubernetesResource one : ManifestsTest.all()) {
      client
          .genericKubernetesResources(one.getApiVersion(), one.getKind())
          .inNamespace(namespace)
          .resource(one)
          .fieldValidation(Validation.STRICT)
          .create();
    }
    return namespace;
  }

  @Test
  void theServiceAccountOfTheManifestsElectsAndLabelsItsPod() throws Exception {
    try (KubernetesClient client = cluster.client()) {
      String namespace = apply(client);
      Pod pod =
          new PodBuilder()
              .withNewMetadata()
              .withName("web-0")
              .addToLabels("app", "nightly")
              .endMetadata()
              .withNewSpec()
              .addNewContainer()
              .withName("nightly")
              .withImage("registry.example/nightly:1")
              .endContainer()
              .endSpec()
              .build();
      client.pods().inNamespace(namespace).resource(pod).create();
      String url = cluster.urlAs("nightly", namespace);
      try (Coordinator coordinator = Leading.connect(url + "&pod=web-0")) {
        assertThat(Leading.next(Leading.leaderships(coordinator, "a")).token().value())
            .isEqualTo(1);
        Leading.awaitThat(
            "its pod is labelled",
            () ->
                !client
                    .pods()
                    .inNamespace(namespace)
                    .withLabel(LeaderPod.PREFIX + "orders", "true")
                    .list()
                    .getItems()
                    .isEmpty());
      }
    }
  }

  /** The URI of a service account whose Role has these rules. */
  private static String urlWith(KubernetesClient client, String rules) throws Exception {
    String namespace = apply(client);
    client.raw(
        "/apis/rbac.authorization.k8s.io/v1/namespaces/" + namespace + "/roles/incumbent-elections",
        "PUT",
        Serialization.unmarshal(
            "metadata: {name: incumbent-elections}\nrules:\n" + rules, Map.class));
    return cluster.urlAs("nightly", namespace);
  }

  private static KubernetesLeaseStore open(String url) {
    return KubernetesLeaseStore.open(KubernetesAddress.of(URI.create(url)), Duration.ofSeconds(30));
  }

  /** The API server applies a changed Role a moment later. */
  private static void awaitDenied(Runnable call, String verb) {
    Await.until(
        verb + " is denied",
        () ->
            catchThrowable(call::run) instanceof StoreDeniedException e
                && e.getMessage().contains("cannot " + verb + " resource \"leases\""));
  }

  @Test
  void aRoleLimitedByResourceNamesElectsAndHandsOver() throws Exception {
    try (KubernetesClient client = cluster.client()) {
      String url =
          urlWith(
              client,
              """
              - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
              - apiGroups: [coordination.k8s.io]
                resources: [leases]
                resourceNames: [orders, 0-incumbent-coordinator]
                verbs: [get, patch]
              """);
      try (KubernetesLeaseStore store = open(url)) {
        awaitDenied(() -> store.list("", "", 1), "list");
      }
      Coordinator one = Leading.connect(url);
      try (Coordinator two = Leading.connect(url)) {
        Leadership first = Leading.next(Leading.leaderships(one, "a"));
        BlockingQueue<Leadership> next = Leading.leaderships(two, "b");
        assertThat(first.stopSignal().await(Duration.ofSeconds(Leading.TTL_SECONDS))).isFalse();
        assertThat(two.health().toString()).doesNotContain("cannot list");
        one.close();
        assertThat(Leading.next(next).token().value()).isEqualTo(2);
      } finally {
        one.close();
      }
    }
  }

  @Test
  void reportsThatAnotherElectorsRoleLacksPatch() throws Exception {
    try (KubernetesClient client = cluster.client();
        KubernetesLeaseStore store =
            open(
                urlWith(
                    client,
                    "- {apiGroups: [coordination.k8s.io], resources: [leases],"
                        + " verbs: [get, create, update]}"))) {
      awaitDenied(() -> store.list("", "", 1), "list");
      StoredRecord record = new StoredRecord(1, 0, "", Bytes.utf8(""));
      Await.until(() -> catchThrowable(store::clusterId) == null);
      assertThat(store.compareAndSet(Leading.ORDERS, 0, record)).isTrue();
      awaitDenied(() -> store.compareAndSet(Leading.ORDERS, 1, record), "patch");
    }
  }

  @Test
  void reportsThePermissionsThatAnotherServiceAccountLacks() throws Exception {
    try (KubernetesClient client = cluster.client()) {
      String namespace = apply(client);
      client
          .serviceAccounts()
          .inNamespace(namespace)
          .resource(
              new ServiceAccountBuilder()
                  .withNewMetadata()
                  .withName("stranger")
                  .endMetadata()
                  .build())
          .create();
      URI url = URI.create(cluster.urlAs("stranger", namespace));
      try (KubernetesLeaseStore store =
          KubernetesLeaseStore.open(KubernetesAddress.of(url), Duration.ofSeconds(30))) {
        assertThatThrownBy(() -> store.read(Leading.ORDERS))
            .isInstanceOf(StoreDeniedException.class)
            .hasMessageStartingWith("403")
            .hasMessageContaining(namespace + ":stranger\" cannot get resource \"leases\"");
      }
    }
  }
}
