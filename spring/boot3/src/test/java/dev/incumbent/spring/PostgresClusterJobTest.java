package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.jobs.JobMetrics;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.spring.internal.jobs.ClusterJobsEndpoint;
import dev.incumbent.testing.Await;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.transaction.annotation.Propagation;

/** The same tests on PostgreSQL, and those that need its features or wait for timers. */
@Tag("spring")
@Tag("ci")
class PostgresClusterJobTest extends ClusterJobTest {
  @RegisterExtension static final PostgresSchemas SCHEMAS = new PostgresSchemas();

  @Override
  String newDatabase() {
    return SCHEMAS.create();
  }

  @ParameterizedTest
  @ValueSource(classes = {Jdbc.class, PostgresTest.Jpa.class})
  void j1_writesAndCompletionHaveOneTransactionId(Class<?> transactions) {
    try (Replica replica = start(List.of(Billing.class, transactions))) {
      Consumer<String> write = replica.bean(Billing.class)::write;
      for (String job : List.of("required", "requires-new")) {
        RunRecord run = run(replica, job, () -> write.accept(job));
        assertThat(
                outside.queryForList(
                    "SELECT what FROM entry e JOIN incumbent_job j ON e.xmin = j.xmin"
                        + " WHERE job = ? AND run = ?",
                    String.class,
                    job,
                    run.number()))
            .as("written by the transaction of the completion")
            .containsExactly(job);
      }
    }
  }

  @Test
  void aCaughtSqlErrorFailsTheRunAndIsNamed() {
    try (Replica replica = start(List.of(Billing.class))) {
      Body body = () -> assertThatThrownBy(() -> replica.bean(Billing.class).write(""));

      assertThatThrownBy(() -> run(replica, "required", body))
          .hasMessageContaining("could not record the completion")
          .hasMessageContaining("check constraint");
    }
  }

  @Test
  void aTimeoutEndsTheOuterAndTheInnerTransaction() {
    try (Replica replica = start(List.of(Slow.class, Jdbc.class))) {
      Jobs jobs = replica.bean(Jobs.class);

      assertThatThrownBy(() -> JobTester.run(jobs, "slow", INSTANT))
          .hasMessageContaining("timeout");

      outside.execute("BEGIN; SET lock_timeout = '30s'; LOCK TABLE entry; COMMIT");
      assertThat(entries()).isEmpty();
    }
  }

  @Test
  void anUnfencedJobCanVacuum() {
    try (Replica replica = start(List.of(Maintenance.class))) {
      assertThat(JobTester.run(replica.bean(Jobs.class), "vacuum", INSTANT).state())
          .isEqualTo(RunState.SUCCEEDED);
    }
  }

  @Test
  void twoReplicasRunEachInstantOnceAcrossAShutdown() {
    try (Replica b = Replica.start(List.of(EverySecond.class), "b", url, "tick=* * * * * *")) {
      try (Replica a = Replica.start(List.of(EverySecond.class), "a", url, "tick=* * * * * *")) {
        Await.until(() -> a.bean(Jobs.class).history("tick", 9).size() >= 3);
      }
      int before = entries().size();
      Await.until(() -> entries().size() >= before + 3);
      assertThat(b.bean(MeterRegistry.class).get(JobMetrics.LAST_SUCCESS).gauge().value())
          .isPositive();
    }

    List<Instant> instants = entries().stream().map(Instant::parse).toList();
    for (int i = 0; i < instants.size(); i++) {
      assertThat(instants.get(i)).isEqualTo(instants.getFirst().plusSeconds(i));
    }
  }

  @Test
  void aSecondaryReplicaLeavesARunToTheOthersAtFirst() throws Exception {
    try (Replica replica =
        start(List.of(EverySecond.class), "tick=0 0 0 29 2 *", "incumbent.jobs.secondary=true")) {
      RunRecord run = JobTester.run(replica.bean(Jobs.class), "tick", INSTANT);

      assertThat(run.startedAt()).isAfterOrEqualTo(run.requestedAt().orElseThrow().plusSeconds(2));
    }
  }

  @Test
  void anApplicationWithoutJobsGetsNoTable() {
    try (Replica replica = start(List.of())) {
      assertThat(replica.bean(ClusterJobsEndpoint.class).list())
          .isEqualTo(Map.of("jobs", List.of()));
      assertThat(outside.queryForObject("SELECT to_regclass('incumbent_job')", String.class))
          .isNull();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Jdbc.class, PostgresTest.Jpa.class})
  void j2_anInnerTransactionCommitsByItselfAndIsFenced(Class<?> transactions) {
    try (Replica replica = start(List.of(Billing.class, transactions))) {
      Consumer<String> write = replica.bean(Billing.class)::write;
      List<Throwable> rejections = new ArrayList<>();
      Body body =
          () -> {
            if (!rejections.isEmpty()) {
              write.accept("second attempt");
              return;
            }
            write.accept("stale outer");
            inner(replica, Propagation.REQUIRES_NEW, () -> write.accept("inner"));
            Runnable wake = coordinator.pause("job/required");
            try {
              inner(replica, Propagation.REQUIRES_NEW, () -> write.accept("stale inner"));
            } catch (RuntimeException e) {
              rejections.add(e);
            }
            wake.run();
          };

      assertThat(run(replica, "required", body).attempts()).isEqualTo(2);

      assertThat(rejections.getFirst()).hasStackTraceContaining("StaleTokenException");
      assertThat(entries()).containsExactly("inner", "second attempt");
    }
  }
}
