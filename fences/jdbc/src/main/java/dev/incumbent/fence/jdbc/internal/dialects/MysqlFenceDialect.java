package dev.incumbent.fence.jdbc.internal.dialects;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.coordinators.jdbc.internal.MysqlSettings;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;

/**
 * MySQL and MariaDB, with either driver. The check takes InnoDB's shared row lock and holds it
 * until the commit. Neither exposes transaction ids to all users, so a savepoint marks the
 * transaction that locked the row.
 *
 * <p>Keys are binary, because the collations of both ignore case or trailing spaces.
 *
 * <p>Source: MySQL's "InnoDB Locking Reads", "Statements That Cause an Implicit Commit",
 * "SAVEPOINT" and "The data_lock_waits Table"; MariaDB's "Information Schema INNODB_LOCK_WAITS
 * Table" and {@code trx0i_s.cc}.
 */
public final class MysqlFenceDialect implements FenceDialect {
  /**
   * Finds sessions through the transaction's table lock. A row lock is unreliable: a page split
   * recreates its locks under the session that caused the split.
   *
   * <p>The join order and the index restrict each lookup to one session, lock or table. A lookup by
   * the holder's transaction would list every row that it has locked.
   */
  private static final String MYSQL_HOLDERS =
      """
      SELECT /*+ MAX_EXECUTION_TIME(%s) */ DISTINCT STRAIGHT_JOIN session.PROCESSLIST_ID
        FROM performance_schema.threads AS waiting
        JOIN performance_schema.data_locks AS asked
          ON asked.THREAD_ID = waiting.THREAD_ID AND asked.LOCK_TYPE = 'TABLE'
        JOIN performance_schema.data_lock_waits AS waits
          ON waits.REQUESTING_ENGINE_TRANSACTION_ID = asked.ENGINE_TRANSACTION_ID
        JOIN performance_schema.data_locks AS held
          ON held.ENGINE_LOCK_ID = waits.BLOCKING_ENGINE_LOCK_ID
        JOIN performance_schema.data_locks AS owned FORCE INDEX (OBJECT_SCHEMA)
          ON owned.OBJECT_SCHEMA = held.OBJECT_SCHEMA AND owned.OBJECT_NAME = 'incumbent_fence'
         AND owned.ENGINE_TRANSACTION_ID = held.ENGINE_TRANSACTION_ID
         AND owned.LOCK_TYPE = 'TABLE'
        JOIN performance_schema.threads AS session ON session.THREAD_ID = owned.THREAD_ID
       WHERE waiting.PROCESSLIST_ID = ?
         AND held.LOCK_STATUS = 'GRANTED' AND held.OBJECT_NAME = 'incumbent_fence'
         AND (SELECT token FROM {table} WHERE scope = ?) < ?\
      """
          .formatted(SEARCH_MILLIS);

  /**
   * A waiter blocks only later waiters. All transactions that have not written share the id 0. The
   * quotes around the table's name depend on {@code sql_mode}.
   */
  private static final String MARIADB_HOLDERS =
      """
      SELECT DISTINCT holder.trx_mysql_thread_id
        FROM information_schema.INNODB_TRX AS waiting
        JOIN information_schema.INNODB_LOCK_WAITS AS waits
          ON waits.requesting_trx_id = waiting.trx_id
        JOIN information_schema.INNODB_LOCKS AS held ON held.lock_id = waits.blocking_lock_id
        JOIN information_schema.INNODB_TRX AS holder ON holder.trx_id = waits.blocking_trx_id
       WHERE waiting.trx_mysql_thread_id = ? AND waits.blocking_trx_id <> 0
         AND held.lock_table RLIKE '[.][`"]*incumbent_fence[`"]*$'
         AND waits.blocking_lock_id NOT IN
             (SELECT requested_lock_id FROM information_schema.INNODB_LOCK_WAITS)
         AND (SELECT token FROM {table} WHERE scope = ?) < ?\
      """;

  /** Fails without the privilege for {@link #MYSQL_HOLDERS}; false if performance_schema is off. */
  private static final String MYSQL_SEES_LOCKS =
      "SELECT @@GLOBAL.performance_schema, COUNT(*) FROM performance_schema.threads,"
          + " performance_schema.data_locks, performance_schema.data_lock_waits WHERE 1 = 0";

  private static final String MARIADB_SEES_LOCKS =
      "SELECT 1, COUNT(*) FROM information_schema.INNODB_TRX";

  /** A user may terminate the sessions with the same user name, from any host. */
  private static final String USER_NAME = "HEX(SUBSTRING_INDEX(USER(), '@', 1))";

  /** A row of {@code SHOW GRANTS} that allows ending the sessions of other users. */
  private static final Pattern ENDS_ANY_SESSION =
      Pattern.compile(
          "GRANT [A-Z_, ]*\\b(?:ALL PRIVILEGES|SUPER|CONNECTION[ _]ADMIN)\\b[A-Z_, ]* ON \\*\\.\\*");

  private static final Logger LOG = System.getLogger(MysqlFenceDialect.class.getName());

  private static final String DDL =
      """
      CREATE TABLE IF NOT EXISTS {table} (
        scope      VARBINARY(255) NOT NULL PRIMARY KEY,
        cluster_id VARBINARY(255) NOT NULL,
        election   VARBINARY(255) NOT NULL,
        token      BIGINT         NOT NULL CHECK (token BETWEEN 0 AND %s),
        grant_id   VARCHAR(32)    NOT NULL,
        claimed_at VARCHAR(32)
      ) ENGINE = InnoDB\
      """
          .formatted(FencingToken.MAX_VALUE);

  /** The current time as text, because the timestamp types of both store no time zone. */
  private static final String NOW = "DATE_FORMAT(UTC_TIMESTAMP(6), '%Y-%m-%dT%H:%i:%s.%fZ')";

  /** Some managed replicas set only {@code innodb_read_only}. */
  public static final String IS_WRITABLE =
      "CAST(@@GLOBAL.read_only AS CHAR) IN ('0', 'OFF')"
          + " AND CAST(@@GLOBAL.innodb_read_only AS CHAR) IN ('0', 'OFF')";

  /** The time and the uptime are both as of the statement's start, so the difference is fixed. */
  private static final String IDENTITY =
      "SELECT CONCAT_WS(' ', @@hostname, @@port, @@server_id,"
          + " CAST(UNIX_TIMESTAMP() - VARIABLE_VALUE AS SIGNED)), CONNECTION_ID()"
          + " FROM %s.global_status"
          + " WHERE VARIABLE_NAME = 'UPTIME' AND "
          + IS_WRITABLE;

  /** Replaces the savepoint's name for a transaction that needs no marker. */
  private static final String UNMARKED = "";

  private static final String START_CLAIM =
      "SELECT "
          + FenceTable.COLUMNS
          + ", "
          + IS_WRITABLE
          + ", CONNECTION_ID(), @@GLOBAL.innodb_flush_log_at_trx_commit IN (1, 3)"
          + " AND (@@GLOBAL.log_bin = 0 OR @@GLOBAL.sync_binlog = 1) FROM {table} WHERE scope = ?";

  /** Wire-compatible databases whose row locks behave differently. */
  private static final List<String> OTHERS =
      List.of("TiDB", "OceanBase", "Vitess", "SingleStore", "MemSQL", "StarRocks", "Doris");

  /** How long MariaDB serves queries of its lock tables from a shared cache. */
  private static final long SAME_ANSWER_MILLIS = 110;

  /** A deadlock, and a write conflict under MariaDB's {@code innodb_snapshot_isolation}. */
  private static final Set<Integer> ROLLS_BACK = Set.of(1213, 1020);

  private static final int ERROR_AT_COMMIT = 1180;
  private static final int IN_TRANSACTION = 1568;
  private static final int NO_SAVEPOINT = 1305;
  private static final int NO_SUCH_SESSION = 1094;
  private static final int NOT_OWN_SESSION = 1095;
  static final int READ_ONLY_TRANSACTION = 1792;

  /** Access denied to a database, a table, or an administrative command. */
  private static final Set<Integer> DENIED = Set.of(1044, 1142, 1227);

  private static final AtomicBoolean WARNED_OF_DURABILITY = new AtomicBoolean();

  private final FenceTable table;
  private final boolean isMariadb;
  private final MysqlRowLock lock;

  /**
   * The query for the sessions that hold the row. Its parameters are the waiting session, the
   * scope, and a token that must be higher than the committed one.
   */
  private final String holders;

  /** The privilege for that query. */
  private final String seesLocks;

  /** The privilege for ending another user's session, with its risk. */
  private final String endsOthers;

  /** False once a claim has found a server that no other primary can join. */
  private volatile boolean canJoinCluster = true;

  MysqlFenceDialect(Optional<String> schema, boolean isMariadb) {
    this.table = new FenceTable(schema, '`');
    this.isMariadb = isMariadb;
    this.lock = new MysqlRowLock(table, isMariadb);
    this.holders = isMariadb ? MARIADB_HOLDERS : MYSQL_HOLDERS;
    this.seesLocks =
        (isMariadb ? "GRANT PROCESS ON *.*" : "GRANT SELECT ON performance_schema.*")
            + " TO the user that claims";
    this.endsOthers =
        "GRANT CONNECTION%sADMIN ON *.* TO a separate user that only claims, never to the application's user, because it also allows %s"
            .formatted(
                isMariadb ? " " : "_",
                isMariadb ? "ending any session" : "writes to a read-only server");
  }

  public boolean isMariadb() {
    return isMariadb;
  }

  @Override
  public boolean has(Trait trait) {
    return switch (trait) {
      case FAILS_AFTER_COMMITS, FETCHES_LAZILY, XA_CANNOT_RESUME, CANCELS_BY_ID, SLOW_SEARCH ->
          true;
      default -> false;
    };
  }

  @Override
  public FenceTable table() {
    return table;
  }

  @Override
  public Optional<String> findLockQuery() {
    return lock.findLockQuery();
  }

  @Override
  public String ddl() {
    return table.sql(DDL);
  }

  @Override
  public String version(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      requireSinglePrimary(statement);
      try (ResultSet rows = statement.executeQuery("SELECT VERSION()")) {
        rows.next();
        return rows.getString(1);
      }
    }
  }

  private static MysqlSettings requireSinglePrimary(Statement statement) throws SQLException {
    MysqlSettings settings = MysqlSettings.read(statement);
    if (settings.isMultiPrimary()) {
      throw new RejectedException(
          Failure.of(
              FailureCode.REJECTED, "the fence cannot work: " + MysqlSettings.MULTI_PRIMARY));
    }
    return settings;
  }

  @Override
  public boolean canFailOver() {
    return true;
  }

  /** If a proxy rejects the query, the server stays unknown and the transaction stays usable. */
  @Override
  public ServerIdentity identify(Connection connection) throws SQLException {
    String query = IDENTITY.formatted(isMariadb ? "information_schema" : "performance_schema");
    try (Statement statement = UnnamedStatements.create(connection);
        ResultSet row = statement.executeQuery(query)) {
      if (!row.next()) {
        return new ServerIdentity("", false, true);
      }
      // A protocol-aware proxy sends its own connection id in the handshake.
      int session = (int) row.getLong(2);
      boolean isDirect =
          DriverConnections.findSessionId(connection)
              .map(it -> it.intValue() == session)
              .orElse(true);
      return new ServerIdentity(row.getString(1), false, isDirect);
    } catch (SQLException e) {
      if (SqlStates.isConnectionLost(e)) {
        throw e;
      }
      LOG.log(Level.DEBUG, "The database server did not identify itself", e);
      return new ServerIdentity("", false, true);
    }
  }

  @Override
  public boolean isStandby(Connection connection) throws SQLException {
    return UnnamedStatements.isTrue(connection, "SELECT NOT (" + IS_WRITABLE + ")");
  }

  @Override
  public String isPrimary() {
    return IS_WRITABLE;
  }

  @Override
  public boolean isGenuine(String version) {
    return OTHERS.stream().noneMatch(version::contains);
  }

  @Override
  public LockedFence hold(Connection connection, String scope, GrantId grant, IdleLimit idle)
      throws SQLException {
    return new LockedFence(lock.acquire(connection, scope, true), MysqlRowLock.SAVEPOINT);
  }

  @Override
  public LockedFence holdForOneStatement(
      Connection connection, String scope, GrantId grant, IdleLimit idle) throws SQLException {
    return isMariadb && connection.isReadOnly()
        ? holdOrRead(connection, scope, grant, idle, false)
        : new LockedFence(lock.acquire(connection, scope, false), UNMARKED);
  }

  /**
   * In a read-only transaction, MariaDB would lock the row without assigning a transaction id, so
   * no claim could find the session.
   */
  @Override
  public LockedFence holdOrRead(
      Connection connection, String scope, GrantId grant, IdleLimit idle, boolean mayBeReadOnly)
      throws SQLException {
    if (!isMariadb || !(mayBeReadOnly || connection.isReadOnly())) {
      return hold(connection, scope, grant, idle);
    }
    try {
      return lock.tryGetNumber(connection, scope)
          ? hold(connection, scope, grant, idle)
          : readAndMark(connection, scope);
    } catch (SQLException e) {
      if (e.getErrorCode() == READ_ONLY_TRANSACTION
          || UnnamedStatements.isTrue(connection, "SELECT @@SESSION.tx_read_only")) {
        return readAndMark(connection, scope);
      }
      if (!connection.isReadOnly()) {
        throw e;
      }
    }
    // MySQL's driver enforces read-only without telling MariaDB, so a function could still write.
    connection.setReadOnly(false);
    try {
      return hold(connection, scope, grant, idle);
    } finally {
      connection.setReadOnly(true);
    }
  }

  private LockedFence readAndMark(Connection connection, String scope) throws SQLException {
    Optional<FenceRecord> row = table.read(connection, scope);
    UnnamedStatements.execute(connection, "SAVEPOINT " + MysqlRowLock.SAVEPOINT);
    return new LockedFence(row, MysqlRowLock.SAVEPOINT);
  }

  @Override
  public LockedFence read(Connection connection, String scope) throws SQLException {
    return new LockedFence(
        isMariadb && connection.isReadOnly()
            ? table.read(connection, scope)
            : lock.select(connection, MysqlRowLock.READ, scope),
        UNMARKED);
  }

  /** A check after {@code SQL_CALC_FOUND_ROWS} would replace the result of {@code FOUND_ROWS()}. */
  @Override
  public boolean needsCheckFirst(String sql, boolean canRepeat) {
    return SqlCommands.controlsTransaction(sql)
        || sql.toUpperCase(Locale.ROOT).contains("SQL_CALC_FOUND_ROWS");
  }

  @Override
  public boolean hasSnapshotIsolation(Connection connection) throws SQLException {
    String variable = "SHOW VARIABLES LIKE 'innodb_snapshot_isolation'";
    return isMariadb && !UnnamedStatements.column(connection, variable).isEmpty();
  }

  /**
   * {@code START TRANSACTION} would commit an open transaction. A chained commit would leave a
   * read-only one to the connection's next user.
   */
  @Override
  public boolean tryMakeReadOnly(Connection connection) throws SQLException {
    if (UnnamedStatements.isTrue(connection, "SELECT @@completion_type = 'CHAIN'")
        || hasWritten(connection)) {
      return false;
    }
    UnnamedStatements.execute(connection, "START TRANSACTION READ ONLY");
    return true;
  }

  /** {@code SET TRANSACTION} fails inside a transaction that has read or written a table. */
  @Override
  public boolean hasWritten(Connection connection) throws SQLException {
    try {
      UnnamedStatements.execute(connection, "SET TRANSACTION READ WRITE");
      return false;
    } catch (SQLException e) {
      if (e.getErrorCode() == IN_TRANSACTION) {
        return true;
      }
      throw e;
    }
  }

  @Override
  public EvictionReach evictionReach(Connection claims) throws SQLException {
    try {
      if (!UnnamedStatements.isTrue(claims, isMariadb ? MARIADB_SEES_LOCKS : MYSQL_SEES_LOCKS)) {
        return EvictionReach.none("performance_schema is off", "Enable it.");
      }
    } catch (SQLException e) {
      if (!DENIED.contains(e.getErrorCode())) {
        throw e;
      }
      return EvictionReach.none(
          "the user that claims may not see which session holds a lock", seesLocks + ".");
    }
    if (UnnamedStatements.column(claims, "SHOW GRANTS").stream()
        .anyMatch(row -> ENDS_ANY_SESSION.matcher(row).lookingAt())) {
      return EvictionReach.ALL;
    }
    String user = UnnamedStatements.column(claims, "SELECT " + USER_NAME).getFirst();
    return new EvictionReach(
        USER_NAME + " = '" + user + "'",
        "the user that claims may not end the sessions of the user that writes",
        "Claim as the user that writes, or " + endsOthers + ".");
  }

  @Override
  public String tableSchema(Connection connection) throws SQLException {
    return UnnamedStatements.column(connection, table.sql("SELECT COALESCE(DATABASE(), {empty})"))
        .getFirst();
  }

  @Override
  public boolean commitsImplicitly(String sql) {
    return SqlCommands.isDefinition(sql);
  }

  /**
   * Whether other errors roll back depends on settings such as {@code innodb_rollback_on_timeout}.
   * A batch can continue after a rollback, in a new transaction.
   */
  @Override
  public boolean survives(Connection connection, LockedFence held, SQLException error)
      throws SQLException {
    if (ROLLS_BACK.contains(error.getErrorCode())) {
      return false;
    }
    return isMariadb
        ? UnnamedStatements.isTrue(connection, "SELECT @@in_transaction")
        : hasWritten(connection);
  }

  /** Every DDL statement commits and a deadlock rolls back, and the session continues. */
  @Override
  public boolean isStillHeld(Connection connection, LockedFence held) throws SQLException {
    if (held.transaction().equals(UNMARKED)) {
      return true;
    }
    try {
      UnnamedStatements.execute(connection, "RELEASE SAVEPOINT " + held.transaction());
      return true;
    } catch (SQLException e) {
      if (e.getErrorCode() == NO_SAVEPOINT) {
        return false;
      }
      throw e;
    }
  }

  /** Needs no short lock timeout, because a cancellation ends a lock wait immediately. */
  @Override
  public ClaimStart startClaim(Connection connection, String scope) throws SQLException {
    if (canJoinCluster) {
      try (Statement statement = connection.createStatement()) {
        canJoinCluster = requireSinglePrimary(statement).canJoinCluster();
      }
    }
    try (PreparedStatement statement = connection.prepareStatement(table.sql(START_CLAIM))) {
      statement.setString(1, scope);
      try (ResultSet rows = statement.executeQuery()) {
        if (!rows.next()) {
          return new ClaimStart(Optional.empty(), 0, List.of());
        }
        if (!rows.getBoolean(9) && WARNED_OF_DURABILITY.compareAndSet(false, true)) {
          LOG.log(
              Level.WARNING,
              "The database acknowledges commits before they are on disk, so a crash of"
                  + " its host can lose a claim. Set innodb_flush_log_at_trx_commit = 1 and"
                  + " sync_binlog = 1.");
        }
        return new ClaimStart(
            Optional.of(MysqlRowLock.record(rows)), (int) rows.getLong(8), List.of());
      }
    }
  }

  @Override
  public String committing(String update) {
    return update.replace("CURRENT_TIMESTAMP", NOW);
  }

  /**
   * A statement cannot be interrupted once it is committing. But MySQL's driver can report a
   * cancellation, without an SQL state, for a statement that has just succeeded.
   */
  @Override
  public RaiseOutcome afterFailure(SQLException failure) {
    boolean told =
        failure.getSQLState() != null
            && failure.getErrorCode() != ERROR_AT_COMMIT
            && !SqlStates.isConnectionLost(failure);
    return told ? RaiseOutcome.NO : RaiseOutcome.UNKNOWN;
  }

  @Override
  public boolean isLocked(Connection connection, String scope) throws SQLException {
    return lock.isLocked(connection, scope);
  }

  @Override
  public void makeDurable(Statement statement) {}

  /**
   * {@inheritDoc}
   *
   * <p>Uses two statements, because {@code KILL} accepts no subquery. A session that releases the
   * row between them is still terminated.
   */
  @Override
  public Set<BlockingSession> endHolders(
      Connection connection, int waiting, String scope, long token) throws SQLException {
    Set<BlockingSession> found = new LinkedHashSet<>();
    for (long session : holders(connection, waiting, scope, token)) {
      String name = "session " + session;
      if (MysqlCommits.isCommitting(connection, session, isMariadb)) {
        found.add(new BlockingSession(name + " (committing)", false));
      } else if (session == 0) {
        // A prepared XA transaction whose session has ended.
        found.add(new BlockingSession(name, false));
      } else if (kill(connection, session) || !isMariadb) {
        // MariaDB's cached view can name a session that is gone, and that held another row.
        found.add(new BlockingSession(name, true));
      }
    }
    return found;
  }

  /**
   * On another server, the same ids are those of unrelated sessions. Only a transaction keeps a
   * proxy on one server. After a failure, that transaction is still open.
   */
  @Override
  public Set<BlockingSession> endHoldersOn(
      String server, Connection connection, int waiting, String scope, long token)
      throws SQLException {
    connection.setAutoCommit(false);
    if (connection.getTransactionIsolation() == Connection.TRANSACTION_SERIALIZABLE) {
      // The search would lock the row to read its token, and so queue behind the claim.
      UnnamedStatements.execute(connection, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
    }
    UnnamedStatements.execute(connection, "START TRANSACTION");
    boolean isSame = identify(connection).primary().equals(server);
    Set<BlockingSession> found = isSame ? endHolders(connection, waiting, scope, token) : Set.of();
    connection.setAutoCommit(true);
    return found;
  }

  private List<Long> holders(Connection connection, int waiting, String scope, long token)
      throws SQLException {
    List<Long> found = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(table.sql(holders))) {
      statement.setLong(1, Integer.toUnsignedLong(waiting));
      statement.setString(2, scope);
      statement.setLong(3, token);
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          found.add(rows.getLong(1));
        }
      }
    }
    return found;
  }

  /** Returns false if there is no such session. */
  private static boolean kill(Connection connection, long session) throws SQLException {
    try {
      // Without "+ 0", ProxySQL would close the client to which it has given that id itself.
      UnnamedStatements.execute(connection, "KILL " + session + " + 0");
      return true;
    } catch (SQLException e) {
      if (e.getErrorCode() != NO_SUCH_SESSION) {
        throw e;
      }
      return false;
    }
  }

  /**
   * MariaDB refreshes its lock tables only after 100 ms without a query. The interval is
   * randomized, so that several claims do not keep each other's view stale.
   */
  @Override
  public long lookAgainMillis() {
    return isMariadb
        ? ThreadLocalRandom.current().nextLong(SAME_ANSWER_MILLIS, 3 * SAME_ANSWER_MILLIS)
        : FenceDialect.super.lookAgainMillis();
  }

  @Override
  public String missingRight(SQLException refusal) {
    if (refusal.getErrorCode() == NOT_OWN_SESSION) {
      return endsOthers;
    }
    return DENIED.contains(refusal.getErrorCode()) ? seesLocks : "";
  }
}
