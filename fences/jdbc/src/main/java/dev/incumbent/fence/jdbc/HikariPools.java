package dev.incumbent.fence.jdbc;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.pool.HikariPool;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * HikariCP after a silent failover: calls that hang can hold all of its connections, and it takes
 * five seconds to find each idle one dead. Other data sources are used as they are.
 */
final class HikariPools {
  /** A pool that fails fast must still be able to fill itself over a slow link. */
  private static final long MIN_LOGIN_SECONDS = 10;

  private HikariPools() {}

  /**
   * HikariCP opens all connections on one thread, so a login that is never answered empties the
   * pool permanently. It passes its connection timeout to {@code DriverManager}, where PostgreSQL's
   * driver ignores it. A timeout in the URL takes precedence, and a running pool cannot be changed.
   */
  static void limitLogins(DataSource source) {
    HikariDataSource hikari = find(source);
    if (hikari != null
        && hikari.getHikariPoolMXBean() == null
        && String.valueOf(hikari.getJdbcUrl()).startsWith("jdbc:postgresql:")) {
      long seconds = Math.max(MIN_LOGIN_SECONDS, hikari.getConnectionTimeout() / 1_000);
      hikari.getDataSourceProperties().putIfAbsent("loginTimeout", Long.toString(seconds));
    }
  }

  static boolean isPool(DataSource source) {
    return find(source) != null;
  }

  /** Opens a connection as the pool itself would. */
  static Connection connectDirectly(DataSource source) throws SQLException {
    HikariDataSource hikari = find(source);
    if (hikari == null || !(hikari.getHikariPoolMXBean() instanceof HikariPool pool)) {
      return source.getConnection();
    }
    DataSource driver = pool.getUnwrappedDataSource();
    return hikari.getUsername() == null
        ? driver.getConnection()
        : driver.getConnection(hikari.getUsername(), hikari.getPassword());
  }

  /** Replaces the idle connections now, and the others when they are returned. */
  static void renew(DataSource source) {
    HikariDataSource hikari = find(source);
    if (hikari != null && hikari.getHikariPoolMXBean() != null) {
      hikari.getHikariPoolMXBean().softEvictConnections();
    }
  }

  private static @Nullable HikariDataSource find(DataSource source) {
    try {
      HikariDataSource hikari = source.unwrap(HikariDataSource.class);
      return hikari == null || hikari.isClosed() ? null : hikari;
    } catch (SQLException | RuntimeException | NoClassDefFoundError e) {
      return null;
    }
  }
}
