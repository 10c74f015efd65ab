package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.StoredRecord;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Writes that were computed from a record that is not there any more, though it looks like it. */
@Tag("kubernetes")
final class StaleWriterTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static MockCluster cluster;
  private static KubernetesClient client;

  private String namespace;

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

  @BeforeEach
  void anotherNamespace() {
    namespace = cluster.newNamespace();
  }

  private KubernetesLeaseStore open() {
    URI uri = URI.create(cluster.url(cluster.port(), namespace));
    return KubernetesLeaseStore.open(KubernetesAddress.of(uri), Duration.ofSeconds(30));
  }

  private static StoredRecord record(long version, String body) {
    return new StoredRecord(version, version, "", Bytes.utf8(body));
  }

  private Resource<Lease> lease(String name) {
    return client.leases().inNamespace(namespace).withName(name);
  }

  @Test
  void doesNotReplaceALeaseThatWasDeletedAndRecreated() {
    try (KubernetesLeaseStore stale = open();
        KubernetesLeaseStore other = open()) {
      assertThat(stale.compareAndSet(ORDERS, 0, record(7, "first"))).isTrue();
      lease("orders").delete();
      assertThat(other.compareAndSet(ORDERS, 0, record(7, "other's"))).isTrue();
      assertThat(stale.compareAndSet(ORDERS, 7, record(8, "stale"))).isFalse();
      assertThat(other.read(ORDERS)).contains(record(7, "other's"));
    }
  }

  @Test
  void doesNotRecreateADeletedLease() {
    try (KubernetesLeaseStore stale = open()) {
      assertThat(stale.compareAndSet(ORDERS, 0, record(7, "first"))).isTrue();
      lease("orders").delete();
      assertThat(stale.compareAndSet(ORDERS, 7, record(8, "stale"))).isFalse();
      assertThat(stale.read(ORDERS)).isEmpty();
    }
  }

  /** After a restore the server counts from an older version: the same may come again. */
  @Test
  void aRestoredLeaseIsNotReplacedThoughItsResourceVersionIsTheSame() throws Exception {
    try (KubernetesLeaseStore stale = open()) {
      assertThat(stale.compareAndSet(ORDERS, 0, record(7, "lost"))).isTrue();
      cluster.rewrite(
          namespace,
          "orders",
          it -> it.replace("incumbent.dev/version\":\"7\"", "incumbent.dev/version\":\"9\""));
      assertThat(stale.compareAndSet(ORDERS, 7, record(8, "stale"))).isFalse();
      assertThat(stale.read(ORDERS).orElseThrow().version()).isEqualTo(9);
    }
  }

  @Test
  void recreatesADeletedIdUnchanged() {
    try (KubernetesLeaseStore one = open()) {
      assertThat(one.compareAndSet(ORDERS, 0, record(7, "first"))).isTrue();
      lease(LeaseNames.COORDINATOR).delete();
      try (KubernetesLeaseStore later = open()) {
        assertThat(later.clusterId()).isEqualTo(one.clusterId());
      }
    }
  }

  @Test
  void recordsOfAnotherIdAreRefused() {
    try (KubernetesLeaseStore one = open()) {
      assertThat(one.compareAndSet(ORDERS, 0, record(7, "first"))).isTrue();
      client.leases().inNamespace(namespace).delete();
      try (KubernetesLeaseStore later = open()) {
        assertThat(later.compareAndSet(ORDERS, 0, record(1, "new"))).isTrue();
        assertThat(later.clusterId()).isNotEqualTo(one.clusterId());
      }
      assertThatThrownBy(() -> one.read(ORDERS))
          .isInstanceOf(LeadershipLostException.class)
          .hasMessageContaining("deleted and created again");
    }
  }

  @Test
  void s9_aRepeatedWriteThatCannotBeLookedForIsNotCalledRefused() {
    try (KubernetesLeaseStore store = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(7, "first"))).isTrue();
      cluster.objects().repeatNextPatch();
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 7, record(8, "second")))
          .isInstanceOf(OutcomeUnknownException.class);
      assertThat(store.read(ORDERS)).contains(record(8, "second"));
    }
  }

  @Test
  void neitherReadsNorReplacesACorruptedRecord() throws Exception {
    try (KubernetesLeaseStore store = open()) {
      assertThat(store.compareAndSet(ORDERS, 0, record(7, "first"))).isTrue();
      cluster.rewrite(
          namespace,
          "orders",
          it -> it.replace("incumbent.dev/version\":\"7\"", "incumbent.dev/version\":\"x\""));
      assertThatThrownBy(() -> store.read(ORDERS))
          .isInstanceOf(UnavailableException.class)
          .hasMessageContaining("orders");
      // Another could have spoilt what this very call wrote.
      assertThatThrownBy(() -> store.compareAndSet(ORDERS, 7, record(8, "next")))
          .isInstanceOf(OutcomeUnknownException.class);
      assertThatThrownBy(() -> store.read(ORDERS)).isInstanceOf(UnavailableException.class);
    }
  }
}
