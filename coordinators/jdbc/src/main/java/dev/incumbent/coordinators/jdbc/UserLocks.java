package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Liveness locks on MySQL and MariaDB. The owner holds a user-level lock on a dedicated connection,
 * which it opens for the first candidate that enables fast failover. It polls to notice a loss: it
 * must not wait in a statement such as {@code SLEEP()}, during which the server ignores a closed
 * socket.
 *
 * <p>Source: MySQL's "Locking Functions"; MariaDB's "GET_LOCK" and "IS_USED_LOCK".
 */
final class UserLocks extends SessionLocks {
  /** Two connections for elections, two for claims, one for this lock, four for the application. */
  static final int MIN_POOL_SIZE = 9;

  private static final Logger LOG = System.getLogger(UserLocks.class.getName());

  /** A third of the standbys' grace period, which leaves time to withdraw or regain the lock. */
  private static final int CHECK_MILLIS = 40;

  /** The interval while no record advertises the lock, when its loss is harmless. */
  private static final int IDLE_CHECK_MILLIS = 10_000;

  /** A timeout releases the lock, so it must be longer than any stall that a lease survives. */
  private static final int NETWORK_MILLIS = 60_000;

  /** After this time, the server ends a half-open session, which would keep the lock for hours. */
  private static final int IDLE_SECONDS = 300;

  private final JdbcAddress address;
  private final DedicatedConnection dedicated;
  private final AtomicBoolean requested = new AtomicBoolean();
  private final Semaphore wakeUps = new Semaphore(0);
  private volatile boolean isIdle;

  UserLocks(JdbcLeaseStore store, JdbcAddress address, StoreTimeouts timeouts) {
    super(store);
    this.address = address;
    this.dedicated = new DedicatedConnection(address, timeouts, "liveness", isLent());
  }

  @Override
  public void requestOwnLock() {
    if (requested.getAndSet(true)) {
      return;
    }
    if (isLent()) {
      dedicated.start(this::hold);
    } else if (address
        .pool()
        .filter(it -> ApplicationPool.hikariSize(it) < MIN_POOL_SIZE)
        .isPresent()) {
      // In a pool of unknown size, the lock could take the application's last connection.
      reportUnavailable(
          "it keeps one more connection, so the data source must be a HikariCP pool of at least "
              + MIN_POOL_SIZE
              + " connections. Use such a pool, or connect to the elections with a URL");
    } else {
      if (address.pool().isPresent()) {
        LOG.log(Level.INFO, "Fast failover keeps one more connection of the application's pool.");
      }
      dedicated.start(this::hold);
    }
  }

  @Override
  public void setIdle(boolean value) {
    boolean wasIdle = isIdle;
    isIdle = value;
    if (wasIdle && !value && wakeUps.availablePermits() == 0) {
      wakeUps.release();
    }
  }

  void resume() {
    dedicated.resume();
  }

  void close() {
    dedicated.close();
    wakeUps.release();
  }

  @Override
  Probe probe(Connection connection, Set<Long> keys) throws SQLException {
    List<Long> ordered = List.copyOf(keys);
    StringBuilder query = new StringBuilder("SELECT " + MysqlStoreDialect.SERVER);
    ordered.forEach(it -> query.append(", IS_USED_LOCK(").append(name(it)).append(") IS NOT NULL"));
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(query.toString())) {
      String server = row.next() ? row.getString(1) : null;
      if (server == null) {
        throw StoreRows.otherServer();
      }
      Set<Long> held = new HashSet<>();
      for (int i = 0; i < ordered.size(); i++) {
        if (row.getBoolean(i + 2)) {
          held.add(ordered.get(i));
        }
      }
      return new Probe(server, held);
    }
  }

  /** Also disconnects from a demoted primary, where no standby would see that the lock is held. */
  private void hold(Connection connection) throws SQLException, InterruptedException {
    String take = "SELECT GET_LOCK(%s, %s) OR " + MysqlStoreDialect.SERVER + " IS NULL";
    try (Statement statement = connection.createStatement()) {
      // Without "+ 0", ProxySQL answers the query itself, with the id from its handshake.
      if (!isDirect(connection, query(statement, "SELECT CONNECTION_ID() + 0"))) {
        reportUnavailable("the connection goes through a proxy, or uses an unknown driver");
        dedicated.stop();
        return;
      }
      connection.setNetworkTimeout(Runnable::run, NETWORK_MILLIS);
      statement.execute("SET SESSION wait_timeout = " + IDLE_SECONDS);
      // An earlier session of this client can still have the lock.
      while (query(statement, take.formatted(name(key), TAKEN_SECONDS)) != 1) {
        if (!dedicated.staysOpenFor(CHECK_MILLIS)) {
          return;
        }
        replaceKey();
      }
      String check =
          "SELECT IS_USED_LOCK(%s) = CONNECTION_ID() AND %s IS NOT NULL"
              .formatted(name(key), MysqlStoreDialect.SERVER);
      do {
        if (query(statement, check) != 1) {
          throw new SQLException("the lock was lost, or the server is read-only");
        }
        dedicated.markEstablished();
        setHeld(true);
      } while (awaitNextCheck());
    } finally {
      setHeld(false);
    }
  }

  /** Returns false once the store is closed. */
  private boolean awaitNextCheck() throws InterruptedException {
    if (dedicated.staysOpenFor(CHECK_MILLIS) && isIdle) {
      var _ = wakeUps.tryAcquire(IDLE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }
    return dedicated.staysOpenFor(0);
  }

  /**
   * A protocol-aware proxy sends its own connection id in the handshake. It can keep a dead
   * client's session, or replace a live one's.
   */
  private static boolean isDirect(Connection connection, long sessionId) {
    return DriverConnections.findSessionId(connection)
        .filter(greeted -> greeted.intValue() == (int) sessionId)
        .isPresent();
  }

  /** The names are shared by all databases of a server. */
  private static String name(long key) {
    return "'incumbent-" + Long.toHexString(key) + "'";
  }

  private static long query(Statement statement, String sql) throws SQLException {
    try (ResultSet row = statement.executeQuery(sql)) {
      return row.next() ? row.getLong(1) : 0;
    }
  }
}
