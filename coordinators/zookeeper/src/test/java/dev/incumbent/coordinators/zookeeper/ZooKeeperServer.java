package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.election.ElectionName;
import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.kit.store.StoreServer;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;

/** One real ZooKeeper server in this JVM, on loopback; its data stay when it is stopped. */
public final class ZooKeeperServer implements StoreServer, AutoCloseable {
  private static final Path FOLDER = Path.of("target", "zookeeper").toAbsolutePath();

  private final Path data;
  private final int port;
  private TestingServer server;

  private ZooKeeperServer(Path data, int port) throws Exception {
    this.data = data;
    this.port = port;
    QuietLogs.begin();
    Files.createDirectories(data);
    Map<String, Object> settings = Map.of("clientPortAddress", "127.0.0.1");
    server =
        new TestingServer(
            new InstanceSpec(data.toFile(), port, 0, 0, false, 1, -1, -1, settings, "127.0.0.1"),
            true);
  }

  public static ZooKeeperServer begin() throws Exception {
    return new ZooKeeperServer(newFolder(), Ports.free());
  }

  static Path newFolder() {
    return FOLDER.resolve(UUID.randomUUID().toString()).resolve("data");
  }

  /** Deletes an election, as a person does. */
  void delete(String root, ElectionName election) throws Exception {
    try (Nodes nodes = new Nodes(port)) {
      nodes.delete(root + "/" + ElectionNodes.encode(election));
    }
  }

  /** Copies what it has now; returns what puts that back. */
  public Step backUp() throws Exception {
    Path copy = newFolder();
    server.stop();
    Nodes.copy(data, copy);
    server.restart();
    return () -> {
      server.stop();
      Nodes.copy(copy, data);
      server.restart();
    };
  }

  Path data() {
    return data;
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public String url(int at) {
    return "zookeeper://127.0.0.1:" + at + "/incumbent";
  }

  @Override
  public void stop() throws IOException {
    server.stop();
  }

  /** A server of Curator's that was stopped starts by its {@code restart} alone. */
  @Override
  public void start() throws Exception {
    server.restart();
  }

  @Override
  public void close() throws IOException {
    server.close();
  }

  static ZooKeeperLeaseStore open(String url, Duration call) {
    return new ZooKeeperLeaseStore(ZooKeeperAddress.of(URI.create(url), Map.of()), call);
  }
}
