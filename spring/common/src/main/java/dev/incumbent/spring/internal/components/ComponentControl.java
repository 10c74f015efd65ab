package dev.incumbent.spring.internal.components;

import dev.incumbent.election.Leadership;
import dev.incumbent.spring.internal.Libraries;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.context.Lifecycle;
import org.springframework.context.SmartLifecycle;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Starts and stops a bound component. Subclasses also bind a framework's threads to the leadership,
 * and count their tasks, because neither framework's {@code stop} reliably waits for them.
 *
 * <p>Threads: one thread starts and stops; the component's threads use the other methods.
 */
public class ComponentControl {
  public static final boolean HAS_KAFKA =
      Libraries.isPresent("org.springframework.kafka.listener.MessageListenerContainer");
  private static final boolean HAS_INTEGRATION =
      Libraries.isPresent("org.springframework.integration.endpoint.AbstractPollingEndpoint");
  private static final long WAIT_MILLIS = 100;

  /** Such as those of Kafka's share groups, RabbitMQ streams, Pulsar, Redis and SQS. */
  private static final String CONTAINERS =
      "(org\\.springframework|io\\.awspring)\\..*(ListenerContainer|ContainerGroupSequencer)";

  /** A JMS gateway holds its container through this. */
  private static final String JMS_ENDPOINT = ".JmsMessageDrivenEndpoint";

  private static final String NOT_FENCED =
      "%s has a %s, whose listeners would write without the fence. Bind the container of a Kafka consumer group, JMS or a RabbitMQ queue. To run this one unfenced, start and stop it from a Lifecycle of your own, and bind that.";

  final Lifecycle component;
  private volatile Optional<Leadership> leadership = Optional.empty();
  private int tasks;

  ComponentControl(Lifecycle component) {
    this.component = component;
  }

  public static ComponentControl of(String name, Lifecycle component) {
    return (HAS_KAFKA
            ? KafkaContainerControl.find(name, component)
            : Optional.<ComponentControl>empty())
        .or(() -> HAS_INTEGRATION ? PollerControl.find(name, component) : Optional.empty())
        .or(() -> ListenerContainerControl.find(component, unwrap(component)))
        .orElseGet(() -> ofOther(name, component));
  }

  private static ComponentControl ofOther(String name, Lifecycle component) {
    if (isContainer(unwrap(component).getClass())) {
      String type = ClassUtils.getUserClass(component).getName();
      throw new IllegalStateException(NOT_FENCED.formatted(name, type));
    }
    return new ComponentControl(component);
  }

  /** Spring Integration builds endpoints and channels around a container, without a getter. */
  private static Lifecycle unwrap(Lifecycle component) {
    Object target =
        Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(component), component);
    return Stream.<Class<?>>iterate(target.getClass(), Objects::nonNull, Class::getSuperclass)
        .filter(it -> it.getName().startsWith("org.springframework.integration."))
        .flatMap(it -> Stream.of(it.getDeclaredFields()))
        .filter(it -> isContainer(it.getType()) || it.getType().getName().endsWith(JMS_ENDPOINT))
        .flatMap(it -> {
          ReflectionUtils.makeAccessible(it);
          return ReflectionUtils.getField(it, target) instanceof Lifecycle inner
              ? Stream.of(unwrap(inner))
              : Stream.empty();
        })
        .findFirst()
        .orElse(component);
  }

  private static boolean isContainer(@Nullable Class<?> type) {
    return type != null
        && (type.getName().matches(CONTAINERS)
            || isContainer(type.getSuperclass())
            || Stream.of(type.getInterfaces()).anyMatch(ComponentControl::isContainer));
  }

  final void start(Leadership granted) {
    leadership = Optional.of(granted);
    doStart();
  }

  void doStart() {
    component.start();
  }

  /** Throws if it is running, but cannot continue under this leadership. */
  boolean isWorking() {
    return component.isRunning();
  }

  /** Returns when the component and its tasks have ended. */
  final void stop() throws InterruptedException {
    doStop();
    leadership = Optional.empty();
  }

  void doStop() throws InterruptedException {
    if (!component.isRunning()) {
      return;
    }
    if (component instanceof SmartLifecycle smart) {
      CountDownLatch stopped = new CountDownLatch(1);
      smart.stop(stopped::countDown);
      stopped.await();
    } else {
      component.stop();
    }
  }

  /** Present from the start until the component has stopped. */
  final Optional<Leadership> findLeadership() {
    return leadership;
  }

  final synchronized void taskStarted() {
    tasks++;
  }

  final synchronized void taskEnded() {
    tasks--;
    notifyAll();
  }

  /** Waits a moment if a task is running, and returns whether none is. */
  @SuppressWarnings("WaitNotInLoop") // The callers loop, and have further conditions.
  final synchronized boolean awaitIdle() throws InterruptedException {
    if (tasks > 0) {
      wait(WAIT_MILLIS);
    }
    return tasks == 0;
  }
}
