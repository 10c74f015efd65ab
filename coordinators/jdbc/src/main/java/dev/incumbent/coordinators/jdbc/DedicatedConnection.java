package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A connection that one thread keeps open, and opens again if it is lost. It holds the client's
 * liveness lock. Standbys wait only briefly for a lost lock, so the first attempts to reconnect are
 * immediate.
 *
 * <p>Threads: a dedicated thread uses the connection, and {@link #close} unblocks it.
 */
final class DedicatedConnection {
  static final int FIRST_RETRY_MILLIS = 5;

  private static final Logger LOG = System.getLogger(DedicatedConnection.class.getName());
  private static final long RETRY_MILLIS = 500;
  private static final long DENIED_RETRY_MILLIS = 5_000;

  /** Uses a connection until it fails, or until {@link #stop}. */
  interface ConnectionUser {
    void use(Connection connection) throws SQLException, InterruptedException;
  }

  private final JdbcAddress address;
  private final StoreTimeouts timeouts;
  private final String purpose;
  private final boolean lent;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicReference<Optional<Connection>> current =
      new AtomicReference<>(Optional.empty());
  private final AtomicReference<@Nullable ConnectionUser> unstarted = new AtomicReference<>();
  private boolean established;
  private boolean warned;

  /**
   * @param purpose one word, for the thread's name and the log
   * @param lent whether the database only detects crashes, so that no other call reports its outage
   */
  DedicatedConnection(JdbcAddress address, StoreTimeouts timeouts, String purpose, boolean lent) {
    this.lent = lent;
    this.address = address;
    this.timeouts = timeouts;
    this.purpose = purpose;
  }

  void start(ConnectionUser user) {
    unstarted.set(user);
    resume();
  }

  /** Starts the thread if an earlier start has failed for lack of threads. */
  void resume() {
    ConnectionUser user = unstarted.get() == null ? null : unstarted.getAndSet(null);
    if (user != null && closed.getCount() > 0) {
      try {
        String name = "incumbent-" + purpose + "-" + address.label();
        Daemon.thread(name, Daemon.lasting(() -> run(user))).start();
      } catch (OutOfMemoryError _) {
        unstarted.set(user);
      }
    }
  }

  /** Records that the connection is working, so that its loss is logged and repaired quickly. */
  void markEstablished() {
    established = true;
    warned = false;
  }

  /** Waits for the given time, and returns false as soon as {@link #stop} is called. */
  boolean staysOpenFor(long millis) throws InterruptedException {
    return !closed.await(millis, TimeUnit.MILLISECONDS);
  }

  /** Stops reconnecting. */
  void stop() {
    closed.countDown();
  }

  void close() {
    stop();
    current
        .getAndSet(Optional.empty())
        .ifPresent(it -> ConnectionPool.endUsed(it, address.pool().isPresent()));
  }

  private void run(ConnectionUser user) {
    long waitMillis = RETRY_MILLIS;
    try {
      do {
        long startNanos = System.nanoTime();
        try {
          connect(user);
        } catch (SQLException e) {
          long tookMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
          boolean lasted = established && tookMillis > RETRY_MILLIS;
          long limit = address.dialect().isDenied(e) ? DENIED_RETRY_MILLIS : RETRY_MILLIS;
          waitMillis = lasted ? 0 : Math.min(limit, Math.max(FIRST_RETRY_MILLIS, 2 * waitMillis));
          log(e, waitMillis >= RETRY_MILLIS);
        }
      } while (staysOpenFor(waitMillis));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void connect(ConnectionUser user) throws SQLException, InterruptedException {
    Connection connection = address.connect(timeouts);
    current.set(Optional.of(connection));
    try {
      user.use(connection);
    } finally {
      current.set(Optional.empty());
      DriverConnections.discard(connection);
    }
  }

  /** Logs at INFO once per connection, and warns once of an outage that no other call reports. */
  private void log(SQLException e, boolean persists) {
    if (closed.getCount() > 0 && lent && persists && !established && !warned) {
      warned = true;
      LOG.log(
          Level.WARNING,
          "Fast failover is off until its database is usable: " + address.explain(e));
    } else if (closed.getCount() > 0) {
      LOG.log(
          established ? Level.INFO : Level.DEBUG,
          () -> "the " + purpose + " connection failed; reconnecting: " + address.explain(e));
    }
    established = false;
  }
}
