package dev.incumbent.spring;

import dev.incumbent.election.Leadership;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** A replica with default settings, whose work starts tasks. */
abstract class TaskFixture {
  final TestCoordinator coordinator = TestCoordinator.start();
  Replica replica;
  Starter work;

  void start(Class<?> beans, String... properties) {
    String[] all = new String[properties.length + 2];
    System.arraycopy(properties, 0, all, 2, properties.length);
    all[0] = "incumbent.coordinator=" + coordinator.uri();
    all[1] = "incumbent.ttl=1m";
    replica =
        Replica.start(
            List.of(Starter.class, beans), "a", Replica.memory("tasks" + UUID.randomUUID()), all);
    replica.bean(JdbcTemplate.class).execute("CREATE TABLE entry (id INT)");
    work = replica.bean(Starter.class);
    replica.awaitLeading();
  }

  @AfterEach
  void stop() {
    if (replica != null) {
      replica.close();
    }
    coordinator.close();
  }

  /** Returns "stored", or the simple name of the exception. */
  String write() {
    try {
      work.insert();
      return "stored";
    } catch (RuntimeException e) {
      return e.getClass().getSimpleName();
    }
  }

  /** As a successor's claim does, while this replica still believes that it leads. */
  void replaceLeader() {
    replica.bean(JdbcTemplate.class).update("UPDATE incumbent_fence SET token = token + 1000");
  }

  /** Returns when this replica has handed over, and has been elected again. */
  void reelect() {
    Leadership before = replica.leadership();
    replica.revoke();
    awaitSuccessorOf(before);
  }

  void awaitSuccessorOf(Leadership before) {
    LeaderElections elections = replica.bean(LeaderElections.class);
    Await.until(() -> elections.findLeadership("job").filter(it -> !it.equals(before)).isPresent());
  }

  @EnableAsync
  static class Starter {
    @Autowired JdbcTemplate jdbc;

    public void insert() {
      jdbc.update("INSERT INTO entry VALUES (1)");
    }

    @LeaderOnly("job")
    public <T> T ask(Supplier<T> work) {
      return work.get();
    }

    @LeaderOnly("job")
    public void lead(Runnable work) {
      work.run();
    }

    @ClusterLock(name = "orders", waitFor = "1m")
    public void lock(Runnable work) {
      work.run();
    }

    @Unfenced
    public void unfenced(Runnable work) {
      work.run();
    }

    @Async("pooled")
    public void async(Runnable task) {
      task.run();
    }

    @Async("pooled")
    public CompletableFuture<Boolean> fetch(CompletableFuture<Boolean> reply) {
      return CompletableFuture.completedFuture(reply.join());
    }

    @Async("jdk")
    public Future<?> onJdkPool(Runnable task) {
      task.run();
      return CompletableFuture.completedFuture(null);
    }
  }
}
