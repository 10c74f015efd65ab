package dev.incumbent.jobs.internal.queue;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Examines the queue's table for the tools, on one connection in autocommit mode. */
public record QueueInspection(QueueSql sql, Connection connection) {
  /** One statement for each privilege. No row has a negative number other than -1. */
  private static final List<String> PROBES =
      List.of(
          "SELECT %2$s FROM {table} %1$s",
          "INSERT INTO {table} (%2$s) SELECT %2$s FROM {table} %1$s",
          "UPDATE {table} SET state = state %1$s",
          "DELETE FROM {table} %1$s");

  private static final String NO_ROW = "WHERE job_key = '-' AND job = '-' AND aside = -2";

  /**
   * Asks the catalog of a server, which would log a failed statement. MySQL would also answer that
   * a user may not read a table that does not exist.
   */
  public boolean exists() throws SQLException {
    String schema = sql.table().replaceFirst("\\.?" + QueueSql.NAME + "$", "");
    String query =
        switch (sql.dialect()) {
          case POSTGRESQL -> "SELECT 1 WHERE to_regclass('{table}') IS NOT NULL";
          case MYSQL, MARIADB ->
              "SHOW TABLES %s LIKE 'incumbent_queue'"
                  .formatted(schema.isEmpty() ? "" : "FROM " + schema);
          case H2, SQLITE -> "SELECT COUNT(*) FROM {table} " + NO_ROW;
        };
    try {
      return !column(query, 1).isEmpty();
    } catch (SQLException e) {
      if (SqlStates.isNoSuchTable(e)) {
        return false;
      }
      throw e;
    }
  }

  /** The missing indexes, and the statements that this user cannot run. It changes no row. */
  public List<String> findFaults() throws SQLException {
    List<String> faults = new ArrayList<>();
    List<String> indexes = indexes();
    for (String index : sql.isPostgres() ? List.of("_due", "_slot") : List.of("_due")) {
      if (indexes.stream().noneMatch((QueueSql.NAME + index)::equalsIgnoreCase)) {
        faults.add("the index " + QueueSql.NAME + index + " is missing");
      }
    }
    for (String probe : PROBES) {
      try {
        var _ = sql.update(connection, probe.formatted(NO_ROW, QueueTable.COLUMNS), List.of());
      } catch (SQLException e) {
        String cause = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
        faults.add(probe.substring(0, probe.indexOf(' ')) + " fails (" + cause + ")");
      }
    }
    return faults;
  }

  private List<String> indexes() throws SQLException {
    return switch (sql.dialect()) {
      case POSTGRESQL ->
          column(
              "SELECT relname FROM pg_class JOIN pg_index ON indexrelid = pg_class.oid"
                  + " WHERE indrelid = to_regclass('{table}') AND indisvalid",
              1);
      case MYSQL, MARIADB -> column("SHOW INDEX FROM {table}", 3);
      case H2 -> column("SELECT INDEX_NAME FROM INFORMATION_SCHEMA.INDEXES", 1);
      case SQLITE -> column("SELECT name FROM pragma_index_list('incumbent_queue')", 1);
    };
  }

  private List<String> column(String query, int column) throws SQLException {
    return sql.query(connection, query, it -> it.getString(column), List.of());
  }
}
