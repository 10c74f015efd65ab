package dev.incumbent.lab.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;

/** What the primary has: the application's writes in their order, and the jobs' records. */
record Ledger(List<Entry> entries, List<Run> runs) {
  static final Ledger EMPTY = new Ledger(List.of(), List.of());
  static final String TABLE =
      "CREATE TABLE ledger (id SERIAL PRIMARY KEY, work TEXT, token BIGINT, instant BIGINT,"
          + " replica TEXT, at_millis BIGINT)";
  static final String INSERT =
      "INSERT INTO ledger (work, token, instant, replica, at_millis) VALUES (?, ?, ?, ?, ?)";

  private static final String RUNS =
      "SELECT CONCAT('job/', job) AS work, scheduled_for AS instant, state, attempts, detail"
          + " FROM incumbent_job WHERE run > 0 ORDER BY run";
  private static final Pattern LAST_MISSED = Pattern.compile(" to (\\S+Z)");

  /** One call of the application. Only a job has an instant. Times are epoch milliseconds. */
  record Entry(String work, long token, long instant, String replica, long atMillis) {}

  /** A row of the job table. */
  record Run(String work, long instant, String state, int attempts, String detail) {
    /** One row records a whole series of missed instants. */
    long lastInstant() {
      Matcher last = LAST_MISSED.matcher(detail);
      return state.equals("missed") && last.find()
          ? Instant.parse(last.group(1)).toEpochMilli()
          : instant;
    }
  }

  /** Reads one snapshot, and keeps the runs that the job table has pruned since this one. */
  Ledger reread(Database database) throws SQLException {
    try (Connection connection = database.connect()) {
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      connection.setAutoCommit(false);
      JdbcTemplate jdbc = Database.jdbc(connection);
      List<Run> stored = jdbc.query(RUNS, new DataClassRowMapper<>(Run.class));
      Map<String, Long> oldest =
          stored.stream().collect(Collectors.toMap(Run::work, Run::instant, Math::min));
      Stream<Run> pruned =
          runs.stream().filter(it -> it.instant() < oldest.getOrDefault(it.work(), 0L));
      return new Ledger(
          jdbc.query("SELECT * FROM ledger ORDER BY id", new DataClassRowMapper<>(Entry.class)),
          Stream.concat(pruned, stored.stream()).toList());
    }
  }
}
