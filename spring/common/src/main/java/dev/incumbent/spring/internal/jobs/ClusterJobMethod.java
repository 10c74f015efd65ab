package dev.incumbent.spring.internal.jobs;

import dev.incumbent.fencing.Fence;
import dev.incumbent.internal.Misuses;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTask;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.internal.schedule.JobOptions;
import dev.incumbent.spring.ClusterJob;
import dev.incumbent.spring.ClusterLock;
import dev.incumbent.spring.LeaderOnly;
import dev.incumbent.spring.QueuedJob;
import dev.incumbent.spring.Unfenced;
import dev.incumbent.spring.internal.BeanMethods;
import dev.incumbent.spring.internal.FenceBeans;
import dev.incumbent.spring.internal.IncumbentProperties;
import dev.incumbent.spring.internal.Libraries;
import dev.incumbent.spring.internal.datasource.ApplicationDatabase;
import io.micrometer.observation.ObservationRegistry;
import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * One {@link ClusterJob} or {@link QueuedJob} method. The constructor rejects what would not run as
 * declared.
 */
public final class ClusterJobMethod {
  static final List<Class<? extends Annotation>> ANNOTATIONS =
      List.of(ClusterJob.class, QueuedJob.class);

  private static final List<Class<? extends Annotation>> CONFLICTING =
      List.of(Async.class, Scheduled.class, LeaderOnly.class);

  /** ShedLock's annotation. Its advice skips the method, which would count as a success. */
  private static final String SCHEDULER_LOCK = "SchedulerLock";

  private static final ThreadLocal<@Nullable String> CURRENT_JOB = new ThreadLocal<>();

  private final String label;
  private final Annotation declared;
  private final EmbeddedValueResolver placeholders;
  private final JobDefinition definition;
  private final Object bean;
  private final Method invocable;
  private final Optional<ClusterJobTransaction> transaction;
  private final ClusterJobObservation observation;
  private final Misuses misuses;

  ClusterJobMethod(
      ConfigurableListableBeanFactory beans,
      String beanName,
      Class<?> type,
      Method method,
      Annotation declared) {
    this.declared = declared;
    ClusterJob annotation = options(declared);
    label = ClassUtils.getUserClass(type).getSimpleName() + "." + method.getName() + "()";
    placeholders = new EmbeddedValueResolver(beans);
    misuses = beans.getBean(Misuses.class);
    BeanMethods.requireNotSuspending(method, kind());
    BeanMethods.requireEffective(method, declared.annotationType());
    try {
      requireRunnable(type, method);
      if (!beans.isSingleton(beanName)) {
        throw new IllegalArgumentException("Its bean is not a singleton. Move it to one that is.");
      }
      List<Fence> fences = FenceBeans.resolve(FenceBeans.names(annotation.fences(), beans), beans);
      definition = define(annotation).alsoFencedBy(fences.toArray(Fence[]::new));
      bean = beans.getBean(beanName);
      invocable = AopUtils.selectInvocableMethod(method, bean.getClass());
      ReflectionUtils.makeAccessible(invocable);
      observation =
          new ClusterJobObservation(
              beans
                  .getBeanProvider(ObservationRegistry.class)
                  .getIfUnique(() -> ObservationRegistry.NOOP),
              bean,
              method);
      // A test's replacement for the bean has the annotations, but no transaction.
      boolean isReplaced =
          !AopUtils.isAopProxy(bean)
              && (BeanMethods.isMock(bean)
                  || beans.getBean(IncumbentProperties.class).isUnfencedTest());
      transaction =
          !isReplaced && Libraries.HAS_SPRING_JDBC
              ? ClusterJobTransaction.install(
                  bean, type, method, kind(), ApplicationDatabase.findProxiedScope(beans, beanName))
              : Optional.empty();
      if (takesBatch(method) && transaction.isEmpty() && !isReplaced) {
        throw new IllegalArgumentException(
            "A batch must commit as a whole. Add @Transactional, or take one JobRun.");
      }
    } catch (IllegalArgumentException | DateTimeException e) {
      // Without the cause, because a failed start shows only the innermost message.
      throw new IllegalStateException(this + ": " + e.getMessage());
    }
    watchDirectCalls(method);
  }

  /** A queued job has the options of a job that runs only on request. */
  static ClusterJob options(Annotation declared) {
    if (declared instanceof ClusterJob job) {
      return job;
    }
    Map<String, Object> attributes =
        new HashMap<>(AnnotationUtils.getAnnotationAttributes(declared));
    attributes.put("cron", Scheduled.CRON_DISABLED);
    return MergedAnnotation.of(ClusterJob.class, attributes).synthesize();
  }

  String kind() {
    return "@" + declared.annotationType().getSimpleName();
  }

  private void watchDirectCalls(Method method) {
    boolean mayOverlap =
        declared instanceof QueuedJob
            || AnnotatedElementUtils.hasAnnotation(method, ClusterLock.class);
    if (!mayOverlap && bean instanceof Advised proxy && !proxy.isFrozen()) {
      proxy.addAdvisor(0, advisor(method, this::warnOfDirectCall));
    }
  }

  private @Nullable Object warnOfDirectCall(MethodInvocation call) throws Throwable {
    if (!definition.name().equals(CURRENT_JOB.get())) {
      misuses.warnOnce(
          ClusterJob.class,
          "%s was called directly, which is not a run of its job and can overlap one. Outside tests, call Jobs.runNow(\"%s\") instead."
              .formatted(label, definition.name()));
    }
    return call.proceed();
  }

  static Advisor advisor(Method method, MethodInterceptor advice) {
    MethodInterceptor exceptOverloads =
        call ->
            Arrays.equals(call.getMethod().getParameterTypes(), method.getParameterTypes())
                ? advice.invoke(call)
                : call.proceed();
    NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor(exceptOverloads);
    advisor.setMappedName(method.getName());
    return advisor;
  }

  private boolean takesBatch(Method method) {
    return declared instanceof QueuedJob
        && List.of(method.getParameterTypes()).equals(List.of(List.class))
        && ResolvableType.forMethodParameter(method, 0).resolveGeneric(0) == JobRun.class;
  }

  private void requireRunnable(Class<?> type, Method method) {
    if (declared instanceof QueuedJob queued) {
      JobOptions.requireRange("batchSize", queued.batchSize(), 1, 1_000);
      if (queued.batchSize() > 1 && !takesBatch(method)) {
        throw new IllegalArgumentException("With batchSize, the method must take a List<JobRun>.");
      } else if (AnnotatedElementUtils.hasAnnotation(method, ClusterJob.class)) {
        throw new IllegalArgumentException(
            "It also has @ClusterJob. Give each job its own method.");
      }
    }
    List<Class<?>> parameters = List.of(method.getParameterTypes());
    if (method.getReturnType() != void.class
        || !(parameters.isEmpty()
            || parameters.equals(List.of(JobRun.class))
            || takesBatch(method))) {
      throw new IllegalArgumentException(
          "The method must return void, and take a JobRun or no parameter.");
    }
    for (Class<? extends Annotation> other : CONFLICTING) {
      if (AnnotatedElementUtils.hasAnnotation(method, other)
          || AnnotatedElementUtils.hasAnnotation(type, other)) {
        throw conflict(other.getSimpleName());
      }
    }
    if (MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream()
        .anyMatch(it -> it.getType().getSimpleName().equals(SCHEDULER_LOCK))) {
      throw conflict(SCHEDULER_LOCK);
    }
  }

  private static IllegalArgumentException conflict(String annotation) {
    return new IllegalArgumentException(
        "A job has its own schedule, thread and election. Remove @" + annotation + ".");
  }

  /** The job whose attempt this thread is running. */
  public static Optional<String> findCurrentJob() {
    return Optional.ofNullable(CURRENT_JOB.get());
  }

  private JobDefinition define(ClusterJob annotation) {
    String name = resolve(annotation.name());
    String cron = resolve(annotation.cron());
    String zone = resolve(annotation.zone());
    JobDefinition job =
        cron.equals(Scheduled.CRON_DISABLED)
            ? JobDefinition.onRequest(name)
            : zone.isEmpty()
                ? JobDefinition.of(name, cron)
                : JobDefinition.of(name, cron, ZoneId.of(zone));
    job = job.catchUp(annotation.catchUp()).onUnknownOutcome(annotation.onUnknownOutcome());
    job = annotation.adjustForDst() ? job : job.withoutDstAdjustment();
    job = duration(annotation.skipAfter()).map(job::skipAfter).orElse(job);
    job = duration(annotation.backoff()).map(job::backoff).orElse(job);
    job = duration(annotation.timeout()).map(job::timeout).orElse(job);
    job = annotation.maxAttempts() == 0 ? job : job.maxAttempts(annotation.maxAttempts());
    return annotation.fastFailover() ? job : job.withoutFastFailover();
  }

  private String resolve(String text) {
    return Objects.requireNonNullElse(placeholders.resolveStringValue(text), "").strip();
  }

  private Optional<Duration> duration(String text) {
    return Optional.of(resolve(text))
        .filter(it -> !it.isEmpty())
        .map(DurationStyle::detectAndParse);
  }

  /** Fails the start, instead of every run, if the job has another transaction manager. */
  void requireTransactionOn(DataSource source) {
    Optional<String> problem = transaction.flatMap(it -> it.findProblem(source));
    if (problem.isPresent()) {
      throw new IllegalStateException(this + ": " + problem.get());
    }
  }

  /**
   * @param source where the job's transaction must be
   * @param awaitsLease by a property, or because a job could call an {@link Unfenced} method
   */
  void schedule(Jobs jobs, DataSource source, boolean awaitsLease) {
    if (transaction.isPresent()) {
      JobDefinition job = awaitsLease ? definition.withoutFastFailover() : definition;
      JobTask task = observation.around(transaction.get().around(source, this::invoke));
      if (declared instanceof QueuedJob queued) {
        jobs.handleWithOwnTransaction(job, queued.batchSize(), task);
      } else {
        jobs.scheduleWithOwnTransaction(job, task);
      }
    } else if (declared instanceof QueuedJob) {
      jobs.handle(definition, observation.around(this::invoke));
    } else {
      jobs.schedule(definition, observation.around(this::invoke));
    }
  }

  String name() {
    return definition.name();
  }

  void unschedule(Jobs jobs) {
    var _ = jobs.unschedule(definition.name());
  }

  private void invoke(JobRun run) throws Exception {
    CURRENT_JOB.set(run.job());
    try {
      invocable.invoke(
          bean,
          Stream.of(invocable.getParameterTypes())
              .map(it -> it == List.class ? run.batch() : run)
              .toArray());
    } catch (InvocationTargetException e) {
      Throwable thrown = e.getTargetException();
      Throwable cause = thrown instanceof UndeclaredThrowableException ? thrown.getCause() : null;
      ReflectionUtils.rethrowException(cause == null ? thrown : cause);
    } finally {
      CURRENT_JOB.remove();
    }
  }

  @Override
  public String toString() {
    return kind() + " on " + label;
  }
}
