package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.coordinators.jdbc.internal.ApplicationPool;
import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.internal.LoggerNames;
import dev.incumbent.fence.jdbc.internal.check.FencedTransaction;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.Trait;
import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The session below a {@link ConnectionTransaction}: follows what SQL text and errors do unknown to
 * the driver, finds work that has bypassed the proxies, and cleans up after a failure without
 * replacing it.
 *
 * <p>Threads: not thread-safe.
 */
final class DriverSession {
  private static final Logger LOG = System.getLogger(LoggerNames.CONNECTION);

  private final Connection target;
  private final ElectionRows rows;
  private boolean gone;
  private boolean isExposed;
  private boolean hasLargeObject;
  private Demarcation demarcation = Demarcation.JDBC;

  /** The autocommit mode that SQL text has set, while it differs from the driver's. */
  private Optional<Boolean> autocommitByCommand = Optional.empty();

  /**
   * The driver may have missed a transaction's end, and started no other. Until its mode changes.
   */
  private boolean mayHaveEndedUnseen;

  DriverSession(Connection target, ElectionRows rows) {
    this.target = target;
    this.rows = rows;
  }

  /** Whether the session has ended, and the connection was closed. */
  boolean isGone() {
    return gone;
  }

  Demarcation demarcation() {
    return demarcation;
  }

  void demarcate(Demarcation next) {
    demarcation = next;
    mayHaveEndedUnseen &= next != Demarcation.BEGIN_COMMAND;
  }

  /** Whether SQL text has started a transaction, although the driver is in autocommit mode. */
  boolean isBegunByCommand() {
    return demarcation == Demarcation.BEGIN_COMMAND || !autocommitByCommand.orElse(true);
  }

  boolean isAutocommitByCommand() {
    return autocommitByCommand.orElse(false);
  }

  /** Whether each statement commits by itself. */
  boolean isInAutocommit() throws SQLException {
    return target.getAutoCommit() && !isBegunByCommand();
  }

  /** Whether each statement may commit by itself, although the driver's autocommit is off. */
  boolean mayCommitUnseen() throws SQLException {
    return isAutocommitByCommand()
        || (mayHaveEndedUnseen
            && (has(Trait.DRIVER_MISSES_ENDS)
                || (demarcation == Demarcation.BEGIN_COMMAND && !has(Trait.DRIVER_SEES_BEGIN))));
  }

  void notePossibleEnd() {
    mayHaveEndedUnseen = true;
  }

  /**
   * An error can end a task's transaction, unknown to SQLite's driver, and to any after a BEGIN.
   */
  void noteFailure(SQLException error) {
    try {
      boolean hasEnded = rows.dialect(target).restartIfEnded(target);
      mayHaveEndedUnseen |= hasEnded || !has(Trait.DRIVER_MISSES_ENDS);
      if (hasEnded) {
        UnnamedStatements.execute(target, "ROLLBACK");
      }
    } catch (SQLException e) {
      error.addSuppressed(e);
    }
  }

  /** Records a statement that has succeeded without the fence. */
  void noteExecuted(String sql) throws SQLException {
    if (SqlCommands.setsAutocommit(sql)) {
      boolean isOn = SqlCommands.enablesAutocommit(sql);
      autocommitByCommand = isOn == target.getAutoCommit() ? Optional.empty() : Optional.of(isOn);
    }
  }

  /** Tells the driver if SQL text has turned autocommit off, and returns whether it had. */
  boolean revealManualMode() throws SQLException {
    boolean isManual = !autocommitByCommand.orElse(true);
    if (isManual) {
      target.setAutoCommit(false);
      autocommitByCommand = Optional.empty();
    }
    return isManual;
  }

  /** After a change of its mode, the driver knows the session's state again. */
  void changeAutocommit(boolean wanted) throws SQLException {
    target.setAutoCommit(wanted);
    autocommitByCommand = Optional.empty();
    mayHaveEndedUnseen = false;
  }

  boolean has(Trait trait) throws SQLException {
    return rows.dialect(target).has(trait);
  }

  /** Records that the caller has an object of the driver, through which it can write unseen. */
  void expose() {
    isExposed = true;
  }

  /** Like {@link #expose}, but only PostgreSQL's large objects write to the database. */
  void exposeLargeObject() {
    hasLargeObject = true;
  }

  boolean mayBeExposed() {
    return isExposed || hasLargeObject;
  }

  /** Costs a round trip only if the driver does not know, and was exposed. */
  boolean hasOpenTransaction() throws SQLException {
    if (gone || target.getAutoCommit()) {
      return false;
    }
    Optional<Boolean> known = PostgresDriver.findIsInTransaction(target);
    return known.isPresent() ? known.get() : hasUnseenWrites();
  }

  /** Whether a driver's object may have written in the open transaction. */
  boolean hasUnseenWrites() throws SQLException {
    return (isExposed || (hasLargeObject && has(Trait.LARGE_OBJECTS_WRITE)))
        && rows.dialect(target).hasWritten(target);
  }

  /** Whether statements that have just run without the fence are committed already. */
  boolean hasCommitted(List<String> commands) {
    try {
      return isInAutocommit()
          || commands.stream().anyMatch(rows.dialect(target)::commitsImplicitly);
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "The audit judges these statements when their connection closes", e);
      return false;
    }
  }

  /** Undoes what driver objects have written since a refusal; returns whether there was any. */
  boolean rollBackUnseenWork() {
    try {
      if (!mayBeExposed() || !hasOpenTransaction()) {
        return false;
      }
    } catch (SQLException e) {
      LOG.log(Level.DEBUG, "Assuming that the connection has an open transaction", e);
    }
    rollBack();
    return true;
  }

  /** Returns to autocommit mode after a single statement. */
  void restore(Statement statement, int fetchSize) {
    if (gone) {
      return;
    }
    try {
      target.setAutoCommit(true);
      if (fetchSize != 0 && !statement.isClosed()) {
        statement.setFetchSize(fetchSize);
      }
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Could not restore a connection's autocommit mode", e);
      discard();
    }
  }

  /** Returns the failure, or a more specific one from the fence row, such as a stale token. */
  Exception explained(FencedTransaction fence, Exception reason) {
    boolean tellsEnough =
        reason instanceof IncumbentException e
            ? e.code() != FailureCode.LEADERSHIP_LOST
            : !SqlStates.isRetryable((SQLException) reason) && !gone;
    if (tellsEnough) {
      return reason;
    }
    try {
      if (!gone) {
        fence.requireOwn(target, reason);
        rollBack(reason);
        return reason;
      }
    } catch (SQLException e) {
      discard();
      reason.addSuppressed(e);
    } catch (IncumbentException e) {
      rollBack(e);
      return e;
    }
    return askedAnew(fence, reason);
  }

  /** Reads the fence row on another connection, because this one has been discarded. */
  private static Exception askedAnew(FencedTransaction fence, Exception reason) {
    try {
      if (reason instanceof SQLException e) {
        return fence.explained(e);
      }
      fence.requireOwn(reason);
      return reason;
    } catch (IncumbentException e) {
      return e;
    }
  }

  void rollBack() {
    rollBack(null);
  }

  /** For a transaction that SQL text has started, which the driver does not know about. */
  void rollBackByCommand() {
    try {
      UnnamedStatements.execute(target, "ROLLBACK");
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Could not roll back a rejected transaction", e);
      discard();
    }
  }

  /** Logs the reason if it must end the session, because the wrapper's next error can hide it. */
  void rollBack(@Nullable Exception reason) {
    try {
      target.rollback();
      if (!DriverProxy.isTransparent(target) && hasIgnoredRollback()) {
        LOG.log(
            Level.WARNING,
            "Closing a connection whose wrapper ignored the rollback of a rejected transaction",
            reason);
        // Such a wrapper may unwrap only to the driver's connection, and not to the pool's.
        var _ = ApplicationPool.evict(target.getMetaData().getConnection());
        discard();
      }
    } catch (SQLException | RuntimeException e) {
      LOG.log(Level.DEBUG, "Could not roll back a rejected transaction", e);
      discard();
    }
  }

  private boolean hasIgnoredRollback() throws SQLException {
    Optional<Boolean> known = PostgresDriver.findIsInTransaction(target);
    return known.isPresent() ? known.get() : rows.dialect(target).hasIgnoredRollback(target);
  }

  /** An abort is not enough: a pool's wrapper may ignore it, and JTA would then commit. */
  void discard() {
    gone = true;
    DriverConnections.discard(target);
  }
}
