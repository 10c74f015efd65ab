package dev.incumbent.spring.internal.datasource;

import dev.incumbent.fence.jdbc.FencedDataSource;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.postgresql.PGConnection;

/**
 * How the application's connection pool is shared between the elections, the fence's claims and the
 * application.
 *
 * @param size the pool's maximum
 * @param elections the most connections that the coordinator keeps
 * @param claims the connections that claims would like to keep
 */
record PoolBudget(int size, int elections, int claims) {
  /** Claims reserve nothing that would leave the application fewer connections than this. */
  private static final int APPLICATION = 4;

  /** One for this replica's liveness lock, and one to probe the leaders' locks. */
  static final int CRASH_DETECTION = 2;

  /** Implied crash detection takes nothing from a smaller pool. */
  static final int MIN_SIZE_FOR_DETECTION =
      CRASH_DETECTION + FencedDataSource.CLAIM_CONNECTIONS + APPLICATION;

  /** HikariCP's. */
  static final int DEFAULT_SIZE = 10;

  static final String PROPERTY = "spring.datasource.hikari.maximum-pool-size";
  private static final String REMEDY = "Enlarge the pool: with HikariCP, set " + PROPERTY;

  /** On MySQL and MariaDB, fast failover keeps a connection only in a pool of this size or more. */
  private static final int MIN_SIZE_FOR_LOCK = 9;

  /** The most connections that elections in this database keep in a pool of that size. */
  static int keptByElections(DataSource pool, int size) throws SQLException {
    try (Connection connection = pool.getConnection()) {
      String url = String.valueOf(connection.getMetaData().getURL());
      if (url.startsWith("jdbc:sqlite:")) {
        return 0;
      }
      if (url.startsWith("jdbc:mysql:") || url.startsWith("jdbc:mariadb:")) {
        return size >= MIN_SIZE_FOR_LOCK ? 3 : 2;
      }
      return url.startsWith("jdbc:postgresql:") && Postgres.canListen(connection) ? 3 : 2;
    }
  }

  /** Whether a pool of that size can hold a liveness lock, which is the third connection. */
  static boolean holdsLock(DataSource pool, int size) throws SQLException {
    return keptByElections(pool, size) == 3;
  }

  static int keptByClaims(boolean throughThisPool) {
    return throughThisPool ? FencedDataSource.CLAIM_CONNECTIONS : 0;
  }

  /**
   * Returns if the application is left a connection.
   *
   * @throws IllegalStateException if it is not
   */
  void requireRoom() {
    if (size <= elections) {
      throw new IllegalStateException(
          "The elections keep up to "
              + elections
              + " connections, which leaves the application none in a pool of "
              + size
              + ". "
              + REMEDY
              + " to at least "
              + (elections + 1)
              + " ("
              + recommended()
              + " or more is recommended).");
    }
  }

  int kept() {
    return elections + claims;
  }

  /** The budget after the kept connections were added to the pool. */
  PoolBudget enlarged() {
    return new PoolBudget(size + kept(), elections, claims);
  }

  String describeEnlargement() {
    return "The connection pool grows from %s to %s connections, because %s. Set %s to choose the size yourself."
        .formatted(size, size + kept(), describeKept(), PROPERTY);
  }

  private String describeKept() {
    return "Incumbent keeps up to %s (%s for elections and %s for claims)"
        .formatted(kept(), elections, claims);
  }

  boolean hasRoomForClaims() {
    return claims > 0 && size >= recommended();
  }

  Optional<String> findWarning() {
    if (kept() == 0 || size - kept() >= DEFAULT_SIZE) {
      return Optional.empty();
    }
    if (size >= recommended()) {
      int left = size - kept();
      return Optional.of(
          ("The connection pool leaves the application %s of %s connections, because %s. A job or"
                  + " call that uses REQUIRES_NEW needs two, so %s of them at a time can deadlock."
                  + " %s to %s or more.")
              .formatted(left, size, describeKept(), left, REMEDY, DEFAULT_SIZE + kept()));
    }
    List<String> effects = new ArrayList<>();
    if (elections > 0) {
      effects.add("the elections keep up to " + elections + " of them");
    }
    if (claims > 0) {
      effects.add("a new leader has to wait for a free connection before it can start");
    }
    return Optional.of(
        "The connection pool is too small at %s connections: %s. %s to %s or more."
            .formatted(size, String.join(", and ", effects), REMEDY, recommended()));
  }

  private int recommended() {
    return kept() + APPLICATION;
  }

  /** Loaded only with the driver. */
  private static final class Postgres {
    /** Behind a pooler, which reports another process id, the coordinator does not listen. */
    static boolean canListen(Connection connection) throws SQLException {
      try (Statement statement = connection.createStatement();
          ResultSet rows = statement.executeQuery("SELECT pg_backend_pid()")) {
        return rows.next()
            && connection.isWrapperFor(PGConnection.class)
            && rows.getInt(1) == connection.unwrap(PGConnection.class).getBackendPID();
      }
    }
  }
}
