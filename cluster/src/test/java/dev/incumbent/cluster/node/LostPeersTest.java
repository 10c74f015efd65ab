package dev.incumbent.cluster.node;

import dev.incumbent.cluster.wire.NodeLogLines;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cluster")
@Timeout(180)
final class LostPeersTest {
  @Test
  void s10_logsTheLostQuorumAndEachPortThatItCannotReach(@TempDir Path directory) throws Exception {
    try (NodeLogLines log = new NodeLogLines();
        TestCluster cluster = new TestCluster(directory, 3)) {
      cluster.startAll(true);
      String raft = "the Raft port " + cluster.config(2).build().raft();
      String front = "the client port " + cluster.address(2);
      cluster.stop(2);
      log.await("WARNING", raft + " keeps failing", "ConnectException");
      log.await("WARNING", front + " keeps failing");
      cluster.stop(1);
      log.await("WARNING", "quorum", cluster.address(0));
      cluster.start(2, false);
      log.await("INFO", front + " works again");
    }
  }
}
