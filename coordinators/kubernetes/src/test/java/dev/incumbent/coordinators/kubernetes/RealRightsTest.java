package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Coordinator;
import dev.incumbent.error.UnavailableException;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FieldValidateable.Validation;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The manifests beside the page, as a real API server takes them, and what they allow there. */
@Tag("kubernetes")
@Timeout(300)
final class RealRightsTest {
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
        assertThat(Leading.next(Leading.lead(coordinator, "a")).token().value()).isEqualTo(1);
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

  @Test
  void anotherServiceAccountIsToldWhatItMayNot() throws Exception {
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
            .isInstanceOf(UnavailableException.class)
            .hasMessageContaining("403")
            .hasMessageContaining(namespace + ":stranger\" cannot get resource \"leases\"");
      }
    }
  }
}
