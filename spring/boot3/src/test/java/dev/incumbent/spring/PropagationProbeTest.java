package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.micrometer.LeadershipAccessor;
import dev.incumbent.spring.PropagationTest.Work;
import dev.incumbent.spring.PropagationTest.Writer;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import io.micrometer.context.ContextRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.task.SimpleAsyncTaskSchedulerBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncConfigurer;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.PeriodicTrigger;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** With {@code incumbent.propagate-leadership}, an executor is either fenced or reported. */
@Tag("spring")
@Isolated
class PropagationProbeTest {
  @RegisterExtension final ConsoleLog log = new ConsoleLog();

  private final TestCoordinator coordinator = TestCoordinator.start();

  @AfterEach
  void cleanUp() {
    coordinator.close();
    Hooks.disableAutomaticContextPropagation();
    ContextRegistry.getInstance().removeThreadLocalAccessor(LeadershipAccessor.KEY);
  }

  private Replica start(Class<?> beans, String... more) {
    List<String> all = new ArrayList<>(List.of(more));
    all.addAll(
        List.of(
            "incumbent.coordinator=" + coordinator.uri(),
            "incumbent.ttl=1m",
            "incumbent.propagate-leadership=true"));
    return Replica.start(
        List.of(beans, Work.class),
        "a",
        Replica.memory("tasks" + UUID.randomUUID()),
        all.toArray(String[]::new));
  }

  private static List<String> misuses(Replica replica, String name) {
    return replica.bean(Incumbent.class).coordinator().problems().stream()
        .filter(it -> it.kind() == WorkProblem.Kind.MISUSE && it.name().equals(name))
        .map(WorkProblem::cause)
        .toList();
  }

  private static CompletableFuture<Integer> writeAsStaleLeader(
      Replica replica, Supplier<CompletableFuture<Integer>> write) {
    replica.awaitLeading();
    // As a successor's claim does.
    replica.bean(JdbcTemplate.class).update("UPDATE incumbent_fence SET token = token + 1");
    return replica.bean(Work.class).lead(write);
  }

  static Stream<Arguments> executors() {
    return Stream.of(
        Arguments.of(Configured.class, "setTaskDecorator(CurrentLeadership::wrap)", "fixed=true"),
        Arguments.of(Wrapped.class, "setTaskDecorator(CurrentLeadership::wrap)", "fixed=true"),
        Arguments.of(JdkPool.class, "CurrentLeadership.wrap(pool)", "fixed=true"),
        Arguments.of(
            Unrelated.class,
            "spring.task.execution.mode=force",
            "spring.task.execution.mode=force"));
  }

  @ParameterizedTest
  @MethodSource("executors")
  @Tag("ci")
  void reportsAnExecutorThatLosesTheLeadershipAndLeavesItUnchanged(Class<?> beans, String remedy) {
    try (Replica a = start(beans)) {
      assertThat(misuses(a, "async")).singleElement().asString().contains("Writer.write", remedy);
      assertThat(log.text()).containsOnlyOnce(remedy);
      assertThat(writeAsStaleLeader(a, a.bean(Writer.class)::write).join()).isEqualTo(1);
    }
  }

  @ParameterizedTest
  @MethodSource("executors")
  @Tag("ci")
  void s3_eachRemedyRejectsTheStaleWrite(Class<?> beans, String remedy, String property) {
    try (Replica a = start(beans, property)) {
      assertThat(log.text()).doesNotContain(remedy, "could not be checked");
      assertThatThrownBy(writeAsStaleLeader(a, a.bean(Writer.class)::write)::join)
          .hasCauseInstanceOf(StaleTokenException.class);
    }
  }

  @Test
  void checksTheNamedExecutorsOfLazyBeansAndStartsDespiteBrokenOnes() {
    try (Replica a = start(Named.class, "spring.task.execution.mode=force")) {
      assertThat(misuses(a, "async")).singleElement().asString().contains("'unrelated'");
      assertThat(log.text().lines().filter(it -> it.contains("could not be checked"))).hasSize(3);
      assertThat(a.context().getBeanFactory().containsSingleton("methods")).isFalse();
    }
  }

  @Test
  void reportsReactorUnlessItIsExplicitlyLimited() {
    try (Replica a = start(Work.class)) {
      assertThat(misuses(a, "reactor")).singleElement().asString().contains("spring-boot-reactor");
      assertThat(misuses(a, "async")).isEmpty();
    }
    try (Replica a = start(Work.class, "spring.reactor.context-propagation=limited")) {
      assertThat(misuses(a, "reactor")).isEmpty();
    }
  }

  @Test
  void s3_reactorsRemedyRejectsTheStaleWrite() {
    if (!SpringBootVersion.getVersion().startsWith("3.")) {
      // What spring-boot-reactor does; it is not on the class path.
      Hooks.enableAutomaticContextPropagation();
    }
    try (Replica a = start(Work.class, "spring.reactor.context-propagation=auto")) {
      assertThat(log.text()).doesNotContain("Reactor");
      Mono<Integer> write =
          Mono.just("DELETE FROM entry")
              .publishOn(Schedulers.boundedElastic())
              .map(a.bean(JdbcTemplate.class)::update);
      assertThatThrownBy(
              () ->
                  writeAsStaleLeader(a, () -> CompletableFuture.completedFuture(write.block()))
                      .join())
          .isInstanceOf(StaleTokenException.class);
    }
  }

  @Test
  @Tag("ci")
  void everyWayToScheduleKeepsTheLeadership() throws Exception {
    Duration period = Duration.ofMillis(5);
    try (Replica a = start(OwnSchedulers.class);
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

  static class Configured implements AsyncConfigurer, AutoCloseable {
    private final ThreadPoolTaskExecutor pool = new ThreadPoolTaskExecutor();

    @Value("${fixed:false}")
    boolean isFixed;

    @Override
    public Executor getAsyncExecutor() {
      if (isFixed) {
        pool.setTaskDecorator(CurrentLeadership::wrap);
      }
      pool.initialize();
      return pool;
    }

    @Override
    public void close() {
      pool.shutdown();
    }
  }

  static class Wrapped extends Configured {
    @Override
    public Executor getAsyncExecutor() {
      return super.getAsyncExecutor()::execute;
    }
  }

  static class JdkPool {
    @Bean
    ExecutorService taskExecutor(@Value("${fixed:false}") boolean isFixed) {
      ExecutorService pool = Executors.newSingleThreadExecutor();
      return isFixed ? CurrentLeadership.wrap(pool) : pool;
    }
  }

  static class Unrelated {
    @Bean
    ExecutorService unrelated() {
      return Executors.newSingleThreadExecutor();
    }
  }

  static class Named extends Unrelated {
    @Bean
    Executor discarding() {
      return task -> {};
    }

    @Bean
    Executor full() {
      return task -> {
        throw new RejectedExecutionException();
      };
    }

    @Bean
    @Lazy
    Methods methods() {
      return new Methods();
    }
  }

  static class Methods {
    @Async("discarding")
    public void discarded() {}

    @Async("full")
    public void rejected() {}

    @Async("missing")
    public void misnamed() {}

    @Async("unrelated")
    public void unfenced() {}
  }
}
