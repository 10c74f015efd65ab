package dev.incumbent.coordinators.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two federated datacenters, each with its own keys. */
@Tag("consul")
@Timeout(120)
final class ConsulDatacenterTest {
  @Test
  void s2_aNewStoreNeedsItsDatacenterAndAnExistingOneDoesNot() throws Exception {
    ConsulServer west = ConsulServer.inDatacenter("west");
    ConsulServer east = ConsulServer.inDatacenter("east");
    try (ConsulLeaseStore old = open(west, "old");
        ConsulLeaseStore restarted = open(west, "old");
        ConsulLeaseStore unnamed = open(east, "old");
        ConsulLeaseStore named = open(east, "old?dc=west");
        ConsulLeaseStore fresh = open(east, "new?dc=west")) {
      assertThat(old.compareAndSet(Stores.ORDERS, 0, Stores.record(1, "first"))).isTrue();
      east.federateWith(west);
      Await.until(() -> east.call("GET", "/v1/kv/old/coordinator?dc=west", "").status() == 200);
      Await.until(() -> west.call("GET", "/v1/catalog/datacenters", "").body().contains("east"));

      assertThatThrownBy(unnamed::clusterId)
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContainingAll("east", "west", "Add dc=NAME");
      assertThat(named.compareAndSet(Stores.ORDERS, 1, Stores.record(2, "second"))).isTrue();
      assertThat(old.read(Stores.ORDERS)).contains(Stores.record(2, "second"));
      assertThat(fresh.clusterId()).isNotEqualTo(named.clusterId());
      assertThat(east.call("GET", "/v1/kv/?keys", "").body()).doesNotContain("coordinator");

      west.run("kv", "delete", "old/coordinator");
      assertThat(restarted.clusterId()).isEqualTo(old.clusterId());
    } finally {
      west.stop();
      east.stop();
    }
  }

  private static ConsulLeaseStore open(ConsulServer agent, String place) {
    return Stores.open(agent.port(), place, Stores.PATIENT);
  }
}
