package dev.incumbent.fence.jdbc.internal.drivers;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Sets the login timeout that HikariCP needs to recover from a silent failover. */
public final class HikariPools {
  /** A pool that fails fast must still be able to fill itself over a slow link. */
  private static final long MIN_LOGIN_SECONDS = 10;

  private HikariPools() {}

  /**
   * HikariCP opens all connections on one thread, so a login that is never answered empties the
   * pool permanently. It passes its connection timeout to {@code DriverManager}, where PostgreSQL's
   * driver ignores it. A timeout in the URL takes precedence, and a running pool cannot be changed.
   */
  public static void limitLogins(DataSource source) {
    HikariDataSource hikari = find(source);
    if (hikari != null
        && hikari.getHikariPoolMXBean() == null
        && String.valueOf(hikari.getJdbcUrl()).startsWith("jdbc:postgresql:")) {
      long seconds = Math.max(MIN_LOGIN_SECONDS, hikari.getConnectionTimeout() / 1_000);
      hikari.getDataSourceProperties().putIfAbsent("loginTimeout", Long.toString(seconds));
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
