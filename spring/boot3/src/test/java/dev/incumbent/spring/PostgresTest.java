package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.core.task.TaskDecorator;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The fence, the pool and the schema, against a real PostgreSQL. */
@Isolated
@Tag("spring")
@Tag("ci")
class PostgresTest {
  private static final String POOL = "spring.datasource.hikari.maximum-pool-size=";

  private static PostgresServer server;

  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String schema = "incumbent_test_" + UUID.randomUUID().toString().replace("-", "");
  private final String url = server.url(server.port()) + "&currentSchema=" + schema;
  private final JdbcTemplate outside = new JdbcTemplate(new DriverManagerDataSource(url));

  @BeforeAll
  static void startServer() throws Exception {
    server = PostgresServer.begin();
  }

  @AfterAll
  static void stopServer() throws Exception {
    server.stop();
  }

  @BeforeEach
  void createSchema() {
    outside.execute("CREATE SCHEMA " + schema + "; CREATE TABLE entry (what TEXT)");
  }

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  private Replica start(Class<?>... beans) {
    return Replica.start(
        List.of(beans), "a", url, "incumbent.coordinator=" + coordinator.uri(), "incumbent.ttl=1m");
  }

  private Replica startInDatabase(String... settings) {
    return Replica.start(List.of(Jobs.class), "a", url, settings);
  }

  private List<String> entries() {
    return outside.queryForList("SELECT what FROM entry", String.class);
  }

  private static Runnable write(Replica replica, String what) {
    JdbcTemplate jdbc = replica.bean(JdbcTemplate.class);
    return () -> jdbc.update("INSERT INTO entry VALUES (?)", what);
  }

  @ParameterizedTest
  @ValueSource(classes = {Plain.class, BehindLazyProxy.class})
  void s3_everyPropagationOfCallerAndJobWritesAsLeaderAndNotAfterwards(Class<?> dataSource) {
    String chosen = dataSource == Plain.class ? "dataSource" : "writer";
    try (Replica replica =
        Replica.start(
            List.of(Jobs.class, dataSource),
            "a",
            url,
            "incumbent.coordinator=" + coordinator.uri(),
            "incumbent.data-source=" + chosen,
            "incumbent.ttl=1m")) {
      List<String> written =
          callEveryCombination(replica, "", IllegalTransactionStateException.class);
      // Spring itself rejects MANDATORY without a transaction, and NEVER within one.
      assertThat(written).hasSize(7 * 8 - 3 - 4);
      assertThat(entries()).containsExactlyInAnyOrderElementsOf(written);

      // A stale token would end the leadership, and only the first call would reach the fence.
      outside.update("UPDATE incumbent_fence SET cluster_id = 'another'");
      assertThat(callEveryCombination(replica, "moved ", RejectedException.class)).isEmpty();
      assertThat(entries()).containsExactlyInAnyOrderElementsOf(written);
    }
  }

  /** Each caller has used its connection before the call. Returns the calls that succeeded. */
  private static List<String> callEveryCombination(
      Replica replica, String label, Class<?> failure) {
    Jobs jobs = replica.bean(Jobs.class);
    Map<String, Consumer<Runnable>> methods =
        Map.of(
            "none", jobs::run,
            "REQUIRED", jobs::required,
            "SUPPORTS", jobs::supports,
            "MANDATORY", jobs::mandatory,
            "REQUIRES_NEW", jobs::requiresNew,
            "NOT_SUPPORTED", jobs::notSupported,
            "NEVER", jobs::never,
            "NESTED", jobs::nested);
    List<String> succeeded = new ArrayList<>();
    for (Propagation caller : Propagation.values()) {
      methods.forEach((job, method) -> {
        String what = label + caller + " calls " + job;
        Throwable thrown =
            catchThrowable(
                () -> within(replica, caller, () -> method.accept(write(replica, what))));
        if (thrown == null) {
          succeeded.add(what);
        } else {
          assertThat(thrown)
              .as(what)
              .isInstanceOfAny(failure, IllegalTransactionStateException.class);
        }
      });
    }
    return succeeded;
  }

  private static void within(Replica replica, Propagation propagation, Runnable work) {
    PlatformTransactionManager manager = replica.bean(PlatformTransactionManager.class);
    TransactionTemplate caller = new TransactionTemplate(manager);
    caller.setPropagationBehavior(propagation.value());
    Runnable call =
        () ->
            caller.executeWithoutResult(_ -> {
              replica.bean(JdbcTemplate.class).execute("SELECT 1");
              work.run();
            });
    if (propagation == Propagation.MANDATORY) {
      new TransactionTemplate(manager).executeWithoutResult(_ -> call.run());
    } else {
      call.run();
    }
  }

  @Test
  void s3_whatJpaWritesAtTheCallersCommitIsFenced() {
    try (Replica replica = start(Jobs.class, Jpa.class)) {
      EntityManager entities =
          SharedEntityManagerCreator.createSharedEntityManager(
              replica.bean(EntityManagerFactory.class));
      Jobs jobs = replica.bean(Jobs.class);
      within(
          replica,
          Propagation.REQUIRED,
          () -> jobs.required(() -> entities.persist(new Line("current"))));

      Runnable pausedBeforeCommit =
          () -> {
            jobs.required(() -> entities.persist(new Line("stale")));
            replica.pause(coordinator);
          };

      assertThatThrownBy(() -> within(replica, Propagation.REQUIRED, pausedBeforeCommit))
          .isInstanceOf(RuntimeException.class);
      assertThat(entries()).containsExactly("current");
    }
  }

  @Test
  void aCallersTransactionThatTheJobDoesNotJoinOutlivesTheLeadership() {
    try (Replica replica = start(Jobs.class)) {
      within(
          replica,
          Propagation.REQUIRED,
          () -> {
            replica.bean(Jobs.class).requiresNew(write(replica, "job"));
            replica.pause(coordinator);
            write(replica, "caller").run();
          });
      assertThat(entries()).containsExactlyInAnyOrder("job", "caller");
    }
  }

  /** Spring Boot opens a view for each web request if JPA is present. */
  @Test
  void s3_aJobInAnOpenViewIsFencedAndTheRestOfTheRequestIsNot() {
    try (Replica replica = start(Jobs.class, Jpa.class)) {
      EntityManagerFactory factory = replica.bean(EntityManagerFactory.class);
      Jobs jobs = replica.bean(Jobs.class);
      try (EntityManager view = factory.createEntityManager()) {
        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
        jobs.required(write(replica, "job"));
        replica.pause(coordinator);
        assertThatThrownBy(() -> jobs.required(write(replica, "stale")))
            .isInstanceOf(StaleTokenException.class);
        within(replica, Propagation.REQUIRED, write(replica, "request"));
      } finally {
        TransactionSynchronizationManager.unbindResource(factory);
      }
      assertThat(entries()).containsExactlyInAnyOrder("job", "request");
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {DefaultAsync.class, OrderedAsync.class, FirstAsync.class})
  void s3_anAsyncJobIsFencedInAnyOrder(Class<?> async) throws Exception {
    try (Replica replica = start(Jobs.class, async)) {
      Jobs jobs = replica.bean(Jobs.class);
      assertThat(Await.answer(jobs.async(write(replica, "current"))))
          .isNotSameAs(Thread.currentThread());
      replica.pause(coordinator);
      assertThatThrownBy(() -> Await.answer(jobs.async(write(replica, "stale"))))
          .hasCauseInstanceOf(StaleTokenException.class);
      assertThat(entries()).containsExactly("current");
    }
  }

  @Test
  void s3_theTaskDecoratorFencesAsyncMethodsThatAJobCalls() {
    try (Replica replica = start(Jobs.class, Helper.class, DefaultAsync.class, Decorated.class)) {
      Jobs jobs = replica.bean(Jobs.class);
      Helper helper = replica.bean(Helper.class);
      jobs.run(() -> helper.async(write(replica, "current")).join());
      replica.pause(coordinator);
      assertThatThrownBy(() -> jobs.run(() -> helper.async(write(replica, "stale")).join()))
          .hasCauseInstanceOf(StaleTokenException.class);
      assertThat(entries()).containsExactly("current");
    }
  }

  @Test
  void s3_aCallThatAnAspectMovesToAnotherThreadIsRejected() {
    try (Replica replica = start(Jobs.class, ThreadHopping.class)) {
      assertThatThrownBy(() -> replica.bean(Jobs.class).run(write(replica, "unfenced")))
          .hasMessageContaining("Jobs.run() cannot be fenced");
      assertThat(entries()).isEmpty();
    }
  }

  @Test
  void anUnfencedMethodCanVacuumAndOnlyItIsUnfenced() {
    try (Replica replica = start(Jobs.class, Helper.class, Maintenance.class)) {
      Runnable vacuum = () -> replica.bean(JdbcTemplate.class).execute("VACUUM entry");
      Jobs jobs = replica.bean(Jobs.class);
      Maintenance maintenance = replica.bean(Maintenance.class);
      assertThatThrownBy(() -> jobs.run(vacuum))
          .rootCause()
          .hasMessageContainingAll("VACUUM", "@Unfenced");

      maintenance.job(vacuum);
      jobs.run(() -> maintenance.step(vacuum));

      var read =
          coordinator
              .connect()
              .coordinator()
              .elections()
              .find(new ElectionName("job"), Freshness.LINEARIZABLE);
      assertThat(read.join().value().orElseThrow().view().holder().orElseThrow().revocation())
          .isEqualTo(Revocation.AFTER_LEASE);
      replica.pause(coordinator);
      assertThatThrownBy(() -> maintenance.job(() -> jobs.run(write(replica, "stale"))))
          .isInstanceOf(StaleTokenException.class);
    }
  }

  @Test
  void aTransactionCanBeIdleForLongerThanTheLease() {
    try (Replica replica = startInDatabase("incumbent.ttl=3s")) {
      Jobs jobs = replica.bean(Jobs.class);
      jobs.required(() -> {
        write(replica, "before").run();
        long endNanos = System.nanoTime() + Duration.ofSeconds(4).toNanos();
        jobs.requiresNew(write(replica, "item"));
        Await.until(() -> System.nanoTime() - endNanos > 0);
        write(replica, "after").run();
      });
      assertThat(entries()).containsExactlyInAnyOrder("before", "item", "after");
    }
  }

  @Test
  void aRoleThatCannotEndSessionsGetsAWarningThatNamesTheClaimsProperty() throws Exception {
    // It has a superuser's tables, so its sessions count as a superuser's, but it is none.
    outside.execute("CREATE ROLE deputy LOGIN IN ROLE postgres");
    String deputy = url.replace("user=postgres", "user=deputy");
    String elections = "incumbent.coordinator=" + coordinator.uri();
    try (Replica replica = Replica.start(List.of(Jobs.class), "a", deputy, elections)) {
      replica.awaitLeading();
      Await.until(() -> log.text().contains("incumbent.claims-data-source"));
    }
  }

  @Test
  void claimsUseTheirOwnDataSourceWhileTheApplicationsPoolIsEmpty() throws Exception {
    try (Replica replica =
        Replica.start(
            List.of(Jobs.class, Claims.class),
            "a",
            url,
            "incumbent.coordinator=" + coordinator.uri(),
            "incumbent.claims-data-source=claims",
            POOL + 1)) {
      assertLeadsAgainWithAnEmptyPool(replica);
    }
  }

  @Test
  void aClaimDoesNotQueueBehindTheApplication() throws Exception {
    try (Replica replica = startInDatabase()) {
      HikariDataSource pool = replica.bean(HikariDataSource.class);
      replica.awaitLeading();
      Await.until(() -> pool.getHikariPoolMXBean().getActiveConnections() >= 4);
      assertLeadsAgainWithAnEmptyPool(replica);
    }
  }

  private static void assertLeadsAgainWithAnEmptyPool(Replica replica) throws SQLException {
    replica.awaitLeading();
    Leadership first = replica.leadership();
    HikariDataSource pool = replica.bean(HikariDataSource.class);
    List<Connection> taken = new ArrayList<>();
    try {
      // The pool has no MXBean until its first connection starts it.
      do {
        taken.add(pool.getConnection());
      } while (pool.getHikariPoolMXBean().getActiveConnections() < pool.getMaximumPoolSize());
      replica.revoke();
      LeaderElections elections = replica.bean(LeaderElections.class);
      Await.until(() -> elections.findLeadership("job").filter(it -> it != first).isPresent());
    } finally {
      for (Connection connection : taken) {
        connection.close();
      }
    }
  }

  @Test
  void aPoolThatLeavesTheApplicationNothingFailsTheStart() {
    String remedy = "maximum-pool-size to at least 4 (9 or more is recommended)";
    assertThatThrownBy(() -> startInDatabase(POOL + 1)).hasStackTraceContaining(remedy);
    assertThatThrownBy(() -> startInDatabase(POOL + 3)).hasStackTraceContaining(remedy);
  }

  @Test
  void aTightPoolWorksWithAWarning() {
    try (Replica replica = startInDatabase(POOL + 4)) {
      replica.bean(Jobs.class).required(write(replica, "job"));
      assertThat(replica.bean(ReplicaStatus.class).details()).containsKey("elections");
      write(replica, "request").run();
      assertThat(entries()).hasSize(2);
      assertThat(log.text()).containsOnlyOnce("The connection pool is too small");
    }
  }

  @Test
  void aCleanStartAndShutdownLogNoWarning() {
    try (Replica replica = Replica.start(List.of(ShutdownTest.Jobs.class), "a", url)) {
      replica.bean(ShutdownTest.Jobs.class).idle();
    }
    assertThat(log.text()).contains("Stopped leading").doesNotContain("WARN", "ERROR");
  }

  @Test
  void fastFailoverMakesTheLeaderAdvertiseItsLockAndExcludesUnfencedMethods() {
    String fast = "incumbent.fast-failover=true";
    String advertised = "SELECT position('lock=' IN body) > 0 FROM incumbent_election";
    try (Replica replica = startInDatabase(fast)) {
      replica.bean(Jobs.class).run(write(replica, "led"));
      Await.until(() -> outside.queryForList(advertised, Boolean.class).contains(true));
    }
    assertThatThrownBy(() -> Replica.start(List.of(Maintenance.class), "a", url, fast))
        .hasStackTraceContaining("could run an @Unfenced method on two replicas");
  }

  @Test
  void theSchemaSettingLetsAJobSwitchToATenantsSchema() {
    String tenant = schema + "_tenant";
    String tables = schema + "_incumbent";
    outside.execute("CREATE SCHEMA " + tenant + "; CREATE TABLE " + tenant + ".entry (what TEXT)");
    try (Replica replica = startInDatabase("incumbent.schema=" + tables)) {
      ConnectionCallback<Integer> insert =
          connection -> {
            connection.setSchema(tenant);
            try (var statement = connection.createStatement()) {
              return statement.executeUpdate("INSERT INTO entry VALUES ('tenant')");
            }
          };
      replica.bean(Jobs.class).run(() -> replica.bean(JdbcTemplate.class).execute(insert));
    }
    assertThat(outside.queryForList("SELECT what FROM " + tenant + ".entry")).hasSize(1);
    assertThat(
            outside.queryForList(
                "SELECT tablename FROM pg_tables WHERE schemaname = ?", String.class, tables))
        .containsExactlyInAnyOrder(
            "incumbent_fence", "incumbent_election", "incumbent_coordinator");
  }

  static class Jobs {
    @LeaderOnly("job")
    public void run(Runnable work) {
      work.run();
    }

    @LeaderOnly("job")
    @Transactional(propagation = Propagation.REQUIRED)
    public void required(Runnable work) {
      work.run();
    }

    @LeaderOnly("job")
    @Transactional(propagation = Propagation.SUPPORTS)
    public void supports(Runnable work) {
      work.run();
    }

    @LeaderOnly("job")
    @Transactional(propagation = Propagation.MANDATORY)
    public void mandatory(Runnable work) {
      work.run();
    }

    @LeaderOnly("job")
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void requiresNew(Runnable work) {
      work.run();
    }

    @LeaderOnly("job")
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    public void notSupported(Runnable work) {
      work.run();
    }

    @LeaderOnly("job")
    @Transactional(propagation = Propagation.NEVER)
    public void never(Runnable work) {
      work.run();
    }

    @LeaderOnly("job")
    @Transactional(propagation = Propagation.NESTED)
    public void nested(Runnable work) {
      work.run();
    }

    @Async
    @LeaderOnly("job")
    @Transactional
    public CompletableFuture<Thread> async(Runnable work) {
      work.run();
      return CompletableFuture.completedFuture(Thread.currentThread());
    }
  }

  static class Helper {
    @Async
    public CompletableFuture<Boolean> async(Runnable work) {
      work.run();
      return CompletableFuture.completedFuture(true);
    }
  }

  static class Maintenance {
    @LeaderOnly("job")
    @Unfenced
    public void job(Runnable work) {
      work.run();
    }

    @Unfenced
    public void step(Runnable work) {
      work.run();
    }
  }

  static class Plain {}

  static class BehindLazyProxy {
    @Bean
    HikariDataSource writer(@Value("${spring.datasource.url}") String url) {
      HikariDataSource pool = new HikariDataSource();
      pool.setJdbcUrl(url);
      return pool;
    }

    @Bean
    @Primary
    DataSource dataSource(@Qualifier("writer") DataSource writer) {
      return new LazyConnectionDataSourceProxy(writer);
    }
  }

  static class Claims {
    @Bean(defaultCandidate = false)
    DataSource claims(@Value("${spring.datasource.url}") String url) {
      return new DriverManagerDataSource(url);
    }
  }

  @EnableAsync
  static class DefaultAsync {}

  @EnableAsync(order = 0)
  static class OrderedAsync {}

  @EnableAsync(order = Ordered.HIGHEST_PRECEDENCE)
  static class FirstAsync {}

  static class Decorated {
    @Bean
    TaskDecorator leadershipDecorator() {
      return CurrentLeadership::wrap;
    }
  }

  static class ThreadHopping {
    /** As an aspect for time limits or bulkheads does. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor onAnotherThread() {
      MethodInterceptor advice =
          call ->
              CompletableFuture.supplyAsync(
                      () -> {
                        try {
                          return call.proceed();
                        } catch (Throwable t) {
                          throw new IllegalStateException(t);
                        }
                      })
                  .join();
      NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(advice);
      advisor.setMappedName("run");
      advisor.setClassFilter(Jobs.class::isAssignableFrom);
      return advisor;
    }
  }

  static class Jpa {
    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource database) {
      LocalContainerEntityManagerFactoryBean entities =
          new LocalContainerEntityManagerFactoryBean();
      entities.setDataSource(database);
      entities.setManagedTypes(PersistenceManagedTypes.of(Line.class.getName()));
      entities.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      return entities;
    }

    @Bean
    PlatformTransactionManager transactionManager(EntityManagerFactory entities) {
      return new JpaTransactionManager(entities);
    }
  }

  @Entity
  @Table(name = "entry")
  static class Line {
    @Id String what = "";

    Line() {}

    Line(String what) {
      this.what = what;
    }
  }
}
