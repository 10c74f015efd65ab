package dev.incumbent.lab.database;

import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.lab.servers.Readiness;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The application's database, and what an administrator or an accident can do to it. */
abstract class Database {
  static final String PASSWORD = "not-to-be-shown";

  /** A user who can only read. */
  static final String VIEWER = "viewer";

  private static final int TIMEOUT_SECONDS = 120;

  final Disks disks;

  Database(Disks disks) {
    this.disks = disks;
  }

  /** The server that is, or last was, the primary. */
  abstract StoreServer primary();

  /** The application's URL at a port, without a user. */
  abstract String url(int port);

  /** The name of the SQL function that sleeps. */
  abstract String sleepFunction();

  /** The statements that are executing now. */
  abstract List<String> runningStatements() throws SQLException;

  abstract void createUser(String name) throws SQLException;

  /** Creates an empty schema in which the user can create tables. */
  abstract void createSchema(String name, String user) throws SQLException;

  /** Gives the tables that a user has created to all users of the application. */
  void shareTables(String owner) throws SQLException {}

  /** Leaves the user's sessions open. */
  abstract void dropUser(String name) throws SQLException;

  abstract void setReadOnly(boolean readOnly) throws SQLException;

  abstract String lockStatement(String table);

  abstract List<String> dumpCommand();

  abstract List<String> restoreCommand();

  abstract void crash() throws Exception;

  /** Promotes the standby, whether or not the primary has stopped. */
  abstract void failOver() throws Exception;

  /** Promotes the standby of a read-only primary, which keeps running with its sessions. */
  void switchOver() throws Exception {
    failOver();
  }

  /** Removes the former primary, and gives the current one a synchronous standby. */
  abstract void replicate() throws Exception;

  /** Makes the primary commit without its standby, which receives nothing more. */
  abstract void detachStandby() throws Exception;

  /** Lets a detached standby be promoted, once the primary has stopped. */
  void wakeStandby() throws Exception {}

  /** A statement that adds more to the ledger than its files have room for. */
  abstract String bulkInsert();

  abstract boolean isDiskFull(SQLException failure) throws IOException;

  abstract void close() throws Exception;

  /** Connects to the primary as its administrator, past all proxies. */
  final Connection connect() throws SQLException {
    return DriverManager.getConnection(primary().url());
  }

  final void execute(String... statements) throws SQLException {
    try (Connection connection = connect()) {
      for (String sql : statements) {
        execute(connection, sql);
      }
    }
  }

  static void execute(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(TIMEOUT_SECONDS);
      statement.execute(sql);
    }
  }

  /** Returns the first column of each row. */
  final List<String> query(String sql) throws SQLException {
    try (Connection connection = connect()) {
      return jdbc(connection).queryForList(sql, String.class);
    }
  }

  static JdbcTemplate jdbc(Connection connection) {
    JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(connection, true));
    jdbc.setQueryTimeout(TIMEOUT_SECONDS);
    return jdbc;
  }

  /** Fills the primary's disk, and requires that a write fails for that reason. */
  final void fillDisk() throws Exception {
    disks.fill(primary());
    try (Connection connection = connect()) {
      connection.setAutoCommit(false);
      execute(connection, bulkInsert());
    } catch (SQLException e) {
      if (isDiskFull(e)) {
        return;
      }
      throw e;
    }
    throw new AssertionError("the server accepted a write on a full disk");
  }

  /** Frees the space, and restarts a server that the full disk has stopped. */
  final void freeDisk() throws Exception {
    disks.free(primary());
    if (!Readiness.acceptsJdbc(primary().url())) {
      primary().restart();
    }
  }

  final void dump(Path file) throws Exception {
    run(new ProcessBuilder(dumpCommand()).redirectOutput(file.toFile()));
  }

  final void restore(Path file) throws Exception {
    run(
        new ProcessBuilder(restoreCommand())
            .redirectInput(file.toFile())
            .redirectOutput(Redirect.DISCARD));
  }

  private static void run(ProcessBuilder builder) throws Exception {
    Process process = builder.start();
    String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.waitFor() != 0) {
      throw new IllegalStateException(builder.command().getFirst() + " failed: " + errors);
    }
  }
}
