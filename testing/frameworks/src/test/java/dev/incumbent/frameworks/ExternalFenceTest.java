package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.frameworks.Database.Hold;
import dev.incumbent.frameworks.Database.Session;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two processes of {@code examples/external-fence}, on PostgreSQL and ZooKeeper. */
@Tag("frameworks")
final class ExternalFenceTest {
  private static Path jar;

  private final Map<String, Replica> replicas = new HashMap<>();
  private PostgresServer server;
  private TestingServer zookeeper;
  private Database database;

  @BeforeAll
  @Timeout(3_600)
  static void build() throws Exception {
    jar = ExampleBuild.build("external-fence").resolve("external-fence.jar");
  }

  @BeforeEach
  void startServers(@TempDir Path data) throws Exception {
    server = PostgresServer.begin();
    database = new Database(server.url());
    Map<String, Object> loopback = Map.of("clientPortAddress", "127.0.0.1");
    zookeeper =
        new TestingServer(
            new InstanceSpec(
                data.toFile(), Ports.free(), 0, 0, false, 1, 1000, -1, loopback, "127.0.0.1"),
            true);
  }

  @AfterEach
  void stop() throws Exception {
    replicas.values().forEach(it -> it.process().destroyForcibly().onExit().join());
    zookeeper.close();
    server.destroy();
  }

  @ParameterizedTest
  @ValueSource(strings = {"shedlock", "curator"})
  void rollsBackAPausedHolder(String tool) throws Exception {
    assertThat(outcomeOfAPause(tool)).isEqualTo("aborted");
    assertThat(duplicates()).isEmpty();

    // The former holder can take over again.
    Replica successor = replicas.get("b");
    successor.signal("TERM");
    successor.awaitExit();
    database.awaitNewRow("invoice");
    assertThat(duplicates()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"shedlock", "curator"})
  void issuesANumberTwiceWithoutTheFence(String tool) throws Exception {
    assertThat(outcomeOfAPause(tool + ",unfenced")).isEqualTo("committed");
    assertThat(duplicates()).isNotEmpty();
  }

  /** Pauses the holder before its commit, until another replica has issued an invoice. */
  private String outcomeOfAPause(String profiles) throws Exception {
    Replica holder = start("a", profiles);
    Await.until("it starts; see " + holder.logFile(), () -> holder.log().contains("Started"));
    database.awaitNewRow("invoice");
    String transaction;
    try (Hold hold = database.hold("invoice")) {
      Session writer = hold.awaitWriter();
      holder.signal("STOP");
      hold.release();
      transaction = writer.awaitTransaction();
    }
    start("b", profiles);
    database.awaitNewRow("invoice");
    holder.signal("CONT");
    return database.awaitOutcome(transaction);
  }

  private Replica start(String name, String profiles) throws Exception {
    Path directory = ExampleBuild.TARGET.resolve("logs/external-fence").resolve(profiles);
    Files.write(
        Files.createDirectories(directory).resolve("application.properties"),
        List.of("spring.profiles.active=" + profiles, "zookeeper=" + zookeeper.getConnectString()));
    Replica replica = Replica.start(name, jar, server.url(), directory);
    replicas.put(name, replica);
    return replica;
  }

  private List<String> duplicates() throws Exception {
    return database.query("SELECT number FROM invoice GROUP BY number HAVING count(*) > 1");
  }
}
