package dev.incumbent.spring.internal.components;

import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fencing.internal.RejectedWrites;
import dev.incumbent.internal.leader.StoppableLeadership;
import dev.incumbent.spi.internal.Causes;
import java.lang.reflect.Modifier;
import java.util.Optional;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopConfigException;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.util.ClassUtils;

/**
 * Fails the delivery of a message whose writes may have been rejected, even if its listener has
 * swallowed the exception. The container would otherwise acknowledge the message.
 */
final class Deliveries {
  interface Delivery<E extends Throwable> {
    @Nullable Object run() throws E;
  }

  private Deliveries() {}

  /** Does not start a delivery that has to fail, because its other effects would be repeated. */
  static <E extends Throwable> @Nullable Object run(
      Optional<Leadership> leadership, Delivery<E> delivery) throws E {
    try (var _ = RejectedWrites.watch()) {
      requireAccepted(leadership);
      Object result;
      try {
        result = delivery.run();
      } catch (RuntimeException e) {
        IncumbentException rejection = RejectedWrites.find().orElse(null);
        if (rejection == null || Causes.chain(e).contains(rejection)) {
          throw e;
        }
        rejection.addSuppressed(e);
        throw rejection;
      }
      requireAccepted(leadership);
      return result;
    }
  }

  static void requireAccepted(Optional<Leadership> leadership) {
    Optional<IncumbentException> rejection = findRejection(leadership);
    if (rejection.isPresent()) {
      throw rejection.get();
    }
  }

  /** The leadership also shows the rejections on other threads, once it has had to stop. */
  static Optional<IncumbentException> findRejection(Optional<Leadership> leadership) {
    try {
      if (leadership.orElse(null) instanceof StoppableLeadership held) {
        held.requireNoRejectedCall();
        held.requireValid();
      }
      return RejectedWrites.find();
    } catch (LeadershipLostException e) {
      return RejectedWrites.find().or(() -> Optional.of(e));
    }
  }

  /** Returns a proxy that has the target's class too, unless that cannot be subclassed. */
  static Object proxy(Object target, MethodInterceptor advice, Class<?>... moreInterfaces) {
    Class<?> type = ClassUtils.getUserClass(target);
    // Without a target, or Spring would replace it with the proxy wherever the advice returns it.
    ProxyFactory factory = new ProxyFactory(ClassUtils.getAllInterfaces(target));
    factory.setTargetClass(type);
    Stream.of(moreInterfaces).forEach(factory::addInterface);
    factory.addAdvice(advice);
    factory.addAdvice(
        (MethodInterceptor)
            it ->
                AopUtils.invokeJoinpointUsingReflection(target, it.getMethod(), it.getArguments()));
    // A final method would run on the proxy's own, empty fields.
    factory.setProxyTargetClass(
        !Modifier.isFinal(type.getModifiers())
            && Stream.of(type.getMethods())
                .filter(it -> it.getDeclaringClass() != Object.class)
                .noneMatch(it -> Modifier.isFinal(it.getModifiers())));
    try {
      return factory.getProxy();
    } catch (AopConfigException _) {
      // For example, it has only private constructors.
      factory.setProxyTargetClass(false);
      return factory.getProxy();
    }
  }
}
