package dev.incumbent.shards;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.HealthCheck;
import dev.incumbent.election.HealthConfig;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

@Tag("client")
@Execution(ExecutionMode.CONCURRENT)
class MemberHealthTest {
  private static final Duration PERIOD = Duration.ofMillis(200);

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final Incumbent incumbent = coordinator.connect();
  private final AtomicInteger checks = new AtomicInteger();
  private final CompletableFuture<Void> released = new CompletableFuture<>();
  private volatile boolean fails;

  @AfterEach
  void close() {
    released.complete(null);
    coordinator.close();
  }

  @Test
  void checksOnceForAllShards() {
    Duration hour = Duration.ofHours(1);

    Balance.await(member(health().every(hour, hour).thresholds(1, 1)).start());

    assertThat(checks).hasValue(1);
  }

  @Test
  void doesNotRepeatAFailedCheckBeforeItsPeriodEnds() {
    Duration hour = Duration.ofHours(1);
    fails = true;
    Shards sick = member(health().every(hour, hour)).start();
    awaitProblem("no broker");

    Balance.await(healthyMember());

    assertThat(checks).hasValue(1);
    assertThat(sick.owned()).isEmpty();
    assertThat(incumbent.coordinator().health().canLead()).isTrue();
  }

  @Test
  void leavesItsShardsWhileUnhealthyAndReturnsAfterTheHoldTime() {
    Duration hold = Duration.ofSeconds(2);
    Shards member = member(health().hold(hold)).start();
    Shards other = healthyMember();
    Balance.await(member, other);

    fails = true;
    awaitProblem("no broker");
    Balance.await(other);
    assertThat(member.owned()).isEmpty();

    long repairedNanos = System.nanoTime();
    fails = false;
    Await.until(() -> problems().isEmpty());
    assertThat(Duration.ofNanos(System.nanoTime() - repairedNanos)).isGreaterThanOrEqualTo(hold);
    Balance.await(member, other);
  }

  @Test
  void stopsAllShardsAsUnhealthyEvenIfTheirWorkHangs() {
    Queue<StopSignal.Cause> causes = new ConcurrentLinkedQueue<>();
    Queue<Leadership> hung = new ConcurrentLinkedQueue<>();
    AsyncShardWork hangs =
        shard -> {
          if (shard.leadership() instanceof FencedLeadership leadership) {
            // Called when the client begins the drain, and so starts its time limit.
            leadership.onStop(_ -> hung.add(shard.leadership()));
          }
          return shard.stopSignal().asStage().thenAccept(causes::add).thenCompose(_ -> released);
        };
    Balance.await(member(health()).count(200).drainTimeout(Duration.ofHours(1)).startAsync(hangs));

    fails = true;

    Await.until(() -> causes.size() == 200 && hung.stream().distinct().count() == 200);
    assertThat(causes).containsOnly(StopSignal.Cause.UNHEALTHY);
  }

  @Test
  void toleratesFewerFailuresThanTheThreshold() {
    HealthCheck flaky =
        () -> {
          if (checks.incrementAndGet() % 2 == 0) {
            throw new IOException("no broker");
          }
        };
    HealthConfig health = HealthConfig.of(flaky).every(PERIOD, PERIOD).thresholds(5, 1);
    Balance.await(member(health.hold(Duration.ofHours(1))).start());

    Await.until(() -> checks.get() > 12);

    assertThat(problems()).isEmpty();
  }

  @Test
  void startsNoCheckBesideOneThatHangsAndRecoversWhenItReturns() {
    HealthCheck hangs =
        () -> {
          checks.incrementAndGet();
          released.join();
        };
    Shards member = member(HealthConfig.of(hangs).every(PERIOD, PERIOD)).start();
    awaitProblem("no response within 200 ms");
    Shards other = healthyMember();
    Balance.await(other);
    assertThat(checks).hasValue(1);

    released.complete(null);

    Balance.await(member, other);
  }

  @Test
  void checksOnlyWhileItIsAMember() throws Exception {
    fails = true;
    Shards member = member(health()).build();
    Shards other = healthyMember();
    Balance.await(other);
    assertThat(checks).hasValue(0);
    member.join();
    awaitProblem("no broker");

    Await.answer(member.drain());

    assertThat(problems()).isEmpty();
    fails = false;
    member.join();
    Balance.await(member, other);
  }

  private HealthConfig health() {
    HealthCheck check =
        () -> {
          checks.incrementAndGet();
          if (fails) {
            throw new IOException("no broker");
          }
        };
    return HealthConfig.of(check).every(PERIOD, PERIOD);
  }

  private Shards.Builder member(HealthConfig health) {
    LeadOptions options = LeadOptions.defaults().campaign(it -> it.health(health));
    return Shards.of(incumbent, "tenants").count(8).options(options);
  }

  private Shards healthyMember() {
    return Shards.of(coordinator.connect(), "tenants").count(8).start();
  }

  private List<WorkProblem> problems() {
    return incumbent.coordinator().problems();
  }

  private void awaitProblem(String cause) {
    Await.until(() -> problems().stream().anyMatch(it -> it.cause().contains(cause)));
    assertThat(problems())
        .singleElement()
        .returns(WorkProblem.Kind.CANNOT_START, WorkProblem::kind)
        .returns("tenants", WorkProblem::name);
  }
}
