package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.micrometer.LeadershipAccessor;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import io.micrometer.context.ContextRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.task.SimpleAsyncTaskExecutorBuilder;
import org.springframework.boot.task.SimpleAsyncTaskSchedulerBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.TaskDecorator;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.PeriodicTrigger;

/** The property {@code incumbent.propagate-leadership}. */
@Tag("spring")
@Isolated
class PropagationTest {
  static final boolean IGNORES_SEVERAL_DECORATORS = SpringBootVersion.getVersion().startsWith("3.");

  private final TestCoordinator coordinator = TestCoordinator.start();

  @AfterEach
  void cleanUp() {
    coordinator.close();
    ContextRegistry.getInstance().removeThreadLocalAccessor(LeadershipAccessor.KEY);
  }

  private Replica start(boolean propagates, Class<?>... beans) {
    return Replica.start(
        List.of(beans),
        "a",
        Replica.memory("propagation" + UUID.randomUUID()),
        "incumbent.coordinator=" + coordinator.uri(),
        "incumbent.ttl=1m",
        propagates ? "incumbent.propagate-leadership=true" : "unused=true");
  }

  private static boolean carriesLeadership(Replica replica, Executor executor) {
    Supplier<Boolean> task = () -> CurrentLeadership.find().isPresent();
    return replica
        .bean(Work.class)
        .lead(() -> CompletableFuture.supplyAsync(task, executor).join());
  }

  private static Executor bootsExecutor(Replica replica) {
    return replica.bean("applicationTaskExecutor", Executor.class);
  }

  private static boolean hasAccessor() {
    return ContextRegistry.getInstance().getThreadLocalAccessors().stream()
        .anyMatch(LeadershipAccessor.class::isInstance);
  }

  @Test
  void s3_fencesAsyncMethodsTogetherWithTheApplicationsDecorators() {
    try (Replica a = start(true, Work.class, TwoDecorators.class)) {
      Work work = a.bean(Work.class);
      Writer writer = a.bean(Writer.class);
      work.lead(() -> writer.write().join());
      assertThat(a.bean(OneDecorator.class).ran).containsExactlyInAnyOrder("first", "second");

      a.pause(coordinator);

      assertThatThrownBy(() -> work.lead(() -> writer.write().join()))
          .hasCauseInstanceOf(StaleTokenException.class);
      assertThat(writer.write().join()).as("a call without a leadership").isEqualTo(1);
      assertThat(hasAccessor()).isTrue();
    }
  }

  @Test
  void coversSchedulersBuildersAndTheApplicationsOwnExecutors() throws Exception {
    try (Replica a = start(true, Work.class, OwnExecutor.class, Replica.Scheduling.class)) {
      TaskScheduler scheduler = a.bean(TaskScheduler.class);
      assertThat(carriesLeadership(a, task -> scheduler.schedule(task, Instant.now()))).isTrue();
      assertThat(carriesLeadership(a, a.bean(SimpleAsyncTaskExecutorBuilder.class).build()))
          .isTrue();
      assertThat(carriesLeadership(a, a.bean("own", Executor.class))).isTrue();
      Await.answer(a.bean(OwnExecutor.class).decorated);
    }
  }

  @Test
  void isOffByDefault() {
    try (Replica a = start(false, Work.class, TwoDecorators.class)) {
      assertThat(carriesLeadership(a, bootsExecutor(a))).isFalse();
      assertThat(hasAccessor()).isFalse();
      assertThat(a.bean(OneDecorator.class).ran).hasSize(IGNORES_SEVERAL_DECORATORS ? 0 : 2);
    }
  }

  @Test
  void theApplicationsOwnDecoratorCanPropagateIt() {
    try (Replica a = start(false, Work.class, OldAdvice.class)) {
      assertThat(carriesLeadership(a, bootsExecutor(a))).isTrue();
    }
  }

  @Test
  @Tag("ci")
  void everyWayToScheduleKeepsTheLeadership() throws Exception {
    Duration period = Duration.ofMillis(5);
    try (Replica a = start(true, Work.class, OwnSchedulers.class);
        var built = a.bean(SimpleAsyncTaskSchedulerBuilder.class).build()) {
      for (TaskScheduler it :
          List.of(
              built,
              a.bean("simple", TaskScheduler.class),
              a.bean("pooled", TaskScheduler.class))) {
        assertKeepsLeadership(a, 1, task -> it.schedule(task, Instant.now()));
        assertKeepsLeadership(a, 3, task -> it.schedule(task, new PeriodicTrigger(period)));
        assertKeepsLeadership(a, 3, task -> it.scheduleAtFixedRate(task, period));
        assertKeepsLeadership(a, 3, task -> it.scheduleWithFixedDelay(task, period));
      }
    }
  }

  private static void assertKeepsLeadership(
      Replica replica, int run, Function<Runnable, Future<?>> schedule) throws Exception {
    for (boolean leads : List.of(true, false)) {
      CompletableFuture<Boolean> found = new CompletableFuture<>();
      AtomicInteger runs = new AtomicInteger();
      Runnable task =
          () -> {
            if (runs.incrementAndGet() == run) {
              found.complete(CurrentLeadership.find().isPresent());
            }
          };
      Future<?> scheduled =
          leads ? replica.bean(Work.class).lead(() -> schedule.apply(task)) : schedule.apply(task);
      assertThat(Await.answer(found)).isEqualTo(leads);
      scheduled.cancel(false);
    }
  }

  static class OwnSchedulers {
    @Bean
    SimpleAsyncTaskScheduler simple() {
      return new SimpleAsyncTaskScheduler();
    }

    @Bean
    ThreadPoolTaskScheduler pooled() {
      return new ThreadPoolTaskScheduler();
    }
  }

  @EnableAsync
  @Import(Writer.class)
  static class Work {
    @LeaderOnly("job")
    public <T> T lead(Supplier<T> work) {
      return work.get();
    }
  }

  static class Writer {
    private final JdbcTemplate jdbc;

    @Autowired
    Writer(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
      jdbc.execute("CREATE TABLE entry (what VARCHAR(20))");
    }

    @Async
    public CompletableFuture<Integer> write() {
      return CompletableFuture.completedFuture(jdbc.update("INSERT INTO entry VALUES ('async')"));
    }
  }

  static class OldAdvice {
    @Bean
    TaskDecorator leadership() {
      return CurrentLeadership::wrap;
    }
  }

  static class OneDecorator {
    final Queue<String> ran = new ConcurrentLinkedQueue<>();

    TaskDecorator recording(String name) {
      return task ->
          () -> {
            ran.add(name);
            task.run();
          };
    }

    @Bean
    TaskDecorator first() {
      return recording("first");
    }
  }

  static class TwoDecorators extends OneDecorator {
    @Bean
    TaskDecorator second() {
      return recording("second");
    }
  }

  static class OwnExecutor {
    final CompletableFuture<Void> decorated = new CompletableFuture<>();

    @Bean
    ThreadPoolTaskExecutor own() {
      ThreadPoolTaskExecutor executor = new ThreadPoolTaskExecutor();
      executor.setTaskDecorator(task -> {
        decorated.complete(null);
        return task;
      });
      return executor;
    }
  }
}
