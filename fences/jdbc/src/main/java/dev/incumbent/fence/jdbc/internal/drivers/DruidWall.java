package dev.incumbent.fence.jdbc.internal.drivers;

import java.sql.SQLException;
import javax.sql.DataSource;

/** Detects, without a connection, a SQL filter of Druid that would fail every transaction. */
public final class DruidWall {
  private DruidWall() {}

  /** Throws an {@link IllegalArgumentException} if the pool has such a filter. */
  public static void requirePassable(DataSource source) {
    String remedy = findRemedy(source);
    if (!remedy.isEmpty()) {
      throw new IllegalArgumentException(
          "Druid's wall filter rejects the fence's SQL, so no fenced work could run. Remove the"
              + " filter, or set "
              + remedy
              + " in its WallConfig.");
    }
  }

  private static String findRemedy(DataSource source) {
    try {
      Class<?> filter = Class.forName("com.alibaba.druid.wall.WallFilter");
      if (!source.isWrapperFor(filter) || !isSet(source.unwrap(filter), "ThrowException")) {
        return "";
      }
      Class<?> pool = Class.forName("com.alibaba.druid.pool.DruidDataSource");
      String url = String.valueOf(pool.getMethod("getUrl").invoke(source.unwrap(pool)));
      // Null until the pool starts, if the filter has its default settings.
      Object config = filter.getMethod("getConfig").invoke(source.unwrap(filter));
      if (url.contains(":postgresql:")) {
        return config != null
                && isSet(config, "CommentAllow")
                && isSet(config, "MultiStatementAllow")
            ? ""
            : "commentAllow=true, multiStatementAllow=true and strictSyntaxCheck=false";
      }
      return url.contains(":h2:") || (config != null && isSet(config, "NoneBaseStatementAllow"))
          ? ""
          : "noneBaseStatementAllow=true";
    } catch (ReflectiveOperationException | SQLException | RuntimeException _) {
      // No Druid, or a routing data source that has no target yet.
      return "";
    }
  }

  private static boolean isSet(Object bean, String property) throws ReflectiveOperationException {
    return (Boolean) bean.getClass().getMethod("is" + property).invoke(bean);
  }
}
