package dev.incumbent.examples;

import dev.incumbent.shards.NotOwnerException;
import java.io.PrintStream;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.util.function.BooleanSupplier;
import org.h2.jdbcx.JdbcConnectionPool;

/** Runs two replicas of {@link Accounts} on a database in memory. */
public final class AccountsDemo {
  private AccountsDemo() {}

  public static void main(String[] args) throws Exception {
    run(System.out);
  }

  static void run(PrintStream out) throws Exception {
    JdbcConnectionPool pool = JdbcConnectionPool.create("jdbc:h2:mem:accounts", "sa", "");
    pool.setMaxConnections(20);
    try (Connection connection = pool.getConnection();
        PreparedStatement create =
            connection.prepareStatement("CREATE TABLE entry (account BIGINT)")) {
      create.execute();
    }
    try (Accounts a = new Accounts(pool, shard -> {}, "http://a:8080")) {
      await(() -> a.shards.owned().size() == 8);
      out.println("a owns " + a.shards.owned());
      try (Accounts b = new Accounts(pool, shard -> {}, "http://b:8080")) {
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
