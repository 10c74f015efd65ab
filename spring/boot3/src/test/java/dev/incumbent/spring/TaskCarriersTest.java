package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.shards.Shards;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.task.SimpleAsyncTaskExecutorBuilder;
import org.springframework.boot.task.ThreadPoolTaskExecutorBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.scheduling.support.PeriodicTrigger;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** With default settings, Spring's ways to start a task check its commit. */
@Tag("spring")
@Isolated
class TaskCarriersTest extends TaskFixture {
  private static final List<String> SCHEDULERS = List.of("timer", "simpleTimer", "jdkTimer");

  private Map<String, Executor> carriers() {
    Map<String, Executor> all = new LinkedHashMap<>();
    all.put("@Async", work::async);
    all.put("@Async on a JDK pool", work::onJdkPool);
    all.put("a task's task", task -> work.async(() -> work.onJdkPool(task)));
    for (String bean :
        List.of("pooled", "simple", "concurrent", "adapter", "fork", "forkAdapter")) {
      all.put(bean, replica.bean(bean, Executor.class));
    }
    all.put("built", replica.bean(SimpleAsyncTaskExecutorBuilder.class).build());
    for (String bean : SCHEDULERS) {
      TaskScheduler scheduler = replica.bean(bean, TaskScheduler.class);
      all.put(bean, (Executor) scheduler);
      all.put(bean + " later", task -> scheduler.schedule(task, Instant.now().plusMillis(20)));
    }
    return all;
  }

  /** Submits a write to each carrier inside {@code caller}, and returns the outcomes. */
  private Map<String, String> writeInTasks(Executor caller) throws Exception {
    Map<String, String> outcomes = new LinkedHashMap<>();
    for (var carrier : carriers().entrySet()) {
      var outcome = new CompletableFuture<String>();
      var returned = new CompletableFuture<Boolean>();
      Runnable task =
          () -> {
            returned.join();
            outcome.complete(CurrentLeadership.find().isEmpty() ? write() : "has a leadership");
          };
      caller.execute(() -> carrier.getValue().execute(task));
      returned.complete(true);
      outcomes.put(carrier.getKey(), Await.answer(outcome));
    }
    return outcomes;
  }

  private void assertAll(String outcome, Executor caller) throws Exception {
    assertThat(writeInTasks(caller))
        .allSatisfy((carrier, it) -> assertThat(it).as(carrier).isEqualTo(outcome));
  }

  @Test
  @Tag("ci")
  void s3_rejectsOnlyTheTasksOfAReplacedLeader() throws Exception {
    start(Executing.class);
    assertAll("stored", work::lead);
    assertAll("stored", work::lock);

    Executor former = replica.leadership().executor(Runnable::run);

    reelect();

    assertAll("LeadershipLostException", former);
    assertAll("stored", Runnable::run);
    assertAll("stored", it -> former.execute(() -> work.unfenced(it)));
    assertAll("stored", it -> former.execute(() -> CurrentLeadership.runDetached(it)));
  }

  @Test
  void s3_checksReactorWhereItPropagatesContext() throws Exception {
    start(Executing.class);
    Mono<String> write =
        Mono.delay(Duration.ofMillis(1)).publishOn(Schedulers.boundedElastic()).map(_ -> write());
    Hooks.enableAutomaticContextPropagation();
    try {
      assertThat(work.<String>ask(write::block)).isEqualTo("stored");
      replaceLeader();
      assertThat(work.<String>ask(write::block)).isEqualTo("StaleTokenException");
      assertThat(write.block()).isEqualTo("stored");
    } finally {
      Hooks.disableAutomaticContextPropagation();
    }
  }

  @Test
  void s3_aPeriodicTaskSurvivesAReelectionAndADelayedOneDoesNot() throws Exception {
    start(Executing.class);
    Duration period = Duration.ofMillis(50);
    List<AtomicReference<String>> latest = new ArrayList<>();
    for (String bean : SCHEDULERS) {
      TaskScheduler it = replica.bean(bean, TaskScheduler.class);
      for (Function<Runnable, Future<?>> schedule :
          List.<Function<Runnable, Future<?>>>of(
              task -> it.schedule(task, new PeriodicTrigger(period)),
              task -> it.scheduleAtFixedRate(task, period),
              task -> it.scheduleWithFixedDelay(task, period))) {
        var outcome = new AtomicReference<>("none");
        latest.add(outcome);
        var _ = work.ask(() -> schedule.apply(() -> outcome.set(write())));
      }
    }
    // The only thread of this timer is busy until after the election.
    TaskScheduler blocked = replica.bean("otherTimer", TaskScheduler.class);
    var elected = new CompletableFuture<Boolean>();
    var delayed = new CompletableFuture<String>();
    var unused = blocked.schedule(elected::join, Instant.now());
    unused =
        work.ask(
            () -> blocked.schedule(() -> delayed.complete(write()), Instant.now().plusSeconds(1)));

    reelect();
    elected.complete(true);

    assertThat(Await.answer(delayed)).endsWith("Exception");
    latest.forEach(it -> it.set("none"));
    Await.until(latest::toString, () -> latest.stream().allMatch(it -> it.get().equals("stored")));
    replica.pause(coordinator);
    Await.until(latest::toString, () -> latest.stream().noneMatch(it -> it.get().equals("stored")));
  }

  @Test
  void s3_eachKindOfPeriodicTaskRemembersWhetherItHasWritten() throws Exception {
    start(Executing.class);
    Duration period = Duration.ofMillis(50);
    Map<String, Boolean> mayQuery = new ConcurrentHashMap<>();
    Map<String, Boolean> expected = new LinkedHashMap<>();
    Set<String> started = ConcurrentHashMap.newKeySet();
    for (String bean : SCHEDULERS) {
      TaskScheduler it = replica.bean(bean, TaskScheduler.class);
      Map<String, Function<Runnable, Future<?>>> kinds =
          Map.of(
              "trigger", task -> it.schedule(task, new PeriodicTrigger(period)),
              "rate", task -> it.scheduleAtFixedRate(task, period),
              "delay", task -> it.scheduleWithFixedDelay(task, period));
      for (var kind : kinds.entrySet()) {
        for (boolean writes : List.of(false, true)) {
          String name = bean + " " + kind.getKey() + (writes ? " writer" : " reader");
          expected.put(name, !writes);
          Runnable task =
              () -> {
                if (Lineage.current().leaderships().getFirst().remaining().isZero()) {
                  mayQuery.put(name, Lineage.current().mayOnlyQuery());
                } else if (!started.contains(name) && (!writes || write().equals("stored"))) {
                  started.add(name);
                }
              };
          var _ = work.ask(() -> kind.getValue().apply(task));
        }
      }
    }
    Await.until(started::toString, () -> started.size() == expected.size());
    replica.pause(coordinator);

    Await.until(mayQuery::toString, () -> mayQuery.size() == expected.size());
    assertThat(mayQuery).isEqualTo(expected);
  }

  @Test
  void theScheduleOfALazyBeanIsNoTaskOfItsFirstUser() throws Exception {
    start(Ticking.class);

    Ticker ticker = work.ask(() -> replica.bean(Ticker.class));

    assertThat(Await.answer(ticker.remembered).isEmpty()).isTrue();
  }

  @EnableScheduling
  static class Ticking {
    @Bean
    @Lazy
    Ticker ticker() {
      return new Ticker();
    }
  }

  static class Ticker {
    final CompletableFuture<Lineage> remembered = new CompletableFuture<>();

    @Scheduled(fixedDelay = 60_000)
    void tick() {
      remembered.complete(Lineage.current());
    }
  }

  @Test
  void s5_awaitsTheContinuationOfAnAsyncMethod() throws Exception {
    start(Executing.class);
    var attached = new CompletableFuture<Boolean>();
    var continued = new CompletableFuture<Boolean>();
    var checked = new CompletableFuture<Boolean>();
    var _ =
        work.ask(() -> work.fetch(attached))
            .thenRun(() -> assertThat(continued.complete(true) && checked.join()).isTrue());
    attached.complete(true);
    Await.answer(continued);

    boolean isAwaited = awaitsTasks();
    checked.complete(true);

    assertThat(isAwaited).isTrue();
  }

  /** Whether a hand-over would wait for a task now. */
  private boolean awaitsTasks() {
    var asked = new AtomicInteger();
    Leadership leadership = work.ask(() -> Lineage.capture().leaderships().getFirst());
    ((FencedLeadership) leadership).tasks().await(() -> -asked.incrementAndGet());
    return asked.get() > 0;
  }

  @Test
  void s5_awaitsAQueuedTaskButNoneThatWasDroppedCancelledOrOnlyScheduled() {
    start(Executing.class);
    var pooled = replica.bean("pooled", ThreadPoolTaskExecutor.class);
    ThreadPoolExecutor pool = pooled.getThreadPoolExecutor();
    var free = new CompletableFuture<Boolean>();
    try {
      pooled.execute(free::join);
      replica.bean("jdk", Executor.class).execute(free::join);
      Runnable task = () -> {};
      Future<?> queued = work.ask(() -> pooled.submit(task));
      Future<?> async = work.ask(() -> work.onJdkPool(task));
      assertThat(awaitsTasks()).isTrue();
      queued.cancel(false);
      assertThat(awaitsTasks()).isTrue();
      async.cancel(false);
      assertThat(awaitsTasks()).isFalse();

      assertThatThrownBy(() -> work.lead(() -> pooled.execute(task)))
          .isInstanceOf(RejectedExecutionException.class);
      pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
      work.lead(() -> work.async(task));
      assertThat(awaitsTasks()).isFalse();

      pool.purge();
      assertThat(pool.getQueue()).as("the cancelled task").isEmpty();
      pool.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardOldestPolicy());
      work.lead(() -> work.async(task));
      assertThat(awaitsTasks()).isTrue();
      pooled.execute(task);
      assertThat(awaitsTasks()).isFalse();

      for (String bean : SCHEDULERS) {
        TaskScheduler timer = replica.bean(bean, TaskScheduler.class);
        var _ = work.ask(() -> timer.schedule(task, Instant.now().plusSeconds(3_600)));
      }
      assertThat(awaitsTasks()).isFalse();
    } finally {
      free.complete(true);
    }
  }

  @Test
  void s5_aShutdownAwaitsAQueuedTaskWhileTheWebServerDrains() throws Exception {
    start(Serving.class);
    var drained = new CompletableFuture<Boolean>();
    var outcome = new CompletableFuture<String>();
    var successor = new CompletableFuture<Boolean>();
    work.async(drained::join);
    work.lead(() -> work.async(() -> outcome.complete(write() + " " + successor.isDone())));
    coordinator
        .connect()
        .lead("job", LeadOptions.defaults().candidate("b"), _ -> successor.complete(true));
    var server = replica.bean(ShutdownTest.Draining.class);

    var closed = CompletableFuture.runAsync(replica::close, it -> new Thread(it).start());
    Await.until(() -> !server.isRunning());
    server.drained.complete(true);
    assertThat(successor.copy()).failsWithin(Duration.ofMillis(500));
    drained.complete(true);

    assertThat(Await.answer(outcome)).isEqualTo("stored false");
    Await.answer(closed);
    Await.answer(successor);
  }

  @Test
  void s5_aShardsTaskIsAwaitedWithoutDelayingTheWebServer() throws Exception {
    start(Serving.class, "incumbent.shards.accounts.count=1");
    var shards = replica.bean(Shards.class);
    Await.until(() -> !shards.owned().isEmpty());
    var server = replica.bean(ShutdownTest.Draining.class);
    server.drained.complete(true);
    var outcome = new CompletableFuture<String>();
    Runnable task =
        () -> {
          Await.until(() -> !server.isRunning());
          outcome.complete(write());
        };
    var _ = shards.call(0, () -> work.onJdkPool(task));

    replica.close();

    assertThat(outcome).isCompletedWithValue("stored");
  }

  @Test
  void keepsTheExecutorsTheirDecoratorsAndTheirQueues() throws Exception {
    start(Executing.class);
    var pooled = replica.bean("pooled", ThreadPoolTaskExecutor.class);
    Runnable task = () -> {};
    work.lead(() -> pooled.execute(task));
    assertThat(pooled).isExactlyInstanceOf(ThreadPoolTaskExecutor.class);
    assertThat(replica.bean(Executing.class).decorated).containsExactly(task);

    var timer = replica.bean("timer", ThreadPoolTaskScheduler.class);
    timer.setRemoveOnCancelPolicy(true);
    work.ask(() -> timer.schedule(task, Instant.now().plusSeconds(3_600))).cancel(false);
    assertThat(timer.getScheduledThreadPoolExecutor().getQueue()).isEmpty();
    assertThat(work.ask(() -> timer.submit(() -> 7)))
        .succeedsWithin(Duration.ofMinutes(1))
        .isEqualTo(7);

    var adapter = replica.bean("ownPool", TaskExecutorAdapter.class);
    assertThat(adapter.submit(task)).isInstanceOf(CompletableFuture.class);

    Executor ordered = replica.bean("ordered", Executor.class);
    Queue<Integer> ran = new ConcurrentLinkedQueue<>();
    var free = new CompletableFuture<Boolean>();
    ordered.execute(free::join);
    ordered.execute(new Ranked(2, ran));
    work.lead(() -> ordered.execute(new Ranked(1, ran)));
    free.complete(true);
    Await.until(() -> ran.size() == 2);
    assertThat(ran).containsExactly(1, 2);
  }

  @Test
  void theOnlyWorkerOfAForkJoinPoolCanAwaitItsOwnTask() {
    start(Executing.class);
    for (String bean : List.of("fork", "forkAdapter")) {
      var pool = replica.bean(bean, AsyncTaskExecutor.class);
      Supplier<Future<Integer>> nested = () -> pool.submit(() -> pool.submit(() -> 7).get());

      assertThat(nested.get()).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(7);
      assertThat(work.ask(nested)).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(7);
    }
  }

  @Test
  void anAdapterReturnsTheApplicationsOwnPool() {
    start(Executing.class);
    Executing own = replica.bean(Executing.class);

    assertThat(replica.bean("jdkTimer", ConcurrentTaskScheduler.class).getConcurrentExecutor())
        .isSameAs(own.threads);
    assertThat(replica.bean("fork", ConcurrentTaskExecutor.class).getConcurrentExecutor())
        .isSameAs(own.forks);
  }

  private record Ranked(int rank, Queue<Integer> ran) implements Runnable, Comparable<Ranked> {
    @Override
    public void run() {
      ran.add(rank);
    }

    @Override
    public int compareTo(Ranked other) {
      return Integer.compare(rank, other.rank);
    }
  }

  @Import({Executing.class, ShutdownTest.Draining.class})
  static class Serving {}

  static class Executing implements AutoCloseable {
    final Queue<Runnable> decorated = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(2);
    private final ForkJoinPool forks = new ForkJoinPool(1);

    @Bean
    ThreadPoolTaskExecutor pooled(ThreadPoolTaskExecutorBuilder builder) {
      var pool = builder.corePoolSize(1).maxPoolSize(1).queueCapacity(1).build();
      pool.setTaskDecorator(task -> decorated.add(task) ? task : null);
      return pool;
    }

    @Bean
    @SuppressWarnings("serial")
    ThreadPoolTaskExecutor ordered() {
      return new ThreadPoolTaskExecutor() {
        @Override
        protected BlockingQueue<Runnable> createQueue(int capacity) {
          return new PriorityBlockingQueue<>();
        }
      };
    }

    @Bean(destroyMethod = "shutdownNow")
    ExecutorService jdk() {
      return Executors.newSingleThreadExecutor();
    }

    @Bean
    TaskExecutorAdapter ownPool() {
      return new TaskExecutorAdapter(
          new ScheduledThreadPoolExecutor(0) {
            @Override
            public Future<?> submit(Runnable task) {
              return CompletableFuture.runAsync(task, Runnable::run);
            }
          });
    }

    @Bean
    InitializingBean lateDecorator(@Qualifier("simple") SimpleAsyncTaskExecutor simple) {
      return () -> simple.setTaskDecorator(task -> task);
    }

    @Bean
    SimpleAsyncTaskExecutor simple() {
      return new SimpleAsyncTaskExecutor();
    }

    @Bean
    ConcurrentTaskExecutor concurrent() {
      return new ConcurrentTaskExecutor(threads);
    }

    @Bean
    TaskExecutorAdapter adapter() {
      return new TaskExecutorAdapter(threads);
    }

    @Bean
    ConcurrentTaskExecutor fork() {
      return new ConcurrentTaskExecutor(forks);
    }

    @Bean
    TaskExecutorAdapter forkAdapter() {
      return new TaskExecutorAdapter(forks);
    }

    @Bean
    ThreadPoolTaskScheduler timer() {
      return new ThreadPoolTaskScheduler();
    }

    @Bean
    ThreadPoolTaskScheduler otherTimer() {
      return new ThreadPoolTaskScheduler();
    }

    @Bean
    SimpleAsyncTaskScheduler simpleTimer() {
      return new SimpleAsyncTaskScheduler();
    }

    @Bean
    ConcurrentTaskScheduler jdkTimer() {
      return new ConcurrentTaskScheduler(threads);
    }

    @Override
    public void close() {
      threads.shutdownNow();
      forks.shutdownNow();
    }
  }
}
