package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.coordinators.redis.RedisServer;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.PostgresServer;
import dev.incumbent.testing.ServerProgram;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.postgresql.ds.PGSimpleDataSource;

/** Elections in Redis, a PostgreSQL that detects crashes, and replicas with a proxy to each. */
abstract class CrashFixture {
  static final Duration TTL = Duration.ofSeconds(Leading.TTL_SECONDS);
  private static final AtomicInteger TESTS = new AtomicInteger();
  static RedisServer elections;
  private static PostgresServer shared;
  private static Coordinator operator;

  final String election = "orders" + TESTS.incrementAndGet();
  private final List<AutoCloseable> resources = new ArrayList<>();
  PostgresServer database = shared;

  @BeforeAll
  static void startServers() throws Exception {
    elections = RedisServer.started(ServerProgram.REDIS);
    shared = PostgresServer.begin();
    operator = Leading.connect(elections.url());
  }

  @AfterAll
  static void stopServers() throws Exception {
    operator.close();
    elections.close();
    shared.destroy();
  }

  @AfterEach
  final void closeResources() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  final <T extends AutoCloseable> T closeLater(T resource) {
    resources.add(0, resource);
    return resource;
  }

  final void use(PostgresServer server) {
    database = server;
    closeLater(server::destroy);
  }

  /** Returns whether the statement found a row. */
  final boolean sql(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(database.url());
        Statement statement = connection.createStatement();
        ResultSet rows = statement.execute(sql) ? statement.getResultSet() : null) {
      return rows != null && rows.next();
    }
  }

  static ElectionView view(String name) throws Exception {
    return Await.answer(operator.elections().find(new ElectionName(name), Freshness.LINEARIZABLE))
        .value()
        .orElseThrow()
        .view();
  }

  static List<EndReason> ends(String name) throws Exception {
    return view(name).history().stream().map(ElectionView.Past::reason).toList();
  }

  final void awaitWaiters(int count) {
    Await.until(count + " waiters", () -> view(election).queue().size() == count);
  }

  /** A replica in this JVM. */
  final class Member {
    final TcpProxy toCoordinator = closeLater(new TcpProxy(elections.port()));
    final TcpProxy toDatabase = closeLater(new TcpProxy(database.port()));
    final List<Leadership> led = new CopyOnWriteArrayList<>();
    final HikariDataSource pool = closeLater(new HikariDataSource());
    final FencedDataSource data;
    final Incumbent incumbent;
    final String name;

    Member(String name) throws Exception {
      this.name = name;
      pool.setJdbcUrl(database.url(toDatabase.port()) + "&ApplicationName=" + election + name);
      pool.setMaximumPoolSize(6);
      pool.setValidationTimeout(500);
      data = FencedDataSource.of(pool);
      data.create();
      incumbent =
          closeLater(
              Incumbent.connect(
                  elections.url(toCoordinator.port()), ClientConfig.of(name).withTtl(TTL)));
      closeLater(this::mend);
    }

    Member detectCrashes() {
      incumbent.detectCrashesIn(data);
      return this;
    }

    Member detectCrashesIn(String url) {
      PGSimpleDataSource other = new PGSimpleDataSource();
      other.setUrl(url + "&prepareThreshold=0&ApplicationName=" + election + name);
      incumbent.detectCrashesIn(other);
      return this;
    }

    Member campaign(String in, boolean survives) {
      LeadOptions options =
          LeadOptions.defaults().candidate(name).fencedBy(data.fence()).fastFailover();
      var _ =
          incumbent.lead(
              in,
              survives ? options.surviveOutages(Duration.ofMinutes(5)) : options,
              it -> {
                led.add(it);
                it.stopSignal().await();
              });
      return this;
    }

    Member awaitLeading() {
      Await.until(name + " leads", () -> !led.isEmpty());
      return this;
    }

    /** The SQL for its database sessions. */
    String sessions() {
      return " FROM pg_stat_activity WHERE application_name = '" + election + name + "'";
    }

    Member awaitProbe() {
      String probe =
          "SELECT 1" + sessions() + " AND state = 'idle' AND query LIKE '%lock_shared(k)%'";
      Await.until(name + " has probed", () -> sql(probe));
      return this;
    }

    /** Waits until it holds its lock, and has renewed after the backoff of one loss. */
    void awaitAdvertised() {
      String lock =
          "SELECT 1"
              + sessions()
              + " AND pid IN (SELECT pid FROM pg_locks WHERE locktype = 'advisory')";
      Await.until(name + " holds its lock", () -> sql(lock));
      for (int i = 0; i < 3; i++) {
        Leading.awaitRenewal(led.getFirst());
      }
    }

    /** To both servers, this is the same as the end of its process. */
    void crash() {
      toCoordinator.cut();
      toDatabase.cut();
    }

    void mend() {
      toCoordinator.mend();
      toDatabase.mend();
    }

    void write() throws Exception {
      CurrentLeadership.call(
          led.getFirst(),
          () -> {
            try (Connection connection = data.getConnection();
                Statement statement = connection.createStatement()) {
              return statement.executeUpdate("CREATE TABLE IF NOT EXISTS " + election + " ()");
            }
          });
    }

    void assertKeepsLeading() throws Exception {
      assertThat(led.getFirst().stopSignal().await(Duration.ofSeconds(2))).isFalse();
      assertThat(ends(election)).isEmpty();
    }

    void assertSucceedsAfter(EndReason reason) throws Exception {
      awaitLeading().write();
      assertThat(ends(election)).containsExactly(reason);
    }

    /** Collects every later state of the coordinator's health. */
    List<CoordinatorHealth.State> watchHealth() {
      List<CoordinatorHealth.State> states =
          new CopyOnWriteArrayList<>(List.of(incumbent.coordinator().health().state()));
      closeLater(incumbent.coordinator().observeHealth(it -> states.add(it.state())));
      return states;
    }
  }
}
