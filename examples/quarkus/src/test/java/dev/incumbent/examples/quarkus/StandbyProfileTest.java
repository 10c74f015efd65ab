package dev.incumbent.examples.quarkus;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A second profile restarts the application in the same JVM. */
@QuarkusTest
@TestProfile(StandbyProfileTest.Standby.class)
class StandbyProfileTest {
  @Inject HeartbeatService service;
  @Inject Orders orders;

  @Test
  void locksButDoesNotLead() {
    service.beat();

    assertThat(Heartbeat.count()).isZero();
    assertThat(orders.pay(1)).isEqualTo("paid");
  }

  public static final class Standby implements QuarkusTestProfile {
    @Override
    public Map<String, String> getConfigOverrides() {
      return Map.of("incumbent.campaign", "false");
    }
  }
}
