package dev.incumbent.coordinators.jdbc;

import dev.incumbent.client.Daemon;
import dev.incumbent.election.ElectionName;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/**
 * Listens for changes on a dedicated connection, and reconnects if it is lost. Polling finds the
 * notifications missed in the meantime. It does not listen behind a pooler, which would pass the
 * listening server connection on to another program.
 *
 * <p>The same connection holds the client's liveness lock ({@link AdvisoryLocks}). Standbys wait
 * only briefly for a lost lock, so the first attempts to reconnect are immediate.
 *
 * <p>Threads: a dedicated thread calls the consumer. It blocks only on the network, and {@link
 * #close} unblocks it.
 */
final class PostgresListener {
  private static final Logger LOG = System.getLogger(PostgresListener.class.getName());
  private static final long RETRY_MILLIS = 500;
  private static final int FIRST_RETRY_MILLIS = 5;

  /** After so long a silence the server is asked whether it is still there. */
  private static final int SILENCE_MILLIS = 5_000;

  private final JdbcAddress address;
  private final StoreTimeouts timeouts;
  private final AdvisoryLocks locks;
  private final Consumer<ElectionName> changed;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final AtomicReference<Optional<Connection>> listening =
      new AtomicReference<>(Optional.empty());
  private boolean heard;

  private PostgresListener(
      JdbcAddress address,
      StoreTimeouts timeouts,
      AdvisoryLocks locks,
      Consumer<ElectionName> changed) {
    this.locks = locks;
    this.address = address;
    this.timeouts = timeouts;
    this.changed = changed;
  }

  static PostgresListener start(
      JdbcAddress address,
      StoreTimeouts timeouts,
      AdvisoryLocks locks,
      Consumer<ElectionName> changed) {
    PostgresListener listener = new PostgresListener(address, timeouts, locks, changed);
    String name = "incumbent-listener-" + address.label();
    Daemon.thread(name, Daemon.lasting(listener::run)).start();
    return listener;
  }

  void close() {
    closed.countDown();
    listening
        .getAndSet(Optional.empty())
        .ifPresent(it -> ConnectionPool.endUsed(it, address.pool().isPresent()));
  }

  private void run() {
    long waitMillis = RETRY_MILLIS;
    try {
      do {
        long startNanos = System.nanoTime();
        try {
          listen();
        } catch (SQLException e) {
          boolean lasted =
              heard && System.nanoTime() - startNanos > TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS);
          long limit = address.dialect().isDenied(e) ? SILENCE_MILLIS : RETRY_MILLIS;
          waitMillis = lasted ? 0 : Math.min(limit, Math.max(FIRST_RETRY_MILLIS, 2 * waitMillis));
          say(e);
        }
      } while (!closed.await(waitMillis, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Once a connection: that the database is out of reach is told by its other calls. */
  private void say(SQLException e) {
    if (closed.getCount() > 0) {
      LOG.log(
          heard ? Level.INFO : Level.DEBUG,
          () ->
              "the listener connection failed; polling until it reconnects: " + address.explain(e));
    }
    heard = false;
  }

  private void listen() throws SQLException {
    Connection connection = address.connect(timeouts);
    listening.set(Optional.of(connection));
    try (Statement statement = connection.createStatement()) {
      PGConnection postgres = connection.unwrap(PGConnection.class);
      if (PostgresConnections.isPooled(connection)) {
        LOG.log(Level.INFO, "{0} is behind a pooler, so changes are detected by polling", address);
        locks.unavailable("the connection goes through a pooler");
        closed.countDown();
        return;
      }
      boolean locked = locks.acquire(connection);
      statement.execute("LISTEN " + PostgresStoreDialect.CHANNEL);
      heard = true;
      for (int wait = FIRST_RETRY_MILLIS; !locked; wait = Math.min(2 * wait, SILENCE_MILLIS)) {
        tell(postgres.getNotifications(wait));
        locked = locks.acquire(connection);
      }
      while (closed.getCount() > 0) {
        if (!tell(postgres.getNotifications(SILENCE_MILLIS))) {
          statement.execute("SELECT 1");
        }
      }
    } finally {
      locks.connectionLost();
      listening.set(Optional.empty());
      ConnectionPool.end(connection);
    }
  }

  /** Returns whether there was anything to tell. */
  private boolean tell(PGNotification @Nullable [] notifications) {
    if (notifications == null || notifications.length == 0) {
      return false;
    }
    for (PGNotification one : notifications) {
      try {
        changed.accept(new ElectionName(one.getParameter()));
      } catch (IllegalArgumentException e) {
        LOG.log(Level.DEBUG, "ignoring a notification that is not from Incumbent", e);
      }
    }
    return true;
  }
}
