package dev.incumbent.coordinators.outages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.Outages;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Servers for each test, and replicas that reach each of them through a proxy. */
@Execution(ExecutionMode.CONCURRENT)
abstract class OutageFixture {
  static final Duration TTL = Duration.ofSeconds(Leading.TTL_SECONDS);
  static final Duration LONG = Duration.ofMinutes(30);

  private final List<AutoCloseable> resources = new ArrayList<>();
  PostgresServer elections;
  PostgresServer database;
  Coordinator operator;

  @BeforeEach
  final void startServers() throws Exception {
    elections = newDatabase();
    database = newDatabase();
    operator = closeLater(Leading.connect(elections.url()));
  }

  @AfterEach
  final void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }

  final <T extends AutoCloseable> T closeLater(T resource) {
    resources.add(0, resource);
    return resource;
  }

  final PostgresServer newDatabase() throws Exception {
    PostgresServer server = PostgresServer.begin();
    closeLater(server::destroy);
    sql(server, "CREATE TABLE entry (token bigint)");
    return server;
  }

  static void sql(PostgresServer server, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  /** Returns a replica that has started to lead, and survives outages. */
  final Replica leader() throws Exception {
    Replica replica = new Replica("leader");
    return replica.campaign(replica.options()).awaitLeading();
  }

  final Replica standby() throws Exception {
    Replica replica = new Replica("standby");
    replica.campaign(replica.options());
    Leading.awaitQueue(operator);
    return replica;
  }

  final class Replica {
    final TcpProxy toCoordinator;
    final TcpProxy toFence;
    final HikariDataSource pool = new HikariDataSource();
    final FencedDataSource data;
    final Incumbent incumbent;
    final BlockingQueue<Leadership> led = new LinkedBlockingQueue<>();
    private final String name;
    Candidacy candidacy;
    Leadership leadership;

    Replica(String name) throws Exception {
      this(name, database, TTL);
    }

    Replica(String name, PostgresServer fence, Duration ttl) throws Exception {
      this.name = name;
      toCoordinator = closeLater(new TcpProxy(elections.port()));
      toFence = closeLater(new TcpProxy(fence.port()));
      pool.setJdbcUrl(fence.url(toFence.port()));
      pool.setMinimumIdle(0);
      pool.setMaximumPoolSize(4);
      data = FencedDataSource.of(closeLater(pool));
      data.create();
      String uri = elections.url(toCoordinator.port());
      incumbent = closeLater(Incumbent.connect(uri, ClientConfig.of(name).withTtl(ttl)));
      closeLater(toFence::cut);
    }

    LeadOptions options() {
      return LeadOptions.defaults().fencedBy(data.fence()).surviveOutages(LONG);
    }

    Replica campaign(LeadOptions options) {
      candidacy =
          incumbent.lead(
              Leading.ORDERS.value(),
              options.candidate(name),
              it -> {
                led.add(it);
                it.stopSignal().await();
              });
      return this;
    }

    /** Also waits for a renewal, by which time the coordinator knows of the promotion. */
    Replica awaitLeading() throws InterruptedException {
      leadership = Leading.next(led);
      Leading.awaitRenewal(leadership);
      return this;
    }

    /** Cuts it off from the coordinator, and waits until only its fence confirms it. */
    Replica isolate() {
      toCoordinator.cut();
      Outages.awaitSurviving(incumbent.coordinator(), leadership);
      return this;
    }

    void write() throws Exception {
      CurrentLeadership.call(
          leadership,
          () -> {
            try (Connection connection = data.getConnection();
                Statement statement = connection.createStatement()) {
              return statement.executeUpdate(
                  "INSERT INTO entry VALUES (" + leadership.token().value() + ")");
            }
          });
    }

    void assertWriteIsRejected() {
      assertThatThrownBy(this::write)
          .isInstanceOfAny(StaleTokenException.class, LeadershipLostException.class);
    }

    /** Writes for longer than any lease that it has now. */
    void assertKeepsWriting() throws Exception {
      long endNanos = System.nanoTime() + TTL.toNanos();
      while (System.nanoTime() - endNanos < 0) {
        write();
        assertThat(leadership.stopSignal().await(Duration.ofMillis(200))).isFalse();
      }
    }

    StopSignal.Cause awaitStop() throws Exception {
      return Await.answer(leadership.stopSignal().asStage());
    }

    /** No confirmation moves the deadline that the last renewal has set. */
    void assertStopsAtItsOrdinaryDeadline() throws Exception {
      Await.until(
          "the leadership is lost",
          () -> {
            assertThat(Outages.isSurviving(incumbent.coordinator())).isFalse();
            return leadership.remaining().isZero();
          });
      assertThat(awaitStop()).isEqualTo(StopSignal.Cause.LOST);
    }
  }
}
