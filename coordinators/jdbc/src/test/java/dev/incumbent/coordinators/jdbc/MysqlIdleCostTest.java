package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.MysqlServer;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Prints what 100 new, idle elections with one leader and two standbys cost on MySQL, with the
 * default TTL: the server's count of statements, and the growth of its row binlog. It then cuts the
 * leader off, and a trigger counts the row writes up to each successor's grant.
 */
@Tag("bench")
final class MysqlIdleCostTest {
  private static final int ELECTIONS = 100;
  private static final long SETTLE_SECONDS = 20;
  private static final long SECONDS = Long.getLong("seconds", 40);

  private final AtomicInteger leaderships = new AtomicInteger();
  private MysqlServer server;

  @BeforeEach
  void startServer() throws Exception {
    server = MysqlServer.realMysql();
    server.restartWith("--log-bin=binlog", "--binlog-format=ROW", "--server-id=1");
  }

  @AfterEach
  void stopServer() {
    server.stop();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void measuresIdleElections(boolean shares) throws Exception {
    ClientConfig usual = ClientConfig.of("idle");
    ClientConfig config = shares ? usual.withSharedRenewals() : usual;
    try (TcpProxy wire = new TcpProxy(server.port());
        Coordinator leader = Coordinators.connect(server.url(wire.port()), config);
        Coordinator first = Coordinators.connect(server.url(), config);
        Coordinator second = Coordinators.connect(server.url(), config)) {
      campaign(leader, "leader");
      Await.until("it leads every election", () -> leaderships.get() == ELECTIONS);
      campaign(first, "first");
      campaign(second, "second");
      TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
      String idle = idleCost();
      assertThat(leaderships).as("the leaderships so far").hasValue(ELECTIONS);

      wire.fallSilent();

      System.out.printf(
          "MySQL, shared renewals %s: %s, %d row writes to replace the leader%n",
          shares ? "on" : "off", idle, writesOfTakeover());
      wire.mend();
    }
  }

  private void campaign(Coordinator client, String name) {
    for (int i = 0; i < ELECTIONS; i++) {
      var unused =
          client.campaign(
              CampaignConfig.of(new ElectionName("idle-" + i), new CandidateName(name)).build(),
              leadership -> {
                leaderships.incrementAndGet();
                leadership.stopSignal().await();
              });
    }
  }

  private String idleCost() throws Exception {
    String questions = "SHOW GLOBAL STATUS LIKE 'Questions'";
    long statements = -sumOfSecondColumn(questions);
    long bytes = -sumOfSecondColumn("SHOW BINARY LOGS");
    long startNanos = System.nanoTime();
    TimeUnit.SECONDS.sleep(SECONDS);
    statements += sumOfSecondColumn(questions);
    bytes += sumOfSecondColumn("SHOW BINARY LOGS");
    double minutes = (System.nanoTime() - startNanos) / 60e9;
    return "%,.0f statements/min, %,.0f MB of binlog/day"
        .formatted(statements / minutes, bytes / minutes * 24 * 60 / 1e6);
  }

  /** The successors' own heartbeats are in other slots. */
  private long writesOfTakeover() throws Exception {
    Stores.execute(
        server.url(),
        "CREATE TABLE takeover_write (election VARBINARY(255))",
        "CREATE TRIGGER counted AFTER UPDATE ON incumbent_election FOR EACH ROW"
            + " INSERT INTO takeover_write SELECT OLD.election FROM DUAL"
            + " WHERE OLD.token = 1 OR OLD.election = 'incumbent-heartbeat/0'");
    Await.until("each election has a successor", () -> leaderships.get() >= 2 * ELECTIONS);
    return sumOfSecondColumn("SELECT 0, COUNT(*) FROM takeover_write");
  }

  private long sumOfSecondColumn(String sql) throws SQLException {
    return Stores.query(server.url(), sql).stream()
        .mapToLong(row -> Long.parseLong(row.split(" \\| ", -1)[1]))
        .sum();
  }
}
