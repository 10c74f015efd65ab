package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("h2")
final class H2StoreTest extends StoreContract {
  private static final ElectionName ORDERS = new ElectionName("orders");
  private static H2Server server;

  @BeforeAll
  static void begin() throws Exception {
    server = H2Server.begin();
  }

  @AfterAll
  static void end() {
    if (server != null) {
      server.stop();
    }
  }

  @Override
  String emptyDatabase() {
    return server.url().replace("/elections", "/e" + UUID.randomUUID());
  }

  @Test
  void reportsAnUnknownOutcomeWhenAWritesReplyIsLost() throws Exception {
    LostReply.check(server, new StoreTimeouts(Duration.ofSeconds(2)));
  }

  @Test
  void keepsItsReportedIdAcrossACrash() throws Exception {
    String url = emptyDatabase();
    try (Connection open = DriverManager.getConnection(url);
        Statement admin = open.createStatement();
        JdbcLeaseStore first = Stores.open(url)) {
      admin.execute("SET WRITE_DELAY 600000");
      String told = first.clusterId();

      admin.execute("SHUTDOWN IMMEDIATELY");

      try (JdbcLeaseStore second = Stores.open(url)) {
        assertThat(second.clusterId()).isEqualTo(told);
      }
    }
  }

  @Test
  void aDatabaseInMemoryServesTheProcess() {
    String url = "jdbc:h2:mem:" + UUID.randomUUID();
    try (JdbcLeaseStore one = Stores.open(url);
        JdbcLeaseStore other = Stores.open(url)) {
      assertThat(one.compareAndSet(ORDERS, 0, Stores.record(1, "first"))).isTrue();
      assertThat(other.read(ORDERS)).contains(Stores.record(1, "first"));
    }
  }
}
