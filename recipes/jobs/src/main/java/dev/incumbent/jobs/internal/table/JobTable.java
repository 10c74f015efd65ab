package dev.incumbent.jobs.internal.table;

import static dev.incumbent.jobs.internal.schedule.JobCodec.MAX_DETAIL;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.fencing.internal.SqlFence;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.schedule.JobCodec;
import dev.incumbent.jobs.internal.schedule.JobPlan.Step;
import dev.incumbent.jobs.internal.schedule.JobRow;
import dev.incumbent.jobs.internal.schedule.JobRow.Request;
import dev.incumbent.spi.internal.StoredErrors;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * The SQL of the table {@code incumbent_job}. Row 0 of a job holds its state, and rows 1, 2, … are
 * its runs. Times are epoch milliseconds.
 *
 * <p>A job's own transaction writes only its run's row. So it shares no row lock with an operator's
 * write to row 0. That row reuses columns of a run: {@code runner} has the application's name, and
 * {@link JobCodec} encodes the others.
 *
 * <p>No statement here makes a serializable transaction of one job conflict with another job's.
 */
public final class JobTable {
  public static final String NAME = "incumbent_job";

  /** Bounds the work of one run after the history size was lowered. */
  private static final int PRUNED_PER_RUN = 100;

  private static final String DDL =
      """
      CREATE TABLE IF NOT EXISTS {table} (
        run           BIGINT       NOT NULL,
        job           VARCHAR(100) NOT NULL,
        revision      BIGINT,
        schedule      VARCHAR(320),
        closed        VARCHAR(320),
        paused        INTEGER,
        last_run      BIGINT,
        succeeded_at  BIGINT,
        requested_at  BIGINT,
        scheduled_for BIGINT,
        cron_instant  BIGINT,
        state         VARCHAR(16),
        attempts      INTEGER,
        failures      INTEGER,
        started_at    BIGINT,
        finished_at   BIGINT,
        retry_at      BIGINT,
        runner        VARCHAR(255),
        token         BIGINT,
        detail        VARCHAR(1000),
        PRIMARY KEY (run, job),
        UNIQUE (job, cron_instant)
      )\
      """;

  public static final String RUN_COLUMNS =
      "r.job, r.run, r.scheduled_for, r.requested_at, r.state, r.attempts, r.failures,"
          + " r.started_at, r.finished_at, r.retry_at, r.runner, r.token, r.detail";

  private static final String READ =
      "SELECT "
          + RUN_COLUMNS
          + ", c.db_now, j.job AS job_name, j.revision, j.schedule, j.closed, j.paused, j.last_run,"
          + " j.succeeded_at, j.requested_at AS job_requested_at, j.failures AS job_failures,"
          + " j.scheduled_for AS job_scheduled_for, j.detail AS job_detail,"
          + " j.runner AS job_runner, j.attempts AS job_attempts"
          + " FROM (SELECT {now} AS db_now) c"
          + " LEFT JOIN {table} j ON j.run = 0 %s"
          + " LEFT JOIN {table} r ON r.run = j.last_run AND r.job = j.job AND r.run > 0";

  private static final String SET_RUN =
      "SET state = ?, attempts = ?, failures = ?, started_at = ?, finished_at = ?, retry_at = ?,"
          + " runner = ?, token = ?, detail = ?"
          + " WHERE %1$srun = ? AND %1$sjob = ? AND %1$sstate = ? AND %1$stoken = ?"
          + " AND %1$sattempts = ?";

  private static final String UPDATE_JOB =
      "UPDATE {table} SET revision = revision + 1, schedule = ?, attempts = ?, closed = ?,"
          + " detail = ?, last_run = ?, succeeded_at = ?, failures = ?, requested_at = ?,"
          + " scheduled_for = ?, paused = ? WHERE run = 0 AND job = ? AND revision = ?";

  private static final String INSERT_RUN =
      "INSERT INTO {table} (run, job, scheduled_for, cron_instant, requested_at, state, attempts,"
          + " failures, started_at, finished_at, runner, token, detail, revision)";

  private static final String RUN_VALUES = "?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, 1";

  private static final String OLD_RUNS =
      "SELECT run FROM {table} WHERE job = ? AND run > 0 AND run <= ? LIMIT " + PRUNED_PER_RUN;

  /**
   * {@link #write} for a new run. Each part depends on the one before, so the fence is locked first
   * (S-3), and nothing is written unless it has the grant and the job's row is unchanged.
   */
  private static final String START =
      """
      WITH fence AS MATERIALIZED ({lock}),
        updated AS (%s AND EXISTS (TABLE fence) RETURNING job),
        pruned AS (DELETE FROM {table} WHERE job = (TABLE updated) AND run = ANY (ARRAY(%s)))
      %s SELECT %s FROM updated\
      """
          .formatted(UPDATE_JOB, OLD_RUNS, INSERT_RUN, RUN_VALUES);

  /**
   * {@link #START} on MariaDB. It looks for old runs before its transaction, so as to lock none,
   * and leaves it to {@link #write} if there are several. It overrides {@code completion_type},
   * which could return the connection to its pool in a transaction.
   */
  private static final String COMPOUND_START =
      """
      BEGIN NOT ATOMIC DECLARE granted, written, expired, oldest BIGINT DEFAULT 0;
        DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN ROLLBACK AND NO CHAIN; RESIGNAL; END;
        SELECT COUNT(*), MIN(run) INTO expired, oldest FROM (%s) old_runs;
        START TRANSACTION; {lock};
        IF granted = 1 AND expired <= 1 THEN %s; SET written = ROW_COUNT(); END IF;
        IF written = 1 THEN %s VALUES (%s);
          IF expired = 1 THEN DELETE FROM {table} WHERE run = oldest AND job = ?; END IF;
        END IF;
        COMMIT AND NO CHAIN; SELECT written;
      END\
      """
          .formatted(OLD_RUNS, UPDATE_JOB, INSERT_RUN, RUN_VALUES);

  /** The result of {@link #start}. */
  public enum StartOutcome {
    NOT_WRITTEN,
    COMMITTED,
    /** With a warning, so a synchronous standby may not have it. */
    UNCONFIRMED
  }

  private static final String READ_ALL = READ.formatted("");
  private static final String READ_ONE = READ.formatted("AND j.job = ?");

  /** Rows by job name, and the database's time when it read them. */
  public record Reading(Instant now, Map<String, JobRow> rows, Map<String, String> applications) {
    public Optional<JobRow> row(String job) {
      return Optional.ofNullable(rows.get(job));
    }

    /** The application that deployed the job last; empty if none had a name. */
    public String application(String job) {
      return applications.getOrDefault(job, "");
    }

    public Reading with(JobRow row) {
      return new Reading(now, Map.of(row.job(), row), applications);
    }
  }

  private interface RowReader<T> {
    T read(ResultSet row) throws SQLException;
  }

  private interface ResultReader<T> {
    T read(Statement executed) throws SQLException;
  }

  private final SqlDialect dialect;
  private final Optional<String> schema;
  private final String clock;
  private final JobRowParser parser = new JobRowParser();

  /**
   * The table in a schema, or else in the connection's current one.
   *
   * @param clock an SQL expression that replaces the database's clock, for tests
   */
  public JobTable(SqlDialect dialect, Optional<String> schema, Optional<String> clock) {
    this.dialect = dialect;
    String quote = isMysql() ? "`" : "\"";
    this.schema = schema.map(it -> quote + it + quote);
    this.clock = clock.orElseGet(() -> clockOf(dialect));
  }

  public static String clockOf(SqlDialect dialect) {
    return switch (dialect) {
      case POSTGRESQL -> "CAST(FLOOR(EXTRACT(EPOCH FROM clock_timestamp()) * 1000) AS BIGINT)";
      case MYSQL, MARIADB -> "TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(3)) DIV 1000";
      case H2 -> "CAST(FLOOR(EXTRACT(EPOCH FROM CURRENT_TIMESTAMP) * 1000) AS BIGINT)";
      case SQLITE -> "CAST(ROUND((julianday('now') - 2440587.5) * 86400000) AS INTEGER)";
    };
  }

  public SqlDialect dialect() {
    return dialect;
  }

  private boolean isMysql() {
    return dialect == SqlDialect.MYSQL || dialect == SqlDialect.MARIADB;
  }

  public String sql(String template) {
    return template.replace("{table}", inSchema(NAME)).replace("{now}", clock);
  }

  public String inSchema(String table) {
    return schema.map(it -> it + "." + table).orElse(table);
  }

  public String ddl() {
    // MySQL's default collation would take "a" and "A" for one job.
    return sql(DDL)
        + (isMysql() ? " ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin" : "");
  }

  /** The poll: one query for all jobs. */
  public Reading readAll(Connection connection) throws SQLException {
    Reading reading = reading(connection, READ_ALL);
    parser.retain(reading.rows().keySet());
    return reading;
  }

  public Reading read(Connection connection, String job) throws SQLException {
    return reading(connection, READ_ONE, job);
  }

  private Reading reading(Connection connection, String query, Object... values)
      throws SQLException {
    Map<String, JobRow> rows = new TreeMap<>();
    Map<String, String> applications = new TreeMap<>();
    List<Instant> times =
        query(
            connection,
            query,
            row -> {
              String job = row.getString("job_name");
              if (job != null) {
                rows.put(job, parser.jobRow(job, row));
                applications.put(job, JobRowParser.text(row, "job_runner"));
              }
              return Instant.ofEpochMilli(row.getLong("db_now"));
            },
            values);
    return new Reading(times.getFirst(), rows, applications);
  }

  /** Newest first. */
  public List<RunRecord> history(Connection connection, String job, int limit) throws SQLException {
    return query(
        connection,
        "SELECT "
            + RUN_COLUMNS
            + " FROM {table} r WHERE job = ? AND run > 0 ORDER BY run DESC LIMIT ?",
        JobRowParser::run,
        job,
        limit);
  }

  /** The result of a query for {@link #RUN_COLUMNS}. */
  public List<RunRecord> runs(Connection connection, String query, Object... values)
      throws SQLException {
    return query(connection, query, JobRowParser::run, values);
  }

  public List<RunRecord> longestSuccesses(Connection connection, String job, long afterRun)
      throws SQLException {
    String query =
        "SELECT "
            + RUN_COLUMNS
            + " FROM {table} r WHERE job = ? AND run > ? AND state = 'succeeded'"
            + " ORDER BY finished_at - started_at DESC LIMIT 2";
    return query(connection, query, JobRowParser::run, job, afterRun);
  }

  public Optional<RunRecord> findRun(Connection connection, String job, long number)
      throws SQLException {
    String query = "SELECT " + RUN_COLUMNS + " FROM {table} r WHERE run = ? AND job = ?";
    return query(connection, query, JobRowParser::run, number, job).stream().findFirst();
  }

  /** Whether 0.12.0 started the run; see {@link JobCodec}. */
  public boolean lacksRevision(Connection connection, RunRecord run) throws SQLException {
    String query = "SELECT run FROM {table} WHERE run = ? AND job = ? AND revision IS NULL";
    return !query(connection, query, _ -> true, run.number(), run.job()).isEmpty();
  }

  /** Fails if the table is missing, or this user may not make each kind of write. */
  public void checkWritable(Connection connection) throws SQLException {
    update(connection, "INSERT INTO {table} (run, job) SELECT run, job FROM {table} WHERE 1 = 0");
    update(connection, "UPDATE {table} SET state = state WHERE 1 = 0" + anyLimit());
    // With sql_safe_updates, MariaDB rejects a DELETE whose condition is constant.
    update(connection, "DELETE FROM {table} WHERE run = -1 AND job = ''" + anyLimit());
  }

  /** With {@code sql_safe_updates}, a write that the planner runs without a key needs a limit. */
  private String anyLimit() {
    return isMysql() ? " LIMIT " + Integer.MAX_VALUE : "";
  }

  /**
   * If the row exists, this fails, or returns false on MySQL and MariaDB, whose driver may log
   * every error as a warning.
   */
  public boolean insertJob(Connection connection, JobRow row) throws SQLException {
    return update(
        connection,
        (isMysql() ? "INSERT IGNORE" : "INSERT")
            + " INTO {table} (run, job, revision, schedule, attempts, closed, paused, last_run)"
            + " VALUES (0, ?, 0, ?, ?, ?, 0, ?)",
        row.job(),
        JobCodec.scheduleColumn(row.schedule()),
        JobCodec.attemptsColumn(row.schedule()),
        row.cursor().format(),
        row.lastRun());
  }

  /** Returns false, and changes nothing, if the row was written since it was read. */
  public boolean updateJob(Connection connection, JobRow row) throws SQLException {
    return update(connection, UPDATE_JOB, jobValues(row).toArray());
  }

  private static List<@Nullable Object> jobValues(JobRow row) {
    return Arrays.asList(
        JobCodec.scheduleColumn(row.schedule()),
        JobCodec.attemptsColumn(row.schedule()),
        row.cursor().format(),
        JobCodec.detailColumn(row.cursor().skips(), row.changes().format()),
        row.lastRun(),
        millis(row.earlierSuccess()),
        JobCodec.failuresColumn(row.earlierFailure()),
        millis(row.request().map(Request::at)),
        millis(row.request().flatMap(Request::scheduledFor)),
        row.paused() ? 1 : 0,
        row.job(),
        row.revision());
  }

  public boolean setPaused(Connection connection, String job, boolean paused) throws SQLException {
    return update(
        connection,
        "UPDATE {table} SET revision = revision + 1, paused = ?"
            + " WHERE run = 0 AND job = ? AND paused <> ?",
        paused ? 1 : 0,
        job,
        paused ? 1 : 0);
  }

  /** Returns false, and changes nothing, if the job has another application than {@code before}. */
  public boolean replaceApplication(Connection connection, String job, String before, String after)
      throws SQLException {
    String sql =
        "UPDATE {table} SET runner = ? WHERE run = 0 AND job = ?"
            + " AND (runner = ? OR COALESCE(LENGTH(runner), 0) = 0)";
    return update(connection, sql, after, job, before);
  }

  /**
   * Returns false, and changes nothing, if {@code row} was written or its run was cancelled since
   * they were read. Needs a transaction.
   */
  public boolean write(Connection connection, JobRow row, Step step, int historySize)
      throws SQLException {
    if (!updateJob(connection, step.row())) {
      return false;
    }
    for (RunRecord run : step.runs()) {
      if (run.number() > row.lastRun()) {
        update(
            connection, INSERT_RUN + " VALUES (" + RUN_VALUES + ")", newRunValues(run).toArray());
      } else if (!updateRun(connection, row.latest().orElseThrow(), run)) {
        connection.rollback();
        return false;
      }
    }
    long pruned = step.row().lastRun() - historySize;
    if (pruned > 0) {
      prune(connection, row.job(), pruned);
    }
    return true;
  }

  /**
   * {@link #write} in one round trip, in autocommit mode, for a step that only adds a run. Also
   * writes nothing if the fence has another grant.
   *
   * @param lock from {@link SqlFence#findLockQuery}
   */
  public StartOutcome start(
      Connection connection, String lock, Leadership leader, Step step, int historySize)
      throws SQLException {
    List<@Nullable Object> values = new ArrayList<>();
    values.add(leader.space().election().value());
    values.addAll(List.of(leader.token().value(), leader.grant().toString()));
    values.addAll(jobValues(step.row()));
    List<Object> oldRuns = List.of(step.row().job(), step.row().lastRun() - historySize);
    if (isMysql()) {
      values.addAll(0, oldRuns);
      values.addAll(newRunValues(step.runs().getFirst()));
      values.add(step.row().job());
      return startInCompound(connection, COMPOUND_START.replace("{lock}", lock), values.toArray());
    }
    values.addAll(oldRuns);
    values.addAll(newRunValues(step.runs().getFirst()));
    return execute(
        connection,
        START.replace("{lock}", lock),
        values.toArray(),
        statement ->
            statement.getUpdateCount() == 0
                ? StartOutcome.NOT_WRITTEN
                : statement.getWarnings() == null
                    ? StartOutcome.COMMITTED
                    : StartOutcome.UNCONFIRMED);
  }

  private StartOutcome startInCompound(Connection connection, String sql, @Nullable Object[] values)
      throws SQLException {
    try {
      boolean written = query(connection, sql, row -> row.getBoolean("written"), values).getFirst();
      return written ? StartOutcome.COMMITTED : StartOutcome.NOT_WRITTEN;
    } catch (SQLException e) {
      if (SqlStates.isNotParsed(e)) {
        return StartOutcome.NOT_WRITTEN;
      }
      throw e;
    }
  }

  public boolean remove(Connection connection, String job) throws SQLException {
    return update(connection, "DELETE FROM {table} WHERE job = ?" + anyLimit(), job);
  }

  private static List<@Nullable Object> newRunValues(RunRecord run) {
    boolean isCronRun = !run.isManual() && run.state() != RunState.MISSED;
    return Arrays.asList(
        run.number(),
        run.job(),
        run.scheduledFor().toEpochMilli(),
        millis(Optional.of(run.scheduledFor()).filter(_ -> isCronRun)),
        millis(run.requestedAt()),
        run.state().label(),
        run.attempts(),
        run.failures(),
        run.startedAt().toEpochMilli(),
        millis(run.finishedAt()),
        run.runner(),
        run.token(),
        run.detail());
  }

  /**
   * Replaces a run that still has the state, token and attempt of {@code before}; otherwise returns
   * false.
   */
  public boolean updateRun(Connection connection, RunRecord before, RunRecord after)
      throws SQLException {
    return update(connection, "UPDATE {table} " + SET_RUN.formatted(""), runValues(before, after));
  }

  /**
   * {@link #updateRun} in the job's own transaction, so it succeeds at most once (J-1).
   *
   * <p>Under {@code SERIALIZABLE}, PostgreSQL's {@code UPDATE} takes a predicate lock on the table
   * or on an index page, which other jobs write. {@code ON CONFLICT} finds the row without one.
   */
  public boolean complete(Connection connection, RunRecord before, RunRecord after)
      throws SQLException {
    if (dialect != SqlDialect.POSTGRESQL) {
      return updateRun(connection, before, after);
    }
    List<@Nullable Object> values = new ArrayList<>(List.of(before.number(), before.job()));
    values.addAll(Arrays.asList(runValues(before, after)));
    String upsert =
        "INSERT INTO {table} AS r (run, job) VALUES (?, ?) ON CONFLICT (run, job) DO UPDATE "
            + SET_RUN.formatted("r.")
            + " RETURNING state IS NOT NULL AS existed";
    List<Boolean> existed =
        query(connection, upsert, row -> row.getBoolean("existed"), values.toArray());
    if (existed.contains(false)) {
      // The job was removed during the attempt.
      deleteRun(connection, before.job(), before.number());
    }
    return existed.contains(true);
  }

  private static @Nullable Object[] runValues(RunRecord before, RunRecord after) {
    return new @Nullable Object[] {
      after.state().label(),
      after.attempts(),
      after.failures(),
      after.startedAt().toEpochMilli(),
      millis(after.finishedAt()),
      millis(after.retryAt()),
      after.runner(),
      after.token(),
      shorten(after.detail()),
      before.number(),
      before.job(),
      before.state().label(),
      before.token(),
      before.attempts()
    };
  }

  /** Deletes by key: on MySQL a range would lock the rows of other jobs. */
  private void prune(Connection connection, String job, long upToRun) throws SQLException {
    for (long run : query(connection, OLD_RUNS, row -> row.getLong("run"), job, upToRun)) {
      deleteRun(connection, job, run);
    }
  }

  private void deleteRun(Connection connection, String job, long run) throws SQLException {
    update(connection, "DELETE FROM {table} WHERE run = ? AND job = ?", run, job);
  }

  /**
   * Keeps the bookkeeping transaction that is about to start from locking what it reads, whatever
   * the pool's isolation level. The fence and the row's revision make it safe. The session's level
   * stays as it is, because a pooler may share the session.
   */
  void lowerIsolation(Connection connection, boolean avoidsGapLocks) throws SQLException {
    if (dialect == SqlDialect.POSTGRESQL || (avoidsGapLocks && isMysql())) {
      executeUnfenced(connection, "SET TRANSACTION ISOLATION LEVEL READ COMMITTED");
    } else if (isMysql()
        && connection.getTransactionIsolation() == Connection.TRANSACTION_SERIALIZABLE) {
      executeUnfenced(connection, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ");
    }
  }

  public static SQLException keepsChanging() {
    return new SQLException("The job's row keeps changing.");
  }

  static <T> T withoutFence(Callable<T> work) throws SQLException {
    try {
      return FencedDataSource.withoutFence(work);
    } catch (SQLException | RuntimeException e) {
      throw e;
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private static void executeUnfenced(Connection connection, String sql) throws SQLException {
    boolean _ =
        withoutFence(() -> {
          try (Statement statement = connection.createStatement()) {
            return statement.execute(sql);
          }
        });
  }

  /** A form that every encoding can hold, also if the column's length counts bytes. */
  public static String toAscii(String detail) {
    String text = StoredErrors.redact(detail).replaceAll("\\P{ASCII}", "?");
    return text.length() <= MAX_DETAIL ? text : text.substring(0, MAX_DETAIL - 3) + "...";
  }

  /** The stored form of an error. PostgreSQL rejects NUL, and H2 counts UTF-16 units. */
  public static String shorten(String detail) {
    String text = StoredErrors.redact(detail.replaceAll("\\p{Cntrl}+", " "));
    if (text.length() <= MAX_DETAIL) {
      return text;
    }
    int end = MAX_DETAIL - (Character.isHighSurrogate(text.charAt(MAX_DETAIL - 2)) ? 2 : 1);
    return text.substring(0, end) + "…";
  }

  private static @Nullable Long millis(Optional<Instant> instant) {
    return instant.map(Instant::toEpochMilli).orElse(null);
  }

  private <T> List<T> query(
      Connection connection, String template, RowReader<T> reader, @Nullable Object... values)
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

  private boolean update(Connection connection, String template, @Nullable Object... values)
      throws SQLException {
    return execute(connection, template, values, statement -> statement.getUpdateCount() > 0);
  }

  /**
   * On PostgreSQL, a statement in autocommit mode names its isolation level in the same round trip.
   * A serializable poll would otherwise conflict with every completion.
   */
  private <T> T execute(
      Connection connection, String template, @Nullable Object[] values, ResultReader<T> reader)
      throws SQLException {
    boolean wraps = dialect == SqlDialect.POSTGRESQL && connection.getAutoCommit();
    String text =
        wraps ? "BEGIN ISOLATION LEVEL READ COMMITTED; " + template + "; COMMIT" : template;
    try (PreparedStatement statement = connection.prepareStatement(sql(text))) {
      bind(statement, values);
      statement.execute();
      if (wraps) {
        statement.getMoreResults();
      }
      return reader.read(statement);
    } catch (SQLException e) {
      // A statement that is killed skips its handler.
      if (wraps || template.startsWith("BEGIN NOT ATOMIC")) {
        try (Statement statement = connection.createStatement()) {
          statement.execute(wraps ? "ROLLBACK" : "ROLLBACK AND NO CHAIN");
        } catch (SQLException suppressed) {
          e.addSuppressed(suppressed);
        }
      }
      throw e;
    }
  }

  private static void bind(PreparedStatement statement, @Nullable Object[] values)
      throws SQLException {
    for (int i = 0; i < values.length; i++) {
      if (values[i] == null) {
        statement.setNull(i + 1, Types.BIGINT);
      } else {
        statement.setObject(i + 1, values[i]);
      }
    }
  }
}
