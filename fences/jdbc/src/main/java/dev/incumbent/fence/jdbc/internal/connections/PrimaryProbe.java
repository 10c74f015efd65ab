package dev.incumbent.fence.jdbc.internal.connections;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.fence.jdbc.internal.LoggerNames;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.ServerIdentity;
import dev.incumbent.fence.jdbc.internal.dialects.MysqlCommits;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * The tasks that {@link FailoverWatch} runs on separate connections: finding the primary, renewing
 * pools, and cancelling statements.
 *
 * <p>Threads: thread-safe. Its methods can block for as long as a login does.
 *
 * <p>A probe opens its connection as the pool would, because pooled ones may be dead or lead to the
 * old primary. If that fails, or the pool is unknown, it borrows one. It renews the pools after a
 * change of primary, and after a read-only error if it finds a server other than the one that
 * refused.
 */
final class PrimaryProbe {
  private static final Logger LOG = System.getLogger(LoggerNames.FAILOVER);
  private static final long JUST_NANOS = TimeUnit.SECONDS.toNanos(20);
  private static final int MAX_DISCARDS = 32;

  /**
   * What one connection of a data source has shown.
   *
   * @param primary the writable server; empty if it led to none
   * @param mayTryAnother whether another connection could lead to the primary
   */
  private record Finding(String primary, boolean mayTryAnother) {}

  private final JdbcFenceConfig config;
  private final ServerIdentities servers;
  private volatile long renewedNanos = System.nanoTime() - JUST_NANOS;

  PrimaryProbe(JdbcFenceConfig config, ServerIdentities servers) {
    this.config = config;
    this.servers = servers;
  }

  /** Returns the writable server that the data source leads to; empty if none is known. */
  String find() {
    DataSource source = config.claims();
    ApplicationPool pool = ApplicationPool.of(source);
    long startNanos = System.nanoTime();
    try (Connection direct = pool.connectDirectly()) {
      return note(servers.probe(direct), true, startNanos);
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.TRACE, "Asking a connection of the data source instead of a new one", e);
    }
    Finding found = askOrDiscard(source, false);
    if (found.mayTryAnother() && !pool.isKnown()) {
      // Draining is the only way to get a new connection from an unknown pool.
      boolean _ = pool.renew(System.nanoTime(), () -> drain(source));
    }
    return found.primary();
  }

  private String note(String primary, boolean isNew, long startNanos) {
    servers.notePrimary(primary);
    if (isNew) {
      servers.noteNewConnection(primary, startNanos);
    }
    return primary;
  }

  /**
   * Queries the server of one connection of a data source, and discards the connection on failure.
   *
   * @param onlyLatest also discards it unless it leads to the latest primary
   */
  private Finding askOrDiscard(DataSource source, boolean onlyLatest) {
    long startNanos = System.nanoTime();
    Connection connection;
    try {
      connection = source.getConnection();
    } catch (SQLException | RuntimeException | OutOfMemoryError e) {
      LOG.log(Level.DEBUG, "Could not find out which database server is the primary", e);
      return new Finding("", /* mayTryAnother= */ false);
    }
    try {
      boolean isUnpooled = DriverConnections.isUnpooled(connection);
      boolean isNew = isUnpooled && servers.findLast(connection).isEmpty();
      String found = note(servers.probe(connection), isNew, startNanos);
      if (isUnpooled || !onlyLatest || servers.isLatest(found)) {
        connection.close();
        return new Finding(found, found.isEmpty() && !isUnpooled);
      }
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Could not find out which database server is the primary", e);
    }
    DriverConnections.discard(connection);
    return new Finding("", /* mayTryAnother= */ true);
  }

  /** Renews a pool that has no API for that, by discarding its connections one at a time. */
  private void drain(DataSource source) {
    int discarded = 0;
    while (discarded < MAX_DISCARDS && askOrDiscard(source, true).mayTryAnother()) {
      discarded++;
    }
  }

  /** Returns whether the pools have been renewed since the given time, now or earlier. */
  boolean renewPools(long sinceNanos) {
    boolean renewed = true;
    for (DataSource source : List.of(config.writes(), config.claims())) {
      ApplicationPool pool = ApplicationPool.of(source);
      renewed &= pool.renew(sinceNanos, () -> drain(source));
      renewedNanos = pool.findRenewal().orElse(renewedNanos);
    }
    return renewed;
  }

  boolean hasJustRenewed() {
    return System.nanoTime() - renewedNanos < JUST_NANOS;
  }

  /**
   * Cancels the statements of a connection that another thread uses. MySQL's and MariaDB's drivers
   * would send {@code KILL} to whichever server has the address now. So this sends it on a
   * connection that is verified to reach the same server, and otherwise aborts the connection. A
   * commit is left to finish.
   *
   * @param source the connection's data source, whose user may cancel its statements
   */
  void cancel(Connection connection, DataSource source, List<Statement> statements) {
    Optional<Long> session = DriverConnections.findSessionId(connection);
    if (session.isEmpty() && !servers.cancelsById()) {
      statements.forEach(PrimaryProbe::cancel);
    } else if (!statements.isEmpty()
        && !(session.isPresent() && kill(connection, session.get(), source))) {
      var _ = DriverConnections.abort(connection);
    }
  }

  /** Skips {@code isClosed}, which in some drivers blocks while the statement runs. */
  private static void cancel(Statement statement) {
    try {
      statement.cancel();
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.TRACE, "A statement is closed or cannot be cancelled", e);
    }
  }

  private boolean kill(Connection connection, long session, DataSource source) {
    Optional<ServerIdentity> own = servers.findLast(DriverConnections.physical(connection));
    if (own.isEmpty()) {
      return false;
    }
    ApplicationPool pool = ApplicationPool.of(source);
    try (Connection other = pool.isKnown() ? pool.connectDirectly() : source.getConnection()) {
      boolean isSame = servers.probe(other).equals(own.get().primary());
      if (isSame) {
        // A JTA pool takes the session back after the commit that this waits for.
        MysqlCommits.cancelBetweenCommits(
            other,
            session,
            SqlDialect.of(other) == SqlDialect.MARIADB,
            () -> DriverConnections.findSessionId(connection).equals(Optional.of(session)));
      }
      return isSame;
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "A statement could not be cancelled", e);
      return false;
    }
  }
}
