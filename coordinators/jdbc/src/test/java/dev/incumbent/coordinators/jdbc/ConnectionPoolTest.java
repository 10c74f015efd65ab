package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.coordinators.jdbc.ConnectionPool.PooledConnection;
import dev.incumbent.testing.Await;
import dev.incumbent.threads.internal.ThreadStarts;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConnectionPoolTest {
  private final AtomicLong nanos = new AtomicLong();
  private final List<Connection> opened = new ArrayList<>();
  private final ConnectionPool pool =
      new ConnectionPool(
          this::open, Optional::empty, Integer.MAX_VALUE, false, Stores.PATIENT, nanos::get);

  private ThrowingCallable whileOpening = () -> {};

  private PooledConnection open() throws SQLException {
    assertThatCode(whileOpening).doesNotThrowAnyException();
    Connection connection = DriverManager.getConnection("jdbc:h2:mem:");
    opened.add(connection);
    return new PooledConnection(connection, DatabasePlace.UNKNOWN);
  }

  private void callAtOnce(int calls) throws SQLException {
    List<PooledConnection> taken = new ArrayList<>();
    while (taken.size() < calls) {
      taken.add(pool.take(false));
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
            borrowing,
            Optional::empty,
            2,
            true,
            new StoreTimeouts(Duration.ofMinutes(5)),
            nanos::get);
    PooledConnection only = kept.take(false);
    FutureTask<PooledConnection> second = new FutureTask<>(() -> kept.take(false));
    new Thread(second).start();
    Await.until(available::hasQueuedThreads);

    kept.giveBack(only);

    assertThat(second.get(2, TimeUnit.MINUTES)).isSameAs(only);
    kept.close();
    Await.until("closing ends the wait for the pool", () -> !available.hasQueuedThreads());
  }

  @Test
  void blamesTheFailureToBorrowOnlyWhileItHasNoConnection() throws Exception {
    AtomicBoolean isDown = new AtomicBoolean(true);
    ConnectionPool.Opening borrowing =
        () -> {
          if (isDown.get()) {
            throw new SQLException("Connection refused");
          }
          return open();
        };
    var kept = new ConnectionPool(borrowing, Optional::empty, 1, true, Stores.PATIENT, nanos::get);

    assertThatThrownBy(() -> kept.take(false)).hasMessage("Connection refused");
    assertThat(kept.exhausted().getMessage()).isEqualTo("Connection refused");

    isDown.set(false);
    PooledConnection _ = kept.take(false);
    assertThat(kept.exhausted().getMessage()).contains("are in use");
    kept.close();
  }

  /** HikariCP 6 starts a thread to close an evicted connection. */
  @Test
  void replacesAConnectionWhoseCloseCannotStartAThread() throws Exception {
    ConnectionPool.Opening borrowing =
        () -> {
          Connection real = open().connection();
          InvocationHandler lent =
              (_, method, args) -> {
                if (method.getName().equals("close")) {
                  throw new OutOfMemoryError("unable to create native thread");
                }
                return method.invoke(real, args);
              };
          Object connection =
              Proxy.newProxyInstance(
                  getClass().getClassLoader(), new Class<?>[] {Connection.class}, lent);
          return new PooledConnection((Connection) connection, DatabasePlace.UNKNOWN);
        };
    ConnectionPool kept =
        new ConnectionPool(borrowing, Optional::empty, 1, true, Stores.PATIENT, nanos::get);
    PooledConnection failed = kept.take(false);

    assertThat(ThreadStarts.tries(() -> kept.discard(failed))).as("returns").isTrue();

    assertThat(kept.take(false).connection().isValid(0)).isTrue();
    kept.close();
  }

  @Test
  void replacesItsConnectionsOnceAMinuteWhileNoneIsInUse() throws Exception {
    callAtOnce(2);
    pool.replaceIfOld();
    PooledConnection used = pool.take(false);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(61));
    pool.replaceIfOld();
    assertThat(opened).hasSize(2).allMatch(ConnectionPoolTest::isOpen);

    pool.giveBack(used);
    pool.replaceIfOld();
    callAtOnce(1);
    pool.replaceIfOld();
    assertThat(opened).map(ConnectionPoolTest::isOpen).containsExactly(false, false, true);
  }

  @Test
  void retiresAnOldConnectionThatWasTakenDuringItsReplacement() throws Exception {
    callAtOnce(1);
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(61));
    List<PooledConnection> used = new ArrayList<>();
    whileOpening = () -> used.add(pool.take(true));

    pool.replaceIfOld();
    used.forEach(pool::giveBack);

    assertThat(opened).map(ConnectionPoolTest::isOpen).containsExactly(false, true);
  }

  @ParameterizedTest
  @CsvSource({"53300, true", "28P01, true", "08001, false"})
  void keepsAnOldConnectionOnlyIfTheServerRejectsNewLogins(String state, boolean kept)
      throws Exception {
    ConnectionPool rejected = withOneConnection(state);
    rejected.giveBack(rejected.take(false));
    nanos.addAndGet(TimeUnit.SECONDS.toNanos(61));

    Throwable thrown = catchThrowable(rejected::replaceIfOld);

    assertThat(thrown == null).as("succeeded").isEqualTo(kept);
    assertThat(opened).map(ConnectionPoolTest::isOpen).containsExactly(kept);
    rejected.close();
  }

  @Test
  void leavesTheLastIdleConnectionToRenewals() throws Exception {
    pool.giveBack(pool.take(true));
    callAtOnce(2);
    pool.take(false);
    pool.take(false);
    int before = opened.size();

    pool.take(true);

    assertThat(opened).hasSize(before);
  }

  @Test
  void sharesItsConnectionsIfTheServerIsFullAndServesARenewalFirst() throws Exception {
    ConnectionPool full = withOneConnection("53300");
    PooledConnection only = full.take(false);
    FutureTask<PooledConnection> read = waitingFor(full, false);
    FutureTask<PooledConnection> renewal = waitingFor(full, true);

    full.giveBack(only);
    assertThat(renewal.get(2, TimeUnit.MINUTES)).isSameAs(only);
    full.giveBack(only);
    assertThat(read.get(2, TimeUnit.MINUTES)).isSameAs(only);

    FutureTask<PooledConnection> hopeless = waitingFor(full, true);
    full.discard(only);
    assertThatThrownBy(() -> hopeless.get(2, TimeUnit.MINUTES)).hasRootCauseMessage("refused");
  }

  @Test
  void reportsAnyOtherRefusalImmediately() throws Exception {
    ConnectionPool denied = withOneConnection("28P01");
    denied.take(false);
    assertThatThrownBy(() -> denied.take(true)).hasMessage("refused");
    denied.close();
  }

  private ConnectionPool withOneConnection(String thenState) {
    ConnectionPool.Opening opening =
        () -> {
          if (opened.isEmpty()) {
            return open();
          }
          throw new SQLException("refused", thenState);
        };
    StoreTimeouts timeouts = new StoreTimeouts(Duration.ofMinutes(5));
    return new ConnectionPool(
        opening, Optional::empty, Integer.MAX_VALUE, false, timeouts, nanos::get);
  }

  private static FutureTask<PooledConnection> waitingFor(ConnectionPool pool, boolean renews) {
    FutureTask<PooledConnection> call = new FutureTask<>(() -> pool.take(renews));
    Thread thread = new Thread(call);
    thread.start();
    Await.until(() -> call.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
    return call;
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
