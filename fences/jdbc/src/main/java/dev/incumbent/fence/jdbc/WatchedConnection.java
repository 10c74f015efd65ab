package dev.incumbent.fence.jdbc;

import dev.incumbent.fence.jdbc.ServerIdentities.ServerIdentity;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A connection that {@link FailoverWatch} can abort between {@link #enter} and {@link #exit}. Its
 * user then gets the driver's error for a lost connection, and still closes it. No thread is
 * interrupted (C-4).
 *
 * <p>Threads: thread-safe. The monitor keeps the connection out of its pool during an abort.
 */
final class WatchedConnection implements FailoverWatch.Waiter {
  private static final Logger LOG = System.getLogger(FailoverWatch.class.getName());

  private final Connection connection;
  private final FailoverWatch watch;
  private final ServerIdentities servers;
  private final long takenNanos = System.nanoTime();

  private int depth;
  private volatile long sinceNanos;
  private volatile long lastValidNanos;
  private volatile boolean aborted;
  private volatile boolean hasWork;
  private volatile boolean isAsking;
  private volatile @Nullable FencedWriter writer;
  private volatile @Nullable Connection physical;

  /** Null before the first statement; empty for a standby. */
  private volatile @Nullable String server;

  WatchedConnection(Connection connection, FailoverWatch watch, ServerIdentities servers) {
    this.connection = connection;
    this.watch = watch;
    this.servers = servers;
  }

  Connection connection() {
    return connection;
  }

  /** Calls can nest. */
  synchronized void enter() {
    if (depth++ == 0) {
      sinceNanos = System.nanoTime();
      aborted = false;
      watch.add(this);
    }
  }

  synchronized void exit() {
    if (--depth == 0) {
      watch.remove(this);
    }
  }

  /** Watches a whole transaction, which also covers cursors and the driver's own API. */
  synchronized void beginTransaction(FencedWriter owner) {
    if (writer == null) {
      enter();
      lastValidNanos = System.nanoTime();
      writer = owner;
    }
  }

  synchronized void endTransaction() {
    if (writer != null) {
      writer = null;
      exit();
    }
  }

  /** Learns the server, before a statement on the fence's table. */
  void identify() throws SQLException {
    servers.notePrimary(ask());
  }

  /** A statement is sent without asking for the server, so a later call may wait for its work. */
  void noteUnwatchedStatement() {
    hasWork = true;
  }

  /** Learns the server once, before the first unfenced statement that a query may precede. */
  void identifyBefore(String sql) throws SQLException {
    if (physical == null) {
      server = SqlCommands.mayFollowQuery(sql) ? ask() : "";
    }
  }

  private String ask() throws SQLException {
    if (!servers.canFailOver()) {
      return "";
    }
    // At a fence's first use, the kind of database was not known yet in enter().
    watch.add(this);
    Connection driver = DriverSockets.physical(connection);
    physical = driver;
    isAsking = true;
    try {
      String found = servers.find(connection, driver);
      synchronized (this) {
        // A probe that started earlier may have seen an older primary than this one.
        sinceNanos = System.nanoTime();
        server = found;
      }
      return found;
    } finally {
      isAsking = false;
    }
  }

  boolean wasAborted() {
    return aborted;
  }

  @Override
  public boolean isOverdue(long nowNanos) {
    return nowNanos - sinceNanos >= FailoverWatch.PATIENCE_NANOS;
  }

  /** Such a transaction cannot commit any more, and its candidate waits for it (S-5). */
  @Override
  public boolean isAbandoned(long nowNanos) {
    FencedWriter owner = writer;
    if (owner == null || owner.remaining().get().toMillis() > 0) {
      lastValidNanos = nowNanos;
    }
    return nowNanos - lastValidNanos >= FailoverWatch.PATIENCE_NANOS;
  }

  @Override
  public synchronized void abortIfAbandoned() {
    if (isAbandoned(System.nanoTime())) {
      abort("its transaction is still open although its leadership has ended");
    }
  }

  @Override
  public synchronized void abortIfReplaced(long askedNanos) {
    try {
      if (isOverdue(askedNanos) && isReplaced()) {
        abort("another server has replaced its primary");
      }
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "A waiting connection could not be examined", e);
    }
  }

  /**
   * A connection that was dead before its first use can never name its server. It counts as
   * replaced only while it runs nothing of the application, and so waits for no lock.
   */
  private boolean isReplaced() throws SQLException {
    String own = server;
    if (own != null) {
      return servers.isReplaced(own);
    }
    boolean mayBeWorking = hasWork && !isAsking;
    Optional<ServerIdentity> last = servers.findLast(driver());
    if (last.isPresent()) {
      return servers.isReplaced(last.get().primary()) && (last.get().isFixed() || !mayBeWorking);
    }
    return !mayBeWorking
        && servers.mayPredateChange(takenNanos, !DriverSockets.isUnpooled(connection));
  }

  private Connection driver() throws SQLException {
    Connection known = physical;
    return known == null ? DriverSockets.physical(connection) : known;
  }

  private void abort(String reason) {
    if (depth == 0 || aborted) {
      return;
    }
    aborted = true;
    watch.remove(this);
    FencedWriter owner = writer;
    String whose = owner == null ? "" : " of " + owner.space() + ", token " + owner.token();
    LOG.log(Level.WARNING, "Aborting a database connection" + whose + ", because " + reason + ".");
    try {
      DriverSockets.close(driver());
    } catch (SQLException | IOException | IllegalAccessException | RuntimeException e) {
      LOG.log(Level.WARNING, "The connection cannot be aborted. Set a socket timeout.", e);
    }
  }
}
