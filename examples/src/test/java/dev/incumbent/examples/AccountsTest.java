package dev.incumbent.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Leadership;
import dev.incumbent.shards.Shard;
import dev.incumbent.testing.Await;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class AccountsTest {
  @Test
  @Tag("client")
  void sharesForwardsAndDrains() throws Exception {
    ByteArrayOutputStream out = new ByteArrayOutputStream();

    AccountsDemo.run(new PrintStream(out, true, StandardCharsets.UTF_8));

    assertThat(out.toString(StandardCharsets.UTF_8).lines())
        .containsExactly(
            "a owns [0, 1, 2, 3, 4, 5, 6, 7]",
            "b has joined, and owns [4, 5, 6, 7]",
            "a forwards account 7 to http://b:8080",
            "b has drained, and a owns [0, 1, 2, 3, 4, 5, 6, 7]");
  }

  @Test
  @Tag("client")
  void keepsItsShardsAndReportsWhileTheBrokerIsDown() throws Exception {
    JdbcConnectionPool pool = JdbcConnectionPool.create("jdbc:h2:mem:broker", "sa", "");
    pool.setMaxConnections(20);
    Set<Leadership> leaderships = ConcurrentHashMap.newKeySet();
    Accounts.Outbox down =
        shard -> {
          leaderships.add(Shard.current().leadership());
          throw new ConnectException();
        };
    try (Accounts accounts = new Accounts(pool, down, "http://a:8080")) {
      Await.until(() -> accounts.shards.status().failures() >= 4 * 8);

      assertThat(leaderships).hasSize(8).allMatch(it -> it.stopSignal().cause().isEmpty());
    } finally {
      pool.dispose();
    }
  }
}
