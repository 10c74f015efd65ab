package dev.incumbent.spring;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.spring.internal.Misuses;
import dev.incumbent.threads.internal.Daemon;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.task.AsyncTaskExecutor;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.TaskDecorator;
import org.springframework.scheduling.annotation.AsyncAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.AsyncConfigurer;
import org.springframework.scheduling.concurrent.ThreadPoolTaskExecutor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Sends a marker leadership through Reactor and the executors of {@code @Async} methods at startup,
 * and reports each that loses it although {@link LeadershipPropagation} is on. It changes none of
 * them, because their tasks may rely on outliving a lock. It never fails the start.
 */
final class PropagationProbe implements ApplicationListener<ContextRefreshedEvent> {
  private static final long WAIT_SECONDS = 5;
  private static final String LOSES = " loses the leadership, so a stale leader can write there. ";
  private static final String DECORATE =
      "Use an executor with setTaskDecorator(CurrentLeadership::wrap), or wrap a JDK pool with"
          + " CurrentLeadership.wrap(pool).";
  private static final String USE_BOOTS = "Set spring.task.execution.mode=force.";
  private static final String REACTOR_PROPERTY = "spring.reactor.context-propagation";
  private static final String ENABLE_REACTOR =
      "Set "
          + REACTOR_PROPERTY
          + "=auto, with io.micrometer:context-propagation and, on Spring Boot 4,"
          + " spring-boot-reactor. If no leader writes in Reactor, set it to limited.";

  private final ConfigurableListableBeanFactory beans;

  PropagationProbe(ConfigurableListableBeanFactory beans) {
    this.beans = beans;
  }

  @Override
  public void onApplicationEvent(ContextRefreshedEvent event) {
    var context = event.getApplicationContext();
    if (!beans.equals(context.getAutowireCapableBeanFactory())
        || !beans.getBean(LeadershipPropagation.class).isEnabled()) {
      return;
    }
    if (ComponentControl.isPresent("reactor.core.publisher.Mono")
        && !"limited".equalsIgnoreCase(context.getEnvironment().getProperty(REACTOR_PROPERTY))) {
      attempt(
          "Reactor",
          () -> check("reactor", "Reactor" + LOSES + ENABLE_REACTOR, ReactorProbe::passes));
    }
    for (Object async :
        beans.getBeansOfType(AsyncAnnotationBeanPostProcessor.class, false, false).values()) {
      attempt("@Async", () -> checkExecutors(async));
    }
  }

  private void checkExecutors(Object postProcessor) {
    Object advisor = new DirectFieldAccessor(postProcessor).getPropertyValue("advisor");
    Object advice = ((Advisor) Objects.requireNonNull(advisor)).getAdvice();
    Map<String, Method> byQualifier = new TreeMap<>();
    Stream.of(beans.getBeanDefinitionNames())
        .flatMap(this::asyncMethods)
        .forEach(
            it -> byQualifier.putIfAbsent((String) ask(advice, "getExecutorQualifier", it), it));
    byQualifier.forEach(
        (qualifier, method) -> {
          String name =
              "%s of @Async method %s"
                  .formatted(
                      qualifier.isEmpty() ? "The default executor" : "Executor '" + qualifier + "'",
                      LeaderOnlyMethod.name(method));
          attempt(
              name,
              () ->
                  checkExecutor(
                      name, (AsyncTaskExecutor) ask(advice, "determineAsyncExecutor", method)));
        });
  }

  /** Creates no lazy bean. A JDK proxy hides its target's annotations, so both types count. */
  private Stream<Method> asyncMethods(String bean) {
    try {
      return Stream.concat(
          Stream.ofNullable(beans.getSingleton(bean)).map(AopProxyUtils::ultimateTargetClass),
          Stream.ofNullable(beans.getType(bean, false)).map(ClassUtils::getUserClass))
          .distinct()
          .flatMap(
              type ->
                  Stream.of(
                      ReflectionUtils.getUniqueDeclaredMethods(type, LeaderOnlyMethod::isAsync)))
          // Such a method enters its leadership on the executor's thread.
          .filter(it -> !AnnotatedElementUtils.hasAnnotation(it, LeaderOnly.class))
          .toList()
          .stream();
    } catch (RuntimeException | LinkageError missingOptionalClass) {
      return Stream.empty();
    }
  }

  /**
   * Only Spring's interceptor knows which executor a method gets, and its methods are protected.
   */
  private static Object ask(Object advice, String question, Method async) {
    Method method =
        Objects.requireNonNull(
            ReflectionUtils.findMethod(advice.getClass(), question, Method.class));
    ReflectionUtils.makeAccessible(method);
    return Objects.requireNonNull(ReflectionUtils.invokeMethod(method, advice, async));
  }

  private void checkExecutor(String name, AsyncTaskExecutor executor) throws Exception {
    boolean isFallback =
        executor.getClass() == SimpleAsyncTaskExecutor.class
            && beans.getBeanNamesForType(AsyncConfigurer.class).length == 0;
    // A plain pool needs no task: it may be busy, and its new thread would keep the JVM alive.
    Callable<Boolean> probe =
        executor.getClass() == ThreadPoolTaskExecutor.class
            ? () -> passes(LeadershipPropagation.decoratorOf(executor).orElse(task -> task))
            : () -> marked(() -> executor.submit(PropagationProbe::isMarked)).get();
    check("async", name + LOSES + (isFallback ? USE_BOOTS : DECORATE), probe);
  }

  private void check(String name, String cause, Callable<Boolean> probe) throws Exception {
    if (!await(probe)) {
      beans.getBean(Misuses.class).report(name, cause);
    }
  }

  /** On its own thread, because an executor can block, and a decorator can leave its context. */
  static boolean await(Callable<Boolean> probe) throws Exception {
    FutureTask<Boolean> result = new FutureTask<>(probe);
    Daemon.thread("incumbent-probe", result).start();
    try {
      return result.get(WAIT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw e;
    } finally {
      result.cancel(true);
    }
  }

  private interface ProbeStep {
    void run() throws Exception;
  }

  private void attempt(String name, ProbeStep step) {
    try {
      step.run();
    } catch (Exception | LinkageError e) {
      String cause = name + " could not be checked, and may lose the leadership: ";
      beans.getBean(Misuses.class).warnOnce(LeaderOnly.class, cause + ServiceErrors.describe(e));
    }
  }

  static boolean passes(TaskDecorator decorator) throws Exception {
    FutureTask<Boolean> task = new FutureTask<>(PropagationProbe::isMarked);
    marked(() -> decorator.decorate(task)).run();
    return task.get(0, TimeUnit.SECONDS);
  }

  private static boolean isMarked() {
    return CurrentLeadership.find().isPresent();
  }

  /** The marker answers what an application's decorator might ask. */
  private static <T> T marked(Callable<T> work) throws Exception {
    Class<?>[] type = {Leadership.class};
    Object marker =
        Proxy.newProxyInstance(
            type[0].getClassLoader(),
            type,
            (it, method, args) ->
                switch (method.getName()) {
                  case "election" -> new ElectionName("incumbent-probe");
                  case "candidate" -> new CandidateName("incumbent-probe");
                  case "token" -> new FencingToken(1);
                  case "call" -> CurrentLeadership.call((Leadership) it, (Callable<?>) args[0]);
                  case "executor" -> InvocationHandler.invokeDefault(it, method, args);
                  default ->
                      method.getDeclaringClass() == Object.class ? method.invoke(type, args) : null;
                });
    return CurrentLeadership.call((Leadership) marker, work);
  }

  /** Loaded only if Reactor is present. */
  private static final class ReactorProbe {
    static boolean passes() throws Exception {
      Scheduler other = Schedulers.newSingle("incumbent-probe", true);
      try {
        return marked(() -> Mono.just(1).publishOn(other).map(it -> isMarked()).block());
      } finally {
        other.dispose();
      }
    }
  }
}
