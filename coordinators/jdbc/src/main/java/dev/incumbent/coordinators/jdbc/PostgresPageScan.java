package dev.incumbent.coordinators.jdbc;

import dev.incumbent.client.store.RangeScans.NameRange;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;

/**
 * Sweeps PostgreSQL's table in ranges of pages. Its rows are not stored in order of name, so ranges
 * of names cost about five times as much.
 *
 * <p>A file with fewer row versions than pages is swept by name. A long snapshot leaves such a
 * file, because a vacuum empties its pages but cannot shorten it. Versions that are not vacuumed
 * yet count too: a range of names would read all of them in one statement.
 */
final class PostgresPageScan {
  static final int RANGE_PAGES = 1_024;

  /** Precedes the page number in a position. No name starts with it. */
  private static final String MARK = " ";

  /**
   * Returns no row if the table should be swept by name. Version 13 cannot scan a range of pages.
   * The counters are lost in a crash, and {@code reltuples} lags until the next analysis, so either
   * suffices. The space lets the table's name be qualified.
   */
  static final String COUNT_PAGES =
      """
      SELECT pages FROM pg_class,
             LATERAL (SELECT pg_relation_size(oid) / current_setting('block_size')::int) AS file(pages)
       WHERE oid = ' incumbent_election'::regclass
         AND current_setting('server_version_num')::int >= 140000
         AND (pages <= greatest(reltuples, 16)
              OR pages <= pg_stat_get_live_tuples(oid) + pg_stat_get_dead_tuples(oid))\
      """;

  private PostgresPageScan() {}

  /**
   * Returns the held locks of the range after that position, in any order unless the page is full.
   */
  static NameRange scan(
      Connection connection,
      PostgresStoreDialect dialect,
      StoreTimeouts timeouts,
      String after,
      int limit)
      throws SQLException {
    boolean isName = !after.isEmpty() && !after.startsWith(MARK);
    long pages = isName ? 0 : countPages(connection, dialect);
    if (pages > 0) {
      long first = after.isEmpty() ? 0 : Long.parseLong(after.strip());
      long end = first + RANGE_PAGES;
      String range =
          " AND ctid >= '(%s,0)' AND ctid < '(%s,0)' LIMIT %s".formatted(first, end, limit);
      var names = new NameQuery(dialect, timeouts).held(true).run(connection, range);
      if (names.size() < limit) {
        return new NameRange(names, end < pages ? Optional.of(MARK + end) : Optional.empty());
      }
    }
    // The sweep continues after a full page by name, so that pass starts again in order of name.
    return new NameQuery(dialect, timeouts, "", isName ? after : "")
        .scanHeld(connection, limit, true);
  }

  private static long countPages(Connection connection, PostgresStoreDialect dialect)
      throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(dialect.countPages())) {
      return rows.next() ? rows.getLong(1) : 0;
    }
  }
}
