package dev.incumbent.spring.internal.components;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.integration.kafka.inbound.KafkaMessageDrivenChannelAdapter;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;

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
}
