package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.coordinators.jdbc.internal.SqlStates.SqlErrorKind;
import dev.incumbent.threads.internal.Daemon;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The store's dedicated connections, which other work cannot occupy. One is open per concurrent
 * caller, up to a limit, and at most {@value #MAX_IDLE} are kept idle. A spare connection is closed
 * after a minute without use.
 *
 * <p>Connections from the application's pool are kept as well, so a renewal waits for that pool
 * only if all of them were lost. For the same reason, a connection is reused after a rejected
 * statement, and one that arrives too late for its caller serves the next. They are borrowed on a
 * separate thread, because an exhausted pool can block for a long time, and the caller takes
 * whichever connection is available first.
 *
 * <p>A busy server opens connections slowly, and a full one not at all. So other callers leave the
 * last idle connection to renewals, and if the server is full, they all share what the pool has.
 *
 * <p>Threads: thread-safe.
 *
 * <p>H2 cannot abort a connection, so the application's pool can briefly hand out dead ones after
 * an H2 restart.
 */
final class ConnectionPool {
  /** Equals a client's number of call threads, so that a burst of calls opens no connection. */
  private static final int MAX_IDLE = 8;

  private static final long SPARE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private record Idle(PooledConnection session, long sinceNanos) {}

  /** Opens a connection that is ready for use. */
  interface Opening {
    PooledConnection open() throws SQLException;
  }

  private final Opening opening;
  private final Supplier<Optional<String>> poolFailure;
  private final Semaphore free;
  private final boolean borrowed;
  private final StoreTimeouts timeouts;
  private final LongSupplier nanos;
  private final ArrayDeque<Idle> idle = new ArrayDeque<>();
  private final List<PooledConnection> taken = new ArrayList<>();
  private final ArrayDeque<Thread> waiters = new ArrayDeque<>();
  private final List<Thread> borrowers = new ArrayList<>();
  private final int most;
  private Optional<PooledConnection> lastRenewing = Optional.empty();

  /** Why the last attempt to borrow from the application's pool failed; empty if it succeeded. */
  private volatile Optional<String> borrowFailure = Optional.empty();

  private long replacedNanos;
  private boolean closed;

  /**
   * Creates an empty pool.
   *
   * @param poolFailure why the application's pool cannot open connections, if that is known
   * @param most the maximum number of open connections
   * @param borrowed whether they come from the application's pool
   */
  ConnectionPool(
      Opening opening,
      Supplier<Optional<String>> poolFailure,
      int most,
      boolean borrowed,
      StoreTimeouts timeouts,
      LongSupplier nanos) {
    this.most = most;
    this.nanos = nanos;
    this.replacedNanos = nanos.getAsLong();
    this.opening = opening;
    this.poolFailure = poolFailure;
    this.borrowed = borrowed;
    this.free = new Semaphore(most, true);
    this.timeouts = timeouts;
  }

  /** Returns a connection, which the caller must give back or discard. Renewals have priority. */
  PooledConnection take(boolean renews) throws SQLException {
    if (!awaitFree()) {
      throw exhausted();
    }
    try {
      return borrowed ? takeBorrowed(renews ? Optional.empty() : findFailure()) : takeFree(renews);
    } catch (SQLException | RuntimeException | Error e) {
      free.release();
      throw e;
    }
  }

  /** Callers also queue while the application's pool is slow to fail, as Agroal is in an outage. */
  SQLException exhausted() {
    Optional<String> cause = findFailure().or(() -> borrowFailure.filter(_ -> isEmpty()));
    return new SQLException(
        cause.orElse("all of the coordinator's connections are in use"), "08001");
  }

  /** Empty while there is a connection. Asks outside the lock, because a proxy can block. */
  private Optional<String> findFailure() {
    return isEmpty() ? poolFailure.get() : Optional.empty();
  }

  private synchronized boolean isEmpty() {
    return taken.isEmpty() && idle.isEmpty();
  }

  /**
   * Serves callers in order of arrival, so that a stream of reads cannot starve a write.
   *
   * @param failure reported before the host's own timeout, which would hide it
   */
  private synchronized PooledConnection takeBorrowed(Optional<String> failure) throws SQLException {
    Duration limit =
        failure.isPresent() ? Duration.ofMillis(timeouts.lockMillis()) : timeouts.call();
    long begunNanos = System.nanoTime();
    Optional<CompletableFuture<Void>> attempt = Optional.empty();
    waiters.add(Thread.currentThread());
    try {
      while (!closed) {
        if (!idle.isEmpty() && Thread.currentThread().equals(waiters.getFirst())) {
          return takeIdle().orElseThrow();
        }
        if (attempt.isPresent() && attempt.get().isDone()) {
          rethrowFailure(attempt.get());
          attempt = Optional.empty();
        }
        if (attempt.isEmpty() && taken.size() + idle.size() + borrowers.size() < most) {
          attempt = Optional.of(startBorrowing());
        }
        Duration took = Duration.ofNanos(System.nanoTime() - begunNanos);
        if (took.compareTo(limit) > 0) {
          throw failure.map(it -> new SQLException(it, "08001")).orElseGet(() -> tooSlow(took));
        }
        TimeUnit.NANOSECONDS.timedWait(this, limit.minus(took).toNanos());
      }
      throw new SQLException("the store is closed", "08003");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SQLException("the wait for a connection was interrupted", "08001", e);
    } finally {
      waiters.remove(Thread.currentThread());
      notifyAll();
    }
  }

  private static void rethrowFailure(CompletableFuture<Void> attempt) throws SQLException {
    try {
      attempt.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof SQLException failure) {
        throw failure;
      }
      throw e.getCause() instanceof RuntimeException failure ? failure : e;
    }
  }

  private synchronized CompletableFuture<Void> startBorrowing() throws SQLException {
    CompletableFuture<Void> attempt = new CompletableFuture<>();
    Thread borrower = Daemon.thread("incumbent-jdbc-borrow", () -> borrow(attempt));
    try {
      borrower.start();
    } catch (OutOfMemoryError e) {
      throw new SQLException("no thread could be started to borrow a connection: " + e, "08001", e);
    }
    borrowers.add(borrower);
    return attempt;
  }

  private void borrow(CompletableFuture<Void> attempt) {
    Optional<PooledConnection> made = Optional.empty();
    try {
      made = Optional.of(opening.open());
      borrowFailure = Optional.empty();
      attempt.complete(null);
    } catch (SQLException | RuntimeException | Error e) {
      borrowFailure = Optional.ofNullable(e instanceof SQLException ? e.getMessage() : null);
      attempt.completeExceptionally(e);
    }
    if (!finishBorrowing(made)) {
      made.ifPresent(ConnectionPool::end);
    }
  }

  /** Returns whether the pool is still open. */
  private synchronized boolean finishBorrowing(Optional<PooledConnection> made) {
    borrowers.remove(Thread.currentThread());
    if (!closed) {
      made.ifPresent(it -> idle.add(new Idle(it, nanos.getAsLong())));
    }
    notifyAll();
    return !closed;
  }

  private static SQLException tooSlow(Duration took) {
    return new SQLException(
        "obtaining a connection took " + took.toMillis() + " ms, which exceeds the timeout",
        "08001");
  }

  private boolean awaitFree() {
    try {
      return free.tryAcquire(timeouts.lockMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private PooledConnection takeFree(boolean renews) throws SQLException {
    Optional<PooledConnection> waiting = takeInTurn(renews);
    if (waiting.isPresent()) {
      return waiting.get();
    }
    long begun = nanos.getAsLong();
    PooledConnection made;
    try {
      made = opening.open();
    } catch (SQLException e) {
      long leftNanos = timeouts.call().toNanos() - (nanos.getAsLong() - begun);
      return awaitReturn(renews, SqlStates.isServerFull(e) ? leftNanos : 0).orElseThrow(() -> e);
    }
    if (!keep(made, renews)) {
      end(made);
      throw new SQLException("the store is closed", "08003");
    }
    Duration took = Duration.ofNanos(nanos.getAsLong() - begun);
    if (took.compareTo(timeouts.call()) > 0) {
      makeIdle(made);
      throw tooSlow(took);
    }
    return made;
  }

  /** Waits for a connection to be returned, if any is in use. */
  private synchronized Optional<PooledConnection> awaitReturn(boolean renews, long waitNanos) {
    long endNanos = System.nanoTime() + waitNanos;
    if (renews) {
      waiters.addFirst(Thread.currentThread());
    } else {
      waiters.addLast(Thread.currentThread());
    }
    try {
      for (long left = waitNanos; left > 0; left = endNanos - System.nanoTime()) {
        Optional<PooledConnection> returned = takeInTurn(renews);
        if (returned.isPresent() || (taken.isEmpty() && idle.isEmpty())) {
          return returned;
        }
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } finally {
      waiters.remove(Thread.currentThread());
      notifyAll();
    }
    return Optional.empty();
  }

  private synchronized Optional<PooledConnection> takeInTurn(boolean renews) {
    if (renews) {
      Optional<PooledConnection> session = takeIdle();
      lastRenewing = session.or(() -> lastRenewing);
      return session;
    }
    boolean isNext = waiters.isEmpty() || Thread.currentThread().equals(waiters.getFirst());
    boolean isReserved =
        idle.size() == 1
            && !taken.isEmpty()
            && lastRenewing.filter(it -> !taken.contains(it)).isPresent();
    return isNext && !isReserved ? takeIdle() : Optional.empty();
  }

  private synchronized Optional<PooledConnection> takeIdle() {
    Optional<PooledConnection> waiting = Optional.ofNullable(idle.pollLast()).map(Idle::session);
    waiting.ifPresent(taken::add);
    return waiting;
  }

  private synchronized boolean keep(PooledConnection made, boolean renews) {
    lastRenewing = renews ? Optional.of(made) : lastRenewing;
    return !closed && taken.add(made);
  }

  /** Returns a healthy connection that has no open transaction. */
  void giveBack(PooledConnection session) {
    try {
      if (!makeIdle(session)) {
        retire(session);
      }
    } finally {
      free.release();
    }
    takeSpare().ifPresent(this::retire);
  }

  /** Borrowed connections are never spare: the application's pool may be exhausted later. */
  private synchronized Optional<PooledConnection> takeSpare() {
    boolean spare =
        !borrowed
            && idle.size() > 1
            && nanos.getAsLong() - idle.getFirst().sinceNanos() > SPARE_NANOS;
    return spare ? Optional.of(idle.removeFirst().session()) : Optional.empty();
  }

  /**
   * Replaces the pool's own connections once a minute, so that callers reach the server that the
   * URL leads to now. They are kept if the attempt fails because PostgreSQL is full or denies the
   * login.
   */
  void replaceIfOld() throws SQLException {
    if (!isDueForReplacement()) {
      return;
    }
    PooledConnection made;
    try {
      made = opening.open();
    } catch (SQLException | RuntimeException e) {
      if (e instanceof SQLException it
          && (SqlStates.isServerFull(it) || SqlErrorKind.ofPostgres(it) == SqlErrorKind.DENIED)) {
        return;
      }
      retireAll();
      throw e;
    }
    retireAll();
    if (!keep(made, false) || !makeIdle(made)) {
      retire(made);
    }
  }

  private synchronized boolean isDueForReplacement() {
    boolean quiet = taken.isEmpty() && !idle.isEmpty();
    boolean due = !borrowed && quiet && nanos.getAsLong() - replacedNanos > SPARE_NANOS;
    if (due) {
      replacedNanos = nanos.getAsLong();
    }
    return due;
  }

  /** A connection that is in use is retired when it is given back. */
  private void retireAll() {
    List<PooledConnection> old = new ArrayList<>();
    synchronized (this) {
      idle.forEach(it -> old.add(it.session()));
      idle.clear();
      taken.clear();
    }
    old.forEach(this::retire);
  }

  /** Closes a healthy connection cleanly, so that the server logs no aborted connection. */
  private void retire(PooledConnection session) {
    try {
      if (borrowed) {
        end(session);
      } else {
        session.connection().close();
      }
    } catch (SQLException | RuntimeException _) {
      end(session);
    }
  }

  private synchronized boolean makeIdle(PooledConnection session) {
    boolean known = taken.remove(session);
    if (!known || closed || idle.size() >= MAX_IDLE) {
      return false;
    }
    idle.add(new Idle(session, nanos.getAsLong()));
    notifyAll();
    return true;
  }

  /** Discards a failed connection, and the idle ones, which are probably broken too. */
  void discard(PooledConnection session) {
    discard(session, true);
  }

  void discard(PooledConnection session, boolean withIdle) {
    List<PooledConnection> old = new ArrayList<>();
    synchronized (this) {
      taken.remove(session);
      while (withIdle && !idle.isEmpty()) {
        old.add(idle.remove().session());
      }
      notifyAll();
    }
    try {
      end(session);
      old.forEach(ConnectionPool::end);
    } finally {
      free.release();
    }
  }

  /** Closes all connections, including those in use. Idempotent. */
  void close() {
    List<PooledConnection> unused = new ArrayList<>();
    List<PooledConnection> used = new ArrayList<>();
    synchronized (this) {
      closed = true;
      idle.forEach(it -> unused.add(it.session()));
      used.addAll(taken);
      idle.clear();
      taken.clear();
      borrowers.forEach(Thread::interrupt);
      notifyAll();
    }
    unused.forEach(this::retire);
    used.forEach(session -> endUsed(session.connection(), borrowed));
  }

  /** The application's pool replaces it, so its session settings reach no other user. */
  private static void end(PooledConnection session) {
    DriverConnections.discard(session.connection());
  }

  /**
   * Aborts a connection that another thread is using, which aborts it again when it notices. Only
   * that thread returns it to the application's pool: a second return could take it from its next
   * borrower.
   */
  static void endUsed(Connection connection, boolean borrowed) {
    var _ = DriverConnections.abort(connection);
    if (!borrowed) {
      DriverConnections.discard(connection);
    }
  }

  /**
   * One of the store's connections.
   *
   * @param place the database that the URL resolved to when the connection was opened
   */
  record PooledConnection(Connection connection, DatabasePlace place) {}
}
