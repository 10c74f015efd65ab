package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.locks.LockListener;
import dev.incumbent.locks.Locks;
import dev.incumbent.spring.internal.locks.LockCounts;
import dev.incumbent.testing.Await;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("spring")
class LockActuatorTest {
  @Test
  void theLongestHoldIncludesARunningOne() {
    LockCounts counts = new LockCounts();
    counts.acquired("orders", Duration.ZERO);
    counts.released("orders", Duration.ZERO, false);
    counts.acquired("stuck", Duration.ZERO);

    Await.until(() -> !describe(counts).contains("held=1, longestHoldMillis=0,"));
    assertThat(describe(counts)).contains("held=0, longestHoldMillis=0,");
  }

  @Test
  void listsOnlyTheFirstThousandNames() {
    LockCounts counts = new LockCounts();
    for (int order = 0; order < 1_100; order++) {
      counts.acquired("order:" + order, Duration.ZERO);
    }
    counts.timedOut("order:0", Duration.ZERO);

    assertThat(describe(counts))
        .contains("order:999=", "timeouts=1")
        .doesNotContain("order:1000=", "order:1099=");
  }

  private static String describe(LockCounts counts) {
    Map<String, Object> details = new TreeMap<>();
    counts.addTo(details);
    return details.toString();
  }

  @Test
  void showsAGroupAsOneEntryInTheHealthTheEndpointAndTheMeters() throws Exception {
    try (Replica replica = Replica.start("a", Replica.memory("lockActuator"))) {
      Locks.Builder builder = Locks.builder(replica.bean(Incumbent.class), "orders");
      replica.context().getBeanProvider(LockListener.class).forEach(builder::listener);
      Locks orders = builder.build();
      assertThat(replica.bean(IncumbentEndpoint.class).status()).doesNotContainKey("locks");

      for (int key = 0; key < 50; key++) {
        orders.call(key, Duration.ofMinutes(1), _ -> 0);
      }

      Object locks = replica.bean(IncumbentEndpoint.class).status().get("locks");
      assertThat(String.valueOf(locks))
          .startsWith("{orders={acquired=50, expired=0, held=0, longestHoldMillis=")
          .endsWith("timeouts=0}}");
      assertThat(replica.bean(ReplicaStatus.class).details()).containsEntry("locks", locks);
      assertThat(replica.bean(ReplicaStatus.class).details().toString()).doesNotContain("/lock/");
      MeterRegistry registry = replica.bean(MeterRegistry.class);
      assertThat(registry.getMeters())
          .filteredOn(it -> it.getId().getTags().toString().contains("orders"))
          .hasSize(6);
      assertThat(registry.get("incumbent.lock.hold").timer().count()).isEqualTo(50);
    }
  }
}
