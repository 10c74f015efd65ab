package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.frameworks.Database.Hold;
import dev.incumbent.frameworks.Database.Session;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two processes of {@code examples/debezium} on PostgreSQL, with the roles of its setup script. */
@Tag("frameworks")
final class DebeziumTest {
  private static final Path LOGS = ExampleBuild.TARGET.resolve("logs/debezium");
  private static final Map<String, Replica> replicas = new HashMap<>();
  private static int started;
  private static Path jar;
  private static PostgresServer server;
  private static Database database;

  @BeforeAll
  @Timeout(3_600)
  static void setUp() throws Exception {
    jar = ExampleBuild.build("debezium").resolve("debezium.jar");
    // Without the timeout, only a successor frees the slot of a paused leader.
    server =
        PostgresServer.begin(
            List.of("wal_level=logical", "wal_sender_timeout=0", "synchronous_commit=on"));
    database = new Database(server.url());
    database.execute(Files.readString(Path.of("../../examples/debezium/setup.sql")));
    database.execute(
        "ALTER TABLE order_history ADD replica TEXT DEFAULT current_setting('application_name')");
    order(); // for the snapshot
    Files.writeString(
        Files.createDirectories(LOGS).resolve("debezium.properties"),
        "heartbeat.interval.ms=1000\n");
  }

  @BeforeEach
  void runTwoReplicas() throws Exception {
    replicas.values().removeIf(it -> !it.process().isAlive());
    while (replicas.size() < 2) {
      String name = "replica-" + ++started;
      String url = server.url().replace("user=postgres", "user=shop");
      replicas.put(name, Replica.start(name, jar, url, LOGS));
      Await.until(name + " connects", () -> sessions(name) > 0);
    }
    awaitCopy(order());
  }

  @AfterEach
  void noChangeIsMissing() throws Exception {
    awaitCopy(order());
    assertThat(
            database.query(
                "SELECT id::text FROM orders"
                    + " EXCEPT SELECT change -> 'after' ->> 'id' FROM order_history"))
        .isEmpty();
    assertThat(database.count("order_history WHERE change -> 'after' IS NULL")).isZero();
  }

  @AfterAll
  static void stop() throws Exception {
    replicas.values().forEach(it -> it.process().destroyForcibly().onExit().join());
    server.destroy();
  }

  @Test
  void rollsBackTheBatchOfAPausedLeaderAndTakesItsSlot() throws Exception {
    String order;
    Replica leader;
    String transaction;
    try (Hold hold = database.hold("order_history")) {
      order = order();
      Session writer = hold.awaitWriter();
      leader = replicas.get(writer.replica());
      leader.signal("STOP");
      hold.release();
      transaction = writer.awaitTransaction();
    }

    int logged = leader.log().length();
    try {
      assertThat(awaitCopy(order)).doesNotContain(leader.name());
    } finally {
      leader.signal("CONT");
    }

    Await.until("its engine stops", () -> leader.log().indexOf("Engine is stopped", logged) >= 0);
    assertThat(database.awaitOutcome(transaction)).isEqualTo("aborted");
    assertThat(awaitCopy(order)).doesNotContain(leader.name());
    assertThat(awaitCopy(order())).doesNotContain(leader.name());
  }

  @Test
  void finishesItsBatchAndRepeatsNothingAfterAStop() throws Exception {
    String order;
    Replica leader;
    try (Hold hold = database.hold("order_history")) {
      order = order();
      leader = replicas.get(hold.awaitWriter().replica());
      int logged = leader.log().length();
      leader.signal("TERM");
      Await.until("it drains", () -> leader.log().indexOf("Stopping the engine", logged) >= 0);
    }
    leader.awaitExit();

    assertThat(awaitCopy(order())).doesNotContain(leader.name());
    assertThat(awaitCopy(order)).containsExactly(leader.name());
  }

  @Test
  void repeatsTheBatchOfALeaderThatIsKilledBeforeItSavesTheOffset() throws Exception {
    String order;
    Replica leader;
    try (Hold history = database.hold("order_history")) {
      order = order();
      leader = replicas.get(history.awaitWriter().replica());
      try (Hold offsets = database.hold("engine_offset")) {
        history.release();
        Session writer = offsets.awaitWriter();
        leader.process().destroyForcibly().onExit().join();
        // Its statement would otherwise still run, although without a commit.
        database.execute("SELECT pg_terminate_backend(" + writer.pid() + ", 60000)");
      }
    }

    assertThat(awaitCopy(order())).doesNotContain(leader.name());
    assertThat(awaitCopy(order)).hasSize(2).startsWith(leader.name());
  }

  @Test
  void continuesAfterTheEngineHasLostItsConnection() throws Exception {
    long token = token();

    database.execute("SELECT pg_terminate_backend(active_pid, 60000) FROM pg_replication_slots");

    awaitCopy(order());
    assertThat(token()).isGreaterThan(token);
  }

  @Test
  void savesHeartbeatsWhileIdleAndStepsDownWhenTheyStop() throws Exception {
    for (int i = 0; i < 2; i++) {
      List<String> version = database.query("SELECT xmin FROM engine_offset");
      Await.until(
          "a heartbeat is saved",
          () -> !database.query("SELECT xmin FROM engine_offset").equals(version));
    }
    long token = token();

    try (Hold hold = database.hold("order_history")) {
      order();
      Replica leader = replicas.get(hold.awaitWriter().replica());
      Await.until("it steps down", () -> leader.log().contains("Stopping the engine: UNHEALTHY"));
    }

    Await.until("another replica leads", () -> token() > token);
  }

  private static String order() throws SQLException {
    return database.query("INSERT INTO orders (item) VALUES ('tea') RETURNING id").getFirst();
  }

  /** Returns the replicas that have stored the order, once there is one. */
  private static List<String> awaitCopy(String order) throws SQLException {
    String sql =
        "SELECT replica FROM order_history WHERE change -> 'after' ->> 'id' = '%s' ORDER BY id"
            .formatted(order);
    Await.until(
        "order %s is copied; see %s".formatted(order, LOGS), () -> !database.query(sql).isEmpty());
    return database.query(sql);
  }

  private static long sessions(String replica) throws SQLException {
    return database.count("pg_stat_activity WHERE application_name = '" + replica + "'");
  }

  private static long token() throws SQLException {
    return Long.parseLong(database.query("SELECT max(token) FROM incumbent_fence").getFirst());
  }
}
