package dev.incumbent.examples.routed;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the views of each page on its shard's owner. Each view is stored before it is
 * acknowledged, and memory only spares the reads.
 */
final class ViewCounts {
  private final Map<Integer, Map<String, Counter>> cache = new ConcurrentHashMap<>();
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
        .onOpen(shard -> cache.put(shard.number(), new ConcurrentHashMap<>()))
        .onClose(shard -> cache.remove(shard.number()));
    // docs end
    return builder.start();
  }

  /** Adds a view and returns the total. Call it inside {@link Shards#call}. */
  // docs begin
  public long add(String page) throws SQLException {
    Map<String, Counter> pages = Objects.requireNonNull(cache.get(Shard.current().number()));
    Counter counter = pages.computeIfAbsent(page, it -> new Counter());
    synchronized (counter) { // calls to one shard can run concurrently
      long total = (counter.isCurrent ? counter.total : load(page)) + 1;
      counter.isCurrent = false; // a write that throws may still have committed
      store(page, total); // before the caller gets its answer
      counter.total = total;
      counter.isCurrent = true;
      return total;
    }
  }

  // docs end

  private long load(String page) throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement select =
            connection.prepareStatement(
                "SELECT total FROM page_views WHERE shard = ? AND page = ?")) {
      select.setInt(1, Shard.current().number());
      select.setString(2, page);
      try (ResultSet row = select.executeQuery()) {
        return row.next() ? row.getLong(1) : 0;
      }
    }
  }

  /** It expects the previous total, so that a write that arrives late cannot undo a newer one. */
  private void store(String page, long total) throws SQLException {
    String sql =
        total == 1
            ? "INSERT INTO page_views (total, shard, page) VALUES (? + 1, ?, ?)"
            : "UPDATE page_views SET total = total + 1 WHERE total = ? AND shard = ? AND page = ?";
    try (Connection connection = database.getConnection();
        PreparedStatement write = connection.prepareStatement(sql)) {
      write.setLong(1, total - 1);
      write.setInt(2, Shard.current().number());
      write.setString(3, page);
      if (write.executeUpdate() != 1) {
        throw new SQLException("The cached total of '" + page + "' was outdated.");
      }
    }
  }

  private static final class Counter {
    boolean isCurrent;
    long total;
  }
}
