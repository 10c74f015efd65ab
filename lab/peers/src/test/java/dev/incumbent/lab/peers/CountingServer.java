package dev.incumbent.lab.peers;

import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

/**
 * A server whose own counters show the load on it.
 *
 * @param url the URL that Incumbent's candidates connect to
 */
record CountingServer(String url, int port, Callable<Load> load, AutoCloseable stop) {
  /**
   * Totals since the server started.
   *
   * @param writes transactions that changed data
   * @param logBytes the bytes appended to its write-ahead log
   */
  record Load(long requests, long writes, long logBytes) {}

  static CountingServer etcd() throws Exception {
    EtcdServer server = EtcdServer.begin();
    Callable<Load> load =
        () -> {
          String metrics = RequestCounts.metricsOfEtcd(server.port());
          return new Load(
              // Messages, because a lease's keep-alives share one gRPC call.
              RequestCounts.sum(metrics, "grpc_server_msg_received_total\\{.*"),
              RequestCounts.sum(metrics, "etcd_debugging_mvcc_current_revision .*"),
              RequestCounts.sum(metrics, "etcd_disk_wal_write_bytes_total .*"));
        };
    return new CountingServer(server.url(), server.port(), load, server::stop);
  }

  /** Its requests include the sessions' pings. */
  static CountingServer zooKeeper(Path parent, Path log) throws Exception {
    Path directory = Files.createTempDirectory(parent, "idle");
    CoordinatorServer server = CoordinatorServer.startZooKeeper(directory, log);
    Callable<Load> load =
        () -> {
          String status = RequestCounts.statusOfZooKeeper(server.port());
          return new Load(
              RequestCounts.sum(status, "Received: .*"),
              Long.decode(status.replaceFirst("(?s).*Zxid: (\\w+).*", "$1")),
              usedBytesOfLogs(directory));
        };
    return new CountingServer(server.url(), server.port(), load, server);
  }

  /** ZooKeeper pads its logs with zeros, and may end one with a single byte. */
  private static long usedBytesOfLogs(Path directory) throws IOException {
    long total = 0;
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path log : files.filter(it -> it.getFileName().toString().startsWith("log.")).toList()) {
        byte[] bytes = Files.readAllBytes(log);
        int end = bytes.length - 1;
        while (end > 0 && bytes[end - 1] == 0) {
          end--;
        }
        total += Math.max(0, end);
      }
    }
    return total;
  }

  /**
   * Its requests are statements. Autovacuum and full-page writes are off, because a new server's
   * work on its catalogs would exceed the WAL of the elections.
   */
  static CountingServer postgres() throws Exception {
    var server =
        PostgresServer.begin(
            List.of(
                "shared_preload_libraries=pg_stat_statements",
                "autovacuum=off",
                "full_page_writes=off"));
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement()) {
      statement.execute("CREATE EXTENSION pg_stat_statements");
    } catch (SQLException e) {
      server.stop();
      throw e;
    }
    return new CountingServer(
        server.url(), server.port(), () -> loadOfPostgres(server.url()), server::stop);
  }

  private static Load loadOfPostgres(String url) throws SQLException {
    String sql =
        "SELECT sum(calls), txid_snapshot_xmax(txid_current_snapshot()),"
            + " pg_current_wal_insert_lsn() - '0/0' FROM pg_stat_statements";
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      var _ = row.next();
      return new Load(row.getLong(1), row.getLong(2), row.getLong(3));
    }
  }
}
