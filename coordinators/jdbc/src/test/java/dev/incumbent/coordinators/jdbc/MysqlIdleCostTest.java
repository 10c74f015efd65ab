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
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Prints what 100 new, idle elections with one leader and two standbys cost on MySQL, with the
 * default TTL: the server's count of statements, and the growth of its row binlog. It then cuts the
 * leader off, and a trigger counts the row writes up to each successor's grant.
 *
 * <p>The size of a batch depends on the machine's load, and so does the number of statements. The
 * two settings therefore run at the same time, each on its own server.
 */
@Tag("bench")
final class MysqlIdleCostTest {
  private static final int ELECTIONS = 100;
  private static final long SETTLE_SECONDS = 20;
  private static final long SECONDS = Long.getLong("seconds", 40);

  private final CyclicBarrier together = new CyclicBarrier(2);

  @Test
  void measuresIdleElections() throws Exception {
    ExecutorService threads = Executors.newFixedThreadPool(2);
    try {
      for (Future<String> row : threads.invokeAll(List.of(new Run(false), new Run(true)))) {
        System.out.println(row.get());
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private final class Run implements Callable<String> {
    private final boolean shares;
    private final AtomicInteger leaderships = new AtomicInteger();
    private final MysqlServer server = MysqlServer.realMysql();

    Run(boolean shares) throws Exception {
      this.shares = shares;
    }

    @Override
    public String call() throws Exception {
      try {
        server.restartWith(
            "--log-bin=binlog", "--binlog-format=ROW", "--server-id=1", "--performance-schema=ON");
        Stores.execute(
            server.url(),
            "CREATE USER leader IDENTIFIED BY '" + MysqlServer.PASSWORD + "'",
            "GRANT ALL ON *.* TO leader");
        return measure();
      } finally {
        server.stop();
      }
    }

    private String measure() throws Exception {
      ClientConfig usual = ClientConfig.of("idle");
      ClientConfig config = shares ? usual : usual.withSharedRenewals(false);
      try (TcpProxy wire = new TcpProxy(server.port());
          Coordinator leader =
              Coordinators.connect(
                  server.url(wire.port()).replace(MysqlServer.USER, "leader"), config);
          Coordinator first = Coordinators.connect(server.url(), config);
          Coordinator second = Coordinators.connect(server.url(), config)) {
        campaign(leader, "leader");
        Await.until("it leads every election", () -> leaderships.get() == ELECTIONS);
        campaign(first, "first");
        campaign(second, "second");
        together.await(2, TimeUnit.MINUTES);
        TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
        String idle = idleCost();
        assertThat(leaderships).as("the leaderships so far").hasValue(ELECTIONS);

        wire.fallSilent();

        long writes = writesOfTakeover();
        wire.mend();
        return "MySQL, shared renewals %s: %s, %d row writes to replace the leader"
            .formatted(shares ? "by default" : "off", idle, writes);
      }
    }

    private void campaign(Coordinator client, String name) {
      for (int i = 0; i < ELECTIONS; i++) {
        var _ =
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
      String ofLeader =
          "SELECT 0, VARIABLE_VALUE FROM performance_schema.status_by_user"
              + " WHERE USER = 'leader' AND VARIABLE_NAME = 'Questions'";
      long leaders = -sumOfSecondColumn(ofLeader);
      long statements = -sumOfSecondColumn(questions);
      long bytes = -sumOfSecondColumn("SHOW BINARY LOGS");
      long startNanos = System.nanoTime();
      TimeUnit.SECONDS.sleep(SECONDS);
      statements += sumOfSecondColumn(questions);
      leaders += sumOfSecondColumn(ofLeader);
      bytes += sumOfSecondColumn("SHOW BINARY LOGS");
      double minutes = (System.nanoTime() - startNanos) / 60e9;
      return "%,.0f statements/min (%,.0f of the leader), %,.0f MB of binlog/day"
          .formatted(statements / minutes, leaders / minutes, bytes / minutes * 24 * 60 / 1e6);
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
}
