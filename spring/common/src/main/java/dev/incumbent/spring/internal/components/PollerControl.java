package dev.incumbent.spring.internal.components;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.context.Lifecycle;
import org.springframework.integration.dsl.IntegrationFlow;
import org.springframework.integration.endpoint.AbstractPollingEndpoint;

/** Runs each poll of a Spring Integration endpoint, and so its handlers, under the leadership. */
final class PollerControl extends ComponentControl {
  private PollerControl(AbstractPollingEndpoint endpoint) {
    super(endpoint);
    // First, so that it surrounds the poller's transaction. The chain has no getter.
    List<Advice> chain = new ArrayList<>(List.of((MethodInterceptor) this::poll));
    if (new DirectFieldAccessor(endpoint).getPropertyValue("adviceChain") instanceof List<?> own) {
      own.forEach(it -> chain.add((Advice) it));
    }
    endpoint.setAdviceChain(chain);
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
