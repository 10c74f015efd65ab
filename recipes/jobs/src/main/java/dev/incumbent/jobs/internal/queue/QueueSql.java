package dev.incumbent.jobs.internal.queue;

import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.internal.table.JobTable;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The definition of {@code incumbent_queue}, and how its statements are sent to each database.
 *
 * <p>A queue's statistics are stale after every burst, and a plan that was made for an empty table
 * would then scan it for each row. So every statement pins its plan: on PostgreSQL by settings in
 * the same round trip, and on MySQL by naming its index.
 *
 * <p>Threads: thread-safe.
 */
public final class QueueSql {
  public static final String NAME = "incumbent_queue";

  private static final String DDL =
      """
      CREATE TABLE IF NOT EXISTS {table} (
        job_key        {key} NOT NULL,
        job            {text}(100){bytes} NOT NULL,
        aside          BIGINT NOT NULL,
        run_id         BIGINT NOT NULL,
        payload        {payload},
        scheduled_for  BIGINT NOT NULL,
        failures       INTEGER NOT NULL,
        interruptions  INTEGER NOT NULL,
        state          VARCHAR(16) NOT NULL,
        detail         VARCHAR(1000),
        schedule       VARCHAR(400),
        schedule_since BIGINT NOT NULL,
        slot           {text}(255){bytes} NOT NULL,
        token          BIGINT NOT NULL,
        claim          BIGINT NOT NULL,
        changed_at     BIGINT NOT NULL,
        due            BIGINT,
        PRIMARY KEY (job_key, job, aside){index}
      )\
      """;

  private static final String PIN =
      "SELECT set_config('enable_seqscan', 'off', true), set_config('enable_sort', 'off', true); ";
  private static final String UNPIN =
      "; SELECT set_config('enable_seqscan', NULL, true), set_config('enable_sort', NULL, true)";

  /** Unlike {@code clock_timestamp()}, it can bound an index scan. */
  private static final String POSTGRES_NOW =
      "CAST(FLOOR(EXTRACT(EPOCH FROM statement_timestamp()) * 1000) AS BIGINT)";

  private static final int MAX_CACHED = 500;

  interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  private interface ResultReader<T> {
    T read(Statement executed) throws SQLException;
  }

  private final JobTable jobs;
  private final Map<String, String> texts = new ConcurrentHashMap<>();

  /** The table in the schema of the job table, and with its clock. */
  public QueueSql(JobTable jobs) {
    this.jobs = jobs;
  }

  SqlDialect dialect() {
    return jobs.dialect();
  }

  String table() {
    return jobs.inSchema(NAME);
  }

  boolean isPostgres() {
    return dialect() == SqlDialect.POSTGRESQL;
  }

  boolean isMysql() {
    return dialect() == SqlDialect.MYSQL || dialect() == SqlDialect.MARIADB;
  }

  /** Keys compare as bytes, and MySQL's {@code utf8mb4_bin} would ignore trailing spaces. */
  public List<String> ddl() {
    boolean isH2 = dialect() == SqlDialect.H2;
    String index = "incumbent_queue_due (slot, job, due, job_key)";
    String table =
        DDL.replace("{key}", isH2 ? "{text}(400)" : "{text}(200){bytes}")
            .replace("{text}", isH2 ? "VARCHAR_CASESENSITIVE" : "VARCHAR")
            .replace("{bytes}", isPostgres() ? " COLLATE \"C\"" : "")
            .replace("{payload}", isMysql() ? "MEDIUMTEXT" : isH2 ? "VARCHAR(65536)" : "TEXT")
            .replace("{index}", isMysql() ? ",\n  INDEX " + index : "");
    String engine = " ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE ";
    String create = "CREATE INDEX IF NOT EXISTS incumbent_queue_";
    List<String> statements =
        switch (dialect()) {
          case POSTGRESQL ->
              List.of(
                  table,
                  create + "due ON {table} (job, due, job_key) WHERE slot = '-'",
                  create + "slot ON {table} (slot) WHERE slot > '-'");
          case MYSQL -> List.of(table + engine + "utf8mb4_0900_bin");
          case MARIADB -> List.of(table + engine + "utf8mb4_nopad_bin");
          case H2, SQLITE -> List.of(table, create + "due ON {table} (slot, job, due, job_key)");
        };
    return statements.stream().map(this::expand).toList();
  }

  private String expand(String template) {
    String table = jobs.inSchema(NAME);
    String now = jobs.sql("{now}");
    boolean isSqlite = dialect() == SqlDialect.SQLITE;
    return template
        .replace("{place}", place(table))
        .replace("{delete}", isMysql() ? "DELETE q FROM {table} q {by key}" : "DELETE FROM {table}")
        .replace("{table}", table)
        .replace("{now}", now.equals(JobTable.clockOf(SqlDialect.POSTGRESQL)) ? POSTGRES_NOW : now)
        .replace("{by key}", isMysql() ? "FORCE INDEX (PRIMARY)" : "")
        .replace("{by due}", isMysql() ? "FORCE INDEX (incumbent_queue_due)" : "")
        .replace("{wait}", isSqlite ? "" : "FOR UPDATE")
        .replace("{skip}", isSqlite ? "" : "FOR UPDATE SKIP LOCKED");
  }

  /** An expression for the database and the schema in which a connection finds the table. */
  private String place(String table) {
    boolean isQualified = !table.equals(NAME);
    return switch (dialect()) {
      case POSTGRESQL ->
          "(SELECT current_database() || '.' || relnamespace::regnamespace FROM pg_class"
              + (" WHERE oid = '" + table + "'::regclass)");
      case MYSQL, MARIADB -> isQualified ? "'.'" : "DATABASE()";
      case H2 -> isQualified ? "DATABASE()" : "DATABASE() || '.' || CURRENT_SCHEMA";
      case SQLITE -> "(SELECT file FROM pragma_database_list WHERE name = 'main')";
    };
  }

  <T> List<T> query(Connection connection, String template, RowReader<T> reader, List<?> values)
      throws SQLException {
    return execute(
        connection,
        template,
        values,
        statement -> {
          try (ResultSet rows = statement.getResultSet()) {
            List<T> results = new ArrayList<>();
            while (rows.next()) {
              results.add(reader.read(rows));
            }
            return results;
          }
        });
  }

  int update(Connection connection, String template, List<?> values) throws SQLException {
    return execute(connection, template, values, Statement::getUpdateCount);
  }

  /**
   * On PostgreSQL, a statement in autocommit mode also names its isolation level. It must then not
   * be fenced.
   *
   * @param values a null is a {@code BIGINT}
   */
  private <T> T execute(
      Connection connection, String template, List<?> values, ResultReader<T> reader)
      throws SQLException {
    if (texts.size() > MAX_CACHED) {
      texts.clear();
    }
    String text = texts.computeIfAbsent(template, this::expand);
    boolean wraps = isPostgres() && connection.getAutoCommit();
    boolean pins = isPostgres() && !template.startsWith("INSERT");
    text = pins ? PIN + text + (wraps ? "" : UNPIN) : text;
    text = wraps ? "BEGIN ISOLATION LEVEL READ COMMITTED; " + text + "; COMMIT" : text;
    try (PreparedStatement statement = connection.prepareStatement(text)) {
      for (int i = 0; i < values.size(); i++) {
        if (values.get(i) == null) {
          statement.setNull(i + 1, Types.BIGINT);
        } else {
          statement.setObject(i + 1, values.get(i));
        }
      }
      statement.execute();
      for (int i = (wraps ? 1 : 0) + (pins ? 1 : 0); i > 0; i--) {
        statement.getMoreResults();
      }
      return reader.read(statement);
    } catch (SQLException e) {
      if (wraps) {
        try (Statement statement = connection.createStatement()) {
          statement.execute("ROLLBACK");
        } catch (SQLException suppressed) {
          e.addSuppressed(suppressed);
        }
      }
      throw e;
    }
  }
}
