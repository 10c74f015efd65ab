package dev.incumbent.jobs.internal.queue;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.internal.table.JobTableAccess;
import dev.incumbent.jobs.internal.table.TableSetup;
import dev.incumbent.threads.internal.Daemon;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * The database that has the queue: it lends connections, creates the table, and recognizes a
 * connection that leads elsewhere.
 *
 * <p>Threads: thread-safe.
 */
public final class QueueDatabase {
  public interface Work<S, T> {
    T run(S statements) throws SQLException;
  }

  /**
   * Where the workers find the table.
   *
   * @param urls those that are known to lead to its server
   */
  private record Home(String place, Set<String> urls) {}

  private final JobTableAccess access;
  private final boolean createsTable;
  private volatile @Nullable QueueSql sql;
  private volatile @Nullable Home home;
  private volatile QueueTransactions transactions;
  private volatile DataSource callers;
  private volatile Runnable createSchema = () -> {};

  public QueueDatabase(JobTableAccess access, boolean createsTable) {
    this.access = access;
    this.createsTable = createsTable;
    callers = access.source();
    transactions = QueueTransactions.plain(callers);
  }

  public QueueTransactions transactions() {
    return transactions;
  }

  /** Lets later calls join a framework's transactions. */
  public void joinThrough(QueueTransactions framework) {
    transactions = framework;
  }

  /** For a test's temporary schema, whose fence the application's leaders have not claimed. */
  public void useTestSchema(DataSource unfenced, Runnable create) {
    callers = unfenced;
    createSchema = create;
  }

  /** Where a call without a transaction gets its connection. */
  public DataSource callers() {
    return callers;
  }

  DataSource source() {
    return access.source();
  }

  QueueTable table(Connection connection) throws SQLException {
    QueueSql known = sql;
    if (known == null) {
      known = new QueueSql(access.table(connection));
      sql = known;
    }
    return new QueueTable(known, connection, "");
  }

  /** Runs unfenced statements in autocommit mode. */
  public <T> T onNames(Work<QueueNames, T> work) throws SQLException {
    return onRows(table -> work.run(new QueueNames(table.sql(), table.connection())));
  }

  /** Like {@link #onNames}. */
  <T> T onRows(Work<QueueTable, T> work) throws SQLException {
    return access.autoCommit((_, connection) -> work.run(table(connection)));
  }

  /**
   * Runs a worker's transaction, fenced by its slot, and at READ COMMITTED: MySQL's gap locks would
   * block callers.
   */
  <T> T fenced(FencedDataSource database, Leadership slot, Work<QueueTable, T> work)
      throws SQLException {
    try (var _ = CurrentLeadership.propagate(slot)) {
      return access.transaction(database, true, (_, connection) -> work.run(table(connection)));
    } catch (StaleTokenException | LeadershipLostException | RejectedException e) {
      // As after a restore of the fence's table. The lease alone would keep a useless slot.
      slot.giveUp(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  /** Creates the table if it is missing, and fails as {@code JobQueue.of} describes. */
  public void requireUsable() {
    try {
      var _ = prepare();
    } catch (SQLException e) {
      throw JobTableAccess.failure(FailureCode.UNAVAILABLE, "The queue cannot be used", e);
    }
  }

  /** Only after the first connection. */
  SqlDialect dialect() {
    return Objects.requireNonNull(sql).dialect();
  }

  /**
   * Creates the table if it is missing, and returns where it is. A data source can route by the
   * thread, for example to a tenant, so this runs on a new one, as the workers do.
   */
  String prepare() throws SQLException {
    Home known = home;
    if (known == null) {
      createSchema.run();
      known = onNewThread(this::prepare);
      home = known;
    }
    return known.place();
  }

  private Home prepare(QueueTable table) throws SQLException {
    Connection connection = table.connection();
    requireSkipLocked(table.sql().dialect(), connection.getMetaData());
    new TableSetup(access.table(connection), QueueSql.NAME, table.sql().ddl(), "incumbent/queue/")
        .createIfMissing(connection, createsTable);
    Set<String> urls = ConcurrentHashMap.newKeySet();
    urls.add(String.valueOf(connection.getMetaData().getURL()));
    return new Home(table.evaluate("{place}"), urls);
  }

  private static void requireSkipLocked(SqlDialect dialect, DatabaseMetaData server)
      throws SQLException {
    int version = 100 * server.getDatabaseMajorVersion() + server.getDatabaseMinorVersion();
    // MySQL's driver reports MariaDB 10 as 5.5.5-10.
    boolean isOld =
        switch (dialect) {
          case MYSQL -> version < 800;
          case MARIADB ->
              server.getDatabaseProductVersion().matches("(5\\.5\\.5-)?10\\.[0-5]\\..*");
          case H2 -> version < 202;
          case POSTGRESQL, SQLITE -> false;
        };
    if (isOld) {
      throw new IllegalStateException(
          "Queued jobs need SKIP LOCKED, which %s %s lacks. Use MySQL 8, MariaDB 10.6, H2 2.2 or later."
              .formatted(server.getDatabaseProductName(), server.getDatabaseProductVersion()));
    }
  }

  /** Refuses another server. That costs two queries for each new URL, and otherwise none. */
  void requireSameServer(QueueTable caller) throws SQLException {
    Set<String> urls = Objects.requireNonNull(home).urls();
    String url = String.valueOf(caller.connection().getMetaData().getURL());
    if (!urls.contains(url)) {
      String server =
          switch (caller.sql().dialect()) {
            case POSTGRESQL -> "CAST(EXTRACT(EPOCH FROM pg_postmaster_start_time()) AS TEXT)";
            case MYSQL, MARIADB -> "CONCAT(@@hostname, ':', @@port)";
            case H2, SQLITE -> "''";
          };
      if (SqlDialect.of(caller.connection()) != caller.sql().dialect()
          || !caller.evaluate(server).equals(onNewThread(it -> it.evaluate(server)))) {
        throw elsewhere();
      }
      urls.add(url);
    }
  }

  static IncumbentException elsewhere() {
    return Failure.of(
            FailureCode.REJECTED,
            "The connection leads to another database or schema than the queue's, where no worker would find the row. Use a connection of the jobs' data source. If it switches schemas, set incumbent.schema, or schema(NAME) on the FencedDataSource's builder.")
        .toException();
  }

  private <T> T onNewThread(Work<QueueTable, T> work) throws SQLException {
    FutureTask<T> task = new FutureTask<>(() -> onRows(work));
    Daemon.isolated("incumbent-queue-prepare", task).start();
    try {
      return task.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("Interrupted while waiting for the queue's table.", "08001", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof SQLException cause) {
        throw cause;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
    }
  }
}
