package dev.incumbent.spring.internal.components;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.spring.internal.Libraries;
import dev.incumbent.spring.internal.jpa.CallerTransaction;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.Lifecycle;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Makes each delivery of a JMS or RabbitMQ listener container a task of the leadership that started
 * it. It wraps the listener, because a container's threads can outlive a stop, or serve others.
 */
final class ListenerContainerControl extends ComponentControl {
  /** By name, because neither library has to be present. Both have the same two methods. */
  private static final String JMS =
      "org.springframework.jms.listener.AbstractMessageListenerContainer";

  private static final String RABBIT =
      "org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer";

  private final boolean isRabbit;

  /** Kept after a stop, so that a late delivery is rejected. */
  private volatile Lineage lineage = Lineage.NONE;

  private @Nullable Object wrapped;

  private ListenerContainerControl(Lifecycle component, boolean isRabbit) {
    super(component);
    this.isRabbit = isRabbit;
  }

  static Optional<ComponentControl> find(Lifecycle component) {
    return Stream.<Class<?>>iterate(component.getClass(), Objects::nonNull, Class::getSuperclass)
        .map(Class::getName)
        .filter(it -> it.equals(JMS) || it.equals(RABBIT))
        .findAny()
        .map(it -> new ListenerContainerControl(component, it.equals(RABBIT)));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Of the listener's proxy.
  void doStart() {
    lineage = Lineage.capture();
    Class<?> type = component.getClass();
    Object listener =
        ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, "getMessageListener"), component);
    if (listener != null && listener != wrapped) {
      ProxyFactory proxy = new ProxyFactory(listener);
      proxy.addAdvice((MethodInterceptor) this::deliver);
      wrapped = proxy.getProxy(listener.getClass().getClassLoader());
      Method setup = ClassUtils.getMethod(type, "setupMessageListener", (Class<?>[]) null);
      ReflectionUtils.invokeMethod(setup, component, wrapped);
    }
    // The consumers' loops must not be tasks themselves, which a hand-over would wait for.
    CurrentLeadership.runDetached(super::doStart);
  }

  /** RabbitMQ's direct container can run its callback before it has stopped, or never. */
  @Override
  void doStop() throws InterruptedException {
    if (isRabbit && component.isRunning()) {
      component.stop();
    }
    super.doStop();
  }

  private @Nullable Object deliver(MethodInvocation call) throws Throwable {
    if (!call.getMethod().getName().startsWith("onMessage")) {
      return call.proceed();
    }
    Lineage started = lineage;
    Lineage.Scope scope = started.enter();
    try (scope) {
      Object result = call.proceed();
      // JMS acknowledges before the container's own transaction commits, so check that one now.
      if (Libraries.HAS_SPRING_JDBC) {
        for (Leadership leadership : started.leaderships()) {
          CallerTransaction.find()
              .ifPresent(it -> leadership.executor(Runnable::run).execute(it::fence));
        }
      }
      return result;
    }
  }
}
