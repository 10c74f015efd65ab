package dev.incumbent.fence.jdbc.internal.dialects;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.internal.drivers.PgpoolProbe;
import dev.incumbent.fencing.GrantId;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The SQL and behaviour that differ between databases.
 *
 * <p>Threads: thread-safe; one instance serves all connections of a fence. Every method blocks on
 * the database.
 */
public sealed interface FenceDialect
    permits PostgresFenceDialect, H2FenceDialect, SqliteFenceDialect, MysqlFenceDialect {
  /**
   * MySQL ends a search for holders after this time. One that takes longer has probably lost its
   * connection.
   */
  long SEARCH_MILLIS = 10_000;

  /** What a database or its driver does, where the remedy is not the dialect's own SQL. */
  enum Trait {
    /** A writer has the database's only lock already, and no claim can end it. */
    SINGLE_WRITER,
    /** The lock of {@link #hold} is exclusive, so transactions cannot share a row. */
    LOCKS_EXCLUDE,
    /** {@link #hold} can set a timeout after which the server ends an idle transaction. */
    LIMITS_IDLING,
    /** A change of the isolation level commits the open transaction. */
    ISOLATION_CHANGE_COMMITS,
    /** Some statements must precede the check, which would fix their snapshot. */
    HAS_PRELUDE,
    /** A {@code Blob} or {@code Clob} writes to the database without a statement. */
    LARGE_OBJECTS_WRITE,
    /** In a transaction, a procedure cannot commit, and a failed call leaves no work. */
    ATOMIC_CALLS,
    /** A call that is rejected inside a transaction may have committed, and cannot be repeated. */
    FAILS_AFTER_COMMITS,
    /** The driver starts no new transaction after one that SQL text or an error has ended. */
    DRIVER_MISSES_ENDS,
    /** The driver follows a transaction that SQL text has started. */
    DRIVER_SEES_BEGIN,
    /** The driver reads warnings and streamed rows on demand, which a commit would precede. */
    FETCHES_LAZILY,
    /** An XA branch that has ended cannot run another statement. */
    XA_CANNOT_RESUME,
    /** A statement is cancelled from another session, by its id. */
    CANCELS_BY_ID,
    /** {@link #endHolders} can take up to {@link #SEARCH_MILLIS}. */
    SLOW_SEARCH
  }

  boolean has(Trait trait);

  /** The table, in the schema that this instance was created for. */
  FenceTable table();

  /** The statement that creates the table if it does not exist. */
  default String ddl() {
    return table().sql(FenceTable.DDL);
  }

  /** Whether {@link #ddl} must not run, because a new table would hide one that is in use. */
  default boolean isTableOnPath(Connection connection) throws SQLException {
    return false;
  }

  /** The server's own name and version. */
  String version(Connection connection) throws SQLException;

  /** Whether the version is the real product's, rather than a wire-compatible database's. */
  default boolean isGenuine(String version) {
    return true;
  }

  /**
   * Locks the fence row against claims until the transaction ends, then reads it. The limit applies
   * only with {@link Trait#LIMITS_IDLING}.
   *
   * @param grant the writer's own (S-6), which the transaction presents to protected tables
   */
  LockedFence hold(Connection connection, String scope, GrantId grant, IdleLimit idle)
      throws SQLException;

  /**
   * Like {@link #hold}, but a read-only transaction only reads the row: it has no writes to fence,
   * and some databases do not let it lock a row.
   *
   * @param mayBeReadOnly whether the transaction may be read-only without the driver's knowledge
   */
  default LockedFence holdOrRead(
      Connection connection, String scope, GrantId grant, IdleLimit idle, boolean mayBeReadOnly)
      throws SQLException {
    return hold(connection, scope, grant, idle);
  }

  /**
   * Like {@link #holdOrRead}, for a transaction that consists of one {@linkplain
   * SqlCommands#isDataStatement data statement} and is rolled back if that fails. It cannot end
   * unnoticed, so it needs no marker for {@link #isStillHeld}.
   */
  default LockedFence holdForOneStatement(
      Connection connection, String scope, GrantId grant, IdleLimit idle) throws SQLException {
    return holdOrRead(connection, scope, grant, idle, false);
  }

  /** Reads the row in a transaction that cannot write. Accepts a standby as {@link #holdOrRead}. */
  default LockedFence read(Connection connection, String scope) throws SQLException {
    return new LockedFence(table().read(connection, scope), "");
  }

  /**
   * Whether a task's SQL in autocommit mode cannot share a transaction with a check after it.
   *
   * @param canRepeat whether it can run again if the server rejects it in that transaction
   */
  default boolean needsCheckFirst(String sql, boolean canRepeat) {
    return SqlCommands.controlsTransaction(sql);
  }

  /**
   * Like {@link #hold}, directly before the commit of a task's transaction, which needs no marker.
   *
   * @return empty if this session cannot lock the row, as on a replica or in another database. The
   *     transaction can still commit
   */
  default Optional<FenceRecord> holdForTask(
      Connection connection, String scope, GrantId grant, IdleLimit idle, TaskLock lock)
      throws SQLException {
    try {
      return lock == TaskLock.NEVER || (lock == TaskLock.IF_WRITTEN && has(Trait.SINGLE_WRITER))
          ? table().read(connection, scope)
          : holdForOneStatement(connection, scope, grant, idle).row();
    } catch (SQLException e) {
      if (SqlStates.isOutOfReach(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /**
   * Checks a task and commits, in one round trip.
   *
   * @param caller as for {@link #commit}
   * @return false if the transaction is unchanged, and needs {@link #holdForTask}
   * @throws SQLException the commit's own error, unless the transaction is still open
   */
  default boolean tryCommitForTask(
      Connection connection, String scope, FencedWriter writer, Wrapper caller)
      throws SQLException {
    return false;
  }

  /** Which sessions a claim on this connection can end. Does not need the table. */
  EvictionReach evictionReach(Connection claims) throws SQLException;

  /**
   * Other users that are connected now and could claim, but could not end a session of this
   * connection's user. They may be other replicas.
   */
  default List<String> blockedPeers(Connection claims) throws SQLException {
    return List.of();
  }

  /** Some ordinary users that may use the fence, and whose sessions are beyond this reach. */
  default List<String> unreachableWriters(Connection claims, EvictionReach reach)
      throws SQLException {
    return List.of();
  }

  /** The probe of the claims' data source; empty if Pgpool-II cannot serve this database. */
  default Optional<PgpoolProbe> findPgpool() {
    return Optional.empty();
  }

  /** Whether the server has MariaDB's {@code innodb_snapshot_isolation}, on or off. */
  default boolean hasSnapshotIsolation(Connection connection) throws SQLException {
    return false;
  }

  /** The schema in which this connection looks for the unqualified table; empty if unknown. */
  default String tableSchema(Connection connection) throws SQLException {
    return "";
  }

  /**
   * Other schemas with a table of the same name, if the connection's search path was left to the
   * server, where it can differ from replica to replica.
   */
  default List<String> rivalSchemas(Connection connection) throws SQLException {
    return List.of();
  }

  /** Whether the statement commits, and so releases the lock, before it takes effect. */
  default boolean commitsImplicitly(String sql) {
    return false;
  }

  /**
   * Whether the transaction of {@code held} is still open directly after one of its statements has
   * failed. Unlike {@link #isStillHeld}, this leaves the transaction's savepoints intact, and it
   * can mistake a later transaction for that one.
   */
  default boolean survives(Connection connection, LockedFence held, SQLException error)
      throws SQLException {
    return !restartIfEnded(connection);
  }

  /**
   * Returns true, in a new transaction, if an error has ended the last one unknown to the driver.
   */
  default boolean restartIfEnded(Connection connection) throws SQLException {
    return false;
  }

  /**
   * Makes the server reject every write until the transaction ends, even that of a function.
   * Returns false, without an effect, if that is impossible.
   */
  default boolean tryMakeReadOnly(Connection connection) throws SQLException {
    return false;
  }

  /** Whether the connection is in a transaction with uncommitted changes. */
  boolean hasWritten(Connection connection) throws SQLException;

  /** Whether a transaction has outlasted the {@code rollback()} that was just called. */
  default boolean hasIgnoredRollback(Connection connection) throws SQLException {
    boolean isOpen = hasWritten(connection);
    // The query may have started a transaction.
    connection.rollback();
    return isOpen;
  }

  /**
   * Whether the transaction that locked {@code held} is still the current one. The work may have
   * ended it with SQL text, or through a statement's underlying connection. Always true if {@link
   * #commit} detects that itself.
   */
  default boolean isStillHeld(Connection connection, LockedFence held) throws SQLException {
    return true;
  }

  /**
   * Commits, and returns true once the commit is confirmed, with the configured durability.
   *
   * @param caller the connection or statement that gets the warnings of a commit sent as SQL
   * @return false, without committing, if the current transaction is not that of {@code held}
   * @throws CommitInDoubt if the outcome is unknown, but {@link #wasRolledBack} may resolve it
   */
  default boolean commit(Connection connection, LockedFence held, Wrapper caller)
      throws SQLException {
    connection.commit();
    confirmCommit(connection);
    return true;
  }

  /** Throws if a claim may have rolled back the transaction whose commit has just succeeded. */
  default void confirmCommit(Connection connection) throws SQLException {}

  /** Whether the transaction of a failed commit is known to have been rolled back. */
  default boolean wasRolledBack(Connection other, String transaction) throws SQLException {
    return false;
  }

  /** Whether another server can take over the database's address. */
  default boolean canFailOver() {
    return false;
  }

  /** Queries the server's identity, without waiting for any lock. */
  default ServerIdentity identify(Connection connection) throws SQLException {
    return new ServerIdentity("", true, true);
  }

  /** Whether the server is a read-only replica now; a cached identity can predate a promotion. */
  default boolean isStandby(Connection connection) throws SQLException {
    return false;
  }

  /** An SQL condition that is false on a standby, where a confirmation commits nothing. */
  default String isPrimary() {
    return "1 = 1";
  }

  /** A read of the row with a commit that a deposed primary cannot complete, if there is one. */
  default Optional<String> findConfirmingRead() {
    return Optional.empty();
  }

  /**
   * Reads the row and prepares the connection for a claim. A wait for a lock must end soon, by
   * cancellation or by a timeout after which it is retried. Where the database allows it, the
   * connection's commits must be on disk before they are visible.
   */
  ClaimStart startClaim(Connection connection, String scope) throws SQLException;

  /**
   * Turns an update of the fence row into one that is durable when it returns. In autocommit mode
   * it commits by itself, so this process cannot be paused between the lock and the commit. If it
   * changed the row, it returns one row or an update count of 1.
   */
  String committing(String update);

  /**
   * A durable {@link FenceTable#RAISE} that changes nothing instead of waiting for a lock, and so
   * needs no earlier read and no eviction. Empty if the database has none.
   */
  default Optional<String> raiseIfFree() {
    return Optional.empty();
  }

  /** Whether a claim that {@link #raiseIfFree} has not completed would wait; false if unknown. */
  default boolean isLocked(Connection connection, String scope) throws SQLException {
    return raiseIfFree().isPresent();
  }

  /**
   * A statement and a semicolon to send ahead of a write to the fence table, in the same request
   * and transaction. Empty if connections like this one need none.
   */
  default String changePrefix(Connection claims) throws SQLException {
    return "";
  }

  /** See {@link dev.incumbent.fencing.internal.SqlFence#findLockQuery}. */
  default Optional<String> findLockQuery() {
    return Optional.empty();
  }

  /** Throws if the response to {@link #committing} shows that the commit may not be durable. */
  default void requireDurable(Statement committed) throws SQLException {}

  /** The update's outcome after {@link #committing} or {@link #requireDurable} has failed. */
  RaiseOutcome afterFailure(SQLException failure);

  /**
   * Waits until the commits that the connection can see would survive a database crash, or a
   * failover to a synchronous standby. Being visible guarantees neither.
   *
   * @param statement any statement of a connection in autocommit mode; another thread may cancel it
   */
  void makeDurable(Statement statement) throws SQLException;

  /**
   * Like {@link #makeDurable}, for the set-up and the pre-flight checks. Every start runs them, so
   * they avoid a write that change data capture would deliver. The table must exist.
   */
  default void makeSetUpDurable(Statement statement) throws SQLException {
    makeDurable(statement);
  }

  /**
   * Terminates the sessions that hold the fence row for which session {@code waiting} waits, if the
   * committed token is lower than {@code token}. Where the database allows it, one statement does
   * both the check and the termination.
   *
   * @return the sessions found; empty if there are none, or the token is not lower
   * @throws SQLException also for a missing privilege, which {@link #missingRight} names
   */
  Set<BlockingSession> endHolders(Connection connection, int waiting, String scope, long token)
      throws SQLException;

  /** Like {@link #endHolders}, in autocommit mode, for a session that waits on {@code server}. */
  default Set<BlockingSession> endHoldersOn(
      String server, Connection connection, int waiting, String scope, long token)
      throws SQLException {
    return endHolders(connection, waiting, scope, token);
  }

  /** How long to wait before {@link #endHolders} can return new information. */
  default long lookAgainMillis() {
    return 10;
  }

  /** The privilege to grant if this error of {@link #endHolders} is a denial; otherwise empty. */
  String missingRight(SQLException refusal);

  /** How long a transaction that holds the row may stay idle, unless the rule allows more. */
  record IdleLimit(long millis, IdleRule rule) {}

  /**
   * What a session is allowed because claims can end it, as SQL expressions.
   *
   * @param unless true if it needs no idle limit
   * @param minimum the least limit, in milliseconds
   */
  record IdleRule(String unless, String minimum) {
    public static final IdleRule STRICT = new IdleRule(EvictionReach.NO_SESSION, "0");
  }

  /**
   * The sessions that claims can end.
   *
   * @param condition an SQL expression, free of user input, that is true in such a session
   * @param obstacle why the other sessions cannot be ended
   * @param remedy a sentence that says what to change
   * @param isPooled whether claims go through a pooler
   */
  record EvictionReach(String condition, String obstacle, String remedy, boolean isPooled) {
    /**
     * A full pooler has no connection for a claim, and 0.13.0's claim can miss its holder there.
     */
    private static final int POOLED_IDLE_MILLIS = 60_000;

    public static final String NO_SESSION = "1 = 0";
    static final EvictionReach ALL = new EvictionReach("1 = 1", "", "");

    EvictionReach(String condition, String obstacle, String remedy) {
      this(condition, obstacle, remedy, false);
    }

    public IdleRule idleRule() {
      return isPooled
          ? new IdleRule(
              NO_SESSION, "CASE WHEN " + condition + " THEN " + POOLED_IDLE_MILLIS + " ELSE 0 END")
          : new IdleRule(condition, "0");
    }

    public static EvictionReach none(String obstacle, String remedy) {
      return new EvictionReach(NO_SESSION, obstacle, remedy);
    }
  }

  /**
   * A session that held the fence row while a claim waited for it.
   *
   * @param name the database's name for it
   * @param ended whether the database accepted the request to terminate it
   */
  record BlockingSession(String name, boolean ended) {}

  /**
   * A fence row under lock.
   *
   * @param row absent if the scope was never created
   * @param transaction the database's name for the transaction that holds the lock; empty where it
   *     is not needed
   * @param server the primary that holds the lock, as {@link #identify} names it; empty if unknown
   */
  record LockedFence(Optional<FenceRecord> row, String transaction, String server) {
    LockedFence(Optional<FenceRecord> row, String transaction) {
      this(row, transaction, "");
    }
  }

  /**
   * The server that a connection leads to.
   *
   * @param primary unique to a server and its start time; empty for a standby
   * @param isFixed whether the connection can never move to another server
   * @param isDirect false if it can move without an error, as it can behind a pooler
   */
  record ServerIdentity(String primary, boolean isFixed, boolean isDirect, long nanos) {
    ServerIdentity(String primary, boolean isFixed, boolean isDirect) {
      this(primary, isFixed, isDirect, System.nanoTime());
    }
  }

  /** When the check of a task locks the row, instead of only reading it. */
  enum TaskLock {
    NEVER,

    /** Unless the database knows that the transaction has not written. */
    IF_WRITTEN,

    /** Statements can follow in the transaction. */
    ALWAYS
  }

  /** Whether an update of the fence row took effect. */
  enum RaiseOutcome {
    /** It changed no row, or the database rejected it. */
    NO,

    /** It is committed. */
    YES,

    /** There was no response: the row must be read again. */
    UNKNOWN
  }

  /**
   * The result of a claim's first read. That is one statement where the database allows it, because
   * every further one adds a round trip to a failover.
   *
   * @param row the committed fence row, read without a lock
   * @param session the id of the connection's session; arbitrary if there is no row, and 0 if a
   *     pooler may send the next statement to another
   * @param undo the statements that restore the connection's settings
   */
  record ClaimStart(Optional<FenceRecord> row, int session, List<String> undo) {}
}
