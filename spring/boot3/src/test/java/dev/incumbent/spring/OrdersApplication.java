package dev.incumbent.spring;

import dev.incumbent.election.CurrentLeadership;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.dsl.Pollers;
import org.springframework.integration.kafka.dsl.Kafka;
import org.springframework.integration.kafka.inbound.KafkaMessageDrivenChannelAdapter;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.kafka.annotation.DltHandler;
import org.springframework.kafka.annotation.EnableKafka;
import org.springframework.kafka.annotation.KafkaHandler;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.listener.ConsumerProperties;
import org.springframework.kafka.listener.ContainerGroup;
import org.springframework.kafka.listener.DefaultAfterRollbackProcessor;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.kafka.listener.KafkaListenerErrorHandler;
import org.springframework.kafka.listener.adapter.RecordFilterStrategy;
import org.springframework.kafka.transaction.KafkaTransactionManager;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.util.backoff.FixedBackOff;
import reactor.core.publisher.Mono;

/** The application of {@link KafkaLifecycleTest}: the guide's recipe, and its variants. */
@EnableKafka
@Import(OrdersApplication.Store.class)
class OrdersApplication {
  /** How errors are handled. All but the default skip a record after one or two attempts. */
  enum Errors {
    DEFAULT,
    SEEKING,
    RETAINING,
    RETRYING,
    TRANSACTIONAL
  }

  /** Arguments: the database's URL, and properties. It runs until its input is closed. */
  public static void main(String[] args) throws Exception {
    String[] properties = List.of(args).subList(1, args.length).toArray(String[]::new);
    Replica child = Replica.start(List.of(Records.class), "child", args[0], properties);
    child.bean(Store.class).beforeWrite = _ -> sleep();
    System.in.read();
    Runtime.getRuntime().halt(0);
  }

  private static void sleep() {
    try {
      Thread.sleep(100);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Bean
  DefaultKafkaProducerFactory<String, String> producers(@Value("${broker}") String broker) {
    return new DefaultKafkaProducerFactory<>(
        Map.of("bootstrap.servers", broker), new StringSerializer(), new StringSerializer());
  }

  @Bean
  ConcurrentKafkaListenerContainerFactory<String, String> kafkaListenerContainerFactory(
      @Value("${broker}") String broker,
      @Value("${topic}") String topic,
      @Value("${errors:DEFAULT}") Errors errors,
      DefaultKafkaProducerFactory<String, String> producers) {
    var factory = new ConcurrentKafkaListenerContainerFactory<String, String>();
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            broker,
            "group.id",
            topic,
            "auto.offset.reset",
            "earliest",
            "session.timeout.ms",
            6_000,
            "heartbeat.interval.ms",
            300,
            "fetch.max.wait.ms",
            100,
            "enable.metrics.push",
            false);
    factory.setConsumerFactory(
        new DefaultKafkaConsumerFactory<>(
            settings, new StringDeserializer(), new StringDeserializer()));
    factory.getContainerProperties().setPollTimeout(200);
    if (errors == Errors.TRANSACTIONAL) {
      producers.setTransactionIdPrefix(topic);
      factory
          .getContainerProperties()
          .setKafkaAwareTransactionManager(new KafkaTransactionManager<>(producers));
      factory.setAfterRollbackProcessor(
          new DefaultAfterRollbackProcessor<>(new FixedBackOff(0, 0)));
    } else if (errors != Errors.DEFAULT) {
      var handler = new DefaultErrorHandler(new FixedBackOff(0, errors == Errors.RETRYING ? 1 : 0));
      handler.setSeekAfterError(errors != Errors.RETAINING);
      factory.setCommonErrorHandler(handler);
    }
    return factory;
  }

  static class Store {
    final AtomicInteger failures = new AtomicInteger();
    volatile Consumer<String> beforeWrite = _ -> {};
    @Autowired JdbcTemplate jdbc;

    @Value("${incumbent.candidate}")
    String replica;

    @Value("${swallows:false}")
    boolean swallows;

    void save(String order) {
      try {
        beforeWrite.accept(order);
        jdbc.update("INSERT INTO entry (what, replica) VALUES (?, ?)", order, replica);
      } catch (RuntimeException e) {
        failures.incrementAndGet();
        if (!swallows) {
          throw e;
        }
      }
    }
  }

  /** The recipe of version 0.5 passed each record to such a method. */
  static class Guard {
    @LeaderOnly("orders")
    @Transactional
    public int run(Runnable work) {
      work.run();
      return 1;
    }
  }

  @Import({OrdersApplication.class, Guard.class})
  static class Records {
    @Autowired Store store;
    @Autowired Guard guard;

    @Value("${guarded:false}")
    boolean isGuarded;

    @KafkaListener(
        id = "orders",
        idIsGroup = false,
        topics = "${topic}",
        concurrency = "${concurrency:1}",
        autoStartup = "${auto-startup:false}")
    void on(String order) {
      if (isGuarded) {
        guard.run(() -> store.save(order));
      } else {
        store.save(order);
      }
    }

    @Bean
    LeaderLifecycle ordersOnLeader(KafkaListenerEndpointRegistry registry) {
      return LeaderLifecycle.of("orders", () -> registry.getListenerContainer("orders"));
    }
  }

  @Import(OrdersApplication.class)
  static class Batches {
    @Autowired Store store;

    @KafkaListener(
        id = "orders",
        idIsGroup = false,
        topics = "${topic}",
        batch = "true",
        autoStartup = "false")
    void on(List<ConsumerRecord<String, String>> orders) {
      orders.forEach(it -> store.save(it.value()));
    }

    @Bean
    LeaderLifecycle ordersOnLeader(KafkaListenerEndpointRegistry registry) {
      return LeaderLifecycle.of("orders", () -> registry.getListenerContainer("orders"));
    }
  }

  @EnableIntegration
  @Import(OrdersApplication.class)
  static class Adapter {
    @Bean
    KafkaMessageDrivenChannelAdapter<String, String> adapter(
        ConcurrentKafkaListenerContainerFactory<String, String> factory,
        @Value("${topic}") String topic,
        Store store) {
      DirectChannel channel = new DirectChannel();
      channel.subscribe(message -> store.save((String) message.getPayload()));
      var adapter = new KafkaMessageDrivenChannelAdapter<>(factory.createContainer(topic));
      adapter.setOutputChannel(channel);
      adapter.setAutoStartup(false);
      return adapter;
    }

    @Bean
    LeaderLifecycle ordersOnLeader(KafkaMessageDrivenChannelAdapter<String, String> adapter) {
      return LeaderLifecycle.of("orders", adapter);
    }
  }

  @Import(OrdersApplication.class)
  abstract static class Bound {
    @Autowired Store store;

    CompletableFuture<Void> saveLater(List<String> orders) {
      return CompletableFuture.runAsync(
          () -> orders.forEach(store::save), CurrentLeadership.wrap(new SimpleAsyncTaskExecutor()));
    }

    @Bean
    LeaderLifecycle ordersOnLeader(KafkaListenerEndpointRegistry registry) {
      return LeaderLifecycle.of("orders", () -> registry.getListenerContainer("orders"));
    }
  }

  static class LoggedErrors extends Bound {
    @KafkaListener(
        id = "orders",
        idIsGroup = false,
        topics = "${topic}",
        autoStartup = "false",
        errorHandler = "ignore")
    void on(String order) {
      store.save(order);
    }

    @Bean
    static KafkaListenerErrorHandler ignore() {
      return (_, _) -> null;
    }
  }

  @Import(OrdersApplication.class)
  static class Group {
    @Autowired Store store;

    @KafkaListener(
        id = "orders",
        idIsGroup = false,
        topics = "${topic}",
        autoStartup = "false",
        containerGroup = "shop")
    void on(String order) {
      store.save(order);
    }

    @Bean
    LeaderLifecycle ordersOnLeader(BeanFactory beans) {
      return LeaderLifecycle.of("orders", () -> beans.getBean("shop.group", ContainerGroup.class));
    }
  }

  @EnableIntegration
  @Import(OrdersApplication.class)
  static class Polled {
    @Bean
    IntegrationFlow flow(
        ConcurrentKafkaListenerContainerFactory<String, String> factory,
        @Value("${topic}") String topic,
        Store store) {
      ConsumerProperties properties = new ConsumerProperties(topic);
      properties.setPollTimeout(200);
      return IntegrationFlow.from(
              Kafka.inboundChannelAdapter(factory.getConsumerFactory(), properties),
              it -> it.id("source").autoStartup(false).poller(Pollers.fixedDelay(20)))
          .handle(message -> store.save((String) message.getPayload()))
          .get();
    }

    @Bean
    LeaderLifecycle ordersOnLeader(BeanFactory beans) {
      return LeaderLifecycle.of("orders", () -> beans.getBean("source", Lifecycle.class));
    }
  }

  static class Futures extends Bound {
    @KafkaListener(id = "orders", idIsGroup = false, topics = "${topic}", autoStartup = "false")
    CompletableFuture<Void> on(String order) {
      return saveLater(List.of(order));
    }
  }

  static class ThrowingFutures extends Bound {
    @KafkaListener(id = "orders", idIsGroup = false, topics = "${topic}", autoStartup = "false")
    CompletableFuture<Void> on(String order) {
      store.save(order);
      return CompletableFuture.completedFuture(null);
    }
  }

  static class BatchFutures extends Bound {
    @KafkaListener(
        id = "orders",
        idIsGroup = false,
        topics = "${topic}",
        autoStartup = "false",
        batch = "true")
    CompletableFuture<Void> on(List<String> orders) {
      return saveLater(orders);
    }
  }

  static class FilteredFutures extends Bound {
    @KafkaListener(
        id = "orders",
        idIsGroup = false,
        topics = "${topic}",
        autoStartup = "false",
        filter = "keepAll")
    CompletableFuture<Void> on(String order) {
      return saveLater(List.of(order));
    }

    @Bean
    static RecordFilterStrategy<String, String> keepAll() {
      return _ -> false;
    }
  }

  static class PlainFutures extends Bound {
    @KafkaListener(id = "orders", idIsGroup = false, topics = "${topic}", autoStartup = "false")
    Future<Void> on(String order) {
      return saveLater(List.of(order));
    }
  }

  @KafkaListener(id = "orders", idIsGroup = false, topics = "${topic}", autoStartup = "false")
  static class MonoHandlers extends Bound {
    @KafkaHandler
    Mono<Void> on(String order) {
      return Mono.fromRunnable(() -> store.save(order));
    }
  }

  @EnableScheduling
  static class Retries extends RetryTopics {
    @RetryableTopic(attempts = "2", autoStartDltHandler = "${dead-letters:}")
    @KafkaListener(id = "orders", idIsGroup = false, topics = "${topic}", autoStartup = "false")
    void on(String order) {
      store.failures.incrementAndGet();
      throw new IllegalStateException("a poison record");
    }

    @DltHandler
    void onDeadLetter(String order) {
      store.save(CurrentLeadership.find().map(_ -> "dead ").orElse("unfenced ") + order);
    }
  }

  @EnableScheduling
  @RetryableTopic(attempts = "2", autoStartDltHandler = "${dead-letters:}")
  @KafkaListener(id = "orders", idIsGroup = false, topics = "${topic}", autoStartup = "false")
  static class RetryHandlers extends RetryTopics {
    @KafkaHandler
    void on(String order) {}
  }

  abstract static class RetryTopics extends Bound {
    @Bean
    static KafkaTemplate<String, String> kafkaTemplate(
        DefaultKafkaProducerFactory<String, String> producers) {
      return new KafkaTemplate<>(producers);
    }

    @Bean
    static KafkaAdmin admin(@Value("${broker}") String broker) {
      return new KafkaAdmin(Map.of("bootstrap.servers", broker));
    }
  }
}
