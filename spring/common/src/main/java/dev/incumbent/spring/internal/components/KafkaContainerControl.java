package dev.incumbent.spring.internal.components;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.fencing.internal.MissingHooks;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.context.Lifecycle;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DelegatingMessageListener;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.util.ObjectUtils;

/**
 * Runs the consumer threads of a Kafka listener container under the leadership. Between leaderships
 * the container is paused, so that it delivers nothing if other code starts it.
 */
final class KafkaContainerControl extends ComponentControl {
  /** The field of Spring Integration's Kafka endpoints. It has no getter. */
  private static final String CONTAINER_FIELD = "messageListenerContainer";

  private static final String NOT_AWAITED =
      " can lose records: its listener returns an asynchronous result, but Spring Kafka commits the offset without waiting for it. Wait for the result in the listener, and return void.";

  private final AbstractMessageListenerContainer<?, ?> container;
  private final Executor threads;
  private final RejectedRecords rejected = new RejectedRecords();
  private @Nullable Object checked;

  private KafkaContainerControl(
      String name, Lifecycle component, AbstractMessageListenerContainer<?, ?> container) {
    super(component);
    this.container = container;
    ContainerProperties properties = container.getContainerProperties();
    Executor own = properties.getListenerTaskExecutor();
    threads = own != null ? own : new SimpleAsyncTaskExecutor(container.getListenerId() + "-C-");
    properties.setListenerTaskExecutor(this::execute);
    RejectedRecordHandler.install(container, rejected);
    if (!AsyncListenerAdapter.install(properties, rejected)) {
      throw new IllegalStateException(name + NOT_AWAITED);
    }
    container.pause();
  }

  static Optional<ComponentControl> find(String name, Lifecycle component) {
    Object target =
        Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(component), component);
    if (isEndpoint(target.getClass())) {
      DirectFieldAccessor fields = new DirectFieldAccessor(target);
      target =
          fields.isReadableProperty(CONTAINER_FIELD)
              ? fields.getPropertyValue(CONTAINER_FIELD)
              : null;
      if (!(target instanceof AbstractMessageListenerContainer)) {
        throw MissingHooks.rejection(
            "spring-integration-kafka",
            "the consumers of a bound endpoint would write without the fence");
      }
    }
    return target instanceof AbstractMessageListenerContainer<?, ?> container
        ? Optional.of(new KafkaContainerControl(name, component, container))
        : Optional.empty();
  }

  /** Whether it is or extends a class of Spring Integration that is built around a container. */
  private static boolean isEndpoint(Class<?> type) {
    return Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
        .filter(it -> it.getName().startsWith("org.springframework.integration.kafka."))
        .flatMap(it -> Stream.of(it.getDeclaredConstructors()))
        .flatMap(it -> Stream.of(it.getParameterTypes()))
        .anyMatch(MessageListenerContainer.class::isAssignableFrom);
  }

  /** A task is the whole life of one consumer. */
  private void execute(Runnable consumer) {
    Executor bound = findLeadership().map(it -> it.executor(threads)).orElse(threads);
    taskStarted();
    try {
      bound.execute(() -> {
        try {
          consumer.run();
        } finally {
          taskEnded();
        }
      });
    } catch (RuntimeException | Error e) {
      taskEnded();
      throw e;
    }
  }

  @Override
  void doStart() {
    rejected.reset();
    checkDeliveries(container.getContainerProperties());
    container.resume();
    super.doStart();
  }

  /** Around the whole listener, because its own error handler can swallow a rejection too. */
  @SuppressWarnings("ReferenceEquality") // Of the listener's proxy.
  private void checkDeliveries(ContainerProperties properties) {
    Object listener = properties.getMessageListener();
    if (listener == null || listener == checked || AsyncListenerAdapter.isAsync(listener)) {
      return;
    }
    // Spring Kafka inspects the class of the innermost delegate, as for its observations.
    boolean delegates = listener instanceof DelegatingMessageListener;
    MethodInterceptor advice =
        call ->
            !delegates && call.getMethod().getDeclaringClass() == DelegatingMessageListener.class
                ? listener
                : deliver(call);
    Advice[] own = properties.getAdviceChain();
    if (own.length == 0) {
      properties.setMessageListener(
          Deliveries.proxy(listener, advice, DelegatingMessageListener.class));
    } else {
      // It is a proxy already, and a second one would get the application's advice again.
      properties.setAdviceChain(ObjectUtils.addObjectToArray(own, advice, 0));
    }
    checked = properties.getMessageListener();
  }

  private static @Nullable Object deliver(MethodInvocation call) throws Throwable {
    return call.getMethod().getName().equals("onMessage")
        ? Deliveries.run(CurrentLeadership.find(), call::proceed)
        : call.proceed();
  }

  @Override
  boolean isWorking() {
    Optional<Throwable> stall = rejected.findStall();
    if (stall.isPresent()) {
      throw new IllegalStateException("Its records are rejected", stall.get());
    }
    return container.isRunning() && container.isChildRunning();
  }

  /** The container does not run its callback if its consumers are already stopping. */
  @Override
  void doStop() throws InterruptedException {
    do {
      if (container.isRunning()) {
        container.stop(() -> {});
      }
    } while (!awaitIdle());
    container.pause();
    super.doStop();
  }
}
