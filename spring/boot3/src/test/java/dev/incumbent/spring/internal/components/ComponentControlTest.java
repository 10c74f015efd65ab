package dev.incumbent.spring.internal.components;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.Mockito.mock;

import dev.incumbent.error.Failure;
import dev.incumbent.fencing.internal.RejectedWrites;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.amqp.rabbit.connection.ConnectionFactory;
import org.springframework.amqp.rabbit.listener.SimpleMessageListenerContainer;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.integration.amqp.inbound.AmqpInboundChannelAdapter;
import org.springframework.integration.amqp.inbound.AmqpInboundGateway;
import org.springframework.integration.jms.dsl.Jms;
import org.springframework.integration.kafka.inbound.KafkaMessageDrivenChannelAdapter;
import org.springframework.jms.listener.DefaultMessageListenerContainer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.ContainerGroup;
import org.springframework.kafka.listener.ContainerGroupSequencer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DelegatingMessageListener;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.listener.MessageListenerContainer;

@Tag("spring")
class ComponentControlTest {
  @Test
  void bindsTheConsumersOfAnEndpointsSubclass() {
    var container =
        new KafkaMessageListenerContainer<String, String>(
            new DefaultKafkaConsumerFactory<>(Map.of()), new ContainerProperties("orders"));
    var subclass = new KafkaMessageDrivenChannelAdapter<>(container) {};

    assertThat(ComponentControl.of("orders", subclass)).isInstanceOf(KafkaContainerControl.class);
  }

  @Test
  void rejectsAContainerThatItCannotFence() {
    for (Lifecycle container :
        List.of(mock(MessageListenerContainer.class), mock(ContainerGroupSequencer.class))) {
      assertThatThrownBy(() -> ComponentControl.of("orders", container))
          .hasMessageContaining("would write without the fence");
    }
  }

  @Test
  void bindsTheContainerOfAGateway() {
    for (Lifecycle gateway :
        List.<Lifecycle>of(
            Jms.inboundGateway(new DefaultMessageListenerContainer()).getObject(),
            new AmqpInboundGateway(
                new SimpleMessageListenerContainer(mock(ConnectionFactory.class))))) {
      assertThat(ComponentControl.of("orders", gateway))
          .isInstanceOf(ListenerContainerControl.class);
    }
  }

  @Test
  void rejectsAnEndpointWhoseContainerItCannotFence() throws Exception {
    // By reflection, because Spring AMQP 4 has moved the containers' interface.
    var constructor = AmqpInboundChannelAdapter.class.getConstructors()[0];
    var adapter =
        (Lifecycle) constructor.newInstance((Object) mock(constructor.getParameterTypes()[0]));

    assertThatThrownBy(() -> ComponentControl.of("orders", adapter))
        .hasMessageContaining("AmqpInboundChannelAdapter, whose listeners would write without");
  }

  @Test
  void rejectsAGroupWhoseContainersItCannotFind() {
    var groups = new ContainerGroups(new DefaultListableBeanFactory());
    var group = new ContainerGroup("shop", mock(MessageListenerContainer.class));

    assertThatThrownBy(() -> groups.membersOf("orders", group))
        .hasMessageContaining("Bind each container itself");
  }

  @Test
  void aBoundKafkaListenerKeepsItsClass() {
    var own = new OwnListener();
    ContainerProperties properties = started(own);

    assertThat(properties.getMessageListener())
        .isNotSameAs(own)
        .isInstanceOf(OwnListener.class)
        .isInstanceOfSatisfying(
            DelegatingMessageListener.class, it -> assertThat(it.getDelegate()).isSameAs(own));
  }

  @Test
  @SuppressWarnings("unchecked")
  void failsASwallowedRejectionAndRunsTheApplicationsAdviceOnce() {
    AtomicInteger calls = new AtomicInteger();
    MethodInterceptor count =
        call -> {
          calls.incrementAndGet();
          return call.proceed();
        };
    var rejection = Failure.staleToken("orders", 1, 2).toException();
    MessageListener<String, String> swallowing = _ -> RejectedWrites.note(rejection);

    for (ContainerProperties it : List.of(started(swallowing), started(swallowing, count))) {
      var listener = (MessageListener<String, String>) it.getMessageListener();
      assertThatThrownBy(() -> listener.onMessage(new ConsumerRecord<>("orders", 0, 0, "", "")))
          .isSameAs(rejection);
    }
    assertThat(calls).hasValue(1);
  }

  private static ContainerProperties started(Object listener, Advice... advice) {
    var container =
        new KafkaMessageListenerContainer<String, String>(
            new DefaultKafkaConsumerFactory<>(Map.of()), new ContainerProperties("orders")) {
          @Override
          protected void doStart() {}
        };
    container.getContainerProperties().setGroupId("orders");
    container.getContainerProperties().setMessageListener(listener);
    container.getContainerProperties().setAdviceChain(advice);
    ComponentControl control = ComponentControl.of("orders", container);
    control.doStart();
    control.doStart();
    return container.getContainerProperties();
  }

  static class OwnListener implements MessageListener<String, String> {
    @Override
    public void onMessage(ConsumerRecord<String, String> record) {}
  }
}
