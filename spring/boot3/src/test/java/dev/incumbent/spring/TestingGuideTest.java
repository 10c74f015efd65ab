package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.TableProtection;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.shards.Shard;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Runs a user's tests with the properties of the testing guide. It drives Spring's test framework
 * directly, because the extension of Spring 7 requires JUnit 6.
 */
@Tag("spring")
@Isolated
class TestingGuideTest {
  private static final Instant INSTANT = Instant.parse("2027-01-31T03:00:00Z");
  private static final String SCHEMAS =
      "SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name LIKE 'incumbent_test_%'";

  private static volatile String url = "";

  @Test
  void cachedContextsShareAPostgresDatabase() throws Exception {
    PostgresServer server = PostgresServer.begin();
    try {
      runCachedContexts(server.url(server.port()));
    } finally {
      server.stop();
    }
  }

  @Test
  void cachedContextsShareAnH2Database() throws Exception {
    runCachedContexts(Replica.memory("guide" + UUID.randomUUID()) + ";USER=sa");
  }

  @Test
  void s14_permittedWorkWritesAProtectedTable() throws Exception {
    PostgresServer server = PostgresServer.begin();
    url = server.url(server.port());
    DataSource database = new DriverManagerDataSource(url);
    FencedDataSource.of(database).create();
    JdbcTemplate outside = new JdbcTemplate(database);
    outside.execute("CREATE TABLE entry (what VARCHAR(20))");
    outside.execute(TableProtection.of("entry").locks("orders").job("job").job("failing").sql());
    TestContext context = new TestContextManager(UserTests.class).getTestContext();
    try {
      run(new UserTests());
      Work work = context.getApplicationContext().getBean(Work.class);
      work.locked();

      assertThatThrownBy(work::leaderOnly).hasStackTraceContaining("has no grant");
      assertThatThrownBy(work::plain).hasStackTraceContaining("has no grant");
      assertThat(outside.queryForList("SELECT what FROM entry", String.class))
          .containsExactly("job", "locked");
    } finally {
      context.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
      server.stop();
    }
  }

  @Test
  void onlyTheTestsOwnTransactionMayBeAroundALockOrAShard() throws Exception {
    url = Replica.memory("guide" + UUID.randomUUID()) + ";USER=sa";
    new JdbcTemplate(new DriverManagerDataSource(url))
        .execute("CREATE TABLE entry (what VARCHAR(20))");
    TestContext context = new TestContextManager(NestingTests.class).getTestContext();
    try {
      NestingTests tests = new NestingTests();
      run(tests);
      tests.rejectsWhatProductionRejects();
    } finally {
      context.markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
    }
  }

  private static void runCachedContexts(String database) throws Exception {
    url = database;
    JdbcTemplate outside = new JdbcTemplate(new DriverManagerDataSource(url));
    outside.execute("CREATE TABLE entry (what VARCHAR(20))");
    try {
      for (UserTests tests : List.of(new UserTests(), new OtherUserTests(), new UserTests())) {
        run(tests);
      }

      assertThat(outside.queryForList("SELECT what FROM entry", String.class))
          .as("the jobs have committed, and the tests have rolled back")
          .containsExactly("job", "job", "job");
      assertThat(outside.queryForObject(SCHEMAS, Integer.class)).isEqualTo(2);
    } finally {
      for (Class<?> type : List.of(UserTests.class, OtherUserTests.class)) {
        new TestContextManager(type)
            .getTestContext()
            .markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
      }
    }
    assertThat(outside.queryForObject(SCHEMAS, Integer.class)).isZero();
  }

  private static void run(UserTests tests) throws Exception {
    Method method = UserTests.class.getDeclaredMethod("callsEachKindOfMethod");
    TestContextManager spring = new TestContextManager(tests.getClass());
    spring.beforeTestClass();
    spring.prepareTestInstance(tests);
    spring.beforeTestMethod(tests, method);
    try {
      tests.callsEachKindOfMethod();
    } finally {
      spring.afterTestMethod(tests, method, null);
      spring.afterTestClass();
    }
  }

  @SpringBootTest(classes = {Replica.Boot.class, Work.class})
  @ContextConfiguration(initializers = GuideProperties.class)
  @Transactional
  static class UserTests {
    @Autowired Work work;
    @Autowired Jobs jobs;
    @Autowired JdbcTemplate jdbc;

    void callsEachKindOfMethod() {
      work.perShard();
      work.leaderOnly();
      JobTester.run(jobs, "job", INSTANT);
      assertThatThrownBy(() -> JobTester.run(jobs, "failing", INSTANT))
          .hasMessageContaining("on purpose");

      assertThat(jdbc.queryForList("SELECT what FROM entry WHERE what <> 'job'", String.class))
          .containsExactlyInAnyOrder("shard 0", "shard 1", "shard 2", "leader");
    }
  }

  /** Has its own context. */
  @TestPropertySource(properties = "other=true")
  static class OtherUserTests extends UserTests {}

  @Import(Caller.class)
  static class NestingTests extends UserTests {
    @Autowired Caller caller;
    @Autowired TransactionTemplate template;

    @Override
    void callsEachKindOfMethod() {
      for (Runnable call : calls()) {
        call.run();
        caller.supporting(call);
        caller.suspending(call);
      }
      rejectsWhatProductionRejects();
    }

    void rejectsWhatProductionRejects() {
      assertThatThrownBy(() -> JobTester.run(jobs, "locking", INSTANT))
          .hasMessageContaining("Cannot lock 'customers' inside");
      for (Runnable call : calls()) {
        List<ThrowingCallable> transactions =
            List.of(
                () -> caller.requiring(call),
                () -> caller.requiringNew(call),
                () -> template.executeWithoutResult(_ -> call.run()));
        for (ThrowingCallable transaction : transactions) {
          assertThatThrownBy(transaction)
              .isInstanceOf(RejectedException.class)
              .hasMessageContaining("transaction");
        }
      }
    }

    private List<Runnable> calls() {
      return List.of(work::charge, work::perShard);
    }
  }

  static class Caller {
    @Autowired Work work;

    @Transactional
    void requiring(Runnable call) {
      call.run();
    }

    @Transactional(propagation = Propagation.REQUIRES_NEW)
    void requiringNew(Runnable call) {
      call.run();
    }

    @Transactional(propagation = Propagation.SUPPORTS)
    void supporting(Runnable call) {
      call.run();
    }

    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    void suspending(Runnable call) {
      call.run();
    }

    @ClusterJob(name = "locking", cron = "* * * * * *", maxAttempts = 1)
    @Transactional
    void job() {
      work.charge();
    }
  }

  static class GuideProperties
      implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    @Override
    public void initialize(ConfigurableApplicationContext context) {
      try {
        String guide = Files.readString(Path.of("../../docs/guides/testing.md"));
        List<String> all =
            new ArrayList<>(guide.split("```properties\n")[1].split("```")[0].lines().toList());
        all.add("spring.datasource.url=" + url);
        all.add("spring.datasource.username=" + (url.contains(":h2:") ? "sa" : ""));
        all.add("incumbent.shards.tenants.count=3");
        all.add(
            "spring.autoconfigure.exclude="
                + "org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration");
        TestPropertyValues.of(all).applyTo(context);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  static class Work {
    @Autowired JdbcTemplate jdbc;

    @PerShard("tenants")
    @Transactional
    void perShard() {
      jdbc.update("INSERT INTO entry VALUES (?)", "shard " + Shard.current().number());
    }

    @LeaderOnly("leader")
    @Transactional
    void leaderOnly() {
      jdbc.update("INSERT INTO entry VALUES ('leader')");
    }

    @ClusterLock(name = "orders", key = "1")
    void locked() {
      assertThatThrownBy(() -> jdbc.execute("SELECT 1 / 0")).hasMessageContaining("by zero");
      jdbc.update("INSERT INTO entry VALUES ('locked')");
    }

    @ClusterLock(name = "customers", key = "1")
    @Transactional
    void charge() {
      jdbc.update("INSERT INTO entry VALUES ('charge')");
    }

    void plain() {
      jdbc.update("INSERT INTO entry VALUES ('plain')");
    }

    @ClusterJob(name = "job", cron = "* * * * * *")
    @Transactional
    void job() {
      jdbc.update("INSERT INTO entry VALUES ('job')");
    }

    @ClusterJob(name = "failing", cron = "* * * * * *")
    @Transactional
    void failing() throws IOException {
      jdbc.update("INSERT INTO entry VALUES ('failing')");
      throw new IOException("on purpose");
    }
  }
}
