package dev.incumbent.spring.internal.components;

import static org.springframework.integration.IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.internal.RejectedWrites;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.context.Lifecycle;
import org.springframework.integration.acks.AcknowledgmentCallback;
import org.springframework.integration.aop.ReceiveMessageAdvice;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;
import org.springframework.integration.endpoint.SourcePollingChannelAdapter;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.messaging.Message;

/** Runs each poll of a Spring Integration endpoint, and so its handlers, under the leadership. */
final class PollerControl extends ComponentControl {
  /** The sources that can deliver a message again without a transaction. */
  private static final Set<String> ACKNOWLEDGING =
      Set.of(
          "org.springframework.integration.kafka.inbound.KafkaMessageSource",
          "org.springframework.integration.amqp.inbound.AmqpMessageSource");

  private PollerControl(AbstractPollingEndpoint endpoint) {
    super(endpoint);
    // First, so that it surrounds the poller's transaction. The chain has no getter.
    List<Advice> chain = new ArrayList<>(List.of((MethodInterceptor) this::poll));
    if (new DirectFieldAccessor(endpoint).getPropertyValue("adviceChain") instanceof List<?> own) {
      own.forEach(it -> chain.add((Advice) it));
    }
    // Last, so that a swallowed rejection rolls that transaction back.
    chain.add((MethodInterceptor) this::deliver);
    if (endpoint instanceof SourcePollingChannelAdapter adapter
        && Stream.<Class<?>>iterate(
                AopProxyUtils.ultimateTargetClass(adapter.getMessageSource()),
                Objects::nonNull,
                Class::getSuperclass)
            .anyMatch(it -> ACKNOWLEDGING.contains(it.getName()))) {
      chain.add((ReceiveMessageAdvice) (message, _) -> requeueIfRejected(message));
    }
    endpoint.setAdviceChain(chain);
  }

  private @Nullable Object deliver(MethodInvocation poll) throws Throwable {
    try (var _ = RejectedWrites.watch()) {
      Object message = poll.proceed();
      if (message != null) {
        Deliveries.requireAccepted(findLeadership());
      }
      return message;
    }
  }

  /** The adapter acknowledges within the poll, and discards a message whose handler has failed. */
  private @Nullable Message<?> requeueIfRejected(@Nullable Message<?> message) {
    if (message == null
        || !(message.getHeaders().get(ACKNOWLEDGMENT_CALLBACK)
            instanceof AcknowledgmentCallback own)) {
      return message;
    }
    Optional<Leadership> leadership = findLeadership();
    MethodInterceptor advice =
        call -> {
          if (call.getMethod().getName().equals("acknowledge")
              && Deliveries.findRejection(leadership).isPresent()) {
            own.acknowledge(AcknowledgmentCallback.Status.REQUEUE);
            return null;
          }
          return call.proceed();
        };
    return MessageBuilder.fromMessage(message)
        .setHeader(ACKNOWLEDGMENT_CALLBACK, Deliveries.proxy(own, advice))
        .build();
  }

  static Optional<ComponentControl> find(String name, Lifecycle component) {
    if (component instanceof IntegrationFlow) {
      throw new IllegalStateException(
          name
              + " has an IntegrationFlow, whose endpoints start by themselves on every replica."
              + " Bind its first endpoint instead, with an id and autoStartup(false).");
    }
    return component instanceof AbstractPollingEndpoint endpoint
        ? Optional.of(new PollerControl(endpoint))
        : Optional.empty();
  }

  /** Null means that there was no message. */
  private @Nullable Object poll(MethodInvocation poll) throws Throwable {
    // Counted before the check, so that a stop cannot miss this poll.
    taskStarted();
    try {
      Optional<Leadership> leadership =
          findLeadership().filter(it -> it.stopSignal().cause().isEmpty());
      if (leadership.isEmpty()) {
        return null;
      }
      CurrentLeadership.Propagation propagation = CurrentLeadership.propagate(leadership.get());
      try (propagation) {
        return poll.proceed();
      }
    } finally {
      taskEnded();
    }
  }

  /** Stopping the endpoint interrupts its poll, so a poll that can still commit finishes first. */
  @Override
  void doStop() throws InterruptedException {
    while (!awaitIdle() && findLeadership().filter(it -> !it.remaining().isZero()).isPresent()) {
      // Keeps waiting.
    }
    super.doStop();
    while (!awaitIdle()) {
      // Keeps waiting.
    }
  }
}
