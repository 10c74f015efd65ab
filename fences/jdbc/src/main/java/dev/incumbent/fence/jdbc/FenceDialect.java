package dev.incumbent.fence.jdbc;

import dev.incumbent.fence.jdbc.ServerIdentities.ServerIdentity;
import dev.incumbent.fencing.GrantId;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The SQL and behaviour that differ between databases.
 *
 * <p>Threads: thread-safe; one instance serves all connections of a fence. Every method blocks on
 * the database.
 */
sealed interface FenceDialect
    permits PostgresFenceDialect, H2FenceDialect, SqliteFenceDialect, MysqlFenceDialect {
  /** The table, in the schema that this instance was created for. */
  FenceTable table();

  /** The statement that makes the table, if it is not there. */
  String ddl();

  /** The server's own name and version. */
  String version(Connection connection) throws SQLException;

  /** Whether that is the real product, and not one that speaks its protocol. */
  boolean isGenuine(String version);

  /**
   * Locks the fence row against claims until the transaction ends, then reads it. The limit applies
   * only where {@link #limitsIdling}.
   *
   * @param grant the writer's own (S-6), which the transaction presents to protected tables
   */
  LockedFence hold(Connection connection, String scope, GrantId grant, IdleLimit idle)
      throws SQLException;

  /**
   * As {@link #hold}; but in a transaction in which the database refuses every write the row is
   * only read: there is nothing to fence, and some databases lock no row then.
   *
   * @param mayBeReadOnly whether it may be one although the driver does not know of it
   */
  default LockedFence holdOrRead(
      Connection connection, String scope, GrantId grant, IdleLimit idle, boolean mayBeReadOnly)
      throws SQLException {
    return hold(connection, scope, grant, idle);
  }

  /**
   * As {@link #holdOrRead}, for a transaction that consists of one {@linkplain
   * SqlCommands#isDataStatement data statement} and is rolled back if that fails. It cannot end
   * unnoticed, so it needs no marker for {@link #isStillHeld}.
   */
  default LockedFence holdForOneStatement(
      Connection connection, String scope, GrantId grant, IdleLimit idle) throws SQLException {
    return holdOrRead(connection, scope, grant, idle, false);
  }

  /** Whether {@link #hold} can have the server end a transaction that stays idle. */
  default boolean limitsIdling() {
    return false;
  }

  /** Whether {@link #endHolders} can tell a holder of the row from any other writer. */
  default boolean identifiesHolders() {
    return true;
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

  /** Whether two transactions cannot {@link #hold} one row at a time. */
  default boolean locksExclude() {
    return false;
  }

  /** Whether the statement commits, and so releases the lock, before it takes effect. */
  default boolean commitsImplicitly(String sql) {
    return false;
  }

  /** Whether a change of the isolation level commits the open transaction. */
  default boolean commitsAtIsolationChange() {
    return false;
  }

  /**
   * Whether the transaction of {@code held} is still open directly after one of its statements has
   * failed. Unlike {@link #isStillHeld}, this leaves the transaction's savepoints intact, and it
   * can mistake a later transaction for that one.
   */
  default boolean survives(Connection connection, LockedFence held, SQLException error)
      throws SQLException {
    return true;
  }

  /** Whether the connection is in a transaction with changes that are not committed. */
  boolean hasWritten(Connection connection) throws SQLException;

  /**
   * Whether the transaction in which {@code held} was locked is still the current one: the work may
   * have ended it, through the connection behind its statement or by a statement. Always true where
   * {@link #commit} finds that out itself.
   */
  default boolean isStillHeld(Connection connection, LockedFence held) throws SQLException {
    return true;
  }

  /**
   * Commits, and returns true when the transaction surely took effect, as durably as the database
   * was told to make it.
   *
   * @return false if it found another transaction than that of {@code held}, and did not commit
   * @throws CommitInDoubt if {@link #wasRolledBack} can tell more
   */
  boolean commit(Connection connection, LockedFence held) throws SQLException;

  /** Whether the transaction of a {@link CommitInDoubt} is known to have been rolled back. */
  default boolean wasRolledBack(Connection other, String transaction) throws SQLException {
    return false;
  }

  /** Whether another server can take over the database's address. */
  default boolean canFailOver() {
    return false;
  }

  /** Asks which server this is. The query waits for no lock. */
  default ServerIdentity identify(Connection connection) throws SQLException {
    return new ServerIdentity("", true, true);
  }

  /** The number by which this database knows the connection's session. */
  int sessionId(Connection connection) throws SQLException;

  /**
   * Reads the row and prepares the connection for a claim. A wait for a lock must end soon, by
   * cancellation or by a timeout after which it is retried. Where the database allows it, the
   * connection's commits must be on disk before they are visible.
   */
  ClaimStart startClaim(Connection connection, String scope) throws SQLException;

  /**
   * The update of the fence row, durable when it has returned. Sent in autocommit mode it commits
   * by itself: between the lock and the commit there is no moment at which this process could be
   * paused. It answers with one row, or one row's count, if it changed that.
   */
  String committing(String update);

  /**
   * A durable {@link FenceTable#RAISE} that changes nothing instead of waiting for a lock, and so
   * needs no earlier read and no eviction. Empty if the database has none.
   */
  default Optional<String> raiseIfFree() {
    return Optional.empty();
  }

  /** See {@link dev.incumbent.fencing.internal.SqlFence#findLockQuery}. */
  default Optional<String> findLockQuery() {
    return Optional.empty();
  }

  /** Fails if the database answered {@link #committing} without having made it durable. */
  void requireDurable(Statement committed) throws SQLException;

  /** What a failure of {@link #committing} or {@link #requireDurable} leaves of the update. */
  RaiseOutcome afterFailure(SQLException failure);

  /**
   * Returns when what this statement's connection sees committed survives a crash of the database,
   * and its failover to a synchronous standby. That it is seen proves neither.
   *
   * @param statement any, of a connection in autocommit mode; can be cancelled meanwhile
   */
  void makeDurable(Statement statement) throws SQLException;

  /**
   * Ends the sessions that hold the fence row for which {@code waiting} waits, if the committed
   * token is smaller than {@code token}: the check and the ending are one statement, where the
   * database has one for it.
   *
   * @return those found; empty if there is none, or the token is not smaller
   * @throws SQLException also if it may not, as {@link #missingRight} tells
   */
  Set<BlockingSession> endHolders(Connection connection, int waiting, String scope, long token)
      throws SQLException;

  /** How long to wait before {@link #endHolders} can tell something new. */
  default long lookAgainMillis() {
    return 10;
  }

  /** What to grant if this is the refusal of {@link #endHolders}; empty if it is not. */
  String missingRight(SQLException refusal);

  /**
   * How long a transaction that holds the row may stay idle.
   *
   * @param unless an {@link EvictionReach#condition}: where it holds, there is no limit
   */
  record IdleLimit(long millis, String unless) {}

  /**
   * The sessions that claims can end.
   *
   * @param condition an SQL expression, free of user input, that is true in such a session
   * @param obstacle why the other sessions cannot be ended
   * @param remedy a sentence that says what to change
   */
  record EvictionReach(String condition, String obstacle, String remedy) {
    static final String NO_SESSION = "1 = 0";
    static final EvictionReach ALL = new EvictionReach("1 = 1", "", "");

    static EvictionReach none(String obstacle, String remedy) {
      return new EvictionReach(NO_SESSION, obstacle, remedy);
    }
  }

  /**
   * Who held the fence row while a claim waited for it.
   *
   * @param name as the database names it
   * @param ended whether the database was told to end it, and said that it will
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

  /** Whether a statement that was to raise the fence row has. */
  enum RaiseOutcome {
    /** Its answer, or the database's refusal, says no. */
    NO,

    /** It is committed. */
    YES,

    /** There was no response: the row must be read again. */
    UNKNOWN
  }

  /**
   * What a claim learns with its first look, which is one statement where the database allows it:
   * each more is a round trip in the middle of a failover.
   *
   * @param row the committed fence row, read without a lock
   * @param session the number by which the database knows the connection's session; any if there is
   *     no row
   * @param undo the statements that undo what was set on the connection
   */
  record ClaimStart(Optional<FenceRecord> row, int session, List<String> undo) {}
}
