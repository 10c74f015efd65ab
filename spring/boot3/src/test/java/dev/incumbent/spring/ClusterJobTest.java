package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.jobs.JobInfo;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.spi.ForwardingLeadership;
import dev.incumbent.spring.internal.jobs.ClusterJobRegistrar;
import dev.incumbent.spring.internal.jobs.ClusterJobsEndpoint;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import jakarta.persistence.TableGenerator;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.jmx.JmxEndpointsSupplier;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.support.TransactionTemplate;

/** {@link ClusterJob} on H2. */
@Isolated
@Tag("spring")
@Tag("ci")
class ClusterJobTest {
  static final Instant INSTANT = Instant.parse("2027-01-31T03:00:00Z");

  final TestCoordinator coordinator = TestCoordinator.start();
  final String url = newDatabase();
  final JdbcTemplate outside = new JdbcTemplate(new DriverManagerDataSource(url));

  String newDatabase() {
    return Replica.memory(UUID.randomUUID() + ";USER=sa");
  }

  @BeforeEach
  void createTable() {
    outside.execute("CREATE TABLE entry (what TEXT CHECK (what <> ''))");
  }

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  Replica start(List<Class<?>> beans, String... settings) {
    List<String> all = new ArrayList<>(List.of(settings));
    all.add("incumbent.coordinator=" + coordinator.uri());
    return Replica.start(beans, "a", url, all.toArray(String[]::new));
  }

  List<String> entries() {
    return outside.queryForList("SELECT what FROM entry ORDER BY what", String.class);
  }

  static RunRecord run(Replica replica, String job, Body body) {
    replica.bean(Billing.class).setBody(body);
    return JobTester.run(replica.bean(Jobs.class), job, INSTANT);
  }

  static void inner(Replica replica, Propagation propagation, Runnable work) {
    TransactionTemplate template =
        new TransactionTemplate(replica.bean(PlatformTransactionManager.class));
    template.setPropagationBehavior(propagation.value());
    template.executeWithoutResult(_ -> work.run());
  }

  @ParameterizedTest
  @ValueSource(classes = {Jdbc.class, PostgresTest.Jpa.class})
  void j1_writesAndCompletionCommitTogetherOrNotAtAll(Class<?> transactions) {
    try (Replica replica = start(List.of(Billing.class, transactions))) {
      Consumer<String> write = replica.bean(Billing.class)::write;
      for (String job : List.of("required", "requires-new")) {
        run(replica, job, () -> write.accept(job));
      }

      Map<String, Body> failures =
          Map.of(
              "checked",
              () -> {
                throw new IOException("checked");
              },
              "did not commit",
              () -> TransactionAspectSupport.currentTransactionStatus().setRollbackOnly(),
              "rollback-only",
              () ->
                  assertThatThrownBy(
                      () -> inner(replica, Propagation.REQUIRED, () -> Integer.parseInt("x"))),
              // JPA meets this one when it flushes, after the completion was written.
              "check constraint",
              () -> write.accept(""));
      failures.forEach((message, failure) -> {
        Body body =
            () -> {
              write.accept("lost");
              failure.run();
            };
        assertThatThrownBy(() -> run(replica, "required", body))
            .message()
            .containsIgnoringCase(message);
      });

      assertThat(entries()).containsExactly("required", "requires-new");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "own connection, FAILED",
    "own connection in REQUIRED, FAILED",
    "other thread, FAILED",
    "REQUIRED, RETRYING",
    "REQUIRES_NEW, FAILED",
    "NOT_SUPPORTED, FAILED",
    "other thread in REQUIRES_NEW, FAILED"
  })
  void j1_aSeparateTransactionEndsTheRetries(String how, RunState state) {
    try (Replica replica = start(List.of(Billing.class, Scheduling.class))) {
      Billing billing = replica.bean(Billing.class);
      Runnable write = () -> billing.write("x");
      DataSource undeclared = new DelegatingDataSource(replica.bean(Jobs.class).dataSource());
      Runnable beside = () -> new JdbcTemplate(undeclared).update("INSERT INTO entry VALUES ('x')");
      replica
          .bean(Scheduling.class)
          .setBody(() -> {
            switch (how) {
              case "own connection" -> beside.run();
              case "own connection in REQUIRED" -> inner(replica, Propagation.REQUIRED, beside);
              case "other thread" -> onOtherThread(write);
              case "other thread in REQUIRES_NEW" ->
                  onOtherThread(() -> inner(replica, Propagation.REQUIRES_NEW, write));
              default -> inner(replica, Propagation.valueOf(how), write);
            }
          });

      assertThat(Scheduling.awaitFailure(replica).state()).isEqualTo(state);
      assertThat(entries().isEmpty()).isEqualTo(how.equals("REQUIRED"));
    }
  }

  private static void onOtherThread(Runnable work) {
    CompletableFuture.runAsync(CurrentLeadership.wrap(work)).join();
  }

  @Test
  void j1_aTableOfIdsDoesNotEndTheRetries() {
    try (Replica replica = start(List.of(Scheduling.class, Tickets.class))) {
      EntityManager entities =
          SharedEntityManagerCreator.createSharedEntityManager(
              replica.bean(EntityManagerFactory.class));
      replica.bean(Scheduling.class).setBody(() -> entities.persist(new Ticket()));

      assertThat(Scheduling.awaitFailure(replica).state()).isEqualTo(RunState.RETRYING);
      assertThat(outside.queryForObject("SELECT MAX(next_val) FROM ticket_ids", Long.class))
          .isPositive();
    }
  }

  @Entity(name = "ticket")
  static class Ticket {
    @Id
    @TableGenerator(name = "ids", table = "ticket_ids")
    @GeneratedValue(strategy = GenerationType.TABLE, generator = "ids")
    long id;
  }

  static class Tickets {
    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource source) {
      var factory = new LocalContainerEntityManagerFactoryBean();
      factory.setDataSource(source);
      factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      factory.setManagedTypes(PersistenceManagedTypes.of(Ticket.class.getName()));
      factory.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create"));
      return factory;
    }

    @Bean
    JpaTransactionManager transactionManager(EntityManagerFactory factory) {
      return new JpaTransactionManager(factory);
    }
  }

  /** Its job fails after its body, once it has one. */
  static class Scheduling {
    private volatile Body body;

    void setBody(Body value) {
      body = value;
    }

    @ClusterJob(name = "failing", cron = "* * * * * *", backoff = "1h")
    @Transactional
    void run() throws Exception {
      if (body != null) {
        body.run();
        throw new IOException("planted");
      }
    }

    static RunRecord awaitFailure(Replica replica) {
      Supplier<Optional<RunRecord>> oldest =
          () ->
              replica.bean(Jobs.class).history("failing", 99).stream()
                  .filter(it -> it.failures() > 0)
                  .reduce((_, older) -> older);
      Await.until(() -> oldest.get().isPresent());
      assertThat(oldest.get().orElseThrow().detail()).endsWith("planted");
      return oldest.get().orElseThrow();
    }
  }

  @ParameterizedTest
  @CsvSource({"reads the signal, 2", "reads the signal of a lock, 2", "takes a lock, 1"})
  void j3_onlyAJobThatHasReadItsStopSignalRunsAgain(String how, int attempts) {
    try (Replica replica = start(List.of(Billing.class, Locked.class))) {
      boolean isTransactional = how.equals("reads the signal");
      AtomicInteger calls = new AtomicInteger();
      Runnable read =
          () -> assertThat(CurrentLeadership.find().orElseThrow().stopSignal().isSet()).isTrue();
      Body body =
          () -> {
            replica.bean(Billing.class).write("attempt " + calls.incrementAndGet());
            if (calls.get() == 1) {
              Leadership own = ForwardingLeadership.unwrap(CurrentLeadership.find().orElseThrow());
              ((FencedLeadership) own).signalStop(StopSignal.Cause.HANDOVER);
              if (isTransactional) {
                read.run();
              } else {
                replica.bean(Locked.class).run(how.startsWith("reads") ? read : () -> {});
              }
            }
          };

      assertThat(run(replica, isTransactional ? "required" : "plain", body).attempts())
          .isEqualTo(attempts);
      assertThat(entries()).hasSize(isTransactional ? 1 : attempts).endsWith("attempt " + attempts);
    }
  }

  static class Locked {
    @ClusterLock(name = "order")
    void run(Runnable body) {
      body.run();
    }
  }

  @Test
  void jobsWithoutAWritingTransactionCompleteAfterwardsAndADirectCallIsNoRun() throws Exception {
    try (Replica replica = start(List.of(Billing.class), "spring.main.lazy-initialization=true")) {
      Consumer<String> write = replica.bean(Billing.class)::write;
      run(replica, "read-only", () -> {});
      run(replica, "plain", () -> write.accept("plain"));
      replica.bean(Billing.class).required();

      assertThat(replica.bean(Jobs.class).history("required", 9)).isEmpty();
      assertThat(entries()).containsExactly("plain", "plain");
    }
  }

  @Test
  void aJobCannotCallAMethodThatAStandbyWouldSkip() {
    try (Replica replica = start(List.of(Billing.class, Relay.class))) {
      assertThatThrownBy(() -> run(replica, "plain", replica.bean(Relay.class)::relay))
          .hasMessageContaining("Call a method without @LeaderOnly");
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Jdbc.class, Maintenance.class})
  void aSuccessorWaitsForTheLeaseIfAnythingIsUnfenced(Class<?> other) {
    try (Replica replica = start(List.of(Billing.class, other))) {
      List<Revocation> seen = new ArrayList<>();
      Body body =
          () -> {
            var read =
                replica
                    .bean(Incumbent.class)
                    .coordinator()
                    .elections()
                    .find(new ElectionName("job/required"), Freshness.LINEARIZABLE);
            seen.add(read.join().value().orElseThrow().view().holder().orElseThrow().revocation());
          };

      run(replica, "required", body);

      assertThat(seen.getFirst() == Revocation.AFTER_LEASE).isEqualTo(other == Maintenance.class);
    }
  }

  @ParameterizedTest
  @CsvSource({Replica.DEFAULT_TTL + ", true", "incumbent.ttl=5s, false"})
  void aJobHasALongerLeaseUnlessTheTtlIsSet(String setting, boolean isLonger) {
    try (Replica replica = Replica.start(List.of(Billing.class, Jdbc.class), "a", url, setting)) {
      run(
          replica,
          "plain",
          () ->
              assertThat(CurrentLeadership.find().orElseThrow().remaining().toMillis() > 5_000)
                  .isEqualTo(isLonger));
    }
  }

  @Test
  void aShutdownLetsTheRunCommitAndARestartedContextHasItsJobsAgain() throws Exception {
    try (Replica replica = start(List.of(Billing.class))) {
      Billing billing = replica.bean(Billing.class);
      CountDownLatch started = new CountDownLatch(1);
      billing.setBody(() -> {
        started.countDown();
        Await.until(() -> !replica.bean(ClusterJobRegistrar.class).isRunning());
        billing.write("finished");
      });
      replica.bean(Jobs.class).runNow("required");
      Await.until(started);

      replica.context().stop();
      assertThat(entries()).containsExactly("finished");
      replica.context().start();

      assertThat(run(replica, "required", () -> {}).state()).isEqualTo(RunState.SUCCEEDED);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theEndpointShowsJobsAndControlsThemOnlyIfAllowed(boolean allowed) throws Exception {
    try (Replica replica =
        start(
            List.of(EverySecond.class),
            "tick=* * * * * *",
            "incumbent.jobs.cron-enabled=false",
            "spring.jmx.enabled=true",
            "management.endpoints.jmx.exposure.include=clusterjobs",
            allowed ? "management.endpoint.clusterjobs.access=unrestricted" : "unused=")) {
      JobTester.run(replica.bean(Jobs.class), "tick", INSTANT);
      assertThat(entries()).containsExactly(INSTANT.toString());

      assertThat(endpoint(replica, "list")).asString().contains("name=tick", "overdueSeconds=0");
      assertThat(endpoint(replica, "job", "tick"))
          .asString()
          .contains("history=[", "state=succeeded");
      assertThat(endpoint(replica, "job", "no such job")).isNull();
      if (allowed) {
        assertThat(endpoint(replica, "control", "tick", "pause"))
            .isEqualTo(Map.of("changed", true));
        assertThat(replica.bean(Jobs.class).list().getFirst().paused()).isTrue();
        assertThat(endpoint(replica, "control", "tick", "resume-without-catch-up"))
            .isEqualTo(Map.of("changed", true));
        assertThat(endpoint(replica, "control", "tick", "cancel"))
            .isEqualTo(Map.of("changed", false));
        assertThatThrownBy(() -> endpoint(replica, "control", "tick", "skip"))
            .hasMessageContaining("no scheduled run");
        assertThat(controlFor(replica, "tick", "run", "yesterday"))
            .contains("400 ", "instant is not valid");
        String past = "2020-01-31T03:00:00Z";
        assertThat(controlFor(replica, "tick", "skip", past)).contains("400 ", "takes no instant");
        assertThat(controlFor(replica, "tock", "run", past)).contains("400 ", "no such job");
        assertThat(controlFor(replica, "tick", "run", past)).isEqualTo("200 {changed=true}");
        Await.until(() -> entries().contains(past));
        replica.bean(Jobs.class).close();
        assertThat(controlFor(replica, "tick", "run", past)).startsWith("200 ");
        assertThat(controlFor(replica, "tick", "run", past))
            .contains("409 ", "changed=false", "reason=An earlier request is still waiting");
      } else {
        assertThatThrownBy(() -> endpoint(replica, "control", "tick", "pause"))
            .hasMessageContaining("control");
      }
    }
  }

  static class Nightly {
    @ClusterJob(name = "night", cron = "0 30 2 31 3 *", zone = "Europe/Berlin")
    void night() {}
  }

  @Test
  void aJobCarriesItsApplicationAndItsAdjustmentAndTheEndpointSkipsIt() {
    try (Replica replica = start(List.of(Nightly.class), "spring.application.name=shop")) {
      JobInfo job = replica.bean(Jobs.class).store().get("night");

      assertThat(job.schedule().orElseThrow().isAdjustedForDst()).isTrue();
      assertThat(outside.queryForList("SELECT runner FROM incumbent_job", String.class))
          .containsExactly("shop");
      assertThat(replica.bean(ClusterJobsEndpoint.class).control("night", "skip"))
          .isEqualTo(Map.of("skipped", job.nextRun().orElseThrow().toString()));
    }
  }

  static class Spread {
    @ClusterJob(name = "invoices", cron = "H H H H H *", zone = "Europe/Berlin")
    void invoice() {}
  }

  @Test
  void j7_hResolvesByTheJobsName() {
    try (Replica replica = start(List.of(Spread.class))) {
      assertThat(replica.bean(Jobs.class).store().get("invoices").schedule().orElseThrow())
          .hasToString("20 54 12 7 12 * Europe/Berlin adjusted for DST");
    }
  }

  private static String controlFor(Replica replica, String... arguments) {
    var response = (WebEndpointResponse<?>) endpoint(replica, "controlFor", arguments);
    return response.getStatus() + " " + response.getBody();
  }

  /** Calls an operation as the actuator has discovered it, with its parameters bound by name. */
  private static Object endpoint(Replica replica, String operation, String... arguments) {
    Map<String, Object> named = new HashMap<>();
    for (int i = 0; i < arguments.length; i++) {
      named.put(List.of("name", "action", "instant").get(i), arguments[i]);
    }
    return replica.bean(JmxEndpointsSupplier.class).getEndpoints().stream()
        .flatMap(it -> it.getOperations().stream())
        .filter(it -> it.getName().equals(operation))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(operation + " is not exposed"))
        .invoke(new InvocationContext(SecurityContext.NONE, named));
  }

  @ParameterizedTest
  @CsvSource({
    "EverySecond, tick=0 0 25 * * *, EverySecond.tick(): The cron expression",
    "OtherManager, unused=, transaction is not on the fenced DataSource",
    "MissingManager, unused=, Name one in @Transactional",
    "Billing, incumbent.jobs.history-size=0, incumbent.jobs: historySize is 0",
    "Asynchronous, unused=, Remove @Async",
    "StillLocked, unused=, Remove @SchedulerLock"
  })
  void rejectsAJobThatWouldNotRunAsDeclared(String bean, String setting, String message)
      throws Exception {
    List<Class<?>> beans = List.of(Class.forName(ClusterJobTest.class.getName() + "$" + bean));

    assertThatThrownBy(() -> start(beans, setting)).rootCause().hasMessageContaining(message);
  }

  @Test
  void rejectsAJobWithoutAFenceOutsideATest() {
    assertThatThrownBy(
            () -> Replica.start(List.of(Billing.class), "a", url, "incumbent.fenced=false"))
        .hasStackTraceContaining("needs a coordinator and a fenced DataSource");
  }

  interface Body {
    void run() throws Exception;
  }

  static class Jdbc {}

  static class Billing {
    private final JdbcTemplate jdbc;
    private final EntityManager entities;
    private volatile Body body = () -> {};

    /** Takes {@link Jobs} to show that a bean with jobs can inject it. */
    Billing(
        JdbcTemplate jdbc, ObjectProvider<EntityManagerFactory> jpa, ObjectProvider<Jobs> jobs) {
      jobs.getIfAvailable();
      this.jdbc = jdbc;
      this.entities =
          jpa.stream()
              .map(SharedEntityManagerCreator::createSharedEntityManager)
              .findAny()
              .orElse(null);
    }

    void setBody(Body value) {
      body = value;
    }

    void write(String what) {
      if (entities == null) {
        jdbc.update("INSERT INTO entry VALUES (?)", what);
      } else {
        entities.persist(new PostgresTest.Line(what));
      }
    }

    @ClusterJob(name = "required", cron = "-")
    @Transactional
    void required() throws Exception {
      body.run();
    }

    @ClusterJob(name = "requires-new", cron = "-")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    void requiresNew() throws Exception {
      body.run();
    }

    @ClusterJob(name = "read-only", cron = "-")
    @Transactional(readOnly = true)
    void readOnly() throws Exception {
      body.run();
    }

    @ClusterJob(name = "plain", cron = "-")
    void plain() throws Exception {
      body.run();
    }
  }

  static class EverySecond {
    private final JdbcTemplate jdbc;

    EverySecond(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
    }

    @ClusterJob(name = "tick", cron = "${tick}", zone = "UTC", catchUp = 1_000, backoff = "1s")
    @Transactional
    void tick(JobRun run) {
      jdbc.update("INSERT INTO entry VALUES (?)", run.scheduledFor().toString());
    }
  }

  static class Slow {
    private final JdbcTemplate jdbc;
    private final TransactionTemplate inner;

    Slow(JdbcTemplate jdbc, PlatformTransactionManager transactions) {
      this.jdbc = jdbc;
      inner = new TransactionTemplate(transactions);
      inner.setPropagationBehavior(Propagation.REQUIRES_NEW.value());
    }

    @ClusterJob(name = "slow", cron = "-", timeout = "3s")
    @Transactional
    void slow() {
      jdbc.update("INSERT INTO entry VALUES ('outer')");
      inner.executeWithoutResult(
          _ -> jdbc.execute("INSERT INTO entry VALUES ('inner'); SELECT pg_sleep(3600)"));
    }
  }

  static class OtherManager {
    @Bean
    PlatformTransactionManager transactionManager(DataSource database) {
      return new DataSourceTransactionManager(database);
    }

    @Bean(defaultCandidate = false)
    PlatformTransactionManager other() {
      return new DataSourceTransactionManager(new DriverManagerDataSource(Replica.memory("other")));
    }

    @ClusterJob(name = "elsewhere", cron = "-")
    @Transactional("other")
    void elsewhere() {}
  }

  static class MissingManager {
    @ClusterJob(name = "misspelled", cron = "-")
    @Transactional("missing")
    void run() {}
  }

  static class Relay {
    @LeaderOnly("relay")
    void relay() {}
  }

  static class Maintenance {
    private final JdbcTemplate jdbc;

    Maintenance(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
    }

    @ClusterJob(name = "vacuum", cron = "-")
    @Unfenced
    void vacuum() {
      jdbc.execute("VACUUM entry");
    }
  }

  @Retention(RetentionPolicy.RUNTIME)
  @interface SchedulerLock {}

  static class StillLocked {
    @ClusterJob(name = "locked", cron = "-")
    @SchedulerLock
    void run() {}
  }

  static class Asynchronous {
    @ClusterJob(name = "async", cron = "-")
    @Async
    void run() {}
  }
}
