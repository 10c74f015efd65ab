package dev.incumbent.hibernate.internal;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the entities of a subselect, or of a database view that cannot be updated. Their id is
 * often a row number, which can pass to another row.
 *
 * <p>Threads: thread-safe.
 */
final class DerivedRows {
  private static final String CHANGED =
      "%s comes from a subselect or a read-only view, and its id may belong to another row by now."
          + " Annotate the class with @Immutable, or call EntityManager.clear() before a lock or a"
          + " @LeaderOnly method.";

  /** The bit 4 stands for UPDATE. The information schema omits materialized views. */
  private static final String POSTGRES =
      "SELECT 1 FROM pg_catalog.pg_class WHERE oid = to_regclass(?) AND relkind IN ('v', 'm')"
          + " AND pg_relation_is_updatable(oid, true) & 4 = 0";

  private static final String STANDARD =
      "SELECT 1 FROM INFORMATION_SCHEMA.VIEWS WHERE IS_UPDATABLE = 'NO'"
          + " AND LOWER(TABLE_NAME) = LOWER(?) AND LOWER(TABLE_SCHEMA) = LOWER(COALESCE(?, SCHEMA()))";

  private static final String SQLITE =
      "SELECT 1 FROM sqlite_master WHERE type = 'view' AND name = ? COLLATE NOCASE";

  private static final WeakIdentityMap<Boolean> BY_CLASS = new WeakIdentityMap<>();

  private DerivedRows() {}

  /** Asks the database once for each class, on the connection of {@code lender}. */
  static boolean includes(EntityPersister type, SessionImplementor lender) {
    Boolean isDerived = BY_CLASS.get(type);
    if (isDerived == null) {
      String table = type.getMappedTableDetails().getTableName();
      isDerived = table.startsWith("(") || lender.doReturningWork(it -> isReadOnlyView(it, table));
      BY_CLASS.put(type, isDerived);
    }
    return isDerived;
  }

  static RuntimeException rejection(EntityState state) {
    String message = CHANGED.formatted(state.entry.getEntityName());
    return Failure.of(FailureCode.REJECTED, message).toException();
  }

  private static boolean isReadOnlyView(Connection connection, String table) throws SQLException {
    String[] parts = table.replaceAll("[\"`]", "").split("\\.", -1);
    String name = parts[parts.length - 1];
    String schema = parts.length > 1 ? parts[parts.length - 2] : null;
    return switch (connection.getMetaData().getDatabaseProductName()) {
      case "PostgreSQL" -> hasRow(connection, POSTGRES, table);
      case "MySQL", "MariaDB", "H2" -> hasRow(connection, STANDARD, name, schema);
      case "SQLite" -> hasRow(connection, SQLITE, name);
      default -> false;
    };
  }

  private static boolean hasRow(Connection connection, String sql, @Nullable String... parameters)
      throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      for (int i = 0; i < parameters.length; i++) {
        query.setString(i + 1, parameters[i]);
      }
      try (ResultSet rows = query.executeQuery()) {
        return rows.next();
      }
    }
  }
}
