package dev.incumbent.spring;

import static dev.incumbent.spring.AdvisedBeans.CALLS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.jobs.JobTester;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.shards.Shards;
import dev.incumbent.spring.AdvisedBeans.Work;
import dev.incumbent.spring.internal.IgnoredAnnotations;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.sql.DataSource;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mockito.Mockito;
import org.springframework.aop.Advisor;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Role;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.annotation.AliasFor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.AcknowledgingConsumerAwareMessageListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.security.authorization.method.AuthorizationManagerBeforeMethodInterceptor;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** However a bean is created, all its advice applies, or the start names it and the remedy. */
@Tag("spring")
@Tag("ci")
class BeanTableTest {
  private static final String[] SYNCHRONOUS = {
    "lock: lock authorized transaction",
    "leader: leader authorized transaction",
    "shard: shard authorized transaction",
    "unfenced: unfenced authorized transaction"
  };

  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withAllowCircularReferences(true)
          .withInitializer(new IgnoredAnnotations())
          .withConfiguration(
              AutoConfigurations.of(
                  AopAutoConfiguration.class,
                  IncumbentAutoConfiguration.class,
                  IncumbentShardsAutoConfiguration.class,
                  ClusterJobAutoConfiguration.class))
          .withUserConfiguration(Infrastructure.class)
          .withPropertyValues(
              "incumbent.coordinator=mem:" + UUID.randomUUID(),
              "incumbent.ttl=1m",
              "incumbent.startup-wait=1m",
              "incumbent.shards.shard.count=1");

  @BeforeEach
  void forgetCalls() {
    CALLS.clear();
  }

  private ApplicationContextRunner with(String beans) throws ClassNotFoundException {
    ApplicationContextRunner result = runner;
    for (String name : beans.split(" ")) {
      result = result.withBean(name, Class.forName(AdvisedBeans.class.getName() + "$" + name));
    }
    return result;
  }

  @ParameterizedTest(name = "{0}, class proxies: {1}")
  @CsvSource({
    "Singleton, true",
    "Singleton, false",
    "SelfInjected, true",
    "SelfInjected, false",
    "Mutual Partner, true",
    "Partner Mutual, true",
    "LazySelf, true",
    "LazyBean, true",
    "LazyJob, true",
    "Prototype, true",
    "Factory, true",
    "Factory FactoryProcessor, true",
    "Singleton Processor, true",
    "Singleton LazyProcessor, true"
  })
  void appliesAllAdvice(String beans, boolean classProxies) throws Exception {
    with(beans)
        .withPropertyValues("spring.aop.proxy-target-class=" + classProxies)
        .run(context -> {
          Work work = context.getBean(Work.class);
          awaitShard(context);
          assertDirectCalls(work);
          assertDirectCalls(work.injected(work));
          runScheduledTasks(context);
          assertCalls(SYNCHRONOUS);
          deliverRecord(context);
          assertCalls(SYNCHRONOUS);
          context.publishEvent(new AdvisedBeans.Ping());
          assertCalls(SYNCHRONOUS);
          if (AdvisedBeans.Singleton.class.isAssignableFrom(AopUtils.getTargetClass(work))) {
            JobTester.run(context.getBean(Jobs.class), "job", Instant.EPOCH);
            assertCalls("job: job authorized transaction");
          }
          assertThat(misuses(context)).isEmpty();
        });
  }

  private static void assertDirectCalls(Work work) {
    work.plain();
    assertCalls("plain: authorized transaction");
    work.lock();
    work.leader();
    work.shard();
    work.unfenced();
    assertCalls(SYNCHRONOUS);
    work.lockAsync();
    work.leaderAsync();
    work.unfencedAsync();
    Replica.await(() -> CALLS.size() >= 3, "the asynchronous calls");
    assertCalls(
        "lockAsync: async lock authorized transaction",
        "leaderAsync: async leader authorized transaction",
        "unfencedAsync: async unfenced authorized transaction");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Methods", "Prototype", "Singleton", "Factory"})
  void rejectsABeanThatIsCreatedTooEarly(String bean) throws Exception {
    with(bean + " OrderedProcessor")
        .run(it ->
            assertThat(it)
                .getFailure()
                .hasMessageContainingAll("'" + bean + "'", "no effect", "@Lazy"));
  }

  @ParameterizedTest
  @CsvSource({"PrototypeJob, PrototypeJob.job(), not a singleton"})
  void rejectsAJobThatCannotRunAsDeclared(String beans, String job, String remedy)
      throws Exception {
    with(beans)
        .run(it -> assertThat(it).getFailure().rootCause().hasMessageContainingAll(job, remedy));
  }

  @Test
  void rejectsABeanWhoseDeclaredTypeHidesAJob() {
    runner
        .withBean(HiddenJob.class)
        .run(context -> {
          for (int i = 0; i < 2; i++) {
            assertThatThrownBy(() -> context.getBean("hidden"))
                .rootCause()
                .hasMessageContainingAll("'hidden'", "never scheduled");
          }
        });
  }

  @Test
  void acceptsAMockThatReplacesABean() {
    runner
        .withBean("poller", Poller.class)
        .withInitializer(it ->
            it.addBeanFactoryPostProcessor(
                beans -> beans.registerSingleton("poller", Mockito.mock(Poller.class))))
        .run(it -> assertThat(misuses(it)).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(classes = {Poller.class, TransactionalPoller.class})
  void callsACircularBeanOnceEvenIfNoInterfaceDeclaresItsMethod(Class<?> type) {
    runner
        .withBean(type)
        .withPropertyValues("spring.aop.proxy-target-class=false")
        .run(context -> {
          runScheduledTasks(context);
          context.publishEvent(new AdvisedBeans.Ping());
          assertCalls("poll: leader", "event: lock");
        });
  }

  @Test
  void keepsAnEarlyReferenceThatWasReplaced() {
    runner
        .withBean(Poller.class)
        .withBean(Replacer.class)
        .run(context -> {
          context.getBean(Poller.class).poll();
          runScheduledTasks(context);
          assertCalls("poll: leader", "poll: leader");
          assertThat(misuses(context)).isEmpty();
        });
  }

  @Test
  void reportsACircularBeanThatAnEarlierPostProcessorWraps() {
    runner
        .withBean("poller", AsyncPoller.class)
        .withBean(EarlyAsync.class)
        .run(context ->
            assertThat(misuses(context))
                .singleElement()
                .asString()
                .contains("'poller'", "circular", "@Lazy"));
  }

  @Test
  void appliesComposedAnnotationsWithTheirAliases() {
    runner
        .withBean(Composed.class)
        .withBean(ComposedJob.class)
        .run(context -> {
          awaitShard(context);
          context.getBean(Composed.class).pay(1);
          context.getBean(Composed.class).relay();
          runScheduledTasks(context);
          JobTester.run(context.getBean(Jobs.class), "invoices", Instant.EPOCH);
          assertCalls(
              "pay: orders transaction", "relay: shard", "vacuum: cleanup unfenced", "bill: job");
          assertThat(context.getBean(ComposedJob.class)).matches(AopUtils::isAopProxy);
        });
  }

  @Test
  void rejectsAComposedAnnotationThatWouldBeIgnored() {
    runner
        .withBean(TwoLocks.class)
        .run(it ->
            assertThat(it)
                .getFailure()
                .hasMessageContaining("TwoLocks.pay() is declared more than once"));
    runner
        .withBean(LockedClass.class)
        .run(it ->
            assertThat(it)
                .getFailure()
                .hasMessageContaining("@ClusterLock has no effect on the class"));
  }

  private static void awaitShard(ApplicationContext context) {
    Replica.await(() -> !context.getBean(Shards.class).owned().isEmpty(), "the shard");
  }

  private static void runScheduledTasks(ApplicationContext context) {
    context
        .getBean(ScheduledTaskHolder.class)
        .getScheduledTasks()
        .forEach(it -> it.getTask().getRunnable().run());
  }

  @SuppressWarnings("unchecked")
  private static void deliverRecord(ApplicationContext context) {
    for (var container :
        context.getBean(KafkaListenerEndpointRegistry.class).getListenerContainers()) {
      Object listener = container.getContainerProperties().getMessageListener();
      ((AcknowledgingConsumerAwareMessageListener<String, String>) listener)
          .onMessage(new ConsumerRecord<>("t", 0, 0, "key", "value"), null, null);
    }
  }

  private static void assertCalls(String... expected) {
    assertThat(CALLS).containsExactlyInAnyOrder(expected);
    CALLS.clear();
  }

  static List<String> misuses(ApplicationContext context) {
    return context.getBean(Incumbent.class).coordinator().problems().stream()
        .filter(it -> it.kind() == WorkProblem.Kind.MISUSE)
        .map(WorkProblem::cause)
        .toList();
  }

  @EnableAsync
  @EnableKafka
  @EnableScheduling
  @EnableTransactionManagement
  static class Infrastructure {
    @Bean
    DataSource dataSource() {
      return new DriverManagerDataSource(Replica.memory("beans" + UUID.randomUUID()));
    }

    @Bean
    DataSourceTransactionManager transactionManager(DataSource source) {
      return new DataSourceTransactionManager(source);
    }

    @Bean
    SimpleAsyncTaskExecutor taskExecutor() {
      return new SimpleAsyncTaskExecutor("async");
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor preAuthorize() {
      return AuthorizationManagerBeforeMethodInterceptor.preAuthorize();
    }

    /** Its containers never start, not even those of beans that are created late. */
    @Bean
    ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(
        KafkaListenerEndpointRegistry registry) {
      registry.setAlwaysStartAfterRefresh(false);
      var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
      factory.setConsumerFactory(new DefaultKafkaConsumerFactory<>(Map.of()));
      return factory;
    }
  }

  static class HiddenJob {
    @Bean
    @Lazy
    Object hidden() {
      return new ComposedJob();
    }
  }

  static class Poller
      implements Runnable, ApplicationListener<PayloadApplicationEvent<AdvisedBeans.Ping>> {
    @Autowired Runnable self;

    @Override
    public void run() {}

    @Scheduled(initialDelay = AdvisedBeans.NEVER)
    @LeaderOnly("leader")
    public void poll() {
      AdvisedBeans.record("poll");
    }

    @Override
    @ClusterLock(name = "lock")
    public void onApplicationEvent(PayloadApplicationEvent<AdvisedBeans.Ping> event) {
      AdvisedBeans.record("event");
    }
  }

  /** Replaces only the early reference, as Spring does for a test's spy. */
  static class Replacer implements SmartInstantiationAwareBeanPostProcessor, PriorityOrdered {
    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
      return bean instanceof Poller ? new Poller() : bean;
    }

    @Override
    public int getOrder() {
      return 0;
    }
  }

  static class TransactionalPoller extends Poller {
    @Override
    @Transactional
    public void run() {}
  }

  static class AsyncPoller extends Poller {
    @Override
    @Async
    public void run() {}
  }

  @SuppressWarnings("serial")
  static class EarlyAsync extends AsyncAnnotationBeanPostProcessor {
    EarlyAsync() {
      setOrder(0);
      setProxyTargetClass(true);
    }
  }

  @Retention(RetentionPolicy.RUNTIME)
  @ClusterLock(name = "", key = "#p0")
  @Transactional
  @interface Locked {
    @AliasFor(annotation = ClusterLock.class, attribute = "name")
    String value();
  }

  @Retention(RetentionPolicy.RUNTIME)
  @Scheduled(initialDelay = AdvisedBeans.NEVER)
  @LeaderOnly("")
  @Unfenced
  @interface Maintenance {
    @AliasFor(annotation = LeaderOnly.class)
    String value();
  }

  @Retention(RetentionPolicy.RUNTIME)
  @PerShard("")
  @interface Sharded {
    @AliasFor(annotation = PerShard.class)
    String value();
  }

  @Retention(RetentionPolicy.RUNTIME)
  @ClusterJob(name = "", cron = "-")
  @interface OnRequest {
    @AliasFor(annotation = ClusterJob.class)
    String name();
  }

  interface Payments {
    @ClusterLock(name = "overridden")
    void pay(long id);
  }

  static class Composed implements Payments {
    @Override
    @Locked("orders")
    public void pay(long id) {
      AdvisedBeans.record("pay");
    }

    @Maintenance("cleanup")
    public void vacuum() {
      AdvisedBeans.record("vacuum");
    }

    @Sharded("shard")
    public void relay() {
      AdvisedBeans.record("relay");
    }
  }

  static class ComposedJob {
    @OnRequest(name = "invoices")
    public void bill() {
      AdvisedBeans.record("bill");
    }
  }

  static class TwoLocks {
    @Locked("orders")
    @ClusterLock(name = "stock")
    public void pay(long id) {}
  }

  @Locked("orders")
  static class LockedClass {}
}
