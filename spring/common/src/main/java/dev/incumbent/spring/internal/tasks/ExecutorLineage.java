package dev.incumbent.spring.internal.tasks;

import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.election.internal.lineage.Submission;
import dev.incumbent.spring.internal.Libraries;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.task.SimpleAsyncTaskExecutorBuilder;
import org.springframework.boot.task.SimpleAsyncTaskSchedulerBuilder;
import org.springframework.boot.task.ThreadPoolTaskExecutorBuilder;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ReflectionUtils;

/**
 * Gives each task of Spring's executor and scheduler beans the {@link Lineage} of the thread that
 * submits it. The beans stay the same objects, and a task that no leader started is not wrapped.
 */
public final class ExecutorLineage implements BeanPostProcessor, SmartInitializingSingleton {
  private static final String POOL = "concurrentExecutor";

  private final ConfigurableListableBeanFactory beans;

  public ExecutorLineage(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
    if (Libraries.isPresent("org.springframework.transaction.support.TransactionSynchronization")) {
      CommitSynchronization.install();
    }
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String beanName) {
    if (bean instanceof ThreadPoolTaskExecutorBuilder builder) {
      return builder.additionalCustomizers(this::install);
    } else if (bean instanceof SimpleAsyncTaskExecutorBuilder builder) {
      return builder.additionalCustomizers(this::install);
    } else if (bean instanceof SimpleAsyncTaskSchedulerBuilder builder) {
      return builder.additionalCustomizers(this::install);
    } else if (bean instanceof Executor || bean instanceof TaskScheduler) {
      install(bean);
    }
    return bean;
  }

  /** Another bean may have replaced a decorator. */
  @Override
  public void afterSingletonsInstantiated() {
    for (String name : beans.getSingletonNames()) {
      if (beans.getSingleton(name) instanceof Executor it
          && !(it instanceof ThreadPoolTaskScheduler)) {
        install(it);
      }
    }
  }

  private void install(Object bean) {
    if (AopUtils.isAopProxy(bean)) {
      // A scoped proxy's target is post-processed on its own.
      Object target = AopProxyUtils.getSingletonTarget(bean);
      if (target != null) {
        install(target);
      }
      return;
    }
    if (bean instanceof ThreadPoolTaskExecutor it) {
      decorate(it, ThreadPoolTaskExecutor.class, it::setTaskDecorator, it::getThreadPoolExecutor);
    } else if (bean instanceof SimpleAsyncTaskExecutor it) {
      decorate(it, SimpleAsyncTaskExecutor.class, it::setTaskDecorator, () -> it);
    } else if (bean instanceof TaskExecutorAdapter it) {
      var pool = (Executor) ReflectionUtils.getField(field(TaskExecutorAdapter.class, POOL), it);
      adapt(it, TaskExecutorAdapter.class, it::setTaskDecorator, pool);
    } else if (bean instanceof ConcurrentTaskExecutor it && !(bean instanceof TaskScheduler)) {
      adapt(it, ConcurrentTaskExecutor.class, it::setTaskDecorator, it.getConcurrentExecutor());
    }
    if (bean instanceof TaskScheduler scheduler) {
      SchedulerLineage.install(scheduler, beans);
    }
  }

  /** With a decorator, an adapter bypasses its pool's {@code submit}, which a subclass may need. */
  private void adapt(
      Object adapter, Class<?> type, Consumer<TaskDecorator> setter, @Nullable Executor pool) {
    if (pool == null) {
      return; // A test's mock.
    }
    if (pool.getClass() == ForkJoinPool.class) {
      // Only its own futures keep workers that wait for each other's tasks from a deadlock.
      SchedulerLineage.adviseTimers(adapter, SchedulerLineage.CARRY, beans);
    } else if (!(pool instanceof ExecutorService)
        || (pool.getClass().getName().startsWith("java.") && !isOrdered(pool))) {
      decorate(adapter, type, setter, () -> pool);
    }
  }

  private static void decorate(
      Object executor, Class<?> type, Consumer<TaskDecorator> setter, Supplier<Executor> pool) {
    var own = (TaskDecorator) ReflectionUtils.getField(decoratorField(type), executor);
    if (!(own instanceof Decorator)) {
      setter.accept(new Decorator(own == null ? task -> task : own, pool));
    }
  }

  /** Executors have a setter for it, but no getter. */
  static Field decoratorField(Class<?> type) {
    return field(type, "taskDecorator");
  }

  private static Field field(Class<?> type, String name) {
    Field field = Objects.requireNonNull(ReflectionUtils.findField(type, name));
    ReflectionUtils.makeAccessible(field);
    return field;
  }

  /** Such a queue casts its tasks to the application's type, so they cannot be wrapped. */
  private static boolean isOrdered(Executor executor) {
    return executor instanceof ThreadPoolExecutor pool
        && pool.getQueue() instanceof PriorityBlockingQueue;
  }

  /** Outermost, so that the application's decorator sees the original task. */
  private record Decorator(TaskDecorator own, Supplier<Executor> pool) implements TaskDecorator {
    @Override
    public Runnable decorate(Runnable task) {
      Runnable decorated = own.decorate(task);
      Lineage lineage = Lineage.capture();
      if (lineage.isEmpty() || isOrdered(pool.get())) {
        return decorated;
      }
      if (pool.get() instanceof ThreadPoolExecutor threads) {
        RejectedExecutionHandler policy = threads.getRejectedExecutionHandler();
        if (!(policy instanceof PoolTask.DiscardingHandler)) {
          threads.setRejectedExecutionHandler(new PoolTask.DiscardingHandler(policy));
        }
      }
      Submission submission = AsyncLineage.takeSubmission().orElseGet(lineage::submit);
      if (task instanceof Future<?> future) {
        submission.discardWhen(future::isCancelled);
      }
      return PoolTask.of(submission, decorated);
    }
  }

  /** The private fields, for a native image. */
  public static final class Hints implements RuntimeHintsRegistrar {
    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
      List.<Class<?>>of(
              ThreadPoolTaskExecutor.class,
              ThreadPoolTaskScheduler.class,
              SimpleAsyncTaskExecutor.class,
              TaskExecutorAdapter.class,
              ConcurrentTaskExecutor.class)
          .forEach(it -> hints.reflection().registerField(decoratorField(it)));
      hints.reflection().registerField(field(TaskExecutorAdapter.class, POOL));
    }
  }
}
