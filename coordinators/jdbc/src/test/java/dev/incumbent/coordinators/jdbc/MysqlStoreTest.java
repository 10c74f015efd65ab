package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.testing.MysqlServer;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * MySQL's driver on MariaDB: only what depends on the combination. {@link MysqlContract} runs for
 * each server with its own driver.
 */
@Tag("mariadb")
final class MysqlStoreTest {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static MysqlServer server;

  @BeforeAll
  static void begin() throws Exception {
    server = MysqlServer.mysql();
  }

  @AfterAll
  static void end() {
    if (server != null) {
      server.stop();
    }
  }

  /** The statement that names the server differs by the server's kind, not by the driver's. */
  @Test
  void createsItsTablesNamesTheServerAndComparesVersions() {
    try (JdbcLeaseStore store = Stores.open(server.url())) {
      Optional<String> named = store.sight(ORDERS).server();
      assertThat(named).isPresent();
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(1, "größer"), named)).isTrue();
      assertThat(store.compareAndSet(ORDERS, 0, Stores.record(2, "x"), named)).isFalse();
      assertThat(store.compareAndSet(ORDERS, 7, Stores.record(2, "x"), named)).isFalse();
      assertThat(store.compareAndSet(ORDERS, 1, Stores.record(2, "x"), Optional.of("other")))
          .isFalse();
      assertThat(store.read(ORDERS)).contains(Stores.record(1, "größer"));
      assertThat(store.compareAndSet(ORDERS, 1, Stores.record(2, "x"), named)).isTrue();
      assertThat(store.list("or", "", 10)).containsExactly(ORDERS);
    }
  }

  @Test
  void reportsALostReplyAsAnUnknownOutcome() throws Exception {
    LostReply.check(server, new StoreTimeouts(Duration.ofSeconds(2)), "holder 2");
  }
}
