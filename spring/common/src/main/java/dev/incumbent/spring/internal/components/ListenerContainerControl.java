package dev.incumbent.spring.internal.components;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.internal.RejectedWrites;
import dev.incumbent.spring.internal.Libraries;
import dev.incumbent.spring.internal.jpa.CallerTransaction;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.amqp.ImmediateRequeueAmqpException;
import org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.BeanWrapperImpl;
import org.springframework.context.Lifecycle;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Makes each delivery of a JMS or RabbitMQ listener container a task of the leadership that started
 * it. It wraps the listener, because a container's threads can outlive a stop, or serve others. A
 * delivery whose write was rejected fails, so that the broker repeats it.
 */
final class ListenerContainerControl extends ComponentControl {
  /** By name, because neither library has to be present. Both have the same two methods. */
  private static final String JMS =
      "org.springframework.jms.listener.AbstractMessageListenerContainer";

  private static final String RABBIT =
      "org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer";

  private static final int CLIENT_ACKNOWLEDGE = 2;
  private static final long STOP_WAIT_MILLIS = 1_000;
  private static final long STOP_CHECK_MILLIS = 10;

  /** The component itself, or the container of an endpoint of Spring Integration. */
  private final Lifecycle container;

  private final boolean isRabbit;

  /** Kept after a stop, so that a late delivery is rejected. */
  private volatile Lineage lineage = Lineage.NONE;

  private volatile Optional<Leadership> owner = Optional.empty();
  private @Nullable Object wrapped;

  private ListenerContainerControl(Lifecycle component, Lifecycle container, boolean isRabbit) {
    super(component);
    this.container = container;
    this.isRabbit = isRabbit;
    if (isRabbit) {
      Rabbit.checkBeforeAdvice(this);
    }
  }

  static Optional<ComponentControl> find(Lifecycle component, Lifecycle container) {
    return Stream.<Class<?>>iterate(container.getClass(), Objects::nonNull, Class::getSuperclass)
        .map(Class::getName)
        .filter(it -> it.equals(JMS) || it.equals(RABBIT))
        .findAny()
        .map(it -> new ListenerContainerControl(component, container, it.equals(RABBIT)));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // Of the listener's proxy.
  void doStart() {
    lineage = Lineage.capture();
    owner = findLeadership();
    Class<?> type = container.getClass();
    Object listener =
        ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, "getMessageListener"), container);
    if (listener != null && listener != wrapped) {
      ProxyFactory proxy = new ProxyFactory(listener);
      proxy.addAdvice((MethodInterceptor) this::deliver);
      wrapped = proxy.getProxy(listener.getClass().getClassLoader());
      Method setup = ClassUtils.getMethod(type, "setupMessageListener", (Class<?>[]) null);
      ReflectionUtils.invokeMethod(setup, container, wrapped);
    }
    // The consumers' loops must not be tasks themselves, which a hand-over would wait for.
    CurrentLeadership.runDetached(super::doStart);
  }

  @Override
  boolean isWorking() {
    return component.isRunning() && container.isRunning();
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
      Object result = isRedelivered() ? deliverChecked(call) : call.proceed();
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

  /** Whether the broker repeats a failed delivery. If not, failing it could only lose more. */
  private boolean isRedelivered() {
    if (isRabbit) {
      return Rabbit.isAcknowledged(container);
    }
    BeanWrapperImpl jms = new BeanWrapperImpl(container);
    return Boolean.TRUE.equals(jms.getPropertyValue("sessionTransacted"))
        || Objects.equals(jms.getPropertyValue("sessionAcknowledgeMode"), CLIENT_ACKNOWLEDGE)
        || TransactionSynchronizationManager.isActualTransactionActive();
  }

  private @Nullable Object deliverChecked(MethodInvocation call) throws Throwable {
    Optional<Leadership> leadership = owner;
    try (var _ = RejectedWrites.watch()) {
      try {
        Deliveries.requireAccepted(leadership);
        Object result = call.proceed();
        Deliveries.requireAccepted(leadership);
        return result;
      } catch (Exception e) {
        IncumbentException rejection = Deliveries.findRejection(leadership).orElseThrow(() -> e);
        if (isRabbit) {
          throw Rabbit.requeue(rejection);
        }
        awaitStop();
        throw e;
      }
    }
  }

  /** A JMS broker may redeliver without a delay, and gives a message up after a few attempts. */
  private void awaitStop() throws InterruptedException {
    for (long at = 0; at < STOP_WAIT_MILLIS && container.isRunning(); at += STOP_CHECK_MILLIS) {
      Thread.sleep(STOP_CHECK_MILLIS);
    }
  }

  /** A class of its own, so that JMS does not need this library. */
  private static final class Rabbit {
    private Rabbit() {}

    /** A retry interceptor would use up its attempts on each prefetched message, and drop it. */
    static void checkBeforeAdvice(ListenerContainerControl control) {
      ((AbstractMessageListenerContainer) control.container)
          .addAfterReceivePostProcessors(message -> {
            Optional<IncumbentException> rejection = Deliveries.findRejection(control.owner);
            if (rejection.isPresent() && isAcknowledged(control.container)) {
              throw requeue(rejection.get());
            }
            return message;
          });
    }

    static boolean isAcknowledged(Lifecycle container) {
      return !((AbstractMessageListenerContainer) container).getAcknowledgeMode().isAutoAck();
    }

    /** Overrides {@code defaultRequeueRejected}, because the message itself is not at fault. */
    static RuntimeException requeue(IncumbentException rejection) {
      return new ImmediateRequeueAmqpException(rejection);
    }
  }
}
