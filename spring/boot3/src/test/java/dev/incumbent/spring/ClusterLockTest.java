package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.locks.LockExpiredException;
import dev.incumbent.locks.LockTimeoutException;
import dev.incumbent.locks.Locks;
import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.hibernate.engine.spi.SessionImplementor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.Advisor;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Role;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.scheduling.annotation.Async;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** {@link ClusterLock} and {@link ClusterLocks}, on H2. */
@Timeout(240)
@Tag("spring")
@Tag("ci")
class ClusterLockTest {
  static final Duration PATIENCE = Duration.ofMinutes(1);

  final TestCoordinator coordinator = TestCoordinator.start();
  final ExecutorService threads = Executors.newCachedThreadPool();
  final String url = newDatabase();
  final JdbcTemplate outside = new JdbcTemplate(new DriverManagerDataSource(url));

  String newDatabase() {
    return Replica.memory(UUID.randomUUID() + ";USER=sa");
  }

  @BeforeEach
  void createTable() {
    outside.execute("CREATE TABLE entry (what TEXT)");
  }

  @AfterEach
  void close() {
    threads.shutdownNow();
    coordinator.close();
  }

  private Replica start(List<Class<?>> beans, String... properties) {
    Stream<String> common =
        Stream.of("incumbent.coordinator=" + coordinator.uri(), "incumbent.ttl=1m");
    return Replica.start(
        Stream.concat(Stream.of(Orders.class), beans.stream()).toList(),
        "a",
        url,
        Stream.concat(common, Stream.of(properties)).toArray(String[]::new));
  }

  Replica start(Class<?>... beans) {
    return start(List.of(beans));
  }

  List<String> entries() {
    return outside.queryForList("SELECT what FROM entry", String.class);
  }

  static int write(Replica replica, String what) {
    return replica.bean(JdbcTemplate.class).update("INSERT INTO entry VALUES (?)", what);
  }

  static Leadership current() {
    return CurrentLeadership.find().orElseThrow();
  }

  private static Locks locks(Replica replica) {
    return replica.bean(ClusterLocks.class).builder("orders").build();
  }

  @Test
  void commitsBeforeTheReleaseAndRejectsAPausedHolder() throws Exception {
    try (Replica a = start(TransactionsFirst.class)) {
      Orders orders = a.bean(Orders.class);
      String election = locks(a).electionOf(7).value();
      List<String> committedUnder = new ArrayList<>();
      TransactionSynchronization afterCommit =
          new TransactionSynchronization() {
            @Override
            public void afterCommit() {
              committedUnder.add(current().election().value());
            }
          };
      orders.charge(
          7,
          () -> {
            TransactionSynchronizationManager.registerSynchronization(afterCommit);
            return write(a, "current");
          });
      assertThat(committedUnder).containsExactly(election);

      List<Runnable> wake = new ArrayList<>();
      Callable<Object> paused = () -> wake.add(coordinator.pause(election)) && write(a, "x") > 0;
      assertThatThrownBy(() -> orders.charge(7, paused)).isInstanceOf(StaleTokenException.class);
      wake.forEach(Runnable::run);
      assertThat(entries()).containsExactly("current");
    }
  }

  @Test
  void passesExceptionsOnAndReportsItsOwn() throws Exception {
    try (Replica a = start()) {
      Orders orders = a.bean(Orders.class);
      for (Exception own : List.of(new IOException(), new InterruptedException())) {
        assertThatThrownBy(() -> orders.charge(7, () -> raise(own))).isSameAs(own);
      }
      for (Object key : new Object[] {null, "", List.of(1, 2.5), new byte[] {1}}) {
        assertThatThrownBy(() -> orders.tryKeys(key))
            .isInstanceOf(IllegalArgumentException.class)
            .hasMessageContaining("@ClusterLock on Orders.tryKeys(): Invalid key #keys");
      }
      Callable<Object> interrupted =
          () -> {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> orders.tryKeys(7)).isInstanceOf(UnavailableException.class);
            return assertThatThrownBy(() -> orders.charge(7, () -> 0))
                .isInstanceOf(InterruptedException.class);
          };
      orders.charge(7, () -> threads.submit(interrupted).get());
    }
  }

  private static Object raise(Exception failure) throws Exception {
    throw failure;
  }

  @Test
  void locksSeveralKeysAndReentersThemInsideItsTransaction() throws Exception {
    try (Replica a = start()) {
      Orders orders = a.bean(Orders.class);
      orders.transfer(
          1,
          2,
          () -> {
            for (Object keys : List.of(1, new long[] {2, 3})) {
              assertThatThrownBy(() -> threads.submit(() -> orders.tryKeys(keys)).get())
                  .hasCauseInstanceOf(LockTimeoutException.class);
            }
            assertThatThrownBy(() -> orders.tryKeys(3)).hasMessageContaining("can deadlock");
            orders.charge(1, () -> write(a, "from"));
            return orders.charge(2, () -> write(a, "to"));
          });
      assertThat(entries()).containsExactly("from", "to");
    }
  }

  @Test
  void rejectsALockInATransaction() {
    try (Replica a = start()) {
      TransactionTemplate untouched = a.bean(TransactionTemplate.class);
      assertThatThrownBy(() -> untouched.execute(_ -> a.bean(Orders.class).tryKeys(7)))
          .isInstanceOf(RejectedException.class)
          .hasMessageContaining("Put @ClusterLock on the method that begins the transaction");
    }
    try (Replica a = start(List.of(), "incumbent.fenced=false")) {
      TransactionTemplate untouched = a.bean(TransactionTemplate.class);
      assertThatThrownBy(() -> untouched.execute(_ -> a.bean(Orders.class).tryKeys(7)))
          .as("the properties of a test change nothing")
          .isInstanceOf(RejectedException.class);
    }
  }

  @Test
  void aJobLocksOutsideItsTransaction() throws Exception {
    try (Replica a = start(Nightly.class)) {
      Jobs jobs = a.bean(Jobs.class);
      JobTester.run(jobs, "locked", Instant.EPOCH);
      JobTester.run(jobs, "caller", Instant.EPOCH);
      assertThatThrownBy(() -> JobTester.run(jobs, "transactional", Instant.EPOCH))
          .hasStackTraceContaining("Nightly.transactional, which would commit after the release");
      assertThat(entries()).containsExactly("locked", "caller");
    }
  }

  @Test
  void aLeadersWorkFinishesInsideALockAfterTheStopSignal() throws Exception {
    try (Replica a = start()) {
      Orders orders = a.bean(Orders.class);
      Callable<Object> transaction =
          () -> {
            write(a, "lock");
            orders.lead(() -> write(a, "leader"));
            coordinator.revoke("job");
            orders.lead(() -> write(a, "stopping"));
            return 0;
          };
      orders.leadAndLock(() -> orders.charge(7, transaction));
      assertThat(entries()).containsExactly("lock", "leader", "stopping");
    }
  }

  @Test
  void aShardsMethodKnowsItsShardInsideALock() {
    try (Replica a = start(List.of(Tenants.class), "incumbent.shards.tenants.count=2")) {
      Await.until(() -> a.bean(Shards.class).owned().size() == 2);
      List<String> seen = new ArrayList<>();
      a.bean(Tenants.class)
          .sweep(() -> seen.add(current().election().value() + Shard.current().number()));
      assertThat(seen).containsExactlyInAnyOrder("sweep0", "sweep1");
    }
  }

  @Test
  void readsAgainWhatAnOpenViewLoadedBeforeTheLock() throws Exception {
    try (Replica a = start(PostgresTest.Jpa.class)) {
      EntityManagerFactory factory = a.bean(EntityManagerFactory.class);
      EntityManager shared = SharedEntityManagerCreator.createSharedEntityManager(factory);
      Callable<Object> find = () -> shared.find(PostgresTest.Line.class, "old");
      outside.update("INSERT INTO entry VALUES ('old')");
      try (EntityManager view = factory.createEntityManager()) {
        TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(view));
        assertThat(find.call()).isNotNull();
        outside.update("DELETE FROM entry");

        assertThat(a.bean(Orders.class).charge(7, find)).isNull();
        assertThat(locks(a).<Object, Exception>call(7, PATIENCE, _ -> find.call())).isNull();
        assertThat(find.call()).isNull();
      } finally {
        TransactionSynchronizationManager.unbindResource(factory);
      }
    }
  }

  @Test
  void anOpenViewKeepsNoConnectionWhileItWaitsUnlessAResultIsOpen() throws Exception {
    try (Replica a = start(List.of(PostgresTest.Jpa.class), "wait=0s")) {
      EntityManagerFactory factory = a.bean(EntityManagerFactory.class);
      Orders orders = a.bean(Orders.class);
      outside.update("INSERT INTO entry VALUES ('one'), ('two')");
      Callable<Object> request =
          () -> {
            try (EntityManager view = factory.createEntityManager()) {
              TransactionSynchronizationManager.bindResource(
                  factory, new EntityManagerHolder(view));
              var connection =
                  view.unwrap(SessionImplementor.class).getJdbcCoordinator().getLogicalConnection();
              view.find(PostgresTest.Line.class, "one");
              assertThat(connection.isPhysicallyConnected()).isTrue();
              assertThatThrownBy(() -> orders.charge(7, () -> 0))
                  .isInstanceOf(LockTimeoutException.class);
              assertThat(connection.isPhysicallyConnected()).isFalse();

              try (Stream<?> rows = view.createNativeQuery("TABLE entry").getResultStream()) {
                return assertThat(
                        rows.map(_ -> catchThrowable(() -> orders.charge(7, () -> 0))).toList())
                    .hasSize(2)
                    .hasOnlyElementsOfType(LockTimeoutException.class);
              }
            } finally {
              TransactionSynchronizationManager.unbindResource(factory);
            }
          };
      locks(a).call(7, PATIENCE, _ -> threads.submit(request).get());
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {PostgresTest.DefaultAsync.class, PostgresTest.FirstAsync.class})
  void locksInsideAsyncAndOutsideRetriesAndCaches(Class<?> async) throws Exception {
    try (Replica a = start(async, Advice.class, Advised.class)) {
      Advised advised = a.bean(Advised.class);
      assertThat(Await.answer(advised.async()).election().value()).isEqualTo("advised");
      assertThat(advised.cached()).isSameAs(advised.cached());
      Callable<Object> hit =
          () -> assertThatThrownBy(advised::cached).isInstanceOf(LockTimeoutException.class);
      advised.retried(() -> threads.submit(hit).get());

      List<Leadership> attempts = new ArrayList<>();
      Callable<Object> flaky =
          () -> {
            attempts.add(current());
            if (attempts.size() == 1) {
              throw new IOException();
            }
            current().giveUp("as if the lease had ended");
            return "charged";
          };
      assertThatThrownBy(() -> advised.retried(flaky))
          .isInstanceOfSatisfying(
              LockExpiredException.class, it -> assertThat(it.result()).isEqualTo("charged"));
      assertThat(attempts).hasSize(2).containsOnly(attempts.getFirst());
    }
  }

  @Test
  void rejectsALeadersLockIfTheOrderOfAsyncPutsItsTransactionFirst() {
    try (Replica a = start(PostgresTest.FirstAsync.class, Advised.class)) {
      var _ = coordinator.awaitLeadership("job");
      assertThatThrownBy(a.bean(Advised.class)::leadAndLock).isInstanceOf(RejectedException.class);
    }
  }

  @Test
  void locksThroughoutAGracefulShutdown() {
    Draining draining;
    try (Replica a = Replica.start(List.of(Orders.class, Draining.class), "a", url)) {
      draining = a.bean(Draining.class);
    }
    assertThat(draining.locks).hasSize(2);
  }

  @EnableTransactionManagement(order = Ordered.HIGHEST_PRECEDENCE, proxyTargetClass = true)
  static class TransactionsFirst {}

  @EnableCaching
  static class Advice {
    @Bean
    CacheManager caches() {
      return new ConcurrentMapCacheManager();
    }

    /** Repeats a call after any exception, as {@code @Retryable} does by default. */
    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor retry() {
      MethodInterceptor twice =
          call -> {
            try {
              return ((ProxyMethodInvocation) call).invocableClone().proceed();
            } catch (Exception _) {
              return call.proceed();
            }
          };
      NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(twice);
      advisor.setMappedName("retried");
      advisor.setOrder(Ordered.HIGHEST_PRECEDENCE);
      return advisor;
    }
  }

  static class Orders {
    @ClusterLock(name = "${group:orders}", key = "#id", waitFor = "${wait:1m}")
    @Transactional
    public Object charge(long id, Callable<Object> work) throws Exception {
      return work.call();
    }

    @ClusterLock(name = "orders", key = "{#from, #p1}", waitFor = "1m")
    @Transactional
    public Object transfer(long from, long to, Callable<Object> work) throws Exception {
      return work.call();
    }

    @ClusterLock(name = "orders", key = "#keys", waitFor = "0s")
    public Leadership tryKeys(Object keys) {
      return current();
    }

    @LeaderOnly("job")
    @ClusterLock(name = "report", waitFor = "1m")
    public Object leadAndLock(Callable<Object> work) throws Exception {
      return work.call();
    }

    @LeaderOnly("job")
    public void lead(Runnable work) {
      work.run();
    }

    @ClusterLock(name = "maintenance", waitFor = "1m", maxHold = "1s")
    @Unfenced
    public Object maintain(Callable<Object> work) throws Exception {
      return work.call();
    }
  }

  static class Tenants {
    @PerShard("tenants")
    @ClusterLock(name = "sweep", waitFor = "1m")
    @Transactional
    public void sweep(Runnable work) {
      work.run();
    }
  }

  static class Advised {
    @Async
    @ClusterLock(name = "advised", waitFor = "1m")
    public CompletableFuture<Leadership> async() {
      return CompletableFuture.completedFuture(current());
    }

    @LeaderOnly("job")
    @ClusterLock(name = "advised", waitFor = "1m")
    @Transactional
    public void leadAndLock() {}

    @Cacheable("values")
    @ClusterLock(name = "advised", waitFor = "0s")
    public Object cached() {
      return new Object();
    }

    @ClusterLock(name = "advised", waitFor = "1m")
    public Object retried(Callable<Object> work) throws Exception {
      return work.call();
    }
  }

  static class Nightly {
    private final Orders orders;
    private final JdbcTemplate jdbc;

    Nightly(Orders orders, JdbcTemplate jdbc) {
      this.orders = orders;
      this.jdbc = jdbc;
    }

    @ClusterJob(name = "locked", cron = "-")
    @ClusterLock(name = "report", waitFor = "1m")
    @Transactional
    public void locked() {
      jdbc.update("INSERT INTO entry VALUES ('locked')");
    }

    @ClusterJob(name = "caller", cron = "-")
    public void caller() throws Exception {
      orders.charge(7, () -> jdbc.update("INSERT INTO entry VALUES ('caller')"));
    }

    @ClusterJob(name = "transactional", cron = "-")
    @Transactional
    public void transactional() throws Exception {
      caller();
    }
  }

  /** Locks after the web server's phase, and again while the beans are destroyed. */
  static class Draining implements SmartLifecycle, DisposableBean {
    final List<Leadership> locks = new CopyOnWriteArrayList<>();
    private final Orders orders;

    Draining(Orders orders) {
      this.orders = orders;
    }

    @Override
    public void start() {}

    @Override
    public void stop() {
      locks.add(orders.tryKeys(1));
    }

    @Override
    public void destroy() {
      locks.add(orders.tryKeys(2));
    }

    @Override
    public boolean isRunning() {
      return true;
    }

    @Override
    public int getPhase() {
      return 0;
    }
  }
}
