package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.session.NodeView;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** L-2 with an embedded Raft leader whose event loop is blocked. */
@Tag("cluster")
class StuckLeaderTest {
  private final CompletableFuture<Void> resumed = new CompletableFuture<>();
  private TestCluster cluster;
  private Node leader;

  @BeforeEach
  void start(@TempDir Path directory) throws InterruptedException {
    cluster = TestCluster.steady(directory, 3);
    cluster.startAll(true);
    leader = cluster.node(cluster.leader());
  }

  @AfterEach
  void stop() {
    resumed.complete(null);
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void l2_theOthersReplaceAStuckLeaderWhichLaterLeadsAgain(boolean logBlocks) throws Exception {
    Handler blocked = blockedLog(leader.id());
    try (Coordinator client = leader.connect(ClientConfig.of("client"))) {
      awaitGrant(client, "before");
      if (logBlocks) {
        Logger.getLogger("").addHandler(blocked);
      }
      onLoop(resumed::join);

      awaitGrant(client, "during");

      resumed.complete(null);
      Await.until("it follows", () -> view().role() == NodeView.Role.FOLLOWER);
      Await.until("it has caught up", () -> view().counters().get(Node.CAUGHT_UP) == 1);
      leader.members().moveLeader(leader.address());
      Await.until("it leads", () -> view().ready());
      awaitGrant(client, "after");
    } finally {
      Logger.getLogger("").removeHandler(blocked);
    }
  }

  /** The backlog outlasts the limit of 6 s and an election. */
  @Test
  void aBusyLeaderKeepsItsRole() throws Exception {
    long term = view().term();
    onLoop(resumed::join);
    for (int i = 0; i < 30; i++) {
      var _ = leader.status().thenRun(StuckLeaderTest::work);
    }
    resumed.complete(null);

    NodeView after = view();

    assertThat(after.term()).isEqualTo(term);
    assertThat(after.ready()).isTrue();
  }

  private static void work() {
    try {
      TimeUnit.MILLISECONDS.sleep(500);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private NodeView view() {
    return leader
        .status()
        .toCompletableFuture()
        .orTimeout(2, TimeUnit.MINUTES)
        .join()
        .orElseThrow();
  }

  /** Returns when the task has started. A callback runs on the loop if it was added in time. */
  private void onLoop(Runnable task) throws Exception {
    Thread caller = Thread.currentThread();
    CompletableFuture<Boolean> started = new CompletableFuture<>();
    var _ =
        leader
            .status()
            .thenRun(() -> {
              started.complete(!caller.equals(Thread.currentThread()));
              if (started.join()) {
                task.run();
              }
            });
    if (!Await.answer(started)) {
      onLoop(task);
    }
  }

  /** Blocks the lines of one node. Ratis starts each with the node's id. */
  private Handler blockedLog(String id) {
    return new StreamHandler() {
      @Override
      @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Other nodes must not wait.
      public void publish(LogRecord line) {
        Object[] values = line.getParameters();
        if (String.valueOf(line.getMessage()).startsWith(id)
            || (values != null && values.length > 0 && id.equals(values[0]))) {
          resumed.join();
        }
      }
    };
  }

  private static void awaitGrant(Coordinator client, String election) throws InterruptedException {
    CountDownLatch elected = new CountDownLatch(1);
    client.campaign(
        CampaignConfig.of(new ElectionName(election), new CandidateName("a")).build(),
        _ -> elected.countDown());
    Await.until(elected);
  }
}
