package dev.incumbent.fence.jdbc.internal.check;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fence.jdbc.internal.claims.ClaimReceipts;
import dev.incumbent.fence.jdbc.internal.claims.ClaimSurvey;
import dev.incumbent.fence.jdbc.internal.claims.FenceDatabase;
import dev.incumbent.fence.jdbc.internal.connections.WatchedConnection;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.IdleLimit;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.IdleRule;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.LockedFence;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.TaskLock;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.internal.RejectedWrites;
import dev.incumbent.fencing.internal.TimeLeft;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/** The fence check: locks the row, then compares it with the writer's token and grant. */
public final class FenceRowCheck {
  static final String REFUSED_WRITES = "writes.stale.refused";

  /** How the row is locked: {@link FenceDialect#hold}, for example. */
  @FunctionalInterface
  public interface Hold {
    LockedFence hold(
        FenceDialect dialect, Connection connection, String scope, GrantId grant, IdleLimit idle)
        throws SQLException;
  }

  private final Failure missing;
  private final JdbcFenceConfig config;
  private final ClaimSurvey survey;
  private final ClaimReceipts receipts;
  private final DialectSource dialects;

  /**
   * @param missing the failure to report if the row does not exist
   */
  public FenceRowCheck(Failure missing, JdbcFenceConfig config, FenceDatabase database) {
    this.missing = missing;
    this.config = config;
    this.survey = database.survey();
    this.receipts = database.receipts;
    this.dialects = database.dialects();
  }

  /**
   * Locks the fence row in the connection's transaction and throws unless it is the writer's.
   *
   * @param mayBeReadOnly whether a command may have made the transaction read-only
   * @throws SQLException if the row could not be locked or read: nothing is known about the writer
   */
  public LockedFence hold(
      WatchedConnection watched, FencedWriter writer, Hold how, boolean mayBeReadOnly)
      throws SQLException {
    Connection connection = watched.connection();
    FenceDialect dialect = dialects.of(connection);
    var _ = survey.probe(connection); // Before a statement starts the transaction.
    watched.identify();
    IdleRule rule = survey.idleRule(connection);
    long idleMillis = writer.identity().requireMillisLeft("nothing was written");
    LockedFence held;
    try {
      held =
          how.hold(
              dialect, connection, config.scope(), writer.grant(), new IdleLimit(idleMillis, rule));
    } catch (SQLException e) {
      if (SqlStates.isNoSuchTable(e)) {
        throw RejectedWrites.note(FenceRefusals.noTable(config.schema()).toException());
      }
      throw SqlStates.isReadOnly(e) && dialect.canFailOver() && watched.server().isEmpty()
          ? FenceRefusals.standby(e)
          : e;
    }
    watched.confirm(held.server());
    if (held.row().isEmpty()) {
      receipts.forgetTables();
      survey.requireClaimedTable(connection);
    }
    Optional<Failure> lost = held.row().flatMap(row -> findLostClaim(row.state(), writer));
    if ((held.row().isEmpty() || lost.isPresent()) && dialect.isStandby(connection)) {
      throw FenceRefusals.standby().toException();
    }
    endIfStale(connection, held.row(), writer);
    // A read-only transaction may have read the row from an old snapshot.
    if (lost.isPresent()
        && !mayBeReadOnly
        && !connection.isReadOnly()
        && writer.remaining() instanceof TimeLeft left) {
      left.leadership().giveUp(lost.get().message());
    }
    requireOwn(held.row(), writer, Optional.empty());
    return held;
  }

  /**
   * The check of a task's commit. Returns false if this database does not have the writer's claim,
   * or a later one, as when a router has chosen another database.
   */
  boolean holdForTask(Connection connection, FencedWriter writer, TaskLock lock)
      throws SQLException {
    IdleRule rule = survey.idleRule(connection);
    IdleLimit idle =
        new IdleLimit(writer.identity().requireMillisLeft("nothing was written"), rule);
    Optional<FenceRecord> row =
        dialects
            .of(connection)
            .holdForTask(connection, config.scope(), writer.grant(), idle, lock)
            .filter(it -> it.state().space().equals(writer.space()))
            .filter(it -> it.state().token() >= writer.token().value());
    if (row.isPresent()) {
      endIfStale(connection, row, writer);
      requireOwn(row, writer, Optional.empty());
    }
    return row.isPresent();
  }

  /**
   * Ends the writer's leadership if a primary's row rejects it as stale. An old snapshot suffices,
   * because a row never returns to a grant that it has passed.
   */
  void endIfStale(Connection connection, Optional<FenceRecord> row, FencedWriter writer) {
    Optional<Failure> stale =
        row.flatMap(it -> it.state().findRejection(writer.identity()))
            .filter(it -> it.code() == FailureCode.STALE_TOKEN);
    try {
      if (stale.isPresent() && !dialects.of(connection).isStandby(connection)) {
        var _ = writer.identity().rejected(stale.get());
      }
    } catch (SQLException _) {
      // The server's role is unknown. The caller still gets the rejection, and its next one
      // decides.
    }
  }

  /**
   * A rejection that no successor explains: the row was rolled back, or its grant was cleared. Work
   * that catches it would keep the election and never write again.
   */
  private static Optional<Failure> findLostClaim(FenceState state, FencedWriter writer) {
    return state.space().equals(writer.space()) && state.token() <= writer.token().value()
        ? state.findRejection(writer.identity())
        : Optional.empty();
  }

  /**
   * Throws unless the row has the writer's token and grant.
   *
   * @param cause the error that prompted the check
   */
  void requireOwn(
      Optional<FenceRecord> row, FencedWriter writer, Optional<? extends Throwable> cause) {
    Optional<Failure> refusal =
        row.isEmpty() ? Optional.of(missing) : row.get().state().findRejection(writer.identity());
    if (refusal.isPresent()) {
      receipts.forgetTables();
      if (refusal.get().code() == FailureCode.STALE_TOKEN) {
        config.counters().add(REFUSED_WRITES, 1);
      } else {
        refusal = refusal.map(FenceRefusals::orRouted);
      }
      RuntimeException refused = RejectedWrites.note(refusal.get().toException());
      cause.ifPresent(refused::initCause);
      throw refused;
    }
  }
}
