package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.hosts.Ports;
import dev.incumbent.kit.store.StoreServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingCluster;
import org.apache.curator.test.TestingZooKeeperServer;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.apache.zookeeper.common.X509Exception;

/** Three real ZooKeeper servers in this JVM that elect a leader of their own. */
final class ZooKeeperEnsemble implements StoreServer, AutoCloseable {
  private static final int SERVERS = 3;

  private final TestingCluster cluster;

  private ZooKeeperEnsemble(TestingCluster cluster) {
    this.cluster = cluster;
  }

  static ZooKeeperEnsemble begin() throws Exception {
    QuietLogs.begin();
    List<InstanceSpec> specs = new ArrayList<>();
    for (int id = 1; id <= SERVERS; id++) {
      Path data = ZooKeeperServer.newFolder();
      Files.createDirectories(data);
      specs.add(
          new InstanceSpec(data.toFile(), Ports.free(), Ports.free(), Ports.free(), false, id));
    }
    ZooKeeperEnsemble ensemble = new ZooKeeperEnsemble(new TestingCluster(specs));
    ensemble.cluster.start();
    return ensemble;
  }

  /** Its leader's. */
  @Override
  public int port() {
    return leader().getInstanceSpec().getPort();
  }

  @Override
  public String url(int port) {
    return "zookeeper://127.0.0.1:" + port + "/incumbent";
  }

  /** With all its servers. */
  @Override
  public String url() {
    return "zookeeper://" + cluster.getConnectString() + "/incumbent";
  }

  @Override
  public void stop() throws IOException {
    cluster.stop();
  }

  @Override
  public void start() throws Exception {
    for (TestingZooKeeperServer server : cluster.getServers()) {
      server.restart();
    }
  }

  /** The leader stops, and comes back once another leads. */
  void failOver() throws Exception {
    TestingZooKeeperServer old = leader();
    old.stop();
    leader();
    old.restart();
  }

  /** The server that leads the others, once there is one. */
  TestingZooKeeperServer leader() {
    return Waiting.awaitSome("a server leads", this::leading);
  }

  private Optional<TestingZooKeeperServer> leading() {
    return cluster.getServers().stream().filter(ZooKeeperEnsemble::leads).findFirst();
  }

  private static boolean leads(TestingZooKeeperServer server) {
    try {
      int port = server.getInstanceSpec().getPort();
      return FourLetterWordMain.send4LetterWord("127.0.0.1", port, "srvr").contains("leader");
    } catch (IOException | X509Exception.SSLContextException _) {
      return false;
    }
  }

  @Override
  public void close() throws IOException {
    cluster.close();
  }
}
