package dev.incumbent.cluster.engine;

import dev.incumbent.cluster.engine.EngineCluster.Node;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A new cluster's first leader can lose its office before anybody has its first entry. */
@Tag("cluster")
@Timeout(180)
class FirstEntryTest {

  private static final int HEARTBEATS = 2;

  @TempDir Path directory;

  private final AtomicInteger heartbeats = new AtomicInteger();

  @Test
  void aFirstLeaderWhoseFirstEntryWasNotReplicatedFollowsTheNext() throws IOException {
    EngineCluster cluster = new EngineCluster(directory, 3);
    try (MessageProxy toFirst = new MessageProxy(cluster.raftPort("n1"));
        MessageProxy toSecond = new MessageProxy(cluster.raftPort("n2"));
        cluster) {
      toFirst.rule(message -> !message.isVote());
      toSecond.rule(message -> !message.hasEntries());
      cluster.reachedBy("n1", toFirst.port());
      cluster.reachedBy("n2", toSecond.port());
      cluster.startAll(List.of("n1", "n2"));
      Node first = cluster.node("n1");
      Await.until("it led", () -> first.engine().status().log().last() >= 0);
      cluster.stop("n1");

      cluster.reachedBy("n2", cluster.raftPort("n2"));
      var _ = cluster.start("n3");
      cluster.write("a");
      toFirst.rule(this::entriesComeAfterHeartbeats);
      Node back = cluster.start("n1");
      Await.until("it follows", () -> back.machine().texts().contains("a"));
    }
  }

  /** They go over two connections. */
  private boolean entriesComeAfterHeartbeats(MessageProxy.Message message) {
    if (message.isHeartbeat() && message.isAnswer()) {
      heartbeats.incrementAndGet();
    } else if (message.hasEntries() && !message.isAnswer()) {
      int enough = heartbeats.get() + HEARTBEATS;
      Await.until("heartbeats are answered", () -> heartbeats.get() >= enough);
    }
    return true;
  }
}
