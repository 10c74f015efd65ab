package dev.incumbent.spring;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.spring.LeaderOnlyInterceptor.GuardedCall;
import dev.incumbent.spring.internal.BeanMethods;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Runs a call of a {@link ClusterLock} method under its lock.
 *
 * <p>Threads: thread-safe.
 */
final class ClusterLockInterceptor implements MethodInterceptor {
  private final Map<Method, ClusterLockMethod> methods = new ConcurrentHashMap<>();
  private final ConfigurableListableBeanFactory beans;
  private volatile boolean started;

  ClusterLockInterceptor(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  /** Adds a method unless it is known. Its bean can be created lazily after the start. */
  ClusterLockMethod register(Method method) {
    ClusterLockMethod known = methods.get(method);
    if (known != null) {
      return known;
    }
    ClusterLock declared = AnnotatedElementUtils.findMergedAnnotation(method, ClusterLock.class);
    var created = new ClusterLockMethod(method, Objects.requireNonNull(declared), beans);
    methods.values().forEach(created::requireCompatible);
    if (started) {
      created.bind();
    }
    methods.put(method, created);
    return created;
  }

  /** Fails the start, instead of the first call, if a lock cannot be built. */
  void start() {
    started = true;
    methods.values().forEach(ClusterLockMethod::bind);
  }

  @Override
  @SuppressWarnings("NullAway") // It ignores that the body's type argument is nullable.
  public @Nullable Object invoke(MethodInvocation invocation) throws Exception {
    Method target = LeaderOnlyInterceptor.targetMethod(invocation);
    ClusterLockMethod method = register(target);
    GuardedCall call = new GuardedCall(invocation, target, beans);
    try {
      return method.call(invocation.getArguments(), call);
    } catch (InterruptedException e) {
      if (call.hasBegun()
          || ReflectionUtils.declaresException(invocation.getMethod(), e.getClass())) {
        throw e;
      }
      Thread.currentThread().interrupt();
      String name = BeanMethods.name(target);
      throw Failure.of(
              FailureCode.UNAVAILABLE,
              name + " did not run, because the wait for its lock was interrupted.")
          .toException();
    }
  }
}
