package dev.incumbent.spring.internal.tasks;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.internal.lineage.BeanCreation;
import dev.incumbent.micrometer.LeadershipAccessor;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.DirectFieldAccessor;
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
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ClassUtils;

/**
 * Implements {@value #PROPERTY}: Spring's executors run each task under the leadership of the
 * thread that submits it.
 */
public final class LeadershipPropagation implements BeanPostProcessor {
  private static final String PROPERTY = "incumbent.propagate-leadership";

  /** Executors and their builders have a setter for it, but no getter. */
  private static final String DECORATOR_FIELD = "taskDecorator";

  private final ConfigurableListableBeanFactory beans;
  private final boolean isEnabled;

  public LeadershipPropagation(ConfigurableListableBeanFactory beans, Environment environment) {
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

  /**
   * The scheduler for virtual threads decorates a task only when it is due, on a timer's thread. A
   * proxy of the scheduler would break its final methods, and miss one that is not a bean.
   */
  private void wrapTimers(SimpleAsyncTaskScheduler scheduler) {
    SchedulerLineage.adviseTimers(scheduler, LeadershipPropagation::wrapTask, beans);
  }

  private static @Nullable Object wrapTask(MethodInvocation call) throws Throwable {
    Object[] arguments = call.getArguments();
    if (arguments.length > 0 && arguments[0] instanceof Runnable task) {
      arguments[0] = wrap(task);
    }
    return call.proceed();
  }

  private static Runnable wrap(Runnable task) {
    boolean isLazyBeans =
        CurrentLeadership.find().isPresent() && BeanCreation.findPropagated().isEmpty();
    return isLazyBeans ? task : CurrentLeadership.wrap(task);
  }

  /** Spring Boot 3.5 gives its builders no decorator if the application has several. */
  private TaskDecorator forBuilder(Object builder) {
    return around(decoratorOf(builder).map(Stream::of).orElseGet(this::decoratorBeans));
  }

  /** The last one is outermost, so the application's decorators run under the leadership too. */
  private static TaskDecorator around(Stream<TaskDecorator> own) {
    List<TaskDecorator> all = new ArrayList<>(own.toList());
    all.add(LeadershipPropagation::wrap);
    return new CompositeTaskDecorator(all);
  }

  private Stream<TaskDecorator> decoratorBeans() {
    return beans.getBeanProvider(TaskDecorator.class).orderedStream();
  }

  private static Optional<TaskDecorator> decoratorOf(Object executor) {
    return Optional.ofNullable(
        (TaskDecorator) new DirectFieldAccessor(executor).getPropertyValue(DECORATOR_FIELD));
  }
}
