package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.micrometer.IncumbentMetrics;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.WorkTableBriefFailureTest.Rare;
import dev.incumbent.testing.Await;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.annotation.Bean;

/** L-11 with {@code incumbent.survive-outages}. */
class SurviveOutagesTest extends WorkTable {
  private static final String SURVIVE = "incumbent.survive-outages=30m";
  private static final String TTL = "incumbent.ttl=5s";
  private static final String SURVIVING = "surviving-outage work: ";

  @ParameterizedTest
  @EnumSource(names = {"LEADER_ONLY", "COMPONENT"})
  void l11_theWorkContinuesAndIsReported(WorkKind kind) {
    Replica a = start("a", kind, _ -> {}, List.of(Meters.class), SURVIVE, TTL);
    awaitCalls(a, 1);
    assertThat(gauge(a)).isZero();

    Runnable reconnect = coordinator.cutOff("work");

    awaitProblem(a, SURVIVING);
    awaitCalls(a, 3);
    awaitWarning("--to-election work --to-cluster ");
    assertThat(gauge(a)).isOne();
    ReplicaStatus status = a.bean(ReplicaStatus.class);
    assertThat(status.healthStatus()).isEqualTo("UNKNOWN");
    assertThat(status.isFit()).isFalse();
    assertThat(status.details().get("elections")).asString().contains("role=leading");

    reconnect.run();
    awaitNoProblem(a);
    assertThat(gauge(a)).isZero();
    assertThat(lines(Level.INFO, "Stopped leading")).isEmpty();
  }

  @Test
  void l11_aHandOverForFailuresWaitsForTheCoordinator() {
    Replica a = start("a", _ -> fail(), List.of(Rare.class), List.of(SURVIVE, TTL));
    Await.until(() -> a.leads("work"));
    Leadership leadership = coordinator.awaitLeadership("work");
    // Any standby would replace a leader that is cut off alone.
    Runnable reconnect = coordinator.cutOff("work");
    awaitProblem(a, SURVIVING);

    // These are its only calls, so no later failure can cause the hand-over.
    for (int call = 0; call < 3; call++) {
      assertThatThrownBy(a.bean(Rare.class)::run).hasMessage("no broker");
    }
    assertThat(leadership.stopSignal().cause()).isEmpty();

    reconnect.run();
    Await.until(() -> a.bean(ReplicaStatus.class).isConnected());
    Replica b = start("b", List.of(Rare.class));
    Await.until(() -> b.leads("work"));
    assertThat(warnings("Handing election 'work' over to b")).hasSize(1);
  }

  private static void fail() {
    throw new IllegalStateException("no broker");
  }

  @Test
  void neitherThePropertyNorABeanAppliesToShards() {
    Replica a = start("a", WorkKind.PER_SHARD, _ -> {}, List.of(Options.class), SURVIVE, TTL);
    Shards shards = a.bean(Shards.class);
    Await.until(() -> shards.owned().size() == 4);

    var _ = coordinator.cutOff("work/shard/0");

    Await.until(() -> shards.owned().isEmpty());
    assertThat(warnings("fences confirm")).isEmpty();
  }

  @Test
  void jobsAndLocksStartBesideThem() throws Exception {
    Replica a = start("a", WorkKind.CLUSTER_JOB, _ -> {}, List.of(Options.class), SURVIVE);

    awaitCalls(a, 1);
    var locks = a.bean(ClusterLocks.class).builder("orders").build();
    assertThat(locks.<String, RuntimeException>call("key", Duration.ofMinutes(1), _ -> "ran"))
        .isEqualTo("ran");
  }

  @ParameterizedTest
  @CsvSource({
    "incumbent.revocation=after-lease, incumbent.survive-outages: A leader that survives outages can overlap",
    "incumbent.survive-outages=30, incumbent.survive-outages is 30 ms",
    "incumbent.survive-outages=2h, incumbent.survive-outages: outage to survive"
  })
  void aContradictionFailsTheStart(String property, String message) {
    String survive = property.startsWith("incumbent.survive") ? TTL : SURVIVE;

    assertThatThrownBy(() -> start("a", WorkKind.LEADER_ONLY, property, survive))
        .hasStackTraceContaining(message);
  }

  @Test
  void soDoesAnUnfencedMethod() {
    assertThatThrownBy(
            () -> start("a", WorkKind.LEADER_ONLY, _ -> {}, List.of(Mail.class), SURVIVE))
        .hasStackTraceContaining("could run an @Unfenced method on two replicas");
  }

  @Test
  void soDoesAMissingFence() {
    assertThatThrownBy(() ->
            start(
                "a",
                WorkKind.LEADER_ONLY,
                SURVIVE,
                "incumbent.fenced=false",
                "incumbent.coordinator=datasource"))
        .hasStackTraceContaining("incumbent.survive-outages: No fence can confirm");
  }

  @Test
  void aTestWithoutAFenceIgnoresTheProperty() {
    awaitCalls(start("a", WorkKind.LEADER_ONLY, SURVIVE, "incumbent.fenced=false"), 1);
  }

  @Test
  void electionsInTheFencesDatabaseGetAWarning() {
    start("a", WorkKind.LEADER_ONLY, SURVIVE, "incumbent.coordinator=datasource");

    assertThat(warnings("cannot survive an outage")).singleElement().asString().contains("'work'");
  }

  private static double gauge(Replica replica) {
    return replica.bean(MeterRegistry.class).get(IncumbentMetrics.SURVIVING_OUTAGE).gauge().value();
  }

  static class Meters {
    @Bean
    MeterRegistry registry(Incumbent incumbent) {
      MeterRegistry registry = new SimpleMeterRegistry();
      new IncumbentMetrics(incumbent).bindTo(registry);
      return registry;
    }
  }

  static class Options {
    @Bean
    LeadOptions leadOptions(DataSource source) throws SQLException {
      return LeadOptions.defaults()
          .fencedBy(source.unwrap(FencedDataSource.class).fence())
          .surviveOutages(Duration.ofMinutes(30));
    }
  }

  static class Mail {
    @Unfenced
    public void send() {}
  }
}
