package dev.incumbent.fence.jdbc.internal.dialects;

import dev.incumbent.fence.jdbc.SqlDialect;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Detects the database product once, and caches its dialect. */
public final class DialectSource {
  private final AtomicReference<@Nullable FenceDialect> known = new AtomicReference<>();
  private final Optional<String> schema;
  private volatile String product = "";

  /**
   * @param schema of the fence's table; empty for the connection's current schema
   */
  public DialectSource(Optional<String> schema) {
    this.schema = schema;
  }

  public static FenceDialect create(SqlDialect product, Optional<String> schema) {
    return switch (product) {
      case POSTGRESQL -> new PostgresFenceDialect(schema);
      case H2 -> new H2FenceDialect(schema);
      case SQLITE -> new SqliteFenceDialect(schema);
      case MYSQL, MARIADB -> new MysqlFenceDialect(schema, product == SqlDialect.MARIADB);
    };
  }

  /** The cached dialect; empty until the product has been detected. */
  public Optional<FenceDialect> known() {
    return Optional.ofNullable(known.get());
  }

  /** False until the product has been detected. */
  public boolean has(FenceDialect.Trait trait) {
    return known().filter(it -> it.has(trait)).isPresent();
  }

  public FenceDialect of(Connection connection) throws SQLException {
    FenceDialect dialect = known.get();
    if (dialect == null) {
      dialect = create(SqlDialect.of(connection), schema);
      product = connection.getMetaData().getDatabaseProductName();
      known.set(dialect);
    }
    return dialect;
  }

  /** A router can lead to another product, which must not get this dialect's statements. */
  public boolean isKnownProduct(Connection connection) throws SQLException {
    return product.equals(connection.getMetaData().getDatabaseProductName());
  }

  public FenceTable table(Connection connection) throws SQLException {
    return of(connection).table();
  }
}
