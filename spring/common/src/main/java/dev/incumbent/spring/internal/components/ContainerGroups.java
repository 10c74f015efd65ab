package dev.incumbent.spring.internal.components;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.context.Lifecycle;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.listener.ContainerGroup;
import org.springframework.kafka.listener.MessageListenerContainer;

/** Finds the containers of a Kafka {@code ContainerGroup}, which reveals only their ids. */
public record ContainerGroups(ListableBeanFactory beans) {
  private static final String NOT_FOUND =
      "LeaderLifecycle '%s' has a ContainerGroup that is empty, or whose containers are neither beans nor registered listeners. Bind each container itself.";

  /** Returns an empty list if the component is no group. */
  public List<? extends Lifecycle> membersOf(String bean, @Nullable Lifecycle component) {
    if (!(component instanceof ContainerGroup group)) {
      return List.of();
    }
    List<MessageListenerContainer> members =
        Stream.concat(
                beans.getBeanProvider(KafkaListenerEndpointRegistry.class).stream()
                    .flatMap(it -> it.getListenerContainers().stream()),
                beans.getBeanProvider(MessageListenerContainer.class).stream())
            .filter(group::contains)
            .distinct()
            .toList();
    if (members.isEmpty() || members.size() < group.getListenerIds().size()) {
      throw new IllegalStateException(NOT_FOUND.formatted(bean));
    }
    return members;
  }
}
