package dev.incumbent.examples.debezium;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.LeadOptions;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.test.IncumbentExtension;
import dev.incumbent.test.TestCoordinator;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(IncumbentExtension.class)
public class PausedLeaderTest {
  private static final String ELECTION = "order-history";
  private static final AtomicInteger terminations = new AtomicInteger();

  private FencedDataSource database;
  private Leadership first;

  @BeforeEach
  void lead(TestCoordinator coordinator) throws SQLException {
    JdbcDataSource h2 = new JdbcDataSource();
    h2.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;MODE=PostgreSQL");
    database = FencedDataSource.of(h2);
    database.create();
    try (Connection connection = h2.getConnection();
        Statement sql = connection.createStatement()) {
      sql.execute("CREATE TABLE engine_offset (source BYTEA PRIMARY KEY, position BYTEA)");
      sql.execute(
          """
          CREATE TABLE pg_replication_slots (slot_name, database, active, active_pid)
          AS SELECT 'debezium', current_database(), TRUE, 1
          """);
      sql.execute("CREATE ALIAS pg_terminate_backend FOR '" + getClass().getName() + ".terminate'");
    }
    LeadOptions options = LeadOptions.defaults().fencedBy(database.fence());
    coordinator.connect().lead(ELECTION, options, it -> it.stopSignal().await());
    first = coordinator.awaitLeadership(ELECTION);
  }

  @Test
  void aPausedLeaderCannotMoveTheOffsets(TestCoordinator coordinator) throws Exception {
    FencedOffsets stale = open(first);
    stale.set(Map.of(bytes("shop"), bytes("1")), null).get();
    stale.set(Map.of(bytes("shop"), bytes("2")), null).get();

    Runnable resume = coordinator.pause(ELECTION);
    assertThatThrownBy(() -> stale.set(Map.of(bytes("shop"), bytes("3")), null).get())
        .hasCauseInstanceOf(StaleTokenException.class);
    stale.stop();
    resume.run();

    FencedOffsets next = open(coordinator.awaitLeadership(ELECTION));
    assertThat(next.get(List.of(bytes("shop"))).get()).containsValue(bytes("2"));
    next.stop();
  }

  @Test
  void aPausedLeaderCannotTakeTheSlot(TestCoordinator coordinator) {
    LeaderEngine engine = new LeaderEngine(database, new Properties(), (bound, changes) -> {});
    assertThatThrownBy(() -> engine.lead(first)).hasMessageContaining("invalid configuration");
    assertThat(terminations).hasValue(1);

    Runnable resume = coordinator.pause(ELECTION);
    assertThatThrownBy(() -> engine.lead(first)).isInstanceOf(StaleTokenException.class);
    assertThat(terminations).hasValue(1);
    resume.run();
  }

  /** H2 calls this as {@code pg_terminate_backend}. */
  public static int terminate(int pid, int timeoutMillis) {
    return terminations.incrementAndGet();
  }

  private FencedOffsets open(Leadership leadership) {
    try (var registration = new FencedOffsets.Registration(database.boundTo(leadership))) {
      FencedOffsets offsets = new FencedOffsets();
      offsets.load(registration.settings());
      offsets.start();
      return offsets;
    }
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }
}
