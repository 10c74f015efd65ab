package dev.incumbent.fence.jdbc.internal.claims;

import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.BlockingSession;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.Trait;
import dev.incumbent.fence.jdbc.internal.drivers.PgpoolProbe;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Uses a second connection to terminate the database sessions that hold the fence row while a claim
 * or move waits for it.
 *
 * <p>Each round checks that the change is still waiting, that it has time left, and that the
 * committed token is still smaller. The statement that makes the last check also terminates the
 * session.
 *
 * <p>MariaDB's cached view can still name the session that blocked the connection's previous claim,
 * which then gets the {@code KILL}. If that session cannot be ended, the claim may stop trying, and
 * wait for its own holder until its deadline.
 */
public final class HolderEviction implements Runnable {
  static final String SESSIONS_ENDED = "claims.sessions.ended";

  private static final Logger LOG = System.getLogger(HolderEviction.class.getName());
  private static final long RAISING_POLL_MILLIS = 10;
  private static final long WARNING_DELAY_MILLIS = 2_000;

  private final JdbcFenceConfig config;
  private final FenceDatabase database;
  private final FenceChange change;
  private final ChangeAttempt attempt;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Set<String> reported = new TreeSet<>();

  private volatile String trouble = "";
  private volatile boolean isFailing;

  HolderEviction(
      JdbcFenceConfig config, FenceDatabase database, FenceChange change, ChangeAttempt attempt) {
    this.config = config;
    this.database = database;
    this.change = change;
    this.attempt = attempt;
  }

  /** Polls for holders until it is stopped, or the database denies this user the privilege. */
  @Override
  public void run() {
    try {
      if (awaitRaising()) {
        evict();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Returns false if it was stopped first. While the change is still waiting for a connection, this
   * must not take one: it could be the one that a blocked claim needs for its own eviction.
   */
  private boolean awaitRaising() throws InterruptedException {
    while (attempt.raisingSession().isEmpty() || hasLeftoverSearch()) {
      if (stopped.await(RAISING_POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        return false;
      }
    }
    return stopped.getCount() > 0;
  }

  /** A slow search outlasts its claim. If each later claim added one, they would fill the pool. */
  private boolean hasLeftoverSearch() {
    long oldestNanos =
        System.nanoTime() - TimeUnit.MILLISECONDS.toNanos(FenceDialect.SEARCH_MILLIS);
    return database.searches.entrySet().stream()
        .anyMatch(it -> it.getKey().getCount() == 0 && it.getValue() - oldestNanos > 0);
  }

  private void evict() throws InterruptedException {
    if (database.dialects().has(Trait.SINGLE_WRITER)) {
      // There is no session to end. A connection could also open after the change has returned,
      // and would then create the file again if the caller has deleted it.
      trouble = "; it is held by the single writer, which stops only when its process exits";
      isFailing = true;
      return;
    }
    try (BorrowedConnection borrowed = database.borrowForEviction()) {
      FenceDialect dialect = database.dialects().of(borrowed.connection());
      Optional<PgpoolProbe> pgpool = dialect.findPgpool();
      if (pgpool.isPresent()
          && (pgpool.get().forbidsTermination(borrowed.connection()) || writersUsePgpool())) {
        trouble = "; " + PgpoolProbe.OBSTACLE + ", so the claim waits for the idle timeout";
        isFailing = true;
        return;
      }
      do {
        look(borrowed.connection(), dialect);
      } while (!stopped.await(dialect.lookAgainMillis(), TimeUnit.MILLISECONDS));
    } catch (SQLException e) {
      giveUp(e);
    }
  }

  private boolean writersUsePgpool() throws InterruptedException {
    database.survey().writers.await();
    return database.survey().writers.forbidsTermination();
  }

  void stop() {
    stopped.countDown();
  }

  /** Why the row could not be freed, as a clause for a message; empty if nothing is known. */
  String trouble() {
    return trouble;
  }

  /** Whether the last round found a holder that cannot be ended, or that has outlived its end. */
  boolean isFailing() {
    return isFailing;
  }

  private void look(Connection connection, FenceDialect dialect) throws SQLException {
    if (attempt.raisingSession().isEmpty() || change.remaining().toMillis() < 1) {
      return;
    }
    int waiting = attempt.raisingSession().orElse(0);
    try {
      if (dialect.has(Trait.SLOW_SEARCH)) {
        database.searches.put(stopped, System.nanoTime());
      }
      var holders =
          dialect.endHoldersOn(
              attempt.server(), connection, waiting, config.scope(), change.token());
      isFailing = holders.stream().anyMatch(it -> !it.ended() || reported.contains(it.name()));
      for (BlockingSession holder : holders) {
        trouble = "; it is held by " + holder.name();
        report(holder);
      }
    } catch (SQLException e) {
      String right = dialect.missingRight(e);
      if (right.isEmpty()) {
        throw e;
      }
      throw new SQLException(
          "this user may not end the database session that holds it; it requires: " + right, e);
    } finally {
      database.searches.remove(stopped);
    }
  }

  private void report(BlockingSession holder) {
    if (!reported.add(holder.name())) {
      return;
    }
    String what = holder.ended() ? "ended" : "could not end";
    LOG.log(
        Level.WARNING,
        () ->
            "Fence scope '%s': %s %s the database's %s, which held the fence row"
                .formatted(config.scope(), change, what, holder.name()));
    if (holder.ended()) {
      config.counters().add(SESSIONS_ENDED, 1);
    }
  }

  /**
   * A user who cannot see locks fails here even if the change is only slow, so this waits first.
   */
  private void giveUp(SQLException e) throws InterruptedException {
    trouble = "; " + e.getMessage();
    isFailing = true;
    if (stopped.await(WARNING_DELAY_MILLIS, TimeUnit.MILLISECONDS)) {
      return;
    }
    LOG.log(
        Level.WARNING,
        () ->
            "Fence scope '%s': %s is waiting for the fence row: %s"
                .formatted(config.scope(), change, e.getMessage()));
  }
}
