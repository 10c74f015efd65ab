package dev.incumbent.coordinators.jdbc;

import dev.incumbent.testing.AgedElections;
import dev.incumbent.testing.MysqlServer;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Prints what a renewal adds to the WAL or the binary log. For SQLite and H2, which keep no log, it
 * prints the size of the record that a renewal replaces.
 */
@Tag("bench")
final class JdbcRenewalCostTest {
  private static final String RECORDS =
      "SELECT LENGTH(body) FROM incumbent_election WHERE election LIKE 'orders-%'";

  @Test
  void measuresPostgres() throws Exception {
    PostgresServer server = PostgresServer.begin();
    String wal = "SELECT pg_current_wal_insert_lsn() - '0/0'";
    try {
      AgedElections.printGrowth("PostgreSQL", server.url(), () -> sum(server.url(), wal, 1));
    } finally {
      server.stop();
    }
  }

  @Test
  void measuresMariadb() throws Exception {
    measure("MariaDB", MysqlServer.mariadb());
  }

  @Test
  void measuresMysql() throws Exception {
    measure("MySQL", MysqlServer.realMysql());
  }

  @Test
  void measuresSqlite(@TempDir Path directory) throws Exception {
    String url = "jdbc:sqlite:" + directory.resolve("elections.db");
    AgedElections.printSize("SQLite", url, () -> sum(url, RECORDS, 1));
  }

  @Test
  void measuresH2() throws Exception {
    H2Server server = H2Server.begin();
    try {
      AgedElections.printSize("H2", server.url(), () -> sum(server.url(), RECORDS, 1));
    } finally {
      server.stop();
    }
  }

  private static void measure(String store, MysqlServer server) throws Exception {
    try {
      server.restartWith("--log-bin=binlog", "--binlog-format=ROW", "--server-id=1");
      AgedElections.printGrowth(
          store, server.url(), () -> sum(server.url(), "SHOW BINARY LOGS", 2));
    } finally {
      server.stop();
    }
  }

  private static long sum(String url, String query, int column) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(query)) {
      long sum = 0;
      while (rows.next()) {
        sum += rows.getLong(column);
      }
      return sum;
    }
  }
}
