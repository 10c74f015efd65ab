package dev.incumbent.jobs.internal.queue;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Claimed;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Held;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Request;
import dev.incumbent.jobs.internal.queue.QueuePlan.Change;
import dev.incumbent.jobs.internal.queue.QueueRow.Claim;
import dev.incumbent.jobs.internal.queue.QueueRow.Mark;
import dev.incumbent.jobs.internal.queue.QueueRow.Repeat;
import dev.incumbent.jobs.internal.queue.QueueRow.RowId;
import dev.incumbent.jobs.internal.queue.QueueRow.Run;
import dev.incumbent.jobs.internal.table.JobTable;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The statements on the rows of {@code incumbent_queue}, for one connection. A row without a claim
 * has the slot {@code -}, which sorts before every election's name. {@link QueueNames} has the rows
 * of the names.
 *
 * <p>A worker never waits for a row's lock. Otherwise a caller that enqueues a key, and then
 * updates what its handler has updated, would become a deadlock's victim.
 *
 * @param addresses empty, or the only versions of rows that a claim's statements look at
 */
public record QueueTable(QueueSql sql, Connection connection, String addresses) {
  /** Those after the primary key. */
  private static final String VALUE_COLUMNS =
      "run_id, payload, scheduled_for, failures, interruptions, state, detail, schedule,"
          + " schedule_since, slot, token, claim, changed_at, due";

  static final String COLUMNS = "job_key, job, aside, " + VALUE_COLUMNS;

  /** The index of a result's first column after {@link #COLUMNS}. */
  private static final int EXTRA = 18;

  private static final String BY_ID = " WHERE job_key = ? AND job = ? AND aside = ?";

  private static final String UPDATE =
      "UPDATE {table} {by key} SET " + VALUE_COLUMNS.replace(",", " = ?,") + " = ?" + BY_ID;

  private static final String INSERT =
      "INSERT INTO {table} (" + COLUMNS + ") VALUES (" + marks(EXTRA - 1) + ")";

  /** PostgreSQL's update of a locked row. It takes no predicate lock: see {@link #at}. */
  private static final String UPSERT =
      INSERT
          + " ON CONFLICT (job_key, job, aside) DO UPDATE SET "
          + VALUE_COLUMNS.replaceAll("\\w+", "$0 = EXCLUDED.$0");

  /** {@link QueuePlan#enqueued} by the database's clock, so that it needs no read first. */
  private static final String ADD =
      """
      INSERT INTO {table} (%s) SELECT ?, ?, 0, ?, ?, COALESCE(?, n), 0, 0, 'none', '', ?, ?, '-', 0,
        0, n, CASE WHEN ? > n THEN ? ELSE n END FROM (SELECT {now} AS n) c WHERE {place} = ?\
      """
          .formatted(COLUMNS);

  private static final String SIBLINGS =
      "EXISTS (SELECT 1 FROM {table} o {by key} WHERE o.job_key = q.job_key AND o.job = q.job"
          + " AND o.aside >= 0 AND o.aside <> q.aside)";

  private static final String DUE =
      """
      FROM {table} q {by due} WHERE slot = '-' AND job = ? AND due <= COALESCE(?, {now})
        AND NOT EXISTS (SELECT 1 FROM {table} n {by key} WHERE n.job_key = '-' AND n.job = ?
          AND n.aside = -1 AND n.state = 'paused')\
      """;

  /** With the limit as a parameter, PostgreSQL would plan each claim again. */
  private static final String IN_ORDER = " ORDER BY slot, job, due, job_key LIMIT {limit} {skip}";

  private static final String TAKE = "SET slot = ?, token = ?, claim = ?, due = NULL, changed_at =";

  private static final String NO_FLUSH = "set_config('synchronous_commit', 'off', true)";

  /** The fence is locked first (S-3), and nothing is claimed unless it has the slot's grant. */
  private static final String CLAIM_IF_GRANTED =
      """
      WITH fence AS MATERIALIZED ({lock}), picked AS MATERIALIZED (
        SELECT ctid AS tid, due AS was_due %s AND (due, job_key) > (?, ?)
          AND EXISTS (SELECT {flush} FROM fence OFFSET 0) %s)
      UPDATE {table} q %s {now} FROM picked WHERE q.ctid = tid RETURNING %s, was_due, %s,
        q.ctid\
      """
          .formatted(DUE, IN_ORDER, TAKE, COLUMNS, SIBLINGS);

  /** A row that a caller has locked, and the database's time. */
  record Locked(QueueRow row, long now) {}

  /**
   * On PostgreSQL, finds these rows without an index, unless they have changed since their claim.
   * Under {@code SERIALIZABLE}, an index scan locks a page that other attempts write.
   */
  QueueTable at(List<Claimed> rows) {
    String all = rows.stream().map(Claimed::address).collect(Collectors.joining("\",\""));
    return rows.getFirst().address().isEmpty()
        ? this
        : new QueueTable(sql, connection, "{\"" + all + "\"}");
  }

  /**
   * Inserts a new run, unless its key exists or the connection finds the table elsewhere. On MySQL,
   * it locks an existing row, and returns true for that too.
   *
   * @param at null for now
   */
  boolean add(RowId id, Run run, @Nullable Long at, @Nullable Repeat repeat, String place)
      throws SQLException {
    String unlessPresent =
        switch (sql.dialect()) {
          case POSTGRESQL, SQLITE -> " ON CONFLICT DO NOTHING";
          case MYSQL, MARIADB -> " ON DUPLICATE KEY UPDATE aside = 0";
          case H2 -> "";
        };
    List<@Nullable Object> values = new ArrayList<>(List.of(id.key(), id.job(), run.id()));
    values.addAll(Arrays.asList(run.payload(), at));
    values.addAll(valuesOf(repeat));
    values.addAll(Arrays.asList(at, at, place));
    try {
      return sql.update(connection, ADD + unlessPresent, values) > 0;
    } catch (SQLException e) {
      if (sql.dialect() == SqlDialect.H2 && SqlStates.isDuplicate(e)) {
        return false;
      }
      throw e;
    }
  }

  /** Also empty if the connection finds the table elsewhere. */
  Optional<Locked> find(RowId id, String place, boolean locks) throws SQLException {
    String query =
        "SELECT %s, {now} FROM {table} {by key}%s AND {place} = ? %s"
            .formatted(COLUMNS, BY_ID, locks ? "{wait}" : "");
    List<?> values = List.of(id.key(), id.job(), id.aside(), place);
    return sql
        .query(connection, query, it -> new Locked(read(it), it.getLong(EXTRA)), values)
        .stream()
        .findFirst();
  }

  /** The key's failed runs that were copied aside. */
  List<QueueRow> findAside(RowId id, boolean locks) throws SQLException {
    String query =
        "SELECT " + COLUMNS + " FROM {table} {by key} WHERE job_key = ? AND job = ? AND aside > 0";
    List<?> values = List.of(id.key(), id.job());
    return sql.query(connection, query + (locks ? " {wait}" : ""), QueueTable::read, values);
  }

  long now() throws SQLException {
    return sql.query(connection, "SELECT {now}", it -> it.getLong(1), List.of()).getFirst();
  }

  String evaluate(String expression) throws SQLException {
    return sql.query(connection, "SELECT " + expression, it -> text(it, 1), List.of()).getFirst();
  }

  /** Writes rows that this transaction has locked. */
  void write(Map<RowId, Change> changes) throws SQLException {
    List<RowId> deleted = new ArrayList<>();
    for (Map.Entry<RowId, Change> change : changes.entrySet()) {
      QueueRow row = change.getValue().row();
      QueueRow aside = change.getValue().aside();
      if (row == null) {
        deleted.add(change.getKey());
      } else {
        List<@Nullable Object> values = valuesOf(row);
        Collections.rotate(values, sql.isPostgres() ? 0 : -3);
        var _ = sql.update(connection, sql.isPostgres() ? UPSERT : UPDATE, values);
      }
      if (aside != null) {
        var _ = sql.update(connection, INSERT, valuesOf(aside));
      }
    }
    for (List<RowId> group : groups(deleted)) {
      var _ = sql.update(connection, "{delete}" + byIds(group), valuesOf(group));
    }
  }

  /**
   * Claims with one statement on PostgreSQL. In autocommit mode, it does not wait for the flush,
   * which the attempt's commit then does. So a claim that a crash loses must have had no effect.
   *
   * @param lock from {@link SqlFence#findLockQuery}
   * @param upTo null for now
   */
  List<Claimed> claimIfGranted(Request request, @Nullable Long upTo, String lock, Leadership slot)
      throws SQLException {
    List<@Nullable Object> values = new ArrayList<>(List.of(slot.space().election().value()));
    values.addAll(List.of(slot.token().value(), slot.grant().toString()));
    values.addAll(Arrays.asList(request.job(), upTo, request.job()));
    values.addAll(List.of(request.after().due(), request.after().key()));
    values.addAll(valuesOf(request.claim()));
    List<Claimed> rows =
        sql.query(
            connection,
            CLAIM_IF_GRANTED
                .replace("{lock}", lock)
                .replace("{limit}", "" + request.limit())
                .replace("{flush}", connection.getAutoCommit() ? NO_FLUSH : "1"),
            it ->
                new Claimed(
                    read(it), it.getLong(EXTRA), it.getBoolean(EXTRA + 1), it.getString(EXTRA + 2)),
            values);
    rows.sort(Comparator.comparingLong(Claimed::wasDue).thenComparing(it -> it.row().id().key()));
    return rows;
  }

  /**
   * Claims in a fenced transaction, on other databases. Only PostgreSQL's dead index entries need
   * the position.
   */
  List<Claimed> claim(Request request, @Nullable Long upTo) throws SQLException {
    List<Claimed> rows =
        sql.query(
            connection,
            "SELECT "
                + COLUMNS
                + ", {now}, "
                + SIBLINGS
                + " "
                + DUE
                + IN_ORDER.replace("{limit}", "" + request.limit()),
            it -> {
              QueueRow row = read(it);
              return new Claimed(
                  new QueueRow(
                      row.id(), row.run(), row.repeat(), null, request.claim(), it.getLong(EXTRA)),
                  Objects.requireNonNull(row.due()),
                  it.getBoolean(EXTRA + 1),
                  "");
            },
            Arrays.asList(request.job(), upTo, request.job()));
    for (List<RowId> group : groups(rows.stream().map(it -> it.row().id()).toList())) {
      List<Object> values = new ArrayList<>(valuesOf(request.claim()));
      values.addAll(valuesOf(group));
      String update = "UPDATE {table} {by key} " + TAKE + " {now}" + byIds(group);
      var _ = sql.update(connection, update, values);
    }
    return rows;
  }

  /**
   * Returns those of one claim's rows that still have it.
   *
   * @param locks if true, it locks them, and leaves out the ones that another transaction has
   *     locked
   */
  List<Locked> findHeld(Collection<RowId> ids, Claim claim, boolean locks) throws SQLException {
    List<Locked> rows = new ArrayList<>();
    for (List<RowId> group : groups(ids)) {
      String query = "SELECT " + COLUMNS + ", {now} " + heldAmong(group, locks);
      rows.addAll(
          sql.query(
              connection,
              query,
              it -> new Locked(read(it), it.getLong(EXTRA)),
              valuesOf(group, claim)));
    }
    return rows;
  }

  /**
   * On PostgreSQL, completes in one round trip those rows of one attempt that are simply deleted,
   * and returns their keys.
   */
  List<String> deleteFinished(List<RowId> ids, Claim claim) throws SQLException {
    String delete =
        "DELETE FROM {table} WHERE due IS NULL AND schedule = '' AND ctid = ANY (ARRAY(SELECT ctid "
            + heldAmong(ids, true)
            + ")) RETURNING job_key";
    return sql.isPostgres()
        ? sql.query(connection, delete, it -> it.getString(1), valuesOf(ids, claim))
        : List.of();
  }

  /** An address can be reused, so the key is compared too, in a form that no index serves. */
  private String heldAmong(List<RowId> group, boolean locks) {
    String direct =
        " WHERE job_key || '' IN (%s) AND job || '' = ? AND aside + 0 = ? AND ctid = ANY (?::tid[])";
    String where = addresses.isEmpty() ? byIds(group) : direct.formatted(marks(group.size()));
    return "FROM {table} {by key}" + where + " AND claim = ?" + (locks ? " {skip}" : "");
  }

  /** Two claimants of one key both ask after their commits, so at least one sees the other. */
  boolean hasRunningSibling(RowId id) throws SQLException {
    String query =
        "SELECT slot FROM {table} {by key} WHERE job_key = ? AND job = ? AND aside <> ?"
            + " AND claim <> 0";
    List<?> values = List.of(id.key(), id.job(), id.aside());
    return !sql.query(connection, query, _ -> true, values).isEmpty();
  }

  /** One name's rows, split so that each group differs only in its keys. */
  private static Collection<List<RowId>> groups(Collection<RowId> ids) {
    return ids.stream().collect(Collectors.groupingBy(RowId::aside)).values();
  }

  private static String byIds(List<RowId> group) {
    return " WHERE job_key IN (" + marks(group.size()) + ") AND job = ? AND aside = ?";
  }

  static String marks(int count) {
    return "?" + ", ?".repeat(count - 1);
  }

  private static List<Object> valuesOf(List<RowId> group) {
    List<Object> values = new ArrayList<>(group.stream().map(RowId::key).toList());
    values.addAll(List.of(group.getFirst().job(), group.getFirst().aside()));
    return values;
  }

  private List<Object> valuesOf(List<RowId> group, Claim claim) {
    List<Object> values = valuesOf(group);
    values.addAll(addresses.isEmpty() ? List.of(claim.id()) : List.of(addresses, claim.id()));
    return values;
  }

  private static List<Object> valuesOf(@Nullable Repeat repeat) {
    return repeat == null ? List.of("", 0L) : List.of(repeat.schedule(), repeat.since());
  }

  private static List<Object> valuesOf(@Nullable Claim claim) {
    return claim == null ? List.of("-", 0L, 0L) : List.of(claim.slot(), claim.token(), claim.id());
  }

  private static List<@Nullable Object> valuesOf(QueueRow row) {
    Run run = row.run();
    List<@Nullable Object> values = new ArrayList<>(List.of(row.id().key(), row.id().job()));
    values.addAll(List.of(row.id().aside(), run.id(), run.payload(), run.scheduledFor()));
    values.addAll(List.of(run.failures(), run.interruptions()));
    values.addAll(
        List.of(run.mark().name().toLowerCase(Locale.ROOT), JobTable.shorten(run.detail())));
    values.addAll(valuesOf(row.repeat()));
    values.addAll(valuesOf(row.claim()));
    values.addAll(Arrays.asList(row.changedAt(), row.due()));
    return values;
  }

  /** Reads {@link #COLUMNS}. */
  static QueueRow read(ResultSet row) throws SQLException {
    Long due = row.getObject(17) == null ? null : row.getLong(17);
    return new QueueRow(
        new RowId(row.getString(2), row.getString(1), row.getLong(3)),
        new Run(
            row.getLong(4),
            text(row, 5),
            row.getLong(6),
            row.getInt(7),
            row.getInt(8),
            Mark.valueOf(row.getString(9).toUpperCase(Locale.ROOT)),
            text(row, 10)),
        text(row, 11).isEmpty() ? null : new Repeat(row.getString(11), row.getLong(12)),
        due,
        row.getLong(15) == 0
            ? null
            : new Claim(row.getString(13), row.getLong(14), row.getLong(15)),
        row.getLong(16));
  }

  /** H2 stores an empty text as null in one of its modes. */
  static String text(ResultSet row, int column) throws SQLException {
    return Objects.requireNonNullElse(row.getString(column), "");
  }

  static Held readHeld(ResultSet row) throws SQLException {
    return new Held(
        new RowId(row.getString(1), row.getString(2), row.getLong(3)),
        new Claim(row.getString(4), row.getLong(5), row.getLong(6)));
  }
}
