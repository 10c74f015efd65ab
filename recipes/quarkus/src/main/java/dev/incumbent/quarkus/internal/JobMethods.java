package dev.incumbent.quarkus.internal;

import dev.incumbent.fencing.Fence;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTask;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.quarkus.ClusterJob;
import io.quarkus.arc.Arc;
import io.quarkus.arc.ClientProxy;
import io.quarkus.arc.InjectableBean;
import io.quarkus.arc.InstanceHandle;
import io.quarkus.arc.ManagedContext;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.event.Startup;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.inject.Provider;
import jakarta.inject.Singleton;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.Transactional;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Schedules {@link ClusterJob} methods, and runs their attempts. Thread-safe. */
@Singleton
final class JobMethods {
  private record JobCall(Method method, JobRun run, DataSource database, boolean isTransactional) {}

  /** Set from the start of an attempt until its call reaches the interceptor. */
  private static final ThreadLocal<@Nullable JobCall> PENDING = new ThreadLocal<>();

  void schedule(
      @Observes @Priority(Integer.MAX_VALUE) Startup event,
      AnnotatedMethods methods,
      QuarkusSettings settings,
      QuarkusDatabase database,
      Provider<Jobs> jobBeans) {
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    List<Runnable> checked = new ArrayList<>();
    Set<String> names = new HashSet<>();
    methods.forEach(
        ClusterJob.class,
        it -> {
          Method method = it.method();
          boolean isTransactional = isTransactional(it.bean().getBeanClass(), method);
          JobDefinition job = define(method, settings, database);
          if (!names.add(job.name())) {
            throw new IllegalArgumentException(
                "Another job is also named '" + job.name() + "'. Give each its own name.");
          }
          method.setAccessible(true);
          Jobs jobs = jobBeans.get();
          JobTask task =
              run ->
                  attempt(
                      it.bean(),
                      new JobCall(method, run, jobs.dataSource(), isTransactional),
                      loader);
          checked.add(
              isTransactional
                  ? () -> jobs.scheduleWithOwnTransaction(job, task)
                  : () -> jobs.schedule(job, task));
        });
    if (settings.campaigns()) {
      checked.forEach(Runnable::run);
    }
  }

  static JobDefinition define(Method method, QuarkusSettings settings, QuarkusDatabase database) {
    List<Class<?>> parameters = List.of(method.getParameterTypes());
    if (method.getReturnType() != void.class
        || !(parameters.isEmpty() || parameters.equals(List.of(JobRun.class)))) {
      throw new IllegalArgumentException(
          "The method must return void, and take a JobRun or no parameter.");
    } else if (AnnotatedMethods.has(method, "Scheduled|Schedules|LeaderOnly|SchedulerLock")) {
      throw new IllegalArgumentException(
          "A job has its own schedule and election. Remove @Scheduled, @LeaderOnly and @SchedulerLock.");
    }
    ClusterJob declared = method.getAnnotation(ClusterJob.class);
    String name = settings.resolve(declared.name());
    String cron = settings.resolve(declared.cron());
    String zone = settings.resolve(declared.zone());
    JobDefinition job =
        cron.equals("-")
            ? JobDefinition.onRequest(name)
            : JobDefinition.of(
                name, cron, zone.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(zone));
    job = job.catchUp(declared.catchUp()).onUnknownOutcome(declared.onUnknownOutcome());
    job = declared.adjustForDst() ? job.adjustForDst() : job;
    job = settings.duration(declared.skipAfter()).map(job::skipAfter).orElse(job);
    job = settings.duration(declared.backoff()).map(job::backoff).orElse(job);
    job = settings.duration(declared.timeout()).map(job::timeout).orElse(job);
    job = declared.maxAttempts() == 0 ? job : job.maxAttempts(declared.maxAttempts());
    job = declared.fastFailover() && !settings.isAfterLease() ? job : job.withoutFastFailover();
    return job.alsoFencedBy(
        settings.resolve(declared.fences()).stream()
            .map(database::fenceBean)
            .toArray(Fence[]::new));
  }

  /** Looks at the method, then at the class, and in each also at stereotypes. */
  static boolean isTransactional(Class<?> type, Method method) {
    Transactional.TxType kind =
        Stream.of(method.getAnnotations(), type.getAnnotations())
            .flatMap(
                own ->
                    Stream.concat(
                        Stream.of(own),
                        Stream.of(own)
                            .flatMap(it -> Stream.of(it.annotationType().getAnnotations()))))
            .flatMap(
                it -> it instanceof Transactional found ? Stream.of(found.value()) : Stream.empty())
            .findFirst()
            .orElse(Transactional.TxType.NEVER);
    if (kind == Transactional.TxType.MANDATORY) {
      throw new IllegalArgumentException(
          "A job starts without a transaction. Replace MANDATORY with REQUIRED.");
    }
    return kind == Transactional.TxType.REQUIRED || kind == Transactional.TxType.REQUIRES_NEW;
  }

  /** Quarkus finds its configuration through the thread's class loader, which dev mode replaces. */
  private static void attempt(Bean<?> bean, JobCall call, ClassLoader loader) throws Exception {
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    Thread.currentThread().setContextClassLoader(loader);
    ManagedContext request = Arc.container().requestContext();
    request.activate();
    PENDING.set(call);
    try (InstanceHandle<?> handle = Arc.container().instance((InjectableBean<?>) bean)) {
      Object[] arguments =
          call.method().getParameterCount() == 0 ? new Object[0] : new Object[] {call.run()};
      call.method().invoke(ClientProxy.unwrap(handle.get()), arguments);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof Exception cause ? cause : e;
    } finally {
      PENDING.remove();
      request.terminate();
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  /**
   * Writes the completion in the transaction that {@code Transactional} has just opened (J-1),
   * whose interceptor has the priority 200.
   */
  @Interceptor
  @Priority(Interceptor.Priority.PLATFORM_BEFORE + 201)
  static final class JobInterceptor {
    private final Instance<TransactionSynchronizationRegistry> transactions;

    JobInterceptor(Instance<TransactionSynchronizationRegistry> transactions) {
      this.transactions = transactions;
    }

    @AroundInvoke
    @Nullable Object call(InvocationContext call) throws Exception {
      JobCall job = PENDING.get();
      if (job == null || !job.method().getName().equals(call.getMethod().getName())) {
        return call.proceed();
      }
      PENDING.remove(); // If the job calls a job method itself, that is an ordinary call.
      if (job.isTransactional() != LeaderMethods.isInTransaction(transactions)) {
        throw LeaderMethods.rejected(
            job.method(),
            "its transaction is not the one that it declares. Put @Transactional on the method itself.");
      } else if (!job.isTransactional()) {
        return call.proceed();
      }
      boolean isComplete = false;
      try {
        call.proceed();
        if (transactions.get().getTransactionStatus() == Status.STATUS_ACTIVE) {
          complete(job);
          isComplete = true;
        }
        return null;
      } finally {
        // Quarkus commits after a checked exception, and the retry would then repeat the writes.
        if (!isComplete && transactions.get().getTransactionStatus() == Status.STATUS_ACTIVE) {
          transactions.get().setRollbackOnly();
        }
      }
    }

    private static void complete(JobCall job) {
      try (Connection connection = job.database().getConnection()) {
        job.run().complete(connection);
      } catch (SQLException e) {
        throw new IllegalStateException(
            "The job returned, but its transaction could not record the completion on the fenced data source: "
                + e.getMessage(),
            e);
      }
    }
  }
}
