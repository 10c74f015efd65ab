package dev.incumbent.spring.internal.jobs;

import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.JobTask;
import dev.incumbent.spring.ClusterJob;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ReflectiveMethodInvocation;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Writes a job's completion record inside the transaction that {@code @Transactional} opens for its
 * method (J-1). It is the innermost advice of the bean's proxy, so it runs after an inner {@code
 * REQUIRES_NEW} transaction has ended, and before the job's own one commits.
 */
record ClusterJobTransaction(TransactionInterceptor transactions, Object bean, Method method) {
  private static final String ELSEWHERE =
      "The job's transaction is not on the fenced DataSource, so its completion cannot join it."
          + " Name a JDBC or JPA transaction manager of that DataSource in @Transactional. To write"
          + " to another database, move @Transactional to a method of another bean that the job"
          + " calls; a retry repeats those writes.";

  private record PendingRun(JobRun run, DataSource database) {}

  /** Set from the start of an attempt until its call arrives here. */
  private static final ThreadLocal<@Nullable PendingRun> PENDING = new ThreadLocal<>();

  /**
   * Adds the advice; empty if the method opens no transaction that can write.
   *
   * @param scope that of the bean, if it is behind a scoped proxy
   * @throws IllegalArgumentException if {@code @Transactional} would have no effect
   */
  static Optional<ClusterJobTransaction> install(
      Object bean, Class<?> type, Method method, String kind, Optional<String> scope) {
    for (Object at = bean; at instanceof Advised proxy; at = AopProxyUtils.getSingletonTarget(at)) {
      for (Advisor advisor : proxy.getAdvisors()) {
        if (advisor.getAdvice() instanceof TransactionInterceptor transactions
            && opensTransaction(transactions.getTransactionAttributeSource(), type, method)
            && !proxy.isFrozen()) {
          proxy.addAdvisor(ClusterJobMethod.advisor(method, ClusterJobTransaction::complete));
          return Optional.of(new ClusterJobTransaction(transactions, bean, method));
        }
      }
    }
    if (opensTransaction(new AnnotationTransactionAttributeSource(false), type, method)) {
      String why =
          scope.isPresent()
              ? "has the scope '%s'. Move %s and @Transactional to a singleton bean that calls this one."
                  .formatted(scope.get(), kind)
              : "has no modifiable transaction proxy. Use a singleton bean and proxy-based transaction management, and inject the bean with @Lazy into post-processors and circular references.";
      throw new IllegalArgumentException(
          "The completion cannot join its transaction, because the bean " + why);
    }
    return Optional.empty();
  }

  private static boolean opensTransaction(
      @Nullable TransactionAttributeSource source, Class<?> type, Method method) {
    TransactionAttribute attribute =
        source == null ? null : source.getTransactionAttribute(method, type);
    if (attribute == null) {
      return false;
    }
    return switch (attribute.getPropagationBehavior()) {
      case TransactionDefinition.PROPAGATION_MANDATORY ->
          throw new IllegalArgumentException(
              "A job starts without a transaction. Replace MANDATORY with REQUIRED.");
      case TransactionDefinition.PROPAGATION_REQUIRED,
          TransactionDefinition.PROPAGATION_REQUIRES_NEW,
          TransactionDefinition.PROPAGATION_NESTED ->
          !attribute.isReadOnly();
      default -> false;
    };
  }

  /**
   * Lets Spring open the job's transaction without running the job, and checks where it is. Empty
   * if it is on {@code database}, or if only a run can show that.
   */
  Optional<String> findProblem(DataSource database) {
    try {
      boolean mayJoin = Boolean.TRUE.equals(transactions.invoke(new Probe(bean, method, database)));
      return mayJoin ? Optional.empty() : Optional.of(ELSEWHERE);
    } catch (NoSuchBeanDefinitionException e) {
      return Optional.of(
          "Its transaction manager was not found (%s). Name one in @Transactional."
              .formatted(e.getMessage()));
    } catch (Throwable t) {
      System.getLogger(ClusterJob.class.getName())
          .log(Level.DEBUG, "The transaction of " + method + " is checked when it runs", t);
      return Optional.empty();
    }
  }

  /** Stands in for the job's method in its transaction. */
  private static final class Probe extends ReflectiveMethodInvocation {
    private final DataSource database;

    Probe(Object bean, Method job, DataSource database) {
      super(bean, bean, job, new Object[job.getParameterCount()], null, List.of());
      this.database = database;
    }

    @Override
    public Object proceed() throws SQLException {
      TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
      for (Object key : TransactionSynchronizationManager.getResourceMap().keySet()) {
        // An aspect of the job may choose another target.
        if (key instanceof DataSource source
            && source.isWrapperFor(AbstractRoutingDataSource.class)) {
          return true;
        }
      }
      return findHolder(database).isPresent();
    }
  }

  JobTask around(DataSource database, JobTask invocation) {
    return run -> {
      PENDING.set(new PendingRun(run, database));
      try {
        invocation.run(run);
      } finally {
        PENDING.remove();
      }
    };
  }

  private static @Nullable Object complete(MethodInvocation call) throws Throwable {
    PendingRun pending = PENDING.get();
    if (pending == null) {
      return call.proceed();
    }
    TransactionStatus transaction = TransactionAspectSupport.currentTransactionStatus();
    // If the job calls a job method itself, that is an ordinary call.
    PENDING.remove();
    try {
      ConnectionHolder holder =
          findHolder(pending.database()).orElseThrow(() -> new IllegalStateException(ELSEWHERE));
      Connection connection = holder.getConnection();
      Object result = call.proceed();
      if (pending.run().hasSeenStop()) {
        transaction.setRollbackOnly();
      } else if (!transaction.isRollbackOnly()) {
        writeCompletion(pending.run(), connection);
      }
      return result;
    } catch (Throwable t) {
      // Spring commits after a checked exception, and the retry would then repeat the writes.
      transaction.setRollbackOnly();
      throw t;
    } finally {
      // Retry advice around the transaction calls again.
      PENDING.set(pending);
    }
  }

  /** The proxy would wrap a checked exception in one that has no message. */
  private static void writeCompletion(JobRun run, Connection connection) {
    try {
      run.complete(connection);
    } catch (SQLException e) {
      throw new UncategorizedSQLException(
          "The job returned, but its transaction could not record the completion", null, e);
    }
  }

  /** Before the job runs, only its transaction manager has bound a connection. */
  private static Optional<ConnectionHolder> findHolder(DataSource database) throws SQLException {
    for (Map.Entry<Object, Object> bound :
        TransactionSynchronizationManager.getResourceMap().entrySet()) {
      if (bound.getKey() instanceof DataSource source
          && bound.getValue() instanceof ConnectionHolder holder
          && leadsTo(source, database)) {
        return Optional.of(holder);
      }
    }
    return Optional.empty();
  }

  static boolean leadsTo(DataSource source, DataSource database) throws SQLException {
    return source.equals(database)
        || (database instanceof TransactionAwareDataSourceProxy aware
            && source.equals(aware.getTargetDataSource()))
        || (source.isWrapperFor(database.getClass())
            && source.unwrap(database.getClass()).equals(database));
  }
}
