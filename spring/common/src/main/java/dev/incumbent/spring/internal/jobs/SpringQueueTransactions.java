package dev.incumbent.spring.internal.jobs;

import static org.springframework.transaction.support.TransactionSynchronizationManager.getResourceMap;
import static org.springframework.transaction.support.TransactionSynchronizationManager.getSynchronizations;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isActualTransactionActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.isSynchronizationActive;
import static org.springframework.transaction.support.TransactionSynchronizationManager.registerSynchronization;

import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.internal.queue.QueueDatabase;
import dev.incumbent.jobs.internal.queue.QueueTransactions;
import dev.incumbent.spring.internal.BeanMethods;
import dev.incumbent.spring.internal.jpa.FinishedTransaction;
import dev.incumbent.spring.internal.jpa.OpenView;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.UncategorizedSQLException;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.jdbc.support.SQLExceptionSubclassTranslator;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;

/**
 * Finds the Spring transaction that a call of the queue joins.
 *
 * <p>A finished transaction stays bound while its listeners run, and nothing commits it again. The
 * call then commits on its connection. That must never happen to an open one, such as that around
 * another manager's listener, so only the connection's own manager can declare it finished.
 */
public record SpringQueueTransactions(QueueDatabase database) implements QueueTransactions {
  /** The thread's transactions whose commit or rollback has begun. */
  private static final ThreadLocal<Set<ConnectionHolder>> ENDING =
      ThreadLocal.withInitial(() -> Collections.newSetFromMap(new WeakHashMap<>()));

  private record Bound(Connection connection, boolean isFinished) implements Joined {}

  /** Marks a listener's own transaction. The stack does not show a programmatic one. */
  private record BegunInListener(ConnectionHolder holder) implements TransactionSynchronization {}

  @Override
  public Optional<Joined> join() throws SQLException {
    DataSource own = database.callers();
    Optional<ConnectionHolder> idle = Optional.empty();
    for (var resource : getResourceMap().entrySet()) {
      if (resource.getKey() instanceof DataSource source
          && resource.getValue() instanceof ConnectionHolder holder
          && (ClusterJobTransaction.leadsTo(source, own)
              || (own instanceof FencedDataSource fenced
                  && ClusterJobTransaction.leadsTo(source, fenced.unfenced())))) {
        // JPA's holder is not synchronized. That of a JdbcTemplate without a transaction is.
        if (!holder.isSynchronizedWithTransaction() || new JdbcProbe(source).hasTransaction()) {
          return join(holder);
        }
        // It loses its connection in each transaction that its scope contains.
        idle = Optional.of(holder).filter(it -> it.getConnectionHandle() != null);
      }
    }
    if (getResourceMap().isEmpty()
        && !isSynchronizationActive()
        && !FinishedTransaction.isInListener()) {
      return QueueTransactions.plain(own).join();
    }
    Optional<Joined> jta = QueueTransactions.jta(own).join();
    if (jta.isPresent()) {
      return jta;
    } else if (!isActualTransactionActive()) {
      // Requests that each kept their view's connection could leave none for the call.
      OpenView.releaseConnection();
      return idle.isEmpty() ? Optional.empty() : commitOn(idle.get());
    } else if (FinishedTransaction.isDirectlyInListener()) {
      return Optional.empty();
    }
    throw new IllegalTransactionStateException(
        "The current transaction is not on the queue's DataSource, so the call would commit apart from it. Call the queue in a transaction of that DataSource, or after the commit.");
  }

  private static Optional<Joined> join(ConnectionHolder holder) throws SQLException {
    // JPA calls entity listeners during the commit, when the transaction is still open.
    if (ENDING.get().contains(holder) && FinishedTransaction.isInListener()) {
      return commitOn(holder);
    }
    boolean isListenersOwn =
        isSynchronizationActive() && getSynchronizations().contains(new BegunInListener(holder));
    return !isListenersOwn && FinishedTransaction.isDirectlyInListener()
        ? Optional.empty()
        : Optional.of(new Bound(holder.getConnection(), false));
  }

  private static Optional<Joined> commitOn(ConnectionHolder holder) throws SQLException {
    Connection connection = holder.getConnection();
    return connection.isReadOnly() ? Optional.empty() : Optional.of(new Bound(connection, true));
  }

  @Override
  public RuntimeException translate(SQLException error, IncumbentException usual) {
    if (usual.code() == FailureCode.REJECTED) {
      return usual;
    }
    String task =
        usual.code() == FailureCode.OUTCOME_UNKNOWN
            ? "The call of JobQueue may or may not have committed"
            : "JobQueue";
    return Objects.requireNonNullElseGet(
        new SQLExceptionSubclassTranslator().translate(task, null, error),
        () -> new UncategorizedSQLException(task, null, error));
  }

  /** A subclass, because only those can ask whether a bound connection has a transaction. */
  @SuppressWarnings("serial")
  private static final class JdbcProbe extends DataSourceTransactionManager {
    JdbcProbe(DataSource source) {
      super(source);
    }

    boolean hasTransaction() {
      return isExistingTransaction(doGetTransaction());
    }
  }

  /** Connects each {@link Jobs} bean and transaction manager to this class. */
  public static final class Installer implements BeanPostProcessor {
    @Override
    public Object postProcessBeforeInitialization(Object bean, String beanName) {
      if (bean instanceof Jobs jobs && !BeanMethods.isMock(bean)) {
        jobs.queueDatabase().joinThrough(new SpringQueueTransactions(jobs.queueDatabase()));
      } else if (bean instanceof AbstractPlatformTransactionManager manager
          && !AopUtils.isAopProxy(bean)
          && !BeanMethods.isMock(bean)) {
        var listeners = new ArrayList<>(manager.getTransactionExecutionListeners());
        listeners.add(new EndListener());
        manager.setTransactionExecutionListeners(listeners);
      }
      return bean;
    }
  }

  private static final class EndListener implements TransactionExecutionListener {
    @Override
    public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
      // Only a transaction that has suspended another pays for the walk of the stack.
      if (failure == null
          && isSynchronizationActive()
          && transaction instanceof DefaultTransactionStatus status
          && status.isNewSynchronization()
          && status.getSuspendedResources() != null
          && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
          && jdbc.hasConnectionHolder()
          && FinishedTransaction.isInListener()) {
        registerSynchronization(new BegunInListener(jdbc.getConnectionHolder()));
      }
    }

    @Override
    public void beforeCommit(TransactionExecution transaction) {
      if (transaction.isNewTransaction()
          && transaction instanceof DefaultTransactionStatus status
          && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
          && jdbc.hasConnectionHolder()) {
        ENDING.get().add(jdbc.getConnectionHolder());
      }
    }

    @Override
    public void beforeRollback(TransactionExecution transaction) {
      beforeCommit(transaction);
    }
  }
}
