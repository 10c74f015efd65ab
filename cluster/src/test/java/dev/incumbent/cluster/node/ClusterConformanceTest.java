package dev.incumbent.cluster.node;

import dev.incumbent.cluster.client.CuttableClients;
import dev.incumbent.kit.coordinator.CoordinatorKit;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest;
import dev.incumbent.kit.coordinator.SideBySide;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Three real nodes in this process. */
@Tag("cluster")
@Tag("ci")
@SideBySide
final class ClusterConformanceTest extends CoordinatorKit {
  private static TestCluster cluster;

  @BeforeAll
  static void start(@TempDir Path directory) throws InterruptedException {
    cluster = TestCluster.steady(directory, 3);
    cluster.startAll(true);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Override
  protected CoordinatorUnderTest backend() {
    CuttableClients clients = new CuttableClients(cluster.addresses());
    return CoordinatorUnderTest.of(Duration.ofSeconds(3), clients::connect)
        .signalsEveryEnd()
        .cutBy(clients::cut)
        .killedBy(clients::kill)
        .restartedBy(cluster::restart)
        .quorumLostBy(cluster::stopMajority);
  }
}
