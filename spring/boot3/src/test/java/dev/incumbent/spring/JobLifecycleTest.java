package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobStore;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.testing.Await;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.util.ClassUtils;

/** Jobs while their context starts, stops and closes (J-8), and jobs that are scheduled in code. */
@Tag("spring")
@Isolated
class JobLifecycleTest {
  private static final String EVERY_SECOND = "* * * * * *";
  private static final String OFF = "incumbent.campaign=false";

  private static volatile Consumer<ApplicationContext> action = _ -> {};

  private final String url = Replica.memory(UUID.randomUUID() + ";USER=sa");

  @BeforeEach
  void reset() {
    action = _ -> {};
  }

  private Replica start(List<Class<?>> beans, String... more) {
    Stream<String> common = Stream.of("incumbent.jobs.poll-interval=50ms");
    return Replica.start(
        beans, "a", url, Stream.concat(common, Stream.of(more)).toArray(String[]::new));
  }

  /** Without a hold, a run starts or is missed before the job is that late. */
  private static void awaitHeld(Jobs jobs, String job) {
    Await.until(job + " is held", () -> jobs.store().get(job).overdue().toSeconds() >= 2);
  }

  private static void assertNeverStarted(Jobs jobs, String job) {
    Await.until(
        () -> !jobs.history(job, 1).isEmpty() || jobs.store().get(job).overdue().toSeconds() >= 2);
    assertThat(jobs.history(job, 1)).isEmpty();
  }

  private static void awaitRun(AtomicInteger runs) {
    int before = runs.get();
    Await.until(() -> runs.get() > before + 1);
  }

  private static void openAndCloseChild(ApplicationContext parent) {
    try (var child = new GenericApplicationContext(parent)) {
      child.refresh();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {RefreshMethod.class, LazyRefreshListener.class})
  void j8_onlyAnnotatedJobsWaitForTheContextsOwnRefreshListeners(Class<?> listener) {
    action =
        context -> {
          openAndCloseChild(context);
          awaitRun(context.getBean(InCode.class).runs);
          assertNeverStarted(context.getBean(Jobs.class), "tick");
        };
    try (Replica replica = start(List.of(Tick.class, InCode.class, listener))) {
      awaitRun(replica.bean(Tick.class).runs);

      replica.context().stop();
      replica.context().start();
      awaitRun(replica.bean(Tick.class).runs);
      awaitRun(replica.bean(InCode.class).runs);
    }
  }

  @Test
  void j8_aRestartResumesTheJobsInCodeThatTheApplicationHasNotReplaced() {
    try (Replica replica = start(List.of(InCode.class))) {
      Jobs jobs = replica.bean(Jobs.class);
      jobs.schedule(JobDefinition.onRequest("gone"), _ -> {});
      replica.context().stop();
      jobs.unschedule("gone");
      replica.context().start();
      JobTester.run(jobs, "sync", Instant.EPOCH);
      assertThat(jobs.unschedule("gone")).isFalse();

      awaitRun(new InCode(jobs).runs);
      assertThatThrownBy(() -> new InCode(jobs)).hasMessageContaining("two jobs named");
    }
  }

  @Test
  void j8_theHoldEndsWithAMulticasterThatIgnoresBeanNames() {
    action = context -> assertNeverStarted(context.getBean(Jobs.class), "tick");
    try (Replica replica = start(List.of(Tick.class, RefreshMethod.class, Multicaster.class))) {
      awaitRun(replica.bean(Tick.class).runs);
    }
  }

  @Test
  void aPausedTestContextStopsItsSchedules() throws Exception {
    assumeTrue(ClassUtils.hasMethod(ConfigurableApplicationContext.class, "pause"));
    String coordinator = "incumbent.coordinator=mem:" + UUID.randomUUID();
    try (Replica replica = start(List.of(Tick.class), coordinator, "incumbent.fenced=false")) {
      ConfigurableApplicationContext.class.getMethod("pause").invoke(replica.context());
      awaitHeld(replica.bean(Jobs.class), "tick");

      ConfigurableApplicationContext.class.getMethod("restart").invoke(replica.context());
      awaitRun(replica.bean(Tick.class).runs);
    }
  }

  @Test
  void j8_switchingOnDuringStartupDoesNotEndTheHold() {
    action =
        context -> {
          context.getBean(CampaignSwitch.class).switchOn();
          assertNeverStarted(context.getBean(Jobs.class), "tick");
        };
    try (Replica replica = start(List.of(Tick.class, RefreshMethod.class), OFF)) {
      awaitRun(replica.bean(Tick.class).runs);
    }
  }

  @Test
  void j8_anOlderRequestWaitsUntilStartupCodeRepeatsIt() {
    action =
        _ -> {
          throw new IllegalStateException("no tenants");
        };
    assertThatThrownBy(() -> start(List.of(Tick.class, RefreshMethod.class)))
        .hasMessage("no tenants");
    JobStore store = JobStore.of(new DriverManagerDataSource(url));
    store.runNow("flush");

    action =
        context -> {
          Jobs jobs = context.getBean(Jobs.class);
          JobTester.run(jobs, "tick", Instant.EPOCH);
          awaitRun(context.getBean(Tick.class).runs);
          assertNeverStarted(jobs, "flush");

          assertThat(store.runNow("flush")).isFalse();
          Await.until(() -> store.get("flush").lastSuccess().isPresent());
        };
    start(List.of(Tick.class, RefreshMethod.class)).close();
  }

  @Test
  void j8_aClosingContextFinishesItsRunsAndStartsOnlyItsOwnRequests() throws Exception {
    CountDownLatch checked = new CountDownLatch(1);
    try (Replica replica =
        start(List.of(Tick.class, InCode.class, Slow.class, Locked.class, CloseMethod.class))) {
      Jobs jobs = replica.bean(Jobs.class);
      Slow slow = replica.bean(Slow.class);
      Await.until(slow.started);
      action =
          context -> {
            Instant closing = Instant.now();
            context
                .getBean(JdbcTemplate.class)
                .update(
                    "UPDATE incumbent_job SET requested_at = 1, scheduled_for = 1 WHERE job = 'slow' AND run = 0");
            slow.mayEnd.countDown();
            JobTester.run(jobs, "tick", Instant.EPOCH);
            assertThat(context.getBean(Locked.class).call()).isTrue();
            for (String job : List.of("tick", "mail")) {
              awaitHeld(jobs, job);
              assertThat(jobs.history(job, 9)).noneMatch(it -> it.scheduledFor().isAfter(closing));
            }
            Await.until(() -> jobs.store().get("slow").lastSuccess().isPresent());
            assertThat(jobs.store().get("slow").lastRun().orElseThrow())
                .returns(1, RunRecord::attempts)
                .returns(false, RunRecord::isManual);
            checked.countDown();
          };
    }
    assertThat(checked.getCount()).as("Spring only logs what the listener throws").isZero();
  }

  @Test
  void j8_aChildThatSharesItsParentsJobsHoldsAndStopsOnlyItsOwn() throws Exception {
    try (Replica parent = start(List.of(Tick.class, InCode.class))) {
      Jobs jobs = parent.bean(Jobs.class);
      ApplicationListener<ContextRefreshedEvent> refreshing =
          new LazyRefreshListener() {
            @Override
            public void onApplicationEvent(ContextRefreshedEvent event) {
              awaitRun(parent.bean(Tick.class).runs);
              assertNeverStarted(jobs, "slow");
            }
          };
      try (var child = child(parent, Slow.class).listeners(refreshing).run()) {
        assertThat(child.getBean(Jobs.class)).isSameAs(jobs);
        Await.until(child.getBean(Slow.class).started);
      }
      assertThat(jobs.history("slow", 1).getFirst().state()).isEqualTo(RunState.RETRYING);
      assertThatThrownBy(child(parent, Tick.class)::run).hasStackTraceContaining("two jobs named");

      awaitRun(parent.bean(Tick.class).runs);
      awaitRun(parent.bean(InCode.class).runs);
    }
  }

  private static SpringApplicationBuilder child(Replica parent, Class<?> bean) {
    return new SpringApplicationBuilder(Replica.Boot.class, bean)
        .parent(parent.context())
        .web(WebApplicationType.NONE)
        .registerShutdownHook(false);
  }

  @Test
  void j8_aReplicaThatDoesNotCampaignRunsNoJobInCodeUntilItJoins() {
    action = context -> assertNeverStarted(context.getBean(Jobs.class), "mail");
    try (Replica replica = start(List.of(InCode.class, SlowBean.class), OFF)) {
      Jobs jobs = replica.bean(Jobs.class);
      jobs.schedule(JobDefinition.of("later", EVERY_SECOND), _ -> {});
      assertNeverStarted(jobs, "later");

      jobs.join();
      awaitRun(replica.bean(InCode.class).runs);
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {SwitchesOff.class, JobsAfterRunners.class})
  void theSwitchOrADrainStopsJobsInCodeFromTheirFirstMoment(Class<?> remedy) {
    action = context -> assertNeverStarted(context.getBean(Jobs.class), "mail");
    try (Replica replica = start(List.of(remedy, InCode.class, SlowBean.class), OFF)) {
      replica.bean(CampaignSwitch.class).switchOn();
      awaitRun(replica.bean(InCode.class).runs);
    }
  }

  @Test
  void theGuidesRecipeWaitsForRunners() {
    action = context -> assertNeverStarted(context.getBean(Jobs.class), "tick");
    try (Replica replica = start(List.of(Tick.class, JobsAfterRunners.class, Runner.class))) {
      awaitRun(replica.bean(Tick.class).runs);
    }
  }

  @Test
  void theTestPropertiesWorkWithJobsOnlyInCode() throws Exception {
    DataSource database = new DriverManagerDataSource(url);
    try (Replica replica =
        start(
            List.of(),
            "incumbent.coordinator=mem:" + UUID.randomUUID(),
            "incumbent.fenced=false",
            "incumbent.jobs.cron-enabled=false")) {
      Jobs jobs = replica.bean(Jobs.class);
      assertThat(testSchemas(database)).isZero();
      InCode inCode = new InCode(jobs);
      if (ClassUtils.hasMethod(ConfigurableApplicationContext.class, "pause")) {
        ConfigurableApplicationContext.class.getMethod("pause").invoke(replica.context());
        ConfigurableApplicationContext.class.getMethod("restart").invoke(replica.context());
      }

      JobTester.run(jobs, "mail", Instant.EPOCH);
      JobTester.run(jobs, "sync", Instant.EPOCH);
      assertThat(inCode.runs).hasValue(1);
      assertThat(jobs.store().get("mail").schedule()).isEmpty();
      assertThat(testSchemas(database)).isOne();
    }
    assertThat(testSchemas(database)).isZero();
  }

  private static Integer testSchemas(DataSource database) {
    return new JdbcTemplate(database)
        .queryForObject(
            "SELECT COUNT(*) FROM information_schema.schemata WHERE schema_name LIKE 'incumbent_test_%'",
            Integer.class);
  }

  static class Tick {
    final AtomicInteger runs = new AtomicInteger();

    @ClusterJob(name = "tick", cron = EVERY_SECOND)
    void tick() {
      runs.incrementAndGet();
    }

    @ClusterJob(name = "flush", cron = "-")
    void flush() {}
  }

  static class Slow {
    final CountDownLatch started = new CountDownLatch(1);
    final CountDownLatch mayEnd = new CountDownLatch(1);

    @ClusterJob(name = "slow", cron = EVERY_SECOND)
    void run(JobRun run) throws InterruptedException {
      started.countDown();
      while (!mayEnd.await(10, TimeUnit.MILLISECONDS)) {
        run.throwIfStopping();
      }
      run.throwIfStopping();
    }
  }

  static class InCode {
    final AtomicInteger runs = new AtomicInteger();

    InCode(Jobs jobs) {
      jobs.schedule(
          JobDefinition.of("mail", EVERY_SECOND, ZoneOffset.UTC), _ -> runs.incrementAndGet());
      jobs.scheduleTransactional(JobDefinition.onRequest("sync"), (_, _) -> {});
    }
  }

  static class Locked {
    @ClusterLock(name = "order")
    boolean call() {
      return true;
    }
  }

  static class RefreshMethod {
    @EventListener
    void on(ContextRefreshedEvent event) {
      new LazyRefreshListener().onApplicationEvent(event);
    }
  }

  @Lazy
  static class LazyRefreshListener implements ApplicationListener<ContextRefreshedEvent> {
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
      if (event.getApplicationContext().getParent() == null) {
        action.accept(event.getApplicationContext());
      }
    }
  }

  static class Multicaster {
    @Bean
    SimpleApplicationEventMulticaster applicationEventMulticaster() {
      return new SimpleApplicationEventMulticaster() {
        @Override
        public void addApplicationListenerBean(String name) {}
      };
    }
  }

  static class CloseMethod {
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void on(ContextClosedEvent event) {
      action.accept(event.getApplicationContext());
    }
  }

  static class SlowBean {
    SlowBean(ApplicationContext context) {
      action.accept(context);
    }
  }

  record Runner(ApplicationContext context) implements CommandLineRunner {
    @Override
    public void run(String... arguments) {
      action.accept(context);
    }
  }

  static class SwitchesOff {
    SwitchesOff(CampaignSwitch campaign) {
      var _ = campaign.switchOff();
    }
  }

  record JobsAfterRunners(Jobs jobs, CampaignSwitch campaign) {
    JobsAfterRunners {
      var _ = jobs.drain();
    }

    @EventListener(ApplicationReadyEvent.class)
    void ready() {
      if (campaign.isOn()) {
        jobs.join();
      }
    }
  }
}
