package dev.incumbent.spring.internal.components;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.CommonErrorHandler;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.KafkaMessageListenerContainer;

/** A default method that a new Spring Kafka adds would silently bypass the container's handler. */
class RejectedRecordHandlerTest {
  private final KafkaMessageListenerContainer<String, String> container =
      new KafkaMessageListenerContainer<>(
          new DefaultKafkaConsumerFactory<>(Map.of()), new ContainerProperties("orders"));

  @Test
  void overridesEveryMethodThatAContainerCalls() {
    RejectedRecordHandler.install(container, new RejectedRecords());

    assertThat(
            Stream.of(container.getCommonErrorHandler(), container.getAfterRollbackProcessor())
                .flatMap(it -> Stream.of(it.getClass().getMethods()))
                .filter(Method::isDefault)
                .map(Method::getName))
        .containsExactlyInAnyOrder("logger", "setAckAfterHandle");
  }

  @Test
  @SuppressWarnings("removal")
  void leavesErrorsToTheRollbackProcessorWithTheDeprecatedTransactionManager() {
    container.getContainerProperties().setTransactionManager(new DataSourceTransactionManager());

    RejectedRecordHandler.install(container, new RejectedRecords());

    assertThat(container.getCommonErrorHandler()).isNull();
  }

  @Test
  void forwardsEachWayToClearTheThreadState() throws Exception {
    List<Method> forwarded = new ArrayList<>();
    Class<?>[] type = {CommonErrorHandler.class};
    container.setCommonErrorHandler(
        (CommonErrorHandler)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), type, (_, method, _) -> forwarded.add(method)));
    RejectedRecordHandler.install(container, new RejectedRecords());
    List<Method> clearing =
        Stream.of(CommonErrorHandler.class.getMethods())
            .filter(it -> it.getName().startsWith("clearThreadState"))
            .toList();

    for (Method method : clearing) {
      method.invoke(container.getCommonErrorHandler(), new Object[method.getParameterCount()]);
    }

    assertThat(forwarded).isNotEmpty().isEqualTo(clearing);
  }
}
