package dev.incumbent.coordinators.locks;

import dev.incumbent.coordinators.run.ThreeServers;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** The built-in cluster loses its Raft leader. */
@Tag("cluster")
final class ClusterLockedCountersTest extends LockedCountersContract {
  @Override
  Servers start(Path directory) throws Exception {
    ThreeServers cluster = ThreeServers.begin(directory);
    closeLater(cluster::stop);
    return new Servers(cluster.url(), startPostgres().url(), cluster::killLeader);
  }
}
