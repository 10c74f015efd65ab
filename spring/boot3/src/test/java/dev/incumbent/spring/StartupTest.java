package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.context.ApplicationContextException;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.support.SimpleThreadScope;
import org.springframework.core.env.Environment;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/** What an application needs to start, what it is told if it cannot, and what it leaves behind. */
@Tag("spring")
@Isolated
class StartupTest {
  private static final String MIGRATED = "incumbent.create-tables=false";
  private static final String SHARDS = "incumbent.shards.tenants.count=1";
  private static final Set<String> RAN = ConcurrentHashMap.newKeySet();

  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final String database = Replica.memory("startup" + System.nanoTime());
  private final String missing = database + ";IFEXISTS=TRUE";

  @BeforeEach
  void forgetRuns() {
    RAN.clear();
  }

  private static Replica start(List<Class<?>> beans, String url, String... properties) {
    return Replica.start(beans, "a", url, properties);
  }

  private static void awaitWork(Replica replica) {
    replica.bean(Jobs.class).runNow("bill");
    Await.until(() -> RAN.containsAll(List.of("relay", "bill")));
  }

  @Test
  void createsItsBeansWithoutADatabaseAndConnectsWhenTheContextStarts() {
    List<Class<?>> beans = List.of(Work.class, Sharded.class, Locked.class, LateDatabase.class);
    Incumbent incumbent;
    try (Replica replica = start(beans, missing, MIGRATED, SHARDS, Replica.DEFAULT_TTL)) {
      awaitWork(replica);
      Await.until(() -> RAN.contains("shard"));
      replica.bean(Locked.class).pay(7);
      assertThat(RAN).contains("pay");
      assertThat(replica.bean(HikariDataSource.class).getMaximumPoolSize()).isEqualTo(14);
      assertThat(log.text()).doesNotContain("cannot get a connection");
      incumbent = replica.bean(Incumbent.class);
    }
    assertThat(incumbent.coordinator().health().state()).isEqualTo(CoordinatorHealth.State.CLOSED);
  }

  @Test
  void keepsTheProblemsThatWereReportedBeforeItConnected() {
    try (Replica replica = start(List.of(Reporter.class), database, MIGRATED)) {
      assertThat(replica.bean(Incumbent.class).coordinator().problems())
          .extracting(WorkProblem::toString)
          .singleElement()
          .asString()
          .contains("early");
    }
  }

  @Test
  void aBeanThatUsesTheElectionsWhileItIsCreatedConnectsThem() {
    try (Replica replica = start(List.of(EarlyUser.class), database, MIGRATED)) {
      Await.until(() -> RAN.contains("early") && replica.bean(ReplicaStatus.class).isConnected());
    }
  }

  @Test
  void aRealStartStillFailsWithoutADatabaseBeforeAnyWork() {
    assertThatThrownBy(() -> start(List.of(Work.class, Listener.class), missing, MIGRATED))
        .isInstanceOf(ApplicationContextException.class)
        .hasCauseInstanceOf(UnavailableException.class)
        .cause()
        .hasMessageContaining("cannot get a connection from the application's data source");
    assertThat(RAN).isEmpty();
  }

  @Test
  void aRealStartStillFailsWithALeaseThatTheClientWouldIgnore() {
    assertThatThrownBy(() -> start(List.of(Locked.class), database, MIGRATED))
        .rootCause()
        .hasMessageContaining("The lease of 45000 ms would be ignored");
  }

  @Test
  void aRealStartStillFailsWithAPoolThatIsTooSmall() {
    String size = "spring.datasource.hikari.maximum-pool-size=2";
    assertThatThrownBy(() -> start(List.of(Listener.class), database, MIGRATED, size))
        .rootCause()
        .hasMessageContaining("leaves the application none in a pool of 2");
    assertThat(RAN).isEmpty();
  }

  @Test
  void acceptsTheUsualUrlsOrSuggestsASeparateOne() throws Exception {
    PostgresServer server = PostgresServer.begin();
    try {
      String url = server.url() + "&targetServerType=";
      for (String tables : List.of("incumbent.create-tables=true", MIGRATED)) {
        assertThatThrownBy(() -> start(List.of(), url + "preferPrimary", tables))
            .rootCause()
            .hasMessageContainingAll("standby", "a separate URL", "incumbent.coordinator");
      }
      try (Replica replica = start(List.of(Work.class), url + "master")) {
        awaitWork(replica);
      }
    } finally {
      server.stop();
    }
  }

  @Test
  void withoutTheAutoConfigurationEachIgnoredAnnotationIsReported() {
    String excluded =
        "spring.autoconfigure.exclude="
            + IncumbentAutoConfiguration.class.getName()
            + ",org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration";
    List<Class<?>> application = List.of(Work.class, Sharded.class, Bound.class);
    try (Replica replica = start(application, database, excluded, SHARDS)) {
      assertThat(replica.context().getBeanNamesForType(Incumbent.class)).isEmpty();
      Await.until(() -> RAN.contains("relay"));
      assertThat(log.text())
          .containsOnlyOnce("@LeaderOnly is ignored, so Work.relay() runs on every replica")
          .containsOnlyOnce("@PerShard is ignored, so Sharded.sweep() runs on every replica")
          .containsOnlyOnce("@ClusterJob is ignored, so Work.bill() is never scheduled")
          .containsOnlyOnce("LeaderLifecycle 'feed' is ignored, so its component never starts");
    }
  }

  static class Bound {
    @Bean
    LeaderLifecycle feed() {
      return LeaderLifecycle.of("feed", () -> null);
    }
  }

  @Test
  void rejectsAnExpressionInAnElectionName() {
    assertThatThrownBy(() -> start(List.of(Regional.class), database, "region=eu"))
        .rootCause()
        .hasMessageContainingAll(
            "Regional.sync()", "'sync-#{region}'", "${...}", "stop all replicas");
  }

  @Test
  void namesTheScopeOfATransactionalJob() {
    assertThatThrownBy(() -> start(List.of(Refresh.class, ScopedJob.class), database))
        .rootCause()
        .hasMessageContainingAll("ScopedJob.bill()", "scope 'refresh'", "singleton bean");
  }

  @Test
  void namesTheScopeOfADataSourceAndARemedyThatWorks() {
    assertThatThrownBy(() -> start(List.of(Refresh.class, ScopedPool.class), database))
        .rootCause()
        .hasMessageContainingAll("scope 'refresh'", "new DelegatingDataSource(pool)");
    List<Class<?>> beans = List.of(Refresh.class, ScopedPool.class, Delegate.class, Work.class);
    try (Replica replica = start(beans, database)) {
      awaitWork(replica);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void leavesNoThreadBehind(boolean createsTables) throws InterruptedException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    List<Class<?>> beans = List.of(Work.class, LateDatabase.class);
    try (Replica replica = start(beans, database, "incumbent.create-tables=" + createsTables)) {
      awaitWork(replica);
    }
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().startsWith("incumbent") && !before.contains(thread)) {
        thread.join(20_000);
        assertThat(thread.isAlive()).as(thread.getName()).isFalse();
      }
    }
  }

  @EnableScheduling
  static class Work {
    @Scheduled(fixedDelay = 20)
    @LeaderOnly("outbox")
    @Transactional
    public void relay() {
      RAN.add("relay");
    }

    @ClusterJob(name = "bill", cron = "-")
    @Transactional
    public void bill() {
      RAN.add("bill");
    }
  }

  static class Sharded {
    @Scheduled(fixedDelay = 20)
    @PerShard("tenants")
    public void sweep() {
      RAN.add("shard");
    }
  }

  static class Locked {
    @ClusterLock(name = "orders", key = "#id", wide = true, lease = "45s")
    public void pay(long id) {
      RAN.add("pay");
    }
  }

  static class Regional {
    @LeaderOnly("sync-#{region}")
    public void sync() {}

    @LeaderOnly("plain-${region}")
    public void plain() {}
  }

  /** Creates and migrates the database only after all beans exist. */
  record LateDatabase(Environment environment) implements SmartInitializingSingleton {
    @Override
    public void afterSingletonsInstantiated() {
      String url = environment.getRequiredProperty("spring.datasource.url");
      ResourceDatabasePopulator migrations = new ResourceDatabasePopulator();
      Stream.of("fence", "election", "job")
          .map("incumbent/%1$s/flyway/h2/R__incumbent_%1$s.sql"::formatted)
          .forEach(it -> migrations.addScript(new ClassPathResource(it)));
      migrations.execute(new DriverManagerDataSource(url.replace(";IFEXISTS=TRUE", ""), "sa", ""));
    }
  }

  static class Reporter {
    Reporter(Incumbent incumbent) {
      WorkProblem problem = new WorkProblem(WorkProblem.Kind.FAILING, "early", "it fails");
      var _ = CoordinatorWiring.of(incumbent.coordinator()).reportProblems(() -> List.of(problem));
    }
  }

  static class EarlyUser {
    EarlyUser(Incumbent incumbent) {
      incumbent.lead("early", _ -> RAN.add("early"));
    }
  }

  /** Starts before the application's own lifecycles usually do. */
  static class Listener implements SmartLifecycle {
    @Override
    public void start() {
      RAN.add("listener");
    }

    @Override
    public void stop() {}

    @Override
    public boolean isRunning() {
      return false;
    }

    @Override
    public int getPhase() {
      return -1_000_000;
    }
  }

  /** As Spring Cloud's scope does, it hides the proxy from post-processors. */
  static class Refresh {
    @Bean
    static BeanFactoryPostProcessor refreshScope() {
      return beans -> {
        beans.registerScope("refresh", new SimpleThreadScope());
        if (beans.containsBeanDefinition("pool")) {
          ((AbstractBeanDefinition) beans.getBeanDefinition("pool")).setSynthetic(true);
        }
      };
    }
  }

  @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
  static class ScopedJob {
    @ClusterJob(name = "bill", cron = "-")
    @Transactional
    public void bill() {}
  }

  static class ScopedPool {
    @Bean
    @Scope(value = "refresh", proxyMode = ScopedProxyMode.TARGET_CLASS)
    DataSource pool(Environment environment) {
      return new DriverManagerDataSource(
          environment.getRequiredProperty("spring.datasource.url"), "sa", "");
    }
  }

  static class Delegate {
    @Bean
    @Primary
    DataSource fenced(DataSource pool) {
      return new DelegatingDataSource(pool);
    }
  }
}
