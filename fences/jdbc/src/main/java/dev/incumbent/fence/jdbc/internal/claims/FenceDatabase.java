package dev.incumbent.fence.jdbc.internal.claims;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.LoggerNames;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.fence.jdbc.internal.connections.FailoverWatch;
import dev.incumbent.fence.jdbc.internal.connections.ReservedPair;
import dev.incumbent.fence.jdbc.internal.connections.WatchedConnection;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A fence's access to its database, shared by all its scopes. It lends the connections for the
 * fence's own statements, and owns the helpers and threads that exist once per fence.
 *
 * <p>A claim needs up to two connections: one changes the fence row, and one evicts the sessions
 * that block it. They come from the {@link ReservedPair} if one is open, or else from the pool.
 *
 * <p>Threads: thread-safe.
 */
public final class FenceDatabase {
  private static final Logger LOG = System.getLogger(LoggerNames.FAILOVER);

  private final AtomicBoolean hasCheckedTimeouts = new AtomicBoolean();
  private final Semaphore claimTurns = new Semaphore(ClaimTurn.PER_FENCE, true);
  private final JdbcFenceConfig config;
  private final DialectSource dialects;
  private final FailoverWatch failover;
  private final ClaimSurvey survey;
  public final ClaimReceipts receipts;

  /** The stop signal of each eviction that is searching for holders, and the search's start. */
  final Map<CountDownLatch, Long> searches = new ConcurrentHashMap<>();

  /** Reused by frequent claims. Idle threads exit, because a fence is never closed. */
  private final ExecutorService threads;

  /** The latest reservation, which its owner may have closed since. */
  private volatile @Nullable ReservedPair reservation;

  public FenceDatabase(JdbcFenceConfig config) {
    this.config = config;
    this.threads = Daemon.cachedPool("incumbent-claim-" + config.name());
    this.dialects = new DialectSource(config.schema());
    this.survey = new ClaimSurvey(config, dialects, threads);
    this.receipts = new ClaimReceipts(config);
    this.failover = new FailoverWatch(config, dialects, threads);
  }

  public DialectSource dialects() {
    return dialects;
  }

  public FailoverWatch failover() {
    return failover;
  }

  public ClaimSurvey survey() {
    return survey;
  }

  public ClaimTurn newTurn() {
    return new ClaimTurn(claimTurns);
  }

  public ExecutorService threads() {
    return threads;
  }

  public synchronized ReservedPair reserve() throws SQLException {
    if (openReservation() != null) {
      throw new IllegalStateException("Connections for claims are already reserved.");
    }
    ReservedPair created = ReservedPair.take(() -> failover.connect(config.claims()), threads);
    reservation = created;
    return created;
  }

  public @Nullable ReservedPair openReservation() {
    ReservedPair current = reservation;
    return current == null || current.change().isClosed() ? null : current;
  }

  /** A watched connection in autocommit mode. */
  public BorrowedConnection borrow(DataSource source) throws SQLException {
    return prepare(failover.connect(source));
  }

  /** A connection on which to claim or move a fence row. */
  public BorrowedConnection borrowForChange() throws SQLException, InterruptedException {
    ReservedPair open = openReservation();
    return open == null ? borrow(config.claims()) : prepare(open.change().borrow());
  }

  /** A connection on which to end the sessions that hold a row. */
  public BorrowedConnection borrowForEviction() throws SQLException, InterruptedException {
    ReservedPair open = openReservation();
    return open == null ? borrow(config.claims()) : prepare(open.eviction().borrow());
  }

  private BorrowedConnection prepare(Connection taken) throws SQLException {
    BorrowedConnection borrowed =
        BorrowedConnection.of(new WatchedConnection(failover, taken), dialects, true);
    if (dialects.of(taken).canFailOver() && !hasCheckedTimeouts.getAndSet(true)) {
      warnOfMissingTimeouts(taken);
    }
    return borrowed;
  }

  /** Warns of driver and pool settings that keep work waiting for a vanished primary (L-7). */
  private void warnOfMissingTimeouts(Connection connection) {
    try {
      if (connection.getNetworkTimeout() > 0) {
        return;
      }
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "The connection's socket timeout is unknown", e);
    }
    String effect = "Work may wait forever for a database server that has vanished, because ";
    if (!DriverConnections.hasSocket(connection)) {
      LOG.log(
          Level.WARNING,
          effect + "the fence cannot reach the driver's socket. Set the driver's socketTimeout.");
    }
    if (DriverConnections.resetsOnClose(connection)) {
      LOG.log(
          Level.WARNING,
          effect
              + "the AWS wrapper uses a connection when it closes it. Set resetSessionStateOnClose=false.");
    }
    Stream.of(config.writes(), config.claims())
        .flatMap(it -> ApplicationPool.of(it).findMissingTimeout().stream())
        .distinct()
        .map(it -> "the pool validates connections without a timeout. Set its " + it + ".")
        .forEach(cause -> LOG.log(Level.WARNING, effect + cause));
  }
}
