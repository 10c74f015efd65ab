package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.mockito.Mockito.verify;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunState;
import dev.incumbent.spring.internal.IgnoredAnnotations;
import java.time.Instant;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.test.annotation.DirtiesContext.HierarchyMode;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.convention.TestBean;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;
import org.springframework.transaction.annotation.Transactional;

/** What an application meets when it moves from ShedLock. */
@Tag("spring")
@Isolated
class MigrationTest {
  private static final Instant INSTANT = Instant.parse("2020-01-31T03:00:00Z");

  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private static Replica start(List<Class<?>> beans, String... properties) {
    return Replica.start(beans, "a", Replica.memory("migration" + UUID.randomUUID()), properties);
  }

  private Stream<String> warnings(String text) {
    return log.text().lines().filter(it -> it.contains("WARN") && it.contains(text));
  }

  @Test
  @Tag("ci")
  void warnsOnceOfADirectCallAndNeverOfARun() {
    try (Replica replica = start(List.of(Mail.class, Purge.class, Locked.class))) {
      for (String job : List.of("mail", "purge", "locked")) {
        JobTester.run(replica.bean(Jobs.class), job, INSTANT);
      }
      replica.bean(Locked.class).run();
      assertThat(replica.bean(Purge.class).run(7)).isEqualTo(7);
      assertThat(warnings("runNow")).isEmpty();

      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(replica.bean(Mail.class)::run).hasMessage("no leadership");
        replica.bean(Purge.class).run();
      }

      assertThat(warnings("runNow(\"mail\")")).hasSize(1);
      assertThat(warnings("runNow(\"purge\")")).hasSize(1);
      assertThat(warnings("@EnableScheduling")).isEmpty();
      assertThat(warnings("Spring Boot")).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void theRecipeRunsATickThatHasWaitedOverAMinuteForASlot() {
    String cron =
        LocalTime.now().plusSeconds(45).format(DateTimeFormatter.ofPattern("s m H * * *"));
    Semaphore end = new Semaphore(0);
    try (Replica replica =
        start(List.of(Mail.class), "mail.cron=" + cron, "incumbent.jobs.max-concurrent-runs=1")) {
      Jobs jobs = replica.bean(Jobs.class);
      jobs.schedule(JobDefinition.onRequest("slow"), _ -> end.acquire());
      jobs.runNow("slow");
      for (int seconds : List.of(0, 30, 61)) {
        Replica.await(
            () ->
                jobs.list().stream()
                    .anyMatch(it -> it.name().equals("mail") && it.overdue().toSeconds() > seconds),
            "an overdue tick");
      }

      end.release();

      Replica.await(
          () -> jobs.history("mail", 1).stream().anyMatch(it -> it.finishedAt().isPresent()),
          "a result");
      assertThat(jobs.history("mail", 1).getFirst().state()).isEqualTo(RunState.SUCCEEDED);
    }
  }

  @Test
  void jobTesterNamesThePropertyThatTurnedJobsOff() {
    try (Replica replica = start(List.of(Mail.class), "incumbent.campaign=false")) {
      assertThatThrownBy(() -> JobTester.run(replica.bean(Jobs.class), "mail", INSTANT))
          .hasMessageContainingAll("No job is scheduled", "incumbent.campaign=false");
    }
  }

  @Test
  void startsWithAJobInACircularReference() {
    try (Replica replica =
        start(List.of(Circular.class), "spring.main.allow-circular-references=true")) {
      JobTester.run(replica.bean(Jobs.class), "mail", INSTANT);
    }
  }

  @Test
  @Tag("ci")
  void warnsThatJobsRunWhereSchedulingIsOff() {
    start(List.of(Mail.class, Poller.class)).close();

    assertThat(warnings("@EnableScheduling"))
        .singleElement()
        .asString()
        .contains("incumbent.campaign=false");
  }

  @Test
  void doesNotWarnIfSchedulingIsOnOrNoJobRuns() {
    start(List.of(Mail.class, Poller.class, Replica.Scheduling.class)).close();
    start(List.of(Mail.class, Poller.class), "incumbent.campaign=false").close();
    start(List.of(Mail.class, Poller.class), "incumbent.jobs.cron-enabled=false").close();
    start(List.of(Poller.class)).close();

    assertThat(warnings("@EnableScheduling")).isEmpty();
  }

  @Test
  void warnsOfAnUnsupportedSpringBoot() {
    Replica replica = start(List.of());
    try (replica) {
      List.of("3.4.5", "3.5.0", "4.1.0", "5.0.0").forEach(new IgnoredAnnotations()::warnOfVersion);
    }

    assertThat(warnings("Spring Boot"))
        .hasSize(2)
        .allMatch(it -> it.contains("3.4.5") || it.contains("5.0.0"));
  }

  @Test
  @Tag("ci")
  void runsTheJobsOfAMockAndASpy() throws Exception {
    WithMocks test = new WithMocks();

    runJobs(test);

    verify(test.purge).run();
    verify(test.mail).run();
  }

  @Test
  void runsTheJobOfATestBean() throws Exception {
    runJobs(new WithTestBean());
  }

  @Test
  void callsACronMethodBesideAMockedSchedulerAndExecutor() throws Exception {
    WithMockedThreads test = new WithMockedThreads();
    TestContextManager spring = new TestContextManager(test.getClass());
    spring.prepareTestInstance(test);
    try {
      assertThat(test.nightly.run()).isTrue();
    } finally {
      spring.getTestContext().markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
    }
  }

  private static void runJobs(UserTests test) throws Exception {
    TestContextManager spring = new TestContextManager(test.getClass());
    spring.prepareTestInstance(test);
    try {
      JobTester.run(test.jobs, "purge", INSTANT);
      JobTester.run(test.jobs, "mail", INSTANT);
    } finally {
      spring.getTestContext().markApplicationContextDirty(HierarchyMode.EXHAUSTIVE);
    }
  }

  @ParameterizedTest
  @CsvSource({"datasource, true", "mem:oracle, true", "mem:oracle, false"})
  void namesTheOracleModeOfH2(String coordinator, boolean fenced) {
    Throwable error =
        catchThrowable(() ->
            startInMode(
                    "Oracle", "incumbent.coordinator=" + coordinator, "incumbent.fenced=" + fenced)
                .close());

    assertThat(error)
        .hasMessageNotContaining("database user")
        .rootCause()
        .hasMessageContaining("MODE=Oracle");
  }

  @Test
  void anUnfencedCoordinatorLogsTheOracleModeOfH2() {
    String url = Replica.memory("mode" + UUID.randomUUID()) + ";MODE=Oracle";
    Replica replica = Replica.start(List.of(), "a", url, "incumbent.fenced=false");
    try (replica) {
      Replica.await(() -> warnings("Remove MODE=Oracle").findAny().isPresent(), "a warning");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"PostgreSQL", "MySQL", "DB2", "LEGACY"})
  void runsAJobInOtherModesOfH2(String mode) {
    try (Replica replica = startInMode(mode)) {
      JobTester.run(replica.bean(Jobs.class), "purge", INSTANT);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"MSSQLServer", "Derby", "STRICT"})
  void namesTheModesOfH2ThatJobsDoNotSupport(String mode) {
    assertThat(catchThrowable(() -> startInMode(mode).close()))
        .cause()
        .hasMessageContainingAll(mode, "Remove MODE from");
  }

  private static Replica startInMode(String mode, String... properties) {
    String url = Replica.memory("mode" + UUID.randomUUID()) + ";MODE=" + mode;
    return Replica.start(List.of(Purge.class), "a", url, properties);
  }

  @SpringBootTest(
      classes = {Replica.Boot.class, Purge.class, Mail.class},
      webEnvironment = SpringBootTest.WebEnvironment.NONE,
      properties = {
        "incumbent.coordinator=mem:${random.uuid}",
        "incumbent.jobs.cron-enabled=false",
        "spring.autoconfigure.exclude=org.springframework.boot.autoconfigure.orm.jpa.HibernateJpaAutoConfiguration"
      })
  static class UserTests {
    @Autowired Jobs jobs;
  }

  static class WithMocks extends UserTests {
    @MockitoBean Purge purge;
    @MockitoSpyBean Mail mail;
  }

  @TestPropertySource(properties = "incumbent.fenced=false")
  static class WithTestBean extends UserTests {
    @TestBean Purge purge;

    static Purge purge() {
      return new Purge();
    }
  }

  @Import(NightlyOnLeader.class)
  static class WithMockedThreads extends UserTests {
    @MockitoBean TaskScheduler scheduler;
    @MockitoBean TaskExecutorAdapter executor;
    @Autowired NightlyOnLeader nightly;
  }

  @EnableScheduling
  static class NightlyOnLeader {
    @Scheduled(cron = "0 0 4 * * *")
    @LeaderOnly("nightly")
    public boolean run() {
      return true;
    }
  }

  static class Mail {
    @ClusterJob(name = "mail", cron = "${mail.cron:0 0 8 29 2 *}")
    public void run() {
      CurrentLeadership.find()
          .orElseThrow(() -> new IllegalStateException("no leadership"))
          .requireValid();
    }
  }

  @Transactional
  static class Purge {
    @ClusterJob(name = "purge", cron = "-")
    public void run() {}

    public int run(int days) {
      return days;
    }
  }

  static class Locked {
    @ClusterJob(name = "locked", cron = "-")
    @ClusterLock(name = "sync", waitFor = "10m")
    @Transactional
    public void run() {}

    @EventListener(ApplicationReadyEvent.class)
    @ClusterLock(name = "backfill", waitFor = "10m")
    public void backfill() {
      CurrentLeadership.find().orElseThrow().requireValid();
    }
  }

  static class Poller {
    @Scheduled(cron = "0 0 1 * * *")
    @Scheduled(cron = "0 0 5 * * *")
    public void poll() {}
  }

  static class Circular extends Mail {
    @Autowired
    void setSelf(Circular unused) {}
  }
}
