package dev.incumbent.lab.bench.database;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.DriverDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.ThreadLocalRandom;
import javax.sql.DataSource;

/** A temporary schema in the user's database. On MySQL and MariaDB, a schema is a database. */
public record BenchSchema(String url, String name) {
  public static String randomName() {
    return "incumbent_bench_" + Long.toHexString(ThreadLocalRandom.current().nextLong());
  }

  /** Rejects the command as bad input unless the URL is of a database with fast failover. */
  public static void requireSupported(String url, String benchmark) {
    if (!url.startsWith("jdbc:postgresql:") && !isMysql(url)) {
      throw CommandFailedException.badInput(
          ("bench %s --coordinator needs PostgreSQL, MySQL or MariaDB. Give such a JDBC URL, or"
                  + " leave the option out to measure the built-in cluster.")
              .formatted(benchmark));
    }
  }

  public static boolean isMysql(String url) {
    return url.startsWith("jdbc:mysql:") || url.startsWith("jdbc:mariadb:");
  }

  public static DataSource database(String url) {
    return new DriverDataSource(
        url, "", System.getenv().getOrDefault("INCUMBENT_JDBC_PASSWORD", ""));
  }

  /** The URL of a coordinator whose tables are in this schema. */
  public String coordinatorUrl() {
    if (isMysql(url)) {
      return url.replaceFirst("(//[^/?]*)[^?]*", "$1/" + name);
    }
    String without = url.replaceAll("(?i)(?<=[?&])incumbentSchema=[^&]*", "");
    return without + (without.contains("?") ? "&" : "?") + "incumbentSchema=" + name;
  }

  public void create() {
    execute("CREATE SCHEMA " + name);
  }

  public void drop() {
    execute("DROP SCHEMA IF EXISTS " + name + (isMysql(url) ? "" : " CASCADE"));
  }

  private void execute(String sql) {
    try (Connection connection = database(url).getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      String cause =
          String.valueOf(e.getMessage()).replace(url, "the URL").lines().findFirst().orElse("");
      throw CommandFailedException.of(
          Failure.of(
              FailureCode.UNAVAILABLE,
              sql + " failed: " + cause + " The benchmark needs a user that can create schemas."));
    }
  }
}
