package dev.incumbent.spring.internal.tasks;

import dev.incumbent.election.internal.lineage.BeanCreation;
import dev.incumbent.election.internal.lineage.LeadershipScope;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.election.internal.lineage.Submission;
import dev.incumbent.internal.Misuses;
import dev.incumbent.spring.LeaderOnly;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.support.AbstractAutowireCapableBeanFactory;
import org.springframework.core.NativeDetector;
import org.springframework.core.task.TaskDecorator;
import org.springframework.core.task.support.TaskExecutorAdapter;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.concurrent.ConcurrentTaskScheduler;
import org.springframework.scheduling.concurrent.SimpleAsyncTaskScheduler;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;
import org.springframework.util.ReflectionUtils;

/**
 * Gives a scheduler's tasks their {@link Lineage}, through a proxy of its JDK timer. A {@link
 * TaskDecorator} cannot tell that a trigger repeats, is called too late by the scheduler for
 * virtual threads, and keeps the pooled one from removing cancelled tasks.
 */
final class SchedulerLineage {
  private static final Logger LOG = System.getLogger(LeaderOnly.class.getName());
  private static final String ADAPTED_POOL = "adaptedExecutor.concurrentExecutor";
  static final MethodInterceptor CARRY = SchedulerLineage::carry;

  private SchedulerLineage() {}

  static void install(TaskScheduler scheduler, BeanFactory beans) {
    if (scheduler instanceof ThreadPoolTaskScheduler pooled && NativeDetector.inNativeImage()) {
      // It cannot create the proxy of a class.
      var field = ExecutorLineage.decoratorField(ThreadPoolTaskScheduler.class);
      var own = (TaskDecorator) ReflectionUtils.getField(field, pooled);
      pooled.setTaskDecorator(task -> Lineage.carry(own == null ? task : own.decorate(task)));
    } else if (scheduler instanceof ThreadPoolTaskScheduler
        || scheduler instanceof SimpleAsyncTaskScheduler
        || scheduler instanceof ConcurrentTaskScheduler) {
      adviseTimers(scheduler, CARRY, beans);
    }
  }

  /** Also accepts an adapter of a JDK pool. */
  static void adviseTimers(Object scheduler, MethodInterceptor advice, BeanFactory beans) {
    List<String> names =
        switch (scheduler) {
          case SimpleAsyncTaskScheduler _ -> List.of("triggerExecutor", "fixedDelayExecutor");
          case TaskScheduler _ -> List.of("scheduledExecutor");
          case TaskExecutorAdapter _ -> List.of("concurrentExecutor");
          default -> List.of(ADAPTED_POOL);
        };
    DirectFieldAccessor fields = new DirectFieldAccessor(scheduler);
    try {
      for (String name : names) {
        Object timer = fields.getPropertyValue(name);
        if (timer != null && !(timer instanceof Advised it && it.indexOf(advice) >= 0)) {
          ProxyFactory proxy = new ProxyFactory(timer);
          // The pooled scheduler casts it.
          proxy.setProxyTargetClass(
              scheduler instanceof ThreadPoolTaskScheduler
                  && timer instanceof ScheduledThreadPoolExecutor);
          proxy.addAdvice(advice);
          Object advised = proxy.getProxy();
          fields.setPropertyValue(name, advised);
          // Not with the setter, because the application may cast what the getter returns.
          if (scheduler instanceof ConcurrentTaskScheduler
              && timer.equals(fields.getPropertyValue(ADAPTED_POOL))) {
            fields.setPropertyValue(ADAPTED_POOL, advised);
          }
        }
      }
    } catch (RuntimeException | LinkageError e) {
      LOG.log(Level.DEBUG, "Cannot wrap the scheduler's timers", e);
      String cause =
          "The tasks that a leader schedules on a %s are not fenced on this Spring or JDK version. Wrap them with CurrentLeadership.wrap.";
      beans
          .getBean(Misuses.class)
          .report("scheduler", cause.formatted(scheduler.getClass().getName()));
    }
  }

  private static @Nullable Object carry(MethodInvocation call) throws Throwable {
    String method = call.getMethod().getName();
    Lineage lineage = Lineage.capture();
    if (lineage.isEmpty() || !method.matches("execute|submit|schedule.*")) {
      return call.proceed();
    }
    @Nullable Object[] arguments = call.getArguments();
    // A trigger's task is its own future, and schedules itself again after each execution.
    if (method.matches("schedule.+") || arguments[0] instanceof ScheduledFuture) {
      if (arguments[0] instanceof PoolTask once) {
        // Spring 7 decorates a fixed-delay task when it is scheduled.
        arguments[0] = once.unwrap();
      }
      // A bean of any scope keeps its schedule after the work that first uses it.
      Lineage own = BeanCreation.forget(lineage, AbstractAutowireCapableBeanFactory.class);
      if (!own.isEmpty()) {
        Lineage periodic = own.periodic(Objects.requireNonNull(arguments[0]));
        wrap(call, () -> periodic.renewed().enter());
      }
      return call.proceed();
    }
    if (method.equals("schedule") && arguments[1] instanceof Long delay && delay > 0) {
      wrap(call, lineage::enter);
      return call.proceed();
    }
    Submission submission = AsyncLineage.takeSubmission().orElseGet(lineage::submit);
    wrap(call, submission::enter);
    try {
      Object result = call.proceed();
      if (result instanceof Future<?> future) {
        submission.discardWhen(future::isCancelled);
      }
      return result;
    } catch (Throwable rejected) {
      submission.discard();
      throw rejected;
    }
  }

  private static void wrap(MethodInvocation call, Supplier<Lineage.Scope> enter) {
    Object task = Objects.requireNonNull(call.getArguments()[0]);
    Runnable runnable = () -> LeadershipScope.runTask(enter.get(), (Runnable) task);
    Callable<?> callable = () -> LeadershipScope.callTask(enter.get(), ((Callable<?>) task)::call);
    call.getArguments()[0] =
        call.getMethod().getParameterTypes()[0] == Runnable.class ? runnable : callable;
  }
}
