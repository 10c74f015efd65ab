package dev.incumbent.kit.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.HealthCheck;
import dev.incumbent.election.HealthConfig;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** The candidate options that decide who leads and for how long: health, preference and tenure. */
abstract class CandidateOptionChecks extends JeopardyChecks {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration PERIOD = Duration.ofMillis(200);

  @Test
  public final void health_anUnhealthyLeaderYields() throws Exception {
    AtomicBoolean healthy = new AtomicBoolean(true);
    Contender first = contender("first");
    campaign(
        client("one"),
        first,
        config -> config.health(healthConfig(() -> requireHealthy(healthy), 3)));
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    enqueue(client("two"), next);
    healthy.set(false);
    awaitLead(next, 1);
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.UNHEALTHY);
    assertThat(awaitEnd(first, 1).reason()).isEqualTo(EndReason.UNHEALTHY);
  }

  /** An unhealthy candidate is not elected, and is in the queue only while it is healthy. */
  @Test
  public final void health_anUnhealthyCandidateDoesNotStand() throws Exception {
    AtomicBoolean healthy = new AtomicBoolean();
    Contender contender = contender("unhealthy");
    Coordinator client = client("one");
    campaign(
        client, contender, config -> config.health(healthConfig(() -> requireHealthy(healthy), 3)));
    watchFor(() -> !contender.led().isEmpty());
    assertThat(contender.led()).as("leaderships of an unhealthy candidate").isEmpty();
    Contender other = contender("healthy");
    lead(client("two"), other);
    healthy.set(true);
    awaitQueued(client, contender);
    healthy.set(false);
    until("the candidate has left the queue", () -> !isQueued(client, contender));
    assertThat(contender.led()).isEmpty();
  }

  @Test
  public final void c2_isRenewedWhileAHealthCheckHangs() throws Exception {
    WorkGate gate = gate();
    AtomicBoolean hangs = new AtomicBoolean();
    Contender contender = contender("checked");
    HealthCheck check =
        () -> {
          if (hangs.get()) {
            gate.passUninterruptibly();
          }
        };
    campaign(shortLeaseClient("one"), contender, config -> config.health(healthConfig(check, 100)));
    Leadership held = awaitLead(contender, 1);
    hangs.set(true);
    until("the health check hangs", gate::isReached);
    long from = now();
    Duration twoLeases = underTest().lease().multipliedBy(2);
    until("two leases have passed", () -> since(from).compareTo(twoLeases) > 0);
    held.requireValid();
  }

  @Test
  public final void queue_preferredCandidateTakesOver() throws Exception {
    Contender low = contender("low");
    Leadership held = lead(client("one"), low);
    Contender high = contender("high");
    campaign(client("two"), high, config -> config.priority(1).preferred(Duration.ZERO, SECOND));
    awaitLead(high, 1);
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.HANDOVER);
    assertThat(awaitEnd(low, 1).reason()).isEqualTo(EndReason.HANDED_OVER);
  }

  /** After its maximum tenure, a leader hands over to a waiting candidate. */
  @Test
  public final void queue_tenureEndsForTheNextThatWaits() throws Exception {
    Contender first = contender("first");
    long from = now();
    campaign(client("one"), first, config -> config.maxTenure(SECOND));
    Leadership held = awaitLead(first, 1);
    Contender next = contender("next");
    campaign(client("two"), next);
    awaitLead(next, 1);
    assertThat(since(from)).as("the tenure").isGreaterThanOrEqualTo(SECOND);
    assertThat(held.stopSignal().cause()).contains(StopSignal.Cause.HANDOVER);
    assertThat(awaitEnd(first, 1).reason().clean()).isTrue();
  }

  /** Returns a health configuration whose period and timeout a busy machine can meet. */
  private static HealthConfig healthConfig(HealthCheck check, int unhealthyAfter) {
    return HealthConfig.of(check)
        .every(PERIOD, PERIOD)
        .thresholds(unhealthyAfter, 1)
        .hold(Duration.ZERO);
  }

  private static void requireHealthy(AtomicBoolean healthy) {
    if (!healthy.get()) {
      throw new IllegalStateException("unhealthy");
    }
  }
}
