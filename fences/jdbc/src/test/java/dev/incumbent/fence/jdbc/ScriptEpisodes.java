package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.DeadlockRival.execute;

import dev.incumbent.fence.jdbc.JdbcScript.Call;
import dev.incumbent.fence.jdbc.JdbcScript.Kind;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The calls of a {@link JdbcScript} that take several steps, or a second session. */
final class ScriptEpisodes implements AutoCloseable {
  static final Set<Kind> KINDS = EnumSet.range(Kind.GENERATED_KEYS, Kind.KILLED_SESSION);

  private final Database database;
  private final Connection connection;
  private final int session;
  private final Connection other;
  private final boolean isPostgres;

  ScriptEpisodes(Database database, Connection connection, int session) throws SQLException {
    this.database = database;
    this.connection = connection;
    this.session = session;
    isPostgres = database instanceof PostgresDatabase;
    other = database.dataSource().getConnection();
    if (supports(Kind.GENERATED_KEYS)) {
      execute(other, "DROP TABLE IF EXISTS keyed");
      execute(other, "CREATE TABLE keyed (id SERIAL PRIMARY KEY, n INT)");
    }
    if (isPostgres) {
      execute(
          other,
          """
          CREATE OR REPLACE FUNCTION complain() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
            IF NEW.n = -1 THEN RAISE 'unbalanced'; END IF;
            RAISE NOTICE 'a notice'; RAISE WARNING 'a warning'; RETURN NULL;
          END $$;
          CREATE CONSTRAINT TRIGGER complains AFTER INSERT ON keyed INITIALLY DEFERRED
            FOR EACH ROW WHEN (NEW.n < 0) EXECUTE FUNCTION complain()
          """);
    }
  }

  boolean supports(Kind kind) {
    return switch (kind) {
      case DEALLOCATE_ALL, DEFERRED_TRIGGER -> isPostgres;
      case SQL_AUTOCOMMIT_OFF -> database instanceof MysqlDatabase;
      default -> !KINDS.contains(kind) || isPostgres || database instanceof MysqlDatabase;
    };
  }

  String committed() throws SQLException {
    return ", others see " + ScriptSession.rows(other);
  }

  String run(Call call) throws Exception {
    String insert = "INSERT INTO scripted VALUES (" + call.id() + ", 0)";
    return switch (call.kind()) {
      case GENERATED_KEYS -> insertWithKeys();
      case WARNING ->
          isPostgres
              ? observe("DO $$ BEGIN RAISE WARNING 'careful'; END $$")
              : observe("SELECT 1 / 0") + observe("INSERT IGNORE INTO keyed (n) VALUES ('x')");
      case DEALLOCATE_ALL -> queryOften() + observe("DEALLOCATE ALL") + queryOften();
      case CONCURRENT_WRITE -> readAfterAConcurrentWrite(insert);
      case DEFERRED_TRIGGER -> commitWithTrigger(-1) + commitWithTrigger(-2);
      case ADDED_COLUMN -> {
        String before = queryOften();
        execute(other, "ALTER TABLE keyed ADD COLUMN note INT");
        yield before + queryOften();
      }
      case SQL_AUTOCOMMIT_OFF -> {
        execute(connection, "SET autocommit=0");
        connection.setAutoCommit(true);
        yield observe(insert);
      }
      case KILLED_SESSION -> {
        kill();
        yield observe(insert);
      }
      default -> throw new AssertionError(call);
    };
  }

  private void kill() throws SQLException {
    String alive =
        isPostgres ? "pg_stat_activity WHERE pid = " : "information_schema.PROCESSLIST WHERE ID = ";
    execute(other, database.endSession(session));
    Await.until(
        () -> UnnamedStatements.column(other, "SELECT 1 FROM " + alive + session).isEmpty());
  }

  /** Neither database has fixed the snapshot when the other session commits. */
  private String readAfterAConcurrentWrite(String insert) throws Exception {
    execute(connection, isPostgres ? "SET LOCAL lock_timeout = '1min'" : insert);
    execute(other, "INSERT INTO keyed (n) VALUES (7)");
    if (isPostgres) {
      execute(connection, "LOCK TABLE scripted");
      execute(other, "INSERT INTO keyed (n) VALUES (8)");
      execute(connection, "LOCK TABLE keyed");
    }
    return observe("SELECT * FROM keyed ORDER BY id");
  }

  private String commitWithTrigger(int value) throws SQLException {
    boolean isManual = !connection.getAutoCommit();
    try {
      String inserted = observe("INSERT INTO keyed (n) VALUES (" + value + ")");
      if (isManual) {
        connection.commit();
      }
      return inserted + describe(connection.getWarnings());
    } catch (SQLException e) {
      if (isManual) {
        connection.rollback();
      }
      return ScriptSession.describe(e) + e.getMessage();
    }
  }

  private String insertWithKeys() throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement(
            "INSERT INTO keyed (n) VALUES (1), (2)", Statement.RETURN_GENERATED_KEYS)) {
      return insert.executeUpdate() + describe(insert.getGeneratedKeys());
    }
  }

  /** Often enough for the driver to keep a plan on the server. */
  private String queryOften() throws SQLException {
    Set<String> results = new TreeSet<>();
    for (int i = 0; i < 7; i++) {
      results.add(observe("SELECT * FROM keyed ORDER BY id"));
    }
    return results.toString();
  }

  private String observe(String sql) throws SQLException {
    connection.clearWarnings();
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      ResultSet rows = statement.execute() ? statement.getResultSet() : null;
      return List.of(
              rows == null ? "no rows" : describe(rows) + describe(rows.getWarnings()),
              statement.getUpdateCount(),
              describe(statement.getWarnings()),
              describe(connection.getWarnings()),
              statement.getMoreResults())
          .toString();
    }
  }

  private static String describe(ResultSet rows) throws SQLException {
    List<Object> values =
        new ArrayList<>(List.of(rows.getMetaData().getColumnCount() + " columns"));
    while (rows.next()) {
      for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
        values.add(rows.getObject(i));
      }
    }
    return values.toString();
  }

  private static String describe(@Nullable SQLWarning warning) {
    return warning == null ? "" : warning.getMessage() + "; " + describe(warning.getNextWarning());
  }

  @Override
  public void close() throws SQLException {
    other.close();
  }
}
