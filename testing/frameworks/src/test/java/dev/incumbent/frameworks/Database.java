package dev.incumbent.frameworks;

import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** Reads an example's database, and holds its writes back, so that the example needs no hooks. */
record Database(String url) {

  /** Returns the first column, without nulls. */
  List<String> query(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        if (rows.getString(1) != null) {
          values.add(rows.getString(1));
        }
      }
      return values;
    }
  }

  void execute(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  long count(String from) throws SQLException {
    return Long.parseLong(query("SELECT count(*) FROM " + from).getFirst());
  }

  void awaitNewRow(String table) throws SQLException {
    long before = count(table);
    Await.until(table + " has a new row", () -> count(table) > before);
  }

  /** Returns {@code committed} or {@code aborted}. */
  String awaitOutcome(String transaction) {
    return awaitValue(
        "SELECT nullif(pg_xact_status('%s'::xid8), 'in progress')".formatted(transaction));
  }

  private String awaitValue(String sql) {
    List<String> values = new ArrayList<>();
    Await.until("there is a result of " + sql, () -> values.addAll(query(sql)));
    return values.getFirst();
  }

  /** Makes writes to the table wait, and allows reads. */
  Hold hold(String table) throws SQLException {
    Connection connection = DriverManager.getConnection(url);
    connection.setAutoCommit(false);
    try (Statement statement = connection.createStatement()) {
      statement.execute("LOCK TABLE " + table + " IN EXCLUSIVE MODE");
    }
    return new Hold(this, connection, table);
  }

  /** The database session of the replica with this name. */
  record Session(Database database, String pid, String replica) {
    /** Returns the id of its open transaction, once that has locked or written a row. */
    String awaitTransaction() {
      return database.awaitValue("SELECT backend_xid FROM pg_stat_activity WHERE pid = " + pid);
    }
  }

  record Hold(Database database, Connection connection, String table) implements AutoCloseable {
    Session awaitWriter() {
      String[] found =
          database
              .awaitValue(
                  """
                  SELECT pid || ' ' || application_name
                  FROM pg_locks JOIN pg_stat_activity USING (pid)
                  WHERE NOT granted AND mode = 'RowExclusiveLock' AND relation = '%s'::regclass
                  """
                      .formatted(table))
              .split(" ", 2);
      return new Session(database, found[0], found[1]);
    }

    void release() throws SQLException {
      connection.close();
    }

    @Override
    public void close() throws SQLException {
      release();
    }
  }
}
