package dev.incumbent.jobs.internal.table;

import dev.incumbent.coordinators.jdbc.internal.OtherSchemas;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.spi.Secrets;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLSyntaxErrorException;
import java.sql.Statement;
import java.util.List;
import java.util.Optional;

/**
 * Creates the job table or the queue's, if it is missing.
 *
 * @param table its name without a schema
 * @param migrations the directory of its migration files
 */
public record TableSetup(JobTable schema, String table, List<String> ddl, String migrations) {
  /** Looks first, because {@code IF NOT EXISTS} needs the privilege even if the table exists. */
  public void createIfMissing(Connection connection, boolean create) throws SQLException {
    requireSupportedH2Mode(connection);
    Optional<Boolean> hasRow = probe(connection);
    // An empty table counts as missing, because a migration may have created it in a new schema.
    if (isPostgres() && schema.inSchema(table).equals(table) && !hasRow.orElse(false)) {
      OtherSchemas.requireNone(
          connection,
          table,
          "set incumbent.schema, or schema(NAME) on the FencedDataSource's builder");
    }
    if (hasRow.isPresent()) {
      return;
    }
    String reason = "creating tables is turned off";
    if (create) {
      try (Statement statement = connection.createStatement()) {
        // PostgreSQL commits a script as a whole, so no table is left without its indexes.
        for (String each : isPostgres() ? List.of(String.join("; ", ddl)) : ddl) {
          statement.execute(each);
        }
        return;
      } catch (SQLException e) {
        // Another replica may have created it at the same time.
        if (probe(connection).isPresent()) {
          return;
        }
        reason = "it cannot be created (" + Secrets.mask(String.valueOf(e.getMessage())) + ")";
      }
    }
    throw new IllegalStateException(
        "The table %s does not exist, and %s. Run this SQL, which incumbent-jobs also has as migrations in %s, and grant SELECT, INSERT, UPDATE and DELETE on the table:%n%s;"
            .formatted(table, reason, migrations, String.join(";\n", ddl)));
  }

  private boolean isPostgres() {
    return schema.dialect() == SqlDialect.POSTGRESQL;
  }

  /** Whether the table has a row; empty if it does not exist. */
  private Optional<Boolean> probe(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery("SELECT 1 FROM " + schema.inSchema(table) + " LIMIT 1")) {
      return Optional.of(rows.next());
    } catch (SQLException e) {
      if (SqlStates.isNoSuchTable(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private void requireSupportedH2Mode(Connection connection) throws SQLException {
    if (schema.dialect() != SqlDialect.H2) {
      return;
    }
    try (Statement statement = connection.createStatement()) {
      statement.execute("SELECT 1 LIMIT 1");
    } catch (SQLSyntaxErrorException e) {
      throw new IllegalStateException(
          "Jobs do not support H2's modes MSSQLServer, Derby and STRICT, which have no LIMIT clause. Remove MODE from the database's URL.",
          e);
    }
  }
}
