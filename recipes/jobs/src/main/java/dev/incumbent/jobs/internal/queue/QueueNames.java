package dev.incumbent.jobs.internal.queue;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.QueueInfo;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Held;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Poll;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The statements on whole names of {@code incumbent_queue}, for one connection in autocommit mode.
 *
 * <p>A name has a row of its own, with the key {@code -}, the number -1 in {@code aside}, and the
 * slot {@code +}, which is neither waiting nor claimed. Its {@code state} is {@code paused} or
 * {@code none}, and its {@code detail} is the application that handles it (J-9).
 */
public record QueueNames(QueueSql sql, Connection connection) {
  private static final String NAME_ROWS = " WHERE job_key = '-' AND aside = -1";
  private static final String WAITING = " FROM {table} {by due} WHERE slot = '-' AND job = ? AND ";
  private static final String FAILED = WAITING + "due IS NULL";
  private static final String IN_ORDER = " ORDER BY slot, job, due, job_key LIMIT ";

  /** The last column is a name's earliest {@code due}, or in the last row the time. */
  private static final String POLL =
      """
      SELECT job, detail, aside, state, token, claim, (SELECT due FROM {table} w {by due}
          WHERE w.slot = '-' AND w.job = q.job AND w.due >= 0 %s 1)
        FROM {table} q {by key} %s
      UNION ALL SELECT job, job_key, aside, slot, token, claim, due FROM {table} {by due}
        WHERE slot > '-'
      UNION ALL SELECT '', '', -2, '', 0, 0, {now}\
      """
          .formatted(IN_ORDER, NAME_ROWS);

  /** The name's index follows as the last column. */
  private static final String COUNTS =
      """
      SELECT (SELECT COUNT(*) FROM (SELECT due %1$s due <= {now} %3$s %4$s) d),
        (SELECT COUNT(*) FROM (SELECT due %2$s %3$s %4$s) f),\
      """
          .formatted(WAITING, FAILED, IN_ORDER, QueueInfo.MAX_COUNT);

  /** A name's own row. */
  public record NameRow(String application, boolean isPaused, Optional<Long> earliest) {}

  /** The result of a poll. */
  public record Survey(long now, Map<String, NameRow> names, Set<Held> held) {
    Poll toPoll() {
      Map<String, Long> earliest = new HashMap<>();
      names.forEach((job, it) ->
          it.earliest().filter(_ -> !it.isPaused()).ifPresent(due -> earliest.put(job, due)));
      return new Poll(now, earliest, held);
    }
  }

  /** One query, whose cost does not depend on how many rows wait. */
  public Survey poll() throws SQLException {
    Map<String, NameRow> names = new TreeMap<>();
    Set<Held> held = new LinkedHashSet<>();
    QueueSql.RowReader<Long> reader =
        row -> {
          Optional<Long> time =
              row.getObject(7) == null ? Optional.empty() : Optional.of(row.getLong(7));
          if (row.getLong(3) == -1) {
            boolean isPaused = row.getString(4).equals("paused");
            names.put(row.getString(1), new NameRow(QueueTable.text(row, 2), isPaused, time));
          } else if (row.getLong(3) >= 0) {
            held.add(QueueTable.readHeld(row));
          }
          return row.getLong(3) == -2 ? time.orElseThrow() : 0L;
        };
    return new Survey(Collections.max(sql.query(connection, POLL, reader, List.of())), names, held);
  }

  /** Every name that has a row of any kind. It skips through the index from name to name. */
  public List<QueueInfo> list() throws SQLException {
    Survey survey = poll();
    Map<String, NameRow> names = new TreeMap<>(survey.names());
    String next = "SELECT job FROM {table} {by due} WHERE slot = '-' AND job > ?" + IN_ORDER + 1;
    for (List<String> found = List.of(" "); !found.isEmpty(); ) {
      found = sql.query(connection, next, it -> it.getString(1), found);
      if (!found.isEmpty() && !names.containsKey(found.getFirst())) {
        String first = "SELECT due" + WAITING + "due >= 0" + IN_ORDER + 1;
        List<Long> due = sql.query(connection, first, it -> it.getLong(1), found);
        names.put(found.getFirst(), new NameRow("", false, due.stream().findFirst()));
      }
    }
    return describe(new Survey(survey.now(), names, survey.held()), names.keySet());
  }

  /** Counts the rows of those of these names that the survey has. */
  List<QueueInfo> describe(Survey survey, Collection<String> names) throws SQLException {
    List<QueueInfo> all = new ArrayList<>();
    for (List<String> some :
        names.stream()
            .filter(survey.names()::containsKey)
            .gather(Gatherers.windowFixed(50))
            .toList()) {
      all.addAll(
          sql.query(
              connection,
              IntStream.range(0, some.size())
                  .mapToObj(it -> COUNTS + it)
                  .collect(Collectors.joining(" UNION ALL ")),
              it -> describe(survey, some.get(it.getInt(3)), it.getInt(1), it.getInt(2)),
              some.stream().flatMap(it -> Stream.of(it, it)).toList()));
    }
    all.sort(Comparator.comparing(QueueInfo::name));
    return all;
  }

  private static QueueInfo describe(Survey survey, String job, int due, int failed) {
    NameRow row = Objects.requireNonNull(survey.names().get(job));
    return new QueueInfo(
        job,
        row.application(),
        row.isPaused(),
        due,
        (int) survey.held().stream().filter(it -> it.id().job().equals(job)).count(),
        failed,
        Duration.ofMillis(Math.max(0, survey.now() - row.earliest().orElse(survey.now()))),
        row.earliest().map(Instant::ofEpochMilli));
  }

  /** Creates the name's row if it is missing. */
  public void create(String job) throws SQLException {
    String insert =
        "INSERT%s INTO {table} (%s) VALUES ('-', ?, -1, 0, '', 0, 0, 0, 'none', '', '', 0, '+', 0, 0, 0, NULL)%s"
            .formatted(
                sql.isMysql() ? " IGNORE" : "",
                QueueTable.COLUMNS,
                sql.isPostgres() || sql.dialect() == SqlDialect.SQLITE
                    ? " ON CONFLICT DO NOTHING"
                    : "");
    try {
      var _ = sql.update(connection, insert, List.of(job));
    } catch (SQLException e) {
      if (!SqlStates.isDuplicate(e)) {
        throw e;
      }
    }
  }

  /** Returns false if the name has another application than {@code before}. */
  boolean replaceApplication(String job, String before, String after) throws SQLException {
    String update =
        "UPDATE {table} SET detail = ?%s AND job = ? AND (detail = ? OR detail IS NULL)"
            .formatted(NAME_ROWS);
    return sql.update(connection, update, List.of(after, job, before)) > 0;
  }

  public boolean setPaused(String job, boolean isPaused) throws SQLException {
    String state = isPaused ? "paused" : "none";
    String update = "UPDATE {table} SET state = ?" + NAME_ROWS + " AND job = ? AND state <> ?";
    return sql.update(connection, update, List.of(state, job, state)) > 0;
  }

  public boolean remove(String job) throws SQLException {
    return sql.update(connection, "{delete}" + NAME_ROWS + " AND job = ?", List.of(job)) > 0;
  }

  /** By key. */
  public List<QueueRow> failed(String job, int limit) throws SQLException {
    String query = "SELECT " + QueueTable.COLUMNS + FAILED + IN_ORDER + "?";
    return sql.query(connection, query, QueueTable::read, List.of(job, limit));
  }

  /** Makes failed rows due, with all their attempts again. Returns how many. */
  public int retry(String job, Optional<String> key) throws SQLException {
    String update =
        "UPDATE {table} %s SET due = {now}, failures = 0, interruptions = 0, state = 'single'%s"
            .formatted(key.isPresent() ? "{by key}" : "{by due}", whereFailed(key));
    return sql.update(connection, update, Stream.concat(Stream.of(job), key.stream()).toList());
  }

  public int deleteFailed(String job, String key) throws SQLException {
    return sql.update(connection, "{delete}" + whereFailed(Optional.of(key)), List.of(job, key));
  }

  public int delete(String job, String key) throws SQLException {
    String delete = "{delete} WHERE job_key = ? AND job = ? AND aside >= 0";
    int rows = sql.update(connection, delete, List.of(key, job));
    // The first has waited for a worker that was copying a failed run aside, if there was one.
    return rows == 0
        ? 0
        : rows + sql.update(connection, delete.replace(">=", ">"), List.of(key, job));
  }

  /** With a key, the condition must not let PostgreSQL choose the index of all failed rows. */
  private static String whereFailed(Optional<String> key) {
    return " WHERE job = ? AND due IS NULL AND "
        + (key.isPresent() ? "job_key = ? AND aside >= 0 AND claim = 0" : "slot = '-'");
  }

  /** Makes a waiting row due, unless that would run an instant of a schedule early. */
  public boolean advance(String job, String key) throws SQLException {
    String update =
        """
        UPDATE {table} {by key} SET due = {now} WHERE job_key = ? AND job = ? AND aside = 0
          AND claim = 0 AND due > {now} AND (schedule_since = 0 OR failures + interruptions > 0)\
        """;
    return sql.update(connection, update, List.of(key, job)) > 0;
  }
}
