package dev.incumbent.quarkus.internal;

import static dev.incumbent.error.FailureCode.REJECTED;
import static dev.incumbent.quarkus.internal.AnnotatedMethods.notRun;
import static dev.incumbent.quarkus.internal.QuarkusSettings.require;

import dev.incumbent.fencing.Fence;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTask;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.internal.schedule.JobOptions;
import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.QueuedJob;
import dev.incumbent.quarkus.internal.AnnotatedMethods.BeanMethod;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.Transactional;
import jakarta.transaction.Transactional.TxType;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Schedules {@link ClusterJob} and {@link QueuedJob} methods, and runs their attempts. Thread-safe.
 */
@Singleton
final class JobMethods {
  static final String NO_TRANSACTIONS =
      "The data source does not take part in transactions. Remove its property jdbc.transactions=disabled.";

  private record JobCall(
      BeanMethod target, JobRun run, DataSource database, boolean isTransactional) {}

  /** Set during an attempt, except inside the interceptor. */
  private static final ThreadLocal<@Nullable JobCall> PENDING = new ThreadLocal<>();

  void schedule(
      @Observes @Priority(Integer.MAX_VALUE) Startup event,
      AnnotatedMethods methods,
      QuarkusSettings settings,
      QuarkusDatabase database,
      Provider<Jobs> jobBeans) {
    List<Runnable> checked = new ArrayList<>();
    Set<String> names = new HashSet<>();
    Consumer<BeanMethod> check =
        it -> {
          if (it.isReplaced()) {
            return;
          }
          Method method = it.method();
          boolean isTransactional = isTransactional(it.bean().getBeanClass(), method);
          JobDefinition job = define(method, settings, database);
          require(names.add(job.name()), "Another job has the same name. Give each its own.");
          require(
              isTransactional || !takesBatch(method),
              "A batch must commit as a whole. Add @Transactional, or take one JobRun.");
          Jobs jobs = jobBeans.get();
          DataSource source = jobs.dataSource();
          require(
              !isTransactional || !FencedPool.ignoresTransactions(database.pool()),
              NO_TRANSACTIONS);
          JobTask task = run -> attempt(new JobCall(it, run, source, isTransactional));
          checked.add(() -> add(jobs, job, method, isTransactional, task));
        };
    methods.forEach(ClusterJob.class, check);
    methods.forEach(QueuedJob.class, check);
    if (settings.campaigns()) {
      checked.forEach(Runnable::run);
    }
  }

  private static void add(
      Jobs jobs, JobDefinition job, Method method, boolean isTransactional, JobTask task) {
    QueuedJob queued = method.getAnnotation(QueuedJob.class);
    if (queued == null && isTransactional) {
      jobs.scheduleWithOwnTransaction(job, task);
    } else if (queued == null) {
      jobs.schedule(job, task);
    } else if (isTransactional) {
      jobs.handleWithOwnTransaction(job, queued.batchSize(), task);
    } else {
      jobs.handle(job, task);
    }
  }

  private static boolean takesBatch(Method method) {
    return method.isAnnotationPresent(QueuedJob.class)
        && method.getParameterCount() == 1
        && method.getGenericParameterTypes()[0] instanceof ParameterizedType list
        && list.getRawType().equals(List.class)
        && list.getActualTypeArguments()[0].equals(JobRun.class);
  }

  /** A queued job has the options of a job that runs only on request. */
  private static ClusterJob options(Method method) {
    QueuedJob queued = method.getAnnotation(QueuedJob.class);
    if (queued == null) {
      return method.getAnnotation(ClusterJob.class);
    }
    require(
        !method.isAnnotationPresent(ClusterJob.class),
        "It has @ClusterJob and @QueuedJob. Give each job its own method.");
    JobOptions.requireRange("batchSize", queued.batchSize(), 1, 1_000);
    require(
        queued.batchSize() == 1 || takesBatch(method),
        "With batchSize, the method must take a List<JobRun>.");
    InvocationHandler attributes =
        (_, attribute, _) ->
            switch (attribute.getName()) {
              case "cron" -> "-";
              case "zone", "adjustForDst", "fences" -> attribute.getDefaultValue();
              default -> QueuedJob.class.getMethod(attribute.getName()).invoke(queued);
            };
    Class<?>[] types = {ClusterJob.class};
    return (ClusterJob) Proxy.newProxyInstance(types[0].getClassLoader(), types, attributes);
  }

  static JobDefinition define(Method method, QuarkusSettings settings, QuarkusDatabase database) {
    List<Class<?>> parameters = List.of(method.getParameterTypes());
    boolean takesRun = parameters.isEmpty() || parameters.equals(List.of(JobRun.class));
    require(
        (takesRun || takesBatch(method)) && method.getReturnType() == void.class,
        "The method must return void, and take a JobRun or no parameter.");
    require(
        !AnnotatedMethods.has(method, "Schedule[ds]|LeaderOnly|SchedulerLock"),
        "A job has its own schedule and election. Remove @Scheduled, @LeaderOnly and @SchedulerLock.");
    ClusterJob declared = options(method);
    String name = settings.resolve(declared.name());
    String cron = settings.resolve(declared.cron());
    String zone = settings.resolve(declared.zone());
    JobDefinition job =
        cron.equals("-")
            ? JobDefinition.onRequest(name)
            : zone.isEmpty()
                ? JobDefinition.of(name, cron)
                : JobDefinition.of(name, cron, ZoneId.of(zone));
    WeekdayNumbers.requireNames(cron);
    job = job.catchUp(declared.catchUp()).onUnknownOutcome(declared.onUnknownOutcome());
    job = declared.adjustForDst() ? job : job.withoutDstAdjustment();
    job = settings.duration(declared.skipAfter()).map(job::skipAfter).orElse(job);
    job = settings.duration(declared.backoff()).map(job::backoff).orElse(job);
    job = settings.duration(declared.timeout()).map(job::timeout).orElse(job);
    job = declared.maxAttempts() == 0 ? job : job.maxAttempts(declared.maxAttempts());
    job = declared.fastFailover() && !settings.isAfterLease() ? job : job.withoutFastFailover();
    Stream<Fence> fences = settings.resolve(declared.fences()).stream().map(database::fenceBean);
    return job.alsoFencedBy(fences.toArray(Fence[]::new));
  }

  /** Looks at the method, then at the class, and in each also at stereotypes. */
  static boolean isTransactional(Class<?> type, Method method) {
    TxType kind = findType(method).or(() -> findType(type)).orElse(TxType.NEVER);
    require(kind != TxType.MANDATORY, "A job starts without a transaction. Remove MANDATORY.");
    return kind == TxType.REQUIRED || kind == TxType.REQUIRES_NEW;
  }

  private static Optional<TxType> findType(AnnotatedElement element) {
    var stereotypes = Stream.of(element.getAnnotations()).map(Annotation::annotationType);
    return Stream.concat(Stream.of(element), stereotypes)
        .flatMap(it -> Stream.ofNullable(it.getAnnotation(Transactional.class)))
        .map(Transactional::value)
        .findFirst();
  }

  private static void attempt(JobCall call) throws Exception {
    Method method = call.target().method();
    Object argument = takesBatch(method) ? call.run().batch() : call.run();
    PENDING.set(call);
    try {
      call.target().invoke(Arrays.copyOf(new Object[] {argument}, method.getParameterCount()));
    } finally {
      PENDING.remove();
    }
  }

  @Interceptor
  @Priority(Interceptor.Priority.PLATFORM_BEFORE + 201)
  static final class JobInterceptor extends CompletionInterceptor {}

  @Interceptor
  @Priority(Interceptor.Priority.PLATFORM_BEFORE + 201)
  static final class QueuedInterceptor extends CompletionInterceptor {}

  /**
   * Writes the completion in the transaction that {@code Transactional} has just opened (J-1),
   * whose interceptor has the priority 200.
   */
  abstract static class CompletionInterceptor {
    @Inject Instance<TransactionSynchronizationRegistry> transactions;

    @AroundInvoke
    @Nullable Object call(InvocationContext call) throws Exception {
      JobCall job = PENDING.get();
      if (job == null || !job.target().method().getName().equals(call.getMethod().getName())) {
        return call.proceed();
      }
      PENDING.remove(); // If the job calls a job method itself, that is an ordinary call.
      try {
        return run(job, call);
      } finally {
        PENDING.set(job); // An outer interceptor can repeat the call in a new transaction.
      }
    }

    private @Nullable Object run(JobCall job, InvocationContext call) throws Exception {
      if (job.isTransactional() != AnnotatedMethods.isInTransaction(transactions)) {
        String why = "its transaction is not the declared one. Put @Transactional on the method.";
        throw notRun(REJECTED, call.getMethod(), why);
      } else if (!job.isTransactional()) {
        return call.proceed();
      }
      TransactionSynchronizationRegistry transaction = transactions.get();
      boolean isComplete = false;
      try {
        call.proceed();
        if (transaction.getTransactionStatus() == Status.STATUS_ACTIVE
            && !job.run().hasSeenStop()) {
          complete(job);
          isComplete = true;
        }
        return null;
      } finally {
        // Quarkus commits after a checked exception, and the retry would then repeat the writes.
        if (!isComplete && transaction.getTransactionStatus() == Status.STATUS_ACTIVE) {
          transaction.setRollbackOnly();
        }
      }
    }

    private static void complete(JobCall job) {
      try (Connection connection = job.database().getConnection()) {
        job.run().complete(connection);
      } catch (SQLException e) {
        String why = "The job returned, but its transaction could not record the completion: ";
        throw new IllegalStateException(why + e.getMessage(), e);
      }
    }
  }
}
