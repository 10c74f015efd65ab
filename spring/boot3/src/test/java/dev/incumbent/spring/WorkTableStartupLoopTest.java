package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.locks.LockBody;
import dev.incumbent.locks.NamedLock;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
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
 * request's, so it is not called again.
 */
class WorkTableStartupLoopTest extends WorkTable {
  @ParameterizedTest
  @ValueSource(classes = {Listener.class, OneShot.class})
  void l6_aLoopThatSpringStartsOnceIsCalledAgain(Class<?> loop) {
    Replica a = start("a", List.of(loop));

    for (int i = 1; i < 3; i++) {
      int calls = i;
      Await.until(() -> a.bean(Work.class).calls() == calls);
      coordinator.revoke("work");
    }

    Await.until(() -> a.bean(Work.class).calls() == 3);
    assertThat(warnings("follow()")).isEmpty();
    awaitNoProblem(a);
  }

  @ParameterizedTest
  @ValueSource(strings = {"isSet", "await", "throws"})
  void l6_aRunnerThatWasStoppedIsCalledAgainUntilItFinishes(String how) {
    AtomicInteger calls = new AtomicInteger();
    Consumer<BeanFactory> body =
        it -> {
          if (calls.incrementAndGet() > 1) {
            it.getBean(Work.class).hang();
            return;
          }
          StopSignal stop = CurrentLeadership.find().orElseThrow().stopSignal();
          revokeUnseen(it);
          switch (how) {
            case "isSet" -> assertThat(stop.isSet()).isTrue();
            case "await" -> assertThatCode(stop::await).doesNotThrowAnyException();
            default -> throw new IllegalStateException("the write was rejected");
          }
        };
    Replica a = start("a", body, List.of(Runner.class), List.of());
    a.bean(Work.class).awaitHang();
    assertThat(a.bean(LeaderElections.class).getExitCode()).isOne();
    assertThat(keepsJvmAlive()).isTrue();

    released.complete(null);

    Await.until(() -> a.bean(LeaderElections.class).getExitCode() == 0 && !keepsJvmAlive());
    assertThat(calls).hasValue(2);
  }

  @Test
  void aRunnerThatFinishesWithoutLookingIsNotCalledAgain() {
    Consumer<BeanFactory> body =
        it -> {
          assertThat(CurrentLeadership.find().orElseThrow().stopSignal().isSet()).isFalse();
          // The lock follows the leadership, and so reads its signal.
          NamedLock lock = it.getBean(ClusterLocks.class).builder("lock").buildNamed();
          LockBody<Boolean, RuntimeException> locked =
              _ -> {
                revokeUnseen(it);
                return true;
              };
          var _ = catchThrowable(() -> lock.call(Duration.ofMinutes(1), locked));
        };
    Replica a = start("a", body, List.of(Runner.class), List.of());

    assertThat(a.bean(LeaderElections.class).getExitCode()).isZero();
    assertThat(a.bean(Work.class).calls()).isOne();
    assertThat(warnings("Runner.run() has returned without reading")).hasSize(1);
  }

  @Test
  void aRunnerThatThrowsBeforeTheStopSignalFailsTheStart() {
    Consumer<BeanFactory> body =
        _ -> {
          throw new IllegalStateException("the disk is full");
        };

    assertThatThrownBy(() -> start("a", body, List.of(Runner.class), List.of()))
        .hasStackTraceContaining("the disk is full");
  }

  private void revokeUnseen(BeanFactory beans) {
    Leadership held = beans.getBean(LeaderElections.class).findLeadership("work").orElseThrow();
    coordinator.revoke("work");
    Await.until(held.stopSignal()::isSet);
  }

  private static boolean keepsJvmAlive() {
    return Thread.getAllStackTraces().keySet().stream()
        .anyMatch(it -> !it.isDaemon() && it.getName().startsWith("incumbent-keep-alive"));
  }

  @ParameterizedTest
  @EnumSource(names = {"LEAD", "LEADER_ONLY", "COMPONENT", "PER_SHARD"})
  void otherWorkRestarts(WorkKind kind) {
    String election = kind == WorkKind.PER_SHARD ? "work/shard/0" : "work";
    AtomicInteger loops = new AtomicInteger();
    Consumer<BeanFactory> loop =
        _ -> {
          if (CurrentLeadership.find().orElseThrow().election().value().equals(election)) {
            loops.incrementAndGet();
            awaitStopSignal();
          }
        };
    start("a", kind, loop, List.of());
    Await.until(() -> loops.get() == 1);

    coordinator.revoke(election);

    Await.until(() -> loops.get() == 2);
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

  static class Runner implements ApplicationRunner {
    @Autowired private Work work;

    @Override
    @LeaderOnly("work")
    public void run(ApplicationArguments arguments) {
      work.run();
    }
  }
}
