package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.test.TestCoordinator;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.QuarkusUnitTest;
import jakarta.annotation.PostConstruct;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.TransactionPhase;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.transaction.Transactional;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.context.ManagedExecutor;
import org.eclipse.microprofile.context.ThreadContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which of a leader's tasks can write after its leadership has ended (S-3). */
public class TaskOwnershipTest {
  @RegisterExtension
  static final QuarkusUnitTest APPLICATION =
      Applications.of(
          """
          quarkus.hibernate-orm.schema-management.strategy=update
          incumbent.coordinator=mem:unused
          """,
          Note.class);

  @Inject Renewals renewals;
  @Inject Tasks tasks;
  @Inject LazyWorker worker;
  @Inject Event<Renewed> renewed;
  @Inject Event<Failed> failed;
  @Inject TestCoordinator coordinator;

  @AfterEach
  void releaseTasks() {
    tasks.release();
  }

  @Test
  void s3_onlyTheTasksOfACommittedWriteAndOfALazyBeanOutliveTheirLeader() throws Exception {
    coordinator.awaitLeadership("relay");
    Runnable inOwnTransaction =
        () -> QuarkusTransaction.requiringNew().run(() -> tasks.start("observer's transaction"));
    Runnable again =
        () -> renewals.commit(() -> renewed.fire(new Renewed(() -> {}, "the same observer again")));
    tasks.expect("the same observer again");

    renewals.lead(() -> {
      worker.use();
      renewals.commit(() -> renewed.fire(new Renewed(inOwnTransaction, "observer")));
      QuarkusTransaction.requiringNew()
          .run(() -> {
            renewed.fire(new Renewed(() -> {}, "fired before the write"));
            new Note().persistAndFlush();
          });
      renewals.commit(
          () -> renewed.fire(new Renewed(() -> tasks.then("first round", again), "first round")));
      tasks.start("after the observers");
      QuarkusTransaction.requiringNew()
          .run(() -> {
            Note.count();
            renewed.fire(new Renewed(() -> {}, "only a query"));
          });
      Runnable failing =
          () -> {
            new Note().persistAndFlush();
            failed.fire(new Failed("rollback"));
            throw new IllegalStateException("planted");
          };
      assertThatThrownBy(() -> renewals.commit(failing)).hasMessage("planted");
    });
    Runnable wake = coordinator.pause("relay");
    Map<String, Boolean> stored = tasks.finish();
    wake.run();

    assertThat(stored)
        .isEqualTo(
            Map.of(
                "lazy bean", true,
                "observer", true,
                "observer's transaction", true,
                "fired before the write", true,
                "first round", true,
                "the same observer again", false,
                "after the observers", false,
                "only a query", false,
                "rollback", false));
  }

  record Renewed(Runnable inObserver, String task) {}

  record Failed(String task) {}

  @ApplicationScoped
  public static class Renewals {
    @Inject Tasks tasks;

    @LeaderOnly("relay")
    void lead(Runnable work) {
      work.run();
    }

    @Transactional
    void commit(Runnable events) {
      new Note().persist();
      events.run();
    }

    void on(@Observes(during = TransactionPhase.AFTER_SUCCESS) Renewed event) {
      event.inObserver().run();
      tasks.start(event.task());
    }

    void on(@Observes(during = TransactionPhase.AFTER_FAILURE) Failed event) {
      tasks.start(event.task());
    }
  }

  @ApplicationScoped
  public static class LazyWorker {
    @Inject Tasks tasks;

    @PostConstruct
    void start() {
      tasks.start("lazy bean");
    }

    void use() {}
  }

  public static class Coordination {
    @Produces
    @Singleton
    TestCoordinator coordinator() {
      return TestCoordinator.start();
    }

    @Produces
    @Singleton
    Incumbent incumbent(TestCoordinator coordinator) {
      return coordinator.connect();
    }

    void close(@Disposes TestCoordinator coordinator) {
      coordinator.close();
    }
  }

  /** Each task writes when the test finishes. */
  @ApplicationScoped
  public static class Tasks {
    private final ManagedExecutor executor =
        ManagedExecutor.builder().cleared(ThreadContext.TRANSACTION).build();
    private final CompletableFuture<Boolean> finishing = new CompletableFuture<>();
    private final Map<String, CompletableFuture<Boolean>> stored = new ConcurrentHashMap<>();
    private final Map<String, Runnable> next = new ConcurrentHashMap<>();

    CompletableFuture<Boolean> expect(String name) {
      return stored.computeIfAbsent(name, _ -> new CompletableFuture<>());
    }

    void then(String name, Runnable step) {
      next.put(name, step);
    }

    void start(String name) {
      CompletableFuture<Boolean> outcome = expect(name);
      executor.execute(() -> {
        finishing.join();
        try {
          QuarkusTransaction.requiringNew().run(() -> new Note().persist());
          next.getOrDefault(name, () -> {}).run();
          outcome.complete(true);
        } catch (RuntimeException e) {
          assertRejected(e, outcome);
        }
      });
    }

    private static void assertRejected(Throwable error, CompletableFuture<Boolean> outcome) {
      try {
        assertThat(error).hasStackTraceContaining("A task was rejected");
        outcome.complete(false);
      } catch (AssertionError other) {
        outcome.completeExceptionally(other);
      }
    }

    void release() {
      finishing.complete(true);
    }

    Map<String, Boolean> finish() throws Exception {
      release();
      Map<String, Boolean> all = new TreeMap<>();
      for (var task : stored.entrySet()) {
        all.put(task.getKey(), task.getValue().get(1, TimeUnit.MINUTES));
      }
      executor.shutdown();
      return all;
    }
  }
}
