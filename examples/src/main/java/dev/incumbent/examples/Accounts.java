package dev.incumbent.examples;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.ClaimReservation;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.shards.Shard;
import dev.incumbent.shards.Shards;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import javax.sql.DataSource;

// docs begin
/** Each account is written by one replica. */
public final class Accounts implements AutoCloseable {
  public interface Outbox {
    void relay(int shard) throws IOException; // if the broker is down
  }

  private final FencedDataSource database;
  private final ClaimReservation claims;
  private final Incumbent incumbent;
  final Shards shards;

  public Accounts(DataSource pool, Outbox outbox, String address) throws SQLException {
    database = FencedDataSource.of(pool);
    database.create();
    claims = database.reserveClaimConnections(); // so that requests cannot delay a move
    incumbent = Incumbent.connect(pool);
    shards =
        Shards.of(incumbent, "accounts")
            .count(8)
            .address(address)
            .fencedBy(database.fence())
            .start(shard -> relay(shard, outbox)); // one thread for each owned shard
  }

  private void relay(Shard shard, Outbox outbox) throws InterruptedException {
    while (!shard.stopSignal().await(Duration.ofSeconds(1))) {
      try {
        outbox.relay(shard.number());
        shards.publishError(Optional.empty());
      } catch (IOException e) { // all replicas share this failure, so keep the shard
        shards.countFailure();
        shards.publishError(Optional.of("The broker is down"));
      }
    }
  }

  /** Throws NotOwnerException, which names the owner, on any other replica. */
  public void book(long account) throws Exception {
    shards.call(shards.shardOf(account), () -> insert(account));
  }

  private int insert(long account) throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement insert = connection.prepareStatement("INSERT INTO entry VALUES (?)")) {
      insert.setLong(1, account);
      return insert.executeUpdate();
    }
  }

  @Override
  public void close() {
    shards.close(); // hands the shards over
    incumbent.close();
    claims.close();
  }
}
// docs end
