package dev.incumbent.fence.jdbc;

import dev.incumbent.error.Failure;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The databases that can hold a fence. The set is closed, because the statement that makes a safe
 * check differs between databases and has been tested for each.
 */
public enum SqlDialect {
  /** PostgreSQL 13 and later. Products that only implement its protocol are not supported. */
  POSTGRESQL("PostgreSQL", 13),
  /** H2 2.x, embedded or server. */
  H2("H2", 2),
  /** SQLite 3, in a file. An in-memory database is private to each connection. */
  SQLITE("SQLite", 3),
  /** MySQL 8 and later with InnoDB tables, using the MySQL or the MariaDB driver. */
  MYSQL("MySQL", 8),
  /** MariaDB 10 and later with InnoDB tables, using either driver. Galera is not supported. */
  MARIADB("MariaDB", 10);

  /** The prefix that MariaDB adds to its version for compatibility with old clients. */
  private static final String OLD_CLIENTS_PREFIX = "5.5.5-";

  private final String product;
  private final int oldestMajor;

  SqlDialect(String product, int oldestMajor) {
    this.product = product;
    this.oldestMajor = oldestMajor;
  }

  /**
   * Returns the dialect of a connection's database.
   *
   * @throws RejectedException if the product or its version is not supported; the message names it
   */
  public static SqlDialect of(Connection connection) throws SQLException {
    DatabaseMetaData database = connection.getMetaData();
    String product = database.getDatabaseProductName();
    if (product.equals(MYSQL.product) && database.getDatabaseProductVersion().contains("MariaDB")) {
      // MySQL's driver reports MariaDB as MySQL 5.
      MARIADB.requireVersion(connection, majorOfMariadb(database.getDatabaseProductVersion()));
      return MARIADB;
    }
    for (SqlDialect known : values()) {
      if (known.product.equals(product)) {
        known.requireVersion(connection, database.getDatabaseMajorVersion());
        return known;
      }
    }
    throw refused(product);
  }

  private static int majorOfMariadb(String version) {
    String own =
        version.startsWith(OLD_CLIENTS_PREFIX)
            ? version.substring(OLD_CLIENTS_PREFIX.length())
            : version;
    return Integer.parseInt(own.substring(0, own.indexOf('.')));
  }

  /** For the table in the connection's current schema. */
  FenceDialect dialect() {
    return DialectSource.create(this, Optional.empty());
  }

  private void requireVersion(Connection connection, int major) throws SQLException {
    String version = dialect().version(connection);
    if (major < oldestMajor || !dialect().isGenuine(version)) {
      throw refused(version);
    }
  }

  private static RejectedException refused(String product) {
    String allowed =
        Arrays.stream(values())
            .map(known -> known.product + " " + known.oldestMajor + " or later")
            .collect(Collectors.joining(", "));
    return new RejectedException(Failure.rejected("database product", product, allowed));
  }
}
