package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.FencedLeadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.micrometer.LeadershipAccessor;
import dev.incumbent.test.FenceAudit;
import dev.incumbent.testing.Await;
import io.micrometer.context.ContextRegistry;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.VirtualThreadTaskExecutor;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Which work a task belongs to (S-3). Each healthy program also runs without Incumbent, and must
 * store the same. Most tasks write only after the leadership that started them has ended.
 */
@Tag("spring")
@Isolated
class TaskOwnershipTest extends TaskFixture {
  private static final String STORED = "stored";
  private static final String REJECTED = "rejected";
  private static final Duration PERIOD = Duration.ofMillis(20);

  private final CompletableFuture<Boolean> handedOver = new CompletableFuture<>();
  private final Map<String, CompletableFuture<String>> outcomes = new LinkedHashMap<>();
  private boolean hasIncumbent;

  @AfterEach
  void releaseTasks() {
    handedOver.complete(true);
  }

  /** The property registers it for the whole process. */
  @BeforeEach
  @AfterEach
  void removeLeadershipAccessor() {
    ContextRegistry.getInstance().removeThreadLocalAccessor(LeadershipAccessor.KEY);
  }

  private void start(boolean withIncumbent, String... properties) {
    hasIncumbent = withIncumbent;
    if (withIncumbent) {
      start(Shop.class, properties);
      return;
    }
    String excluded =
        ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
            .filter(it -> it.startsWith("dev.incumbent") || it.contains("HibernateJpa"))
            .collect(Collectors.joining(",", "spring.autoconfigure.exclude=", ""));
    String database = Replica.memory("tasks" + UUID.randomUUID());
    replica = Replica.start(List.of(Starter.class, Shop.class), "a", database, excluded);
    replica.bean(JdbcTemplate.class).execute("CREATE TABLE entry (id INT)");
    work = replica.bean(Starter.class);
  }

  /** Returns a task that writes after the hand-over. */
  private Runnable late(String name) {
    CompletableFuture<String> outcome =
        outcomes.computeIfAbsent(name, _ -> new CompletableFuture<>());
    return () -> {
      handedOver.join();
      outcome.complete(write());
    };
  }

  private Map<String, String> handOver() throws Exception {
    if (hasIncumbent) {
      reelect();
    }
    handedOver.complete(true);
    Map<String, String> all = new LinkedHashMap<>();
    for (var outcome : outcomes.entrySet()) {
      String result = Await.answer(outcome.getValue());
      all.put(
          outcome.getKey(), result.replaceAll("(LeadershipLost|StaleToken)Exception", REJECTED));
    }
    return all;
  }

  private void assertAfterHandOver(String outcome) throws Exception {
    assertThat(handOver())
        .isNotEmpty()
        .allSatisfy((name, it) -> assertThat(it).as(name).isEqualTo(outcome));
  }

  private void transaction(Consumer<TransactionStatus> body) {
    var template = new TransactionTemplate(replica.bean(PlatformTransactionManager.class));
    template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
    template.executeWithoutResult(body);
  }

  private void commit(Object... events) {
    transaction(_ -> {
      work.insert();
      Stream.of(events).forEach(replica.context()::publishEvent);
    });
  }

  /** As an id generator does. */
  private void insertOnSecondConnection() {
    try (Connection connection = replica.bean(DataSource.class).getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute("INSERT INTO entry VALUES (3)");
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  private void commitLate(Object event) {
    handedOver.join();
    commit(event);
  }

  private Map<String, Executor> executors() {
    Map<String, Executor> all = new LinkedHashMap<>();
    all.put("@Async", work::async);
    all.put("@Async on a JDK pool", work::onJdkPool);
    for (String bean : List.of("pooled", "traced", "simple", "virtual", "timer")) {
      all.put(bean, replica.bean(bean, Executor.class));
    }
    TaskScheduler timer = replica.bean(TaskScheduler.class);
    all.put("delayed", task -> timer.schedule(task, Instant.now().plus(PERIOD)));
    all.put("no bean", new SimpleAsyncTaskExecutor());
    return all;
  }

  /** Returns code that starts a late write on each executor. */
  private Runnable lateOnEachExecutor(String name) {
    List<Runnable> starts = new ArrayList<>();
    executors()
        .forEach((kind, executor) -> {
          Runnable task = late(name + ": " + kind);
          starts.add(() -> executor.execute(task));
        });
    return () -> starts.forEach(Runnable::run);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("ci")
  void s3_theTasksThatFollowACommitSurviveAHandOver(boolean withIncumbent) throws Exception {
    start(withIncumbent);
    Runnable second = late("a listener's listener");
    Runnable child = late("a listener's task");
    Runnable manual = lateOnEachExecutor("a synchronization");
    Runnable inOwnTransaction = late("from a listener's own transaction");
    Renewed ofTask = new Renewed(late("a task's listener"));
    CompletableFuture<Boolean> hasTaskCommitted = new CompletableFuture<>();

    work.lead(() -> {
      commit(
          new Inline(() -> transaction(TransactionStatus::setRollbackOnly)),
          new Inline(() -> transaction(_ -> work.async(inOwnTransaction))),
          new Inline(lateOnEachExecutor("a synchronous listener")),
          new Renewed(late("an @Async listener")),
          new Renewed(() -> commitLate(new Billed(second))),
          new Renewed(() -> work.onJdkPool(child)));
      transaction(_ -> {
        TransactionSynchronizationManager.registerSynchronization(
            new TransactionSynchronization() {
              @Override
              public void afterCommit() {
                manual.run();
              }
            });
        work.insert();
      });
      transaction(_ -> {
        String returning = "SELECT id FROM FINAL TABLE (UPDATE entry SET id = 2)";
        replica.bean(JdbcTemplate.class).queryForList(returning);
        replica.context().publishEvent(new Renewed(late("a write that returns rows")));
      });
      transaction(_ -> {
        insertOnSecondConnection();
        work.insert();
        replica.context().publishEvent(new Renewed(late("after a second connection's commit")));
      });
      work.async(() -> {
        commit(ofTask);
        hasTaskCommitted.complete(true);
      });
    });
    Await.answer(hasTaskCommitted);

    assertAfterHandOver(STORED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("ci")
  void s3_indirectFollowersOfACommitSurviveAHandOver(boolean withIncumbent) throws Exception {
    start(withIncumbent);
    Executor pool = replica.bean("pooled", Executor.class);
    Runnable lastStage = late("a pipeline's sixth stage");
    Renewed ofCallback = new Renewed(late("an event of afterCommit"));
    Renewed ofCall = new Renewed(late("a procedure's call"));

    work.lead(() -> {
      commit(
          new Renewed(() -> {
            var gate = new CompletableFuture<Void>();
            var stage = CompletableFuture.runAsync(gate::join, pool);
            for (int i = 0; i < 4; i++) {
              stage = stage.thenRunAsync(() -> {}, pool);
            }
            var _ = stage.thenRunAsync(lastStage, pool);
            gate.complete(null);
          }));
      transaction(_ -> {
        work.insert();
        TransactionSynchronizationManager.registerSynchronization(
            new TransactionSynchronization() {
              @Override
              public void afterCommit() {
                replica.context().publishEvent(ofCallback);
              }
            });
      });
      transaction(_ -> {
        replica.bean(JdbcTemplate.class).execute("CALL 1");
        replica.context().publishEvent(ofCall);
      });
    });

    assertAfterHandOver(STORED);
  }

  @Test
  @Tag("ci")
  void s3_rejectsTheTasksThatFollowNoCommittedWrite() throws Exception {
    start(true);
    var events = replica.context();

    work.lead(() -> {
      commit();
      work.async(late("after the callbacks"));
      replica.bean(Listeners.class).on(new Renewed(late("a direct call")));
      events.publishEvent(new Billed(late("a fallback without a transaction")));
      transaction(_ -> {
        replica.bean(JdbcTemplate.class).update("DELETE FROM entry WHERE id < 0");
        events.publishEvent(new Renewed(late("no changed row")));
      });
      transaction(status -> {
        commit();
        work.insert();
        events.publishEvent(new Ended(late("a rollback")));
        status.setRollbackOnly();
      });
      transaction(_ -> {
        commit();
        events.publishEvent(new Renewed(late("only an inner transaction's write")));
      });
      transaction(_ -> {
        work.insert();
        work.async(late("before the commit"));
      });
    });

    assertAfterHandOver(REJECTED);
  }

  @Test
  void s3_rejectsAListenerWithAPropagatedLeadership() throws Exception {
    start(true, "incumbent.propagate-leadership=true");

    work.lead(() -> commit(new Renewed(late("listener"))));

    assertAfterHandOver(REJECTED);
  }

  @Test
  void s3_aChainOfListenersOrTasksDoesNotLeadForEver() throws Exception {
    start(true);
    Runnable again = late("the same listener");
    Runnable last = late("a periodic task");
    CompletableFuture<Boolean> isPeriodicRunning = new CompletableFuture<>();
    Runnable periodic =
        () -> {
          isPeriodicRunning.complete(true);
          last.run();
        };
    var loop = outcomes.computeIfAbsent("a loop", _ -> new CompletableFuture<>());
    TaskScheduler timer = replica.bean(TaskScheduler.class);

    work.lead(() ->
        commit(
            new Renewed(() -> commitLate(new Billed(() -> commit(new Renewed(again))))),
            new Renewed(() -> timer.scheduleWithFixedDelay(periodic, Duration.ofHours(1))),
            new Renewed(() -> repeat(100, loop))));
    Await.answer(isPeriodicRunning);

    assertAfterHandOver(REJECTED);
  }

  @Test
  void s3_aWrapperOfAListenerDoesNotLeadForEver() throws Exception {
    start(true);
    List<String> task = new ArrayList<>();
    List<String> continuation = new ArrayList<>();
    CompletableFuture<List<Supplier<?>>> wrappers = new CompletableFuture<>();
    Runnable listener =
        () -> {
          Runnable runnable = CurrentLeadership.wrap(() -> task.add(write()));
          Executor executor = CurrentLeadership.wrap((Executor) Runnable::run);
          wrappers.complete(
              List.of(
                  () -> CompletableFuture.runAsync(runnable, Runnable::run),
                  CurrentLeadership.wrapSupplier(() -> task.add(write())),
                  () -> CompletableFuture.runAsync(() -> continuation.add(write()), executor)));
        };
    work.lead(() -> commit(new Renewed(listener)));
    List<Supplier<?>> calls = Await.answer(wrappers);
    var _ = handOver();

    for (int i = 0; i < 40; i++) {
      for (Supplier<?> call : calls) {
        var _ = call.get();
      }
    }

    assertThat(task).hasSize(80).startsWith(STORED, STORED).filteredOn(STORED::equals).hasSize(2);
    assertThat(continuation).hasSize(40).filteredOn(STORED::equals).hasSize(32);
  }

  private void repeat(int times, CompletableFuture<String> last) {
    handedOver.join();
    String outcome = write();
    if (times > 0 && outcome.equals(STORED)) {
      work.async(() -> repeat(times - 1, last));
    } else {
      last.complete(outcome);
    }
  }

  @Test
  void s5_aListenerIsAwaitedAndTheAuditAcceptsItsWrite() throws Exception {
    start(true);
    Leadership leadership = work.ask(() -> Lineage.capture().leaderships().getFirst());
    var tasks = ((FencedLeadership) leadership).tasks();

    try (FenceAudit audit = FenceAudit.of(replica.bean(DataSource.class))) {
      work.lead(() -> commit(new Renewed(late("listener"))));
      assertThat(tasks.isBusy()).isTrue();
      handedOver.complete(true);
      Await.until(() -> !tasks.isBusy());

      assertThat(outcomes.get("listener")).isCompletedWithValue(STORED);
      audit.assertAllWritesFenced();
    }
  }

  /** Creates a bean whose factory method runs the code. */
  private void create(String scope, Runnable factory) {
    String name = UUID.randomUUID().toString();
    Supplier<Runnable> bean =
        () -> {
          factory.run();
          return factory;
        };
    var context = (GenericApplicationContext) replica.context();
    context.registerBean(name, Runnable.class, bean, it -> it.setScope(scope));
    context.getBean(name);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "true, true"})
  void s3_theWorkerOfALazySingletonOutlivesItsFirstUser(boolean withIncumbent, boolean propagates)
      throws Exception {
    start(withIncumbent, "incumbent.propagate-leadership=" + propagates);
    Runnable ofLeader = lateOnEachExecutor("first used by a leader");
    Runnable ofTask = lateOnEachExecutor("first used by a task");
    CompletableFuture<Boolean> isCreated = new CompletableFuture<>();

    // The calls last until the leadership has ended, so that they detach no thread.
    work.lead(() ->
        work.async(() -> {
          create(BeanDefinition.SCOPE_SINGLETON, ofTask);
          isCreated.complete(true);
          handedOver.join();
        }));
    leadUntilHandOver(() -> create(BeanDefinition.SCOPE_SINGLETON, ofLeader));
    Await.answer(isCreated);

    assertAfterHandOver(STORED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void s3_theWorkerOfAFactoryBeansProductOutlivesItsFirstUser(boolean withIncumbent)
      throws Exception {
    start(withIncumbent);
    Runnable workers = lateOnEachExecutor("a factory bean's product");
    var context = (GenericApplicationContext) replica.context();
    context.getBeanFactory().registerSingleton("product", new WorkerFactory(workers));

    leadUntilHandOver(() -> context.getBean("product"));

    assertAfterHandOver(STORED);
  }

  private record WorkerFactory(Runnable start) implements FactoryBean<String> {
    @Override
    public String getObject() {
      start.run();
      return "product";
    }

    @Override
    public Class<?> getObjectType() {
      return String.class;
    }
  }

  @Test
  void s3_rejectsTheTasksOfAPrototypeAndOfWorkInsideACreation() throws Exception {
    start(true);
    Runnable ofPrototype = lateOnEachExecutor("a prototype");
    Runnable inside = lateOnEachExecutor("a call inside the creation");
    Runnable after = lateOnEachExecutor("after the creation");

    leadUntilHandOver(() -> {
      create(BeanDefinition.SCOPE_PROTOTYPE, ofPrototype);
      create(BeanDefinition.SCOPE_SINGLETON, () -> work.lead(inside));
      after.run();
    });

    assertAfterHandOver(REJECTED);
  }

  /** Runs the code in a call of the leader's, which then lasts until the leadership has ended. */
  private void leadUntilHandOver(Runnable code) throws Exception {
    CompletableFuture<Boolean> hasRun = new CompletableFuture<>();
    Runnable call =
        () -> {
          code.run();
          hasRun.complete(true);
          handedOver.join();
        };
    if (hasIncumbent) {
      // Unlike a method's call, this does not delay the next election.
      Thread.ofPlatform().start(() -> replica.leadership().executor(Runnable::run).execute(call));
    } else {
      Thread.ofPlatform().start(call);
    }
    Await.answer(hasRun);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void s3_aTracedPeriodicTaskRecoversAfterAReelection(boolean withIncumbent) throws Exception {
    start(withIncumbent);
    TaskScheduler timer = replica.bean(TaskScheduler.class);
    var fixedDelay = new AtomicReference<>("none");
    var fixedRate = new AtomicReference<>("none");
    work.lead(() -> {
      var _ = timer.scheduleWithFixedDelay(() -> fixedDelay.set(write()), PERIOD);
      var _ = timer.scheduleAtFixedRate(() -> fixedRate.set(write()), PERIOD);
      replica.bean("traced", Executor.class).execute(late("once"));
    });

    assertThat(handOver()).containsEntry("once", withIncumbent ? REJECTED : STORED);

    for (var latest : List.of(fixedDelay, fixedRate, fixedDelay, fixedRate)) {
      latest.set("none");
      Await.until(latest::get, () -> latest.get().equals(STORED));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSchedulersTimerThreadInheritsNothing(boolean withIncumbent) throws Exception {
    start(withIncumbent);
    try (var timer = new SimpleAsyncTaskScheduler()) {
      leadUntilHandOver(() -> timer.schedule(() -> {}, Instant.now().plus(PERIOD)));

      var _ = timer.schedule(late("a request's task"), Instant.now().plus(PERIOD));

      assertAfterHandOver(STORED);
    }
  }

  @Test
  void s3_rejectsTheParallelStreamOfAnAsyncMethod() throws Exception {
    start(true);
    for (String name : List.of("@Async", "@Async on a JDK pool", "pooled", "delayed")) {
      var outcome = new CompletableFuture<String>();
      work.lead(() -> executors().get(name).execute(() -> writeInStream(outcome)));
      outcomes.put(name, outcome);
    }

    assertAfterHandOver(REJECTED);
  }

  /** Writes on the pool's thread, while this one waits in the stream. */
  private void writeInStream(CompletableFuture<String> outcome) {
    handedOver.join();
    Thread own = Thread.currentThread();
    AtomicBoolean hasOwnStarted = new AtomicBoolean();
    Stream.of(1, 2)
        .parallel()
        .forEach(_ -> {
          if (own.equals(Thread.currentThread())) {
            hasOwnStarted.set(true);
            Await.until(outcome::isDone);
          } else {
            Await.until(hasOwnStarted::get);
            outcome.complete(write());
          }
        });
  }

  record Renewed(Runnable action) {}

  record Billed(Runnable action) {}

  record Ended(Runnable action) {}

  record Inline(Runnable action) {}

  static class Listeners {
    /** The three annotations of Spring Modulith's {@code ApplicationModuleListener}. */
    @Async("pooled")
    @TransactionalEventListener
    @Transactional(propagation = Propagation.REQUIRES_NEW)
    public void on(Renewed event) {
      event.action().run();
    }

    @Async("traced")
    @TransactionalEventListener(fallbackExecution = true)
    public void on(Billed event) {
      event.action().run();
    }

    @Async("pooled")
    @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
    public void on(Ended event) {
      event.action().run();
    }

    @TransactionalEventListener
    public void on(Inline event) {
      event.action().run();
    }
  }

  @Import(Listeners.class)
  static class Shop {
    @Bean
    ThreadPoolTaskExecutor pooled() {
      var pool = new ThreadPoolTaskExecutor();
      pool.setQueueCapacity(0);
      return pool;
    }

    @Bean
    ThreadPoolTaskExecutor traced() {
      ThreadPoolTaskExecutor pool = pooled();
      pool.setTaskDecorator(new ContextPropagatingTaskDecorator());
      return pool;
    }

    @Bean(destroyMethod = "shutdownNow")
    ExecutorService jdk() {
      return Executors.newCachedThreadPool();
    }

    @Bean
    SimpleAsyncTaskExecutor simple() {
      return new SimpleAsyncTaskExecutor();
    }

    @Bean
    VirtualThreadTaskExecutor virtual() {
      return new VirtualThreadTaskExecutor();
    }

    @Bean
    SimpleAsyncTaskScheduler timer() {
      var timer = new SimpleAsyncTaskScheduler();
      timer.setVirtualThreads(true);
      timer.setTaskDecorator(new ContextPropagatingTaskDecorator());
      return timer;
    }
  }
}
