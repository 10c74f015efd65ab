package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.internal.MysqlSettings;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.coordinators.jdbc.internal.SqlStates.SqlErrorKind;
import dev.incumbent.election.BackendReport;
import dev.incumbent.store.StoreCapabilities;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * MySQL and MariaDB, with either driver. At every isolation level, an update waits for concurrent
 * writers and evaluates the newest version of its row. There are no change notifications, so they
 * are polled.
 *
 * <p>Each connection stores the identity of its server in a session variable. Reads return it and
 * writes require it. If a proxy has moved the connection to another server, the variable is
 * missing, so nothing is read or changed.
 *
 * <p>Keys are binary, because the collations of both ignore case or trailing spaces.
 *
 * <p>Source: MySQL's "InnoDB Locking Reads", "Server Error Message Reference" and "Packet Too
 * Large"; MariaDB's "Binary Log Group Commit and InnoDB Flushing Performance" and "Galera Cluster
 * Known Limitations".
 */
final class MysqlStoreDialect implements StoreDialect {
  static final MysqlStoreDialect MYSQL = new MysqlStoreDialect("mysql");
  static final MysqlStoreDialect MARIADB = new MysqlStoreDialect("mariadb");

  private static final Logger LOG = System.getLogger(MysqlStoreDialect.class.getName());

  private static final String ELECTIONS =
      """
      CREATE TABLE IF NOT EXISTS incumbent_election (
        election VARBINARY(255) PRIMARY KEY,
        version BIGINT NOT NULL,
        token BIGINT NOT NULL,
        holder VARCHAR(255) CHARACTER SET utf8mb4 NOT NULL,
        body MEDIUMBLOB NOT NULL
      ) ENGINE = InnoDB\
      """;

  private static final StoreCapabilities CAPABILITIES =
      new StoreCapabilities(false, Duration.ofMillis(100), Duration.ofSeconds(1));

  /** Fits the largest body with every byte escaped, and the rest of the statement. */
  private static final long LEAST_PACKET_BYTES = 3 << 20;

  /** Identifies the server and its start time, because a restart can lose acknowledged writes. */
  private static final String REMEMBER_SERVER =
      "SET @incumbent_server = CONCAT_WS(' ', @@hostname, @@port, @@server_id,"
          + " CAST(UNIX_TIMESTAMP() - (SELECT VARIABLE_VALUE FROM %s.global_status WHERE"
          + " VARIABLE_NAME = 'UPTIME') AS SIGNED))";

  /**
   * In MariaDB's {@code ORACLE} mode {@code body} is a reserved word, and the other mode turns an
   * empty holder into NULL. Each is replaced by a harmless mode, because an empty replacement would
   * be NULL too. The application never sees this: a borrowed connection is discarded after its use.
   */
  private static final String ORDINARY_MODE =
      "SET sql_mode = REPLACE(REPLACE(@@SESSION.sql_mode, 'ORACLE', 'IGNORE_SPACE'),"
          + " 'EMPTY_STRING_IS_NULL', 'NO_ENGINE_SUBSTITUTION')";

  /** NULL if the server has become read-only, or is not the one on which the session started. */
  static final String SERVER =
      "IF(CAST(@@GLOBAL.read_only AS CHAR) IN ('0', 'OFF'), @incumbent_server, NULL)";

  private static final String READ = StoreStatements.read(SERVER);

  /** The parameter is the required server, or empty for any. */
  static final String THERE = "? IN ('', @incumbent_server)";

  /** Ignores an existing row, because MariaDB's driver logs every error as a warning. */
  private static final String INSERT =
      "INSERT IGNORE INTO incumbent_election (election, version, token, holder, body)"
          + " SELECT ?, ?, ?, ?, ? FROM DUAL WHERE "
          + THERE;

  /** Each server takes the other's timeout for a comment. */
  private static final String TIMED_SELECT =
      "/*M!100102 SET STATEMENT max_statement_time = %s FOR */ SELECT /*+ MAX_EXECUTION_TIME(%s) */";

  private static final String LOCKED =
      "another session has locked the table incumbent_election or its row. If that is a dump, run"
          + " it with --single-transaction";

  private static final int LOCK_WAIT_TIMEOUT = 1205;
  private static final int UNKNOWN_DATABASE = 1049;

  /** How long to wait for the server's response after its lock timeout has expired. */
  private static final int ANSWER_MILLIS = 150;

  private final String name;
  private final AtomicBoolean warnedOfDurability = new AtomicBoolean();

  private MysqlStoreDialect(String name) {
    this.name = name;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public List<String> schema() {
    return List.of(ELECTIONS, StoreStatements.COORDINATOR + " ENGINE = InnoDB");
  }

  @Override
  public StoreCapabilities capabilities() {
    return CAPABILITIES;
  }

  /** Both drivers accept these property names. */
  @Override
  public Properties properties(StoreTimeouts timeouts, int servers) {
    Properties properties = new Properties();
    String millis = Integer.toString(Math.max(1, timeouts.networkMillis() / servers));
    properties.setProperty("connectTimeout", millis);
    properties.setProperty("socketTimeout", millis);
    properties.setProperty("tcpKeepAlive", "true");
    properties.setProperty("allowLocalInfile", "false");
    properties.setProperty("allowLoadLocalInfile", "false");
    return properties;
  }

  @Override
  public void prepare(Connection connection, StoreTimeouts timeouts) throws SQLException {
    int lockSeconds = Math.max(1, timeouts.lockMillis() / 1_000);
    // Lock timeouts are whole seconds. If the call has time for it, wait for that error: a network
    // timeout would hide the cause.
    int untilLockError = lockSeconds * 1_000 + ANSWER_MILLIS;
    connection.setNetworkTimeout(
        Runnable::run,
        untilLockError < timeouts.call().toMillis()
            ? Math.max(untilLockError, timeouts.networkMillis())
            : timeouts.networkMillis());
    try (Statement statement = connection.createStatement()) {
      MysqlSettings settings = MysqlSettings.read(statement).requireSinglePrimary();
      Optional<String> unfit = whyUnfit(settings);
      if (unfit.isPresent()) {
        throw new SQLException(unfit.get(), "0A000");
      }
      warnOfDurability(settings);
      statement.execute("SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ");
      statement.execute(
          "SET autocommit = 1, innodb_lock_wait_timeout = %1$s, lock_wait_timeout = %1$s"
              .formatted(lockSeconds));
      boolean maria = settings.values().getOrDefault("version", "").contains("MariaDB");
      if (maria) {
        statement.execute(ORDINARY_MODE);
      }
      statement.execute(
          REMEMBER_SERVER.formatted(maria ? "information_schema" : "performance_schema"));
    }
  }

  /** Why a server with these settings cannot hold elections; empty if it can. */
  static Optional<String> whyUnfit(MysqlSettings settings) {
    if (settings.isOn("read_only") || settings.isOn("innodb_read_only")) {
      return Optional.of("the server is read-only, and elections need the primary");
    }
    String packet = settings.values().getOrDefault("max_allowed_packet", "");
    if (!packet.isEmpty() && Long.parseLong(packet) < LEAST_PACKET_BYTES) {
      return Optional.of(
          "max_allowed_packet is "
              + packet
              + " bytes, and an election's record may need "
              + LEAST_PACKET_BYTES
              + ": SET GLOBAL max_allowed_packet = 16777216");
    }
    return Optional.empty();
  }

  @Override
  public BackendReport inspect(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      String lossy = lossySettings(MysqlSettings.read(statement));
      BackendReport report =
          lossy.isEmpty()
              ? BackendReport.durable("every commit is flushed to disk; replicas are not checked")
              : BackendReport.atRisk(
                  lossy + ": a crash of the server's host can lose committed writes",
                  "Set innodb_flush_log_at_trx_commit = 1 and sync_binlog = 1.");
      try (ResultSet rows =
          statement.executeQuery(
              "SELECT TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000")) {
        rows.next();
        return report.at(Instant.ofEpochMilli(rows.getLong(1)));
      }
    }
  }

  private void warnOfDurability(MysqlSettings settings) {
    String lossy = lossySettings(settings);
    if (!lossy.isEmpty() && warnedOfDurability.compareAndSet(false, true)) {
      LOG.log(
          Level.WARNING,
          "The database runs with {0}, so a crash of its host can lose committed writes."
              + " Set it to 1.",
          lossy);
    }
  }

  /** The setting that acknowledges commits before they are on disk; empty if there is none. */
  static String lossySettings(MysqlSettings settings) {
    String flush = settings.values().getOrDefault("innodb_flush_log_at_trx_commit", "1");
    if (flush.equals("0") || flush.equals("2")) {
      return "innodb_flush_log_at_trx_commit = " + flush;
    }
    // After a crash, the binary log decides which of the last transactions are kept.
    String sync = settings.values().getOrDefault("sync_binlog", "1");
    return settings.isOn("log_bin") && !sync.equals("1") ? "sync_binlog = " + sync : "";
  }

  @Override
  public String read() {
    return READ;
  }

  @Override
  public Optional<BatchStatements> batches() {
    return Optional.of(MysqlBatches.INSTANCE);
  }

  @Override
  public String list(String query, StoreTimeouts timeouts) {
    int millis = timeouts.lockMillis();
    return query.replace("SELECT", TIMED_SELECT.formatted(millis / 1e3, millis));
  }

  @Override
  public String startsWith() {
    return "election LIKE CONCAT(" + StoreStatements.ESCAPED + ", '%') ESCAPE '!'";
  }

  @Override
  public boolean namesServer() {
    return true;
  }

  @Override
  public String nameCluster() {
    return StoreStatements.NAME_CLUSTER.replace("INSERT", "INSERT IGNORE");
  }

  @Override
  public String insert(StoreTimeouts timeouts) {
    return INSERT;
  }

  @Override
  public String update(StoreTimeouts timeouts) {
    return StoreStatements.UPDATE + " AND " + THERE;
  }

  /**
   * Every write sets a new version, so a matched row is always a changed row, and the count does
   * not depend on {@code useAffectedRows}.
   */
  @Override
  public boolean change(PreparedStatement statement) throws SQLException {
    return statement.executeUpdate() > 0;
  }

  @Override
  public boolean isLockedOut(SQLException failure) {
    return failure.getErrorCode() == LOCK_WAIT_TIMEOUT;
  }

  @Override
  public String explainLockout(String url) {
    return "No lease can be renewed: " + LOCKED;
  }

  @Override
  public boolean isDenied(SQLException failure) {
    return SqlErrorKind.ofMysql(failure) == SqlErrorKind.DENIED
        || MysqlSettings.MULTI_PRIMARY_STATE.equals(failure.getSQLState());
  }

  @Override
  public String hint(SQLException failure) {
    if (failure.getErrorCode() == UNKNOWN_DATABASE) {
      return "create the database first: CREATE DATABASE …";
    }
    if (isLockedOut(failure)) {
      return LOCKED;
    }
    return SqlStates.isReadOnly(failure) ? "elections need the primary" : "";
  }
}
