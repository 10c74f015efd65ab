package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A transaction that wins one deadlock. Open it before the victim's: H2 aborts the younger
 * transaction, InnoDB the smaller one, and PostgreSQL the one that looks for deadlocks first.
 */
final class DeadlockRival implements AutoCloseable {
  /** The resource lock of tests that use a rival. */
  static final String TABLE = "contended";

  /** Waits for the rival. */
  static final String CLOSING_UPDATE = "UPDATE contended SET n = n + 1 WHERE id = 2";

  private static final String OPENING_UPDATE = "UPDATE contended SET n = n + 1 WHERE id = 1";

  private final Database database;
  private final Connection connection;

  DeadlockRival(Database database) throws SQLException {
    this.database = database;
    connection = database.dataSource().getConnection();
    prepare(database, connection, "1h");
    connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
    connection.setAutoCommit(false);
    execute(connection, CLOSING_UPDATE);
    execute(
        connection,
        IntStream.range(3, 500)
            .mapToObj(id -> "(" + id + ", 0)")
            .collect(Collectors.joining(", ", "INSERT INTO contended VALUES ", "")));
  }

  static void createTable(Database database) throws SQLException {
    database.run(
        "CREATE TABLE IF NOT EXISTS contended (id INT PRIMARY KEY, n INT)",
        "DELETE FROM contended",
        "INSERT INTO contended VALUES (1, 0), (2, 0)");
  }

  /** Call it in autocommit mode. Returns the victim's session. */
  static int prepareVictim(Database database, Connection victim) throws SQLException {
    prepare(database, victim, "10ms");
    return database.sessionId(victim);
  }

  private static void prepare(Database database, Connection connection, String detectAfter)
      throws SQLException {
    if (database.dialect() == SqlDialect.POSTGRESQL) {
      execute(connection, "SET deadlock_timeout = '" + detectAfter + "'");
    } else if (database.dialect() == SqlDialect.H2) {
      execute(connection, "SET LOCK_TIMEOUT 60000");
    }
  }

  /**
   * Throws the victim's error.
   *
   * @param closing runs {@link #CLOSING_UPDATE} on the victim's connection
   */
  void defeat(Connection victim, int session, Step closing) throws Exception {
    FutureTask<Boolean> waiting = contend(victim);
    if (!(database instanceof MysqlDatabase)) {
      Await.until(() -> database.isAnybodyWaitingFor(session));
    }
    try {
      closing.run();
    } finally {
      waiting.get(60, TimeUnit.SECONDS);
    }
  }

  /** Locks a row for the victim and waits for it, so that {@link #CLOSING_UPDATE} deadlocks. */
  FutureTask<Boolean> contend(Connection victim) throws SQLException {
    execute(victim, OPENING_UPDATE);
    FutureTask<Boolean> waiting =
        new FutureTask<>(() -> {
          awaitVictim();
          connection.rollback();
          return true;
        });
    new Thread(waiting).start();
    return waiting;
  }

  /**
   * On H2, a waiter spins if the victim has rolled back to a savepoint. Both can then find the
   * deadlock at once, and this session fails to abort a victim that has just aborted itself.
   */
  private void awaitVictim() throws SQLException {
    try {
      execute(connection, OPENING_UPDATE);
    } catch (SQLException e) {
      if (!e.getMessage().matches("(?s).*illegally transitioned from \\w+ to ROLLING_BACK.*")) {
        throw e;
      }
    }
  }

  static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Override
  public void close() throws SQLException {
    try (connection) {
      connection.rollback();
    }
  }
}
