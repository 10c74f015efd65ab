package dev.incumbent.fence.jdbc;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Detects the database product once, and caches its dialect. */
final class DialectSource {
  private final AtomicReference<@Nullable FenceDialect> known = new AtomicReference<>();
  private final Optional<String> schema;
  private volatile String product = "";

  /**
   * @param schema of the fence's table; empty for the connection's current schema
   */
  DialectSource(Optional<String> schema) {
    this.schema = schema;
  }

  /** The cached dialect; empty until the product has been detected. */
  Optional<FenceDialect> known() {
    return Optional.ofNullable(known.get());
  }

  FenceDialect of(Connection connection) throws SQLException {
    FenceDialect dialect = known.get();
    if (dialect == null) {
      dialect = SqlDialect.of(connection).dialect(schema);
      product = connection.getMetaData().getDatabaseProductName();
      known.set(dialect);
    }
    return dialect;
  }

  /** A router can lead to another product, which must not get this dialect's statements. */
  boolean isKnownProduct(Connection connection) throws SQLException {
    return product.equals(connection.getMetaData().getDatabaseProductName());
  }

  FenceTable table(Connection connection) throws SQLException {
    return of(connection).table();
  }
}
