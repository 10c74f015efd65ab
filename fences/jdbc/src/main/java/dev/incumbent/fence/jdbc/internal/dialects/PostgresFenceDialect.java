package dev.incumbent.fence.jdbc.internal.dialects;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.coordinators.jdbc.internal.OtherSchemas;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.TableProtection;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import dev.incumbent.fence.jdbc.internal.drivers.PgpoolProbe;
import dev.incumbent.fence.jdbc.internal.drivers.PostgresDriver;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.GrantId;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.sql.Wrapper;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL.
 *
 * <p>Source: "Explicit Locking" (row-level lock conflicts), "System Administration Functions", and
 * {@code src/backend/access/heap/README.tuplock} for who waits for whom.
 */
public final class PostgresFenceDialect implements FenceDialect {
  public static final String START_TIME =
      "(extract(epoch FROM pg_postmaster_start_time()) * 1000000)::bigint::text";

  /**
   * The format arguments are those of an {@link IdleRule}. The locking statement also sets the
   * timeout, so that no pause can come between the two. An existing shorter timeout is kept; 0
   * means none. The last two settings are for {@link TableProtection}.
   */
  private static final String HOLD =
      "SELECT "
          + FenceTable.COLUMNS
          + ", CASE WHEN %s THEN NULL ELSE"
          + " set_config('idle_in_transaction_session_timeout', LEAST(NULLIF((EXTRACT(EPOCH FROM"
          + " current_setting('idle_in_transaction_session_timeout')::interval) * 1000)::bigint,"
          + " 0), GREATEST(?, %s))::text, true) END, pg_current_xact_id(), pg_backend_pid(),"
          + " set_config('incumbent.grant_id', ?, true), set_config('incumbent.scope', scope, true)"
          + (", " + START_TIME + " AS server, " + FenceQueue.SHARED)
          + " FROM {table} WHERE scope = ? FOR SHARE";

  private static final String CLAIMER =
      """
      SELECT oid, rolsuper, pg_has_role('pg_signal_backend', 'USAGE'), pg_backend_pid(),
             (SELECT bool_and(has_function_privilege(p.oid, 'EXECUTE')) FROM pg_proc AS p
               WHERE proname = 'pg_terminate_backend')
        FROM pg_roles WHERE rolname = current_user\
      """;

  /** Only a superuser has the privileges of the bootstrap superuser, whose id is always 10. */
  private static final String NO_SUPERUSER = "NOT pg_has_role(session_user, 10::oid, 'USAGE')";

  /** Skips the table's owner, which usually only migrates, unless this role has its privileges. */
  private static final String BLOCKED_PEERS =
      """
      SELECT DISTINCT usename FROM pg_stat_activity, pg_class AS fence
       WHERE fence.oid = to_regclass('{table}') AND datname = current_database()
         AND has_column_privilege(usesysid, fence.oid, 'token', 'UPDATE')
         AND (pg_has_role(relowner, 'USAGE') OR NOT pg_has_role(usesysid, relowner, 'USAGE'))
         AND NOT pg_has_role(usesysid, session_user, 'USAGE')
         AND NOT pg_has_role(usesysid, 'pg_signal_backend', 'USAGE')
       ORDER BY 1\
      """;

  private static final String UNREACHABLE_WRITERS =
      "SELECT rolname FROM pg_roles WHERE rolcanlogin AND NOT rolsuper AND NOT (%s) AND"
          + " has_column_privilege(oid, to_regclass('{table}'), 'claimed_at', 'UPDATE')"
          + " ORDER BY 1 LIMIT 3";

  private static final String TABLE_SCHEMA =
      "SELECT relnamespace::regnamespace FROM pg_class WHERE oid = to_regclass('{table}')";

  private static final String OTHER_SCHEMAS =
      "SELECT relnamespace::regnamespace FROM pg_class WHERE relname = 'incumbent_fence'"
          + " AND relkind IN ('r', 'p') AND oid <> to_regclass('{table}') ORDER BY 1";

  /** Whether the driver's {@code currentSchema} or the pool's {@code setSchema} set the path. */
  private static final String IS_SEARCH_PATH_EXPLICIT =
      "SELECT source IN ('client', 'session') FROM pg_settings WHERE name = 'search_path'";

  private static final String READ_IF_READ_ONLY =
      "SELECT "
          + FenceTable.COLUMNS
          + ", current_setting('transaction_read_only')::boolean FROM {table} WHERE scope = ?";

  /**
   * Whether {@link #HOLD} would succeed, and whether the transaction has written. An error would
   * undo the task's work, so this query raises none.
   */
  private static final String CAN_HOLD =
      "SELECT CASE WHEN %s THEN NOT current_setting('transaction_read_only')::boolean"
          + " AND has_any_column_privilege(to_regclass('{table}'), 'SELECT')"
          + " AND has_any_column_privilege(to_regclass('{table}'), 'UPDATE') END,"
          + " pg_current_xact_id_if_assigned() IS NOT NULL, pg_backend_pid()";

  /**
   * A task's check with its commit. No pause can come between them, so it needs no idle limit. It
   * takes the locks and settings of {@link #HOLD} only if the transaction has written. Like {@link
   * #COMMIT_IF_SAME}, it fails unless the row is the writer's, and the server skips the commit. The
   * savepoint then keeps the task's work for the full check.
   */
  private static final String COMMIT_IF_GRANTED =
      """
      SAVEPOINT incumbent_task;
      SELECT /* fails if a task needs the fence's full check */ width_bucket(0::float8, 0, 1, (
        CASE WHEN pg_current_xact_id_if_assigned() IS NULL THEN EXISTS (SELECT %1$s)
        ELSE (SELECT count(*) FROM (SELECT %2$s, set_config('incumbent.grant_id', grant_id, true),
          set_config('incumbent.scope', scope, true) %1$s FOR SHARE) AS own) = 1 END)::integer); COMMIT\
      """
          .formatted(
              "FROM {table} WHERE scope = ? AND token = ? AND grant_id = ?", FenceQueue.SHARED);

  private static final String FAILED_TRANSACTION = "25P02";

  private static final String IDENTITY =
      "SELECT CASE WHEN pg_is_in_recovery() THEN '' ELSE " + START_TIME + " END, pg_backend_pid()";

  private static final String HAS_NUMBER = "SELECT pg_current_xact_id_if_assigned() IS NOT NULL";

  private static final String WAS_ROLLED_BACK =
      "SELECT pg_xact_status(CAST(? AS text)::xid8) = 'aborted' AND NOT pg_is_in_recovery()";

  /** Warnings report an unconfirmed commit, so this enables them even if the role does not. */
  private static final String HEAR_WARNINGS = "set_config('client_min_messages', 'warning', true)";

  private static final String HEAR_AT_COMMIT =
      "CASE current_setting('client_min_messages') WHEN 'error' THEN " + HEAR_WARNINGS + " END";

  /** The locks of {@link #HOLD}, inside another statement that is sent with its commit. */
  private static final String LOCK_IF_GRANTED =
      "SELECT %s, %s FROM {table} WHERE scope = ? AND token = ? AND grant_id = ? FOR SHARE"
          .formatted(FenceQueue.SHARED, HEAR_WARNINGS);

  /**
   * Checks and commits in one round trip. Transaction ids are unique on a server. In any other
   * transaction the query fails, and the server skips the commit. Plain SQL cannot raise an error,
   * so the query asks for zero buckets: a commit is unlikely to fail with that SQL state.
   */
  private static final String COMMIT_IF_SAME =
      "SELECT /* fails if the fenced transaction has ended early */ width_bucket(0::float8, 0, 1,"
          + " (COALESCE(pg_current_xact_id_if_assigned()::text, '') = ?)::integer), "
          + HEAR_AT_COMMIT
          + "; COMMIT";

  /** The same check, before a call of {@code commit()}. */
  private static final String IS_SAME =
      "SELECT COALESCE(pg_current_xact_id_if_assigned()::text, '') = ?, pg_backend_pid(), "
          + HEAR_AT_COMMIT;

  /** {@code invalid_argument_for_width_bucket_function}. */
  private static final String NO_BUCKETS = "2201G";

  private static final String START_CLAIM =
      "SELECT " + FenceTable.COLUMNS + ", pg_backend_pid() FROM {table} WHERE scope = ?";

  /**
   * Whatever the role's default, a claim counts only once its commit is on disk, and on the
   * synchronous standby if there is one. The setting is local to the statement's transaction.
   */
  public static final String SYNCHRONOUS =
      "set_config('synchronous_commit', CASE current_setting('synchronous_commit')"
          + " WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, true), "
          + HEAR_WARNINGS;

  /**
   * A write that needs no table. Standbys confirm the WAL in order, so once they have confirmed
   * this commit, they have all earlier ones.
   */
  private static final String COMMIT_ANEW =
      "SELECT pg_logical_emit_message(true, 'incumbent', ''), " + SYNCHRONOUS;

  /**
   * A row lock is a write to the WAL too, but logical decoding ignores it. This mode conflicts with
   * neither a claim nor a fenced transaction. A commit that has locked no row waits for nothing.
   */
  private static final String LOCK_ANY_ROW =
      "SELECT " + SYNCHRONOUS + " FROM {table} LIMIT 1 FOR KEY SHARE SKIP LOCKED";

  private static final String CONFIRMING_READ =
      "SELECT %s, %s FROM {table} WHERE scope = ? FOR KEY SHARE; COMMIT"
          .formatted(FenceTable.COLUMNS, SYNCHRONOUS);

  /** Tries the {@link FenceQueue} before the row, like every other statement. Waits for neither. */
  private static final String RAISE_IF_FREE =
      """
      UPDATE {table} SET token = ?, grant_id = ?, claimed_at = CURRENT_TIMESTAMP WHERE scope = (
        SELECT CASE WHEN pg_try_advisory_xact_lock(%s) THEN scope END FROM {table}
         WHERE scope = ? AND cluster_id = ? AND election = ? AND token < ?
           FOR NO KEY UPDATE SKIP LOCKED) RETURNING %s\
      """
          .formatted(FenceQueue.KEY, SYNCHRONOUS);

  private static final int CONFIRM_SECONDS = 1;

  /** Wire-compatible databases whose row locks behave differently. */
  private static final List<String> OTHERS =
      List.of("CockroachDB", "-YB-", "Greenplum", "Redshift", "Materialize", "QuestDB", "CrateDB");

  private static final String COMMIT = "COMMIT";

  private static final String INSUFFICIENT_PRIVILEGE = "42501";

  private final PgpoolProbe pgpool = new PgpoolProbe();
  private final FenceTable table;
  private final String canHold;

  /** The text of {@link #HOLD} for each rule. */
  private final Map<IdleRule, String> holds = new ConcurrentHashMap<>();

  /**
   * Whether a driver's connection may send {@link #COMMIT_IF_GRANTED}, whose failures the server
   * logs. True once the full check has found its own grant there, and absent again after another
   * grant. False permanently after any other error, such as a tenant's role would repeat.
   */
  private final Map<Connection, Boolean> checksWithCommit =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** Whether the most recent check ran without a pooler. */
  private volatile boolean isDirect;

  PostgresFenceDialect(Optional<String> schema) {
    this.table = new FenceTable(schema, '"');
    String seesSchema =
        schema
            .map("has_schema_privilege(to_regnamespace('\"%s\"'), 'USAGE')"::formatted)
            .orElse("true");
    this.canHold = table.sql(CAN_HOLD.formatted(seesSchema));
  }

  @Override
  public FenceTable table() {
    return table;
  }

  /** {@code IF NOT EXISTS} looks only in the first schema of the search path. */
  @Override
  public boolean isTableOnPath(Connection connection) throws SQLException {
    if (OtherSchemas.isOnPath(connection, FenceTable.NAME)) {
      return true;
    }
    OtherSchemas.requireNone(
        connection,
        FenceTable.NAME,
        "set incumbent.schema, the builder's schema(NAME), or #schema=NAME in a fence's URL");
    return false;
  }

  @Override
  public String version(Connection connection) throws SQLException {
    return UnnamedStatements.column(connection, "SELECT version()").getFirst();
  }

  @Override
  public boolean canFailOver() {
    return true;
  }

  @Override
  public ServerIdentity identify(Connection connection) throws SQLException {
    try (Statement statement = UnnamedStatements.create(connection);
        ResultSet rows = statement.executeQuery(IDENTITY)) {
      rows.next();
      boolean direct = UnnamedStatements.isDirect(connection, rows.getInt(2));
      return new ServerIdentity(rows.getString(1), direct, direct);
    }
  }

  @Override
  public boolean isStandby(Connection connection) throws SQLException {
    return UnnamedStatements.isTrue(connection, "SELECT pg_is_in_recovery()");
  }

  @Override
  public boolean isGenuine(String version) {
    return version.startsWith("PostgreSQL ") && OTHERS.stream().noneMatch(version::contains);
  }

  @Override
  public LockedFence hold(Connection connection, String scope, GrantId grant, IdleLimit idle)
      throws SQLException {
    String sql =
        holds.computeIfAbsent(
            idle.rule(), it -> table.sql(HOLD).formatted(it.unless(), it.minimum()));
    try (PreparedStatement statement = prepareFrequent(connection, sql)) {
      statement.setLong(1, Math.min(idle.millis(), Integer.MAX_VALUE));
      statement.setString(2, grant.toString());
      statement.setString(3, scope);
      try (ResultSet rows = statement.executeQuery()) {
        if (!rows.next()) {
          return new LockedFence(Optional.empty(), "");
        }
        isDirect = UnnamedStatements.isDirect(connection, rows.getInt(9));
        if (!isDirect) {
          UnnamedStatements.nameNothing(connection);
        }
        return new LockedFence(
            Optional.of(FenceTable.record(rows)), rows.getString(8), rows.getString("server"));
      }
    }
  }

  /** A read-only transaction cannot become writable after its first statement. */
  @Override
  public LockedFence holdOrRead(
      Connection connection, String scope, GrantId grant, IdleLimit idle, boolean mayBeReadOnly)
      throws SQLException {
    if (mayBeReadOnly || connection.isReadOnly()) {
      try (PreparedStatement statement =
          UnnamedStatements.prepare(connection, table.sql(READ_IF_READ_ONLY))) {
        statement.setString(1, scope);
        try (ResultSet rows = statement.executeQuery()) {
          if (!rows.next()) {
            return new LockedFence(Optional.empty(), "");
          }
          if (rows.getBoolean(7)) {
            return new LockedFence(Optional.of(FenceTable.record(rows)), "");
          }
        }
      }
    }
    return hold(connection, scope, grant, idle);
  }

  /** A lock would make the commit of a transaction that has only read wait for the disk. */
  @Override
  public Optional<FenceRecord> holdForTask(
      Connection connection, String scope, GrantId grant, IdleLimit idle, TaskLock lock)
      throws SQLException {
    boolean needsLock;
    try (PreparedStatement statement = prepareFrequent(connection, canHold);
        ResultSet rows = statement.executeQuery()) {
      if (!rows.next() || !rows.getBoolean(1)) {
        return Optional.empty();
      }
      isDirect = UnnamedStatements.isDirect(connection, rows.getInt(3));
      needsLock = lock == TaskLock.ALWAYS || (lock == TaskLock.IF_WRITTEN && rows.getBoolean(2));
    } catch (SQLException e) {
      if (FAILED_TRANSACTION.equals(e.getSQLState())) {
        return Optional.empty(); // Its commit is a rollback.
      }
      throw e;
    }
    Optional<FenceRecord> row =
        needsLock ? hold(connection, scope, grant, idle).row() : table.read(connection, scope);
    if (commitsAsSql(connection)
        && row.filter(it -> it.grant().equals(grant.toString())).isPresent()) {
      checksWithCommit.putIfAbsent(DriverConnections.physical(connection), true);
    }
    return row;
  }

  @Override
  public boolean tryCommitForTask(
      Connection connection, String scope, FencedWriter writer, Wrapper caller)
      throws SQLException {
    Connection driver = DriverConnections.physical(connection);
    if (!commitsAsSql(connection) || !checksWithCommit.getOrDefault(driver, false)) {
      return false;
    }
    try (PreparedStatement statement = prepareFrequent(connection, table.sql(COMMIT_IF_GRANTED))) {
      for (int first : new int[] {1, 4}) {
        statement.setString(first, scope);
        statement.setLong(first + 1, writer.token().value());
        statement.setString(first + 2, writer.grant().toString());
      }
      statement.execute();
      PostgresDriver.addWarnings(caller, statement.getWarnings());
      return true;
    } catch (SQLException e) {
      if (!PostgresDriver.isStillInTransaction(connection, e)) {
        throw e;
      }
      checksWithCommit.compute(driver, (_, _) -> NO_BUCKETS.equals(e.getSQLState()) ? null : false);
      // Otherwise a wrapper, such as a SQL filter, has rejected the script.
      if (PostgresDriver.hasFailed(connection)) {
        UnnamedStatements.execute(connection, "ROLLBACK TO incumbent_task; RELEASE incumbent_task");
      }
      return false;
    }
  }

  @Override
  public boolean has(Trait trait) {
    return switch (trait) {
      case LIMITS_IDLING, HAS_PRELUDE, LARGE_OBJECTS_WRITE, ATOMIC_CALLS, DRIVER_SEES_BEGIN -> true;
      default -> false;
    };
  }

  /** A procedure that commits fails in a transaction. */
  @Override
  public boolean needsCheckFirst(String sql, boolean canRepeat) {
    return !canRepeat && SqlCommands.isCall(sql);
  }

  @Override
  public Optional<PgpoolProbe> findPgpool() {
    return Optional.of(pgpool);
  }

  /** The rules are those of {@code pg_signal_backend} in {@code signalfuncs.c}. */
  @Override
  public EvictionReach evictionReach(Connection claims) throws SQLException {
    if (DriverConnections.hasOtherDriver(claims)) {
      return EvictionReach.none(DriverConnections.TWO_DRIVERS, DriverConnections.KEEP_ONE_DRIVER);
    }
    if (pgpool.forbidsTermination(claims)) {
      return EvictionReach.none(PgpoolProbe.OBSTACLE, PgpoolProbe.REMEDY);
    }
    try (Statement statement = UnnamedStatements.create(claims);
        ResultSet role = statement.executeQuery(CLAIMER)) {
      role.next();
      boolean isPooled = !UnnamedStatements.isDirect(claims, role.getInt(4));
      if (role.getBoolean(2)) {
        return new EvictionReach(EvictionReach.ALL.condition(), "", "", isPooled);
      }
      if (!role.getBoolean(5)) {
        return EvictionReach.none(
            "the role that claims may not call pg_terminate_backend",
            "Grant it EXECUTE on that function.");
      }
      String ownRole = "pg_has_role(" + role.getLong(1) + "::oid, session_user, 'USAGE') AND ";
      return new EvictionReach(
          role.getBoolean(3) ? NO_SUPERUSER : ownRole + NO_SUPERUSER,
          "the role that claims may not terminate the sessions of the role that writes",
          "Run GRANT pg_signal_backend TO the role that claims, and do not write as a superuser.",
          isPooled);
    }
  }

  @Override
  public List<String> blockedPeers(Connection claims) throws SQLException {
    return UnnamedStatements.column(claims, table.sql(BLOCKED_PEERS));
  }

  @Override
  public List<String> unreachableWriters(Connection claims, EvictionReach reach)
      throws SQLException {
    String query = UNREACHABLE_WRITERS.formatted(reach.condition().replace("session_user", "oid"));
    return UnnamedStatements.column(claims, table.sql(query));
  }

  @Override
  public String tableSchema(Connection connection) throws SQLException {
    return String.join("", UnnamedStatements.column(connection, table.sql(TABLE_SCHEMA)));
  }

  @Override
  public List<String> rivalSchemas(Connection connection) throws SQLException {
    List<String> others = UnnamedStatements.column(connection, table.sql(OTHER_SCHEMAS));
    return others.isEmpty() || UnnamedStatements.isTrue(connection, IS_SEARCH_PATH_EXPLICIT)
        ? List.of()
        : others;
  }

  /** With {@code cleanupSavepoints}, older drivers release the setting along with a savepoint. */
  @Override
  public boolean tryMakeReadOnly(Connection connection) throws SQLException {
    UnnamedStatements.execute(connection, "SET TRANSACTION READ ONLY");
    return UnnamedStatements.isTrue(connection, "SHOW transaction_read_only");
  }

  /** Locking a row also assigns a transaction id, and so counts as a write. */
  @Override
  public boolean hasWritten(Connection connection) throws SQLException {
    return UnnamedStatements.isTrue(connection, HAS_NUMBER);
  }

  /** No wrapper sees a commit that is sent as SQL, so none can defer it. */
  private static boolean commitsAsSql(Connection connection) {
    return DriverProxy.isTransparent(connection);
  }

  @Override
  public boolean isStillHeld(Connection connection, LockedFence held) throws SQLException {
    if (commitsAsSql(connection)) {
      return true;
    }
    try (PreparedStatement statement = prepareFrequent(connection, IS_SAME)) {
      statement.setString(1, held.transaction());
      try (ResultSet rows = statement.executeQuery()) {
        rows.next();
        if (!UnnamedStatements.isDirect(connection, rows.getInt(2))) {
          UnnamedStatements.nameNothing(connection);
        }
        return rows.getBoolean(1);
      }
    }
  }

  /**
   * If the wait for the synchronous standby is cancelled, the commit succeeds with a warning. So
   * does a commit whose triggers raise a warning. A second commit distinguishes the two cases.
   */
  @Override
  public boolean commit(Connection connection, LockedFence held, Wrapper caller)
      throws SQLException {
    boolean warned;
    try {
      SQLWarning warnings =
          commitsAsSql(connection)
              ? commitIfSame(connection, held)
              : PostgresDriver.commit(connection);
      warned = warning(warnings).isPresent();
      PostgresDriver.addWarnings(caller, warnings);
    } catch (SQLException e) {
      if (NO_BUCKETS.equals(e.getSQLState())) {
        return false;
      }
      throw SqlStates.isConnectionLost(e) && !SqlStates.surelyRolledBack(e)
          ? new CommitInDoubt(e, held.transaction())
          : e;
    }
    if (warned) {
      commitAnew(connection);
    }
    return true;
  }

  private @Nullable SQLWarning commitIfSame(Connection connection, LockedFence held)
      throws SQLException {
    try (PreparedStatement statement = prepareFrequent(connection, COMMIT_IF_SAME)) {
      statement.setString(1, held.transaction());
      statement.execute();
      return statement.getWarnings();
    }
  }

  /** A transaction without an id has written nothing. */
  @Override
  public boolean wasRolledBack(Connection other, String transaction) throws SQLException {
    if (transaction.isEmpty()) {
      return true;
    }
    try (PreparedStatement statement = UnnamedStatements.prepare(other, WAS_ROLLED_BACK)) {
      statement.setString(1, transaction);
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next() && rows.getBoolean(1);
      }
    }
  }

  /** Planning a statement costs more than running it, but a pooler rules out cached plans. */
  private PreparedStatement prepareFrequent(Connection connection, String sql) throws SQLException {
    return isDirect ? connection.prepareStatement(sql) : UnnamedStatements.prepare(connection, sql);
  }

  /** Even if this fails, the preceding transaction is committed, at least on this server. */
  private void commitAnew(Connection connection) throws SQLException {
    try (Statement statement = UnnamedStatements.create(connection)) {
      statement.setQueryTimeout(CONFIRM_SECONDS);
      statement.execute(COMMIT_ANEW);
      statement.execute(COMMIT);
      requireDurable(statement);
    } catch (SQLException e) {
      throw new SQLException(e.getMessage(), SqlStates.COMPLETION_UNKNOWN, e);
    }
  }

  /** Needs no short lock timeout, because a cancellation ends a lock wait immediately. */
  @Override
  public ClaimStart startClaim(Connection connection, String scope) throws SQLException {
    try (PreparedStatement statement =
        UnnamedStatements.prepare(connection, table.sql(START_CLAIM))) {
      statement.setString(1, scope);
      try (ResultSet rows = statement.executeQuery()) {
        if (!rows.next()) {
          return new ClaimStart(Optional.empty(), 0, List.of());
        }
        int session = UnnamedStatements.isDirect(connection, rows.getInt(7)) ? rows.getInt(7) : 0;
        return new ClaimStart(Optional.of(FenceTable.record(rows)), session, List.of());
      }
    }
  }

  @Override
  public String committing(String update) {
    String queued = "(SELECT CURRENT_TIMESTAMP FROM " + FenceQueue.EXCLUSIVE + ")";
    return update.replace("CURRENT_TIMESTAMP", queued) + " RETURNING " + SYNCHRONOUS;
  }

  @Override
  public Optional<String> findLockQuery() {
    return Optional.of(table.sql(LOCK_IF_GRANTED));
  }

  /** Its lock is that of {@link #LOCK_ANY_ROW}. */
  @Override
  public Optional<String> findConfirmingRead() {
    return Optional.of(table.sql(CONFIRMING_READ));
  }

  @Override
  public Optional<String> raiseIfFree() {
    return Optional.of(RAISE_IF_FREE);
  }

  /**
   * Each fenced transaction reads the fence table, so a serializable claim would conflict with
   * those of other scopes. {@code SET TRANSACTION} has the same effect, but adds a warning.
   */
  @Override
  public String changePrefix(Connection claims) throws SQLException {
    String query = "SELECT current_setting('transaction_isolation') = 'serializable'";
    return UnnamedStatements.isTrue(claims, query)
        ? "SET transaction_isolation = 'read committed'; "
        : "";
  }

  @Override
  public void requireDurable(Statement committed) throws SQLException {
    Optional<SQLWarning> warning = warning(committed.getWarnings());
    if (warning.isPresent()) {
      throw new SQLException(
          "the commit is not confirmed by the synchronous standby, so a failover may undo"
              + " it ("
              + warning.get().getMessage()
              + ")",
          warning.get().getSQLState(),
          warning.get());
    }
  }

  private static Optional<SQLWarning> warning(@Nullable SQLWarning first) {
    SQLWarning warning = first;
    while (warning != null && !SqlStates.isWarning(warning)) {
      warning = warning.getNextWarning();
    }
    return Optional.ofNullable(warning);
  }

  @Override
  public RaiseOutcome afterFailure(SQLException failure) {
    return SqlStates.isConnectionLost(failure) || SqlStates.isWarning(failure)
        ? RaiseOutcome.UNKNOWN
        : RaiseOutcome.NO;
  }

  /**
   * A visible commit may be missing on the standby, if its wait for the standby was cancelled or
   * the server restarted during that wait.
   */
  @Override
  public void makeDurable(Statement statement) throws SQLException {
    statement.execute(COMMIT_ANEW);
    requireDurable(statement);
  }

  @Override
  public void makeSetUpDurable(Statement statement) throws SQLException {
    try (ResultSet rows = statement.executeQuery(table.sql(LOCK_ANY_ROW))) {
      if (rows.next()) {
        requireDurable(statement);
        return;
      }
    } catch (SQLException e) {
      if (!SqlStates.lacksPrivilege(e)) {
        throw e;
      }
    }
    makeDurable(statement);
  }

  @Override
  public Set<BlockingSession> endHolders(
      Connection connection, int waiting, String scope, long token) throws SQLException {
    return PostgresHolders.end(connection, table, waiting, scope, token);
  }

  @Override
  public String missingRight(SQLException refusal) {
    return INSUFFICIENT_PRIVILEGE.equals(refusal.getSQLState())
        ? "GRANT pg_signal_backend TO the user that claims (a superuser's session can be ended only"
            + " by a superuser: do not write as one). The session probably belongs to another role. To free the"
            + " row now, have an administrator end it with pg_terminate_backend (pg_blocking_pids"
            + " finds it). If replicas must log in as different roles without that grant, "
            + FenceRefusals.KEEP_THE_IDLE_TIMEOUT
        : "";
  }
}
