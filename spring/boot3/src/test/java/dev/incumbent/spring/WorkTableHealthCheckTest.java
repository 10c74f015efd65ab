package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.HealthConfig;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.annotation.Bean;

/**
 * Row: the work's health check fails.
 *
 * <p>Does not apply: a {@code @ClusterJob} has no health check.
 */
class WorkTableHealthCheckTest extends WorkTable {
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CLUSTER_JOB")
  void l6_aProblemGivesTheCauseUntilTheWorkRuns(WorkKind kind) {
    Replica a = start("a", kind, _ -> {}, List.of(Broker.class), "incumbent.startup-wait=0s");
    Broker broker = a.bean(Broker.class);
    ReplicaStatus status = a.bean(ReplicaStatus.class);
    Await.until(() -> broker.checks.get() > 3);

    assertThat(problems(a)).singleElement().asString().startsWith("cannot-start work: ");
    assertThat(status.details().get("problems")).asString().contains("no broker");
    assertThat(warnings("no broker")).hasSize(1).noneMatch(it -> it.contains("planted"));
    assertThat(status.healthStatus()).isEqualTo("UP");
    assertThat(status.isFit()).isTrue();
    assertThat(a.bean(Work.class).calls()).isZero();

    broker.isUp = true;

    awaitCalls(a, 1);
    assertThat(problems(a)).isEmpty();
  }

  @Test
  void aJobRunsRegardless() {
    Replica a = start("a", WorkKind.CLUSTER_JOB, _ -> {}, List.of(Broker.class));

    awaitCalls(a, 1);

    assertThat(a.bean(Broker.class).checks).hasValue(0);
  }

  static class Broker {
    private static final Duration PERIOD = Duration.ofMillis(300);

    final AtomicInteger checks = new AtomicInteger();
    volatile boolean isUp;

    @Bean
    LeadOptions checkedOptions(DataSource source) throws SQLException {
      HealthConfig health = HealthConfig.of(this::check).every(PERIOD, PERIOD).thresholds(100, 1);
      return LeadOptions.defaults()
          .fencedBy(source.unwrap(FencedDataSource.class).fence())
          .campaign(it -> it.health(health));
    }

    private void check() throws IOException {
      checks.incrementAndGet();
      if (!isUp) {
        throw new IOException("no broker at amqp://broker?password=planted");
      }
    }
  }
}
