package dev.incumbent.coordinators.jdbc;

import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.CoordinatorProvider;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;

/**
 * Connects to elections in a database: {@code jdbc:postgresql:…}, {@code jdbc:mysql:…}, {@code
 * jdbc:mariadb:…}, {@code jdbc:h2:…} or {@code jdbc:sqlite:FILE}.
 *
 * <p>A password is in the URI, as the driver takes it, or in the environment variable {@value
 * #PASSWORD}; it is never shown. The tables are made when they are missing. On PostgreSQL, {@code
 * incumbentSchema=NAME} in the URI names their schema.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class JdbcProvider implements CoordinatorProvider {
  /** Where a password may be that is not in the URI. */
  static final String PASSWORD = "INCUMBENT_JDBC_PASSWORD";

  @Override
  public String scheme() {
    return "jdbc";
  }

  @Override
  public Coordinator connect(URI uri, ClientConfig config) {
    Optional<String> password = Optional.ofNullable(System.getenv(PASSWORD));
    return connect(JdbcAddress.of(uri, password), config);
  }

  /**
   * Connects to elections in the application's own database. It keeps up to two of the source's
   * connections, and on PostgreSQL a third that listens, for as long as it is open: no renewal
   * waits for a pool that the application has emptied. They go back closed. A file of SQLite's it
   * opens by itself.
   *
   * @throws dev.incumbent.error.UnavailableException if the database cannot be reached now, or
   *     refuses the user
   * @throws IllegalArgumentException if the database can hold no elections; says why
   */
  public static Coordinator connect(DataSource database, ClientConfig config) {
    return connect(JdbcAddress.of(database, Optional.empty()), config);
  }

  /**
   * Connects like {@link #connect(DataSource, ClientConfig)}, with the election tables in the given
   * PostgreSQL schema, whatever the {@code search_path} is. The schema is created if it is missing.
   *
   * @param schema 1 to 63 letters, digits, {@code _}, {@code -} or {@code $}; case-sensitive
   * @throws IllegalArgumentException also if the name is invalid or the database is not PostgreSQL
   */
  public static Coordinator connect(DataSource database, ClientConfig config, String schema) {
    Objects.requireNonNull(schema, "schema");
    return connect(JdbcAddress.of(database, Optional.of(schema)), config);
  }

  private static Coordinator connect(JdbcAddress address, ClientConfig config) {
    StoreTimeouts timeouts = new StoreTimeouts(StoreCoordinators.callTimeout(config));
    JdbcLeaseStore store = new JdbcLeaseStore(address, timeouts, address.dialect().capabilities());
    try {
      return StoreCoordinators.connect(store, config, address.label());
    } catch (IllegalArgumentException e) {
      store.close();
      throw e;
    }
  }

  @Override
  public List<String> schema(URI uri) {
    StoreDialect dialect = JdbcAddress.dialectOf(uri);
    return Stream.concat(dialect.createSchema().stream(), dialect.schema().stream()).toList();
  }
}
