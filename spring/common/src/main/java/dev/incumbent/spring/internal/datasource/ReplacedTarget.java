package dev.incumbent.spring.internal.datasource;

import dev.incumbent.spring.internal.Libraries;
import java.util.LinkedHashSet;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.core.namedparam.NamedParameterJdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * The target of a {@link TransactionAwareBean} that is not a bean, so that the application can
 * still use the pool that the fence has replaced. Spring finds a transaction by its data source. So
 * the managers move to the fence, and their transactions are bound to the pool too.
 */
@SuppressWarnings("ReferenceEquality")
record ReplacedTarget(DataSource pool, DataSource fenced) implements TransactionExecutionListener {
  private static final boolean HAS_JPA =
      Libraries.isPresent("org.springframework.orm.jpa.JpaTransactionManager");

  /** Returns whether the bean can write to the pool without the fence. */
  boolean adopt(@Nullable Object bean) {
    if (bean instanceof TransactionTemplate template) {
      return adopt(template.getTransactionManager());
    } else if (bean instanceof NamedParameterJdbcTemplate template) {
      return adopt(template.getJdbcOperations());
    } else if (bean instanceof DataSourceTransactionManager jdbc && isOwn(jdbc.getDataSource())) {
      jdbc.setDataSource(fenced);
      listenTo(jdbc);
    } else if (HAS_JPA && bean instanceof JpaTransactionManager jpa && isOwn(jpa.getDataSource())) {
      // Its transactions run on the connections of its EntityManagerFactory.
      boolean isUnfenced = jpa.getDataSource() == pool;
      jpa.setDataSource(fenced);
      listenTo(jpa);
      return isUnfenced;
    }
    return bean instanceof JdbcTemplate template && template.getDataSource() == pool;
  }

  private boolean isOwn(@Nullable DataSource source) {
    return source == pool || source == fenced;
  }

  private void listenTo(ConfigurableTransactionManager manager) {
    var listeners = new LinkedHashSet<>(manager.getTransactionExecutionListeners());
    listeners.add(this);
    manager.setTransactionExecutionListeners(listeners);
  }

  @Override
  public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
    Object holder = TransactionSynchronizationManager.getResource(fenced);
    if (failure == null
        && holder instanceof ConnectionHolder own
        && TransactionSynchronizationManager.isSynchronizationActive()
        && !TransactionSynchronizationManager.hasResource(pool)) {
      var binding = new PoolBinding(this, own);
      binding.resume();
      TransactionSynchronizationManager.registerSynchronization(binding);
    }
  }

  private static final class PoolBinding implements TransactionSynchronization {
    private final ReplacedTarget target;
    private final ConnectionHolder holder;
    private boolean isCompleted;

    PoolBinding(ReplacedTarget target, ConnectionHolder holder) {
      this.target = target;
      this.holder = holder;
    }

    /** Another manager's transaction suspends this callback too, but not its transaction. */
    @Override
    public void suspend() {
      bind(
          new ConnectionHolder(holder::getConnection) {
            @Override
            public boolean isVoid() {
              return TransactionSynchronizationManager.getResource(target.fenced) != holder;
            }
          });
    }

    @Override
    public void resume() {
      bind(holder);
    }

    private void bind(ConnectionHolder next) {
      if (!isCompleted) {
        TransactionSynchronizationManager.unbindResourceIfPossible(target.pool);
        TransactionSynchronizationManager.bindResource(target.pool, next);
      }
    }

    /** Not later, because a listener's new transaction does not suspend this one's callbacks. */
    @Override
    public void beforeCompletion() {
      TransactionSynchronizationManager.unbindResourceIfPossible(target.pool);
      isCompleted = true;
    }
  }
}
