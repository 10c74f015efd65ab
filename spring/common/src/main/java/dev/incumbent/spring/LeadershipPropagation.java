package dev.incumbent.spring;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.micrometer.LeadershipAccessor;
import dev.incumbent.spring.internal.Misuses;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.task.SimpleAsyncTaskExecutorBuilder;
import org.springframework.boot.task.SimpleAsyncTaskSchedulerBuilder;
import org.springframework.boot.task.ThreadPoolTaskExecutorBuilder;
import org.springframework.boot.task.ThreadPoolTaskSchedulerBuilder;
import org.springframework.core.env.Environment;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.CompositeTaskDecorator;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ClassUtils;

/**
 * Implements {@value #PROPERTY}: Spring's executors run each task under the leadership of the
 * thread that submits it. Without the property, it warns of a {@link TaskDecorator} bean that would
 * do this, but that no executor uses.
 */
final class LeadershipPropagation implements BeanPostProcessor, SmartInitializingSingleton {
  private static final Logger LOG = System.getLogger(LeaderOnly.class.getName());
  private static final String PROPERTY = "incumbent.propagate-leadership";

  /** Executors and their builders have a setter for it, but no getter. */
  private static final String DECORATOR_FIELD = "taskDecorator";

  private final ConfigurableListableBeanFactory beans;
  private final boolean isEnabled;

  LeadershipPropagation(ConfigurableListableBeanFactory beans, Environment environment) {
    this.beans = beans;
    isEnabled = Binder.get(environment).bind(PROPERTY, Boolean.class).orElse(false);
    if (isEnabled
        && ClassUtils.isPresent(
            "io.micrometer.context.ContextRegistry", getClass().getClassLoader())) {
      LeadershipAccessor.register();
    }
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String beanName) {
    if (!isEnabled) {
      return bean;
    } else if (bean instanceof ThreadPoolTaskExecutorBuilder builder) {
      return builder.taskDecorator(forBuilder(builder));
    } else if (bean instanceof SimpleAsyncTaskExecutorBuilder builder) {
      return builder.taskDecorator(forBuilder(builder));
    } else if (bean instanceof ThreadPoolTaskSchedulerBuilder builder) {
      return builder.taskDecorator(forBuilder(builder));
    } else if (bean instanceof SimpleAsyncTaskSchedulerBuilder builder) {
      return builder.taskDecorator(forBuilder(builder)).additionalCustomizers(this::wrapTimers);
    } else if (bean instanceof SimpleAsyncTaskScheduler scheduler) {
      scheduler.setTaskDecorator(around(decoratorOf(scheduler).stream()));
      wrapTimers(scheduler);
    } else if (bean instanceof ThreadPoolTaskExecutor executor) {
      executor.setTaskDecorator(around(decoratorOf(executor).stream()));
    } else if (bean instanceof SimpleAsyncTaskExecutor executor) {
      executor.setTaskDecorator(around(decoratorOf(executor).stream()));
    } else if (bean instanceof ThreadPoolTaskScheduler scheduler) {
      scheduler.setTaskDecorator(around(decoratorOf(scheduler).stream()));
    }
    return bean;
  }

  boolean isEnabled() {
    return isEnabled;
  }

  /**
   * The scheduler for virtual threads decorates a task only when it is due, on a timer's thread. A
   * proxy of the scheduler would break its final methods, and miss one that is not a bean.
   */
  private void wrapTimers(SimpleAsyncTaskScheduler scheduler) {
    DirectFieldAccessor fields = new DirectFieldAccessor(scheduler);
    try {
      for (String timer : List.of("triggerExecutor", "fixedDelayExecutor")) {
        ProxyFactory proxy = new ProxyFactory(new Class<?>[] {ScheduledExecutorService.class});
        proxy.setTarget(fields.getPropertyValue(timer));
        proxy.addAdvice((MethodInterceptor) LeadershipPropagation::wrapTask);
        fields.setPropertyValue(timer, proxy.getProxy());
      }
    } catch (RuntimeException e) {
      LOG.log(Level.DEBUG, "Cannot wrap the scheduler's timers", e);
      String cause =
          "SimpleAsyncTaskScheduler loses the leadership on this Spring or JDK version, so its"
              + " tasks are not fenced. Use a ThreadPoolTaskScheduler bean.";
      beans.getBean(Misuses.class).report("scheduler", cause);
    }
  }

  private static @Nullable Object wrapTask(MethodInvocation call) throws Throwable {
    Object[] arguments = call.getArguments();
    if (arguments.length > 0 && arguments[0] instanceof Runnable task) {
      arguments[0] = CurrentLeadership.wrap(task);
    }
    return call.proceed();
  }

  /** Spring Boot 3.5 gives its builders no decorator if the application has several. */
  private TaskDecorator forBuilder(Object builder) {
    return around(decoratorOf(builder).map(Stream::of).orElseGet(this::decoratorBeans));
  }

  /** The last one is outermost, so the application's decorators run under the leadership too. */
  private static TaskDecorator around(Stream<TaskDecorator> own) {
    List<TaskDecorator> all = new ArrayList<>(own.toList());
    all.add(CurrentLeadership::wrap);
    return new CompositeTaskDecorator(all);
  }

  private Stream<TaskDecorator> decoratorBeans() {
    return beans.getBeanProvider(TaskDecorator.class).orderedStream();
  }

  static Optional<TaskDecorator> decoratorOf(Object executor) {
    return Optional.ofNullable(
        (TaskDecorator) new DirectFieldAccessor(executor).getPropertyValue(DECORATOR_FIELD));
  }

  @Override
  public void afterSingletonsInstantiated() {
    List<TaskDecorator> declared = isEnabled ? List.of() : decoratorBeans().toList();
    if (declared.isEmpty()) {
      return;
    }
    List<TaskDecorator> applied =
        Stream.<Class<?>>of(ThreadPoolTaskExecutor.class, SimpleAsyncTaskExecutor.class)
            .flatMap(type -> beans.getBeansOfType(type, false, false).values().stream())
            .filter(it -> !(it instanceof TaskScheduler))
            .flatMap(it -> decoratorOf(it).stream())
            .toList();
    // Spring Boot 4 combines all decorators.
    if (applied.stream().noneMatch(CompositeTaskDecorator.class::isInstance)
        && declared.stream().anyMatch(it -> !applied.contains(it) && propagates(it))
        && applied.stream().noneMatch(LeadershipPropagation::propagates)) {
      // Only a suspicion: an executor that is not a bean may use the decorator.
      String cause =
          "@Async methods are not fenced: no executor uses the TaskDecorator bean that propagates"
              + " the leadership. Spring Boot 3.5 ignores all decorators if there are several, and"
              + " no version applies them to your own executors. Set "
              + PROPERTY
              + "=true instead.";
      beans.getBean(Misuses.class).warnOnce(LeaderOnly.class, cause);
    }
  }

  private static boolean propagates(TaskDecorator decorator) {
    try {
      return PropagationProbe.await(() -> PropagationProbe.passes(decorator));
    } catch (Exception needsMoreContext) {
      return false;
    }
  }
}
