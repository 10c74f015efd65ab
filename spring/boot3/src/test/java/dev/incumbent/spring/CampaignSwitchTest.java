package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.CampaignTest.Daily;
import dev.incumbent.spring.internal.CampaignParticipant;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.boot.actuate.endpoint.Operation;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.jmx.JmxEndpointsSupplier;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;

/** Taking a replica out of service, and back. */
@Tag("spring")
@Isolated
class CampaignSwitchTest {
  private static final String OFF = "incumbent.campaign=false";

  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String database = Replica.memory(UUID.randomUUID().toString());

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  private Replica start(String name, String... more) {
    return start(List.of(), name, more);
  }

  private Replica start(List<Class<?>> beans, String name, String... more) {
    Stream<String> common =
        Stream.of(
            "incumbent.coordinator=" + coordinator.uri(),
            "incumbent.shards.tenants.count=4",
            "incumbent.shards.tenants.initial-delay=0s",
            "incumbent.jobs.poll-interval=50ms");
    return Replica.start(
        Stream.concat(
                Stream.of(Daily.class, Export.class, Replica.Scheduling.class), beans.stream())
            .toList(),
        name,
        database,
        Stream.concat(common, Stream.of(more)).toArray(String[]::new));
  }

  private static Map<String, Object> health(Replica replica) {
    return replica.bean(ReplicaStatus.class).details();
  }

  private static void awaitServing(Replica replica) {
    replica.awaitLeading();
    Await.until(() -> replica.bean(Shards.class).owned().size() == 4);
  }

  private static RunRecord awaitRun(Replica replica, int number) {
    Jobs jobs = replica.bean(Jobs.class);
    Await.until(() ->
        jobs.history("export", 1).stream()
            .anyMatch(it -> it.number() == number && it.state() == RunState.SUCCEEDED));
    return jobs.history("export", 1).getFirst();
  }

  @Test
  void handsEverythingOverFinishesItsRunningJobAndComesBack() throws Exception {
    try (Replica blue = start("blue", "incumbent.jobs.shutdown-timeout=0s");
        Replica green = start("green", OFF)) {
      awaitServing(blue);
      blue.bean(Jobs.class).runNow("export");
      Await.until(blue.bean(Export.class).started);
      assertThat(health(green)).containsEntry("campaign", "off");

      green.bean(Export.class).mayEnd.countDown();
      green.bean(CampaignSwitch.class).switchOn();
      green.bean(CampaignSwitch.class).switchOn();
      var drained = blue.bean(CampaignSwitch.class).switchOff().toCompletableFuture();
      var again = blue.bean(CampaignSwitch.class).switchOff().toCompletableFuture();
      awaitServing(green);
      Await.until("the skipped call is caught up", () -> green.bean(Daily.class).runs() == 1);
      assertThat(List.of(drained, again)).noneMatch(CompletableFuture::isDone);
      assertThat(health(blue)).containsEntry("campaign", "draining");
      assertThat(health(green)).doesNotContainKey("campaign");
      assertThatThrownBy(blue.bean(Daily.class)::ask).isInstanceOf(NotLeadingException.class);

      blue.bean(Export.class).mayEnd.countDown();
      Await.answer(drained);
      assertThat(awaitRun(blue, 1))
          .returns("blue", RunRecord::runner)
          .returns(1, RunRecord::attempts);
      assertThat(health(blue).toString())
          .contains("campaign=off", "role=not campaigning", "leader=green");
      assertThat(blue.bean(ReplicaStatus.class).healthStatus()).isEqualTo("UP");
      blue.bean(Jobs.class).runNow("export");
      assertThat(awaitRun(blue, 2).runner()).isEqualTo("green");

      blue.bean(CampaignSwitch.class).switchOn();
      Await.answer(green.bean(CampaignSwitch.class).switchOff());
      awaitServing(blue);
      green.bean(Jobs.class).runNow("export");
      assertThat(awaitRun(blue, 3).runner()).isEqualTo("blue");
      assertThat(blue.bean(Export.class).events).containsExactly(false, true);
      assertThat(green.bean(Export.class).events).containsExactly(true, false);
    }
  }

  @Test
  void aRunningMethodKeepsItsElectionWhileTheSwitchIsToggled() throws Exception {
    try (Replica only =
        Replica.start("a", database, "incumbent.coordinator=" + coordinator.uri())) {
      only.awaitLeading();
      FutureTask<Integer> slow = new FutureTask<>(only.job()::runSlowly);
      new Thread(slow).start();
      only.job().awaitHeld();
      CampaignSwitch campaign = only.bean(CampaignSwitch.class);
      for (int i = 0; i < 20; i++) {
        assertThat(campaign.switchOff().toCompletableFuture()).isNotDone();
        campaign.switchOn();
      }

      only.job().goOn();
      assertThat(slow.get()).isEqualTo(1);
      int written = only.writers().size();
      Await.until(() -> only.writers().size() > written);
    }
  }

  @Test
  void l6_theLastReplicaReportsWhatNoOtherServes() throws Exception {
    try (Replica only = start(List.of(PerShardTest.Relay.class), "a")) {
      awaitServing(only);
      Await.answer(only.bean(CampaignSwitch.class).switchOff());

      Await.until(() -> problems(only).equals(List.of("job", "tenants")));
      String warning = "This replica is out of service, and no other has taken over 'job'";
      Await.until("the warning is logged", () -> log.text().contains(warning));
      assertThat(log.text()).containsOnlyOnce(warning);
      try (Replica next = start("b")) {
        awaitServing(next);
        Await.until(() -> problems(only).isEmpty());
      }
    }
  }

  private static List<String> problems(Replica replica) {
    return replica.bean(Incumbent.class).coordinator().problems().stream()
        .map(WorkProblem::name)
        .sorted()
        .toList();
  }

  @Test
  void aSwitchDuringStartupReplacesThePropertyAndOneDuringShutdownStartsNothing() {
    OffUntilShutdown hook;
    try (Replica off = start(List.of(OffUntilShutdown.class), "a");
        Replica on = start(List.of(OnAtStartup.class), "b", OFF)) {
      awaitServing(on);
      assertThat(off.bean(Daily.class).runs()).isZero();
      assertThat(health(off).toString()).contains("campaign=off", "role=not campaigning");
      hook = off.bean(OffUntilShutdown.class);
    }
    assertThat(hook.campaign.isOn()).isTrue();
    assertThat(log.text()).containsOnlyOnce("Started leading election 'job'");
    assertThat(hook.hadJob).isFalse();
  }

  @Test
  void aReplicaThatCannotStartItsJobsStaysOffAndCanTryAgain() {
    try (Replica first = start("a")) {
      first.bean(JdbcTemplate.class).execute("ALTER TABLE incumbent_job RENAME TO moved");
    }
    try (Replica only = start("b", OFF, "incumbent.create-tables=false")) {
      var refused = only.bean(IncumbentEndpoint.class).set(true);
      assertThat(refused.getStatus()).isEqualTo(503);
      assertThat(refused.getBody()).containsEntry("campaign", false);
      assertThat(refused.getBody().get("reason")).asString().contains("incumbent_job");
      Await.until(() -> "off".equals(health(only).get("campaign")));

      only.bean(JdbcTemplate.class).execute("ALTER TABLE moved RENAME TO incumbent_job");
      assertThat(only.bean(IncumbentEndpoint.class).set(true).getBody())
          .isEqualTo(Map.of("campaign", true, "state", "on"));
      awaitServing(only);
      only.bean(Export.class).mayEnd.countDown();
      only.bean(Jobs.class).runNow("export");
      assertThat(awaitRun(only, 1).runner()).isEqualTo("b");
    }
  }

  @Test
  void aFailedSwitchStartsNothingAndAJoinOnlyTheApplicationsOwnJobs() throws Exception {
    try (Replica only = start("a", OFF)) {
      Jobs jobs = only.bean(Jobs.class);
      CountDownLatch ran = new CountDownLatch(1);
      jobs.schedule(JobDefinition.onRequest("own"), _ -> ran.countDown());
      CampaignSwitch campaign = only.bean(CampaignSwitch.class);
      campaign.add(new Failing());

      assertThatThrownBy(campaign::switchOn).hasMessageContaining("cannot start");

      assertThatThrownBy(() -> JobTester.run(jobs, "own", Instant.EPOCH))
          .hasMessageContaining("drained");
      jobs.join();
      jobs.runNow("own");
      Await.until(ran);
      assertThat(jobs.unschedule("export")).isFalse();
      assertThat(log.text()).doesNotContain("Started leading election 'job'", "not-to-be-shown");
    }
  }

  @Test
  void aListenerThatThrowsStopsNeitherTheSwitchNorLaterListeners() {
    try (Replica only = start(List.of(Throwing.class), "a", OFF)) {
      assertThat(only.bean(IncumbentEndpoint.class).set(true).getStatus()).isEqualTo(200);
      assertThat(only.bean(IncumbentEndpoint.class).set(false).getStatus()).isEqualTo(200);
      assertThat(log.text()).contains("A listener of CampaignSwitched failed", "on=true");
      assertThat(only.bean(Export.class).events).containsExactly(true, false);
    }
  }

  @Test
  void aCallWhileTheSwitchIsStillStartingOtherWorkIsCaughtUp() {
    try (Replica only = start(List.of(Tomorrow.class), "a", OFF)) {
      Tomorrow tomorrow = only.bean(Tomorrow.class);
      CampaignSwitch campaign = only.bean(CampaignSwitch.class);
      campaign.add(
          new Failing() {
            @Override
            public void switchOn() {
              tomorrow.run();
            }
          });

      campaign.switchOn();

      assertThat(log.text()).doesNotContain("before the application had started");
      Await.until("the call is caught up", () -> tomorrow.runs() == 1);
    }
  }

  @Test
  void theEndpointIsReadOnlyByDefault() {
    assertThat(operations("unused=")).containsExactly(OperationType.READ);
    assertThat(operations("management.endpoint.incumbent.access=unrestricted"))
        .containsExactlyInAnyOrder(OperationType.READ, OperationType.WRITE);
  }

  private List<OperationType> operations(String access) {
    try (Replica replica =
        start(
            "a",
            OFF,
            access,
            "spring.jmx.enabled=true",
            "management.endpoints.jmx.exposure.include=incumbent")) {
      return replica.bean(JmxEndpointsSupplier.class).getEndpoints().stream()
          .flatMap(it -> it.getOperations().stream())
          .map(Operation::getType)
          .toList();
    }
  }

  static class Export {
    final CountDownLatch started = new CountDownLatch(1);
    final CountDownLatch mayEnd = new CountDownLatch(1);
    final List<Boolean> events = new CopyOnWriteArrayList<>();

    @ClusterJob(name = "export", cron = "-")
    void run(JobRun run) throws Exception {
      started.countDown();
      mayEnd.await();
      run.throwIfStopping();
    }

    @EventListener
    void on(CampaignSwitched event) {
      events.add(event.on());
    }
  }

  /** The scheduler does not call it during a test, so it cannot add a run or supply a lost one. */
  static class Tomorrow extends CampaignTest.Counting {
    @Scheduled(initialDelay = 24, fixedDelay = 24, timeUnit = TimeUnit.HOURS)
    @LeaderOnly("job")
    public void run() {
      runs.incrementAndGet();
    }
  }

  static class Failing implements CampaignParticipant {
    @Override
    public void switchOn() {
      throw new IllegalStateException("cannot start with password=not-to-be-shown");
    }

    @Override
    public CompletableFuture<Void> switchOff() {
      return CompletableFuture.completedFuture(null);
    }
  }

  static class Throwing {
    @EventListener
    @Order(0)
    void on(CampaignSwitched event) {
      throw new IllegalStateException(event.toString());
    }
  }

  static class OnAtStartup {
    OnAtStartup(CampaignSwitch campaign) {
      campaign.switchOn();
    }
  }

  /** Switches on after the starter's beans have stopped. */
  static class OffUntilShutdown implements SmartLifecycle {
    final CampaignSwitch campaign;
    final Jobs jobs;
    volatile boolean hadJob;

    OffUntilShutdown(CampaignSwitch campaign, Jobs jobs) {
      this.campaign = campaign;
      this.jobs = jobs;
      var _ = campaign.switchOff();
    }

    @Override
    public void start() {}

    @Override
    public void stop() {
      campaign.switchOn();
      hadJob = jobs.unschedule("export");
    }

    @Override
    public boolean isRunning() {
      return !campaign.isOn();
    }

    @Override
    public int getPhase() {
      return 0;
    }
  }
}
