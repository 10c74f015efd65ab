package dev.incumbent.cluster.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.engine.EngineCluster.Node;
import dev.incumbent.cluster.engine.rpc.LeaderCommit;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class CatchUpTest {
  private static final long SECOND = 1_000_000_000L;

  /** Allows a lag of two seconds. */
  private final CatchUp catchUp = new CatchUp(EngineCluster.TIMINGS);

  private boolean isCaughtUp(long second, long leaderCommit, long applied) {
    return catchUp.isCaughtUp(
        new LeaderCommit(1, leaderCommit, second * SECOND),
        TermIndex.valueOf(1, applied),
        second * SECOND);
  }

  @Test
  void aRestartedNodeHasCaughtUpOnceItsLagIsShort() {
    assertThat(isCaughtUp(0, 1_000, 0)).isFalse();
    assertThat(isCaughtUp(1, 1_100, 500)).isFalse();
    assertThat(isCaughtUp(5, 1_500, 1_000)).as("what was committed 5 s ago").isFalse();
    assertThat(isCaughtUp(6, 1_600, 1_590)).isTrue();
  }

  @Test
  void aFollowerThatIsAlwaysJustBehindStaysCaughtUpUntilItStalls() {
    assertThat(isCaughtUp(0, 0, 0)).isTrue();
    for (int second = 1; second <= 10; second++) {
      assertThat(isCaughtUp(second, second * 100L, second * 100L - 5)).isTrue();
    }
    assertThat(isCaughtUp(13, 1_300, 995)).isFalse();
  }

  @Test
  void anIdleFollowerIsCaughtUpOnlyWithAnEntryOfItsLeadersTerm() {
    LeaderCommit report = new LeaderCommit(2, 7, 0);

    assertThat(catchUp.isCaughtUp(report, TermIndex.valueOf(1, 7), 0)).isFalse();
    assertThat(catchUp.isCaughtUp(report, TermIndex.valueOf(2, 8), 60 * SECOND)).isTrue();
  }

  @Test
  @Tag("cluster")
  @Timeout(180)
  void aFollowerWhoseDiskStallsIsNotCaughtUpUntilItResumes(@TempDir Path directory) {
    try (EngineCluster cluster = new EngineCluster(directory, 3).steady().startAll()) {
      cluster.write("a");
      Node follower = cluster.other(cluster.leader());
      Await.until(() -> follower.engine().isCaughtUp());

      cluster.sync(follower.id()).holdLog();
      cluster.write("b");
      Await.until(() -> !follower.engine().isCaughtUp());

      cluster.sync(follower.id()).release();
      Await.until(() -> follower.engine().isCaughtUp());
      Await.until(() -> follower.machine().texts().contains("b"));
    }
  }
}
