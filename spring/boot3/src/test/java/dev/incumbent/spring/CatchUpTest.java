package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** A rolling deployment: the new replica starts as a standby, and then the old one stops. */
@Tag("spring")
@Isolated
class CatchUpTest {
  private final TestCoordinator coordinator = TestCoordinator.start();
  private final String database = Replica.memory(UUID.randomUUID().toString());

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  private Replica start(String name, Class<?>... beans) {
    return Replica.start(
        List.of(beans),
        name,
        database,
        "incumbent.coordinator=" + coordinator.uri(),
        "incumbent.ttl=10s",
        "spring.task.execution.mode=force");
  }

  /** Starts a standby, and lets it take over after its first calls have been skipped. */
  private Replica deploy(Runner beforeTakeover, Class<?>... beans) throws Exception {
    try (Replica old = start("old", Cron.class, Runs.class, Replica.Scheduling.class)) {
      old.awaitLeading();
      Replica next = start("next", beans);
      beforeTakeover.run(next);
      assertThat(next.bean(Runs.class).all).isEmpty();
      return next;
    }
  }

  private interface Runner {
    void run(Replica replica) throws Exception;
  }

  /** The scheduler has one thread, so it has run all that was due when this returns. */
  private static void drain(Replica replica) throws Exception {
    replica.bean("taskScheduler", TaskScheduler.class).schedule(() -> {}, Instant.now()).get();
  }

  @Test
  void periodicJobsRunOnceOnTheirOwnExecutorsAndCronJobsDoNot() throws Exception {
    Runner skip =
        it -> {
          it.bean(Cron.class).tick();
          it.bean(Periodic.class).delay();
          drain(it);
        };
    try (Replica next =
        deploy(skip, Periodic.class, Cron.class, Runs.class, Replica.Scheduling.class)) {
      Queue<String> runs = next.bean(Runs.class).all;
      Await.until(() -> runs.size() >= 3);

      long token = next.leadership().token().value();
      next.revoke();
      Await.until(() -> coordinator.awaitLeadership("job").token().value() > token);
      next.awaitLeading();
      drain(next);
      assertThat(runs)
          .containsExactlyInAnyOrder("delay on scheduling", "rate on scheduling", "async on task");
    }
  }

  @Test
  void aJobRunsOnTheSchedulerThatItNames() throws Exception {
    try (Replica next =
        deploy(
            it -> it.bean(Qualified.class).run(),
            Qualified.class,
            Schedulers.class,
            Runs.class,
            Replica.Scheduling.class)) {
      Await.until(() -> next.bean(Runs.class).all.contains("qualified on reports"));
    }
  }

  @Test
  void runnersAndReadyListenersRunInOrderAlthoughOneThrows() throws Exception {
    try (Replica next = deploy(_ -> {}, Startup.class, Command.class, Runs.class)) {
      Queue<String> runs = next.bean(Runs.class).all;
      Await.until(() -> runs.size() == 3);
      assertThat(runs).contains("runner on incumbent", "command on incumbent");
      assertThat(runs).last().isEqualTo("ready on incumbent");
    }
  }

  @Test
  void theNextCallWaitsForTheOneThatIsCaughtUpOn() throws Exception {
    try (Replica next =
        deploy(it -> it.bean(Slow.class).run(), Slow.class, Runs.class, Replica.Scheduling.class)) {
      Runs runs = next.bean(Runs.class);
      assertThat(runs.entered.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
      Thread caller = new Thread(next.bean(Slow.class)::run, "caller");
      caller.start();
      Await.until(() -> caller.getState() == Thread.State.WAITING);
      int overlapping = runs.entered.availablePermits();
      runs.proceed.countDown();
      caller.join();

      assertThat(overlapping).isZero();
      assertThat(runs.all).containsExactly("slow on scheduling", "slow on caller");
    }
  }

  static class Runs {
    final Queue<String> all = new ConcurrentLinkedQueue<>();
    final Semaphore entered = new Semaphore(0);
    final CountDownLatch proceed = new CountDownLatch(1);

    void add(String job) {
      assertThat(CurrentLeadership.find()).isPresent();
      all.add(job + " on " + Thread.currentThread().getName().replaceAll("-.*", ""));
    }
  }

  static class Recording {
    @Autowired Runs runs;
  }

  @EnableAsync
  static class Periodic extends Recording {
    @Scheduled(fixedDelay = 24, timeUnit = TimeUnit.HOURS)
    @LeaderOnly("job")
    public void delay() {
      runs.add("delay");
    }

    @Scheduled(fixedRateString = "PT24H")
    @LeaderOnly("job")
    void rate() {
      runs.add("rate");
    }

    @Scheduled(fixedDelayString = "PT24H")
    @Async
    @LeaderOnly("job")
    public void async() {
      runs.add("async");
    }
  }

  static class Cron extends Recording {
    @Scheduled(cron = "0 0 0 29 2 *")
    @LeaderOnly("job")
    public void tick() {
      runs.add("cron");
    }
  }

  static class Qualified extends Recording {
    @Scheduled(fixedDelayString = "PT24H", initialDelayString = "PT24H", scheduler = "reports")
    @LeaderOnly("job")
    public void run() {
      runs.add("qualified");
    }
  }

  static class Schedulers {
    @Bean
    ThreadPoolTaskScheduler taskScheduler() {
      return new ThreadPoolTaskScheduler();
    }

    @Bean
    ThreadPoolTaskScheduler reports() {
      return new ThreadPoolTaskScheduler();
    }
  }

  static class Startup extends Recording implements ApplicationRunner {
    @Override
    @LeaderOnly("job")
    public void run(ApplicationArguments arguments) {
      runs.add("runner");
    }

    @EventListener(ApplicationReadyEvent.class)
    @LeaderOnly("job")
    public void ready() {
      runs.add("ready");
    }
  }

  static class Command extends Recording implements CommandLineRunner {
    @Override
    @LeaderOnly("job")
    public void run(String... arguments) {
      runs.add("command");
      throw new IllegalStateException("the disk is full");
    }
  }

  static class Slow extends Recording {
    @Scheduled(fixedDelayString = "PT24H", initialDelayString = "PT24H")
    @LeaderOnly("job")
    public void run() {
      runs.entered.release();
      try {
        runs.proceed.await();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
      runs.add("slow");
    }
  }
}
