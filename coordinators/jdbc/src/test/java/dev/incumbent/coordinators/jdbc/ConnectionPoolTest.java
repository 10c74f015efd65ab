package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.jdbc.ConnectionPool.PooledConnection;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ConnectionPoolTest {
  private final AtomicLong nanos = new AtomicLong();
  private final List<Connection> opened = new ArrayList<>();
  private final ConnectionPool pool =
      new ConnectionPool(this::open, Integer.MAX_VALUE, false, Stores.PATIENT, nanos::get);

  private PooledConnection open() throws SQLException {
    Connection connection = DriverManager.getConnection("jdbc:h2:mem:");
    opened.add(connection);
    return new PooledConnection(connection, DatabasePlace.UNKNOWN);
  }

  private void callAtOnce(int calls) throws SQLException {
    List<PooledConnection> taken = new ArrayList<>();
    while (taken.size() < calls) {
      taken.add(pool.take());
    }
    taken.forEach(pool::giveBack);
  }

  private static boolean isOpen(Connection connection) {
    try {
      return !connection.isClosed();
    } catch (SQLException e) {
      throw new AssertionError(e);
    }
  }

  @AfterEach
  void close() {
    pool.close();
  }

  @Test
  void opensNoConnectionForARepeatedBurstAndKeepsAtMostEight() throws Exception {
    callAtOnce(8);
    callAtOnce(8);
    assertThat(opened).hasSize(8);

    callAtOnce(10);
    assertThat(opened).filteredOn(ConnectionPoolTest::isOpen).hasSize(8);
  }

  @Test
  void takesAReturnedConnectionWhileTheApplicationsPoolIsExhausted() throws Exception {
    Semaphore available = new Semaphore(1);
    ConnectionPool.Opening borrowing =
        () -> {
          try {
            available.acquire();
          } catch (InterruptedException e) {
            throw new SQLException(e);
          }
          return open();
        };
    ConnectionPool kept =
        new ConnectionPool(
            borrowing, 2, true, new StoreTimeouts(Duration.ofMinutes(5)), nanos::get);
    PooledConnection only = kept.take();
    FutureTask<PooledConnection> second = new FutureTask<>(kept::take);
    new Thread(second).start();
    Await.until(available::hasQueuedThreads);

    kept.giveBack(only);

    assertThat(second.get(2, TimeUnit.MINUTES)).isSameAs(only);
    kept.close();
    Await.until("closing ends the wait for the pool", () -> !available.hasQueuedThreads());
  }

  @Test
  void closesSpareConnectionsAfterAMinute() throws Exception {
    callAtOnce(3);
    nanos.addAndGet(Duration.ofSeconds(61).toNanos());
    for (int i = 0; i < 5; i++) {
      callAtOnce(1);
    }
    assertThat(opened).hasSize(3).filteredOn(ConnectionPoolTest::isOpen).hasSize(1);
  }
}
