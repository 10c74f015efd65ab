package dev.incumbent.fence.jdbc.internal.claims;

import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fence.jdbc.internal.connections.BorrowedConnection;
import dev.incumbent.fence.jdbc.internal.connections.HelperThreads;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.EvictionReach;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.IdleRule;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.Trait;
import dev.incumbent.fence.jdbc.internal.drivers.PgpoolProbe;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Inspects the connections that claims use: which sessions they can terminate, and which schema's
 * fence table they see.
 *
 * <p>Threads: thread-safe.
 */
@SuppressWarnings("ReferenceEquality")
public final class ClaimSurvey {
  private static final Logger LOG = System.getLogger(ClaimSurvey.class.getName());
  private static final long REFRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

  final WriterPoolProbe writers;
  private final JdbcFenceConfig config;
  private final DialectSource dialects;
  private final Executor threads;
  private final AtomicBoolean refreshing = new AtomicBoolean();
  private final AtomicBoolean warnedOfRivals = new AtomicBoolean();
  private final AtomicBoolean warnedOfPeers = new AtomicBoolean();

  private volatile boolean done;
  private volatile boolean hasSnapshotIsolation;
  private volatile String changePrefix = "";
  private volatile @Nullable EvictionReach reach;

  /** The user for which {@link #reach} was determined. */
  private volatile String claimer = "";

  private volatile long nextRefreshNanos = System.nanoTime();

  /** The schema of the table that claims use; empty if unknown or configured explicitly. */
  private volatile String claimedSchema = "";

  public ClaimSurvey(JdbcFenceConfig config, DialectSource dialects, Executor threads) {
    this.config = config;
    this.dialects = dialects;
    this.threads = threads;
    writers = new WriterPoolProbe(config, dialects, threads);
  }

  /**
   * Inspects the connection. An error does not fail the claim, and the next claim tries again.
   *
   * @param claims a connection in autocommit mode
   */
  void runOnce(Connection claims) {
    if (done) {
      return;
    }
    try {
      FenceDialect dialect = dialects.of(claims);
      changePrefix = dialect.changePrefix(claims);
      if (dialect.has(Trait.LIMITS_IDLING)) {
        var _ = learnReach(claims);
      }
      if (config.schema().isEmpty()) {
        claimedSchema = dialect.tableSchema(claims);
        warnOfRivals(dialect.rivalSchemas(claims));
      }
      hasSnapshotIsolation = dialect.hasSnapshotIsolation(claims);
      done = true;
      // Runs last and is not retried, because the user may not be allowed to list sessions.
      if (!idleRule().unless().equals(EvictionReach.NO_SESSION)) {
        warnOfPeers(dialect.blockedPeers(claims));
      }
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "The connection of a claim could not be examined", e);
    }
  }

  private boolean mayDropIdleLimit() {
    EvictionReach known = reach;
    return !config.keepIdleTimeout()
        && known != null
        && !known.condition().equals(EvictionReach.NO_SESSION);
  }

  /** Only warns: enabling the idle timeout for any program that connects would end healthy jobs. */
  private void warnOfPeers(List<String> roles) {
    if (!roles.isEmpty() && warnedOfPeers.compareAndSet(false, true)) {
      String message =
          "These connected roles can claim the fence but cannot end this replica's"
              + " database sessions: %s. If other replicas log in as one of them, a leader that"
              + " pauses inside a transaction blocks its successor until its connection ends. In"
              + " that case, grant pg_signal_backend to the role of every replica, or %s.";
      LOG.log(
          Level.WARNING,
          message.formatted(String.join(", ", roles), FenceRefusals.KEEP_THE_IDLE_TIMEOUT));
    }
  }

  private void warnOfRivals(List<String> others) {
    if (!others.isEmpty() && warnedOfRivals.compareAndSet(false, true)) {
      String message =
          "The fence uses the table incumbent_fence in schema %s, but it also exists in schema %s."
              + " Replicas whose search_path leads to different tables do not fence each other:"
              + " %s.";
      LOG.log(
          Level.WARNING,
          message.formatted(
              claimedSchema, String.join(", ", others), FenceRefusals.NAME_THE_SCHEMA));
    }
  }

  /** The rule for the idle timeout of a transaction on this connection. */
  public IdleRule idleRule(Connection writes) throws SQLException {
    FenceDialect dialect = dialects.of(writes);
    if (!dialect.has(Trait.LIMITS_IDLING) || config.keepIdleTimeout()) {
      return IdleRule.STRICT;
    }
    writers.inspect(writes);
    if (reach == null && config.claims() == config.writes()) {
      // Another instance made the claim. Claims use this data source, so inspect this connection.
      if (probe(writes)) {
        var _ = learnReach(writes);
      } else {
        startRefresh();
      }
    }
    if (mayDropIdleLimit()
        && System.nanoTime() - nextRefreshNanos >= 0
        && !claimer.equals(writes.getMetaData().getUserName())) {
      startRefresh();
    }
    return idleRule();
  }

  /** Returns false if the probe for Pgpool-II is due, but the writer's transaction has started. */
  public boolean probe(Connection writes) throws SQLException {
    writers.inspect(writes);
    boolean isDue =
        reach == null && config.claims() == config.writes() && !config.keepIdleTimeout();
    Optional<PgpoolProbe> pgpool = isDue ? dialects.of(writes).findPgpool() : Optional.empty();
    return pgpool.isEmpty() || pgpool.get().findDetaches(writes).isPresent();
  }

  /** See {@link WriterPoolProbe#isWithoutPgpool}. */
  public boolean isWithoutPgpool(Connection writes) throws SQLException {
    return writers.isWithoutPgpool(writes);
  }

  private void startRefresh() {
    if (refreshing.compareAndSet(false, true)
        && !HelperThreads.tryExecute(threads, this::refreshReach)) {
      refreshing.set(false);
    }
  }

  /** The rule for the idle timeout, by the sessions that claims are known to be able to end. */
  public IdleRule idleRule() {
    EvictionReach known = reach;
    return known == null || config.keepIdleTimeout() || writers.forbidsTermination()
        ? IdleRule.STRICT
        : known.idleRule();
  }

  /** See {@link FenceDialect#hasSnapshotIsolation}. */
  public boolean hasSnapshotIsolation() {
    return hasSnapshotIsolation;
  }

  /** See {@link FenceDialect#changePrefix}. */
  String changePrefix() {
    return changePrefix;
  }

  /** The writers are other processes, so this checks each ordinary role that may use the fence. */
  public Optional<String> findIdleLimitCause() {
    if (!dialects.has(Trait.LIMITS_IDLING)) {
      return Optional.empty();
    }
    try (BorrowedConnection claims =
        BorrowedConnection.forStatements(config.claims(), dialects, 0)) {
      EvictionReach found = learnReach(claims.connection());
      if (found.condition().equals(EvictionReach.NO_SESSION)) {
        return Optional.of(found.obstacle() + ". " + found.remedy());
      }
      List<String> roles =
          dialects.of(claims.connection()).unreachableWriters(claims.connection(), found);
      return Optional.of(
              "the agent's database user may not terminate the sessions of %s. Grant it pg_signal_backend."
                  .formatted(String.join(", ", roles)))
          .filter(_ -> !roles.isEmpty());
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "The connection of a claim could not be examined", e);
      return Optional.empty();
    }
  }

  private EvictionReach learnReach(Connection claims) throws SQLException {
    EvictionReach found = dialects.of(claims).evictionReach(claims);
    reach = found;
    claimer = String.valueOf(claims.getMetaData().getUserName());
    return found;
  }

  /** After a credential rotation, the old user's result would time out healthy writers. */
  private void refreshReach() {
    try (BorrowedConnection claims =
        BorrowedConnection.forStatements(config.claims(), dialects, 0)) {
      var _ = learnReach(claims.connection());
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "The connection of a claim could not be examined", e);
    } finally {
      nextRefreshNanos = System.nanoTime() + REFRESH_NANOS;
      refreshing.set(false);
    }
  }

  /** Throws if the connection resolves the fence table to another schema than claims do. */
  public void requireClaimedTable(Connection writes) throws SQLException {
    String claimed = claimedSchema;
    if (!claimed.isEmpty()) {
      String found = dialects.of(writes).tableSchema(writes);
      if (!found.equals(claimed)) {
        throw FenceRefusals.otherTable(found, claimed).toException();
      }
    }
  }

  /** See {@link JdbcFence#findEvictionProblem}. */
  public Optional<String> findEvictionProblem() throws SQLException {
    FenceDialect dialect;
    EvictionReach found;
    try (BorrowedConnection claims =
        BorrowedConnection.forStatements(config.claims(), dialects, 0)) {
      dialect = dialects.of(claims.connection());
      found = learnReach(claims.connection());
    }
    try (BorrowedConnection writes =
        BorrowedConnection.forStatements(config.writes(), dialects, 0)) {
      writers.inspect(writes.connection());
      if (writers.forbidsTermination()) {
        found = EvictionReach.none(PgpoolProbe.OBSTACLE, PgpoolProbe.REMEDY);
      }
      if (UnnamedStatements.isTrue(writes.connection(), "SELECT " + found.condition())) {
        return Optional.empty();
      }
    }
    String consequence =
        dialect.has(Trait.LIMITS_IDLING)
            ? "The database therefore ends any fenced transaction that stays idle for longer than"
                + " the remaining lease, even a healthy leader's."
            : "A leader that pauses inside a transaction therefore blocks its successor until its"
                + " connection ends.";
    return Optional.of(
        "A claim cannot end the database session of a stale leader, because %s. %s %s"
            .formatted(found.obstacle(), consequence, found.remedy()));
  }
}
