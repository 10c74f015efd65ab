package dev.incumbent.coordinators.jdbc.internal;

import dev.incumbent.error.StoreDeniedException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * Keeps a replica with a new {@code search_path} from starting a second copy of a PostgreSQL table,
 * with which it would repeat the others' work. Call it only if the user has named no schema.
 *
 * <p>A table that the role cannot write is taken for another application's. The temporary schemas
 * of test contexts and benchmarks do not count either.
 */
public final class OtherSchemas {
  private static final String FIND =
      """
      SELECT nspname, current_schema()
      FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
      WHERE relname = '%1$s' AND relkind IN ('r', 'p') AND relpersistence <> 't'
        AND nspname <> current_schema() AND c.oid IS DISTINCT FROM to_regclass('%1$s')
        AND nspname !~ '^incumbent_(test|bench)_'
        AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'UPDATE')
      ORDER BY c.oid LIMIT 1\
      """;

  private OtherSchemas() {}

  /** Returns whether the {@code search_path} leads to such a table, which the role can write. */
  public static boolean isOnPath(Connection connection, String table) throws SQLException {
    String query = "SELECT has_table_privilege(to_regclass('" + table + "'), 'UPDATE')";
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      return rows.next() && rows.getBoolean(1);
    }
  }

  /**
   * Looks for the table outside the schema that the {@code search_path} selects.
   *
   * @param setting where the user names a schema
   * @throws StoreDeniedException if the role can write one
   */
  public static void requireNone(Connection connection, String table, String setting)
      throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(FIND.formatted(table))) {
      if (rows.next()) {
        throw new StoreDeniedException(
            ("The table %1$s is in schema \"%2$s\", but this connection's schema is \"%3$s\", where"
                    + " a second one would run the same work again. Name the schema \"%2$s\" to"
                    + " share that table, or \"%3$s\" for a separate application: %4$s")
                .formatted(table, rows.getString(1), rows.getString(2), setting));
      }
    }
  }
}
