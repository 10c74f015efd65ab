package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.qpid.server.SystemLauncher;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.amqp.rabbit.annotation.EnableRabbit;
import org.springframework.amqp.rabbit.annotation.RabbitListener;
import org.springframework.amqp.rabbit.config.AbstractRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.config.DirectRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.config.SimpleRabbitListenerContainerFactory;
import org.springframework.amqp.rabbit.connection.CachingConnectionFactory;
import org.springframework.amqp.rabbit.core.RabbitTemplate;
import org.springframework.amqp.rabbit.listener.RabbitListenerEndpointRegistry;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.integration.amqp.dsl.Amqp;
import org.springframework.integration.config.EnableIntegration;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.jms.dsl.Jms;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jms.annotation.EnableJms;
import org.springframework.jms.annotation.JmsListener;
import org.springframework.jms.config.DefaultJmsListenerContainerFactory;
import org.springframework.jms.config.JmsListenerEndpointRegistry;
import org.springframework.jms.core.JmsTemplate;

/** Bound JMS and RabbitMQ containers, on real brokers. */
@Tag("spring")
@Isolated
class ListenerContainerTest extends TaskFixture {
  private static final String AMQP_BROKER =
      """
      {"name": "test", "modelVersion": "9.0",
       "authenticationproviders": [{"name": "plain", "type": "Plain", "secureOnlyMechanisms": [],
         "users": [{"name": "guest", "password": "guest", "type": "managed"}]}],
       "ports": [{"name": "amqp", "port": %d, "bindingAddress": "127.0.0.1",
         "authenticationProvider": "plain",
         "virtualhostaliases": [{"name": "default", "type": "defaultAlias"}]}],
       "virtualhostnodes": [{"name": "default", "type": "Memory", "defaultVirtualHostNode": true,
         "virtualHostInitialConfiguration": "{\\"type\\": \\"Memory\\"}"}]}
      """;

  @ParameterizedTest
  @ValueSource(strings = {"plain", "transactions", "adapter"})
  void s3_checksTheCommitsOfAJmsListener(String kind) throws Exception {
    start(
        kind.equals("adapter") ? JmsAdapter.class : JmsMethod.class,
        "transactions=" + kind.equals("transactions"));
    ActiveMQConnectionFactory connections = replica.bean(JmsOrders.class).connections;
    // The broker and its messages exist only while it has a connection.
    try (var keeper = connections.createConnection()) {
      keeper.start();
      assertChecked(() -> new JmsTemplate(connections).convertAndSend("orders", "order"));
      replica.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"simple", "direct", "adapter"})
  void s3_checksTheCommitsOfARabbitListener(String kind, @TempDir Path directory) throws Exception {
    int port = Ports.free();
    Path config = Files.writeString(directory.resolve("broker.json"), AMQP_BROKER.formatted(port));
    SystemLauncher broker = new SystemLauncher();
    broker.startup(
        Map.of(
            "type",
            "Memory",
            "initialConfigurationLocation",
            config.toUri().toString(),
            "startupLoggedToSystemOut",
            false,
            "context",
            Map.of("qpid.work_dir", directory.toString())));
    try {
      start(
          kind.equals("adapter") ? RabbitAdapter.class : RabbitMethod.class,
          "port=" + port,
          "direct=" + kind.equals("direct"));
      var template = new RabbitTemplate(replica.bean(CachingConnectionFactory.class));

      assertChecked(() -> template.convertAndSend("orders", "order"));
      replica.close();
    } finally {
      broker.shutdown();
    }
  }

  private void assertChecked(Runnable send) throws Exception {
    Leadership first = replica.leadership();
    send.run();
    Await.until(() -> rows(first) == 1);

    reelect();
    Leadership second = replica.leadership();
    send.run();
    Await.until(() -> rows(second) == 1);

    replaceLeader();
    send.run();
    // Only the fence's check can end this leadership. The next one receives the message again.
    awaitSuccessorOf(second);
    Await.until(() -> rows(replica.leadership()) == 1);
    assertThat(rows(second)).isEqualTo(1);

    Orders orders = replica.bean(Orders.class);
    Leadership third = replica.leadership();
    orders.swallows = true;
    replica.bean(JdbcTemplate.class).update("UPDATE incumbent_fence SET grant_id = ''");
    send.run();
    awaitSuccessorOf(third);
    Await.until(() -> rows(replica.leadership()) == 1);

    assertRepeatsASkippedCall(orders, send);
  }

  /** A hand-over starts while a delivery is about to call a void method of its election. */
  private void assertRepeatsASkippedCall(Orders orders, Runnable send) throws Exception {
    Leadership last = replica.leadership();
    CompletableFuture<Void> held = new CompletableFuture<>();
    AtomicInteger calls = new AtomicInteger();
    orders.instead =
        () -> {
          held.complete(null);
          last.stopSignal().asStage().toCompletableFuture().join();
          work.lead(calls::incrementAndGet);
        };
    send.run();
    Await.answer(held);
    Await.answer(replica.bean(CampaignSwitch.class).switchOff());
    assertThat(calls).hasValue(0);

    replica.bean(CampaignSwitch.class).switchOn();
    Await.until(() -> calls.get() == 1);
  }

  private int rows(Leadership writer) {
    return replica
        .bean(JdbcTemplate.class)
        .queryForList("SELECT 1 FROM entry WHERE id = ?", writer.token().value())
        .size();
  }

  static class Orders {
    @Autowired JdbcTemplate jdbc;

    volatile boolean swallows;
    volatile Runnable instead;

    void store() {
      if (instead != null) {
        instead.run();
        return;
      }
      long token = Lineage.current().leaderships().getFirst().token().value();
      try {
        jdbc.update("INSERT INTO entry VALUES (?)", token);
      } catch (RuntimeException e) {
        if (!swallows) {
          throw e;
        }
      }
    }
  }

  static class JmsOrders extends Orders {
    final ActiveMQConnectionFactory connections =
        new ActiveMQConnectionFactory(
            "vm://b" + UUID.randomUUID() + "?broker.persistent=false&broker.useJmx=false");
  }

  @EnableIntegration
  static class JmsAdapter extends JmsOrders {
    @Bean
    IntegrationFlow flow() {
      var adapter = Jms.messageDrivenChannelAdapter(connections).destination("orders");
      return IntegrationFlow.from(adapter.id("adapter").autoStartup(false))
          .handle(_ -> store())
          .get();
    }

    @Bean
    LeaderLifecycle ordersOnLeader(BeanFactory beans) {
      return LeaderLifecycle.of("job", () -> beans.getBean("adapter", Lifecycle.class));
    }
  }

  @EnableJms
  static class JmsMethod extends JmsOrders {
    @JmsListener(id = "orders", destination = "orders")
    public void on(String order) {
      store();
    }

    @Bean
    DefaultJmsListenerContainerFactory jmsListenerContainerFactory(
        DataSource source, @Value("${transactions}") boolean hasTransactionManager) {
      var factory = new DefaultJmsListenerContainerFactory();
      factory.setConnectionFactory(connections);
      factory.setSessionTransacted(true);
      factory.setAutoStartup(false);
      factory.setReceiveTimeout(100L);
      if (hasTransactionManager) {
        factory.setTransactionManager(new DataSourceTransactionManager(source));
        factory.setCacheLevelName("CACHE_CONSUMER");
      }
      return factory;
    }

    @Bean
    LeaderLifecycle ordersOnLeader(JmsListenerEndpointRegistry registry) {
      return LeaderLifecycle.of("job", () -> registry.getListenerContainer("orders"));
    }
  }

  static class RabbitOrders extends Orders {
    @Bean
    CachingConnectionFactory connections(@Value("${port}") int port) {
      var connections = new CachingConnectionFactory("127.0.0.1", port);
      new RabbitTemplate(connections)
          .execute(it -> it.queueDeclare("orders", false, false, false, null));
      return connections;
    }
  }

  @EnableIntegration
  static class RabbitAdapter extends RabbitOrders {
    @Bean
    IntegrationFlow flow(CachingConnectionFactory connections) {
      var adapter = Amqp.inboundAdapter(connections, "orders");
      return IntegrationFlow.from(adapter.id("adapter").autoStartup(false))
          .handle(_ -> store())
          .get();
    }

    @Bean
    LeaderLifecycle ordersOnLeader(BeanFactory beans) {
      return LeaderLifecycle.of("job", () -> beans.getBean("adapter", Lifecycle.class));
    }
  }

  @EnableRabbit
  static class RabbitMethod extends RabbitOrders {
    @RabbitListener(id = "orders", queues = "orders")
    public void on(String order) {
      store();
    }

    @Bean
    AbstractRabbitListenerContainerFactory<?> rabbitListenerContainerFactory(
        CachingConnectionFactory connections, @Value("${direct}") boolean isDirect) {
      AbstractRabbitListenerContainerFactory<?> factory =
          isDirect
              ? new DirectRabbitListenerContainerFactory()
              : new SimpleRabbitListenerContainerFactory();
      factory.setConnectionFactory(connections);
      factory.setDefaultRequeueRejected(!isDirect);
      factory.setAutoStartup(false);
      return factory;
    }

    @Bean
    LeaderLifecycle ordersOnLeader(RabbitListenerEndpointRegistry registry) {
      return LeaderLifecycle.of("job", () -> registry.getListenerContainer("orders"));
    }
  }
}
