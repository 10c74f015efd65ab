package dev.incumbent.lab.database;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.DataClassRowMapper;
import org.springframework.jdbc.core.JdbcTemplate;

/** One snapshot of what the queue's callers and handlers have committed, and of its rows. */
record QueueLedger(List<Write> writes, List<Row> rows) {
  static final String TABLE =
      "CREATE TABLE queue_ledger (id SERIAL PRIMARY KEY, effect BOOLEAN, job TEXT, job_key TEXT,"
          + " payload TEXT, at_millis BIGINT)";
  static final String INSERT =
      "INSERT INTO queue_ledger (effect, job, job_key, payload, at_millis) VALUES (?, ?, ?, ?, ?)";

  /** Leaves out the row that each name has for its pause. */
  private static final String ROWS =
      "SELECT job, job_key, payload, scheduled_for, slot <> '-' AS claimed, due, detail"
          + " FROM incumbent_queue WHERE aside >= 0";

  /**
   * A call's or a handler's write, in the same transaction.
   *
   * @param effect whether a handler wrote it
   * @param payload the order, or the instant of a schedule's effect
   */
  record Write(boolean effect, String job, String jobKey, String payload, long atMillis) {}

  /** A row of the queue. One that is neither claimed nor due has failed. */
  record Row(
      String job,
      String jobKey,
      @Nullable String payload,
      long scheduledFor,
      boolean claimed,
      @Nullable Long due,
      @Nullable String detail) {}

  static QueueLedger read(Database database) throws SQLException {
    try (Connection connection = database.connect()) {
      connection.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
      connection.setAutoCommit(false);
      JdbcTemplate jdbc = Database.jdbc(connection);
      return new QueueLedger(
          jdbc.query(
              "SELECT * FROM queue_ledger ORDER BY id", new DataClassRowMapper<>(Write.class)),
          jdbc.query(ROWS, new DataClassRowMapper<>(Row.class)));
    }
  }
}
