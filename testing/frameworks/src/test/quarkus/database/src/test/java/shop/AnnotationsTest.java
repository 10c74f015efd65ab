package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.locks.LockTimeoutException;
import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.LockKey;
import dev.incumbent.test.TestCoordinator;
import io.agroal.api.AgroalDataSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quarkus.arc.DefaultBean;
import io.quarkus.hibernate.orm.panache.Panache;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.narayana.jta.runtime.TransactionConfiguration;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.scheduler.Scheduled;
import io.quarkus.test.QuarkusExtensionTest;
import io.smallrye.mutiny.Uni;
import io.smallrye.mutiny.infrastructure.Infrastructure;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.transaction.Transactional;
import java.io.IOException;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Instant;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.eclipse.microprofile.context.ManagedExecutor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import trail.Trail;

/** One application with every annotation and extension, whose leaders the tests can pause. */
public class AnnotationsTest {
  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      Applications.logging(
          Applications.of(
              """
              quarkus.datasource.archive.db-kind=h2
              quarkus.datasource.archive.jdbc.url=jdbc:h2:mem:archive
              quarkus.hibernate-orm.packages=shop
              quarkus.hibernate-orm.schema-management.strategy=update
              quarkus.hibernate-orm.trail.packages=trail
              quarkus.hibernate-orm.trail.datasource=<default>
              quarkus.hibernate-orm.trail.schema-management.strategy=update
              incumbent.coordinator=mem:unused
              incumbent.propagate-leadership=true
              incumbent.shards.orders.count=3
              shop.election=relay
              """,
              Note.class,
              Trail.class),
          "Data source '<default>' is fenced",
          "are not fenced: [archive]",
          "incumbent.shards.orders.count has no effect");

  @Inject Work work;
  @Inject TestCoordinator coordinator;
  @Inject Incumbent incumbent;
  @Inject Jobs jobs;
  @Inject DataSource plain;
  @Inject AgroalDataSource agroal;
  @Inject FencedDataSource fenced;
  @Inject ManagedExecutor executor;
  @Inject MeterRegistry meters;

  @ParameterizedTest
  @ValueSource(
      strings = {"panache", "second unit", "DataSource", "AgroalDataSource", "executor", "mutiny"})
  void commitsALeadersWriteAndRejectsAPausedLeaders(String kind) throws Exception {
    long before = rows();
    coordinator.awaitLeadership("relay");
    work.lead(() -> write(kind));
    assertThat(rows()).isEqualTo(before + 1);

    AtomicReference<Runnable> wake = new AtomicReference<>();
    assertThatThrownBy(() ->
            work.lead(() -> {
              wake.set(coordinator.pause("relay"));
              return write(kind);
            }))
        .hasStackTraceContaining("StaleTokenException");
    wake.get().run();
    assertThat(rows()).isEqualTo(before + 1);
    assertThat(meters.get("incumbent.stale.writes.refused").functionCounter().count()).isPositive();
  }

  private Object write(String kind) throws Exception {
    Supplier<Object> elsewhere =
        () -> QuarkusTransaction.requiringNew().call(() -> write("panache"));
    switch (kind) {
      case "panache" -> new Note().persist();
      case "second unit" -> new Trail().persist();
      case "executor" ->
          QuarkusTransaction.suspendingExisting().call(() -> executor.supplyAsync(elsewhere).get());
      case "mutiny" ->
          QuarkusTransaction.suspendingExisting()
              .call(() ->
                  Uni.createFrom()
                      .item(elsewhere)
                      .runSubscriptionOn(Infrastructure.getDefaultWorkerPool())
                      .await()
                      .indefinitely());
      default -> {
        try (Connection connection = (kind.equals("DataSource") ? plain : agroal).getConnection();
            Statement statement = connection.createStatement()) {
          statement.execute("INSERT INTO Note VALUES (random_uuid())");
        }
      }
    }
    return kind;
  }

  private long rows() {
    return QuarkusTransaction.requiringNew().call(() -> Note.count() + Trail.count());
  }

  @Test
  void aStandbySkipsVoidMethods() throws Exception {
    coordinator.awaitLeadership("relay");
    Elections elections = incumbent.coordinator().elections();
    ElectionName relay = new ElectionName("relay");
    elections.operate(relay, new OperatorAct.Pause()).join();
    try {
      coordinator.revoke("relay");
      work.leadOrSkip(() -> {
        throw new AssertionError("It ran on a standby.");
      });
      assertThatThrownBy(() -> work.lead(() -> ""))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("not the leader of election 'relay'");
      assertThatThrownBy(() -> work.leadHourly(() -> work.leadOrSkip(() -> {})))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("another election");
    } finally {
      elections.operate(relay, new OperatorAct.Resume()).join();
    }
  }

  @Test
  void runsTheFirstScheduledCallAndAStartupObserverAsTheLeader() throws Exception {
    assertThat(Work.SCHEDULED.get(1, TimeUnit.MINUTES)).isEqualTo("hourly");
    assertThat(Work.STARTED).isCompletedWithValue("hourly");
  }

  @Test
  void rejectsALeaderOrALockInsideAnotherTransaction() {
    assertThatThrownBy(() -> QuarkusTransaction.requiringNew().call(() -> work.lead(() -> "")))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("would commit unfenced");
    assertThatThrownBy(() -> QuarkusTransaction.requiringNew().call(() -> work.lock(1, () -> "")))
        .isInstanceOf(RejectedException.class)
        .hasMessageContaining("inside a transaction");
  }

  @Test
  void allowsNestedCallsOfTheSameElectionOrLock() throws Exception {
    coordinator.awaitLeadership("relay");
    assertThat(work.lead(() -> work.lead(() -> "inner"))).isEqualTo("inner");
    assertThat(work.lock(1, () -> work.lock(1, () -> "inner"))).isEqualTo("inner");
  }

  @Test
  void locksByKeyUntilTheCommit() throws Exception {
    long before = rows();
    work.lock(
        1,
        () -> {
          assertThatThrownBy(() -> onAnotherThread(() -> work.lockAll(new long[] {2, 1})))
              .hasCauseInstanceOf(LockTimeoutException.class);
          onAnotherThread(() -> work.lockAll(new long[] {2, 3}));
          return write("panache");
        });
    assertThat(rows()).isEqualTo(before + 1);
    assertThat(meters.getMeters())
        .anyMatch(it -> it.getId().getName().startsWith("incumbent.lock"));
  }

  private static Object onAnotherThread(Callable<Object> call) throws Exception {
    FutureTask<Object> task = new FutureTask<>(call);
    new Thread(task).start();
    return task.get();
  }

  @Test
  void rejectsAPausedLockHoldersWrite() {
    long before = rows();
    AtomicReference<Runnable> wake = new AtomicReference<>();
    assertThatThrownBy(() ->
            work.lock(
                9,
                () -> {
                  wake.set(
                      coordinator.pause(CurrentLeadership.find().orElseThrow().election().value()));
                  return write("second unit");
                }))
        .hasStackTraceContaining("StaleTokenException");
    wake.get().run();
    assertThat(rows()).isEqualTo(before);
  }

  /** Nothing injects {@link UnusedJobs}. */
  @Test
  void commitsAJobsWritesUnlessItThrowsOrRollsBack() {
    long before = rows();
    Instant instant = Instant.parse("2027-01-31T03:00:00Z");
    assertThatThrownBy(() -> JobTester.run(jobs, "checked", instant))
        .hasCauseInstanceOf(IOException.class);
    assertThatThrownBy(() -> JobTester.run(jobs, "rollback", instant))
        .hasMessageContaining("failed");
    assertThatThrownBy(() -> JobTester.run(jobs, "leading", instant))
        .hasMessageContaining("its caller is a job");
    assertThat(rows()).isEqualTo(before);

    JobTester.run(jobs, "saves", instant);
    JobTester.run(jobs, "reads", instant);
    assertThat(rows()).isEqualTo(before + 1);
    assertThat(meters.find("incumbent.job.attempts").meters()).isNotEmpty();
  }

  @Test
  void reservesTheClaimConnectionsAndPublishesTheElections() {
    assertThatThrownBy(fenced::reserveClaimConnections).isInstanceOf(IllegalStateException.class);
    assertThat(meters.get("incumbent.leading").tag("election", "hourly").gauge().value()).isOne();
  }

  /** Replaced by Quarkus' own, where the build has its extension for Micrometer. */
  @Singleton
  public static class Meters {
    @Produces
    @Singleton
    @DefaultBean
    MeterRegistry registry(Instance<MeterBinder> binders) {
      MeterRegistry registry = new SimpleMeterRegistry();
      binders.forEach(it -> it.bindTo(registry));
      return registry;
    }
  }

  @ApplicationScoped
  public static class Work {
    static final CompletableFuture<String> SCHEDULED = new CompletableFuture<>();
    static final CompletableFuture<String> STARTED = new CompletableFuture<>();

    @Scheduled(every = "1h")
    @LeaderOnly("hourly")
    void tick() {
      SCHEDULED.complete(CurrentLeadership.find().orElseThrow().election().value());
    }

    @LeaderOnly("hourly")
    void start(@Observes StartupEvent event) {
      STARTED.complete(CurrentLeadership.find().orElseThrow().election().value());
    }

    @LeaderOnly("${shop.election}")
    @Transactional(rollbackOn = Exception.class)
    Object lead(Callable<Object> body) throws Exception {
      return body.call();
    }

    @LeaderOnly("hourly")
    void leadHourly(Runnable body) {
      body.run();
    }

    @LeaderOnly("relay")
    void leadOrSkip(Runnable body) {
      body.run();
    }

    @ClusterLock(name = "orders")
    @Transactional
    Object lock(@LockKey long id, Callable<Object> body) throws Exception {
      return body.call();
    }

    @ClusterLock(name = "orders", waitFor = "${shop.wait:0s}")
    Object lockAll(@LockKey long[] ids) {
      return ids;
    }
  }

  @ApplicationScoped
  public static class UnusedJobs extends InheritedJobs {}

  @Transactional
  public static class InheritedJobs {
    @Inject Work work;

    @ClusterJob(name = "saves", cron = "-")
    @TransactionConfiguration(timeout = 600)
    void saves(JobRun run) {
      new Note().persist();
    }

    @ClusterJob(name = "checked", cron = "-", maxAttempts = 1)
    void checked() throws IOException {
      new Note().persistAndFlush();
      throw new IOException("checked");
    }

    @ClusterJob(name = "rollback", cron = "-", maxAttempts = 1)
    void rollback() {
      new Note().persistAndFlush();
      Panache.setRollbackOnly();
    }

    @ClusterJob(name = "leading", cron = "-", maxAttempts = 1)
    void leading() {
      work.leadOrSkip(() -> {});
    }

    /** Without a transaction, Hibernate needs a request context. */
    @ClusterJob(name = "reads", cron = "-", maxAttempts = 1)
    @Transactional(Transactional.TxType.NEVER)
    void reads() {
      Note.count();
    }
  }

  @Singleton
  public static class Coordination {
    @Produces
    @Singleton
    TestCoordinator coordinator() {
      return TestCoordinator.start();
    }

    @Produces
    @Singleton
    Incumbent incumbent(TestCoordinator coordinator) {
      return coordinator.connect();
    }

    void close(@Disposes TestCoordinator coordinator) {
      coordinator.close();
    }
  }
}
