package dev.incumbent.spring.internal.shards;

import dev.incumbent.shards.Shards;
import dev.incumbent.spring.LeaderElections;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.PerShard;
import dev.incumbent.spring.internal.AdvisingPostProcessor;
import dev.incumbent.spring.internal.BeanMethods;
import dev.incumbent.spring.internal.IncumbentProperties;
import dev.incumbent.spring.internal.leader.LeaderOnlyDeclarations;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;

/**
 * Repeats each call of a {@link PerShard} method for the owned shards, outside all other advice.
 */
public final class PerShardPostProcessor extends AdvisingPostProcessor implements DisposableBean {
  private static final long serialVersionUID = 1L;

  private final transient Map<Method, String> names = new ConcurrentHashMap<>();
  private final transient Map<String, Shards> groups = new ConcurrentHashMap<>();
  private final transient Map<Method, PerShardMethod> methods = new ConcurrentHashMap<>();
  private final transient AtomicBoolean isChecking = new AtomicBoolean();
  private final transient ScheduledExecutorService timer;

  public PerShardPostProcessor(ConfigurableListableBeanFactory beans) {
    super(beans);
    timer = LeaderElections.newTimer("incumbent-per-shard-");
    advisor =
        new DefaultPointcutAdvisor(
            new AnnotationMatchingPointcut(null, PerShard.class, true),
            (MethodInterceptor) this::invoke);
  }

  @Override
  protected void register(Class<?> type, String beanName) {
    BeanMethods.annotated(type, PerShard.class).keySet().forEach(this::groupName);
  }

  /** A misspelled group fails the start, instead of every run. */
  @Override
  public void afterSingletonsInstantiated() {
    super.afterSingletonsInstantiated();
    names.keySet().forEach(this::bind);
  }

  private String groupName(Method method) {
    return names.computeIfAbsent(method, this::validate);
  }

  private String validate(Method method) {
    BeanMethods.requireNotSuspending(method, "@PerShard");
    BeanMethods.requireEffective(method, PerShard.class);
    if (method.getReturnType() != void.class
        || AnnotatedElementUtils.hasAnnotation(method, LeaderOnly.class)
        || AnnotatedElementUtils.hasAnnotation(method, Async.class)
        || AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class)) {
      throw new IllegalStateException(
          "@PerShard cannot repeat "
              + BeanMethods.name(method)
              + " for each shard. Make it a void method without @Async and @LeaderOnly.");
    }
    String name =
        Objects.requireNonNull(AnnotatedElementUtils.findMergedAnnotation(method, PerShard.class))
            .value();
    return Objects.requireNonNullElse(beans.resolveEmbeddedValue(name), name);
  }

  private Shards group(Method method) {
    String name = groupName(method);
    if (!groups.containsKey(name)) {
      beans.getBeanProvider(Shards.class).forEach(it -> groups.put(it.name(), it));
    }
    Shards shards = groups.get(name);
    if (shards == null) {
      throw new IllegalStateException(
          "@PerShard on %s names the unknown group '%s'. Set incumbent.shards.%s.count."
              .formatted(BeanMethods.name(method), name, name));
    }
    return shards;
  }

  private @Nullable Object invoke(MethodInvocation invocation) throws Throwable {
    Class<?> type = AopUtils.getTargetClass(Objects.requireNonNull(invocation.getThis()));
    Method method = AopUtils.getMostSpecificMethod(invocation.getMethod(), type);
    PerShardMethod known = methods.get(method);
    (known == null ? bind(method) : known).invoke((ProxyMethodInvocation) invocation);
    return null;
  }

  private PerShardMethod bind(Method method) {
    PerShardMethod created =
        new PerShardMethod(
            LeaderOnlyDeclarations.of(method, groupName(method), beans),
            group(method),
            beans.getBean(IncumbentProperties.class).maxFailures(),
            beans.getBean(LeaderElections.class));
    if (isChecking.compareAndSet(false, true)) {
      var _ = timer.scheduleWithFixedDelay(() -> check(System.nanoTime()), 1, 1, TimeUnit.SECONDS);
    }
    return methods.computeIfAbsent(method, _ -> created);
  }

  public synchronized void check(long nowNanos) {
    methods.values().forEach(it -> it.check(nowNanos));
  }

  @Override
  public void destroy() {
    timer.shutdownNow();
  }
}
