package dev.incumbent.fence.jdbc.internal.connections;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.internal.LoggerNames;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.ServerIdentity;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import dev.incumbent.spi.internal.Causes;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A connection that {@link FailoverWatch} can abort between {@link #enter} and {@link #exit}. Its
 * user then gets the driver's error for a lost connection, and still closes it. No thread is
 * interrupted (C-4).
 *
 * <p>The watch ends without an abort if the pool has taken the connection back.
 *
 * <p>Threads: thread-safe. The monitor keeps the connection out of its pool during an abort.
 */
public final class WatchedConnection extends FailoverWatch.Waiter {
  private static final Logger LOG = System.getLogger(LoggerNames.FAILOVER);

  /** A call on a connection that is back in its pool fails sooner than this. */
  private static final long BLOCKED_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Connection connection;
  private final ConnectionLoan loan;
  private final FailoverWatch watch;
  private final ServerIdentities servers;
  private final long takenNanos = System.nanoTime();

  private int depth;

  /** The part of {@link #depth} that is a borrower's whole use of the connection, not a call. */
  private int borrowers;

  private long callNanos;

  /** The pool will not lend it again. Tomcat's reports it as closed from then on. */
  private volatile boolean isEvicted;

  private volatile long lastValidNanos;
  private volatile boolean aborted;
  private volatile boolean hasWork;
  private volatile boolean isAsking;
  private volatile @Nullable FencedWriter writer;
  private volatile @Nullable Connection physical;

  /** Null before the first statement; empty for a standby. */
  private volatile @Nullable String server;

  /** False while a pooler may have sent the application's statement to another server. */
  private volatile boolean isCertain;

  private volatile boolean isDirect;

  public WatchedConnection(FailoverWatch watch, Connection connection) {
    this(watch, connection, new ConnectionLoan(connection));
  }

  public WatchedConnection(FailoverWatch watch, Connection connection, ConnectionLoan loan) {
    this.loan = loan;
    this.connection = connection;
    this.watch = watch;
    this.servers = watch.servers;
  }

  public Connection connection() {
    return connection;
  }

  /** Calls can nest. */
  public synchronized void enter() {
    callNanos = System.nanoTime();
    if (depth++ == 0) {
      sinceNanos = callNanos;
      aborted = false;
      watch.add(this);
    }
  }

  /** Like {@link #enter}, for a borrower that does not announce its calls. */
  synchronized void enterUntilClosed() {
    enter();
    borrowers++;
  }

  public synchronized void exit() {
    if (--depth == 0) {
      watch.remove(this);
    }
  }

  /** Watches a whole transaction, which also covers cursors and the driver's own API. */
  public synchronized void beginTransaction(FencedWriter owner) {
    if (writer == null) {
      enter();
      lastValidNanos = System.nanoTime();
      writer = owner;
      grant = owner.grant();
    }
  }

  public synchronized void endTransaction() {
    if (writer != null) {
      writer = null;
      exit();
    }
  }

  /** Identifies the server, before a statement on the fence table. */
  public void identify() throws SQLException {
    servers.notePrimary(ask());
    // Until the fence's statement has returned, no work of the application can be lost.
    isCertain = true;
  }

  /**
   * Identifies the server to which the fence's statement has bound the transaction. Behind a
   * pooler, it can differ from the one identified before.
   *
   * @param named the identity that the statement returned; empty if it returns none
   */
  public void confirm(String named) throws SQLException {
    Connection driver = physical;
    if (!isDirect && driver != null) {
      String found = named.isEmpty() ? servers.ask(connection, driver).primary() : named;
      learn(found);
      servers.notePrimary(found);
    }
  }

  public String server() {
    return Objects.requireNonNullElse(server, "");
  }

  /** Records a statement sent without identifying the server; a later call may wait for it. */
  public void noteUnwatchedStatement() {
    hasWork = true;
  }

  /** Identifies the server once, before the first unfenced statement that a query may precede. */
  public void identifyBefore(String sql) throws SQLException {
    CurrentLeadership.find().ifPresent(it -> grant = it.grant());
    if (physical == null && (SqlCommands.mayFollowQuery(sql) || isOutsideTransaction(sql))) {
      var _ = ask();
    }
    hasWork = true;
    isCertain = isDirect;
  }

  /** On MySQL, a query before {@code BEGIN} would use up the settings for the next transaction. */
  private boolean isOutsideTransaction(String sql) throws SQLException {
    return !hasWork && !SqlCommands.onlyBeginsTransaction(sql) && connection.getAutoCommit();
  }

  private String ask() throws SQLException {
    if (!servers.canFailOver()) {
      return "";
    }
    // On a fence's first use, enter() did not know the database product yet.
    watch.add(this);
    Connection driver = driver();
    physical = driver;
    isAsking = true;
    try {
      ServerIdentity found = servers.find(connection, driver);
      isDirect = found.isDirect();
      learn(found.primary());
      return found.primary();
    } finally {
      isAsking = false;
    }
  }

  private synchronized void learn(String found) {
    // A probe that started earlier may have seen an older primary than this one.
    sinceNanos = System.nanoTime();
    server = found;
  }

  /** Handles an error that shows that the connection is dead, or that its server is read-only. */
  public void noteFailure(Throwable failure) {
    try {
      evictAfter(failure);
    } catch (RuntimeException e) {
      failure.addSuppressed(e);
    }
  }

  /** A JTA pool can put another driver connection behind this one. */
  public void forgetDriver() {
    physical = null;
    server = null;
  }

  /** HikariCP does not know H2's error for a terminated session, and would lend it again. */
  public void evictIfTerminated(SQLException failure) {
    if (SqlStates.isConnectionLost(failure) && !servers.canFailOver()) {
      var _ = ApplicationPool.evict(connection);
    }
  }

  private void evictAfter(Throwable failure) {
    for (Throwable cause : Causes.chain(failure)) {
      if (cause instanceof SQLException e && servers.canFailOver()) {
        if (SqlStates.isConnectionLost(e)) {
          servers.forget(driver());
          forgetDriver();
          // Some pools ignore errors, and would hand the connection out again.
          var _ = ApplicationPool.evict(connection);
        } else if (SqlStates.isReadOnly(e) && watch.noteReadOnlyError(server(), takenNanos)) {
          isEvicted = ApplicationPool.evict(connection);
          var _ = isEvicted || DriverConnections.abort(connection);
        }
      } else if (cause instanceof SQLException e) {
        evictIfTerminated(e);
      }
    }
  }

  public boolean wasAborted() {
    return aborted;
  }

  /** A returned connection is looked for every 5 s, starting before it would cause a probe. */
  @Override
  boolean needsCheck(long nowNanos) {
    return isAbandoned(nowNanos)
        || (writer != null && TimeUnit.NANOSECONDS.toSeconds(nowNanos - sinceNanos) % 5 == 4);
  }

  /** A transaction whose lease has expired cannot commit, and its candidate waits for it (S-5). */
  private boolean isAbandoned(long nowNanos) {
    FencedWriter owner = writer;
    if (owner == null || owner.remaining().get().toMillis() > 0) {
      lastValidNanos = nowNanos;
    }
    return !aborted && nowNanos - lastValidNanos >= FailoverWatch.PATIENCE_NANOS;
  }

  @Override
  synchronized void check() {
    forgetIfReturned();
    if (isAbandoned(System.nanoTime())) {
      abort("its transaction is still open although its leadership has ended");
    }
  }

  private void forgetIfReturned() {
    if (writer != null && (loan.enlistment.hasEnded() || (!isInCall() && loan.isOver(isEvicted)))) {
      endTransaction();
      forgetDriver();
    }
  }

  private boolean isInCall() {
    return depth > borrowers + (writer == null ? 0 : 1);
  }

  @Override
  synchronized void judge(long askedNanos) {
    forgetIfReturned();
    if (depth == 0 || aborted || !isOverdue(askedNanos)) {
      return;
    }
    if (isReplaced()) {
      abort("its server has restarted or is no longer the primary");
    } else if (servers.isLatest(server())
        || !(servers.isReplaced(server()) || servers.mayPredateChange(takenNanos, true))) {
      verifiedNanos = askedNanos;
    }
  }

  @Override
  String describeDoubt() {
    return aborted
        ? "the fence cannot abort it. Restart this replica, and set the driver's socket timeout"
        : "the fence cannot tell whether its server is still the primary. If the database has"
            + " failed over, restart this replica, and set the driver's socket timeout";
  }

  /**
   * A connection that died before its first use can never identify its server. It counts as
   * replaced only while it runs no application statement, and so cannot be waiting for a lock.
   */
  private boolean isReplaced() {
    String own = server;
    if (own != null) {
      return isCertain && servers.isReplaced(own);
    }
    boolean mayBeWorking = hasWork && !isAsking;
    Optional<ServerIdentity> last = servers.findLast(driver());
    if (last.isPresent()) {
      return servers.isReplaced(last.get().primary()) && (last.get().isDirect() || !mayBeWorking);
    }
    return !mayBeWorking
        && servers.mayPredateChange(takenNanos, !DriverConnections.isUnpooled(connection));
  }

  private Connection driver() {
    Connection known = physical;
    Connection found = known == null ? DriverConnections.physical(connection) : known;
    // HikariCP replaces a broken connection with a proxy on which even hashCode() fails.
    return DriverProxy.isOf(ApplicationPool.HIKARI_PACKAGE, found) ? connection : found;
  }

  private void abort(String reason) {
    boolean isBlocked = isInCall() && System.nanoTime() - callNanos > BLOCKED_NANOS;
    if (depth == 0 || aborted || loan.isOver(isBlocked || isEvicted)) {
      return;
    }
    aborted = true;
    // Before the log, which can be slow enough for the pool to take the connection back.
    boolean isAborted = DriverConnections.abort(connection, driver());
    FencedWriter owner = writer;
    String whose = owner == null ? "" : " of " + owner.space() + ", token " + owner.token();
    LOG.log(Level.WARNING, "Aborting a database connection" + whose + ", because " + reason + ".");
    if (!isAborted) {
      LOG.log(Level.WARNING, "The connection cannot be aborted. Set the driver's socket timeout.");
    }
  }
}
