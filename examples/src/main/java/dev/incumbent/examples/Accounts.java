package dev.incumbent.examples;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.shards.NotOwnerException;
import dev.incumbent.shards.Shards;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.h2.jdbcx.JdbcConnectionPool;

/**
 * The example of {@code docs/guides/shards.md}: each account is written by one replica. {@link
 * #main} runs two replicas on a database in memory.
 */
public final class Accounts implements AutoCloseable {
  // docs begin
  private static final String BOOK = "INSERT INTO entry (account, settled) VALUES (?, FALSE)";
  private static final String SETTLE =
      "UPDATE entry SET settled = TRUE WHERE NOT settled AND MOD(account, 8) = ?";

  private final FencedDataSource database;
  private final Incumbent incumbent;
  private final Shards shards;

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

  // docs end

  private int update(String sql, long value) throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement statement = connection.prepareStatement(sql)) {
      statement.setLong(1, value);
      return statement.executeUpdate();
    }
  }

  public static void main(String[] args) throws Exception {
    run(System.out);
  }

  static void run(PrintStream out) throws Exception {
    JdbcConnectionPool pool = JdbcConnectionPool.create("jdbc:h2:mem:accounts", "sa", "");
    pool.setMaxConnections(20);
    try (Connection connection = pool.getConnection();
        PreparedStatement create =
            connection.prepareStatement("CREATE TABLE entry (account BIGINT, settled BOOLEAN)")) {
      create.execute();
    }
    try (Accounts a = new Accounts(pool, "http://a:8080")) {
      await(() -> a.shards.owned().size() == 8);
      out.println("a owns " + a.shards.owned());
      try (Accounts b = new Accounts(pool, "http://b:8080")) {
        await(() -> b.shards.owned().size() == 4 && a.shards.status().unowned() == 0);
        out.println("b has joined, and owns " + b.shards.owned());
        await(() -> a.shards.ownerOf(7).isPresent());
        try {
          a.book(7);
        } catch (NotOwnerException e) {
          out.println("a forwards account 7 to " + e.owner().orElseThrow().address());
          b.book(7);
        }
      }
      await(() -> a.shards.owned().size() == 8);
      out.println("b has drained, and a owns " + a.shards.owned());
    } finally {
      pool.dispose();
    }
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(10);
    }
  }
}
