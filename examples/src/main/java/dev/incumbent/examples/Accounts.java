package dev.incumbent.examples;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.shards.Shards;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

// docs begin
/** Each account is written by one replica. */
public final class Accounts implements AutoCloseable {
  private static final String BOOK = "INSERT INTO entry (account, settled) VALUES (?, FALSE)";
  private static final String SETTLE =
      "UPDATE entry SET settled = TRUE WHERE NOT settled AND MOD(account, 8) = ?";

  private final FencedDataSource database;
  private final Incumbent incumbent;
  final Shards shards;

  public Accounts(DataSource pool, String address) throws SQLException {
    database = FencedDataSource.of(pool);
    database.create();
    incumbent = Incumbent.connect(pool);
    shards =
        Shards.of(incumbent, "accounts")
            .count(8)
            .address(address)
            .fencedBy(database.fence())
            .start(
                shard -> { // one thread for each owned shard
                  while (!shard.stopSignal().await(Duration.ofSeconds(1))) {
                    update(SETTLE, shard.number());
                  }
                });
  }

  /** Throws NotOwnerException, which names the owner, on any other replica. */
  public void book(long account) throws Exception {
    shards.call(shards.shardOf(account), () -> update(BOOK, account));
  }

  @Override
  public void close() {
    shards.close(); // hands the shards over
    incumbent.close();
  }

  private int update(String sql, long value) throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setLong(1, value);
      return statement.executeUpdate();
    }
  }
}
// docs end
