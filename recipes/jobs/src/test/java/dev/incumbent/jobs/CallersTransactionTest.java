package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Named.named;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.test.TestCoordinator;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.transaction.support.TransactionTemplate;

/** No call on the job table ends the transaction of a caller whose data source joins it. */
final class CallersTransactionTest {
  private static final JobDefinition JOB = JobDefinition.of("job", "0 4 1 1 *", ZoneOffset.UTC);

  private final HikariDataSource pool = new HikariDataSource();
  private final DataSource joining = new TransactionAwareDataSourceProxy(pool);
  private final JdbcTemplate jdbc = new JdbcTemplate(pool);
  private final TestCoordinator coordinator = TestCoordinator.start();
  private final Incumbent incumbent = coordinator.connect();
  private final Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(joining)).build();

  @BeforeEach
  void deploy() {
    pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID());
    jdbc.execute("CREATE TABLE payment (id INT)");
    jobs.schedule(JOB, _ -> {});
  }

  @AfterEach
  void close() {
    try (pool;
        coordinator;
        incumbent) {
      jobs.close();
    }
  }

  static Stream<Named<Consumer<JobStore>>> storeCalls() {
    return Stream.of(
        named("list", JobStore::list),
        named("get", it -> it.get("job")),
        named("history", it -> it.history("job", 20)),
        named("recentRuns", it -> it.recentRuns(20)),
        named("runNow", it -> it.runNow("job")),
        named("runNow for an instant", it -> it.runNow("job", Instant.EPOCH)),
        named("cancel", it -> it.cancel("job")),
        named("skipNext", it -> it.skipNext("job")),
        named("pause", it -> it.pause("job")),
        named("resume", it -> it.resume("job")),
        named("resumeWithoutCatchUp", it -> it.resumeWithoutCatchUp("job")),
        named("remove", it -> it.remove("job")));
  }

  static Stream<Named<Consumer<Jobs>>> replicaCalls() {
    return Stream.of(
        named("schedule", it -> it.schedule(JobDefinition.onRequest("other"), _ -> {})),
        named("reschedule", it -> it.reschedule(JobDefinition.onRequest("job"))),
        named("list", Jobs::list),
        named("history", it -> it.history("job", 20)),
        named("runNow", it -> it.runNow("job")),
        named("pause", it -> it.pause("job")));
  }

  @ParameterizedTest
  @MethodSource("storeCalls")
  void usesASecondConnectionBelowSpringsProxy(Consumer<JobStore> call) {
    assertThat(failureBetweenPayments(() -> call.accept(JobStore.of(joining)))).isNull();
  }

  @ParameterizedTest
  @MethodSource("storeCalls")
  void rejectsTheCallersConnectionFromAnotherWrapper(Consumer<JobStore> call) {
    JobStore store = JobStore.of(new DelegatingDataSource(joining));

    assertThat(failureBetweenPayments(() -> call.accept(store)))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("uncommitted writes");
  }

  @ParameterizedTest
  @MethodSource("replicaCalls")
  void aReplicaRejectsTheCallersConnectionBelowItsFence(Consumer<Jobs> call) {
    assertThat(failureBetweenPayments(() -> call.accept(jobs)))
        .isInstanceOf(RejectedException.class);
  }

  /** Checks that the call neither commits nor rolls back the payments around it. */
  private @Nullable Throwable failureBetweenPayments(Runnable call) {
    Throwable failure =
        new TransactionTemplate(new DataSourceTransactionManager(pool))
            .execute(transaction -> {
              transaction.setRollbackOnly();
              jdbc.update("INSERT INTO payment VALUES (1)");
              Throwable thrown = catchThrowable(call::run);
              jdbc.update("INSERT INTO payment VALUES (2)");
              assertThat(payments()).containsExactly(1, 2);
              return thrown;
            });
    assertThat(payments()).as("payments after the rollback").isEmpty();
    return failure;
  }

  private List<@Nullable Integer> payments() {
    return jdbc.queryForList("SELECT id FROM payment ORDER BY id", Integer.class);
  }
}
