package dev.incumbent.testing;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;

/** A real primary and its asynchronous replica, which is writable, as it is by default. */
public record MysqlReplication(MysqlServer primary, MysqlServer replica) implements AutoCloseable {
  public static MysqlReplication start(ServerProgram program, Path directory) throws Exception {
    MysqlServer primary = serve(program, directory, 1);
    try {
      return new MysqlReplication(primary, serve(program, directory, 2)).follow();
    } catch (Exception e) {
      primary.stop();
      throw e;
    }
  }

  private static MysqlServer serve(ServerProgram program, Path directory, int id) throws Exception {
    List<String> options = List.of("--log-bin=binlog", "--server-id=" + id);
    return MysqlServer.begin(program, directory.resolve("server" + id), options);
  }

  private MysqlReplication follow() throws SQLException {
    String source =
        ("CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = %s, MASTER_USER = '%s',"
                + " MASTER_PASSWORD = '%s', MASTER_CONNECT_RETRY = 1")
            .formatted(primary.port(), MysqlServer.USER, MysqlServer.PASSWORD);
    String mysql = source.replace("CHANGE MASTER", "CHANGE REPLICATION SOURCE");
    try {
      execute(
          replica,
          replica.isMariadb()
              ? source
              : mysql.replace("MASTER_", "SOURCE_") + ", GET_SOURCE_PUBLIC_KEY = 1");
      return this;
    } catch (SQLException e) {
      replica.stop();
      throw e;
    }
  }

  /** Starts or resumes replication from a writable primary, and waits for the replica. */
  public void resume() throws SQLException {
    execute(primary, "SET GLOBAL read_only = 0");
    execute(replica, "START REPLICA");
    awaitReplica();
  }

  /** Waits until the replica has applied everything that the primary has committed. */
  public void awaitReplica() throws SQLException {
    String marker = "marker" + Long.toHexString(System.nanoTime());
    execute(primary, "CREATE DATABASE " + marker);
    Await.until(
        "the replica has caught up",
        () -> !execute(replica, "SHOW DATABASES LIKE '" + marker + "'").isEmpty());
  }

  /** The URL of a database on the primary and the replica, in that order, with a login. */
  public String url(String driver, String database, String user) {
    return ("jdbc:%s://127.0.0.1:%s,127.0.0.1:%s/%s?user=%s&password=%s"
            + "&allowPublicKeyRetrieval=true&sslMode=%s")
        .formatted(
            driver,
            primary.port(),
            replica.port(),
            database,
            user,
            MysqlServer.PASSWORD,
            driver.equals("mariadb") ? "disable" : "DISABLED");
  }

  /** Runs a statement as the administrator, and returns its first value, or an empty string. */
  public static String execute(MysqlServer server, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement();
        ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
      return rows != null && rows.next() ? rows.getString(1) : "";
    }
  }

  @Override
  public void close() {
    primary.stop();
    replica.stop();
  }
}
