package dev.incumbent.fence.jdbc.internal;

import dev.incumbent.coordinators.jdbc.internal.OtherSchemas;
import java.sql.Connection;
import java.sql.SQLException;

/** Checks a PostgreSQL table that another module keeps in the fence's schema. */
public final class CompanionTables {
  private CompanionTables() {}

  /** Throws if the role can write such a table outside the {@code search_path}. */
  public static void requireNoOther(Connection connection, String table) throws SQLException {
    OtherSchemas.requireNone(
        connection,
        table,
        "set incumbent.schema, or schema(NAME) on the FencedDataSource's builder");
  }
}
