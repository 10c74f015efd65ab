package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.BatchStatements.RowWrite;
import dev.incumbent.coordinators.jdbc.ConnectionPool.PooledConnection;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.UnavailableException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Runs each of a store's calls on a pooled connection, classifies its failure, and decides whether
 * the connection is kept. Thread-safe.
 *
 * <p>Write results: true if one row was changed durably; false if no row changed or the key already
 * exists; not applied if the database rejected it (privileges, locks, serialization, read-only) or
 * there was no connection. Anything else, in particular a connection lost after sending, is
 * unknown, and the protocol then looks for the write's mark in the record.
 */
final class JdbcCalls {
  /** Two, so that a connection that hangs does not delay the next renewal. */
  private static final int MOST_OF_POOL = 2;

  /** The most connections that a store with batches opens itself. */
  private static final int MAX_OWN = 8;

  /** The timeout for validating a connection after it rejected a statement. */
  private static final int PROOF_SECONDS = 1;

  interface Work<T> {
    T with(PooledConnection session) throws SQLException;
  }

  private final JdbcAddress address;
  private final StoreDialect dialect;
  private final StoreTimeouts timeouts;
  private final StoreIdentity identity;
  private final MysqlChecks mysql;
  private final Runnable beforeCall;
  private final ConnectionPool sessions;
  private final LockoutNotice lockedOut;
  private final LockedRows lockedRows;
  private final OldSnapshot oldSnapshot;
  private final int unreserved;

  /** Permits for all connections but the one that is reserved for batches of updates. */
  private final Semaphore shared;

  private volatile boolean hasWritten;

  JdbcCalls(
      JdbcAddress address,
      StoreTimeouts timeouts,
      StoreIdentity identity,
      MysqlChecks mysql,
      OldSnapshot oldSnapshot,
      Runnable beforeCall) {
    this.address = address;
    this.dialect = address.dialect();
    this.timeouts = timeouts;
    this.identity = identity;
    this.mysql = mysql;
    this.beforeCall = beforeCall;
    boolean borrowed = address.pool().isPresent();
    this.sessions =
        new ConnectionPool(
            identity::open,
            address::findPoolFailure,
            borrowed ? (identity.hasTables ? MOST_OF_POOL : 1) : Integer.MAX_VALUE,
            borrowed,
            timeouts,
            System::nanoTime);
    this.lockedOut =
        new LockoutNotice(address.label(), () -> dialect.explainLockout(address.url()));
    this.lockedRows = new LockedRows(timeouts, System::nanoTime);
    this.oldSnapshot = oldSnapshot;
    this.unreserved = (borrowed ? MOST_OF_POOL : MAX_OWN) - 1;
    this.shared =
        new Semaphore(dialect.batches().isPresent() ? unreserved : Integer.MAX_VALUE, true);
  }

  /**
   * How many writes may wait for locked rows concurrently: half of the shared connections, or one.
   */
  int singleWriters() {
    return Math.max(1, unreserved / 2);
  }

  void close() {
    sessions.close();
  }

  /** Runs the write of one row, unless locked rows have used the time since its call started. */
  boolean writeSingly(RowWrite write, long startNanos, Work<Boolean> change) {
    Work<Optional<Boolean>> ifInTime =
        it -> lockedRows.usedTimeOf(startNanos) ? Optional.empty() : Optional.of(change.with(it));
    return writing(ifInTime, "election '" + write.election() + "'", false)
        .orElseThrow(() -> LockedRows.notSent(write.election()));
  }

  /**
   * Runs a write, and classifies its failure.
   *
   * @param reserved whether it may use the connection that is reserved for batches of updates
   */
  <T> T writing(Work<T> work, String what, boolean reserved) {
    return reserved ? write(work, what, true) : sharing(() -> write(work, what, false), what);
  }

  private <T> T write(Work<T> work, String what, boolean reserved) {
    hasWritten = true;
    PooledConnection session = take(what, reserved);
    long begunNanos = System.nanoTime();
    T result;
    try {
      result = work.with(session);
    } catch (SQLException e) {
      if (dialect.isLockedOut(e) || SqlStates.isLockTimeout(e)) {
        lockedRows.timedOut();
      }
      failed(session, e, false);
      if (dialect.isLockedOut(e)) {
        lockedOut.refused(begunNanos, System.nanoTime());
      }
      throw failure(what, e);
    } catch (RuntimeException | Error e) {
      sessions.discard(session);
      throw e;
    }
    lockedOut.over();
    requireInPlace(session);
    sessions.giveBack(session);
    return result;
  }

  private IncumbentException failure(String what, SQLException e) {
    requireTables(e);
    if (dialect.isDenied(e)) {
      return denied(e);
    }
    if (SqlStates.isSurelyNotDone(e)) {
      String message = what + " was not changed: " + address.explain(e);
      return new UnavailableException(Failure.of(FailureCode.UNAVAILABLE, message), e);
    }
    String message = "the outcome of the write to " + what + " is unknown: " + address.explain(e);
    return new OutcomeUnknownException(Failure.of(FailureCode.OUTCOME_UNKNOWN, message), e);
  }

  /** Waits longer than a single write can wait for a locked row. */
  private <T> T sharing(Supplier<T> call, String what) {
    try {
      if (!shared.tryAcquire(timeouts.call().toNanos(), TimeUnit.NANOSECONDS)) {
        throw unreadable(what, sessions.exhausted());
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw unreadable(what, sessions.exhausted());
    }
    try {
      return call.get();
    } finally {
      shared.release();
    }
  }

  <T> T reading(Work<T> work, String what) {
    return sharing(() -> query(work, what, false), what);
  }

  /** Runs a read that may time out on a healthy server. */
  <T> T scanning(Work<T> work, String what) {
    return sharing(() -> query(work, what, true), what);
  }

  private <T> T query(Work<T> work, String what, boolean isScan) {
    if (!identity.createsTables() && !hasWritten && dialect instanceof PostgresStoreDialect) {
      // Only a write reveals a primary that was demoted in place, and a monitor makes none.
      try {
        sessions.replaceIfOld();
      } catch (SQLException e) {
        throw unreadable(what, e);
      }
    }
    PooledConnection session = take(what, false);
    T result;
    try {
      result = work.with(session);
    } catch (SQLException e) {
      failed(session, e, isScan);
      requireTables(e);
      throw unreadable(what, e);
    } catch (RuntimeException | Error e) {
      sessions.discard(session);
      throw e;
    }
    requireInPlace(session);
    sessions.giveBack(session);
    return result;
  }

  /**
   * Keeps a connection that only rejected a statement: replacing it loads the server, and can be
   * slow in the application's pool. Discards one that would keep failing, such as a standby's. A
   * scan can time out on a healthy server, so its failure spares the other connections.
   */
  private void failed(PooledConnection session, SQLException failure, boolean isScan) {
    oldSnapshot.failed(failure);
    if (SqlStates.isReadOnly(failure)) {
      PoolCheck.start(address, timeouts);
    }
    if (!dialect.needsNewConnection(failure) && isUsable(session.connection(), failure)) {
      sessions.giveBack(session);
    } else {
      sessions.discard(session, !isScan);
    }
  }

  private static boolean isUsable(Connection connection, SQLException failure) {
    try {
      return (SqlStates.isRefused(failure) || SqlStates.isCancelled(failure))
          && connection.isValid(PROOF_SECONDS);
    } catch (SQLException | RuntimeException | OutOfMemoryError _) {
      return false;
    }
  }

  private PooledConnection take(String what, boolean reserved) {
    beforeCall.run();
    PooledConnection session;
    try {
      session = sessions.take(reserved);
    } catch (SQLException e) {
      throw unreadable(what, e);
    }
    requireInPlace(session);
    try {
      mysql.requireSinglePrimary(session.connection());
      return session;
    } catch (SQLException e) {
      sessions.discard(session);
      throw unreadable(what, e);
    } catch (RuntimeException | Error e) {
      sessions.discard(session);
      throw e;
    }
  }

  /** Reads and writes in a deleted or replaced file are invisible to other processes. */
  private void requireInPlace(PooledConnection session) {
    if (!dialect.place(address.url()).equals(session.place())) {
      sessions.discard(session);
      throw identity.replaced();
    }
  }

  private StoreDeniedException denied(SQLException e) {
    String cause = address.explain(e).replaceFirst("\\.$", "");
    return new StoreDeniedException(
        cause + ". Check the URL, the password and the database user's privileges", e);
  }

  private UnavailableException unreadable(String what, SQLException e) {
    if (MysqlChecks.isMultiPrimary(e) || H2Collation.isSameName(e)) {
      return new StoreDeniedException(address.explain(e), e);
    }
    if (dialect.isDenied(e)) {
      return denied(e);
    }
    return new UnavailableException(
        Failure.of(FailureCode.UNAVAILABLE, "cannot reach " + what + ": " + address.explain(e)), e);
  }

  /** A missing table may mean that the cluster id is gone too, so a new connection checks. */
  private void requireTables(SQLException failure) {
    if (!SqlStates.isNoTableInSchema(failure)) {
      return;
    }
    PooledConnection session = take("the elections", false);
    try {
      identity.requireSame(StoreSchema.existingCluster(session.connection(), dialect));
    } catch (SQLException e) {
      failure.addSuppressed(e);
    } finally {
      sessions.discard(session);
    }
  }
}
