package dev.incumbent.coordinators.jdbc;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.testing.MysqlServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;

/** A MariaDB that serves, until another takes over with what was there a moment before. */
final class MysqlPair implements StoreServer {
  private record Row(String election, long version, long token, String holder, Bytes body) {}

  private volatile MysqlServer serving;

  MysqlPair() throws Exception {
    this.serving = MysqlServer.mariadb();
  }

  /**
   * What is written after the copy is lost, as by a replica that lags. The old server stays down:
   * wires lead to it until the check has them follow, and two must never take writes at once.
   */
  void failOver() throws Exception {
    MysqlServer before = serving;
    MysqlServer taking = MysqlServer.mariadb();
    String replica = taking.url();
    Stores.execute(replica, MysqlStoreDialect.MARIADB.schema().toArray(String[]::new));
    String cluster = Stores.query(before.url(), StoreStatements.FIND_CLUSTER).getFirst();
    Stores.execute(replica, "INSERT INTO incumbent_coordinator VALUES (1, '" + cluster + "')");
    put(replica, rows(before.url()));
    before.stop();
    serving = taking;
  }

  /** Keeps the table as it is now; returns what puts it back. */
  Step backUp(ElectionName election) throws SQLException {
    List<Row> kept = rows(url());
    return () -> put(url(), kept);
  }

  private static List<Row> rows(String url) throws SQLException {
    List<Row> found = new ArrayList<>();
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT * FROM incumbent_election")) {
      while (rows.next()) {
        found.add(
            new Row(
                rows.getString(1),
                rows.getLong(2),
                rows.getLong(3),
                rows.getString(4),
                Bytes.copyOf(rows.getBytes(5))));
      }
    }
    return found;
  }

  private static void put(String url, List<Row> rows) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        PreparedStatement statement =
            connection.prepareStatement("REPLACE INTO incumbent_election VALUES (?, ?, ?, ?, ?)")) {
      for (Row row : rows) {
        statement.setString(1, row.election());
        statement.setLong(2, row.version());
        statement.setLong(3, row.token());
        statement.setString(4, row.holder());
        statement.setBytes(5, row.body().toArray());
        statement.executeUpdate();
      }
    }
  }

  @Override
  public int port() {
    return serving.port();
  }

  @Override
  public String url(int port) {
    return serving.url(port);
  }

  @Override
  public void stop() {
    serving.stop();
  }

  @Override
  public void start() throws Exception {
    serving.start();
  }

  void end() {
    serving.stop();
  }
}
