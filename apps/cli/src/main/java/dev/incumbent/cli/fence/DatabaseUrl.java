package dev.incumbent.cli.fence;

import dev.incumbent.fence.jdbc.DriverDataSource;
import java.util.Map;
import java.util.Optional;
import javax.sql.DataSource;

/** Opens the database of a command's {@code --url} and {@code --user}. */
public final class DatabaseUrl {
  /** The environment variable that holds the password. */
  public static final String PASSWORD = DriverDataSource.PASSWORD;

  private DatabaseUrl() {}

  /** Returns a data source without connecting. */
  public static DataSource open(
      String url, Optional<String> user, Map<String, String> environment) {
    return DriverDataSource.of(url, user, environment);
  }
}
