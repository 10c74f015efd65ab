package dev.incumbent.fence.jdbc;

import static dev.incumbent.fence.jdbc.DeadlockRival.execute;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;

/** A pooled connection that was borrowed by the leader with token 5, and a table of its own. */
final class LeaderSession implements AutoCloseable {
  final String table = "t" + UUID.randomUUID().toString().replace("-", "");
  final AtomicReference<Duration> lease = new AtomicReference<>(Scene.PLENTY);
  final HikariDataSource pool;
  final FencedScene scene;
  final Connection connection;

  LeaderSession(Database database) throws Exception {
    pool = database.pool();
    scene = FencedScene.created(database, pool);
    scene.claim(5);
    outside("CREATE TABLE {} (id INT PRIMARY KEY)");
    connection = scene.lead(5, lease::get, scene.dataSource()::getConnection);
  }

  /** Puts the table's name in place of each pair of braces. */
  String sql(String text) {
    return text.replace("{}", table);
  }

  void run(String... statements) throws SQLException {
    for (String text : statements) {
      execute(connection, sql(text));
    }
  }

  void outside(String text) throws SQLException {
    try (Connection other = pool.getConnection()) {
      execute(other, sql(text));
    }
  }

  List<String> read(String query) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql(query))) {
      List<String> values = new ArrayList<>();
      while (rows.next()) {
        values.add(rows.getString(1));
      }
      return values;
    }
  }

  List<String> committed() throws SQLException {
    try (Connection other = pool.getConnection()) {
      return UnnamedStatements.column(other, sql("SELECT id FROM {} ORDER BY id"));
    }
  }

  @Override
  public void close() throws SQLException {
    try (pool) {
      connection.close();
    }
  }
}
