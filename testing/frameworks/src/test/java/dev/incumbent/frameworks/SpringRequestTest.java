package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.lab.harness.CountingSockets;
import dev.incumbent.lab.harness.LockRequests;
import dev.incumbent.lab.harness.LockWorkload;
import dev.incumbent.locks.Locks;
import dev.incumbent.spring.ClusterLock;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.transaction.annotation.Transactional;

/** The request of {@code bench locks} costs the database as much as one through the starter. */
@Tag("frameworks")
final class SpringRequestTest {
  private static final int BATCH = 25;
  private static final String HELD =
      "SELECT 1 FROM incumbent_election WHERE holder <> '' AND election LIKE '%/lock/%'";

  private record Counts(long roundTrips, long commits) {}

  private interface Request {
    void send(int key) throws Exception;
  }

  private final LockRequests requests = new LockRequests();
  private PostgresServer server;
  private JdbcTemplate admin;

  @BeforeEach
  void start() throws Exception {
    server = PostgresServer.begin();
    admin = new JdbcTemplate(new SingleConnectionDataSource(server.url(), true));
    admin.execute(LockWorkload.TABLE);
  }

  @AfterEach
  void stop() throws Exception {
    server.stop();
  }

  @Test
  void benchmarkMakesTheStartersRoundTripsAndCommits() throws Exception {
    String url = server.url() + "&socketFactory=" + CountingSockets.class.getName();
    List<Counts> starter;
    try (var context =
        SpringApplication.run(
            Application.class,
            "--spring.datasource.url=" + url,
            "--incumbent.coordinator=datasource")) {
      starter = onNewAndUsedKeys(context.getBean(Counters.class)::increment);
    }

    assertThat(starter).containsOnly(new Counts(6, 3));
    assertThat(withoutSpring(url)).isEqualTo(starter);
  }

  private List<Counts> withoutSpring(String url) throws Exception {
    try (HikariDataSource pool = new HikariDataSource()) {
      pool.setJdbcUrl(url);
      FencedDataSource database = FencedDataSource.of(pool);
      database.create();
      var reservation = database.reserveClaimConnections();
      try (reservation;
          Incumbent incumbent = Incumbent.connect(pool)) {
        Locks locks = Locks.builder(incumbent, "plain").wide().fencedBy(database.fence()).build();
        return onNewAndUsedKeys(key ->
            locks.call(
                key,
                LockWorkload.WAIT,
                _ -> {
                  LockRequests.increment(database, 0);
                  return key;
                }));
      }
    }
  }

  private List<Counts> onNewAndUsedKeys(Request request) throws Exception {
    List<Integer> keys = Stream.generate(requests::newKey).limit(20 * BATCH).toList();
    return List.of(count(request, keys), count(request, keys.subList(0, 5 * BATCH)));
  }

  /** The cheapest batch counts, because the others include startup, renewals and slow holds. */
  private Counts count(Request request, List<Integer> keys) throws Exception {
    double roundTrips = Double.MAX_VALUE;
    double commits = Double.MAX_VALUE;
    for (int from = 0; from < keys.size(); from += BATCH) {
      Counts before = totals();
      for (int key : keys.subList(from, from + BATCH)) {
        request.send(key);
        // Otherwise the release can share a statement with the next request's grant.
        Await.until("the release", () -> admin.queryForList(HELD).isEmpty());
      }
      Counts after = totals();
      roundTrips = Math.min(roundTrips, after.roundTrips() - before.roundTrips());
      commits = Math.min(commits, after.commits() - before.commits());
    }
    return new Counts(Math.round(roundTrips / BATCH), Math.round(commits / BATCH));
  }

  private Counts totals() {
    return new Counts(
        CountingSockets.requests(),
        admin.queryForObject("SELECT txid_snapshot_xmax(txid_current_snapshot())", Long.class));
  }

  @EnableAutoConfiguration
  @Import(Counters.class)
  static class Application {}

  static class Counters {
    private final JdbcTemplate jdbc;

    Counters(JdbcTemplate jdbc) {
      this.jdbc = jdbc;
    }

    @ClusterLock(name = "counters", key = "#p0", wide = true)
    @Transactional
    public void increment(int key) {
      jdbc.update("UPDATE counter SET n = n + 1 WHERE id = ?", 0);
    }
  }
}
