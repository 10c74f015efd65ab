package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.ConnectionPool.PooledConnection;
import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.LeadershipLostException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Opens a store's connections, and remembers which tables the first one found.
 *
 * <p>Tables that were dropped and created again count their tokens from the start, and have another
 * cluster id. Continuing with them would let tokens decrease, so every call then fails with {@link
 * LeadershipLostException}. Thread-safe.
 */
final class StoreIdentity {
  private static final int H2_MISSING = 90146;

  private final JdbcAddress address;
  private final StoreDialect dialect;
  private final StoreTimeouts timeouts;
  final boolean hasTables;
  private final MysqlChecks mysql;
  private final OldSnapshot oldSnapshot;
  private volatile boolean createsTables = true;
  private volatile Optional<String> cluster = Optional.empty();

  StoreIdentity(
      JdbcAddress address,
      StoreTimeouts timeouts,
      boolean hasTables,
      MysqlChecks mysql,
      OldSnapshot oldSnapshot) {
    this.address = address;
    this.dialect = address.dialect();
    this.timeouts = timeouts;
    this.hasTables = hasTables;
    this.mysql = mysql;
    this.oldSnapshot = oldSnapshot;
  }

  /** The cluster id that the first connection found. It never changes once it is present. */
  Optional<String> cluster() {
    return cluster;
  }

  boolean createsTables() {
    return createsTables;
  }

  void disableSetup() {
    createsTables = false;
  }

  /** Opens a connection, and rejects it unless it has the cluster id that this store first saw. */
  PooledConnection open() throws SQLException {
    DatabasePlace before = dialect.place(address.url());
    if (cluster.isPresent() && before.isVacant()) {
      throw replaced();
    }
    Connection connection = connect(before);
    mysql.connected();
    if (!hasTables) {
      return new PooledConnection(connection, before);
    }
    try {
      if (cluster.isPresent()) {
        mysql.requireSameDatabase(connection);
        requireSame(StoreSchema.existingCluster(connection, dialect));
      } else {
        String found =
            createsTables
                ? StoreSchema.clusterOf(connection, dialect)
                : StoreSchema.requireCluster(connection, dialect);
        mysql.requireSameDatabase(connection);
        if (adopt(found)) {
          dialect.inspectTables(connection, address.label());
        }
        requireSame(Optional.of(found));
      }
      DatabasePlace place = dialect.place(address.url());
      if (!before.isVacant() && !before.server().equals(place.server())) {
        throw replaced();
      }
      oldSnapshot.opened(connection);
      if (dialect instanceof PostgresStoreDialect) {
        PostgresConnections.keepPlans(connection, address.url());
      }
      return new PooledConnection(connection, place);
    } catch (SQLException | RuntimeException | Error e) {
      DriverConnections.discard(connection);
      throw e;
    }
  }

  /** A connection would create a missing file. H2 checks that itself, with {@code IFEXISTS}. */
  private Connection connect(DatabasePlace place) throws SQLException {
    if (!createsTables && place.isVacant()) {
      throw StoreSchema.unused();
    }
    try {
      return address.connect(timeouts);
    } catch (SQLException e) {
      if (!createsTables && dialect instanceof H2StoreDialect && e.getErrorCode() == H2_MISSING) {
        throw StoreSchema.unused();
      }
      throw e;
    }
  }

  /** Returns whether it is the first id that this store sees. */
  private synchronized boolean adopt(String found) {
    boolean first = cluster.isEmpty();
    if (first) {
      cluster = Optional.of(found);
    }
    return first;
  }

  void requireSame(Optional<String> found) {
    if (!found.equals(cluster)) {
      throw otherCluster(found);
    }
  }

  LeadershipLostException otherCluster(Optional<String> found) {
    return new LeadershipLostException(
        Failure.of(
            FailureCode.LEADERSHIP_LOST,
            ("the election tables at %s were dropped or replaced: their cluster id is %s,"
                    + " but was %s. Restore them, or restart this process to use the new ones")
                .formatted(address.label(), found.orElse("missing"), cluster.orElseThrow())));
  }

  LeadershipLostException replaced() {
    return new LeadershipLostException(
        Failure.of(
            FailureCode.LEADERSHIP_LOST,
            address.label()
                + " was deleted or replaced while in use, so leaders elected in the old file"
                + " must stop"));
  }
}
