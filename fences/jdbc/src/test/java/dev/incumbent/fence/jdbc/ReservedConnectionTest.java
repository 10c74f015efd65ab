package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.fence.jdbc.internal.connections.ReservedConnection;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("h2")
final class ReservedConnectionTest {
  private static final Duration NEVER = Duration.ofDays(1);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Connection> opened = new CopyOnWriteArrayList<>();
  private volatile boolean isDown;
  private final GatedDataSource pool = new GatedDataSource(recording());

  private DataSource recording() {
    JdbcDataSource memory = new JdbcDataSource();
    memory.setURL("jdbc:h2:mem:");
    return new DataSourceAround(memory) {
      @Override
      Connection changed(Connection connection) throws SQLException {
        if (isDown) {
          connection.close();
          throw new SQLException("down");
        }
        opened.add(connection);
        return connection;
      }
    };
  }

  @AfterEach
  void endThreads() {
    threads.shutdownNow();
  }

  @Test
  void servesAWaiterFromThePoolOrTheReserveWhicheverIsFirst() throws Exception {
    ReservedConnection reserved = ReservedConnection.take(pool::getConnection, threads, NEVER);
    Step reopen = pool.shut();
    Connection first = reserved.borrow();
    Future<Connection> second = threads.submit(reserved::borrow);
    Await.until("it has asked the pool", () -> opened.size() == 2);
    first.close();
    try (Connection passedOn = second.get(30, TimeUnit.SECONDS)) {
      assertThat(passedOn.unwrap(Connection.class)).isSameAs(opened.getFirst());
      reopen.run();
      reserved.borrow().close();
    }
    closeAndAwaitRelease(reserved);
  }

  @Test
  void startsNoMoreFetchesThanThereAreWaiters() throws Exception {
    ReservedConnection reserved = ReservedConnection.take(pool::getConnection, threads, NEVER);
    Step reopen = pool.shut();
    Connection lent = reserved.borrow();
    for (int i = 0; i < 20; i++) {
      Future<Connection> next = waitingFor(reserved);
      lent.close();
      lent = next.get(30, TimeUnit.SECONDS);
    }
    lent.close();
    reopen.run();

    closeAndAwaitRelease(reserved);
    assertThat(opened).as("the reserved connection and one fetch").hasSize(2);
  }

  @Test
  void failsAWaiterOnlyAfterAFullTimeoutOfThePool() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    Semaphore timeouts = new Semaphore(0);
    ReservedConnection.ConnectionSupplier exhausted =
        () -> {
          int call = calls.getAndIncrement();
          if (call == 0) {
            return pool.getConnection();
          }
          timeouts.acquireUninterruptibly();
          throw new SQLException("timeout " + call);
        };
    ReservedConnection reserved = ReservedConnection.take(exhausted, threads, NEVER);
    Connection first = reserved.borrow();
    Future<Connection> second = waitingFor(reserved);
    Await.until("it has asked the pool", timeouts::hasQueuedThreads);
    first.close();
    Future<Connection> third = waitingFor(reserved);

    timeouts.release(2);

    assertThatThrownBy(() -> third.get(30, TimeUnit.SECONDS)).hasRootCauseMessage("timeout 2");
    second.get().close();
    closeAndAwaitRelease(reserved);
  }

  private static Future<Connection> waitingFor(ReservedConnection reserved) {
    FutureTask<Connection> borrowing = new FutureTask<>(reserved::borrow);
    Thread thread = new Thread(borrowing);
    thread.start();
    Await.until("it waits", () -> thread.getState() == Thread.State.WAITING);
    return borrowing;
  }

  /** HikariCP starts a thread to open a connection. */
  @Test
  void reportsAPoolThatCannotStartAThreadAndKeepsRenewing() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    ReservedConnection reserved =
        ReservedConnection.take(
            () -> {
              if (calls.incrementAndGet() > 1) {
                throw new OutOfMemoryError("unable to create native thread");
              }
              return pool.getConnection();
            },
            threads,
            Duration.ofMillis(10));
    opened.getFirst().close();

    Future<Connection> claim = threads.submit(reserved::borrow);

    assertThatThrownBy(() -> claim.get(30, TimeUnit.SECONDS))
        .hasCauseInstanceOf(SQLException.class)
        .hasMessageContaining("native thread");
    Await.until("it renews again", () -> calls.get() > 5);
    closeAndAwaitRelease(reserved);
  }

  @Test
  void replacesADeadConnectionAndReportsThePoolsFailure() throws Exception {
    ReservedConnection reserved = ReservedConnection.take(pool::getConnection, threads, NEVER);
    opened.getFirst().close();
    isDown = true;
    assertThatThrownBy(reserved::borrow).isInstanceOf(SQLException.class).hasMessage("down");
    isDown = false;
    try (Connection fresh = reserved.borrow()) {
      assertThat(fresh.isValid(1)).isTrue();
      fresh.abort(Runnable::run);
    }
    Await.until("the aborted one is replaced", () -> opened.size() == 3);
    closeAndAwaitRelease(reserved);
  }

  @Test
  void exchangesItsConnectionRegularly() throws Exception {
    ReservedConnection reserved =
        ReservedConnection.take(pool::getConnection, threads, Duration.ofMillis(5));
    Await.until("the first has gone back", () -> opened.getFirst().isClosed());
    closeAndAwaitRelease(reserved);
  }

  private void closeAndAwaitRelease(ReservedConnection reserved) throws Exception {
    reserved.close();
    threads.shutdown();
    assertThat(threads.awaitTermination(30, TimeUnit.SECONDS)).isTrue();
    for (Connection connection : opened) {
      assertThat(connection.isClosed()).isTrue();
    }
  }
}
