package dev.incumbent.spring;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.micrometer.LeadershipAccessor;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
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

  private static final long PROBE_SECONDS = 5;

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
      return builder.taskDecorator(forBuilder(builder));
    } else if (bean instanceof ThreadPoolTaskExecutor executor) {
      executor.setTaskDecorator(around(decoratorOf(executor).stream()));
    } else if (bean instanceof SimpleAsyncTaskExecutor executor) {
      executor.setTaskDecorator(around(decoratorOf(executor).stream()));
    } else if (bean instanceof ThreadPoolTaskScheduler scheduler) {
      scheduler.setTaskDecorator(around(decoratorOf(scheduler).stream()));
    }
    return bean;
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

  private static Optional<TaskDecorator> decoratorOf(Object executor) {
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
      LOG.log(
          Level.WARNING,
          "@Async methods are not fenced: no executor uses the TaskDecorator bean that propagates"
              + " the leadership. Spring Boot 3.5 ignores all decorators if there are several, and"
              + " no version applies them to your own executors. Set "
              + PROPERTY
              + "=true instead.");
    }
  }

  /** On a thread of its own, because a decorator can leave its context behind. */
  private static boolean propagates(TaskDecorator decorator) {
    SimpleAsyncTaskExecutor threads = new SimpleAsyncTaskExecutor("incumbent-probe-");
    threads.setDaemon(true);
    try {
      return threads.submit(() -> probe(decorator)).get(PROBE_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException needsMoreContext) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private static boolean probe(TaskDecorator decorator) {
    Class<?>[] type = {Leadership.class};
    Object marker = Proxy.newProxyInstance(type[0].getClassLoader(), type, (it, m, args) -> null);
    AtomicBoolean arrived = new AtomicBoolean();
    Runnable task;
    CurrentLeadership.Propagation propagation = CurrentLeadership.propagate((Leadership) marker);
    try (propagation) {
      task = decorator.decorate(() -> arrived.set(CurrentLeadership.find().isPresent()));
    }
    task.run();
    return arrived.get();
  }
}
