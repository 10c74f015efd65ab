package dev.incumbent.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Connections whose server session is ended at about the time of their commit, after {@link
 * #startEnding}. For one thread.
 */
final class EndedAtCommit extends DataSourceAround implements AutoCloseable {
  private static final long ABOUT_NANOS = TimeUnit.MICROSECONDS.toNanos(200);

  private final Database database;
  private final Connection ending;
  private CompletableFuture<Void> end = CompletableFuture.completedFuture(null);
  private boolean isEnding;
  private int races;

  EndedAtCommit(Database database) throws SQLException {
    super(database.dataSource());
    this.database = database;
    this.ending = database.dataSource().getConnection();
  }

  void startEnding() {
    isEnding = true;
  }

  /** How many commits have raced with the end of their session. */
  int races() {
    return races;
  }

  @Override
  Connection changed(Connection connection) throws SQLException {
    return ConnectionAround.beforeCommit(connection, this::endMeanwhile);
  }

  private void endMeanwhile(Connection connection) throws SQLException {
    if (!isEnding) {
      return;
    }
    races++;
    int session = Database.idOf(connection);
    end.join();
    end = CompletableFuture.runAsync(() -> end(session));
    long at = System.nanoTime() + ThreadLocalRandom.current().nextLong(ABOUT_NANOS);
    while (at - System.nanoTime() > 0) {
      Thread.onSpinWait();
    }
  }

  private void end(int session) {
    try (Statement statement = ending.createStatement()) {
      statement.execute(database.endSession(session));
    } catch (SQLException _) {
      // H2 itself may stumble over the commit.
    }
  }

  @Override
  public void close() throws SQLException {
    end.join();
    ending.close();
  }
}
