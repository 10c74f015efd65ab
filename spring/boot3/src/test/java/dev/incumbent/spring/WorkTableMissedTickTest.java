package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Leadership;
import dev.incumbent.periodic.JobRecord;
import dev.incumbent.shards.Shards;
import dev.incumbent.testing.Await;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Level;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.CronExpression;

/**
 * Row: a cron tick is due while its work has no leader. The tests set the schedulers' clock, and
 * make the schedulers' calls themselves.
 */
class WorkTableMissedTickTest extends WorkTable {
  private static final String CRON = "0 0 4 29 2 *";
  private static final String MISSED = "Cron.tick() has possibly missed its tick";
  private static final AtomicReference<Duration> OFFSET = new AtomicReference<>();
  private static final Instant TICK =
      CronExpression.parse(CRON).next(ZonedDateTime.now(ZoneOffset.UTC).plusHours(1)).toInstant();

  @BeforeEach
  void resetClock() {
    OFFSET.set(Duration.ZERO);
  }

  private static void setClock(Instant now) {
    OFFSET.set(Duration.between(Instant.now(), now));
  }

  private Replica startLeader(String... properties) {
    Replica a = start("a", List.of(Cron.class), properties);
    awaitElected(a);
    return a;
  }

  private Replica startStandby(String name, String... properties) {
    Replica standby = start(name, List.of(Cron.class), properties);
    awaitStandby(standby, "work");
    return standby;
  }

  /** Waits until the replica leads, and its scheduler has run what it makes up for. */
  private static void awaitElected(Replica replica) {
    Await.until(() -> replica.leads("work"));
    Await.until(() -> {
      ElectionView view = view(replica, "work");
      return view.lastRun().isPresent()
          && view.lastRun().map(it -> it.token()).equals(view.holder().map(it -> it.token()));
    });
    awaitDecision(replica);
  }

  private static void awaitDecision(Replica replica) {
    Await.until(() ->
        Thread.getAllStackTraces().keySet().stream()
            .noneMatch(it -> it.getName().startsWith("incumbent-cron-ticks")));
    TaskScheduler scheduler = replica.bean(TaskScheduler.class);
    Await.until(scheduler.schedule(() -> {}, scheduler.getClock().instant())::isDone);
  }

  private static int calls(Replica replica) {
    return replica.bean(Work.class).calls();
  }

  private static Optional<Instant> mark(Replica reader) {
    return view(reader, "work").lastRun().map(it -> Instant.ofEpochMilli(it.beganAtMillis()));
  }

  @Test
  void l12_aNewLeaderMakesUpOnceForATickThatItsPredecessorNeverStarted() {
    Replica a = startLeader("incumbent.ttl=5s");
    Replica b = startStandby("b");
    Replica c = startStandby("c");
    setClock(TICK.plusSeconds(1));
    b.bean(Cron.class).tick();
    c.bean(Cron.class).tick();

    Runnable wake = coordinator.pause("work");
    try {
      Await.until(() -> calls(b) == 1);
    } finally {
      wake.run();
    }
    assertThat(mark(b)).contains(TICK);
    assertThat(calls(a)).isZero();
    a.stop();
    b.stop();

    awaitElected(c);
    assertThat(calls(c)).isZero();
    assertThat(warnings(MISSED)).isEmpty();
  }

  @Test
  void l12_aTickIsRecordedBeforeItStartsEvenIfTheSchedulerIsEarly() {
    CompletableFuture<Optional<Instant>> seen = new CompletableFuture<>();
    AtomicReference<Replica> reader = new AtomicReference<>();
    Replica a = start("a", _ -> seen.complete(mark(reader.get())), List.of(Cron.class), List.of());
    reader.set(a);
    awaitElected(a);
    Replica b = startStandby("b");
    setClock(TICK.minusSeconds(1));

    a.bean(Cron.class).tick();
    b.bean(Cron.class).tick();
    a.stop();

    awaitElected(b);
    assertThat(seen).isCompletedWithValue(Optional.of(TICK));
    assertThat(calls(b)).isZero();
    assertThat(warnings(MISSED)).isEmpty();
    assertThat(JobRecord.statusOf(view(b, "work")).schedule()).as("a job's mark").isEmpty();
    assertThat(JobRecord.isLock(view(b, "work"))).isFalse();
  }

  @Test
  void l12_aLeaderThatCannotRecordATickDoesNotStartIt() {
    Replica a = startLeader("incumbent.ttl=5s");
    setClock(TICK);
    Runnable reconnect = coordinator.cutOff("work");
    try {
      a.bean(Cron.class).tick();
      assertThat(calls(a)).isZero();
    } finally {
      reconnect.run();
    }

    Await.until(() -> calls(a) == 1 || !warnings(MISSED).isEmpty());
  }

  @Test
  void l12_aTickThatAnotherMethodsRecordCoversHasPossiblyBeenMissed() {
    List<Class<?>> beans = List.of(Cron.class, OtherCron.class);
    Replica a = start("a", beans);
    awaitElected(a);
    Replica b = start("b", beans);
    awaitStandby(b, "work");
    setClock(TICK);
    a.bean(OtherCron.class).run();
    b.bean(OtherCron.class).run();
    b.bean(Cron.class).tick();

    a.stop();

    awaitWarning(MISSED + " at " + TICK);
    assertThat(calls(b)).isZero();
  }

  @Test
  void aMakeUpThatTheStopSignalOvertakesWaitsForTheNextLeadership() {
    Replica a = startLeader();
    Replica b = startStandby("b");
    setClock(TICK);
    b.bean(Cron.class).tick();
    CompletableFuture<Void> free = new CompletableFuture<>();
    var _ = b.bean(TaskScheduler.class).schedule(free::join, Instant.now());
    a.stop();
    Await.until(() -> b.leads("work"));
    Await.until(() -> view(b, "work").lastRun().orElseThrow().token().value() == 2);
    Leadership first = b.bean(LeaderElections.class).findLeadership("work").orElseThrow();
    new Thread(b.bean(Cron.class)::hold).start();
    b.bean(Work.class).awaitHang();
    var off = b.bean(CampaignSwitch.class).switchOff().toCompletableFuture();
    Await.until(first.stopSignal()::isSet);

    free.complete(null);
    awaitDecision(b);
    awaitDecision(b);

    assertThat(lines(Level.INFO, "Catching up")).hasSizeLessThan(2);
    released.complete(null);
    off.join();
    b.bean(CampaignSwitch.class).switchOn();
    Await.until(() -> calls(b) == 1);
  }

  @Test
  void l12_anEarlierLeadersRecordDoesNotCount() {
    Replica a = startLeader();
    Incumbent unrecording = coordinator.connect();
    var candidacy = unrecording.lead("work", it -> it.stopSignal().await());
    awaitStandby(a, "work");
    Replica b = startStandby("b");
    a.stop();
    Await.until(() -> candidacy.findLeadership().isPresent());
    setClock(TICK);
    b.bean(Cron.class).tick();

    candidacy.close();

    awaitWarning(MISSED + " at " + TICK);
    awaitElected(b);
    assertThat(calls(b)).isZero();
  }

  @Test
  void l12_aLeaderThatSurvivesOutagesRecordsNothing() {
    String survives = "incumbent.survive-outages=10m";
    Replica a = start("a", List.of(Cron.class), survives);
    Await.until(() -> a.leads("work"));
    Replica b = startStandby("b", survives);
    setClock(TICK);
    a.bean(Cron.class).tick();
    b.bean(Cron.class).tick();

    a.stop();

    awaitWarning(MISSED);
    assertThat(mark(b)).isEmpty();
    assertThat(calls(b)).isZero();
  }

  @Test
  void aScheduleThatFiresTwiceInAMinuteIsNotRecorded() {
    String cron = "cron=0,30 0 4 29 2 *";
    Replica a = start("a", List.of(Cron.class), cron);
    Await.until(() -> a.leads("work"));
    Replica b = startStandby("b", cron);
    setClock(TICK);
    a.bean(Cron.class).tick();
    b.bean(Cron.class).tick();

    a.stop();

    Await.until(() -> b.leads("work"));
    awaitDecision(b);
    assertThat(mark(b)).isEmpty();
    assertThat(calls(b)).isZero();
    assertThat(warnings(MISSED)).isEmpty();
  }

  @Test
  void l12_aShardThatArrivesAfterATickHasPossiblyMissedIt() {
    String count = "incumbent.shards.work.count=4";
    Replica a = start("a", List.of(ShardCron.class), count);
    Replica b = start("b", List.of(ShardCron.class), count);
    Await.until(() -> b.bean(Shards.class).owned().size() == 2);
    setClock(TICK);
    b.bean(ShardCron.class).tick();

    a.stop();

    awaitWarning(MISSED + " at " + TICK);
    assertThat(calls(b)).isEqualTo(2);
  }

  @EnableScheduling
  static class Scheduler {
    @Bean
    ThreadPoolTaskScheduler taskScheduler() {
      ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
      scheduler.setClock(
          new Clock() {
            @Override
            public ZoneId getZone() {
              return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
              return this;
            }

            @Override
            public Instant instant() {
              return Instant.now().plus(OFFSET.get());
            }
          });
      return scheduler;
    }
  }

  @Import(Scheduler.class)
  static class Cron {
    @Autowired private Work work;

    @Scheduled(cron = "${cron:" + CRON + "}", zone = "UTC")
    @LeaderOnly("work")
    public void tick() {
      work.run();
    }

    @LeaderOnly("work")
    public void hold() {
      work.hang();
    }
  }

  static class OtherCron {
    @Scheduled(cron = CRON, zone = "UTC")
    @LeaderOnly("work")
    public void run() {}
  }

  @Import(Scheduler.class)
  static class ShardCron {
    @Autowired private Work work;

    @Scheduled(cron = CRON, zone = "UTC")
    @PerShard("work")
    public void tick() {
      work.run();
    }
  }
}
