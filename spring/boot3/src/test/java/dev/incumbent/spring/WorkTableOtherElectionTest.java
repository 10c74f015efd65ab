package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.testing.Await;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Row: the work calls a {@code @LeaderOnly} method of another election.
 *
 * <p>Needs a new mechanism: a call from a thread without the caller's leadership, such as one that
 * a component has started itself, looks like a request's.
 */
class WorkTableOtherElectionTest extends WorkTable {
  private static final Consumer<BeanFactory> BOOK = it -> it.getBean(Ledger.class).book();

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "CLUSTER_JOB")
  void l6_warnsAtTheFirstCallAndRejectsOneThatWouldBeSkipped(WorkKind kind) {
    AtomicInteger thrown = new AtomicInteger();
    Consumer<BeanFactory> book =
        it -> {
          if (catchThrowable(() -> BOOK.accept(it)) instanceof NotLeadingException) {
            thrown.incrementAndGet();
          }
        };
    Replica a = start("a", kind, book, List.of(Ledger.class));
    Await.until(() -> a.bean(Ledger.class).entries() > 1);
    assertThat(warnings("Ledger.book() is called by the work of another election")).hasSize(1);
    assertThat(problems(a)).isEmpty();

    start("b", List.of(Ledger.class));
    awaitStandby(a, "ledger");
    coordinator.revoke("ledger");

    awaitProblem(a, "misuse ledger: A call of Ledger.book() by the work of another election");
    awaitCalls(a, 3);
    assertThat(warnings("Ledger.book()")).hasSize(2);
    assertThat(thrown).hasPositiveValue();
  }

  @Test
  void aScheduledMethodABroadcastAndAnEventListenerAreStillSkipped() {
    Replica a = start("a", List.of(Skipped.class));
    Await.until(() -> a.leads("ledger"));
    AtomicInteger returned = new AtomicInteger();
    Consumer<BeanFactory> calls =
        it -> {
          it.getBean(Skipped.class).poll();
          it.getBean(Skipped.class).price();
          it.getBean(Skipped.class).on("event");
          returned.incrementAndGet();
        };

    Replica b = start("b", WorkKind.LEADER_ONLY, calls, List.of(Skipped.class));

    Await.until(() -> returned.get() > 0);
    assertThat(problems(b)).singleElement().asString().contains("Skipped.on()");
  }

  @Test
  void aJobsCallThrows() {
    Replica a = start("a", WorkKind.CLUSTER_JOB, BOOK, List.of(Ledger.class));

    awaitProblem(a, "misuse ledger: Job 'work' calls Ledger.book()");
    assertThat(a.bean(Ledger.class).entries()).isZero();
  }

  @Test
  void callsFromTheSameElectionALockOrARequestAreNotReported() {
    Replica a = start("a", List.of(Ledger.class, Callers.class));
    Await.until(() -> a.leads("ledger"));
    Replica b = start("b", List.of(Ledger.class, Callers.class), "incumbent.startup-wait=0s");

    for (Replica replica : List.of(a, b)) {
      replica.bean(Callers.class).inTheSameElection();
      replica.bean(Callers.class).underALock();
      replica.bean(Ledger.class).book();
    }

    assertThat(a.bean(Ledger.class).entries()).isEqualTo(3);
    assertThat(warnings("another election")).isEmpty();
  }

  @Test
  void aListenerMaySelectItsElectionWithTheAnnotation() {
    Replica a = start("a", List.of(Ledger.class));
    Await.until(() -> a.leads("ledger"));

    Replica b = start("b", WorkKind.LEADER_ONLY, _ -> {}, List.of(Listeners.class));
    awaitCalls(b, 1);

    assertThat(warnings("")).isEmpty();
  }

  static class Ledger {
    private final AtomicInteger entries = new AtomicInteger();

    @LeaderOnly("ledger")
    public void book() {
      entries.incrementAndGet();
    }

    int entries() {
      return entries.get();
    }
  }

  static class Callers {
    @Autowired private Ledger ledger;

    @LeaderOnly("ledger")
    public void inTheSameElection() {
      ledger.book();
    }

    @ClusterLock(name = "orders")
    public void underALock() {
      ledger.book();
    }
  }

  static class Listeners {
    @EventListener
    @LeaderOnly("ledger")
    public void withTheEvent(LeadershipStarted event) {}

    @EventListener(LeadershipStarted.class)
    @LeaderOnly("ledger")
    public void withoutIt() {}
  }

  @EnableScheduling
  static class Skipped {
    @Scheduled(fixedDelay = 60_000)
    @LeaderOnly("ledger")
    public void poll() {}

    @LeaderOnly(value = "ledger", broadcast = true)
    public void price() {}

    @EventListener
    @LeaderOnly("ledger")
    public void on(String event) {}
  }
}
