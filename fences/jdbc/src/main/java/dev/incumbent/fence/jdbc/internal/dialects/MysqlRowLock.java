package dev.incumbent.fence.jdbc.internal.dialects;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.Failure;
import dev.incumbent.fence.jdbc.FenceRecord;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The statements with which a transaction locks the fence row on MySQL and MariaDB. MariaDB gets
 * them in one round trip, as a compound statement, until that is rejected once.
 *
 * <p>Threads: thread-safe.
 */
final class MysqlRowLock {
  /** Marks the locking transaction: the savepoint disappears however the transaction ends. */
  static final String SAVEPOINT = "incumbent_fence_held";

  private static final Logger LOG = System.getLogger(MysqlRowLock.class.getName());

  static final String READ =
      "SELECT "
          + FenceTable.COLUMNS
          + ", "
          + MysqlFenceDialect.IS_WRITABLE
          + " FROM {table} WHERE scope = ?";

  private static final String HOLD = READ + " LOCK IN SHARE MODE";

  /**
   * Fails with a duplicate key and takes no further lock, but makes MariaDB assign the transaction
   * an id, by which a claim finds its session.
   */
  private static final String GET_NUMBER =
      "INSERT INTO {table} SELECT * FROM {table} WHERE scope = ?";

  private static final int DUPLICATE_KEY = 1062;

  /** The insert's errors under {@code read_only} and {@code innodb_read_only}. */
  private static final Set<Integer> READ_ONLY_SERVER = Set.of(1036, 1290, 1836);

  /** Both parameters are the scope. */
  private static final String COMPOUND =
      "BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR %s BEGIN END; %s; %s; SAVEPOINT %s; END"
          .formatted(DUPLICATE_KEY, HOLD, GET_NUMBER, SAVEPOINT);

  /** Returns 0 in a read-only transaction. MariaDB's driver would log an error as a warning. */
  private static final String TRY_GET_NUMBER =
      ("BEGIN NOT ATOMIC DECLARE CONTINUE HANDLER FOR %s BEGIN END;"
              + " DECLARE EXIT HANDLER FOR %s SELECT 0; %s; SELECT 1; END")
          .formatted(DUPLICATE_KEY, MysqlFenceDialect.READ_ONLY_TRANSACTION, GET_NUMBER);

  /** Setting the savepoint again would move it past the application's own. */
  private static final String UNMARKED = COMPOUND.replace("SAVEPOINT " + SAVEPOINT + "; ", "");

  private static final String LOCK_IF_GRANTED =
      "SELECT COUNT(*) INTO granted FROM {table} WHERE scope = ? AND token = ? AND grant_id = ?"
          + (" AND " + MysqlFenceDialect.IS_WRITABLE + " LOCK IN SHARE MODE");

  /**
   * MariaDB's driver reports all its settings in its URL. With this one, it replays the whole
   * transaction on the next server after a failover, and ignores the result of the replayed check.
   */
  private static final Pattern REPEATING =
      Pattern.compile("jdbc:mariadb:[\\w-]+:.*[?&]transactionReplay=true.*");

  private final FenceTable table;
  private final boolean isMariadb;
  private volatile boolean usesCompound;
  private volatile boolean hasUsedCompound;

  MysqlRowLock(FenceTable table, boolean isMariadb) {
    this.table = table;
    this.isMariadb = isMariadb;
    this.usesCompound = isMariadb;
  }

  /**
   * Locks the row and returns it.
   *
   * @param needsSavepoint whether {@link #SAVEPOINT} is set
   */
  Optional<FenceRecord> acquire(Connection connection, String scope, boolean needsSavepoint)
      throws SQLException {
    requireNotRepeated(connection);
    Optional<Optional<FenceRecord>> locked =
        runCompound(connection, needsSavepoint ? COMPOUND : UNMARKED, scope, 2, MysqlRowLock::read);
    if (locked.isPresent()) {
      return locked.get();
    }
    Optional<FenceRecord> row = select(connection, HOLD, scope);
    if (isMariadb && row.isPresent()) {
      getNumber(connection, scope);
    }
    if (needsSavepoint) {
      UnnamedStatements.execute(connection, "SAVEPOINT " + SAVEPOINT);
    }
    return row;
  }

  Optional<FenceRecord> select(Connection connection, String template, String scope)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(table.sql(template))) {
      statement.setString(1, scope);
      return read(statement.executeQuery());
    }
  }

  /** Empty until a transaction has shown that the driver and pool allow a compound statement. */
  Optional<String> findLockQuery() {
    return usesCompound && hasUsedCompound
        ? Optional.of(table.sql(LOCK_IF_GRANTED))
        : Optional.empty();
  }

  private interface RowReader<T> {
    T read(ResultSet rows) throws SQLException;
  }

  /** Binds the scope to each parameter. Empty if separate statements must be used instead. */
  private <T> Optional<T> runCompound(
      Connection connection, String template, String scope, int parameters, RowReader<T> reader)
      throws SQLException {
    // Druid's filters parse every statement, and reject or log one that they do not know.
    if (!usesCompound || connection.getClass().getName().startsWith("com.alibaba.druid.")) {
      return Optional.empty();
    }
    boolean isPrepared = false;
    try (PreparedStatement statement = connection.prepareStatement(table.sql(template))) {
      isPrepared = true;
      // A driver that streams would return the row before an error of the later statements.
      statement.setFetchSize(0);
      for (int i = 1; i <= parameters; i++) {
        statement.setString(i, scope);
      }
      statement.execute();
      T result = reader.read(statement.getResultSet());
      hasUsedCompound = true;
      return Optional.of(result);
    } catch (SQLException e) {
      // A filter rejects the prepare call without an SQL state. Other errors may have ended the
      // transaction, which locking again would hide.
      if ((isPrepared || e.getSQLState() != null) && !SqlStates.isNotParsed(e)) {
        throw READ_ONLY_SERVER.contains(e.getErrorCode()) ? readOnly() : e;
      }
      LOG.log(Level.DEBUG, "The fence's check continues with separate statements", e);
      usesCompound = false;
      return Optional.empty();
    }
  }

  /** Tries the exclusive lock in autocommit mode. False on a server without SKIP LOCKED. */
  boolean isLocked(Connection connection, String scope) throws SQLException {
    String probe = "SELECT token FROM {table} WHERE scope = ? FOR UPDATE SKIP LOCKED";
    try (PreparedStatement statement = connection.prepareStatement(table.sql(probe))) {
      statement.setString(1, scope);
      try (ResultSet rows = statement.executeQuery()) {
        return !rows.next();
      }
    } catch (SQLException e) {
      if (SqlStates.isNotParsed(e)) {
        return false;
      }
      throw e;
    }
  }

  /** In a read-only transaction, returns false, or fails if compound statements are not in use. */
  boolean tryGetNumber(Connection connection, String scope) throws SQLException {
    Optional<Boolean> got = runCompound(connection, TRY_GET_NUMBER, scope, 1, MysqlRowLock::isTrue);
    if (got.isEmpty()) {
      getNumber(connection, scope);
    }
    return got.orElse(true);
  }

  private void getNumber(Connection connection, String scope) throws SQLException {
    String sql = table.sql(table.ignoringDuplicates(GET_NUMBER));
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setString(1, scope);
      statement.executeUpdate();
    }
  }

  private static boolean isTrue(ResultSet rows) throws SQLException {
    try (rows) {
      return rows.next() && rows.getBoolean(1);
    }
  }

  private static Optional<FenceRecord> read(ResultSet rows) throws SQLException {
    try (rows) {
      return rows.next() ? Optional.of(record(rows)) : Optional.empty();
    }
  }

  /** Rejects a replica, which an administrator can write to but which receives claims late. */
  static FenceRecord record(ResultSet rows) throws SQLException {
    if (!rows.getBoolean(7)) {
      throw readOnly();
    }
    return FenceTable.record(rows);
  }

  private static SQLException readOnly() {
    return new SQLException("the server is read-only: fenced work requires the primary", "25006");
  }

  private static void requireNotRepeated(Connection connection) throws SQLException {
    if (REPEATING.matcher(String.valueOf(connection.getMetaData().getURL())).matches()) {
      throw Failure.rejected(
              "JDBC driver setting",
              "transactionReplay=true",
              "transactionReplay=false, because the driver could replay a transaction"
                  + " after a successor has claimed the fence")
          .toException();
    }
  }
}
