package dev.incumbent.fence.jdbc;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.JdbcScript.Call;
import dev.incumbent.fence.jdbc.JdbcScript.Kind;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs the calls of a {@link JdbcScript} on one connection, and describes their outcomes. */
final class ScriptSession implements AutoCloseable {
  static final String OK = "ok";
  static final String SKIPPED = "skipped";
  static final String ERROR = "SQL state ";
  static final String COUNTS = ", counts ";

  private final Database database;
  private final Connection connection;
  private final Statement batch;
  private final int session;
  private final ScriptEpisodes episodes;
  private final @Nullable DeadlockRival rival;

  /** Oldest first: JDBC's objects, and the names of those that were set in SQL. */
  private final List<Object> savepoints = new ArrayList<>();

  private final List<Kind> batched = new ArrayList<>();
  private boolean isAutocommit = true;
  private boolean hasDeadlocked;

  /** SQL text has changed the transaction, so a rival could wait forever. */
  private boolean hasRunBoundary;

  ScriptSession(Database database, DataSource source, JdbcScript script) throws SQLException {
    this.database = database;
    database.run("DELETE FROM scripted");
    rival = script.hasDeadlock() && !isSqlite() ? new DeadlockRival(database) : null;
    connection = source.getConnection();
    session = DeadlockRival.prepareVictim(database, connection);
    connection.setTransactionIsolation(script.isolation());
    batch = connection.createStatement();
    episodes = new ScriptEpisodes(database, connection, session);
  }

  Connection connection() {
    return connection;
  }

  boolean isAutocommit() {
    return isAutocommit;
  }

  boolean hasRunBoundary() {
    return hasRunBoundary;
  }

  List<Kind> batched() {
    return batched;
  }

  void clearBatch() throws SQLException {
    batched.clear();
    batch.clearBatch();
  }

  /** False for calls that JDBC leaves undefined here. */
  boolean applies(Call call) {
    return switch (call.kind()) {
      case COMMIT, ROLLBACK, SQL_SAVEPOINT, AUTOCOMMIT_ON -> !isAutocommit;
      case AUTOCOMMIT_OFF -> isAutocommit;
      case ROLLBACK_TO_SAVEPOINT, RELEASE_SAVEPOINT -> !savepoints.isEmpty();
      case EXECUTE_BATCH -> !batched.isEmpty();
      case DEADLOCK -> isSqlite() || !(isAutocommit || hasDeadlocked || hasRunBoundary);
      case CONCURRENT_WRITE, ADDED_COLUMN -> !hasRunBoundary && episodes.supports(call.kind());
      default -> episodes.supports(call.kind());
    };
  }

  boolean executesStatement(Call call) {
    return switch (call.kind()) {
      case ADD_INSERT, ADD_DUPLICATE_KEY, ADD_DDL, ADD_COMMIT, SAVEPOINT, SET_ISOLATION -> false;
      case COMMIT, ROLLBACK, AUTOCOMMIT_ON, AUTOCOMMIT_OFF -> false;
      case ROLLBACK_TO_SAVEPOINT, RELEASE_SAVEPOINT -> call.choose(savepoints) instanceof String;
      default -> true;
    };
  }

  String run(Call call) throws Exception {
    try {
      return applies(call) ? perform(call) : SKIPPED;
    } catch (SQLException e) {
      return describe(e);
    } catch (IncumbentException e) {
      return e.code().name();
    }
  }

  static String describe(SQLException e) {
    String counts =
        e instanceof BatchUpdateException batch
            ? COUNTS + Arrays.toString(batch.getUpdateCounts())
            : "";
    return ERROR + e.getSQLState() + ", code " + e.getErrorCode() + counts;
  }

  /** The connection's mode, and the rows that others see if no transaction can block them. */
  String state(Call last) throws SQLException {
    if (last.kind() == Kind.KILLED_SESSION) {
      return "";
    }
    boolean isSettled = !hasRunBoundary && (isAutocommit || last.kind() == Kind.COMMIT);
    return "; autocommit " + connection.getAutoCommit() + (isSettled ? episodes.committed() : "");
  }

  private String perform(Call call) throws Exception {
    switch (call.kind()) {
      case SELECT -> {
        return rows(connection);
      }
      case PREPARED_INSERT, PREPARED_BATCH, FAILING_BATCH -> {
        return insertPrepared(call);
      }
      case EXECUTE_BATCH -> {
        // For DDL, SQLite repeats the count of the previous write, which can be the fence's.
        boolean hasCounts = !(isSqlite() && batched.contains(Kind.ADD_DDL));
        batched.clear();
        int[] counts = batch.executeBatch();
        return hasCounts ? Arrays.toString(counts) : counts.length + " entries";
      }
      case ADD_INSERT, ADD_DUPLICATE_KEY, ADD_DDL, ADD_COMMIT -> {
        batch.addBatch(sql(call));
        batched.add(call.kind());
      }
      case SAVEPOINT -> savepoints.add(connection.setSavepoint());
      case SQL_SAVEPOINT -> {
        execute("SAVEPOINT s" + call.id());
        savepoints.add("s" + call.id());
      }
      case ROLLBACK_TO_SAVEPOINT, RELEASE_SAVEPOINT -> endSavepoint(call);
      case COMMIT, ROLLBACK, AUTOCOMMIT_ON, AUTOCOMMIT_OFF -> endTransaction(call.kind());
      case SET_ISOLATION -> setIsolation(call);
      case DEADLOCK -> deadlock(call);
      case SQL_BOUNDARY -> {
        execute(sql(call));
        hasRunBoundary = true;
      }
      default -> {
        return ScriptEpisodes.KINDS.contains(call.kind())
            ? episodes.run(call)
            : "count " + execute(sql(call));
      }
    }
    return OK;
  }

  private String sql(Call call) {
    String row = "(" + call.id() + ", 0)";
    return switch (call.kind()) {
      case INSERT, ADD_INSERT -> "INSERT INTO scripted VALUES " + row;
      case UPDATE -> "UPDATE scripted SET n = n + 1";
      case DUPLICATE_KEY, ADD_DUPLICATE_KEY -> "INSERT INTO scripted VALUES " + row + ", " + row;
      case DEADLOCK -> "INSERT OR ROLLBACK INTO scripted VALUES " + row + ", " + row;
      case SYNTAX_ERROR -> "INSERT INTO";
      case ADD_COMMIT -> "COMMIT";
      case TEMPORARY_TABLE ->
          "CREATE %s TEMPORARY TABLE scratch%s (i INT)"
              .formatted(database.dialect() == SqlDialect.H2 ? "LOCAL" : "", call.id());
      case SQL_BOUNDARY -> call.choose(List.of("COMMIT", "rollback", "BEGIN", "SET autocommit=1"));
      case DDL, ADD_DDL ->
          isSqlite()
              ? "CREATE TABLE IF NOT EXISTS scripted (i INT)"
              : call.choose(List.of("", "/* a */ ", "-- a\n")) + "TRUNCATE TABLE scripted";
      default -> throw new AssertionError(call);
    };
  }

  private String insertPrepared(Call call) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO scripted VALUES (?, 0)")) {
      insert.setInt(1, call.id());
      if (call.kind() == Kind.PREPARED_INSERT) {
        return "count " + insert.executeUpdate();
      }
      insert.addBatch();
      insert.setInt(1, 1_000 + call.id());
      insert.addBatch();
      if (call.kind() == Kind.FAILING_BATCH) {
        insert.addBatch();
      }
      return Arrays.toString(insert.executeBatch());
    }
  }

  private void endSavepoint(Call call) throws SQLException {
    Object chosen = call.choose(savepoints);
    boolean releases = call.kind() == Kind.RELEASE_SAVEPOINT;
    if (!(chosen instanceof Savepoint savepoint)) {
      // H2 has no RELEASE command.
      releases &= database.dialect() != SqlDialect.H2;
      execute((releases ? "RELEASE SAVEPOINT " : "ROLLBACK TO SAVEPOINT ") + chosen);
    } else if (releases) {
      connection.releaseSavepoint(savepoint);
    } else {
      connection.rollback(savepoint);
    }
    savepoints.subList(savepoints.indexOf(chosen) + (releases ? 0 : 1), savepoints.size()).clear();
  }

  private void endTransaction(Kind kind) throws SQLException {
    switch (kind) {
      case COMMIT -> connection.commit();
      case ROLLBACK -> connection.rollback();
      default -> {
        connection.setAutoCommit(kind == Kind.AUTOCOMMIT_ON);
        isAutocommit = kind == Kind.AUTOCOMMIT_ON;
      }
    }
    savepoints.clear();
  }

  private void setIsolation(Call call) throws SQLException {
    connection.setTransactionIsolation(call.choose(JdbcScript.isolationLevels(database)));
    if (database.dialect() == SqlDialect.H2) {
      savepoints.clear();
    }
  }

  private void deadlock(Call call) throws Exception {
    if (rival == null) {
      execute(sql(call));
      return;
    }
    rival.defeat(
        connection,
        session,
        () -> {
          hasDeadlocked = true;
          execute(DeadlockRival.CLOSING_UPDATE);
        });
  }

  private int execute(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.executeUpdate(sql);
    }
  }

  private boolean isSqlite() {
    return database.dialect() == SqlDialect.SQLITE;
  }

  static String rows(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT id, n FROM scripted ORDER BY id")) {
      List<String> found = new ArrayList<>();
      while (rows.next()) {
        found.add(rows.getInt(1) + "=" + rows.getInt(2));
      }
      return found.toString();
    }
  }

  @Override
  public void close() throws SQLException {
    try (rival;
        episodes) {
      connection.close();
    } catch (SQLException e) {
      // A pool resets the session, which the script may have killed, or on SQLite rolled back.
      if (!SqlStates.isConnectionLost(e) && !isSqlite()) {
        throw e;
      }
    }
  }
}
