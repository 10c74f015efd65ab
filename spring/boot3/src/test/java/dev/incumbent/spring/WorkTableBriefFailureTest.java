package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.Leadership;
import dev.incumbent.internal.leader.StoppableLeadership;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Row: the work fails briefly, beside a long method. Only methods and components can share that
 * method's election.
 *
 * <p>Needs a new mechanism: restarting a failed component within its leadership. It waits for the
 * long method, which is reported.
 */
class WorkTableBriefFailureTest extends WorkTable {
  private static final String THREADS = "spring.task.scheduling.pool.size=2";
  private static final String SLOW_DRAIN = "slow work: Export.export() is still running";

  private final AtomicBoolean broken = new AtomicBoolean();

  @Test
  void l6_aSuccessCancelsThePostponedHandOver() {
    Replica a = startWithPostponedHandOver();
    Leadership leadership = coordinator.awaitLeadership("work");

    broken.set(false);
    awaitCalls(a, 2);
    checkAfter(Duration.ofMinutes(5), a);

    // Longer than the search for a successor.
    awaitCalls(a, 25);
    assertThat(leadership.stopSignal().cause()).isEmpty();
    assertThat(problems(a)).isEmpty();
  }

  @Test
  void l6_handsOverWhenTheLongMethodReturnsAlsoWithoutAnotherFailure() {
    Replica a = start("a", _ -> fail(), List.of(Export.class, Rare.class), List.of());
    a.bean(Work.class).awaitHang();
    Replica b = start("b", List.of(Rare.class));
    awaitStandby(a, "work");
    broken.set(true);
    for (int call = 0; call < 3; call++) {
      assertThatThrownBy(a.bean(Rare.class)::run).hasMessage("no broker");
    }
    Await.until(() -> !lines(Level.INFO, "waits up to 5 min for Export.export()").isEmpty());

    released.complete(null);

    Await.until(() -> b.leads("work"));
  }

  @Test
  void l6_handsOverAfterFiveMinutesAndReportsTheDrain() {
    Replica a = startWithPostponedHandOver();
    Leadership leadership = coordinator.awaitLeadership("work");

    Await.until(() -> {
      checkAfter(Duration.ofMinutes(5), a);
      return leadership.stopSignal().cause().isPresent();
    });

    awaitSlowDrain(a);
    assertThat(problemsAfter(Duration.ZERO, a)).noneMatch(it -> it.startsWith("slow"));
    broken.set(false);
    released.complete(null);
    Await.until(() -> problemsAfter(Duration.ofSeconds(61), a).isEmpty());
  }

  @Test
  void l6_aFailedComponentThatWaitsForTheLongMethodIsReported() {
    Replica a = start("a", WorkKind.COMPONENT, _ -> {}, List.of(Export.class));
    a.bean(Work.class).awaitHang();

    // What the component's watch does after five seconds.
    ((StoppableLeadership) a.bean(LeaderElections.class).findLeadership("work").orElseThrow())
        .fail();

    awaitSlowDrain(a);
  }

  @Test
  void aDrainThatBlocksNothingIsNoProblem() {
    Replica a = start("a", List.of(Export.class));
    a.bean(Work.class).awaitHang();

    var _ = a.bean(CampaignSwitch.class).switchOff();

    assertThat(problemsAfter(Duration.ofHours(1), a)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"LEAD", "PER_SHARD", "CLUSTER_JOB"})
  void workWithItsOwnElectionResumes(WorkKind kind) {
    broken.set(true);
    Replica a = start("a", kind, _ -> fail(), List.of(OtherExport.class), THREADS);
    a.bean(Work.class).awaitHang();
    Await.until(() -> a.bean(Work.class).calls() > 0);

    broken.set(false);

    awaitCalls(a, 1);
  }

  private Replica startWithPostponedHandOver() {
    Replica a = start("a", WorkKind.LEADER_ONLY, _ -> fail(), List.of(Export.class), THREADS);
    a.bean(Work.class).awaitHang();
    start("b", WorkKind.LEADER_ONLY);
    awaitStandby(a, "work");
    broken.set(true);
    Await.until(() -> !lines(Level.INFO, "waits up to 5 min for Export.export()").isEmpty());
    return a;
  }

  private void fail() {
    if (broken.get()) {
      throw new IllegalStateException("no broker");
    }
  }

  private static void checkAfter(Duration time, Replica replica) {
    replica.bean(LeaderElections.class).candidate("work").check(System.nanoTime() + time.toNanos());
  }

  private static void awaitSlowDrain(Replica replica) {
    Await.until(() ->
        problemsAfter(Duration.ofSeconds(61), replica).stream()
            .anyMatch(it -> it.startsWith(SLOW_DRAIN)));
  }

  @EnableScheduling
  static class Export {
    @Autowired private Work work;

    @Scheduled(fixedDelay = 3_600_000)
    @LeaderOnly("work")
    public void export() {
      work.hang();
    }
  }

  @EnableScheduling
  static class OtherExport {
    @Autowired private Work work;

    @Scheduled(fixedDelay = 3_600_000)
    @LeaderOnly("export")
    public void export() {
      work.hang();
    }
  }

  static class Rare {
    @Autowired private Work work;

    @LeaderOnly("work")
    public void run() {
      work.run();
    }
  }
}
