package dev.incumbent.spring.internal.components;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.context.Lifecycle;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.retrytopic.DestinationTopicResolver;
import org.springframework.kafka.retrytopic.RetryTopicConfiguration;

/**
 * Finds the containers of a bound Kafka listener's retry and dead-letter topics. They inherit its
 * {@code autoStartup = "false"}, so nothing would consume those topics.
 */
public record RetryContainers(ConfigurableListableBeanFactory beans) {
  /** Leaves out a dead-letter container whose start the application has configured itself. */
  public List<Lifecycle> of(Lifecycle component) {
    if (!(component instanceof MessageListenerContainer main) || main.getListenerId() == null) {
      return List.of();
    }
    return beans.getBeanProvider(KafkaListenerEndpointRegistry.class).stream()
        .flatMap(registry -> registry.getListenerContainers().stream())
        .filter(it -> !it.equals(main) && main.getListenerId().equals(it.getMainListenerId()))
        .filter(it -> !it.isAutoStartup() && !(isDeadLetter(it) && isDeadLetterOff(main)))
        .map(Lifecycle.class::cast)
        .toList();
  }

  private boolean isDeadLetter(MessageListenerContainer container) {
    DestinationTopicResolver destinations = beans.getBean(DestinationTopicResolver.class);
    String main = Objects.requireNonNull(container.getMainListenerId());
    return Stream.of(topics(container))
        .anyMatch(it -> destinations.getDestinationTopicByName(main, it).isDltTopic());
  }

  private boolean isDeadLetterOff(MessageListenerContainer main) {
    return AsyncListenerAdapter.findDeclaration(main.getContainerProperties())
            .map(it -> AnnotatedElementUtils.findMergedAnnotation(it, RetryableTopic.class))
            .map(
                it -> new EmbeddedValueResolver(beans).resolveStringValue(it.autoStartDltHandler()))
            .filter("false"::equalsIgnoreCase)
            .isPresent()
        || beans.getBeanProvider(RetryTopicConfiguration.class).stream()
            .filter(it -> it.hasConfigurationForTopics(topics(main)))
            .flatMap(it -> it.getDestinationTopicProperties().stream())
            .anyMatch(it -> Boolean.FALSE.equals(it.autoStartDltHandler()));
  }

  private static String[] topics(MessageListenerContainer container) {
    return Objects.requireNonNullElse(
        container.getContainerProperties().getTopics(), new String[0]);
  }
}
