package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.LeadershipListener;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Scheduled;

/** Which replica campaigns, what the first calls do, and what is logged about it. */
@Tag("spring")
@Isolated
class CampaignTest {
  private static final List<Class<?>> WORKER = List.of(Daily.class, Replica.Scheduling.class);

  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String database = Replica.memory(UUID.randomUUID().toString());

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  private Replica start(List<Class<?>> beans, String name, String... more) {
    return Replica.start(
        beans,
        name,
        database,
        Stream.concat(Stream.of("incumbent.coordinator=" + coordinator.uri()), Stream.of(more))
            .toArray(String[]::new));
  }

  private static String status(Replica replica) {
    return replica.bean(ReplicaStatus.class).details().toString();
  }

  @Test
  void theFirstScheduledRunAndAReadyListenerWaitForTheGrant() {
    try (Replica only = start(List.of(Daily.class, Ready.class, Replica.Scheduling.class), "a")) {
      assertThat(only.bean(Ready.class).runs()).isEqualTo(1);
      Await.until(() -> only.bean(Daily.class).runs() == 1);
    }
    assertThat(log.text())
        .containsOnlyOnce("Started leading election 'job' as a with token 1")
        .containsOnlyOnce("Stopped leading election 'job' as a with token 1: closed");
  }

  @Test
  void anUncleanEndIsLoggedOnceUnderTheAnnotationsLogger() {
    try (Replica only = start(WORKER, "a")) {
      only.awaitLeading();
      coordinator.revoke("job");
      Await.until(() -> log.text().contains("Started leading election 'job' as a with token 2"));
    }
    assertThat(log.text().lines().filter(it -> it.contains("with token 1: revoked")))
        .singleElement()
        .asString()
        .contains("INFO", "LeaderOnly", "Stopped leading election 'job' as a");
  }

  @Test
  void anEarlyCallDoesNotTakeItsOwnRenewalsForThoseOfAnotherLeader() {
    try (Replica only = start(List.of(Ready.class, SlowToBegin.class), "a", "incumbent.ttl=3s")) {
      assertThat(only.bean(Ready.class).runs()).isEqualTo(1);
    }
  }

  @Test
  void anEarlyCallOutlastsTheLeaseOfACrashedPredecessor() {
    try (Incumbent crashed =
        Incumbent.connect(
            coordinator.uri(), ClientConfig.of("old").withTtl(Duration.ofSeconds(3)))) {
      crashed.lead("job", leadership -> leadership.stopSignal().await());
      Runnable _ = coordinator.cutOff("job");

      try (Replica restarted = start(List.of(Ready.class), "a")) {
        assertThat(restarted.bean(Ready.class).runs()).isEqualTo(1);
      }
    }
  }

  @Test
  void anEarlyCallOnAStandbyReturnsOnceTheLeaderHasRenewed() {
    try (Replica leader = start(List.of(Ready.class), "a", "incumbent.ttl=10s");
        Replica standby = start(List.of(Ready.class), "b", "incumbent.startup-wait=2m")) {
      assertThat(leader.bean(Ready.class).runs()).isEqualTo(1);
      assertThat(standby.bean(Ready.class).runs()).isZero();
      assertThat(log.text()).doesNotContain("did not run");
    }
  }

  @Test
  void theWaitIsBoundedAndACallThatRanNowhereIsLoggedOnce() {
    Incumbent operator = coordinator.connect();
    var candidacy = operator.lead("job", leadership -> leadership.stopSignal().await());
    var election = coordinator.awaitLeadership("job").election();
    operator.coordinator().elections().operate(election, new OperatorAct.Pause()).join();
    candidacy.close();

    try (Replica only = start(List.of(Ready.class), "a", "incumbent.startup-wait=300ms")) {
      only.bean(Ready.class).warmUp();
      assertThat(only.bean(Ready.class).runs()).isZero();
      assertThat(log.text()).containsOnlyOnce("Ready.warmUp() did not run, because");
    }
  }

  @Test
  void aCallWhileBeansAreCreatedIsLoggedAndDoesNotDelayTheStart() {
    try (Replica only =
        start(List.of(Ready.class, TooEarly.class), "a", "incumbent.startup-wait=1h")) {
      assertThat(only.bean(Ready.class).runs()).isEqualTo(1);
      assertThat(log.text()).contains("it was called before the application had started");
    }
  }

  @Test
  void aReplicaThatDoesNotScheduleAJobLeavesItsElectionToOneThatDoes() {
    try (Replica noScheduling = start(List.of(Daily.class), "a");
        Replica noCron = start(List.of(Nightly.class, Replica.Scheduling.class), "b", "cron=-");
        Replica off = start(WORKER, "c", "incumbent.campaign=false");
        Replica worker = start(WORKER, "d")) {
      Await.until(() -> worker.bean(Daily.class).runs() == 1);
      assertThat(List.of(noScheduling, noCron, off))
          .allSatisfy(it -> assertThat(status(it)).contains("role=not campaigning"));
      assertThatThrownBy(off.bean(Daily.class)::ask).isInstanceOf(NotLeadingException.class);
    }
  }

  @Test
  void aDirectCallRunsWithoutSchedulingAndItsReplicaYieldsToAWorker() {
    try (Replica web = start(List.of(Daily.class), "web")) {
      web.bean(Daily.class).run();
      assertThat(web.bean(Daily.class).runs()).isEqualTo(1);

      try (Replica worker = start(WORKER, "worker")) {
        worker.awaitLeading();
      }
    }
  }

  @Test
  void aReplicaWhoseJobKeepsThrowingHandsOverWhenAnotherWaits() {
    List<Class<?>> beans = List.of(Failing.class, Replica.Scheduling.class);
    try (Replica broken =
        start(beans, "a", "broken=true", "logging.level.org.springframework=off")) {
      Await.until(() -> broken.bean(Failing.class).runs() > 10);
      assertThat(broken.leadership().token().value()).isEqualTo(1);

      try (Replica healthy = start(beans, "b", "broken=false")) {
        Await.until(() -> healthy.bean(Failing.class).runs() > 0);
        assertThat(log.text()).containsOnlyOnce("Handing election 'job' over to b");
      }
    }
  }

  @Test
  void aPreferredReplicaWhoseJobKeepsThrowingIsOnlyAStandbyWhileItBacksOff() {
    List<Class<?>> beans = List.of(Failing.class, Preferred.class, Replica.Scheduling.class);
    String quiet = "logging.level.org.springframework=off";
    try (Replica broken = start(beans, "a", "broken=true", "priority=9", "after=0", quiet)) {
      Await.until(() -> broken.leads("job"));
      try (Replica healthy = start(beans, "b", "broken=false", "priority=0", "after=0", quiet)) {
        Await.until(() -> healthy.bean(Failing.class).runs() > 0);
        // Its preference comes due after that of the broken replica.
        try (Replica later = start(beans, "c", "broken=false", "priority=5", "after=2", quiet)) {
          Await.until(() -> later.leads("job") || broken.leads("job"));
          assertThat(broken.leads("job")).isFalse();
        }
      }
      Await.until(() -> broken.leads("job"));
    }
  }

  @Test
  void aMessageListenerIsRejectedWithTheAlternative() {
    assertThatThrownBy(() -> start(List.of(Orders.class), "a"))
        .hasStackTraceContaining("Orders.on() has @KafkaListener and @LeaderOnly")
        .hasStackTraceContaining("bind the container to the election with a LeaderLifecycle bean");
  }

  @Test
  void optionsThatEndTheCandidacyGetAWarning() {
    try (Replica leader = start(List.of(Ready.class), "a");
        Replica other = start(List.of(Ready.class, OnlyIfVacant.class), "b")) {
      Await.until(() -> log.text().contains("This replica has left election 'job'"));
      assertThat(leader.leads("job")).isTrue();
      assertThat(other.bean(Ready.class).runs()).isZero();
    }
  }

  @Test
  void theContextCanBeStoppedAndStartedAgain() {
    try (Replica only = start(List.of(Ready.class), "a")) {
      only.context().stop();
      assertThat(only.leads("job")).isFalse();
      only.context().start();
      only.bean(Ready.class).warmUp();
      assertThat(only.bean(Ready.class).runs()).isEqualTo(2);
    }
  }

  static class Counting {
    final AtomicInteger runs = new AtomicInteger();

    public int runs() {
      return runs.get();
    }
  }

  static class Daily extends Counting {
    @Scheduled(fixedDelay = 24, timeUnit = TimeUnit.HOURS)
    @LeaderOnly("job")
    public void run() {
      runs.incrementAndGet();
    }

    /** Does not make a replica campaign for the election of a job that it does not schedule. */
    @LeaderOnly("job")
    public String ask() {
      return "leader";
    }
  }

  static class Nightly {
    @Scheduled(cron = "${cron}")
    @LeaderOnly("job")
    public void run() {}
  }

  static class Ready extends Counting {
    @EventListener(ApplicationReadyEvent.class)
    @LeaderOnly("job")
    public void warmUp() {
      runs.incrementAndGet();
    }
  }

  /** Delays the work of each leadership for two renewals. */
  static class SlowToBegin implements LeadershipListener {
    SlowToBegin(Incumbent incumbent) {
      var _ = incumbent.observe(this);
    }

    @Override
    public void started(Leadership leadership) {
      long endNanos = System.nanoTime() + Duration.ofMillis(1_500).toNanos();
      Await.until(() -> System.nanoTime() - endNanos > 0);
    }
  }

  static class OnlyIfVacant {
    @Bean
    LeadOptions options() {
      return LeadOptions.defaults().campaign(it -> it.onlyIfVacant());
    }
  }

  static class Preferred {
    @Bean
    LeadOptions options(@Value("${priority}") int priority, @Value("${after}") int afterSeconds) {
      return LeadOptions.defaults()
          .priority(priority)
          .campaign(it -> it.preferred(Duration.ofSeconds(afterSeconds), Duration.ofSeconds(1)));
    }
  }

  static class TooEarly {
    TooEarly(Ready ready) {
      ready.warmUp();
    }
  }

  static class Failing extends Counting {
    @Value("${broken}")
    boolean broken;

    @Scheduled(fixedDelay = 50)
    @LeaderOnly("job")
    public void run() {
      runs.incrementAndGet();
      if (broken) {
        throw new IllegalStateException("the disk is full");
      }
    }
  }

  /** Listener annotations are recognized by their simple name. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface KafkaListener {}

  static class Orders {
    @KafkaListener
    @LeaderOnly("job")
    public void on(String order) {}
  }
}
