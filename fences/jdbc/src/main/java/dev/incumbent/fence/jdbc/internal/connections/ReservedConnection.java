package dev.incumbent.fence.jdbc.internal.connections;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One connection that is kept out of a pool. A caller that finds it in use waits for it and for the
 * pool at the same time, and gets whichever connection comes first. It is regularly exchanged for a
 * fresh one, so that the pool's maximum lifetime and validation still apply.
 *
 * <p>A wait for the pool cannot be cancelled. So a fetch whose caller got the reserved connection
 * serves the next caller, and none starts while there are as many fetches as waiters. The renewal
 * and the replacement of a discarded connection are not counted.
 *
 * <p>Threads: thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
public final class ReservedConnection {
  private static final Logger LOG = System.getLogger(ReservedConnection.class.getName());
  private static final int VALIDATION_SECONDS = 1;
  private static final int FETCH_ATTEMPTS = 3;

  public interface ConnectionSupplier {
    Connection getConnection() throws SQLException;
  }

  private final ConnectionSupplier pool;
  private final Executor threads;
  private final CountDownLatch closed = new CountDownLatch(1);

  /** At most one for each call in progress. Guarded by this, like {@link #idle}. */
  private final Queue<CompletableFuture<Connection>> waiters = new ArrayDeque<>();

  private @Nullable Connection idle;

  /** The threads in {@link #fetchForWaiters}. Guarded by this. */
  private int fetches;

  /** The driver connection that was last reserved. Others may only compare it. */
  public volatile @Nullable Connection lastKept;

  private ReservedConnection(ConnectionSupplier pool, Executor threads) {
    this.pool = pool;
    this.threads = threads;
  }

  public static ReservedConnection take(ConnectionSupplier pool, Executor threads, Duration renewal)
      throws SQLException {
    ReservedConnection reserved = new ReservedConnection(pool, threads);
    reserved.offer(pool.getConnection());
    if (!HelperThreads.tryExecute(threads, () -> reserved.renewUntilClosed(renewal))) {
      reserved.close();
      throw new SQLException("no thread could be started to renew a reserved connection");
    }
    return reserved;
  }

  /** Lends a connection that {@code close} returns here. Waits for at most two pool timeouts. */
  public Connection borrow() throws SQLException, InterruptedException {
    CompletableFuture<Connection> waiter = new CompletableFuture<>();
    while (true) {
      Connection kept = takeIdleOrEnqueue(waiter);
      if (kept == null) {
        if (!ensureFetch()) {
          fetch(currentWaiters());
        }
        return lend(await(waiter));
      }
      if (isValid(kept)) {
        return lend(kept);
      }
      DriverConnections.discard(kept);
    }
  }

  public boolean isClosed() {
    return closed.getCount() == 0;
  }

  public void close() {
    closed.countDown();
    release(takeIdleOrEnqueue(null));
  }

  private synchronized @Nullable Connection takeIdleOrEnqueue(
      @Nullable CompletableFuture<Connection> waiter) {
    Connection kept = idle;
    idle = null;
    if (kept == null && waiter != null) {
      waiters.add(waiter);
    }
    return kept;
  }

  private Connection await(CompletableFuture<Connection> waiter)
      throws SQLException, InterruptedException {
    try {
      return waiter.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof SQLException cause ? cause : new SQLException(e.getCause());
    } catch (InterruptedException e) {
      var _ = waiter.thenAccept(this::offer);
      throw e;
    }
  }

  /** Returns false if a waiter needs another fetch, and no thread could be started. */
  private synchronized boolean ensureFetch() {
    if (fetches < waiters.size()) {
      if (!HelperThreads.tryExecute(threads, this::fetchForWaiters)) {
        return false;
      }
      fetches++;
    }
    return true;
  }

  private void fetchForWaiters() {
    while (true) {
      fetch(currentWaiters());
      synchronized (this) {
        if (fetches > waiters.size()) {
          fetches--;
          return;
        }
      }
    }
  }

  private synchronized List<CompletableFuture<Connection>> currentWaiters() {
    return List.copyOf(waiters);
  }

  /**
   * Borrows from the pool for the oldest waiter. An error goes only to one of {@code present},
   * because a later waiter has not had the pool's full timeout.
   */
  private void fetch(List<CompletableFuture<Connection>> present) {
    try {
      Connection live = takeLive();
      lastKept = DriverConnections.physical(live);
      offer(live);
    } catch (SQLException | RuntimeException | Error e) {
      LOG.log(Level.DEBUG, "The pool did not provide a connection for claims", e);
      present.stream()
          .filter(this::dequeue)
          .findFirst()
          .ifPresent(it -> it.completeExceptionally(e));
    }
  }

  /** Validates the connection, because not every pool does. */
  private Connection takeLive() throws SQLException {
    for (int attempt = 1; ; attempt++) {
      Connection connection = pool.getConnection();
      if (attempt == FETCH_ATTEMPTS || isValid(connection)) {
        return connection;
      }
      DriverConnections.discard(connection);
    }
  }

  private synchronized boolean dequeue(CompletableFuture<Connection> waiter) {
    return waiters.removeIf(each -> each == waiter);
  }

  /** Passes a connection to a waiter, or keeps it in place of the idle one. */
  private void offer(Connection connection) {
    CompletableFuture<Connection> waiter;
    Connection surplus = connection;
    synchronized (this) {
      waiter = waiters.poll();
      if (waiter == null && !isClosed()) {
        surplus = idle;
        idle = connection;
      }
    }
    if (waiter == null) {
      release(surplus);
    } else {
      waiter.complete(connection);
    }
  }

  private Connection lend(Connection connection) {
    AtomicBoolean returned = new AtomicBoolean();
    return DriverProxy.before(
        Connection.class,
        connection,
        (_, method, args) -> {
          boolean closes = method.getName().equals("close");
          if (!closes && !method.getName().equals("abort")) {
            return DriverProxy.passToPool(connection, method, args);
          }
          if (returned.compareAndSet(false, true)) {
            takeBack(connection, closes);
          }
          return null;
        });
  }

  private void takeBack(Connection connection, boolean isUsable) throws SQLException {
    if (isUsable && !DriverConnections.physical(connection).isClosed()) {
      lastKept = DriverConnections.physical(connection);
      offer(connection);
      return;
    }
    DriverConnections.discard(connection);
    boolean _ = HelperThreads.tryExecute(threads, () -> fetch(List.of()));
  }

  private void renewUntilClosed(Duration renewal) {
    try {
      while (!closed.await(renewal.toNanos(), TimeUnit.NANOSECONDS)) {
        // Discard a dead connection first: it occupies the pool slot that its replacement needs.
        Connection kept = takeIdleOrEnqueue(null);
        if (kept != null && isValid(kept)) {
          offer(kept);
        } else if (kept != null) {
          DriverConnections.discard(kept);
        }
        fetch(List.of());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static boolean isValid(Connection connection) {
    try {
      return connection.isValid(VALIDATION_SECONDS);
    } catch (SQLException | RuntimeException | OutOfMemoryError _) {
      return false;
    }
  }

  private static void release(@Nullable Connection connection) {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException | OutOfMemoryError e) {
      LOG.log(Level.DEBUG, "A reserved connection could not be closed", e);
    }
  }
}
