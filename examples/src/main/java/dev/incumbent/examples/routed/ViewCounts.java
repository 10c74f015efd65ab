package dev.incumbent.examples.routed;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the views of each page in the memory of its shard's owner. A clean move loses none, and a
 * crash loses those since the last checkpoint.
 */
final class ViewCounts {
  private static final Duration CHECKPOINT = Duration.ofSeconds(5);

  private final Map<Integer, Map<String, Long>> state = new ConcurrentHashMap<>();
  private final FencedDataSource database;

  ViewCounts(FencedDataSource database) throws SQLException {
    this.database = database;
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(
          "CREATE TABLE IF NOT EXISTS page_views"
              + " (shard INT, page VARCHAR(200), total BIGINT, PRIMARY KEY (shard, page))");
    }
  }

  Shards start(Shards.Builder builder) {
    // docs begin
    builder
        .onOpen(shard -> state.put(shard.number(), load(shard)))
        .onClose(
            shard -> {
              try {
                if (!shard.leadership().remaining().isZero()) {
                  store(shard);
                }
              } finally {
                state.remove(shard.number());
              }
            });
    // docs end
    return builder.start(this::checkpoint);
  }

  /** Adds a view and returns the total. Call it inside {@link Shards#call}. */
  long add(String page) {
    return pages(Shard.current()).merge(page, 1L, Long::sum);
  }

  private Map<String, Long> pages(Shard shard) {
    return Objects.requireNonNull(state.get(shard.number()));
  }

  private void checkpoint(Shard shard) throws InterruptedException {
    while (!shard.stopSignal().await(CHECKPOINT)) {
      try {
        store(shard);
      } catch (SQLException e) {
        // Another replica would fail too, and a move would lose the views in memory.
        System.out.println("shard " + shard.number() + " was not stored: " + e);
      }
    }
  }

  private Map<String, Long> load(Shard shard) throws SQLException {
    Map<String, Long> pages = new ConcurrentHashMap<>();
    try (Connection connection = database.getConnection();
        PreparedStatement select =
            connection.prepareStatement("SELECT page, total FROM page_views WHERE shard = ?")) {
      select.setInt(1, shard.number());
      try (ResultSet rows = select.executeQuery()) {
        while (rows.next()) {
          pages.put(rows.getString(1), rows.getLong(2));
        }
      }
    }
    return pages;
  }

  /** One fenced transaction, which is accepted after the stop signal while the lease is valid. */
  private void store(Shard shard) throws SQLException {
    if (pages(shard).isEmpty()) {
      return;
    }
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      try (PreparedStatement delete =
              connection.prepareStatement("DELETE FROM page_views WHERE shard = ?");
          PreparedStatement insert =
              connection.prepareStatement("INSERT INTO page_views VALUES (?, ?, ?)")) {
        delete.setInt(1, shard.number());
        delete.executeUpdate();
        for (Map.Entry<String, Long> page : pages(shard).entrySet()) {
          insert.setInt(1, shard.number());
          insert.setString(2, page.getKey());
          insert.setLong(3, page.getValue());
          insert.executeUpdate();
        }
        connection.commit();
      } catch (SQLException e) {
        connection.rollback();
        throw e;
      }
    }
  }
}
