package dev.incumbent.spring.internal.datasource;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.internal.Misuses;
import dev.incumbent.spring.LeaderOnly;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.springframework.util.ClassUtils;

/** Recognizes data sources that can send a leader to a database without its claim. */
public final class Routers {
  private static final List<String> TYPES =
      List.of(
          "org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource",
          "com.baomidou.dynamic.datasource.DynamicRoutingDataSource",
          "com.mybatisflex.core.datasource.FlexDataSource",
          "org.apache.shardingsphere.driver.jdbc.core.datasource.ShardingSphereDataSource");

  private static final Pattern DRIVERS =
      Pattern.compile("jdbc:(?:shardingsphere|(?:mysql|mariadb):replication):");

  private Routers() {}

  public static void warnOf(DataSource source, Misuses misuses) {
    if (TYPES.stream().anyMatch(type -> wraps(source, type)) || hasRoutingDriver(source)) {
      misuses.warnOnce(
          LeaderOnly.class,
          "The fenced DataSource routes to several targets, but a lock, job or leader can use only"
              + " the default one. With read replicas, choose the primary while"
              + " CurrentLeadership.find() is present (docs/guides/spring.md#read-replicas). With"
              + " separate databases, use the others only in @Unfenced methods. Set"
              + " incumbent.data-source to the routing bean to confirm this.");
    }
  }

  private static boolean wraps(DataSource source, String type) {
    try {
      return source.isWrapperFor(ClassUtils.forName(type, null));
    } catch (ClassNotFoundException | LinkageError | SQLException | RuntimeException _) {
      return false;
    }
  }

  private static boolean hasRoutingDriver(DataSource source) {
    try {
      return DRIVERS.matcher(source.unwrap(HikariDataSource.class).getJdbcUrl()).lookingAt();
    } catch (LinkageError | SQLException | RuntimeException _) {
      // It is another pool, or has no URL.
      return false;
    }
  }
}
