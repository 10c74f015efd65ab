package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.testing.Await;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Row: the work returns at its stop signal, and the replica is re-elected.
 *
 * <p>Needs a new mechanism: a method that the application's own code calls once looks like a
 * request's, so its end is not reported.
 */
class WorkTableStartupLoopTest extends WorkTable {
  @ParameterizedTest
  @ValueSource(classes = {Listener.class, OneShot.class})
  void l6_aLoopThatSpringStartsOnceGetsAWarning(Class<?> loop) {
    Replica a = start("a", List.of(loop));
    Await.until(() -> a.bean(Work.class).calls() > 0);

    coordinator.revoke("work");

    awaitWarning(loop.getSimpleName() + ".follow() has ended after its stop signal");
    assertThat(warnings("follow()")).singleElement().asString().contains("Incumbent.lead");
    awaitNoProblem(a);
  }

  @Test
  void aShutdownIsNoReasonForIt() {
    Replica a = start("a", List.of(OneShot.class));
    Await.until(() -> a.bean(Work.class).calls() > 0);

    a.stop();

    assertThat(warnings("follow()")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"LEAD", "LEADER_ONLY", "COMPONENT", "PER_SHARD"})
  void otherWorkRestarts(WorkKind kind) {
    String election = kind == WorkKind.PER_SHARD ? "work/shard/0" : "work";
    AtomicInteger loops = new AtomicInteger();
    Consumer<BeanFactory> loop =
        it -> {
          if (CurrentLeadership.find().orElseThrow().election().value().equals(election)) {
            loops.incrementAndGet();
            awaitStopSignal();
          }
        };
    start("a", kind, loop, List.of());
    Await.until(() -> loops.get() == 1);

    coordinator.revoke(election);

    Await.until(() -> loops.get() == 2);
    assertThat(warnings("calls it only once")).isEmpty();
  }

  private static void awaitStopSignal() {
    CurrentLeadership.find().orElseThrow().stopSignal().asStage().toCompletableFuture().join();
  }

  @EnableAsync
  static class Listener {
    @Autowired private Work work;

    @EventListener(ApplicationReadyEvent.class)
    @Async
    @LeaderOnly("work")
    public void follow() {
      work.run();
      awaitStopSignal();
    }
  }

  @EnableScheduling
  static class OneShot {
    @Autowired private Work work;

    @Scheduled(initialDelay = 0)
    @LeaderOnly("work")
    public void follow() {
      work.run();
      awaitStopSignal();
    }
  }
}
