package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.internal.H2Mode;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.coordinators.jdbc.internal.SqlStates.SqlErrorKind;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.StoreCapabilities;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * H2, as a server or embedded. It runs at READ COMMITTED, where an update that waited for a row
 * evaluates it again. H2 has no change notifications, so it is polled.
 *
 * <p>Source: H2's "Advanced" page (transaction isolation, durability problems), "Features"
 * (connection settings), and its {@code ErrorCode}.
 */
final class H2StoreDialect implements StoreDialect {
  static final H2StoreDialect INSTANCE = new H2StoreDialect();

  private static final Logger LOG = System.getLogger(H2StoreDialect.class.getName());

  private static final String ELECTIONS =
      """
      CREATE TABLE IF NOT EXISTS incumbent_election (
        election VARCHAR(255) PRIMARY KEY,
        version BIGINT NOT NULL,
        token BIGINT NOT NULL,
        holder VARCHAR(255) NOT NULL,
        body VARBINARY(1048576) NOT NULL
      )\
      """;

  private static final StoreCapabilities CAPABILITIES =
      new StoreCapabilities(false, Duration.ofMillis(100), Duration.ofSeconds(1));

  private static final int ALREADY_OPEN = 90020;
  private static final int NOT_FOUND = 90149;
  private static final int ADMIN_RIGHTS_REQUIRED = 90040;

  private final AtomicBoolean warnedOfDurability = new AtomicBoolean();

  private H2StoreDialect() {}

  @Override
  public String name() {
    return "h2";
  }

  @Override
  public List<String> schema() {
    return List.of(ELECTIONS, StoreStatements.COORDINATOR);
  }

  @Override
  public StoreCapabilities capabilities() {
    return CAPABILITIES;
  }

  @Override
  public Properties properties(StoreTimeouts timeouts, int servers) {
    return new Properties();
  }

  @Override
  public String url(String given, StoreTimeouts timeouts) {
    boolean remote = given.startsWith("jdbc:h2:tcp:") || given.startsWith("jdbc:h2:ssl:");
    boolean said = given.toUpperCase(Locale.ROOT).contains(";NETWORK_TIMEOUT=");
    return remote && !said ? given + ";NETWORK_TIMEOUT=" + timeouts.networkMillis() : given;
  }

  /** The driver would silently retry a refused connection for two seconds. */
  @Override
  public void reach(String url, StoreTimeouts timeouts) throws SQLException {
    H2Url.reach(url, timeouts.networkMillis());
  }

  @Override
  public void prepare(Connection connection, StoreTimeouts timeouts) throws SQLException {
    connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
    try (Statement statement = connection.createStatement()) {
      statement.execute("SET LOCK_TIMEOUT " + timeouts.lockMillis());
    }
  }

  /** Keeps the application's lock timeout: an H2 connection cannot be aborted, so it is reused. */
  @Override
  public void prepareBorrowed(Connection connection, StoreTimeouts timeouts) throws SQLException {
    H2Mode.requireSupported(connection);
    connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
  }

  /** Adds the stored name as a seventh column. */
  @Override
  public String read() {
    return StoreStatements.READ.replace(" FROM ", ", election FROM ");
  }

  @Override
  public void requireName(ElectionName election, ResultSet row) throws SQLException {
    H2Collation.requireName(election, row.getString(7));
  }

  @Override
  public String inBinaryOrder(Connection connection, String query) throws SQLException {
    return H2Collation.inBinaryOrder(connection, query);
  }

  /** Some compatibility modes have no LIMIT. */
  @Override
  public String list(String query, StoreTimeouts timeouts) {
    return query.replaceFirst("LIMIT (\\d+) (OFFSET \\d+)", "$2 ROWS FETCH FIRST $1 ROWS ONLY");
  }

  /** U+FFFF sorts last, or U+FFFE in the JDK's collations. No name has room for 86 of them. */
  @Override
  public String startsWith() {
    return "LOCATE(?, election) = 1 AND election <"
        + " GREATEST(CONCAT(?, REPEAT(CHAR(65535), 86)), CONCAT(?, REPEAT(CHAR(65534), 86)))";
  }

  @Override
  public String insert(StoreTimeouts timeouts) {
    return StoreStatements.INSERT;
  }

  @Override
  public String update(StoreTimeouts timeouts) {
    return StoreStatements.UPDATE;
  }

  @Override
  public boolean change(PreparedStatement statement) throws SQLException {
    try {
      if (statement.executeUpdate() == 0) {
        return false;
      }
    } catch (SQLException e) {
      if (SqlStates.isDuplicate(e)) {
        return false;
      }
      throw e;
    }
    makeDurable(statement.getConnection());
    return true;
  }

  @Override
  public BackendReport inspect(Connection connection) throws SQLException {
    if (connection.getMetaData().getURL().matches("jdbc:h2:((tcp|ssl)://[^/]+/)?mem:.*")) {
      return BackendReport.atRisk(
          "the database is in memory, and is lost when its process exits",
          "Use a database in a file.");
    }
    try (Statement statement = connection.createStatement()) {
      statement.execute("CHECKPOINT SYNC");
      return BackendReport.durable("every write is followed by CHECKPOINT SYNC");
    } catch (SQLException e) {
      if (e.getErrorCode() != ADMIN_RIGHTS_REQUIRED) {
        throw e;
      }
      return BackendReport.atRisk(
          "this user may not run CHECKPOINT SYNC: a crash can lose committed writes",
          "Run ALTER USER … ADMIN TRUE.");
    }
  }

  /** H2 writes a commit to disk up to {@code WRITE_DELAY} (500 ms) after acknowledging it. */
  private void makeDurable(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("CHECKPOINT SYNC");
    } catch (SQLException e) {
      if (e.getErrorCode() != ADMIN_RIGHTS_REQUIRED) {
        throw new SQLException(
            "the write was committed, but may not be on disk: " + e.getMessage(), "40003", e);
      }
      if (warnedOfDurability.compareAndSet(false, true)) {
        LOG.log(
            Level.WARNING,
            "A record could not be flushed to disk, so a crash of H2 before its next"
                + " delayed write can lose it. To allow CHECKPOINT SYNC, run ALTER USER … ADMIN"
                + " TRUE.");
      }
    }
  }

  @Override
  public boolean isDenied(SQLException failure) {
    return SqlErrorKind.ofH2(failure) == SqlErrorKind.DENIED;
  }

  @Override
  public String hint(SQLException failure) {
    return switch (failure.getErrorCode()) {
      case ALREADY_OPEN ->
          "another process has this file open, and embedded H2 supports only one process:"
              + " start an H2 server and use jdbc:h2:tcp://…, or use jdbc:sqlite:FILE";
      case NOT_FOUND -> "create the database, or start the H2 server with -ifNotExists";
      default -> "";
    };
  }
}
