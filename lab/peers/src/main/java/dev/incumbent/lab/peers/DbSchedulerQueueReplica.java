package dev.incumbent.lab.peers;

import com.github.kagkarlsson.scheduler.Scheduler;
import com.github.kagkarlsson.scheduler.task.Task;
import com.github.kagkarlsson.scheduler.task.TaskInstance;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import dev.incumbent.lab.harness.QueueWorkload;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * A replica of {@code bench queue} with db-scheduler, tuned for throughput. Takes the URL, and
 * {@code one-time} for its usual task or {@code custom} for one that removes its row in the
 * handler's transaction. A run is dead after 8 s without a heartbeat, instead of 30 min.
 */
public final class DbSchedulerQueueReplica extends DelegatingDataSource {
  private static final Set<String> ENDS = Set.of("commit", "rollback", "close");
  private static final ThreadLocal<Connection> TRANSACTION = new ThreadLocal<>();

  private DbSchedulerQueueReplica(DataSource pool) {
    super(pool);
  }

  public static void main(String[] arguments) {
    var replica = new DbSchedulerQueueReplica(PeerPool.of(arguments[0]));
    Task<Void> task = arguments[1].equals("custom") ? replica.custom() : replica.oneTime();
    Scheduler scheduler =
        Scheduler.create(replica, task)
            .schedulerName(() -> "replica-" + ProcessHandle.current().pid())
            .threads(QueueWorkload.THREADS)
            .pollUsingLockAndFetch(1.0, 4.0)
            .pollingInterval(Duration.ofSeconds(1))
            .enableImmediateExecution()
            .heartbeatInterval(Duration.ofSeconds(2))
            .missedHeartbeatsLimit(4)
            .build();
    scheduler.start();
    QueueWorkload.serve(
        (key, rest) -> {
          replica.begin();
          scheduler.scheduleIfNotExists(task.instance(key), Instant.now());
          rest.call();
          end(true);
        },
        scheduler::triggerCheckForDueExecutions);
  }

  private Task<Void> oneTime() {
    return Tasks.oneTime(QueueWorkload.JOB)
        .execute((instance, _) -> {
          handle(instance);
          end(true);
        });
  }

  private Task<Void> custom() {
    return Tasks.custom(QueueWorkload.JOB, Void.class)
        .execute((instance, _) -> {
          handle(instance);
          return (_, operations) -> {
            boolean isRemoved = false;
            try {
              operations.remove();
              isRemoved = true;
            } finally {
              end(isRemoved);
            }
          };
        });
  }

  /** Leaves its transaction open, unless it fails. */
  private void handle(TaskInstance<Void> instance) {
    try {
      QueueWorkload.handle(begin(), instance.getId());
    } catch (SQLException | InterruptedException e) {
      end(false);
      throw new IllegalStateException(e);
    }
  }

  private Connection begin() throws SQLException {
    Connection connection = super.getConnection();
    TRANSACTION.set(connection);
    connection.setAutoCommit(false);
    return connection;
  }

  /** The pool rolls back what is not committed. */
  private static void end(boolean commits) {
    try (Connection connection = TRANSACTION.get()) {
      TRANSACTION.remove();
      if (commits) {
        connection.commit();
      }
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * Lets the scheduler join the thread's transaction, but not end it: it would commit before it
   * checks that it has removed a row.
   */
  @Override
  public Connection getConnection() throws SQLException {
    Connection joined = TRANSACTION.get();
    if (joined == null) {
      return super.getConnection();
    }
    return (Connection)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Connection.class},
            (_, method, arguments) -> {
              try {
                return ENDS.contains(method.getName()) ? null : method.invoke(joined, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
