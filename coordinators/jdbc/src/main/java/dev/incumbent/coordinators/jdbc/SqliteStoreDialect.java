package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.internal.SqlStates.SqlErrorKind;
import dev.incumbent.election.BackendReport;
import dev.incumbent.store.StoreCapabilities;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * SQLite in a file with a write-ahead log: one writer at a time, and readers that never wait.
 * Commits are synced before they return. There are no change notifications, so it is polled.
 *
 * <p>A process that is paused (SIGSTOP) during a statement keeps the file's write lock until it
 * resumes or exits. No leader is elected in the meantime, and waiting processes log that ({@link
 * LockoutNotice}). Each statement commits itself, so this window is only milliseconds long.
 *
 * <p>Source: SQLite's "Write-Ahead Logging", "File Locking And Concurrency", "Result and Error
 * Codes", {@code PRAGMA synchronous}.
 */
final class SqliteStoreDialect implements StoreDialect {
  static final SqliteStoreDialect INSTANCE = new SqliteStoreDialect();

  private static final String ELECTIONS =
      """
      CREATE TABLE IF NOT EXISTS incumbent_election (
        election TEXT PRIMARY KEY,
        version INTEGER NOT NULL,
        token INTEGER NOT NULL,
        holder TEXT NOT NULL,
        body BLOB NOT NULL
      )\
      """;

  private static final StoreCapabilities CAPABILITIES =
      new StoreCapabilities(false, Duration.ofMillis(100), Duration.ofSeconds(1));

  private static final String IN_MEMORY = "jdbc:sqlite::memory:";

  private static final SqliteWriteLock LOCK = new SqliteWriteLock(Path.of("/proc"));

  private static final int ERROR = 1;
  private static final int BUSY = 5;
  private static final int CANNOT_OPEN = 14;
  private static final int NOT_A_DATABASE = 26;

  private SqliteStoreDialect() {}

  @Override
  public String name() {
    return "sqlite";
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
    Properties properties = new Properties();
    properties.setProperty("busy_timeout", Integer.toString(timeouts.lockMillis()));
    return properties;
  }

  @Override
  public String url(String given, StoreTimeouts timeouts) {
    return SqliteFile.driverUrl(given);
  }

  @Override
  public Runnable enter(JdbcAddress address) {
    try {
      return SqliteLibraries.enter(
          SqliteFile.path(address.url()), address.driverClass(), address.label());
    } catch (SQLException e) {
      throw JdbcAddress.refused(address.label(), address.explain(e));
    }
  }

  @Override
  public DatabasePlace place(String url) {
    return SqliteFile.place(url);
  }

  /**
   * Checks that the driver works on this system, and has SQLite check that the file is a database.
   *
   * @throws IllegalArgumentException if either check fails
   */
  void require(JdbcAddress address) {
    Path file = SqliteFile.path(address.url());
    Optional<String> cannotLoad = LibraryFolder.choose(file.resolveSibling(""));
    if (cannotLoad.isPresent()) {
      throw JdbcAddress.refused(address.label(), cannotLoad.get());
    }
    Runnable leave = enter(address);
    try {
      open(address, Files.exists(file) ? SqliteFile.driverUrl(address.url()) : IN_MEMORY);
    } finally {
      leave.run();
    }
  }

  private static void open(JdbcAddress address, String url) {
    Properties properties = new Properties();
    properties.setProperty("busy_timeout", "0");
    try (Connection connection = address.driver().connect(url, properties);
        Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA schema_version");
    } catch (SQLException | LinkageError e) {
      int code = e instanceof SQLException failure ? failure.getErrorCode() : 0;
      switch (code) {
        case NOT_A_DATABASE ->
            throw JdbcAddress.refused(address.label(), "the file is not a SQLite database");
        case CANNOT_OPEN ->
            throw JdbcAddress.refused(
                address.label(), "it cannot be opened (" + e.getMessage() + ")");
        case 0 -> {
          Throwable cause = e.getCause() == null ? e : e.getCause();
          throw JdbcAddress.refused(
              address.label(), "the SQLite driver does not work on this system (" + cause + ")");
        }
        default -> {}
      }
      // The file is locked temporarily.
    }
  }

  /** Always durable, because {@link #prepare} has applied these settings. */
  @Override
  public BackendReport inspect(Connection connection) {
    return BackendReport.durable("write-ahead log with synchronous = EXTRA");
  }

  @Override
  public void prepare(Connection connection, StoreTimeouts timeouts) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      // EXTRA, because the switch to WAL mode is itself a commit that deletes a journal.
      statement.execute("PRAGMA synchronous = EXTRA");
      writeAhead(statement, System.nanoTime() + timeouts.lockMillis() * 1_000_000L);
    }
  }

  /**
   * Switches the file to WAL mode if necessary. While another connection writes or switches, SQLite
   * fails immediately regardless of the busy timeout: it already holds a read lock, and two
   * upgrading connections would deadlock. Starting a write and rolling it back serves as the wait.
   */
  private static void writeAhead(Statement statement, long giveUpNanos) throws SQLException {
    while (true) {
      try (ResultSet rows = statement.executeQuery("PRAGMA journal_mode = WAL")) {
        String mode = rows.next() ? rows.getString(1) : "none";
        if (!mode.equalsIgnoreCase("wal")) {
          throw new SQLException(
              "the file does not support a write-ahead log (journal mode " + mode + ")", "", ERROR);
        }
        return;
      } catch (SQLException e) {
        if (e.getErrorCode() != BUSY || System.nanoTime() - giveUpNanos > 0) {
          throw e;
        }
      }
      statement.execute("BEGIN IMMEDIATE");
      statement.execute("ROLLBACK");
    }
  }

  /** Text is compared as bytes, and these sort last. */
  @Override
  public String startsWith() {
    return "election < (? || x'ffff') AND INSTR(election, ?) = 1";
  }

  @Override
  public String insert(StoreTimeouts timeouts) {
    return StoreStatements.INSERT + " ON CONFLICT (election) DO NOTHING";
  }

  @Override
  public String update(StoreTimeouts timeouts) {
    return StoreStatements.UPDATE;
  }

  @Override
  public boolean change(PreparedStatement statement) throws SQLException {
    return statement.executeUpdate() > 0;
  }

  @Override
  public boolean isDenied(SQLException failure) {
    return SqlErrorKind.ofSqlite(failure) == SqlErrorKind.DENIED;
  }

  @Override
  public boolean isLockedOut(SQLException failure) {
    return failure.getErrorCode() == BUSY;
  }

  @Override
  public String explainLockout(String url) {
    return "The file's lock is held by "
        + LOCK.holder(SqliteFile.path(url).toString())
            .orElse("another process, which could not be identified")
        + ". No new leader can be elected until it resumes or exits";
  }

  @Override
  public String hint(SQLException failure) {
    return isLockedOut(failure)
        ? "another process holds the file's lock. A paused process keeps it until it resumes"
            + " or exits"
        : "";
  }
}
