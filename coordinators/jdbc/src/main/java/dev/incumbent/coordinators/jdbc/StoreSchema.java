package dev.incumbent.coordinators.jdbc;

import dev.incumbent.client.store.UnusedStore;
import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.coordinators.jdbc.internal.SqlStates.SqlErrorKind;
import dev.incumbent.error.UnavailableException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Optional;
import java.util.UUID;

/** Finds or creates the election tables. Several processes may do so concurrently. */
final class StoreSchema {
  private static final int ATTEMPTS = 3;

  private StoreSchema() {}

  /** Returns the cluster id, and first creates the tables and a random id if they are missing. */
  static String clusterOf(Connection connection, StoreDialect dialect) throws SQLException {
    for (int i = 0; i < ATTEMPTS; i++) {
      try {
        Optional<String> found = find(connection, dialect);
        if (found.isPresent()) {
          return found.get();
        }
        dialect.requireNoOtherTables(connection);
      } catch (SQLException e) {
        if (!SqlStates.isNoTableInSchema(e)) {
          throw e;
        }
        dialect.requireNoOtherTables(connection);
        make(connection, dialect);
      }
      name(connection, dialect);
    }
    throw new SQLException(
        "the election tables cannot be created: they are dropped again after each attempt",
        "42000");
  }

  /** The cluster id, without creating anything; empty if it or its table is missing. */
  static Optional<String> existingCluster(Connection connection, StoreDialect dialect)
      throws SQLException {
    try {
      return find(connection, dialect);
    } catch (SQLException e) {
      if (SqlStates.isNoTableInSchema(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  /** The cluster id, for a client that must create nothing. */
  static String requireCluster(Connection connection, StoreDialect dialect) throws SQLException {
    Optional<String> found = existingCluster(connection, dialect);
    if (found.isEmpty()) {
      dialect.requireNoOtherTables(connection);
    }
    return found.orElseThrow(StoreSchema::unused);
  }

  static UnavailableException unused() {
    return UnusedStore.failure(
        "no candidate has used this database yet. Check the URL, or start the application");
  }

  /** Empty if the tables were created manually or by a migration, and are still unused. */
  static Optional<String> find(Connection connection, StoreDialect dialect) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(dialect.findCluster())) {
      return rows.next() ? Optional.of(rows.getString(1)) : Optional.empty();
    }
  }

  /** Creates the cluster id's table last, so that its existence implies the other table's. */
  private static void make(Connection connection, StoreDialect dialect) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      for (String one : dialect.schema()) {
        ignoringDuplicates(() -> createTable(statement, one, dialect));
      }
    } catch (SQLException e) {
      if (SqlErrorKind.of(e) == SqlErrorKind.TEMPORARY && !SqlStates.isReadOnly(e)) {
        throw e;
      }
      String why = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
      throw new SQLException(
          "the election tables do not exist, and "
              + (dialect.isDenied(e)
                  ? "this database user cannot create them ("
                  : "creating them failed (")
              + why
              + "). Run the SQL that `incumbent schema` prints, or the migration under"
              + " incumbent/election in the jar",
          e.getSQLState(),
          e.getErrorCode(),
          e);
    }
  }

  /** CREATE SCHEMA needs a privilege even if the schema exists, so it runs only when it must. */
  private static void createTable(Statement statement, String table, StoreDialect dialect)
      throws SQLException {
    try {
      statement.execute(table);
    } catch (SQLException e) {
      Optional<String> schema = dialect.createSchema();
      if (schema.isEmpty() || !SqlStates.isNoSuchSchema(e)) {
        throw e;
      }
      ignoringDuplicates(() -> statement.execute(schema.get()));
      statement.execute(table);
    }
  }

  /** Stores a new cluster id durably, because a process that has read one rejects any other. */
  private static void name(Connection connection, StoreDialect dialect) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(dialect.nameCluster())) {
      statement.setString(1, UUID.randomUUID().toString());
      ignoringDuplicates(() -> dialect.change(statement));
    }
  }

  private interface Step {
    void run() throws SQLException;
  }

  private static void ignoringDuplicates(Step step) throws SQLException {
    try {
      step.run();
    } catch (SQLException e) {
      if (!SqlStates.isDuplicate(e)) {
        throw e;
      }
    }
  }
}
