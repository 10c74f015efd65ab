package dev.incumbent.jobs.internal.table;

import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.internal.table.JobTableAccess.TableWork;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reads the newest runs of each of these jobs, or of all if none is named; newest first. */
public record RecentRuns(List<String> jobs, int limit) implements TableWork<List<RunRecord>> {
  private static final int MAX_LOOKUPS = 100;

  @Override
  public List<RunRecord> run(JobTable table, Connection connection) throws SQLException {
    String marks = String.join(", ", Collections.nCopies(jobs.size(), "?"));
    String only = jobs.isEmpty() ? "" : " AND j.job IN (" + marks + ")";
    String query =
        "SELECT %s FROM {table} j %s WHERE j.run = 0%s AND r.run > 0 ORDER BY r.run DESC"
            .formatted(JobTable.RUN_COLUMNS, joinRecent(table.dialect()), only);
    return table.runs(connection, query, jobs.toArray());
  }

  /**
   * No index orders a job's runs, so a range can read the whole table. Up to {@link #MAX_LOOKUPS}
   * runs are therefore looked up by key, at a cost that does not depend on the history's size.
   * PostgreSQL would still scan, but for the subquery.
   */
  private String joinRecent(SqlDialect dialect) {
    if (limit > MAX_LOOKUPS) {
      return "JOIN {table} r ON r.job = j.job AND r.run > j.last_run - " + limit;
    }
    String key = "r.run = j.last_run - n.back AND r.job = j.job";
    return IntStream.range(0, limit)
            .mapToObj(it -> "SELECT " + it + " AS back")
            .collect(Collectors.joining(" UNION ALL ", "CROSS JOIN (", ") n "))
        + (dialect == SqlDialect.POSTGRESQL
            ? "CROSS JOIN LATERAL (SELECT * FROM {table} r WHERE " + key + " LIMIT 1) r"
            : "JOIN {table} r ON " + key);
  }
}
