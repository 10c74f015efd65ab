package dev.incumbent.locks;

import dev.incumbent.Incumbent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;

/** Replicas of one in-memory coordinator, and threads that hold their locks. */
abstract class LockFixture {
  static final Duration LONG = Duration.ofMinutes(1);
  static final Duration SHORT = Duration.ofMillis(200);

  final TestCoordinator coordinator = TestCoordinator.start();
  final Incumbent replica = coordinator.connect();
  private final Incumbent reader = coordinator.connect();
  private final List<Runnable> paused = new ArrayList<>();
  private final List<Incumbent> shortLived = new ArrayList<>();
  private final List<CompletableFuture<String>> holders = new ArrayList<>();

  /** A call on another thread, whose body returns "done" when it is told to. */
  record Holder(Leadership lock, CompletableFuture<String> proceed, Call<String> call) {
    String finish() throws Exception {
      proceed.complete("done");
      return call.answer();
    }
  }

  record Call<T>(Thread thread, CompletableFuture<T> result) {
    T answer() throws Exception {
      return Await.answer(result);
    }

    Call<T> awaitBlocked() {
      Await.until(() -> thread.getState() == Thread.State.TIMED_WAITING);
      return this;
    }
  }

  @AfterEach
  void closeAll() {
    resume();
    holders.forEach(it -> it.complete("done"));
    shortLived.forEach(Incumbent::close);
    coordinator.close();
  }

  void pause(String election) {
    paused.add(coordinator.pause(election));
  }

  void resume() {
    paused.forEach(Runnable::run);
    paused.clear();
  }

  Incumbent connect(Duration ttl) {
    Incumbent client = Incumbent.connect(coordinator.uri(), ClientConfig.of("test").withTtl(ttl));
    shortLived.add(client);
    return client;
  }

  static Locks orders(Incumbent client) {
    return Locks.builder(client, "orders").sweep(false).build();
  }

  /** Another key in the same election. */
  static long neighbourOf(Locks locks, long key) {
    return LongStream.iterate(key + 1, it -> it + 1)
        .filter(it -> locks.electionOf(it).equals(locks.electionOf(key)))
        .findFirst()
        .orElseThrow();
  }

  static <T> Call<T> start(Callable<T> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Thread thread =
        new Thread(() -> {
          try {
            result.complete(work.call());
          } catch (Throwable t) {
            result.completeExceptionally(t);
          }
        });
    thread.start();
    return new Call<>(thread, result);
  }

  Holder hold(Locks locks, Object... keys) throws Exception {
    CompletableFuture<Leadership> granted = new CompletableFuture<>();
    CompletableFuture<String> proceed = new CompletableFuture<>();
    holders.add(proceed);
    LockBody<String, RuntimeException> body =
        lock -> {
          granted.complete(lock);
          return proceed.join();
        };
    Call<String> call = start(() -> locks.callAll(List.of(keys), LONG, body));
    return new Holder(Await.answer(granted), proceed, call);
  }

  ElectionView view(ElectionName election) {
    return reader
        .coordinator()
        .elections()
        .find(election, Freshness.LINEARIZABLE)
        .join()
        .value()
        .orElseThrow()
        .view();
  }

  static Object neverRuns(Leadership lock) {
    throw new AssertionError("The body ran under " + lock);
  }
}
