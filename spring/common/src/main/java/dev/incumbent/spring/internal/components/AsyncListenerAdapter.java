package dev.incumbent.spring.internal.components;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.spring.internal.BeanMethods;
import dev.incumbent.spring.internal.Libraries;
import java.lang.reflect.AnnotatedElement;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.kafka.listener.ContainerProperties;
import org.springframework.kafka.listener.DelegatingMessageListener;
import org.springframework.kafka.listener.adapter.AsyncRepliesAware;
import org.springframework.kafka.listener.adapter.DelegatingInvocableHandler;
import org.springframework.kafka.listener.adapter.HandlerAdapter;
import org.springframework.kafka.listener.adapter.InvocationResult;
import org.springframework.kafka.listener.adapter.MessagingMessageListenerAdapter;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.invocation.InvocableHandlerMethod;
import reactor.core.publisher.Mono;

/**
 * Calls a bound Kafka listener that returns a future or a {@code Mono}. Spring Kafka acknowledges a
 * record even if that result fails, so after a rejection it gets one that never completes. The
 * replica then hands over, and the next leadership receives the record again.
 *
 * <p>Threads: thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // Spring Kafka takes a future as an Object.
final class AsyncListenerAdapter extends HandlerAdapter {
  private static final boolean HAS_REACTOR = Libraries.isPresent("reactor.core.publisher.Mono");

  private final RejectedRecords rejected;

  private AsyncListenerAdapter(InvocableHandlerMethod method, RejectedRecords rejected) {
    super(method);
    this.rejected = rejected;
  }

  private AsyncListenerAdapter(DelegatingInvocableHandler methods, RejectedRecords rejected) {
    super(methods);
    this.rejected = rejected;
  }

  /** Returns false if the listener has an asynchronous result that cannot delay the commit. */
  static boolean install(ContainerProperties properties, RejectedRecords rejected) {
    Object listener = properties.getMessageListener();
    if (!(unwrap(listener) instanceof MessagingMessageListenerAdapter<?, ?> adapter)) {
      return true;
    }
    Object handler = field(adapter, "handlerMethod");
    Object single = field(handler, "invokerHandlerMethod");
    if (!adapter.isAsyncReplies()) {
      return !(single instanceof InvocableHandlerMethod method
          && BeanMethods.isDeferred(method.getMethod().getReturnType()));
    }
    // Before Spring Kafka 4, a filter or a retry topic hides the return type from the container.
    boolean awaitsResult =
        properties.isAsyncAcks()
            || (listener instanceof AsyncRepliesAware it && it.isAsyncReplies());
    if (!awaitsResult || RejectedRecordHandler.isTransactional(properties)) {
      return false;
    } else if (single instanceof InvocableHandlerMethod method) {
      adapter.setHandlerMethod(new AsyncListenerAdapter(method, rejected));
      return true;
    } else if (field(handler, "delegatingHandler") instanceof DelegatingInvocableHandler methods) {
      adapter.setHandlerMethod(new AsyncListenerAdapter(methods, rejected));
      return true;
    }
    return false;
  }

  static boolean isAsync(Object listener) {
    return unwrap(listener) instanceof MessagingMessageListenerAdapter<?, ?> adapter
        && adapter.isAsyncReplies();
  }

  /** The listener's method, or its class if it has several. */
  static Optional<AnnotatedElement> findDeclaration(ContainerProperties properties) {
    Object handler = field(unwrap(properties.getMessageListener()), "handlerMethod");
    if (field(handler, "invokerHandlerMethod") instanceof InvocableHandlerMethod single) {
      return Optional.of(single.getMethod());
    }
    return handler instanceof HandlerAdapter several
        ? Optional.of(AopProxyUtils.ultimateTargetClass(several.getBean()))
        : Optional.empty();
  }

  private static @Nullable Object unwrap(@Nullable Object listener) {
    Object inner =
        listener instanceof DelegatingMessageListener<?> outer
            ? outer.getDelegate()
            : listener == null ? null : AopProxyUtils.getSingletonTarget(listener);
    return inner == null ? listener : unwrap(inner);
  }

  private static @Nullable Object field(@Nullable Object owner, String name) {
    DirectFieldAccessor fields = owner == null ? null : new DirectFieldAccessor(owner);
    return fields != null && fields.isReadableProperty(name) ? fields.getPropertyValue(name) : null;
  }

  @Override
  public @Nullable Object invoke(Message<?> message, Object... arguments) throws Exception {
    Optional<Leadership> leadership = CurrentLeadership.find();
    try {
      if (rejected.findStall().isEmpty()) {
        return Deliveries.run(
            leadership, () -> guard(super.invoke(message, arguments), leadership));
      }
    } catch (Exception e) {
      if (!withholds(e, leadership)) {
        throw e;
      }
    }
    return new CompletableFuture<>();
  }

  private @Nullable Object guard(@Nullable Object result, Optional<Leadership> leadership) {
    if (result instanceof InvocationResult it) {
      return new InvocationResult(
          guard(it.result(), leadership), it.sendTo(), it.messageReturnType());
    } else if (HAS_REACTOR && result instanceof Mono<?> mono) {
      return guard(mono.toFuture(), leadership);
    } else if (result instanceof CompletableFuture<?> future) {
      return future
          .whenComplete((_, _) -> Deliveries.requireAccepted(leadership))
          .exceptionallyCompose(e ->
              withholds(e, leadership)
                  ? new CompletableFuture<>()
                  : CompletableFuture.failedFuture(e));
    }
    return result;
  }

  /** After a rejection, recovering from a later record's error could commit beyond it. */
  private boolean withholds(Throwable error, Optional<Leadership> leadership) {
    boolean isRejection = RejectedRecords.isRejection(error, leadership);
    // A late result must not stop the next leadership.
    if (isRejection && leadership.filter(it -> it.stopSignal().cause().isEmpty()).isPresent()) {
      rejected.stall(error);
    }
    return isRejection || rejected.findStall().isPresent();
  }
}
