package dev.incumbent.spring;

import dev.incumbent.internal.leader.LeaderOnlyMethod;
import dev.incumbent.spring.internal.AdvisingPostProcessor;
import dev.incumbent.spring.internal.BeanMethods;
import dev.incumbent.spring.internal.leader.LeaderOnlyDeclarations;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AdvisedSupport;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.ComposablePointcut;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Intercepts each {@link LeaderOnly}, {@link ClusterLock} and {@link Unfenced} method, and
 * registers the elections that they name.
 *
 * <p>Whatever order the application gives its own advice, a call passes through {@code @Async},
 * {@link LeaderOnlyInterceptor#enter}, the lock, transactions and other advice, and then {@link
 * LeaderOnlyInterceptor#verify}.
 */
final class LeaderOnlyPostProcessor extends AdvisingPostProcessor {
  private static final long serialVersionUID = 1L;
  private static final String KOTLIN_JOB =
      "%s returns a Kotlin Job, whose coroutine continues without the method's lock or leadership. Replace launch or async with runBlocking.";

  private final transient LeaderOnlyInterceptor interceptor;
  private final transient ClusterLockInterceptor locks;
  private final transient Advisor placeholder;
  private final transient Advisor outer;
  private final transient Advisor lock;
  private final transient Advisor inner;

  LeaderOnlyPostProcessor(ConfigurableListableBeanFactory beans) {
    super(beans);
    interceptor = new LeaderOnlyInterceptor(beans);
    Pointcut leaderOnly = new AnnotationMatchingPointcut(null, LeaderOnly.class, true);
    Pointcut unfenced = new AnnotationMatchingPointcut(null, Unfenced.class, true);
    outer =
        new DefaultPointcutAdvisor(
            new ComposablePointcut(leaderOnly).union(unfenced),
            (MethodInterceptor) interceptor::enter);
    inner = new DefaultPointcutAdvisor(leaderOnly, (MethodInterceptor) interceptor::verify);
    locks = new ClusterLockInterceptor(beans);
    Pointcut locked = new AnnotationMatchingPointcut(null, ClusterLock.class, true);
    lock = new DefaultPointcutAdvisor(locked, locks);
    placeholder =
        new DefaultPointcutAdvisor(
            new ComposablePointcut(leaderOnly).union(unfenced).union(locked),
            (MethodInterceptor) MethodInvocation::proceed);
    advisor = placeholder;
  }

  @Override
  protected Object advise(Object bean, String beanName) {
    Object proxy = super.advise(bean, beanName);
    if (proxy instanceof Advised advised && advised.removeAdvisor(placeholder)) {
      insertAdvisors(advised, beanName);
    }
    return proxy;
  }

  @Override
  public void afterSingletonsInstantiated() {
    super.afterSingletonsInstantiated();
    locks.start();
  }

  @Override
  protected void register(Class<?> type, String beanName) {
    LeaderElections elections = beans.getBean(LeaderElections.class);
    List<LeaderOnlyMethod> methods = new ArrayList<>();
    for (Method method : MethodIntrospector.selectMethods(type, LeaderOnlyPostProcessor::isOurs)) {
      interceptor.find(method).ifPresent(methods::add);
      interceptor
          .find(method)
          .ifPresent(it -> LeaderOnlyDeclarations.requireNoLossIfSkipped(it, type, method));
      if (BeanMethods.isSubtype(method.getReturnType(), "kotlinx.coroutines.Job")
          && (interceptor.find(method).isPresent()
              || AnnotatedElementUtils.hasAnnotation(method, ClusterLock.class))) {
        throw new IllegalStateException(KOTLIN_JOB.formatted(BeanMethods.name(method)));
      }
      if (AnnotatedElementUtils.hasAnnotation(method, Unfenced.class)) {
        BeanMethods.requireEffective(method, Unfenced.class);
        elections.registerUnfenced();
      }
      if (AnnotatedElementUtils.hasAnnotation(method, ClusterLock.class)) {
        var _ = locks.register(method);
        // So that the coordinator is closed after this bean and its users.
        beans.registerDependentBean("incumbentClusterLocks", beanName);
      }
    }
    elections.register(methods);
  }

  private static boolean isOurs(Method method) {
    return AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)
        || AnnotatedElementUtils.hasAnnotation(method, ClusterLock.class)
        || AnnotatedElementUtils.hasAnnotation(method, Unfenced.class);
  }

  /** The leadership is bound to a thread, so it has to be entered after the last change of one. */
  @SuppressWarnings("ReferenceEquality") // Of proxies.
  private void insertAdvisors(Advised outermost, String beanName) {
    Advised proxy = outermost;
    int position = 0;
    for (Advised at = outermost; at != null; at = wrappedProxy(at)) {
      Advisor[] advisors = at.getAdvisors();
      for (int i = 0; i < advisors.length; i++) {
        if (advisors[i].getAdvice() instanceof AsyncExecutionInterceptor) {
          proxy = at;
          position = i + 1;
        }
      }
    }
    if (proxy.isFrozen()) {
      throw new IllegalStateException(
          "The @Async methods of bean '"
              + beanName
              + "' would run without their leadership, because its proxy is frozen. Move"
              + " @LeaderOnly and @ClusterLock to methods of another bean.");
    }
    proxy.addAdvisor(position, outer);
    proxy.addAdvisor(position + 1, lock);
    // Without a target, the last advisor implements the method.
    int end = proxy.getAdvisorCount();
    boolean hasTarget = !AdvisedSupport.EMPTY_TARGET_SOURCE.equals(proxy.getTargetSource());
    proxy.addAdvisor(hasTarget ? end : Math.max(position + 2, end - 1), inner);
    if (proxy != outermost || position > 1) {
      // Other advice precedes @Async. The lock is reentrant, so it can be taken before that too.
      outermost.addAdvisor(0, new DefaultPointcutAdvisor(new SynchronousLocks(), locks));
    }
  }

  /** The locked methods that need neither another thread nor a leadership first. */
  private static final class SynchronousLocks extends StaticMethodMatcherPointcut {
    @Override
    public boolean matches(Method called, Class<?> type) {
      Method method = AopUtils.getMostSpecificMethod(called, type);
      return AnnotatedElementUtils.hasAnnotation(method, ClusterLock.class)
          && !AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)
          && !BeanMethods.isAsync(method);
    }
  }

  private static @Nullable Advised wrappedProxy(Advised proxy) {
    return AopProxyUtils.getSingletonTarget(proxy) instanceof Advised target ? target : null;
  }
}
