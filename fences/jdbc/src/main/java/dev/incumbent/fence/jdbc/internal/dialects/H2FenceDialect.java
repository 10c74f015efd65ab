package dev.incumbent.fence.jdbc.internal.dialects;

import dev.incumbent.coordinators.jdbc.internal.H2Mode;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.GrantId;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * H2. It has no shared row lock, so fenced transactions of one scope run one after another, and no
 * limit on how long a transaction may idle.
 *
 * <p>Source: H2's "Advanced" page (transaction isolation, durability problems) and its function
 * reference.
 */
public final class H2FenceDialect implements FenceDialect {
  private static final Logger LOG = System.getLogger(H2FenceDialect.class.getName());

  private static final String HOLD =
      "SELECT " + FenceTable.COLUMNS + ", TRANSACTION_ID() FROM {table} WHERE scope = ? FOR UPDATE";

  private static final String START_CLAIM =
      "SELECT "
          + FenceTable.COLUMNS
          + ", SESSION_ID(), LOCK_TIMEOUT() FROM {table} WHERE scope = ?";

  private static final String END_HOLDERS =
      "SELECT BLOCKER_ID, ABORT_SESSION(BLOCKER_ID) FROM INFORMATION_SCHEMA.SESSIONS"
          + " WHERE SESSION_ID = ? AND BLOCKER_ID IS NOT NULL"
          + " AND (SELECT token FROM {table} WHERE scope = ?) < ?";

  private static final String IS_ADMIN =
      "SELECT IS_ADMIN FROM INFORMATION_SCHEMA.USERS WHERE USER_NAME = CURRENT_USER";

  private static final int LOCK_WAIT_MILLIS = 100;

  private static final String SYNC = "CHECKPOINT SYNC";

  private static final int ADMIN_RIGHTS_REQUIRED = 90040;
  private static final int TABLE_RIGHTS_REQUIRED = 90096;

  private static final AtomicBoolean WARNED_OF_DURABILITY = new AtomicBoolean();

  private final FenceTable table;

  H2FenceDialect(Optional<String> schema) {
    this.table = new FenceTable(schema, '"');
  }

  @Override
  public FenceTable table() {
    return table;
  }

  @Override
  public String version(Connection connection) throws SQLException {
    H2Mode.requireSupported(connection);
    return "H2 " + connection.getMetaData().getDatabaseProductVersion();
  }

  @Override
  public LockedFence hold(Connection connection, String scope, GrantId grant, IdleLimit idle)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(table.sql(HOLD))) {
      statement.setString(1, scope);
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next()
            ? new LockedFence(
                Optional.of(FenceTable.record(rows)), String.valueOf(rows.getString(7)))
            : new LockedFence(Optional.empty(), "");
      }
    }
  }

  @Override
  public EvictionReach evictionReach(Connection claims) throws SQLException {
    return UnnamedStatements.isTrue(claims, IS_ADMIN)
        ? EvictionReach.ALL
        : EvictionReach.none(
            "the user that claims is not an administrator", "Run ALTER USER … ADMIN TRUE.");
  }

  @Override
  public String tableSchema(Connection connection) throws SQLException {
    return Objects.requireNonNullElse(connection.getSchema(), "");
  }

  @Override
  public boolean has(Trait trait) {
    return trait == Trait.LOCKS_EXCLUDE || trait == Trait.ISOLATION_CHANGE_COMMITS;
  }

  @Override
  public boolean commitsImplicitly(String sql) {
    return SqlCommands.isDefinition(sql) || SqlCommands.isTemporaryDefinition(sql);
  }

  @Override
  public boolean survives(Connection connection, LockedFence held, SQLException error)
      throws SQLException {
    return isStillHeld(connection, held);
  }

  /** In H2, every DDL statement commits and a deadlock rolls back, and the session continues. */
  @Override
  public boolean isStillHeld(Connection connection, LockedFence held) throws SQLException {
    return held.transaction().equals(transaction(connection));
  }

  /** The current transaction's id; empty if it has neither changed nor locked anything. */
  private static String transaction(Connection connection) throws SQLException {
    return Objects.requireNonNullElse(
        UnnamedStatements.column(connection, "SELECT TRANSACTION_ID()").getFirst(), "");
  }

  /** H2 assigns a transaction id at the first change. */
  @Override
  public boolean hasWritten(Connection connection) throws SQLException {
    return !transaction(connection).isEmpty();
  }

  /**
   * In H2, a commit succeeds even if {@code ABORT_SESSION} has just rolled the transaction back, so
   * this checks afterwards that the session is still alive.
   */
  @Override
  public void confirmCommit(Connection connection) throws SQLException {
    try {
      var _ = UnnamedStatements.column(connection, "SELECT SESSION_ID()");
    } catch (SQLException e) {
      throw new SQLException(
          "the session ended at about the time of the commit: " + e.getMessage(),
          SqlStates.COMPLETION_UNKNOWN,
          e);
    }
  }

  @Override
  public ClaimStart startClaim(Connection connection, String scope) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(table.sql(START_CLAIM))) {
      statement.setString(1, scope);
      try (ResultSet rows = statement.executeQuery()) {
        if (!rows.next()) {
          return new ClaimStart(Optional.empty(), 0, List.of());
        }
        FenceRecord row = FenceTable.record(rows);
        int session = rows.getInt(7);
        return new ClaimStart(
            Optional.of(row), session, shortenLockWait(connection, rows.getInt(8)));
      }
    }
  }

  /**
   * H2 ignores a cancellation while it waits for a row lock. If the connection's lock timeout is
   * already this short, each claim saves two statements.
   */
  private static List<String> shortenLockWait(Connection connection, int beforeMillis)
      throws SQLException {
    if (beforeMillis <= LOCK_WAIT_MILLIS) {
      return List.of();
    }
    UnnamedStatements.execute(connection, "SET LOCK_TIMEOUT " + LOCK_WAIT_MILLIS);
    return List.of("SET LOCK_TIMEOUT " + beforeMillis);
  }

  /**
   * H2 writes a commit to disk up to {@code WRITE_DELAY} (half a second) after acknowledging it.
   * The update, the commit and the sync are sent together, because every further message adds a
   * round trip to a failover.
   */
  @Override
  public String committing(String update) {
    return update + "; COMMIT; " + SYNC;
  }

  /** A rejection of the update precedes the commit; any other failure may come after it. */
  @Override
  public RaiseOutcome afterFailure(SQLException failure) {
    if (isRefusedSync(failure)) {
      return RaiseOutcome.YES;
    }
    boolean refused =
        SqlStates.isRetryable(failure)
            || SqlStates.isNoSuchTable(failure)
            || failure.getErrorCode() == TABLE_RIGHTS_REQUIRED;
    return refused ? RaiseOutcome.NO : RaiseOutcome.UNKNOWN;
  }

  @Override
  public void makeDurable(Statement statement) throws SQLException {
    try {
      statement.execute(SYNC);
    } catch (SQLException e) {
      if (!isRefusedSync(e)) {
        throw e;
      }
    }
  }

  private boolean isRefusedSync(SQLException failure) {
    if (failure.getErrorCode() != ADMIN_RIGHTS_REQUIRED) {
      return false;
    }
    if (WARNED_OF_DURABILITY.compareAndSet(false, true)) {
      LOG.log(
          Level.WARNING,
          "A claim could not be flushed to disk, so a crash of H2 before its next delayed"
              + " write can lose it. To allow CHECKPOINT SYNC, run ALTER USER … ADMIN TRUE.");
    }
    return true;
  }

  @Override
  public Set<BlockingSession> endHolders(
      Connection connection, int waiting, String scope, long token) throws SQLException {
    requireAdmin(connection);
    Set<BlockingSession> found = new LinkedHashSet<>();
    try (PreparedStatement statement = connection.prepareStatement(table.sql(END_HOLDERS))) {
      statement.setInt(1, waiting);
      statement.setString(2, scope);
      statement.setLong(3, token);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          found.add(new BlockingSession("session " + rows.getInt(1), rows.getBoolean(2)));
        }
      }
    }
    return found;
  }

  @Override
  public String missingRight(SQLException refusal) {
    return refusal.getErrorCode() == ADMIN_RIGHTS_REQUIRED
        ? "ALTER USER … ADMIN TRUE for the user that claims (ABORT_SESSION needs it)"
        : "";
  }

  /** Without the privilege, H2 shows a user only its own session, which looks like no blocker. */
  private static void requireAdmin(Connection connection) throws SQLException {
    if (!UnnamedStatements.isTrue(connection, IS_ADMIN)) {
      throw new SQLException(
          "the user may not end another session",
          String.valueOf(ADMIN_RIGHTS_REQUIRED),
          ADMIN_RIGHTS_REQUIRED);
    }
  }
}
