package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.SmartLifecycle;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** What happens to elections and running jobs while the application context closes. */
@Tag("spring")
class ShutdownTest {
  private final TestCoordinator coordinator = TestCoordinator.start();

  @AfterEach
  void closeCoordinator() {
    coordinator.close();
  }

  private Replica start(List<Class<?>> beans, String ttl, String limit) {
    return Replica.start(
        beans,
        "a",
        Replica.memory(UUID.randomUUID().toString()),
        "incumbent.coordinator=" + coordinator.uri(),
        "incumbent.ttl=" + ttl,
        "spring.lifecycle.timeout-per-shutdown-phase=" + limit);
  }

  private static Future<?> inBackground(Runnable work) {
    FutureTask<Boolean> task = new FutureTask<>(work, true);
    new Thread(task).start();
    return task;
  }

  private CompletableFuture<Leadership> successor(String election) {
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    coordinator.connect().lead(election, LeadOptions.defaults().candidate("b"), led::complete);
    return led;
  }

  @Test
  void anIdleElectionIsReleasedWhileTheWebServerDrains() throws Exception {
    try (Replica replica = start(List.of(Jobs.class, Draining.class), "1m", "5m")) {
      Await.until(() -> replica.leads("idle"));
      Draining server = replica.bean(Draining.class);

      Future<?> closing = inBackground(replica::close);

      try {
        assertThat(successor("idle")).succeedsWithin(Duration.ofSeconds(45));
        assertThat(closing).isNotDone();
      } finally {
        server.drained.complete(true);
      }
      closing.get(1, TimeUnit.MINUTES);
    }
  }

  @Test
  void aBusyElectionIsRenewedUntilItsMethodReturns() throws Exception {
    try (Replica replica = start(List.of(Jobs.class), "3s", "5m")) {
      Jobs jobs = replica.bean(Jobs.class);
      CompletableFuture<Leadership> begun = new CompletableFuture<>();
      CompletableFuture<Boolean> finish = new CompletableFuture<>();
      Future<?> job = inBackground(() -> jobs.busy(begun, finish));
      Leadership leadership = Await.answer(begun);
      CompletableFuture<Leadership> next = successor("busy");

      Future<?> closing = inBackground(replica::close);

      try {
        assertThat(leadership.stopSignal().await(Duration.ofMinutes(1))).isTrue();
        assertThat(leadership.stopSignal().cause()).contains(StopSignal.Cause.CLOSING);
        // Time is the subject: the job outlasts the lease that it had at the signal.
        assertThat(next.copy()).failsWithin(Duration.ofSeconds(4));
        assertThat(closing).isNotDone();
      } finally {
        finish.complete(true);
      }
      job.get(1, TimeUnit.MINUTES);
      closing.get(1, TimeUnit.MINUTES);
      assertThat(Await.answer(next).token()).isGreaterThan(leadership.token());
    }
  }

  @Test
  void aMethodThatHangsLosesItsElectionAfterSpringsLimit() throws Exception {
    CompletableFuture<Boolean> finish = new CompletableFuture<>();
    try (Replica replica = start(List.of(Jobs.class), "2s", "200ms")) {
      Jobs jobs = replica.bean(Jobs.class);
      CompletableFuture<Leadership> begun = new CompletableFuture<>();
      Future<?> _ = inBackground(() -> jobs.busy(begun, finish));
      Leadership leadership = Await.answer(begun);

      inBackground(replica::close).get(1, TimeUnit.MINUTES);

      assertThat(leadership.remaining()).isZero();
    } finally {
      finish.complete(true);
    }
  }

  @Test
  void theElectionOfAMessageListenerIsKeptUntilItsContainerHasStopped() throws Exception {
    try (Replica replica = start(List.of(Prices.class, Draining.class), "1m", "5m")) {
      replica.awaitLeading();
      Leadership leadership = replica.leadership();
      Draining container = replica.bean(Draining.class);

      Future<?> closing = inBackground(replica::close);

      Await.until(() -> !container.isRunning());
      Optional<StopSignal.Cause> whileDraining = leadership.stopSignal().cause();
      container.drained.complete(true);
      closing.get(1, TimeUnit.MINUTES);
      assertThat(whileDraining).isEmpty();
    }
  }

  static class Jobs {
    @Autowired JdbcTemplate jdbc;

    @LeaderOnly("idle")
    public void idle() {}

    @LeaderOnly("busy")
    @Transactional
    public void busy(CompletableFuture<Leadership> begun, CompletableFuture<Boolean> finish) {
      jdbc.execute("SELECT 1");
      begun.complete(CurrentLeadership.find().orElseThrow());
      finish.join();
      jdbc.execute("SELECT 2");
    }
  }

  /** Stops in the phase of the web server's graceful shutdown, when the test lets it. */
  static class Draining implements SmartLifecycle {
    final CompletableFuture<Boolean> drained = new CompletableFuture<>();
    private volatile boolean running;

    @Override
    public void start() {
      running = true;
    }

    @Override
    public void stop() {
      running = false;
      drained.join();
    }

    @Override
    public boolean isRunning() {
      return running;
    }

    @Override
    public int getPhase() {
      return DEFAULT_PHASE - 1_024;
    }
  }

  static class Prices {
    @CampaignTest.KafkaListener
    @LeaderOnly(value = "job", broadcast = true)
    public void on(String price) {}
  }
}
