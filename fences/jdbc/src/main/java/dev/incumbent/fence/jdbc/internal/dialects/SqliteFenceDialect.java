package dev.incumbent.fence.jdbc.internal.dialects;

import static dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements.column;
import static dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements.execute;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.GrantId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * SQLite allows one writer per file, so the check takes the write lock before reading the row.
 * Fenced transactions of all scopes in the file run one at a time. A claim waits for the one in
 * progress, because there is no server that could terminate it.
 *
 * <p>Source: SQLite's "File Locking And Concurrency", "Write-Ahead Logging", "Savepoints", and
 * "Response To Errors Within A Transaction".
 *
 * <p>Because the check holds the file's only lock, only a check in a separate transaction would be
 * incorrect.
 */
public final class SqliteFenceDialect implements FenceDialect {
  /** Takes the write lock, even if the row does not exist. */
  private static final String BECOME_WRITER = "UPDATE {table} SET token = token WHERE scope = ?";

  /** Marks the locking transaction: the savepoint disappears however the transaction ends. */
  private static final String SAVEPOINT = "incumbent_fence_held";

  private static final String NOW = "strftime('%Y-%m-%dT%H:%M:%fZ', 'now')";

  private static final int LOCK_WAIT_MILLIS = 100;

  private static final int READ_ONLY = 8;
  private static final int PRIMARY_CODE = 0xff;

  private final FenceTable table;

  SqliteFenceDialect(Optional<String> schema) {
    if (schema.isPresent()) {
      throw Failure.rejected("fence schema", schema.get(), "no schema, because SQLite has none")
          .toException();
    }
    this.table = new FenceTable(schema, '"');
  }

  @Override
  public FenceTable table() {
    return table;
  }

  @Override
  public EvictionReach evictionReach(Connection claims) {
    return EvictionReach.none(
        "SQLite has no sessions", "To unblock a successor, kill the process of the paused leader.");
  }

  @Override
  public boolean has(Trait trait) {
    return trait == Trait.SINGLE_WRITER || trait == Trait.DRIVER_MISSES_ENDS;
  }

  @Override
  public String version(Connection connection) throws SQLException {
    return "SQLite " + connection.getMetaData().getDatabaseProductVersion();
  }

  @Override
  public LockedFence hold(Connection connection, String scope, GrantId grant, IdleLimit idle)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(table.sql(BECOME_WRITER))) {
      statement.setString(1, scope);
      statement.executeUpdate();
    }
    execute(connection, "SAVEPOINT " + SAVEPOINT);
    return new LockedFence(table.read(connection, scope), SAVEPOINT);
  }

  /** A file that was opened read-only accepts no writes. */
  @Override
  public LockedFence holdOrRead(
      Connection connection, String scope, GrantId grant, IdleLimit idle, boolean mayBeReadOnly)
      throws SQLException {
    try {
      return hold(connection, scope, grant, idle);
    } catch (SQLException e) {
      if ((e.getErrorCode() & PRIMARY_CODE) != READ_ONLY) {
        throw e;
      }
      execute(connection, "SAVEPOINT " + SAVEPOINT);
      return new LockedFence(table.read(connection, scope), SAVEPOINT);
    }
  }

  /**
   * SQLite has no query for this, but rejects a checkpoint in a transaction that has read or
   * written. Otherwise this checkpoint does nothing, or only what SQLite does periodically anyway.
   */
  @Override
  public boolean hasWritten(Connection connection) throws SQLException {
    try {
      execute(connection, "PRAGMA wal_checkpoint(NOOP)");
      return false;
    } catch (SQLException e) {
      if (SqlStates.isRetryable(e)) {
        return true;
      }
      throw e;
    }
  }

  /** {@link #hasWritten} is also true with an open result, and in the mode {@code IMMEDIATE}. */
  @Override
  public boolean hasIgnoredRollback(Connection connection) throws SQLException {
    execute(connection, "SAVEPOINT " + SAVEPOINT);
    connection.rollback();
    return isStillHeld(connection, new LockedFence(Optional.empty(), SAVEPOINT));
  }

  /**
   * A full disk, an I/O error or {@code ON CONFLICT ROLLBACK} can end the transaction unnoticed.
   */
  @Override
  public boolean isStillHeld(Connection connection, LockedFence held) throws SQLException {
    try {
      execute(connection, "RELEASE " + held.transaction());
      return true;
    } catch (SQLException e) {
      if (String.valueOf(e.getMessage()).contains("no such savepoint")) {
        return false;
      }
      throw e;
    }
  }

  /**
   * The driver does not notice a rollback by SQLite: its later statements would each commit, and
   * its own rollback would fail. A {@code BEGIN} that succeeds repairs both.
   */
  @Override
  public boolean restartIfEnded(Connection connection) throws SQLException {
    try {
      execute(connection, "BEGIN");
      return true;
    } catch (SQLException e) {
      if (String.valueOf(e.getMessage()).contains("within a transaction")) {
        return false;
      }
      throw e;
    }
  }

  /**
   * SQLite ignores a cancellation while it waits for the file. A claim must also be on disk before
   * it is visible, even if the application's writes need not be. Only {@code EXTRA} syncs the
   * directory after a commit deletes the rollback journal; a journal that reappears after a power
   * failure would undo the commit.
   */
  @Override
  public ClaimStart startClaim(Connection connection, String scope) throws SQLException {
    List<String> undo =
        List.of(
            "PRAGMA busy_timeout = " + column(connection, "PRAGMA busy_timeout").getFirst(),
            "PRAGMA synchronous = " + column(connection, "PRAGMA synchronous").getFirst());
    execute(connection, "PRAGMA busy_timeout = " + LOCK_WAIT_MILLIS);
    execute(connection, "PRAGMA synchronous = EXTRA");
    return new ClaimStart(table.read(connection, scope), 0, undo);
  }

  @Override
  public String committing(String update) {
    return update.replace("CURRENT_TIMESTAMP", NOW);
  }

  /** SQLite syncs a commit before it releases the lock, so a visible commit is on disk. */
  @Override
  public RaiseOutcome afterFailure(SQLException failure) {
    return SqlStates.isConnectionLost(failure) ? RaiseOutcome.UNKNOWN : RaiseOutcome.NO;
  }

  @Override
  public void makeDurable(Statement statement) {}

  @Override
  public Set<BlockingSession> endHolders(
      Connection connection, int waiting, String scope, long token) {
    return Set.of();
  }

  @Override
  public String missingRight(SQLException refusal) {
    return "";
  }
}
